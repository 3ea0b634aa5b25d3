/** The CSI driver of EBS that is installed as an add-on, and the one that EKS Auto Mode brings along. Both take the same parameters. */
export const ebsDriver = 'ebs.csi.aws.com';
export const autoModeDriver = 'ebs.csi.eks.amazonaws.com';

/** The plugin that Kubernetes had built in; its volumes are served by `ebsDriver` today. */
export const inTreeEbs = 'kubernetes.io/aws-ebs';

/** The driver of Auto Mode may attach only volumes that carry this tag with the name of its EKS cluster. */
export const autoModeClusterTag = 'eks:eks-cluster-name';

/** AmazonEBSCSIDriverEKSClusterScopedPolicy lets the driver use only volumes that carry this tag with the name of its EKS cluster. */
export const driverClusterTag = 'ebs.csi.aws.com/cluster-name';

export function isEbsDriver(name: string): boolean {
  return name === ebsDriver || name === autoModeDriver;
}

/** The volume that a PersistentVolume names, from `spec.csi.volumeHandle` or `spec.awsElasticBlockStore.volumeID`. */
export interface VolumeHandle {
  readonly volumeId: string;
  /** In-tree handles may carry the zone: `aws://us-east-1a/vol-0abc`. */
  readonly zone: string | null;
}

/** Null for a handle that is no EBS volume: another driver's, or none. */
export function parseVolumeHandle(handle: string): VolumeHandle | null {
  const match = /^(?:aws:\/\/(?<zone>[a-z0-9-]*)\/)?(?<volumeId>vol-[0-9a-f]+)$/.exec(handle);
  const volumeId = match?.groups?.volumeId;
  if (volumeId === undefined) return null;
  return { volumeId, zone: match?.groups?.zone || null };
}

/** The snapshots of EBS among the handles that drivers and backups name, each once, in an order of their own. Pure. */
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

/** Newest first: an older EBS driver used its own key. */
export const zoneLabels = [
  'topology.kubernetes.io/zone',
  'topology.ebs.csi.aws.com/zone',
  'failure-domain.beta.kubernetes.io/zone',
] as const;

export function isZoneLabel(key: string): boolean {
  return zoneLabels.some((label) => label === key);
}
