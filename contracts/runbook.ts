import { quote } from '../lib/shell-quote.ts';
/** The runbook of a cluster as it is stored beside the reports. */
export interface RunbookFiles {
  readonly cluster: string;
  /** Hex SHA-256 of the file of the inventory that it was made from. */
  readonly inventorySha256: string;
  readonly markdown: string;
  readonly html: string;
}

/**
 * Of the newest stored runbook.
 *
 * - `current`   it was made from the inventory that the worker has
 * - `outdated`  it was made from another one
 * - `altered`   it is not as a worker stored it
 * - `missing`   none was ever stored
 * - `unknown`   the bucket could not be asked
 */
export interface RunbookStanding {
  readonly state: 'current' | 'outdated' | 'altered' | 'missing' | 'unknown';
  /** Where it is, or what is wrong and what to do. */
  readonly detail: string;
}

/** The command that a result advises. `rekindle run` takes the same arguments, and prints it with its own name. */
export function formatStartCommand(scenario: string, cluster: string, input?: object): string {
  const option = input === undefined ? '' : ` --input ${quote(JSON.stringify(input))}`;
  return `rekindle start ${scenario} --cluster ${quote(cluster)}${option}`;
}
