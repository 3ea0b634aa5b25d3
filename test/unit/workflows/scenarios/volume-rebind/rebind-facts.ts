import type { Consumer } from '../../../../../activities/kubernetes/workloads/contract.ts';

/** A claim whose volume is lost and has a snapshot, as `decide` sees it; each test changes what it is about. */

import type { SnapshotCandidate, VolumeCandidate, VolumeFacts } from '../../../../../activities/aws/ec2/contract.ts';
import type { ClusterSnapshot } from '../../../../../activities/kubernetes/csi-snapshots/contract.ts';
import type { ClaimFacts, ClaimState, VolumeState } from '../../../../../activities/kubernetes/volumes/contract.ts';
import type { VolumeRebindInput } from '../../../../../workflows/scenarios/volume-rebind/contract.ts';
import { decide } from '../../../../../workflows/scenarios/volume-rebind/decide.ts';
import type { RebindFacts } from '../../../../../workflows/scenarios/volume-rebind/model.ts';

export const now = Date.parse('2026-01-01T01:00:00Z');
export const vantage = { accountId: '111122223333', region: 'us-east-1' };
export const claim: ClaimState = {
  uid: 'claim-uid',
  phase: 'Bound',
  volumeName: 'pvc-1',
  terminating: false,
  createdAt: '2025-12-01T00:00:00Z',
  requestBytes: 10 * 1024 ** 3,
  storageClassName: 'gp3',
  accessModes: ['ReadWriteOnce'],
  volumeMode: 'Filesystem',
  definition: {
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'data-db-0', namespace: 'production' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '10Gi' } }, volumeName: 'pvc-1' },
  },
};
export const volume: VolumeState = {
  name: 'pvc-1',
  uid: 'volume-uid',
  phase: 'Bound',
  terminating: false,
  source: { kind: 'csi', driver: 'ebs.csi.aws.com', handle: 'vol-01' },
  reclaimPolicy: 'Delete',
  zone: 'us-east-1a',
  capacityBytes: 10 * 1024 ** 3,
  claimUid: 'claim-uid',
  finalizers: ['kubernetes.io/pv-protection'],
  madeByRecovery: null,
  definition: {
    kind: 'PersistentVolume',
    metadata: { name: 'pvc-1' },
    spec: { csi: { driver: 'ebs.csi.aws.com', volumeHandle: 'vol-01' }, accessModes: ['ReadWriteOnce'] },
  },
};
export const definitionOn = (volumeHandle: string) => ({
  ...volume.definition,
  spec: { ...volume.definition.spec, csi: { driver: 'ebs.csi.aws.com', volumeHandle } },
});
export const consumer: Consumer = {
  kind: 'StatefulSet',
  namespace: 'production',
  name: 'db',
  uid: 'set-uid',
  means: { kind: 'scale' },
  replicas: 1,
  reconcilers: [],
  idleAutoscalers: [],
  retentionWhenScaled: null,
  heldBy: [],
  pods: [],
  database: { kind: 'postgresql', container: 'pg', basis: 'image' },
  claimTemplate: null,
};
export const lost: VolumeFacts = {
  volumeId: 'vol-01',
  state: 'missing',
  vantage,
  notFoundMessage: 'gone',
  shape: null,
  zone: null,
  createdAt: null,
  sourceSnapshotId: null,
  attachments: [],
  tags: {},
  initialization: { state: 'unknown', progressPercent: null },
};
export const alive: VolumeFacts = {
  ...lost,
  state: 'available',
  zone: 'us-east-1a',
  shape: { type: 'gp3', iops: 3000, throughputMiBps: 125, sizeGiB: 10, encrypted: false, kmsKeyId: null },
};
/** A volume that is there and carries the claim's name and that of our cluster. */
export function living(volumeId: string, change: Partial<VolumeCandidate> = {}): VolumeCandidate {
  const createdAt = '2025-12-01T00:00:00Z';
  return { ...alive, volumeId, createdAt, clusters: ['prod'], matches: ['created-for-claim'], ...change };
}

