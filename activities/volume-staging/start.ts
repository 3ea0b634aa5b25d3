/** Creates the scratch namespace, a PVC and a pod, and requests the data from the backup tool. */

import { RekindleError } from '../../errors/rekindle-error.ts';
import { claims, readRestorePointContents } from '../kasten/artifacts.ts';
import { kastenKinds } from '../kasten/kinds.ts';
import { type Kind, kinds, type ObjectRef } from '../kubernetes/api/kinds.ts';
import type { PodSpec, Workload } from '../kubernetes/api/objects.ts';
import { importedPair } from '../kubernetes/csi-snapshots/objects.ts';
import { holdMethodOf } from '../kubernetes/workloads/hold-methods.ts';
import { templateOf } from '../kubernetes/workloads/workload-reference.ts';
import type { KopiaCopy } from '../velero/api/contract.ts';
import { requestKinds, type StagingContext, stagingRef, veleroRequestRef } from './context.ts';
import type { DriverCopy, KastenCopy, Staging, StagingInput } from './contract.ts';
import { ensure, ensureScratchNamespace, type ScratchOwner } from './scratch.ts';

interface Scratch extends StagingContext {
  readonly input: StagingInput;
  readonly owner: ScratchOwner;
}

export async function startStaging(site: StagingContext, input: StagingInput): Promise<void> {
  const { from } = input;
  const scratch: Scratch = { ...site, input, owner: await ensureScratchNamespace({ ...site, input }) };
  if (from.kind === 'kasten') return stageFromKasten(scratch, from);
  return from.kind === 'snapshot' ? stageFromSnapshot(scratch, from) : stageFromVelero(scratch, from);
}

/**
 * Creates the request that a Restore would create for this volume. A Restore cannot select one PVC, and would start
 * the application.
 */
async function stageFromVelero(scratch: Scratch, from: KopiaCopy): Promise<void> {
  const { input, owner } = scratch;
  // Provisioners ignore a PVC with a selector, so it waits for the data mover's volume.
  const selector = { matchLabels: { 'velero.io/dynamic-pv-restore': owner.uid } };
  await ensureClaim(scratch, from.kind === 'moved' ? { selector } : {});
  const pod = { kind: 'Pod', ...stagingRef(input), uid: await ensurePod(scratch) };
  await ensure(scratch, requestKinds[from.kind], {
    metadata: {
      ...veleroRequestRef(scratch, owner.uid),
      ownerReferences: [owner],
      labels: { 'velero.io/pod-uid': pod.uid },
    },
    spec: {
      ...{ backupStorageLocation: from.location, sourceNamespace: from.namespace, snapshotID: from.snapshotId },
      ...(from.kind === 'files'
        ? { pod, volume: podVolume, uploaderType: 'kopia', repoIdentifier: '' }
        : { targetVolume: { namespace: owner.name, pvc: input.claim, pv: '' }, operationTimeout: '10m0s' }),
    },
  });
}

async function stageFromKasten(scratch: Scratch, { content, digest, profile }: KastenCopy): Promise<void> {
  const { port, pace, input } = scratch;
  if ((await readRestorePointContents(port, content, pace.signal())).digest !== digest)
    throw new RekindleError('drifted', `RestorePointContent ${content} changed after planning`);
  const metadata = stagingRef(input);
  const { restorePoint } = kastenKinds;
  await ensure(scratch, restorePoint, { metadata, spec: { restorePointContentRef: { name: content } } });
  await ensure(scratch, requestKinds.kasten, {
    metadata,
    spec: {
      subject: { apiVersion: restorePoint.apiVersion, kind: restorePoint.kind, ...metadata },
      targetNamespace: metadata.namespace,
      filters: { includeResources: [{ resource: claims, name: input.claim }] },
      ...(profile !== null && { profile }),
    },
  });
}

async function stageFromSnapshot(scratch: Scratch, { driver, snapshotHandle }: DriverCopy): Promise<void> {
  const { input, owner } = scratch;
  const { content, snapshot } = importedPair(
    { ...input, namespace: owner.name, driver, snapshotHandle, sourceVolumeMode: 'Filesystem' },
    null,
  );
  await ensure(scratch, kinds.volumeSnapshotContent, {
    ...content,
    metadata: { ...content.metadata, ownerReferences: [owner] },
  });
  await ensure(scratch, kinds.volumeSnapshot, snapshot);
  await ensureClaim(scratch, {
    dataSource: { apiGroup: 'snapshot.storage.k8s.io', kind: 'VolumeSnapshot', name: snapshot.metadata.name },
  });
  await ensurePod(scratch);
}

