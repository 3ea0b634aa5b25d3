/** Starts the database in the pod of a copy, and reads its other volumes. */
import {
  copyContainer,
  getCopyPod,
  getScratchNamespace,
  getVolumePath,
  testLimits,
} from '../../contracts/restore-test.ts';
import { catchFailure, RekindleError } from '../../errors/rekindle-error.ts';
import { vendorMessage } from '../../lib/vendor-message.ts';
import { isTimeout } from '../databases/bounded.ts';
import { createExecutionId, type DetachedScript, runDetached } from '../databases/run-detached.ts';
import { engineOf, joinScripts } from '../databases/run-in-pod.ts';
import { ScriptOutput } from '../databases/script-output.ts';
import { kinds } from '../kubernetes/api/kinds.ts';
import { describePodState, hasPodFinished, type Pod } from '../kubernetes/api/objects.ts';
import { StuckPods } from '../kubernetes/health/stuck-pods.ts';
import { getWaitDeadline } from '../runtime/activity-runtime.ts';
import { eagerIntervals, type PollResult, poll } from '../runtime/polling.ts';
import type { StagingContext } from '../volume-staging/context.ts';
import type { CopyStart, ReadFiles, ReadFilesInput, StartCopyInput } from './contract.ts';

const startScripts = {
  postgresql: joinScripts('copy', 'copy-postgresql'),
  mysql: joinScripts('mysql-client', 'copy', 'copy-mysql'),
  redis: joinScripts('copy', 'copy-redis'),
  mongodb: joinScripts('copy', 'copy-mongodb'),
} as const;
const filesScript = joinScripts('copy-files');

/** What `mount` and `fsck` say of a damaged file system. */
const damagedFileSystem = /bad superblock|wrong fs type|fsck. found errors|Structure needs cleaning/;

type Place = Pick<DetachedScript, 'namespace' | 'pod' | 'container'>;

function locateCopy({ recoveryId, index }: Pick<StartCopyInput, 'recoveryId' | 'index'>): Place {
  return { namespace: getScratchNamespace(recoveryId), pod: getCopyPod(index), container: copyContainer };
}

export async function startCopy(context: StagingContext, input: StartCopyInput): Promise<CopyStart> {
  const { port, pace } = context;
  const { database, volumes } = input.subject;
  const place = locateCopy(input);
  const obstacle = await waitForPod(context, place);
  if (obstacle !== null) return { outcome: damagedFileSystem.test(obstacle) ? 'failed' : 'untested', detail: obstacle };
  if (database === null) return { outcome: 'started', detail: 'the volumes are mounted' };

  const mounts = volumes.flatMap((volume) => volume.mounts.map(({ mountPath }) => mountPath));
  const script = {
    ...place,
    id: createExecutionId(input.recoveryId, place.pod, 'start'),
    script: startScripts[engineOf[database.kind]],
    args: [database.dataDirectory ?? '', database.flags.join(' '), ...mounts],
  };
  const answer = await runDetached(port, script, pace, getWaitDeadline(pace, pace.now(), testLimits.server));
  if (answer.kind === 'unknown') return { outcome: 'untested', detail: `the server did not start: ${answer.why}` };
  const output = new ScriptOutput(answer.text);
  for (const outcome of ['started', 'failed', 'untested'] as const) {
    const [detail] = output.first(outcome) ?? [];
    if (detail !== undefined) return { outcome, detail: vendorMessage(detail, 600) };
  }
  const [missing] = output.first('missing') ?? [];
  const detail = missing ? `the image has no program ${missing}` : `the script exited with code ${answer.exitCode}`;
  return { outcome: 'untested', detail };
}

/** Returns why it does not run, or null. A test never asks an operator. */
async function waitForPod({ port, pace }: StagingContext, { namespace, pod: name }: Place): Promise<string | null> {
  const stuck = new StuckPods(port, pace);
  const look = async (): Promise<PollResult<string | null>> => {
    const pod = await port.read<Pod>(kinds.pod, { namespace, name }, pace.signal());
    if (pod === null || hasPodFinished(pod)) return { done: `pod ${name} was preempted, evicted or deleted` };
    if (pod.status?.phase === 'Running') return { done: null };
    const cause = (await stuck.explain([pod]))?.cause;
    return cause ? { done: cause } : { missing: `pod ${namespace}/${name}: ${describePodState(pod)}` };
  };
  const found = await catchFailure(poll(pace, testLimits.pod, 'test-copy', look, pace.began(), eagerIntervals));
  return found instanceof RekindleError ? found.message : found;
}

export async function readFiles({ port, pace }: StagingContext, input: ReadFilesInput): Promise<ReadFiles> {
  const place = locateCopy(input);
  const script = {
    ...place,
    id: createExecutionId(input.recoveryId, place.pod, 'files', input.pvc),
    script: filesScript,
    args: [getVolumePath(input.pvc), String(testLimits.files)],
  };
  const answer = await runDetached(port, script, pace, getWaitDeadline(pace, pace.now(), 2 * testLimits.files));
  const output = new ScriptOutput(answer.kind === 'done' ? answer.text : '');
  const read = (word: string): number => Number(output.first(word)?.[0]);
  if (Number.isNaN(read('damaged')))
    throw new RekindleError(
      'precondition-unmet',
      `the files were not read: ${answer.kind === 'done' ? 'the script ended early' : answer.why}`,
      { advice: 'Check that the image has `sh` and `find`, then re-run the test.' },
    );
  return {
    files: output.first('uncounted') ? null : read('files'),
    bytes: read('bytes'),
    isPartial: isTimeout(output.first('status')?.[0]),
    denied: read('denied'),
    damaged: read('damaged'),
  };
}
