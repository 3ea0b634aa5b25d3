import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { readEnvironment } from '../../../config/environment/environment.ts';
import { parseInventory } from '../../../config/load.ts';
import type { Settings } from '../../../config/settings.ts';
import { localHeartbeat } from '../../../contracts/heartbeat.ts';

/** Settings of a worker that has a codec key of its own, whose file `keys.json` is written into the folder. */
export async function keyedSettings(
  folder: string,
  place: { readonly address: string; readonly taskQueue: string },
): Promise<Settings> {
  const codecKeyFile = join(folder, 'keys.json');
  const keys = { keys: [{ id: 'k1', key: randomBytes(32).toString('base64') }] };
  await writeFile(codecKeyFile, JSON.stringify(keys), { mode: 0o600 });
  const inventory = parseInventory(
    '{version: 1, clusters: {c: {kind: eks, context: c, region: us-east-1, buckets: {artefacts: abc}}}}',
    'rekindle.yaml',
  );
  const temporal = { ...place, namespace: 'default', ...localHeartbeat };
  return { environment: readEnvironment({}), inventory: { ...inventory, temporal }, codecKeyFile };
}
