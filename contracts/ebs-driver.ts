/** The EBS CSI driver add-on and the driver built into EKS Auto Mode. Both take the same parameters. */
export const ebsDriver = 'ebs.csi.aws.com';
export const autoModeDriver = 'ebs.csi.eks.amazonaws.com';

/** The former in-tree plugin. `ebsDriver` now serves its volumes. */
export const inTreeEbs = 'kubernetes.io/aws-ebs';

/** The driver of Auto Mode may attach only volumes that carry this tag with the name of its EKS cluster. */
export const autoModeClusterTag = 'eks:eks-cluster-name';

/** AmazonEBSCSIDriverEKSClusterScopedPolicy lets the driver use only volumes that carry this tag with the name of its EKS cluster. */
export const driverClusterTag = 'ebs.csi.aws.com/cluster-name';

export function isEbsDriver(name: string): boolean {
  return name === ebsDriver || name === autoModeDriver;
}

/** The EBS volume of a PV, from `spec.csi.volumeHandle` or `spec.awsElasticBlockStore.volumeID`. */
export interface VolumeHandle {
  readonly volumeId: string;
  /** In-tree handles may carry the zone: `aws://us-east-1a/vol-0abc`. */
  readonly zone: string | null;
}

/** Null if the handle is not that of an EBS volume. */
export function parseVolumeHandle(handle: string): VolumeHandle | null {
  const match = /^(?:aws:\/\/(?<zone>[a-z0-9-]*)\/)?(?<volumeId>vol-[0-9a-f]+)$/.exec(handle);
  const volumeId = match?.groups?.volumeId;
  if (volumeId === undefined) return null;
  return { volumeId, zone: match?.groups?.zone || null };
}

/** The distinct EBS snapshot ids among the handles, sorted. */
export function ebsSnapshots(handles: readonly (string | null)[]): string[] {
  return [...new Set(handles.filter(isEbsSnapshot))].sort();
}

export function isEbsSnapshot(handle: string | null): handle is string {
  return handle?.startsWith('snap-') === true;
}

/** Whether a PVC is missing, has no PV, or is still bound to the lost volume. In-tree handles have the zone before the id. */
export function isStillLost(
  binding: { readonly volumeName: string; readonly handle: string | null } | null,
  lostVolume: string | null,
): boolean {
  if (binding === null) return true;
  const { volumeName, handle } = binding;
  if (handle === null) return volumeName !== '';
  return (parseVolumeHandle(handle)?.volumeId ?? handle) === lostVolume;
}

/** The standard key comes first. Each EBS driver also has its own. */
export const zoneLabels = [
  'topology.kubernetes.io/zone',
  'topology.ebs.csi.aws.com/zone',
  'topology.ebs.csi.eks.amazonaws.com/zone',
  'failure-domain.beta.kubernetes.io/zone',
] as const;

export function isZoneLabel(key: string): boolean {
  return zoneLabels.some((label) => label === key);
}

/** Parameter names are case-insensitive, as in the driver. */
export function parameterOf(
  storageClass: { readonly parameters: Readonly<Record<string, string>> } | null,
  name: string,
): string | null {
  const wanted = name.toLowerCase();
  const found = Object.entries(storageClass?.parameters ?? {}).find(([key]) => key.toLowerCase() === wanted);
  return found === undefined || found[1] === '' ? null : found[1];
}
