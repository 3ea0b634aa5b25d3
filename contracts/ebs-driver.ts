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
