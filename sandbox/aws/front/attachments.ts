/** The policies of `deploy/iam` that the documentation attaches to each principal, for what a sandbox does. */

import { allClusters, type ClusterTopology, drCluster, drInSecondAccount } from '../../topology.ts';
import { accountId, homeRegion, secondAccountId, standbyRegion } from '../account.ts';
import { clusterRole, copiesRole } from '../sts/roles.ts';
import type { Statement } from './policy.ts';

/** The largest of the `up --with` options that change who needs which policy. */
export type Layout = 'single' | 'dr' | 'accounts' | 'regions';

export interface Attachment {
  /** A role ARN, or the name that `identities.ts` gives to a long-term key. */
  readonly principal: string;
  /** A file in `deploy/iam`, without `.json`. */
  readonly policy: string;
  /** Fills the placeholders, including `ACCOUNT` and `REGION`. */
  readonly cluster: ClusterTopology;
}

/** A role that a CloudFormation stack has created. It has no other policy until a test attaches one. */
export interface StackRole {
  readonly trust: readonly {
    readonly Action: string | readonly string[];
    readonly Principal: { readonly AWS?: string | readonly string[] };
    readonly Condition?: { readonly StringEquals: Readonly<Record<string, string>> };
  }[];
  readonly policies: readonly (readonly Statement[])[];
}

export interface IamSettings {
  /** By ARN. */
  readonly stackRoles?: Readonly<Record<string, StackRole>>;
  /** The worker's own key may only assume the roles of the clusters. */
  readonly isInstalled?: boolean;
  readonly layout: Layout;
  /** Optional policies that tests have attached. */
  readonly attached: readonly Attachment[];
}

const clusterPolicies = ['orchestrator', 'orchestrator-buckets', 'orchestrator-resilience'];

function attach(principal: string, cluster: ClusterTopology, ...policies: string[]): Attachment[] {
  return policies.map((policy) => ({ principal, policy, cluster }));
}

function attachToRole(cluster: ClusterTopology, ...policies: string[]): Attachment[] {
  return attach(clusterRole(cluster).arn, cluster, ...policies);
}

export function listAttachments({ layout, attached }: IamSettings): readonly Attachment[] {
  const [prod] = allClusters;
  const standby = layout === 'regions' ? { ...drInSecondAccount, region: standbyRegion } : drInSecondAccount;
  const copies = { ...prod, account: secondAccountId, region: standbyRegion };
  const optional: Record<Layout, readonly Attachment[]> = {
    single: [],
    dr: attach('orchestrator', drCluster, 'chaos-drills'),
    accounts: [...attachToRole(prod, 'snapshot-share'), ...attachToRole(standby, 'snapshot-share', 'chaos-drills')],
    regions: [
      ...attachToRole(prod, 'offsite-source'),
      ...attachToRole(standby, 'chaos-drills'),
      // A policy's `copies` may name a role of its own, or that of the standby.
      ...[copiesRole(), clusterRole(standby)].flatMap(({ arn }) => attach(arn, copies, 'offsite-destination')),
      ...attach('standby-velero', copies, 'offsite-reader'),
      // For a failback, the standby's backups are copied the other way.
      ...attachToRole(standby, 'offsite-source'),
      ...attach(clusterRole(prod).arn, { ...standby, account: accountId, region: homeRegion }, 'offsite-destination'),
    ],
  };
  return [
    ...allClusters.flatMap((cluster) => [
      ...attach('orchestrator', cluster, ...clusterPolicies),
      ...attach('host-agent', cluster, 'host-agent'),
      ...attach('velero-reader', cluster, 'velero-reader'),
    ]),
    ...['orchestrator', 'assume-cluster-roles'].flatMap((worker) => attach(worker, prod, 'assume-cluster-roles')),
    ...[...allClusters, standby].flatMap((cluster) => attachToRole(cluster, ...clusterPolicies)),
    ...optional[layout],
    ...attached,
  ];
}
