/** A sandbox as a worker sees it whose inventory says something else of the clusters. */

import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, parseDocument, stringify } from 'yaml';
import type { InventoryFile } from '../../config/schema.ts';
import { fieldsOf } from '../../lib/objects.ts';
import type { Sandbox } from '../../sandbox/sandbox.ts';
import { writeIfChanged } from '../../sandbox/write-if-changed.ts';

export function withInventory(
  sandbox: Sandbox,
  name: string,
  change: (inventory: InventoryFile) => InventoryFile,
): Sandbox {
  const inventory = parse(readFileSync(sandbox.env.REKINDLE_CONFIG ?? '', 'utf8')) as InventoryFile;
  const file = join(sandbox.dir, 'inventories', `${name}.yaml`);
  writeIfChanged(file, stringify(change(inventory), { lineWidth: 0 }));
  const env = { ...sandbox.env, REKINDLE_CONFIG: file };
  return Object.create(sandbox, { env: { value: env, enumerable: true } }) as Sandbox;
}

/** The environment of a worker whose inventory has these fields of `prod` as well. */
export function withAdditions(env: Readonly<Record<string, string>>, additions: readonly object[]): typeof env {
  if (additions.length === 0) return env;
  const inventory = parseDocument(readFileSync(env.REKINDLE_CONFIG ?? '', 'utf8'));
  const add = (path: readonly string[], value: unknown): void => {
    if (typeof value !== 'object' || Array.isArray(value)) inventory.setIn(path, value);
    else for (const [key, inner] of Object.entries(fieldsOf(value))) add([...path, key], inner);
  };
  for (const addition of additions) add(['clusters', 'prod'], addition);
  const file = `${env.REKINDLE_CONFIG}.${randomUUID()}.yaml`;
  writeIfChanged(file, inventory.toString());
  return { ...env, REKINDLE_CONFIG: file };
}
