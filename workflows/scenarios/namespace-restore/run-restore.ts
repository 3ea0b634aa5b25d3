import type { RestoreProgress } from '../../../activities/restore/core/contract.ts';
import { duration, plural } from '../../../lib/text.ts';
import { failure } from '../../engine/failure.ts';
import { getPollSeconds } from '../../engine/retries.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import { createRestore, limits, watchRestore } from '../../shared/velero/proxies.ts';
import { removeStaging } from '../../shared/volumes/proxies.ts';
import { stageOrRefuse, stagingSeconds, stagingUndo } from '../../shared/volumes/stage-copy.ts';
import type { RestorePlanData, RestoreStepState, RestoreWave } from './model.ts';
import { listVeleroModifiers, restoreName, restoreSpec } from './restore-object.ts';

const expectedErrors =
  'Velero also reports this phase if it cannot store its results in a read-only bucket, as in a drill, or if Rekindle has excluded an object. The comparison of every object with the backup decides the result';

/** Velero abandons a running Restore when it restarts, or when it cannot write the result. This limits the automatic retries. */
const maxAttempts = 3;

/**
 * Creates the Restore of a wave, waits for it, and retries under a new name if Velero has abandoned it. Idempotent: each
 * attempt is recorded before its Restore is created, and a running one is found by name.
 */
export async function runRestore(
  work: RestorePlanData,
  memory: RestoreStepState,
  context: ScenarioContext,
  index: number,
  wave: RestoreWave,
): Promise<string> {
  const { recoveryId, workflowId } = context;
  const { cluster, veleroNamespace } = work;
  let failures = 0;
  for (;;) {
    const attempt = memory.attempts[index] ?? 1;
    memory.attempts[index] = attempt;
    const name = restoreName(recoveryId, index + 1, attempt);
    if (!memory.restores.includes(name)) memory.restores.push(name);
    const spec = restoreSpec(work, wave, recoveryId);
    await createRestore({ cluster, veleroNamespace, name, spec, ...getApprovedContent(work), recoveryId, workflowId });
    const ended = await waitForRestore(work, context, name, wave);
    if (ended.phase === 'Completed' || ended.phase === 'PartiallyFailed') {
      const summary = `${name}: ${ended.phase}, ${plural(ended.itemsRestored, 'item')}, ${plural(ended.errors, 'error')}, ${plural(ended.warnings, 'warning')}`;
      return ended.phase === 'Completed' ? summary : `${summary}. ${expectedErrors}`;
    }
    // A failed Restore cannot be resumed, so a retry creates a new one.
    memory.attempts[index] = attempt + 1;
    failures += 1;
    if (!ended.abandoned || failures >= maxAttempts) {
      throw failure(
        'restore-failed',
        `${name} is ${ended.phase}: ${ended.failureReason ?? 'Velero reports no reason'}`,
        `Fix the cause that Velero reports (\`velero restore describe ${name} -n ${veleroNamespace}\`), then decide \`retry\` to create a new Restore.`,
      );
    }
    context.report(`Velero has abandoned ${name}, after a restart or an outage; starting attempt ${attempt + 1}`);
  }
}

function getApprovedContent(work: RestorePlanData) {
  const { backup, content } = work;
  return content === undefined ? {} : { approved: { backup, content, modifiers: listVeleroModifiers(work) } };
}

async function waitForRestore(
  { cluster, veleroNamespace }: RestorePlanData,
  context: ScenarioContext,
  name: string,
  { changes }: RestoreWave,
): Promise<RestoreProgress> {
  let lastCount: number | null = null;
  let phase = '';
  const beganAt = Date.now();
  let progressAt = beganAt;
  for (;;) {
    const progress: RestoreProgress = await watchRestore({
      cluster,
      veleroNamespace,
      name,
      seen: lastCount,
      limitSeconds: lastCount === null ? 2 : getPollSeconds(limits.watch, beganAt),
      stillSeconds: Math.round((Date.now() - progressAt) / 1000),
    });
    if (progress.standing === 'ended') return progress;
    const { itemsRestored } = progress;
    if (itemsRestored !== lastCount || progress.phase !== phase) progressAt = Date.now();
    lastCount = itemsRestored;
    phase = progress.phase;
    const still = Math.round((Date.now() - progressAt) / 1000);
    const idle = still < limits.watch ? '' : `, no progress for ${duration(still)}`;
    context.report(
      `${name}: ${phase || 'not started'}, ${plural(itemsRestored, 'item')} restored, ${changes} planned${idle}`,
    );
    if (still >= limits.stall) {
      throw failure(
        'restore-stalled',
        `${name} is ${phase || 'not started'} and has made no progress for ${duration(still)}`,
      );
    }
  }
}

/** Kopia detects corruption only on read. Reads one PVC at a time into a temporary emptyDir. */
export function verifyFileSteps({ cluster, files = [] }: RestorePlanData, context: ScenarioContext): readonly Step[] {
  const place = { cluster, recoveryId: context.recoveryId, workflowId: context.workflowId };
  return files.map(({ claim, from }, index) => {
    const target = `files of PVC ${from.namespace}/${claim}`;
    return {
      id: `verify-files-${index + 1}`,
      label: 'Verify the file-system backup',
      title: 'Verify the file-system backup by reading it in a scratch namespace',
      ...{ target, effect: 'create', expectedSeconds: stagingSeconds(from.sizeBytes), skippable: false },
      undo: stagingUndo(place),
      run: async () => {
        const { detail } = await stageOrRefuse(
          { ...place, claim, from, volume: null, like: null, zones: [] },
          target,
          context,
        );
        await removeStaging(place);
        return detail;
      },
    };
  });
}
