import type { ByHand, NamedCluster, Procedure } from '../../shared/by-hand/procedure.ts';

export const procedure: Procedure = {
  repairs: true,
  symptom: () =>
    'The nodes of one Availability Zone are NotReady, EC2 omits or fails calls for that zone, and pods with EBS volumes cannot start elsewhere.',
  starts: ({ name, facts }) => [
    { when: 'Evacuate the zone', cluster: name, input: { zone: `${facts.region}a`, approval: 'required' } },
    {
      when: 'End the evacuation when the zone has recovered',
      cluster: name,
      input: { zone: `${facts.region}a`, end: true },
    },
  ],
  byHand: (cluster) => [evacuate(cluster), endEvacuation(cluster)],
};

const inZone = `--selector "topology.kubernetes.io/zone=\${ZONE:?}"`;

function evacuate({ kubectl, aws, facts }: NamedCluster): ByHand {
  return {
    title: 'evacuate a zone',
    before: `The instances may still be running. Do not force-detach their volumes.${
      facts.kind === 'eks'
        ? ' If zonal shift is enabled, first start one in the console of Application Recovery Controller.'
        : ''
    }`,
    steps: [
      {
        what: 'Fence the nodes of the zone.',
        commands: `
ZONE=${facts.region}a
${kubectl} cordon ${inZone}
${kubectl} taint nodes ${inZone} --overwrite rekindle.io/zone-evacuated=cordoned:NoSchedule`,
      },
      {
        what: 'Add as many nodes in the other zones as the zone had. Karpenter does this itself.',
        commands: `
GROUP=
SIZE=
${aws} autoscaling set-desired-capacity --auto-scaling-group-name "\${GROUP:?}" --desired-capacity "\${SIZE:?}"`,
      },
      {
        what: 'List the PVs in the zone.',
        commands: `
${kubectl} get persistentvolumes -o json | jq -r --arg zone "\${ZONE:?}" '.items[] | select([.spec.nodeAffinity.required.nodeSelectorTerms[]?.matchExpressions[]?.values[]?] | index($zone)) | [.metadata.name, .spec.claimRef.namespace, .spec.claimRef.name, .spec.csi.volumeHandle] | @tsv'`,
        note: 'Repeat the next three steps for each PV. Leave out workloads that rebuild a replica from its peers.',
      },
      {
        what: 'Try a fresh snapshot, and find the newest completed one.',
        commands: `
OLD_VOLUME=
${aws} ec2 create-snapshot --volume-id "\${OLD_VOLUME:?}" || echo 'no fresh snapshot'
${aws} ec2 describe-snapshots --owner-ids self --filters "Name=volume-id,Values=\${OLD_VOLUME:?}" Name=status,Values=completed --query 'sort_by(Snapshots, &StartTime)[-1].[SnapshotId, StartTime]' --output text`,
        note: 'The new volume lacks every write after that time. Without a snapshot, leave the PV unchanged.',
      },
      {
        what: 'Create a volume in a healthy zone.',
        commands: `
SNAPSHOT=
NEW_ZONE=
NEW_VOLUME=$(${aws} ec2 create-volume --snapshot-id "\${SNAPSHOT:?}" --availability-zone "\${NEW_ZONE:?}" --volume-type gp3 --tag-specifications 'ResourceType=volume,Tags=[{Key=ebs.csi.aws.com/cluster,Value=true}]' --query VolumeId --output text)
${aws} ec2 wait volume-available --volume-ids "\${NEW_VOLUME:?}"`,
        note: 'Use the type and performance of the StorageClass if it is not plain gp3.',
      },
      {
        what: 'Force-delete the old pod, then replace the PV under its name.',
        commands: `
NAMESPACE=
POD=
PV=
${kubectl} patch persistentvolume "\${PV:?}" -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'
${kubectl} get persistentvolume "\${PV:?}" -o json > "\${PV:?}.json"
${kubectl} --namespace "\${NAMESPACE:?}" delete pod "\${POD:?}" --force --grace-period=0
${kubectl} delete persistentvolume "\${PV:?}" --wait=false
${kubectl} patch persistentvolume "\${PV:?}" -p '{"metadata":{"finalizers":null}}'
jq --arg volume "\${NEW_VOLUME:?}" --arg old "\${ZONE:?}" --arg new "\${NEW_ZONE:?}" 'del(.status, .metadata.uid, .metadata.resourceVersion, .metadata.finalizers) | .spec.csi.volumeHandle = $volume | walk(if . == $old then $new else . end)' "\${PV:?}.json" | ${kubectl} create -f -`,
        note: 'The old pod can reach only the old volume, so the two never write to the same one. Keep the old volume.',
      },
    ],
  };
}

function endEvacuation({ kubectl, facts }: NamedCluster): ByHand {
  return {
    title: 'end an evacuation',
    before:
      'Wait until the nodes of the zone are Ready: their kubelets then stop the old pods. Cancel the zonal shift, if there is one.',
    steps: [
      {
        what: 'Remove the taint and the cordon.',
        commands: `
ZONE=${facts.region}a
${kubectl} taint nodes ${inZone} rekindle.io/zone-evacuated-
${kubectl} uncordon ${inZone}`,
        note: 'Cordon a node again if it was cordoned before the evacuation.',
      },
    ],
  };
}
