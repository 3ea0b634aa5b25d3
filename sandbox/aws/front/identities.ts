/** Who is judged, and by which policies: those that `deploy/iam` has for that role, filled in for the clusters of the sandbox. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../environment.ts';
import { sandboxCredentials, secondAccountKeyId } from '../../environment-file.ts';
import { allClusters, type ClusterTopology, drCluster } from '../../topology.ts';
import { accountId, buckets, homeRegion, secondAccountId, standbyRegion } from '../account.ts';
import { findSession, type Session } from '../sts/roles.ts';
import type { Caller } from './caller.ts';
import { isAllowed, type Statement } from './policy.ts';

/** The key by which the Velero of one cluster reads the bucket of another. */
export const readerKeyId = 'sandbox-reader';

/** The key of a worker that may only assume the roles of the clusters. */
export const assumeOnlyKeyId = 'sandbox-worker';

export interface Identity {
  /** As AWS names it in a refusal. */
  readonly name: string;
  /** Any of them may allow a request. */
  readonly policies: readonly (readonly Statement[])[];
}

type Role = 'orchestrator' | 'host-agent' | 'velero-reader' | 'assume-cluster-roles';

/** Worker and agent share the key of the sandbox and name themselves; whoever else has a key is an administrator. */
function roleOf({ accessKeyId, userAgent }: Caller): Role | undefined {
  if (accessKeyId === readerKeyId) return 'velero-reader';
  if (accessKeyId === assumeOnlyKeyId) return 'assume-cluster-roles';
  if (accessKeyId !== sandboxCredentials.accessKeyId) return undefined;
  if (/(^|\s)rekindle-agent(\s|$)/.test(userAgent)) return 'host-agent';
  return /(^|\s)rekindle(\s|$)/.test(userAgent) ? 'orchestrator' : undefined;
}

const known = new Map<string, Identity>();

/** undefined for whoever may do everything. */
export function identityOf(caller: Caller): Identity | undefined {
  const session = findSession(caller.accessKeyId);
  if (session !== undefined) return identityOfSession(session, caller.region);
  const role = roleOf(caller);
  if (role === undefined) return undefined;
  const identity = known.get(role) ?? { name: `rekindle/${role}`, policies: policiesOf(role) };
  known.set(role, identity);
  return identity;
}

export function getCallerAccount({ accessKeyId }: Caller): string {
  if (accessKeyId === secondAccountKeyId) return secondAccountId;
  return findSession(accessKeyId)?.role.accountId ?? accountId;
}

export function mayAssume(caller: Caller, roleArn: string): boolean {
  const request = { action: 'sts:AssumeRole', resource: roleArn, context: {} };
  return identityOf(caller)?.policies.some((policy) => isAllowed(policy, request)) ?? true;
}

/** The policies of one cluster, in the account of the role. */
function identityOfSession({ role }: Session, region: string): Identity {
  // The front does not know where the second account's cluster is, so its role serves the standby region too.
  const cluster =
    role.accountId === secondAccountId && region === standbyRegion ? { ...role.cluster, region } : role.cluster;
  const key = `${role.arn}/${cluster.region ?? homeRegion}`;
  const files = ['orchestrator', 'orchestrator-buckets', 'orchestrator-resilience', 'snapshot-fetch', 'snapshot-share'];
  if (role.cluster.name === drCluster.name) files.push('chaos-drills');
  const identity = known.get(key) ?? {
    name: role.arn,
    policies: [...files.map((file) => filledIn(file, cluster, role.accountId)), ...offsitePolicies(role.accountId)],
  };
  known.set(key, identity);
  return identity;
}

/** One policy for each cluster, as somebody has it whose worker serves several; and that of chaos drills, where they may happen. */
function policiesOf(role: Role): readonly (readonly Statement[])[] {
  const own = allClusters.map((cluster) => filledIn(role, cluster));
  const ofBuckets = allClusters.map((cluster) => filledIn('orchestrator-buckets', cluster));
  const fetching = allClusters.map((cluster) => filledIn('snapshot-fetch', cluster));
  const ofResilience = allClusters.map((cluster) => filledIn('orchestrator-resilience', cluster));
  const rest = [...ofResilience, filledIn('chaos-drills', drCluster), filledIn('assume-cluster-roles', drCluster)];
  return role === 'orchestrator' ? [...own, ...ofBuckets, ...fetching, ...rest, ...offsitePolicies(accountId)] : own;
}

/** Either account may copy any cluster's backups, and receive them in either region. */
function offsitePolicies(account: string): readonly (readonly Statement[])[] {
  return allClusters.flatMap((cluster) => [
    filledIn('offsite-source', cluster, account),
    ...[homeRegion, standbyRegion].map((region) => filledIn('offsite-destination', { ...cluster, region }, account)),
  ]);
}

/** Covers the cluster's names with and without `up --with eks`, and the inventory name that `rekindle init --eks` chooses. */
function filledIn(
  file: string,
  { name, eksName, veleroBucket, ownBuckets, region = homeRegion }: ClusterTopology,
  account = accountId,
): readonly Statement[] {
  const filled = readFileSync(join(repositoryRoot, 'deploy', 'iam', `${file}.json`), 'utf8')
    .replaceAll('VELERO_BUCKET', veleroBucket)
    .replaceAll('VELERO_PREFIX/', '')
    .replaceAll('COPY_BUCKET', 'rekindle-copies-*')
    .replaceAll('ARTEFACT_BUCKET', ownBuckets?.artefacts ?? buckets.artefacts.name)
    .replaceAll('ETCD_BUCKET', ownBuckets?.etcd ?? buckets.etcd.name)
    .replaceAll('PEER_ID', account === accountId ? secondAccountId : accountId)
    .replaceAll('REGION', region)
    .replace(/\bACCOUNT\b/g, account);
  const named = (inventoryName: string, awsName: string) =>
    filled.replaceAll('CLUSTER', inventoryName).replaceAll('EKS_NAME', awsName);
  return [named(name, name), named(name, eksName), named(eksName.toLowerCase().replace('_', '-'), eksName)].flatMap(
    (policy) => (JSON.parse(policy) as { Statement: readonly Statement[] }).Statement,
  );
}
