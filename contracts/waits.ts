/** Every wait for another controller. `docs/waits.md` has a row for each. */

import type { Code } from '../errors/codes.ts';

export interface Wait {
  /** Of the error at the time limit, and by default of the error of a stuck wait. */
  readonly code: Code;
  /** Set if the wait is stuck once its status has not changed for `stillSeconds`: what the operator does then. */
  readonly whenStill?: string;
  /** Its step asks an operator if an API stays unreachable. Other waits expect outages, or belong to a check. */
  readonly reportsOutage?: true;
}

/** Outlasts an election of kube-controller-manager, an API server restart, and Kubernetes' one-minute check of attachments. */
export const stillSeconds = 80;

const checkControllers = 'Check that kube-controller-manager is running';

export const waits = {
  // Pods
  'workload-stop': {
    code: 'workload-not-quiet',
    whenStill: `${checkControllers}. If the message names a node or an attachment, check that node's kubelet and the CSI controller. Replace a dead node with \`rekindle recover nodes\`.`,
    reportsOutage: true,
  },
  'writer-stop': { code: 'workload-not-quiet', reportsOutage: true },
  'spec-observed': { code: 'not-yet' },
  'workload-ready': {
    code: 'workload-not-ready',
    whenStill: `Run \`kubectl describe\` on the workload: a quota or an admission webhook may reject its pods. ${checkControllers}.`,
    reportsOutage: true,
  },
  'restored-workloads': { code: 'not-yet' },
  'displaced-pods': { code: 'not-yet' },
  'wave-pods': { code: 'not-yet' },
  'zone-pods-stop': { code: 'not-yet' },
  'zone-pods-ready': { code: 'not-yet' },
  rollout: { code: 'not-yet' },
  'hook-pod': { code: 'not-yet' },
  'webhook-backends': { code: 'not-yet' },
  outcome: { code: 'unavailable' },

  // Nodes
  launch: { code: 'nodes-do-not-join', reportsOutage: true },
  'new-node': { code: 'not-yet' },
  drain: { code: 'not-yet', reportsOutage: true },
  termination: { code: 'not-terminated-yet', reportsOutage: true },
  'dead-node': {
    code: 'node-not-empty',
    whenStill: `Remove the finalizers of the named pods, or check the CSI controller and its log. ${checkControllers}. Decide \`skip\` to continue without them.`,
    reportsOutage: true,
  },
  nodeclaim: { code: 'not-yet' },

  // Volumes and other objects
  'ebs-volume': { code: 'not-yet' },
  'ebs-snapshot': { code: 'not-yet' },
  'snapshot-copy-slot': { code: 'quota-exceeded' },
  'csi-snapshot': { code: 'not-yet' },
  'pvc-bind': {
    code: 'not-yet',
    whenStill: `Run \`kubectl describe pvc\` on the PVC. ${checkControllers}, because it binds PVCs.`,
    reportsOutage: true,
  },
  detach: {
    code: 'not-yet',
    whenStill: "Check the CSI controller and its log, and the node's kubelet.",
    reportsOutage: true,
  },
  'earlier-attachment': { code: 'workload-not-quiet', reportsOutage: true },
  deletion: { code: 'not-yet' },
  crd: { code: 'not-yet' },
  staging: { code: 'not-yet' },
  'test-copy': { code: 'not-yet' },

  // Other runs
  'cancelled-run': { code: 'not-yet' },

  // Backup tools
  'velero-request': { code: 'velero-silent' },
  'velero-backup': { code: 'not-yet' },
  'velero-restore': { code: 'restore-stalled', reportsOutage: true },
  'velero-restore-end': { code: 'not-yet' },
  'velero-sync': { code: 'not-yet' },
  'k10-action': { code: 'not-yet' },

  // Databases
  'database-role': { code: 'not-yet' },
  'database-members': { code: 'workload-not-ready' },
  'wal-archive': { code: 'not-yet' },

  // etcd
  'static-pod-stop': { code: 'static-pod-running' },
  'static-pod-start': { code: 'static-pod-not-started' },
  'etcd-health': { code: 'etcd-not-healthy' },
  'etcd-learner': { code: 'learner-not-in-sync' },
  'host-stop': { code: 'not-fenced' },
  'kubelet-probe': { code: 'unavailable' },
} as const satisfies Record<string, Wait>;

export type WaitName = keyof typeof waits;

/** By the code of a launch that does not end with a Ready node: what an operator fixes. */
export const launchFixes = {
  'capacity-missing': 'Add another instance type or zone to the group, or create a capacity reservation.',
  'quota-exceeded': 'Request a higher EC2 quota in Service Quotas, or stop other instances.',
  'launch-failed': 'Fix the cause that Auto Scaling reports, or resume the Launch process if it is suspended.',
  'lifecycle-hook-waiting': 'Complete the lifecycle hook, or fix its handler.',
  'nodes-do-not-join':
    'Fix the launch template (AMI, user data, IAM role, security groups). `aws ec2 get-console-output` shows why an instance does not join.',
} as const;
