import { upsertMemo, upsertSearchAttributes } from '@temporalio/workflow';
import { type ListedMemo, longestKeyword, recoveryAttributes } from '../../contracts/recovery/search-attributes.ts';

export interface Listed {
  readonly scenario: string;
  readonly cluster: string;
  readonly target: string;
  readonly phase: string;
  readonly waitingFor: string | null;
  readonly result: string | null;
  readonly incident: string | null;
}

/**
 * Writes the search attributes, which Temporal can list without a worker. Each write is a history event, so only
 * changes are written.
 */
export class Listing {
  #written = '';
  #target = '';

  write({ scenario, cluster, target, phase, waitingFor, result, incident }: Listed): void {
    const state = [phase, waitingFor, result, target].join(' ');
    if (state === this.#written) return;
    this.#written = state;
    const fits = target.length <= longestKeyword;
    if (!fits && target !== this.#target) upsertMemo({ target } satisfies ListedMemo);
    this.#target = target;
    upsertSearchAttributes([
      { key: recoveryAttributes.scenario, value: scenario },
      { key: recoveryAttributes.cluster, value: cluster },
      { key: recoveryAttributes.target, value: fits ? target : `${target.slice(0, longestKeyword - 1)}…` },
      { key: recoveryAttributes.phase, value: phase },
      { key: recoveryAttributes.waitingFor, value: waitingFor },
      { key: recoveryAttributes.result, value: result },
      { key: recoveryAttributes.incident, value: incident },
    ]);
  }
}

/** Records the keys of the restore points that the recovery verified. */
export function listRestoredFrom(points: readonly string[]): void {
  if (points.length === 0) return;
  upsertMemo({ restoredFrom: points } satisfies ListedMemo);
}
