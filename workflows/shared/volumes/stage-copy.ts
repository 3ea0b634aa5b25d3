/** Restores a backup tool's copy of one PVC into an isolated scratch namespace. */

import { ApplicationFailure } from '@temporalio/workflow';
import type { StagingInput, StagingState, StagingTarget } from '../../../activities/volume-staging/contract.ts';
import type { Precondition } from '../../../contracts/recovery/plan.ts';
import { duration } from '../../../lib/text.ts';
import { EndedByStep } from '../../engine/failure.ts';
import { getPollSeconds } from '../../engine/retries.ts';
import type { ScenarioContext, StepUndo } from '../../engine/scenario.ts';
import { limits, removeStaging, startStaging, watchStaging } from './proxies.ts';

/** An assumption for estimates, slightly below the default gp3 throughput. */
const bytesPerSecond = 100 * 1024 ** 2;
/** To provision a volume and start two pods. */
const setUpSeconds = 60;

export function stagingSeconds(bytes: number): number {
  return setUpSeconds + Math.ceil(bytes / bytesPerSecond);
}

/** Ends as `filled` or `failed`. Idempotent: a rerun resumes the wait. */
export async function stageCopy(
  input: StagingInput,
  { report }: Pick<ScenarioContext, 'report'>,
): Promise<StagingState> {
  await startStaging(input);
  const beganAt = Date.now();
  let [shown, changedAt] = ['', beganAt];
  for (;;) {
    const state = await watchStaging({ ...input, limitSeconds: getPollSeconds(limits.stagingLook, beganAt) });
    if (state.outcome !== 'running') return state;
    if (state.detail !== shown) [shown, changedAt] = [state.detail, Date.now()];
    report(shown);
    if (Date.now() - changedAt >= limits.stagingStall * 1000)
      throw ApplicationFailure.nonRetryable(
        `no progress for ${duration(limits.stagingStall)}: ${shown}`,
        'staging-stalled',
      );
  }
}

/** For the first step of a recovery. Nothing has changed yet, so a failed restore ends the run as refused. */
export async function stageOrRefuse(
  input: StagingInput,
  target: string,
  context: ScenarioContext,
): Promise<StagingState> {
  const staged = await stageCopy(input, context);
  if (staged.outcome === 'filled') return staged;
  throw new EndedByStep({ code: 'copy-not-restorable', target, message: `${target}: ${staged.detail}` });
}

export function stagingUndo(place: StagingTarget): StepUndo {
  return {
    kind: 'put-back',
    title: 'Delete the scratch namespace',
    run: async () => {
      const kept = await removeStaging(place);
      return kept.length === 0
        ? 'deleted'
        : {
            left: `PV ${kept.join(', ')} is Released and holds restored data: wipe it before it is reused`,
          };
    },
  };
}

export function checkStagingPermissions(missing: readonly string[]): Precondition {
  return {
    name: 'the worker may restore into a scratch namespace',
    problem: 'the worker may not restore into a scratch namespace',
    blocking: true,
    fix: 'Apply deploy/rbac/claim-staging.yaml to the cluster, then re-run.',
    met: missing.length === 0,
    detail:
      missing.length === 0
        ? 'the worker has the required permissions'
        : `the worker lacks permission to ${missing.join(', ')}: see deploy/rbac/claim-staging.yaml`,
  };
}
