import { patched, upsertMemo, upsertSearchAttributes } from '@temporalio/workflow';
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

/** What Temporal's list says of a recovery without asking a worker. Only changes are written: each write is an event of the history. */
export class Listing {
  #written = '';
  #target = '';

  write({ scenario, cluster, target, phase, waitingFor, result, incident }: Listed): void {
    const state = [phase, waitingFor, result, target].join(' ');
    if (state === this.#written) return;
    this.#written = state;
    const fits = target.length <= longestKeyword;
    if (!fits && target !== this.#target && patched('long-target-in-memo')) upsertMemo({ target } satisfies ListedMemo);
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

/** Records the restore points that a recovery has proved, by their keys. */
export function listRestoredFrom(points: readonly string[]): void {
  if (points.length === 0 || !patched('restored-from-in-memo')) return;
  upsertMemo({ restoredFrom: points } satisfies ListedMemo);
}
