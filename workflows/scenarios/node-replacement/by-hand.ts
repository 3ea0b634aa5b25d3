import { quoteAll } from '../../../lib/shell-quote.ts';
import type { NamedCluster } from '../../shared/by-hand/procedure.ts';
import { type ByHand, formatNames, type Procedure } from '../../shared/by-hand/procedure.ts';

const outOfService = 'node.kubernetes.io/out-of-service=nodeshutdown:NoExecute';

export const procedure: Procedure = {
  repairs: true,
  symptom: () =>
    'Nodes are `NotReady`, their pods are stuck in `Terminating` or `Pending`, and volumes stay attached to dead instances.',
  starts: ({ name }) => [
    {
      when: 'Replaces dead worker nodes, and moves pods off stopped nodes that cannot be replaced',
      cluster: name,
      input: {},
    },
  ],
  byHand: (cluster) => [describeDeadNodeRepair(cluster), describeFencing(cluster), describeKarpenterRepair(cluster)],
};

function describeDeadNodeRepair({ kubectl, aws, facts }: NamedCluster): ByHand {
  const groups = facts.autoScalingGroups;
  return {
    title: 'a dead worker node',
    before:
      `Auto Scaling groups of this cluster: ${formatNames(groups, 'none in the inventory')}. ` +
      (facts.kind === 'self-managed'
        ? 'For a control-plane host, see the next procedure and “etcd-restore”. '
        : 'Managed node groups work the same way, unless `aws eks describe-nodegroup` shows UPDATING; EKS drains their nodes for up to 15 minutes. ') +
      'Replace one node at a time.',
    steps: [
      {
        what: 'List the nodes that are not Ready.',
        commands: `
${kubectl} get nodes -o custom-columns='NAME:.metadata.name,READY:.status.conditions[?(@.type=="Ready")].status,INSTANCE:.spec.providerID'
NODE=`,
        note: '**If no node is Ready, stop.** The cause is shared (the network, the API server or your own connection), and replacing nodes makes it worse.',
      },
      {
        what: 'Check the state of its EC2 instance.',
        commands: `
INSTANCE=$(${kubectl} get node "\${NODE:?}" -o jsonpath='{.spec.providerID}'); INSTANCE=\${INSTANCE##*/}
${aws} ec2 describe-instance-status --include-all-instances --instance-ids "\${INSTANCE:?}" \\
  --query 'InstanceStatuses[].[InstanceState.Name,SystemStatus.Status,InstanceStatus.Status]' --output text`,
        note:
          '`running ok ok`: the instance is healthy and its pods may still be writing, so repair the kubelet or the network instead. Continue only for `impaired`, `stopped`, ' +
          '`terminated`, or an instance that EC2 does not find.',
      },
      {
        what: 'Check its Auto Scaling group: no process may be suspended, and there must be room for a new instance.',
        commands: `
GROUP=$(${aws} autoscaling describe-auto-scaling-instances --instance-ids "\${INSTANCE:?}" --query 'AutoScalingInstances[0].AutoScalingGroupName' --output text)
${aws} autoscaling describe-auto-scaling-groups${groups.length === 0 ? '' : ` --auto-scaling-group-names ${quoteAll(groups)}`} \\
  --query 'AutoScalingGroups[].[AutoScalingGroupName,MinSize,DesiredCapacity,MaxSize,length(Instances),SuspendedProcesses[].ProcessName]' --output json`,
        note:
          'If `Launch` is suspended, the instance would be terminated but not replaced. Run `aws autoscaling resume-processes --auto-scaling-group-name GROUP ' +
          '--scaling-processes Launch`. If `GROUP` is `None`, the instance has left its group, which replaces it automatically.',
      },
      {
        what: 'Terminate the instance. Its group launches a replacement.',
        commands: `
${aws} autoscaling terminate-instance-in-auto-scaling-group --instance-id "\${INSTANCE:?}" --no-should-decrement-desired-capacity
${aws} ec2 wait instance-terminated --instance-ids "\${INSTANCE:?}" && echo "$INSTANCE is terminated"`,
        note: 'Data on its local disks is lost, including local PVs: `kubectl describe pv` shows their node affinity. If it is in no group, run `aws ec2 terminate-instances --instance-ids ID` and launch a replacement yourself. **Continue only when EC2 reports `terminated`, or does not find it in the correct account and region.** Until then its pods may still write to their volumes.',
      },
      {
        what: 'Apply the out-of-service taint to force-delete its pods and detach its volumes, then delete the Node.',
        commands: `
${kubectl} taint nodes "\${NODE:?}" ${outOfService}
until FOUND=$(${kubectl} get pods --all-namespaces --field-selector "spec.nodeName=\${NODE:?}" -o json) &&
  jq -e 'all(.items[]; any(.metadata.ownerReferences[]?; .kind == "DaemonSet" or .kind == "Node"))' <<< "$FOUND" > /dev/null; do sleep 5; done
${kubectl} delete node "\${NODE:?}"`,
        note: '`NotFound` means that the cloud controller manager has already deleted the Node and its pods.',
      },
      {
        what: 'Wait for the new node to join and the pods to start.',
        commands: `
${aws} autoscaling describe-scaling-activities --auto-scaling-group-name "\${GROUP:?}" --max-items 5 --query 'Activities[].[StartTime,StatusCode,StatusMessage]' --output text
${kubectl} get nodes
${kubectl} get pods --all-namespaces --field-selector status.phase=Pending`,
        note:
          '`InsufficientInstanceCapacity` means that the zone has no capacity for this instance type; use a group in another zone. For a `Pending` pod, run ' +
          '`kubectl describe pod`.',
      },
    ],
  };
}

