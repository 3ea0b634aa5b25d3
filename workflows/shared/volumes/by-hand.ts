import { clusterTags, getRequiredTags } from '../../../contracts/cluster-tags.ts';
import type { NamedCluster, Step } from '../by-hand/procedure.ts';

/** Shared by volume-rebind and cross-cluster-restore. The commands read NAMESPACE, CLAIM, SNAPSHOT, ZONE and SIZE. */
export function createVolumeStep({ aws, name, facts }: Pick<NamedCluster, 'aws' | 'name' | 'facts'>): Step {
  const tags = getRequiredTags(clusterTags((facts.kind === 'eks' && facts.eks?.name) || name));
  const ofCluster = Object.entries(tags).map(([key, value]) => `{Key=${key},Value=${value}}`);
  return {
    what: 'Create the new volume. Run this only once: each run creates another volume.',
    commands: `
NEW=$(${aws} ec2 create-volume --availability-zone "\${ZONE:?}" --snapshot-id "\${SNAPSHOT:?}" --size "\${SIZE:?}" --volume-type gp3 \\
  --tag-specifications "ResourceType=volume,Tags=[{Key=ebs.csi.aws.com/cluster,Value=true},${ofCluster.join(',')},{Key=kubernetes.io/created-for/pvc/namespace,Value=\${NAMESPACE:?}},{Key=kubernetes.io/created-for/pvc/name,Value=\${CLAIM:?}}]" \\
  --query VolumeId --output text)
${aws} ec2 wait volume-available --volume-ids "\${NEW:?}" && echo "$NEW is available"`,
    note:
      'The `ebs.csi.aws.com` tags let the EBS CSI driver attach it. EKS Auto Mode also needs `eks:eks-cluster-name`, and kOps needs `KubernetesCluster` with the kOps ' +
      'cluster name. If the volume enters the state `error`, EC2 could not use the KMS key of its ' +
      'snapshot. If the lost volume had more than 3000 IOPS or 125 MiB/s, raise them with `aws ec2 modify-volume`.',
  };
}

/** Creates a PV and a PVC for a volume that no object in the cluster refers to. */
export function createClaimStep({ kubectl }: Pick<NamedCluster, 'kubectl'>): Step {
  return {
    what: 'Create a PV for the volume, and a PVC bound to it.',
    commands: `
${kubectl} get storageclass

CLASS=
${kubectl} create -f - <<END
apiVersion: v1
kind: PersistentVolume
metadata:
  name: "by-hand-\${NEW:?}"
spec:
  capacity: { storage: "\${SIZE:?}Gi" }
  accessModes: [ReadWriteOnce]
  persistentVolumeReclaimPolicy: Retain
  storageClassName: "\${CLASS:?}"
  claimRef: { apiVersion: v1, kind: PersistentVolumeClaim, namespace: "\${NAMESPACE:?}", name: "\${CLAIM:?}" }
  csi: { driver: ebs.csi.aws.com, volumeHandle: "\${NEW:?}", fsType: ext4 }
  nodeAffinity:
    required:
      nodeSelectorTerms:
        - matchExpressions: [{ key: topology.kubernetes.io/zone, operator: In, values: ["\${ZONE:?}"] }]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  namespace: "\${NAMESPACE:?}"
  name: "\${CLAIM:?}"
spec:
  accessModes: [ReadWriteOnce]
  storageClassName: "\${CLASS:?}"
  volumeName: "by-hand-\${NEW:?}"
  resources: { requests: { storage: "\${SIZE:?}Gi" } }
END
${kubectl} -n "\${NAMESPACE:?}" wait "pvc/\${CLAIM:?}" --for=jsonpath='{.status.phase}'=Bound --timeout=120s`,
    note:
      '`CLASS` is the StorageClass in the workload’s PVC or template. Change `fsType` if the file system is not ext4. The ' +
      'PVC of a StatefulSet is named `<template>-<StatefulSet>-<ordinal>`. Keep the StatefulSet at 0 replicas until the PVC exists, or its ' +
      'controller creates an empty one.',
  };
}
