/** Who is judged, and by which policies: those that `deploy/iam` has for that role, filled in for the clusters of the sandbox. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../environment.ts';
import { sandboxCredentials, secondAccountKeyId } from '../../environment-file.ts';
import { type ClusterTopology, drCluster } from '../../topology.ts';
import { accountId, buckets, homeRegion, secondAccountId } from '../account.ts';
import { findSession } from '../sts/roles.ts';
import { type IamSettings, listAttachments } from './attachments.ts';
import type { Caller } from './caller.ts';
import { isAllowed, type Statement } from './policy.ts';

/** The key by which the Velero of one cluster reads the bucket of another. */
export const readerKeyId = 'sandbox-reader';

/** The key of a worker that may only assume the roles of the clusters. */
export const assumeOnlyKeyId = 'sandbox-worker';

/** The key of the standby cluster's Velero after `up --with regions`. */
export const standbyVeleroKeyId = 'sandbox-standby-velero';

export interface Identity {
  /** As AWS names it in a refusal. */
  readonly name: string;
  /** Any of them may allow a request. */
  readonly policies: readonly (readonly Statement[])[];
}

/** Worker and agent share the key of the sandbox and name themselves. Undefined for an administrator. */
function findPrincipal({ isInstalled }: IamSettings, { accessKeyId, userAgent }: Caller): string | undefined {
  if (accessKeyId === readerKeyId) return 'velero-reader';
  if (accessKeyId === assumeOnlyKeyId) return 'assume-cluster-roles';
  if (accessKeyId === standbyVeleroKeyId) return 'standby-velero';
  if (accessKeyId !== sandboxCredentials.accessKeyId) return findSession(accessKeyId)?.role.arn;
  if (/(^|\s)rekindle-agent(\s|$)/.test(userAgent)) return 'host-agent';
  if (!/(^|\s)rekindle(\s|$)/.test(userAgent)) return undefined;
  return isInstalled ? 'assume-cluster-roles' : 'orchestrator';
}

/** Stands in for the permissions that Velero has before Rekindle is installed: EBS and its own bucket. */
function getVeleroPolicy(): readonly Statement[] {
  const bucket = `arn:aws:s3:::${drCluster.veleroBucket}`;
  const Condition = { StringLike: { 'kms:ViaService': 'ec2.*.amazonaws.com' } };
  return [
    { Sid: 'Volumes', Effect: 'Allow', Action: 'ec2:*', Resource: '*' },
    { Sid: 'VolumeKeys', Effect: 'Allow', Action: 'kms:*', Resource: '*', Condition },
    { Sid: 'OwnBucket', Effect: 'Allow', Action: 's3:*', Resource: [bucket, `${bucket}/*`] },
  ];
}

const known = new Map<string, Identity>();

/** Undefined for an administrator. */
export function identityOf(iam: IamSettings, caller: Caller): Identity | undefined {
  const principal = findPrincipal(iam, caller);
  if (principal === undefined) return undefined;
  const stackRole = iam.stackRoles?.[principal];
  if (stackRole !== undefined) {
    const attached = iam.attached.filter((attachment) => attachment.principal === principal);
    return {
      name: principal,
      policies: [...stackRole.policies, ...attached.map(({ policy, cluster }) => filledIn(policy, cluster))],
    };
  }
  const key = JSON.stringify([principal, iam.layout, iam.attached]);
  const identity = known.get(key) ?? {
    name: principal.startsWith('arn:') ? principal : `rekindle/${principal}`,
    policies: [
      ...listAttachments(iam)
        .filter((attachment) => attachment.principal === principal)
        .map(({ policy, cluster }) => filledIn(policy, cluster)),
      ...(principal === 'standby-velero' ? [getVeleroPolicy()] : []),
    ],
  };
  known.set(key, identity);
  return identity;
}

export function getCallerAccount({ accessKeyId }: Caller): string {
  if (accessKeyId === secondAccountKeyId || accessKeyId === standbyVeleroKeyId) return secondAccountId;
  return findSession(accessKeyId)?.role.accountId ?? accountId;
}

export function mayAssume(iam: IamSettings, caller: Caller, roleArn: string): boolean {
  const request = { action: 'sts:AssumeRole', resource: roleArn, context: {} };
  return identityOf(iam, caller)?.policies.some((policy) => isAllowed(policy, request)) ?? true;
}

/** Covers the cluster's names with and without `up --with eks`, and the inventory name that `rekindle init --eks` chooses. */
function filledIn(
  file: string,
  { name, eksName, veleroBucket, ownBuckets, region = homeRegion, account = accountId }: ClusterTopology,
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