function describeFencing({ kubectl, aws }: NamedCluster): ByHand {
  return {
    title: 'pods on a stopped node that is not replaced',
    before:
      'Use this for a control-plane node, or a node in no Auto Scaling group. The instance and the Node are kept, and the node stays down.',
    steps: [
      {
        what: 'Choose the NotReady node.',
        commands: `
${kubectl} get nodes
NODE=`,
      },
      {
        what: 'List its pods and check the state of its instance.',
        commands: `
${kubectl} get pods --all-namespaces --field-selector "spec.nodeName=\${NODE:?}"
INSTANCE=$(${kubectl} get node "\${NODE:?}" -o jsonpath='{.spec.providerID}'); INSTANCE=\${INSTANCE##*/}
${aws} ec2 describe-instances --instance-ids "\${INSTANCE:?}" --query 'Reservations[].Instances[].State.Name' --output text`,
        note: '**Continue only if the state is `stopped` or `terminated`.** In any other state the pods may still write to their volumes.',
      },
      {
        what: 'Apply the out-of-service taint.',
        commands: `
${kubectl} taint nodes "\${NODE:?}" ${outOfService}`,
        note: 'Kubernetes force-deletes the pods and detaches their volumes. A pod without a controller is not recreated.',
      },
      {
        what: 'Repeat until the node has no VolumeAttachment and the pods are Ready on other nodes.',
        commands: `
${kubectl} get volumeattachments
${kubectl} get pods --all-namespaces -o wide`,
        note: 'Mirror pods and DaemonSet pods stay on the node. A pod with an EBS volume needs a node in the same Availability Zone.',
      },
      {
        what: 'Remove the taint.',
        commands: `
${kubectl} taint nodes "\${NODE:?}" ${outOfService}-`,
        note: 'The node is still down. Start it with `aws ec2 start-instances --instance-ids ID`. If a control-plane host is permanently lost, see “etcd-restore”.',
      },
    ],
  };
}

function describeKarpenterRepair({ kubectl, aws }: NamedCluster): ByHand {
  return {
    title: 'a dead node of Karpenter or EKS Auto Mode',
    before:
      'Use this for a node with the label `karpenter.sh/nodepool`. Karpenter terminates the instance, and launches nodes for pending pods.',
    steps: [
      {
        what: 'Choose the NotReady node, and check the state of its instance.',
        commands: `
${kubectl} get nodes -l karpenter.sh/nodepool
NODE=
INSTANCE=$(${kubectl} get node "\${NODE:?}" -o jsonpath='{.spec.providerID}'); INSTANCE=\${INSTANCE##*/}
${aws} ec2 describe-instance-status --include-all-instances --instance-ids "\${INSTANCE:?}" \\
  --query 'InstanceStatuses[].[InstanceState.Name,SystemStatus.Status,InstanceStatus.Status]' --output text`,
        note: '**Continue only for `stopped`, `terminated` or `impaired`.** For `impaired`, skip the taint: the pods may still write to their volumes.',
      },
      {
        what: 'Pause consolidation in each NodePool.',
        commands: `
${kubectl} get nodepools
POOL=
${kubectl} patch nodepool "\${POOL:?}" --type json -p '[{"op":"add","path":"/spec/disruption/budgets/0","value":{"nodes":"0"}}]'`,
        note: 'The built-in NodePools of EKS Auto Mode cannot be changed; continue without the pause.',
      },
      {
        what: 'Apply the out-of-service taint, and repeat the second command until the node has no VolumeAttachment.',
        commands: `
${kubectl} taint nodes "\${NODE:?}" ${outOfService}
${kubectl} get volumeattachments`,
      },
      {
        what: 'Save and delete the NodeClaim.',
        commands: `
NODECLAIM=$(${kubectl} get nodeclaims -o json | jq -r --arg node "\${NODE:?}" '.items[] | select(.status.nodeName == $node) | .metadata.name')
${kubectl} get nodeclaim "\${NODECLAIM:?}" -o yaml > "nodeclaim-\${NODECLAIM:?}.yaml"
${kubectl} delete nodeclaim "\${NODECLAIM:?}" --wait=false`,
        note: 'This destroys any local PV on the node. If the NodeClaim remains, check that the Karpenter controller runs. During a zonal shift it remains until the shift ends. Do not remove its finalizer: the instance would be left behind.',
      },
      {
        what: 'When no pod is Pending, resume consolidation in each NodePool.',
        commands: `
${kubectl} get pods --all-namespaces --field-selector status.phase=Pending
${kubectl} patch nodepool "\${POOL:?}" --type json -p '[{"op":"test","path":"/spec/disruption/budgets/0","value":{"nodes":"0"}},{"op":"remove","path":"/spec/disruption/budgets/0"}]'`,
      },
    ],
  };
}
