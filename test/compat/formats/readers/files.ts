import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { parse } from 'yaml';
import { readMarker } from '../../../../activities/etcd/agent/data/restore-data.ts';
import { loadAgentSettings } from '../../../../config/agent.ts';
import { readKeyFile } from '../../../../config/keys/key-file.ts';
import { parseInventory } from '../../../../config/load.ts';
import { checkFormat } from '../../../../errors/formats.ts';
import { AuditLog } from '../../../../server/auth/audit-log.ts';
import { digest, readTokens } from '../../../../server/auth/tokens.ts';
import { auditEntries } from '../subjects.ts';
import { type FormatReader, newerJson, writeFixtureFile } from './reader.ts';

/** Every value of a file that people write, at any depth. The reader adds defaults. */
function containingAll(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(containingAll);
  if (typeof value !== 'object' || value === null) return value;
  const fields = Object.entries(value).map(([name, inner]) => [name, containingAll(inner)]);
  return expect.objectContaining(Object.fromEntries(fields));
}

export const fileReaders = {
  inventory: {
    open: ([{ key, body }]) => parseInventory(body, key),
    expected: ([{ body }]) => containingAll(parse(body)),
    newer: newerJson,
  },
  'agent-config': {
    open: ([file]) => loadAgentSettings(writeFixtureFile(file)),
    expected: ([{ body }]) => containingAll(parse(body)),
    newer: newerJson,
  },
  'codec-keys': {
    open([file]) {
      const ring = readKeyFile(writeFixtureFile(file));
      return { keys: ring.ids.map((id) => ({ id, key: Buffer.from(ring.find(id).bytes).toString('base64') })) };
    },
    expected: ([{ body }]) => JSON.parse(body),
    newer: newerJson,
  },
  'api-tokens': {
    open: ([file]) => [...readTokens(writeFixtureFile(file)).tokens].map(([hash, { grants }]) => [hash, grants]),
    expected: ([{ body }]) =>
      Object.entries<string>(JSON.parse(body)).map(([role, token]) => [
        digest(token),
        [{ role, cluster: null, scenario: null }],
      ]),
    newer: newerJson,
  },
  'audit-log': {
    open([fixture]) {
      const file = writeFixtureFile(fixture);
      const log = new AuditLog(file);
      for (const entry of auditEntries.slice(0, 1)) log.write(entry);
      log.close();
      return readFileSync(file, 'utf8')
        .trimEnd()
        .split('\n')
        .map((line) => JSON.parse(line));
    },
    expected([{ body }]) {
      const lines = body.trimEnd().split('\n');
      const added = { version: 1, time: expect.any(String), ...auditEntries[0], previous: digest(lines.at(-1) ?? '') };
      return [...lines.map((line) => JSON.parse(line)), added];
    },
    newer: newerJson,
  },
  'restore-marker': {
    open: ([file]) => readMarker(writeFixtureFile(file)),
    expected: ([{ body }]) => ({ ...JSON.parse(body), version: undefined }),
    newer: newerJson,
  },
  // Auditors read this file, and no Rekindle command does. Only its version can be checked.
  evidence: {
    open: ([{ key, body }]) => checkFormat('evidence', key, JSON.parse(body)),
    expected: ([{ body }]) => JSON.parse(body).version,
    newer: newerJson,
  },
} satisfies Record<string, FormatReader>;
