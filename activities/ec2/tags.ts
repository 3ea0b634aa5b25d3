import { createHash } from 'node:crypto';
import { getRequiredTags } from '../../contracts/cluster-tags.ts';
import { marks } from '../../contracts/marks.ts';

/** Tags by which a repeat, an undo and an audit find what a recovery made. */
export const recoveryTags = {
  recovery: marks.recovery,
  workflowId: marks.workflow,
  attempt: 'rekindle.io/attempt',
  pv: marks.persistentVolume,
} as const;

/** Tags by which the provisioner says for which claim it made a volume or a snapshot. */
export const claimTags = {
  namespace: 'kubernetes.io/created-for/pvc/namespace',
  name: 'kubernetes.io/created-for/pvc/name',
} as const;

/** Without it AmazonEBSCSIDriverPolicy does not let the driver manage the volume. */
const csiClusterTag = 'ebs.csi.aws.com/cluster';

/** Limits of EC2: tags a resource, characters of a value. */
const mostTags = 50;
const longestValue = 256;

/** The tags that name what a recovery made for one PersistentVolume, or one attempt at it; also the filter that finds it again. */
export function madeForTags(recoveryId: string, pvName: string, attempt?: number): Record<string, string> {
  return {
    [recoveryTags.recovery]: recoveryId,
    [recoveryTags.pv]: fitted(pvName),
    ...(attempt === undefined ? {} : { [recoveryTags.attempt]: String(attempt) }),
  };
}

/** Of a copied snapshot. The tag that allows its deletion is on no volume, so that no backup of a recovered volume inherits it. */
export function copyTags(recoveryId: string, pvName: string): Record<string, string> {
  return { ...madeForTags(recoveryId, pvName), 'rekindle.io/copy': 'true' };
}

/**
 * Old tags that a new volume may carry. Left out: EC2's reserved ones, marks of a recovery or backup that are true only for the
 * resource they were on, and the CSI driver's own volume name, by which it would take the volume for one that it is creating.
 */
function keptTags(tags: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(tags).filter(([key]) => !misleading(key)));
}

function misleading(key: string): boolean {
  const prefixes = ['aws:', 'rekindle.io/', 'velero.io/', 'dlm:'];
  const names = ['Name', 'CSIVolumeName', 'CSIVolumeSnapshotName', csiClusterTag];
  return names.includes(key) || prefixes.some((prefix) => key.toLowerCase().startsWith(prefix));
}

/** All tags of a new volume: ours and those that IAM policies require first, then as many of the kept ones as EC2 allows, in the order of their names. */
export function volumeTags(input: {
  readonly recoveryId: string;
  readonly workflowId: string;
  readonly pvName: string;
  readonly attempt: number;
  readonly name: string;
  readonly tags?: Readonly<Record<string, string>>;
  readonly lineageTags?: Readonly<Record<string, string>>;
}): Record<string, string> {
  const ours = {
    ...getRequiredTags(input.tags ?? {}),
    ...input.lineageTags,
    ...madeForTags(input.recoveryId, input.pvName, input.attempt),
    [recoveryTags.workflowId]: fitted(input.workflowId),
    [csiClusterTag]: 'true',
    Name: fitted(input.name),
  };
  // A later recovery finds the volume by the tags that name its PVC.
  const rank = (key: string) => (key.startsWith('kubernetes.io/created-for/') ? 0 : 1);
  const kept = Object.entries(keptTags(input.tags ?? {}))
    .filter(([key]) => !Object.hasOwn(ours, key))
    .sort(([left], [right]) => rank(left) - rank(right) || (left < right ? -1 : 1));
  return { ...Object.fromEntries(kept.slice(0, mostTags - Object.keys(ours).length)), ...ours };
}

/** A value that EC2 takes; a longer one keeps its start and ends in a digest, so that two long ones stay different. */
function fitted(value: string): string {
  if (value.length <= longestValue) return value;
  const digest = createHash('sha256').update(value).digest('hex').slice(0, 16);
  return `${value.slice(0, longestValue - digest.length - 1)}-${digest}`;
}
