/** Lets a running worker follow its inventory file, so that a run never uses policies that were already changed. */

import { statSync } from 'node:fs';
import type { Logger } from 'pino';
import { loadSettings, type Settings } from '../config/settings.ts';
import { canonicalJson } from '../lib/canonical-json.ts';

type Activities = Readonly<Record<string, (...args: unknown[]) => unknown>>;

/** Each call uses the activities of the last valid inventory. A running activity keeps the one that it began with. */
export function reloadOnChange(first: Settings, create: (settings: Settings) => object, logger: Logger): object {
  const { environment } = first;
  const describeConnection = ({ inventory, codecKeyFile }: Settings): string =>
    canonicalJson([inventory.temporal, codecKeyFile]);
  let seen = readVersion(environment.inventoryPath);
  let current = create(first) as Activities;
  const refresh = (): Activities => {
    const version = readVersion(environment.inventoryPath);
    if (version === seen) return current;
    seen = version;
    try {
      const next = loadSettings(environment);
      if (describeConnection(next) !== describeConnection(first))
        logger.warn('`temporal` or `codec` has changed in the inventory: restart the worker to apply it');
      const inventory = { ...next.inventory, temporal: first.inventory.temporal };
      current = create({ ...first, inventory }) as Activities;
      logger.info({ file: environment.inventoryPath }, 'inventory reloaded');
    } catch (error) {
      logger.error(
        `the changed inventory was not loaded, and the previous one stays in force: ${(error as Error).message}`,
      );
    }
    return current;
  };
  return Object.fromEntries(
    Object.keys(current).map((type) => [type, (...args: unknown[]) => refresh()[type]?.(...args)]),
  );
}

/** Follows symbolic links, which is how Kubernetes updates a mounted ConfigMap. */
function readVersion(file: string): string {
  try {
    const { ino, mtimeMs, size } = statSync(file);
    return `${ino} ${mtimeMs} ${size}`;
  } catch {
    return 'unreadable';
  }
}
