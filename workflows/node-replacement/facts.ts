import type { GroupsView } from '../../activities/autoscaling/contract.ts';
import type { NodesView, NodeWorkloads } from '../../activities/nodes/contract.ts';
import type { VcpuQuota } from '../../activities/quotas/contract.ts';

/** Everything that `decide` looks at. */
export interface NodeFacts {
  readonly cluster: NodesView;
  readonly cloud: GroupsView;
  /** Workloads on the dead nodes that no Auto Scaling group replaces; absent when there is no such node. */
  readonly workloads?: readonly NodeWorkloads[];
  /** Only when replaying a run of a release that refused a cluster without Auto Scaling groups. */
  readonly requiresGroups?: true;
  /** Null where nothing would be launched. */
  readonly quota: VcpuQuota | null;
}
