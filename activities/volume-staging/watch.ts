import { RekindleError } from '../../errors/rekindle-error.ts';
import { fieldsOf } from '../../lib/objects.ts';
import { vendorMessage } from '../../lib/vendor-message.ts';
import { actionState } from '../kasten/restore-action.ts';
import { kinds } from '../kubernetes/api/kinds.ts';
import type { PersistentVolumeClaim, Pod } from '../kubernetes/api/objects.ts';
import { describePodState } from '../kubernetes/api/objects.ts';
import type { VolumeSnapshot } from '../kubernetes/csi-snapshots/objects.ts';
import { importedName } from '../kubernetes/csi-snapshots/objects.ts';
import { poll } from '../runtime/polling.ts';
import { requestKinds, type StagingContext, stagingRef, veleroRequestRef } from './context.ts';
import type { StagingInput, StagingState } from './contract.ts';
import { ensurePod } from './start.ts';

/** Waits until the tool has completed and a pod has mounted the volume. On timeout, returns the last state. */
export async function watchStaging(
  site: StagingContext,
  input: StagingInput & { readonly limitSeconds: number },
): Promise<StagingState> {
  let last: StagingState = { outcome: 'running', detail: 'the API server is unreachable', volumeName: null };
  try {
    return await poll(site.pace, input.limitSeconds, 'staging', async () => {
      last = await readStagingState(site, input);
      return last.outcome === 'running' ? { missing: last.detail } : { done: last };
    });
  } catch (error) {
    if (error instanceof RekindleError && error.code === 'not-yet') return last;
    throw error;
  }
}

async function readStagingState(site: StagingContext, input: StagingInput): Promise<StagingState> {
  const { port, pace } = site;
  const { kind } = input.from;
  const ref = stagingRef(input);
  const { namespace } = ref;
  const uid = (await port.read(kinds.namespace, { name: namespace }, pace.signal()))?.metadata.uid;
  if (uid === undefined) throw new RekindleError('drifted', `namespace ${namespace} was deleted`);
  const tool = await toolState(site, input, uid);
  if (tool.outcome === 'failed') return { ...tool, volumeName: null };
  // An earlier pod could take the volume from the pod through which K10 fills it.
  if (kind === 'kasten' && tool.outcome === 'filled') await ensurePod({ ...site, input, owner: { uid } });
  const pod = await port.read<Pod>(kinds.pod, ref, pace.signal());
  const claim = await port.read<PersistentVolumeClaim>(kinds.claim, { namespace, name: input.claim }, pace.signal());
  const volumeName = claim?.status?.phase === 'Bound' ? (claim.spec.volumeName ?? null) : null;
  // Files are written through the mount of the pod.
  const mounted = kind === 'files' || pod?.status?.phase === 'Running';
  if (tool.outcome === 'filled' && mounted && (volumeName !== null || input.volume === null)) {
    // A PVC binds to a free PV of its class before its data source is considered.
    if (kind !== 'snapshot' || volumeName?.includes(claim?.metadata.uid ?? '?')) return { ...tool, volumeName };
    throw new RekindleError('drifted', `the PVC was bound to ${volumeName}, which was not created from the snapshot`);
  }
  const unplaced = pod?.status?.conditions?.find(({ type, status }) => type === 'PodScheduled' && status === 'False');
  const state =
    unplaced === undefined
      ? pod
        ? describePodState(pod)
        : 'not created'
      : vendorMessage(unplaced.message ?? 'not scheduled');
  return { outcome: 'running', detail: `${tool.detail}; pod ${namespace}/${ref.name}: ${state}`, volumeName };
}

async function toolState(
  site: StagingContext,
  input: StagingInput,
  uid: string,
): Promise<Omit<StagingState, 'volumeName'>> {
  const { port, pace } = site;
  const of = requestKinds[input.from.kind];
  const ref = stagingRef(input);
  if (input.from.kind === 'kasten') {
    const { state, ended, percent, problems } = actionState(await port.read(of, ref, pace.signal()));
    const detail = [`RestoreAction is ${state} at ${percent ?? 0}%`, ...problems].join('; ');
    return { outcome: outcomeOf(state === 'Complete' && problems.length === 0, ended), detail };
  }
  if (input.from.kind === 'snapshot') {
    const name = importedName(input.recoveryId, { ...ref, name: input.claim });
    const { readyToUse = false, error } =
      (await port.read<VolumeSnapshot>(of, { ...ref, name }, pace.signal()))?.status ?? {};
    // The snapshot controller retries after an error.
    return {
      outcome: outcomeOf(readyToUse, false),
      detail: `VolumeSnapshot: ${readyToUse ? 'ready' : vendorMessage(error?.message ?? 'not ready')}`,
    };
  }
  const request = await port.read(of, veleroRequestRef(site, uid), pace.signal());
  if (request === null) throw new RekindleError('drifted', `the ${of.kind} for namespace ${ref.namespace} was deleted`);
  const { phase = 'New', message, progress } = fieldsOf(request.status);
  const detail = `${of.kind} is ${phase} after ${fieldsOf(progress).bytesDone ?? 0} bytes${message ? `: ${message}` : ''}`;
  return {
    outcome: outcomeOf(phase === 'Completed', phase === 'Failed' || phase === 'Canceled'),
    detail: vendorMessage(detail, 900),
  };
}

function outcomeOf(succeeded: boolean, ended: boolean): StagingState['outcome'] {
  if (succeeded) return 'filled';
  return ended ? 'failed' : 'running';
}
