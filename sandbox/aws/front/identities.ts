/** Who is judged, and by which policies: those that `deploy/iam` has for that role, filled in for the clusters of the sandbox. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../environment.ts';
import { sandboxCredentials } from '../../environment-file.ts';
import { allClusters, type ClusterTopology, drCluster } from '../../topology.ts';
import { accountId, buckets, homeRegion } from '../account.ts';
import type { Caller } from './caller.ts';
import type { Statement } from './policy.ts';

/** The key by which the Velero of one cluster reads the bucket of another. */
export const readerKeyId = 'sandbox-reader';

export interface Identity {
  /** As AWS names it in a refusal. */
  readonly name: string;
  /** Any of them may allow a request. */
  readonly policies: readonly (readonly Statement[])[];
}

type Role = 'orchestrator' | 'host-agent' | 'velero-reader';

/** Worker and agent share the key of the sandbox and name themselves; whoever else has a key is an administrator. */
function roleOf({ accessKeyId, userAgent }: Caller): Role | undefined {
  if (accessKeyId === readerKeyId) return 'velero-reader';
  if (accessKeyId !== sandboxCredentials.accessKeyId) return undefined;
  if (/(^|\s)rekindle-agent(\s|$)/.test(userAgent)) return 'host-agent';
  return /(^|\s)rekindle(\s|$)/.test(userAgent) ? 'orchestrator' : undefined;
}

const known = new Map<Role, Identity>();

/** undefined for whoever may do everything. */
export function identityOf(caller: Caller): Identity | undefined {
  const role = roleOf(caller);
  if (role === undefined) return undefined;
  const identity = known.get(role) ?? { name: `rekindle/${role}`, policies: policiesOf(role) };
  known.set(role, identity);
  return identity;
}

/** One policy for each cluster, as somebody has it whose worker serves several; and that of chaos drills, where they may happen. */
function policiesOf(role: Role): readonly (readonly Statement[])[] {
  const own = allClusters.map((cluster) => filledIn(role, cluster));
  const ofBuckets = allClusters.map((cluster) => filledIn('orchestrator-buckets', cluster));
  const fetching = allClusters.map((cluster) => filledIn('snapshot-fetch', cluster));
  return role === 'orchestrator' ? [...own, ...ofBuckets, ...fetching, filledIn('chaos-drills', drCluster)] : own;
}

function filledIn(file: string, { name, veleroBucket }: ClusterTopology): readonly Statement[] {
  const filled = readFileSync(join(repositoryRoot, 'deploy', 'iam', `${file}.json`), 'utf8')
    .replaceAll('VELERO_BUCKET', veleroBucket)
    .replaceAll('ARTEFACT_BUCKET', buckets.artefacts.name)
    .replaceAll('ETCD_BUCKET', buckets.etcd.name)
    .replaceAll('EKS_NAME', name)
    .replaceAll('CLUSTER', name)
    .replaceAll('REGION', homeRegion)
    .replace(/\bACCOUNT\b/g, accountId);
  return (JSON.parse(filled) as { Statement: readonly Statement[] }).Statement;
}
