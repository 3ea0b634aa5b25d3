/** A cluster's runbook as it is stored in the artefact bucket. */
export interface RunbookFiles {
  readonly cluster: string;
  /** Hex SHA-256 of the inventory file that it was generated from. */
  readonly inventorySha256: string;
  readonly markdown: string;
  readonly html: string;
}

/**
 * The state of the newest stored runbook.
 * - `current`: generated from the worker's inventory.
 * - `outdated`: generated from another inventory.
 * - `altered`: modified since a worker stored it.
 * - `missing`: none was stored.
 * - `unknown`: the bucket could not be read.
 */
export interface RunbookStatus {
  readonly state: 'current' | 'outdated' | 'altered' | 'missing' | 'unknown';
  /** Its location, or the problem and the fix. */
  readonly detail: string;
}