export function searched(...candidates: readonly VolumeCandidate[]) {
  return {
    volumes: { vantage, candidates },
    volumeUsers: { objects: [], nodes: [], nodesWithoutInstance: [] },
  };
}

export const snapshot: SnapshotCandidate = {
  snapshotId: 'snap-1',
  state: 'completed',
  progressPercent: 100,
  ownerAccountId: vantage.accountId,
  region: vantage.region,
  startedAt: '2026-01-01T00:00:00Z',
  completedAt: null,
  volumeId: 'vol-01',
  sizeGiB: 10,
  encrypted: false,
  kmsKeyId: null,
  description: '',
  tags: {},
  storageTier: 'standard',
  clusters: [],
  veleroBackup: null,
  matches: ['volume-id'],
};
export const cluster: ClaimFacts = {
  namespaceFound: true,
  claim,
  volume,
  storageClass: {
    name: 'gp3',
    provisioner: 'ebs.csi.aws.com',
    parameters: { type: 'gp3' },
    bindingMode: 'WaitForFirstConsumer',
    mountOptions: [],
  },
  csiDrivers: ['ebs.csi.aws.com'],
  consumers: [consumer],
  siblings: [],
  attachments: [],
  zones: [{ zone: 'us-east-1a', nodes: 1, fittingNodes: 1, fittingAlone: 1, reasons: [] }],
  warnings: [],
};
export const usual: RebindFacts = {
  cluster,
  saved: [],
  ec2Volume: lost,
  volumeIdBasis: 'PersistentVolume',
  ec2Snapshots: { vantage, candidates: [snapshot], missing: [] },
  clusterSnapshots: { supported: true, snapshots: [] },
};

export function verdict(
  change: Partial<RebindFacts> & { seen?: Partial<ClaimFacts> } = {},
  input: Partial<VolumeRebindInput> = {},
  at = now,
) {
  const { seen, ...rest } = change;
  const whole = {
    cluster: 'prod',
    namespace: 'production',
    pvc: 'data-db-0',
    dryRun: false,
    approval: 'automatic',
  } as const;
  const settings = {
    approvalTimeoutSeconds: 60,
    region: 'us-east-1',
    artefactBucket: 'artefacts',
    targets: { recoveryTimeSeconds: null, recoveryPointSeconds: 900 },
    contacts: [],
    otherClusters: ['north'],
  };
  const facts = { ...usual, ...rest, cluster: { ...cluster, ...seen } };
  return decide({ input: { ...whole, ...input }, settings }, facts, at);
}

export function proceeding(...args: Parameters<typeof verdict>) {
  const decided = verdict(...args);
  if (decided.kind !== 'proceed') throw new Error(JSON.stringify(decided));
  return decided;
}

export const gone = { claim: null, volume: null, consumers: [] };
export const none = { vantage, candidates: [], missing: [] };
export const ceph: VolumeState = { ...volume, source: { kind: 'csi', driver: 'rbd.csi.ceph.com', handle: 'image' } };

/** A physical snapshot of Ceph as the cluster knows it. */
export function clusterSnapshot(handle: string, change: Partial<ClusterSnapshot['content']> = {}): ClusterSnapshot {
  return {
    content: {
      name: handle,
      uid: handle,
      snapshotClass: null,
      restoreSizeBytes: null,
      driver: 'rbd.csi.ceph.com',
      deletionPolicy: 'Delete',
      snapshotHandle: handle,
      volumeHandle: 'image',
      sourceVolumeMode: 'Filesystem',
      readyToUse: true,
      createdAt: '2026-01-01T00:00:00Z',
      boundTo: null,
      error: null,
      madeByRecovery: null,
      ...change,
    },
    object: null,
    matches: ['volume-handle'],
  };
}
export const cephSnapshots = { supported: true, snapshots: [clusterSnapshot('good')] };
