import type { PodSpec } from '../kubernetes/objects.ts';
import type { Staging } from './contract.ts';

export const podVolume = 'data';

export interface PodParts {
  readonly image: string;
  /** Of the workload that is to use the volume. */
  readonly workload: PodSpec | null;
  /** Of Velero's node agent, where that writes the files through this pod. */
  readonly agent: PodSpec | null;
  /** Velero marks the end of its work with the uid of the owner of its request. */
  readonly ownerUid: string;
}

/** Within the pod security level `restricted`. No `fsGroup`: that would change the owners of the restored files. */
const securityContext = {
  runAsNonRoot: true,
  runAsUser: 65_534,
  allowPrivilegeEscalation: false,
  capabilities: { drop: ['ALL'] },
  seccompProfile: { type: 'RuntimeDefault' },
};

/** A pod that only mounts the volume, so that it is provisioned where the workload can run. Pure. */
export function stagingPod({ claim, from, volume, zones }: Staging, { image, workload, agent, ownerUid }: PodParts) {
  // The scheduler then chooses a node with room for the files.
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
