/** Has a tool restore the copy of one claim into a scratch namespace, where it can harm nothing. */
import { ApplicationFailure } from '@temporalio/workflow';
import type { StagingInput, StagingPlace, StagingState } from '../../../activities/volume-staging/contract.ts';
import type { Precondition } from '../../../contracts/recovery/plan.ts';
import { EndedByStep } from '../../engine/failure.ts';
import type { ScenarioContext, StepUndo } from '../../engine/scenario.ts';
import { limits, removeStaging, startStaging, watchStaging } from './proxies.ts';

/** An assumption for plans: somewhat below what a gp3 volume writes by default. */
const bytesPerSecond = 100 * 1024 ** 2;
/** To provision a volume and start two pods. */
const setUpSeconds = 60;

export function stagingSeconds(bytes: number): number {
  return setUpSeconds + Math.ceil(bytes / bytesPerSecond);
}

/** Ends `filled` or `failed`. Safe to run again: it resumes the wait. */
export async function stageCopy(
  input: StagingInput,
  { report }: Pick<ScenarioContext, 'report'>,
): Promise<StagingState> {
  await startStaging(input);
  let [shown, changedAt] = ['', Date.now()];
  for (;;) {
    const seen = await watchStaging({ ...input, limitSeconds: limits.stagingLook });
    if (seen.outcome !== 'running') return seen;
    if (seen.detail !== shown) [shown, changedAt] = [seen.detail, Date.now()];
    report(shown);
    if (Date.now() - changedAt >= limits.stagingStall * 1000)
      throw ApplicationFailure.nonRetryable(`no progress for ${limits.stagingStall} s: ${shown}`, 'staging-stalled');
  }
}

/** For the first step of a recovery: nothing was touched yet, so a copy that cannot be restored refuses it. */
export async function stageOrRefuse(
  input: StagingInput,
  target: string,
  context: ScenarioContext,
): Promise<StagingState> {
  const staged = await stageCopy(input, context);
  if (staged.outcome === 'filled') return staged;
  throw new EndedByStep({ code: 'copy-not-restorable', target, message: `${target}: ${staged.detail}` });
}

export function stagingUndo(place: StagingPlace): StepUndo {
  return {
    kind: 'put-back',
    title: 'Delete the scratch namespace',
    run: async () => {
      const kept = await removeStaging(place);
      return kept.length === 0
        ? 'it is gone'
        : {
            left: `PersistentVolume ${kept.join(', ')} is Released and holds restored data: wipe it before it is used again`,
          };
    },
  };
}

/** Pure. */
export function stagingAllowed(missing: readonly string[]): Precondition {
  return {
    name: 'the worker may restore into a scratch namespace',
    blocking: true,
    fix: 'Apply deploy/rbac/claim-staging.yaml to the cluster, then start again.',
    met: missing.length === 0,
    detail:
      missing.length === 0
        ? 'it has the rights'
        : `it may not ${missing.join(', ')}: see deploy/rbac/claim-staging.yaml`,
  };
}