async function ensureClaim(scratch: Scratch, source: object): Promise<void> {
  const { claim: name, volume } = scratch.input;
  if (volume === null) return;
  const { storage, ...rest } = volume;
  const spec = { ...rest, ...source, resources: { requests: { storage } } };
  await ensure(scratch, kinds.claim, { metadata: { namespace: scratch.owner.name, name }, spec });
}

/** Returns its uid. */
export async function ensurePod(
  scratch: Omit<Scratch, 'owner'> & { readonly owner: { readonly uid: string } },
): Promise<string> {
  const { input, image, owner, veleroNamespace: namespace } = scratch;
  const { like, from } = input;
  const workload = like === null ? null : await podSpecOf(scratch, holdMethodOf(like.kind).kind, like);
  const agent =
    from.kind === 'files' ? await podSpecOf(scratch, kinds.daemonSet, { namespace, name: 'node-agent' }) : null;
  const spec = stagingPod(input, { image, workload, agent, ownerUid: owner.uid });
  return ensure(scratch, kinds.pod, { metadata: stagingRef(input), spec });
}

async function podSpecOf({ port, pace }: StagingContext, of: Kind, ref: ObjectRef): Promise<PodSpec> {
  const found = await port.read<Workload>(of, ref, pace.signal());
  const template = found === null ? null : templateOf(found);
  if (template === null) throw new RekindleError('drifted', `${of.kind} ${ref.namespace}/${ref.name} no longer exists`);
  return template.spec;
}

const podVolume = 'data';

export interface PodParts {
  readonly image: string;
  /** The pod spec of the workload that will use the volume. */
  readonly workload: PodSpec | null;
  /** The pod spec of Velero's node agent, if it writes files through this pod. */
  readonly agent: PodSpec | null;
  /** Velero signals completion with the uid of the request's owner. */
  readonly ownerUid: string;
}

/**
 * Meets the `restricted` Pod Security Standard. `fsGroup` is omitted because it would change the owners of restored
 * files.
 */
const securityContext = {
  runAsNonRoot: true,
  runAsUser: 65_534,
  allowPrivilegeEscalation: false,
  capabilities: { drop: ['ALL'] },
  seccompProfile: { type: 'RuntimeDefault' },
};

/** A pod that only mounts the volume, so that it is provisioned where the workload can run. */
function stagingPod({ claim, from, volume, zones }: Staging, { image, workload, agent, ownerUid }: PodParts) {
  // The scheduler then chooses a node with enough disk space.
  const room = volume === null && 'sizeBytes' in from ? { 'ephemeral-storage': `${from.sizeBytes}` } : {};
  const container = {
    securityContext,
    resources: { requests: { cpu: '10m', memory: '32Mi', ...room }, limits: { memory: '128Mi' } },
    volumeMounts: [{ name: podVolume, mountPath: `/restores/${podVolume}` }],
  };
  // The node agent writes only while an init container of this name runs.
  const helper = {
    name: 'restore-wait',
    image: agent?.containers?.[0]?.image,
    command: ['/velero-restore-helper'],
    args: [ownerUid],
  };
  return {
    automountServiceAccountToken: false,
    terminationGracePeriodSeconds: 1,
    nodeSelector: { ...agent?.nodeSelector, ...workload?.nodeSelector },
    tolerations: workload?.tolerations ?? [],
    affinity: affinityOf(workload, zones),
    initContainers: agent === null ? [] : [{ ...container, ...helper }],
    containers: [{ ...container, name: 'mount', image, command: ['sleep', '2147483647'] }],
    volumes: [
      { name: podVolume, ...(volume === null ? { emptyDir: {} } : { persistentVolumeClaim: { claimName: claim } }) },
    ],
  };
}

function affinityOf(workload: PodSpec | null, zones: readonly string[]): PodSpec['affinity'] {
  const own = workload?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  if (own === undefined && zones.length === 0) return {};
  const inZones = zones.length === 0 ? [] : [{ key: 'topology.kubernetes.io/zone', operator: 'In', values: zones }];
  const nodeSelectorTerms = (own ?? [{}]).map((term) => ({
    ...term,
    matchExpressions: [...(term.matchExpressions ?? []), ...inZones],
  }));
  return { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } };
}
