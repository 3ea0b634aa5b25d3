import type { ScheduleDescription } from '@temporalio/client';
import { recoveryAttributes } from '../../contracts/recovery/search-attributes.ts';
import type { Unreadable } from '../../contracts/recovery/unreadable.ts';
import { canonicalJson } from '../../lib/canonical-json.ts';
import { findUndecodable } from '../../temporal/codec/tolerant-client.ts';
import { isOwnScheduleId, madeBy } from './desired-schedules.ts';

/** A schedule as stored in Temporal. */
export interface StoredSchedule {
  readonly id: string;
  readonly scenario: string;
  readonly cluster: string;
  /** Created by `rekindle schedules apply`, according to its id and memo. */
  readonly ours: boolean;
  readonly paused: boolean;
  /** The note left by the last pause or resume. */
  readonly note: string | null;
  readonly overlap: string;
  readonly catchUpMinutes: number;
  readonly pauseOnFailure: boolean;
  /** ISO 8601; null if no run is scheduled. */
  readonly next: string | null;
  readonly last: { readonly at: string; readonly workflowId: string } | null;
  readonly running: readonly string[];
  readonly missedCatchUp: number;
  readonly skippedOverlap: number;
  /** Present if its payloads cannot be decrypted. */
  readonly unreadable?: Unreadable;
}

export function toStoredSchedule(description: ScheduleDescription): StoredSchedule {
  const { scheduleId: id, memo, typedSearchAttributes, state, policies, info, action } = description;
  const unreadable = findUndecodable([...Object.values(memo ?? {}), ...(action.args ?? [])]);
  const scenario = typedSearchAttributes.get(recoveryAttributes.scenario) ?? '';
  const cluster = typedSearchAttributes.get(recoveryAttributes.cluster) ?? '';
  const last = info.recentActions.at(-1);
  return {
    id,
    scenario,
    cluster,
    ours: memo?.madeBy === madeBy && isOwnScheduleId(id, scenario, cluster),
    paused: state.paused,
    note: state.note === undefined || state.note === '' ? null : state.note,
    overlap: policies.overlap ?? 'SKIP',
    catchUpMinutes: Math.round(policies.catchupWindow / 60_000),
    pauseOnFailure: policies.pauseOnFailure,
    next: state.paused ? null : (info.nextActionTimes[0]?.toISOString() ?? null),
    last: last === undefined ? null : { at: last.takenAt.toISOString(), workflowId: last.action.workflow.workflowId },
    running: info.runningActions.map(({ workflow }) => workflow.workflowId),
    missedCatchUp: info.numActionsMissedCatchupWindow,
    skippedOverlap: info.numActionsSkippedOverlap,
    ...(unreadable !== null && { unreadable }),
  };
}

/** Covers every field that `apply` sets. */
export function fingerprint({ spec, policies, action }: ScheduleDescription): string {
  const { workflowType, workflowId, taskQueue, priority, args, memo, staticSummary, staticDetails } = action;
  return canonical({
    spec,
    policies,
    action: { workflowType, workflowId, taskQueue, priority, args, memo, staticSummary, staticDetails },
  });
}

/** JSON with sorted keys. */
export function canonical(value: unknown): string {
  return canonicalJson(value, (left, right) => left.localeCompare(right));
}
