/**
 * Error codes, the error class that carries them, and the version check of stored formats. Each domain has a table of
 * codes and advice under `registry/`.
 */
import type { CodeEntry } from './code-entry.ts';
import { codecCodes } from './registry/codec.ts';
import { coreCodes } from './registry/core.ts';
import { etcdCodes } from './registry/etcd.ts';
import { kastenCodes } from './registry/kasten.ts';
import { nodeCodes } from './registry/nodes.ts';
import { serverCodes } from './registry/server.ts';
import { undoCodes } from './registry/undo.ts';
import { veleroCodes } from './registry/velero.ts';
import { volumeCodes } from './registry/volumes.ts';

/** A test checks that the tables are disjoint. */
export const codes = {
  ...coreCodes,
  ...codecCodes,
  ...volumeCodes,
  ...undoCodes,
  ...etcdCodes,
  ...nodeCodes,
  ...veleroCodes,
  ...kastenCodes,
  ...serverCodes,
} as const;

export type Code = keyof typeof codes;

/** The only codes that end a run as `nothing-to-do`. A refusal never has one. */
export type NothingToDoCode = { [C in Code]: (typeof codes)[C]['kind'] extends 'nothing-to-do' ? C : never }[Code];
export type RefusalCode = Exclude<Code, NothingToDoCode>;

export function isCode(value: unknown): value is Code {
  return typeof value === 'string' && Object.hasOwn(codes, value);
}

export function isRefusal(code: Code): code is RefusalCode {
  return entryOf(code).kind === 'refusal';
}

export function entryOf(code: Code): CodeEntry {
  return codes[code];
}
