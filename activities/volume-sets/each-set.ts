/** Runs one transition for many sets at once, so that a stuck set holds up no other. */

import type { RecoveryIdentity } from '../../contracts/recovery/identity.ts';
import { getPvcKey, maxSetsPerCall, setLimits } from '../../contracts/volume-sets.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { forEachLimited } from '../../lib/concurrency.ts';
import { formatList } from '../../lib/text.ts';
import type { Ec2Region } from '../aws/ec2/port.ts';
import type { KubernetesPort } from '../kubernetes/api/port.ts';
import type { TerminatedInstanceCleaner } from '../kubernetes/nodes/terminated-instances.ts';
import type { ActivityRuntime } from '../runtime/activity-runtime.ts';
import { markLastingOutage } from '../runtime/polling.ts';
import type { PvcFacts, SetOutcomes, SetPvc, SetResult, SetsInput, VolumeSet } from './contract.ts';

/** Where a transition acts, and for which recovery. */
export interface SetContext {
  readonly port: KubernetesPort;
  readonly ec2: Ec2Region;
  readonly pace: ActivityRuntime;
  readonly holder: RecoveryIdentity & { readonly cluster: string };
  readonly cleaner?: TerminatedInstanceCleaner | undefined;
}

/**
 * A transient error is thrown, so that Temporal repeats the activity. But once other sets have waited for `setLimits.patience`, it becomes
 * the set's outcome, and so does a wait. A wait ends only between two polls, so no request is left in flight.
 */
export async function runEachSet(
  { sets, hasWaitingSets = false }: SetsInput,
  pace: ActivityRuntime,
  transition: (set: VolumeSet, pace: ActivityRuntime) => Promise<SetResult>,
): Promise<SetOutcomes> {
  const patienceMs = setLimits.patience * 1000;
  const isBatch = sets.some(({ owner }) => owner !== undefined);
  let deadline = hasWaitingSets ? pace.now() + patienceMs : Infinity;
  let hasSuccess = false;
  const settled = await Promise.allSettled(
    sets.map(async (set) => {
      let status = 'it has not finished yet';
      const result = await transition(set, {
        now: () => pace.now(),
        began: () => pace.began(),
        ends: () => pace.ends?.() ?? Infinity,
        signal: () => pace.signal(),
        report(detail) {
          status = detail;
          pace.report(sets.length === 1 ? detail : `PVC ${set.id}: ${detail}`);
        },
        async sleep(milliseconds) {
          if (pace.now() >= deadline) throw new RekindleError('not-yet', status);
          await pace.sleep(milliseconds);
        },
      });
      deadline = pace.now() + (isBatch ? setLimits.batchPatience * 1000 : patienceMs);
      hasSuccess = true;
      return result;
    }),
  );
  const isOverdue = (isBatch && hasSuccess) || (deadline < Infinity && pace.now() - pace.began() >= patienceMs);
  return settled.map((outcome) => {
    if (outcome.status === 'fulfilled') return outcome.value;
    const error = markLastingOutage(outcome.reason, pace);
    if (!(error instanceof RekindleError) || (error.retryable ? !isOverdue : sets.length === 1)) throw error;
    const { code, message, next, retryable, isStuck } = error;
    return { code, message, next, isUnfinished: retryable, ...(isStuck && { isStuck }) };
  });
}

/** Waits for every PVC before it throws, so that a revert never races with a change. */
export async function runEachPvc(
  { pvcs }: VolumeSet,
  run: (pvc: SetPvc) => Promise<PvcFacts & { readonly detail: string }>,
): Promise<SetResult> {
  const facts: Record<string, PvcFacts> = {};
  const details: string[] = [];
  await forEachLimited(pvcs, maxSetsPerCall, async (pvc) => {
    const { detail, ...found } = await run(pvc);
    facts[getPvcKey(pvc)] = found;
    details.push(detail);
  });
  return { pvcs: facts, detail: formatList(details.filter((detail) => detail !== '')) };
}
