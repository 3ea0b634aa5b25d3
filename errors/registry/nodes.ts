import { type CodeEntry, nothingToDo, permanent, refusal, transient } from '../code-entry.ts';

/** Codes of nodes, instances and Auto Scaling groups. */
export const nodeCodes = {
  // Input
  'group-unknown': refusal('Name Auto Scaling groups of the region, in `autoScalingGroups` or in the inventory.'),
  'capacity-below-present': refusal(
    'This recovery only adds nodes: name only the groups that are to grow, or scale the group down yourself.',
  ),
  'nodes-healthy': nothingToDo('Every node and every member of the groups is well; nothing was changed.'),
  'nodes-unhealthy': refusal(
    'No node is proved dead, so nothing was changed; the message says what a person can do for each one that is not well.',
  ),
  // Confirming that a node is dead
  'observer-suspected': refusal(
    'Nothing was changed. Look at the API server and at the network between it and the nodes: they are what all nodes share.',
  ),
  'nodes-partitioned': refusal(
    'Nothing was terminated. EC2 finds the instances well: fix the network or the kubelet; their pods may still run.',
  ),
  'nodes-settling': refusal(
    'Kubernetes and EC2 do not agree yet, and nothing was changed. Do what the message says for each node, then start again.',
  ),
  'launch-suspended': refusal('Find out who suspended the process, resume it in the named groups, then start again.'),
  'machine-alive': permanent(
    'The instance came back to life and was left alone; decide `abort` and start again with new facts.',
  ),
  'instance-state-unknown': permanent(
    'EC2 does not report the state of the instance, so it may still be running. Check AWS Health for a zone outage, and decide `retry` when `aws ec2 describe-instances --instance-ids` returns the instance.',
  ),
  // Draining live nodes
  'node-unknown': refusal('Name nodes as `kubectl get nodes` does.'),
  'node-not-drainable': refusal(
    'Name only living worker nodes of the groups; dead ones are found without being named.',
  ),
  'pod-unmanaged': permanent(
    'Nobody would make the pod again: delete it or give it a controller, then decide `retry`.',
  ),
  'several-budgets': permanent('Let one PodDisruptionBudget alone select the pod, then decide `retry`.'),
  'budget-blocks-eviction': permanent(
    'Get the pods that the budget counts healthy, or widen the budget, then decide `retry`.',
  ),
  // Capacity
  'group-held': permanent('Another recovery holds the group; wait for it or cancel it, then decide `retry`.'),
  'group-hold-damaged': permanent(
    'Put min, max, desired and processes of the group right by hand, take the tags off, then decide `retry`.',
  ),
  'node-group-updating': permanent(
    'EKS is resizing the group itself. Decide `abort`, wait until `aws eks describe-nodegroup` shows ACTIVE or DEGRADED, then start again.',
  ),
  'capacity-missing': permanent(
    'Get capacity (another instance type, another zone for the group, a reservation), then decide `retry`.',
  ),
  'launch-failed': permanent('Fix what the scaling activity names, then decide `retry`.'),
  'lifecycle-hook-waiting': permanent(
    'Complete the lifecycle hook or find out why its owner does not, then decide `retry`.',
  ),
  'nodes-do-not-join': permanent(
    'Fix the launch template (image, user data, role, security groups), then decide `abort` and start again.',
  ),
  'node-not-empty': permanent(
    'Look at what keeps the pods or attachments on the dead node, then decide `retry` or `skip`.',
  ),
  'not-terminated-yet': transient('Auto Scaling still ends the instance; the wait is repeated.'),
} as const satisfies Record<string, CodeEntry>;
