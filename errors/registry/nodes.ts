import { type CodeEntry, nothingToDo, permanent, refusal, transient, withDecision } from '../code-entry.ts';

/** Codes of nodes, instances and Auto Scaling groups. */
export const nodeCodes = {
  // Input
  'group-unknown': refusal(
    "Specify Auto Scaling groups that exist in the cluster's region, in `autoScalingGroups` or in the inventory.",
    { autoScalingGroups: undefined },
  ),
  'capacity-below-present': refusal(
    'This recovery only adds nodes. Specify only the groups to scale up, or scale the group down manually.',
    { desiredCapacity: undefined },
  ),
  'nodes-healthy': nothingToDo('All nodes and all instances of the groups are healthy. Nothing was changed.'),
  'nodes-unhealthy': refusal(
    'No node is confirmed dead, so nothing was changed. Follow the advice in the message for each unhealthy node.',
  ),
  // Confirming that a node is dead
  'observer-suspected': refusal(
    'Nothing was changed. The cause is probably shared by all nodes: check the API server and its network path to the nodes.',
  ),
  'nodes-partitioned': refusal(
    'Nothing was terminated. EC2 reports the instances as healthy, and their pods may still be running. Fix the network. To replace one of these nodes regardless, name it in `drainNodes`.',
  ),
  'nodes-settling': refusal(
    'Kubernetes and EC2 do not agree yet, and nothing was changed. Follow the advice in the message for each node, then re-run.',
  ),
  'launch-suspended': refusal(
    'Find out why the scaling process is suspended, resume it in the named groups, then re-run.',
  ),
  'machine-alive': permanent(
    'The instance is running again and was not changed. Decide `abort`, then re-run to plan from the current state.',
  ),
  'instance-state-unknown': permanent(
    'EC2 does not report the state of the instance, so it may still be running. Check AWS Health for a zone outage, and decide `retry` when `aws ec2 describe-instances --instance-ids` returns the instance.',
  ),
  // Draining live nodes
  'node-unknown': refusal('Use the node names that `kubectl get nodes` shows.'),
  'node-not-drainable': refusal(
    'Specify only running worker nodes of the groups. Dead nodes are detected automatically.',
  ),
  'pod-unmanaged': withDecision(
    permanent('The pod has no controller and will not be recreated. Delete it or give it a controller'),
  ),
  'several-budgets': withDecision(permanent('Ensure that only one PodDisruptionBudget selects the pod')),
  'budget-blocks-eviction': withDecision(
    permanent('A PodDisruptionBudget blocks the eviction. Fix its unhealthy pods or relax the budget'),
  ),
  // Zones
  'zone-unknown': refusal('Use a zone name that `kubectl get nodes -L topology.kubernetes.io/zone` shows.'),
  'no-healthy-zone': refusal(
    'Nothing was changed. Add nodes in another zone, or end its evacuation, then re-run. Otherwise use cross-cluster-restore.',
  ),
  'zone-evacuated': nothingToDo('The zone is fenced and empty. When it has recovered, re-run with `"end": true`.'),
  'zone-not-evacuated': nothingToDo(
    'The zone has no cordon, taint or zonal shift of an evacuation. Nothing was changed.',
  ),
  // Capacity
  'group-held': withDecision(
    permanent('Another recovery is changing the Auto Scaling group. Wait for it or cancel it'),
  ),
  'group-hold-damaged': withDecision(
    permanent(
      "Restore the group's minimum, maximum and desired capacity and its scaling processes manually, remove the Rekindle tags",
    ),
  ),
  'node-group-updating': permanent(
    'EKS is resizing the group. Decide `abort`, wait until `aws eks describe-nodegroup` shows ACTIVE or DEGRADED, then re-run.',
  ),
  'capacity-missing': withDecision(
    permanent('Add another instance type or zone to the group, or create a capacity reservation'),
  ),
  'launch-failed': withDecision(permanent('Fix the error in the scaling activity')),
  'lifecycle-hook-waiting': withDecision(permanent('Complete the lifecycle hook or fix its handler')),
  'nodes-do-not-join': withDecision(
    permanent('Fix the launch template (AMI, user data, IAM role, security groups)'),
    '`abort` and re-run',
  ),
  'node-not-empty': withDecision(
    permanent('Find out why pods or VolumeAttachments remain on the dead node'),
    '`retry` or `skip`',
  ),
  'not-terminated-yet': transient('The instance is still terminating. The step keeps waiting.'),
} as const satisfies Record<string, CodeEntry>;
