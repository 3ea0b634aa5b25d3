/**
 * Evaluates verification results. A check passes only on a positive result for everything in its scope; an empty or
 * partial result is inconclusive. Pure.
 */

import type { Judgement, Readiness } from '../../../activities/restore/core/contract.ts';
import type { Evidence } from '../../../contracts/recovery/result.ts';
import { locateList } from './model.ts';

export type Judged = Pick<Evidence, 'outcome' | 'detail' | 'next'>;

const unknown = (detail: string, next?: string): Judged => ({ outcome: 'unknown', detail, ...(next && { next }) });

export function judgeObjects(judgement: Judgement | null, planned: number): Judged {
  if (judgement === null) return unknown('the judgement was skipped');
  const { restored, asSaved, left, failed, otherMessages, notCompared = [], list } = judgement;
  const where = list === null ? '' : `, all of them in ${locateList(list)}`;
  const veleroMessages = otherMessages.length === 0 ? '' : `; Velero also said: ${otherMessages.join('; ')}`;
  const uncompared = notCompared.length === 0 ? '' : `; not compared with the backup: ${notCompared.join(', ')}`;
  const detail = `${restored} restored, ${asSaved} were as saved, ${left} left out, ${failed} failed${where}${uncompared}${veleroMessages}`;
  const next = 'Each failed object is a problem of its own, with what to do next.';
  if (failed > 0 || otherMessages.length > 0) return { outcome: 'disproved', detail, next };
  const checkedCount = restored + asSaved + left;
  if (checkedCount < planned)
    return unknown(`${detail}; ${planned - checkedCount} of ${planned} objects were not looked at`);
  return restored + asSaved === 0 ? unknown(`${detail}: nothing was looked at`) : { outcome: 'proved', detail };
}

export function judgeBound({ bound, missing }: Readiness['claims'], expected: number): Judged {
  const detail = [`${bound} of ${expected} bound`, ...missing].join('; ');
  if (missing.length > 0) return { outcome: 'disproved', detail };
  return bound > 0 && bound >= expected ? { outcome: 'proved', detail } : unknown(detail);
}

/** A workload that was saved with no replicas passes, with a note that it was not shown to run. */
export function judgeReady(
  { ready, missing, idle, idleCount }: Readiness['workloads'],
  expected: number,
  { others = { ready: 0, missing: [] }, next }: Pick<Readiness, 'others' | 'next'> = {},
): Judged {
  const resting =
    idle.length === 0 ? [] : [`as saved these run nothing, so that they could is not shown: ${idle.join('; ')}`];
  const detail = [
    ...(expected > 0 || others.ready + others.missing.length === 0 ? [`${ready} of ${expected} ready`] : []),
    ...missing,
    ...others.missing,
    ...(others.ready === 0 ? [] : [`${others.ready} custom controllers and Services have their pods and addresses`]),
    ...resting,
  ].join('; ');
  if (missing.length + others.missing.length > 0) return { outcome: 'disproved', detail, ...(next && { next }) };
  const checked = ready + idleCount;
  return checked + others.ready > 0 && checked >= expected ? { outcome: 'proved', detail } : unknown(detail);
}
