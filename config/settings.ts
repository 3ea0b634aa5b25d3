import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { closestName } from './closest-name.ts';
import { type Environment, readEnvironment } from './environment/environment.ts';
import { loadInventory } from './load.ts';
import type { Inventory } from './schema.ts';

/** The inventory and the environment, with the environment's word put over the inventory's. Read once at start. */
export interface Settings {
  readonly environment: Environment;
  readonly inventory: Inventory;
  /** Key file of the payload codec; null means that Temporal stores plain text. */
  readonly codecKeyFile: string | null;
}

/** Reads everything that a process of Rekindle needs to start. Throws ConfigError or EnvironmentError. */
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
 * What to say to somebody who stands beside a sandbox without having pointed at it; null where the environment names an inventory
 * or a Temporal already. The file is never read unasked: a command that acts on clusters must be told which.
 */
export function sandboxHint(variables: NodeJS.ProcessEnv = process.env, folder = process.cwd()): string | null {
  if (variables.REKINDLE_CONFIG || variables.TEMPORAL_ADDRESS) return null;
  const file = join('.sandbox', 'env');
  if (!existsSync(join(folder, file))) return null;
  return `There is a sandbox here: add --env-file ${file} to use it.`;
}

/** What is said of a cluster that the inventory lacks, wherever it was named: the field, what was given, what there is, and what to do. */
export function unknownCluster(name: string, known: readonly string[], field = 'cluster'): string {
  const meant = closestName(name, known);
  const advice = meant === null ? 'Name one of them, or add yours to the inventory.' : `Did you mean ${meant}?`;
  return `${field}: got ${JSON.stringify(name)}, the inventory has ${known.join(', ')}. ${advice}`;
}
