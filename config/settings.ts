/**
 * Loads and validates the configuration: the inventory, environment variables, kubeconfigs and keys. Processes start
 * from `loadSettings`.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type Environment, readEnvironment } from './environment/environment.ts';
import { loadInventory } from './load.ts';
import type { Inventory } from './schema.ts';

/** The inventory with the environment's overrides applied. */
export interface Settings {
  readonly environment: Environment;
  readonly inventory: Inventory;
  /** Key file of the payload codec; null means that Temporal stores plain text. */
  readonly codecKeyFile: string | null;
}

/** Throws ConfigError or EnvironmentError. */
export function loadSettings(environment: Environment = readEnvironment()): Settings {
  const file = loadInventory(environment.inventoryPath);
  const inventory: Inventory = {
    ...file,
    temporal: {
      ...file.temporal,
      address: environment.temporalAddress ?? file.temporal.address,
      namespace: environment.temporalNamespace ?? file.temporal.namespace,
    },
  };
  return { environment, inventory, codecKeyFile: environment.codecKeyFile ?? inventory.codec?.keyFile ?? null };
}

/**
 * Suggests the sandbox's env file if one exists and the environment names no inventory or Temporal. The file is never
 * loaded implicitly, because it selects the clusters that commands act on.
 */
export function sandboxHint(variables: NodeJS.ProcessEnv = process.env, folder = process.cwd()): string | null {
  if (variables.REKINDLE_CONFIG || variables.TEMPORAL_ADDRESS) return null;
  const file = join('.sandbox', 'env');
  if (!existsSync(join(folder, file))) return null;
  return `A sandbox exists in this directory. To use it, add --env-file ${file}.`;
}
