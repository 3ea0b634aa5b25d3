/**
 * Whether a caller may make a call: judged by the policies of `deploy/iam` and the tags of what it acts on, before anything is carried out.
 */

import { userAgent as controllersAgent } from '../../controllers/user-agent.ts';
import { requestedTags } from '../ec2/request.ts';
import { readPermissionChanges } from '../ec2/snapshot-actions.ts';
import { type EksCall, getEksResource } from '../eks/api.ts';
import { getRuleArn, type RbinCall } from '../recycle-bin/rules.ts';
import { AwsFailure } from '../wire/failure.ts';
import type { QueryParameters } from '../wire/query.ts';
import { type ArcCall, getArcResource } from '../zones/zonal-shift.ts';
import { getBucketName } from './buckets.ts';
import type { Caller } from './caller.ts';
import { getCallerAccount, type Identity, identityOf } from './identities.ts';
import { listKeyRequests, objectKeyActions } from './kms-requests.ts';
import { isAllowed, type PolicyRequest } from './policy.ts';
import { existenceRequest, type S3Call, s3Requests } from './s3-requests.ts';
import type { World } from './world.ts';

type Tags = Readonly<Record<string, string>>;
type Known = Pick<World, 'groups' | 'instances' | 'volumes' | 'snapshots' | 'buckets' | 'iam'> &
  Partial<Pick<World, 'zonalShifts' | 'standingFaults'>>;

export interface JudgedCall {
  readonly caller: Caller;
  readonly action: string;
  readonly parameters: QueryParameters;
  /** Of a call to Service Quotas, as sent. */
  readonly body?: string;
  readonly rbin?: RbinCall;
  readonly s3?: S3Call;
  readonly eks?: EksCall;
  readonly arc?: ArcCall;
}

/** The refusal as AWS words it; undefined for what the caller may do. */
export function deniedTo(known: Known, call: JudgedCall): AwsFailure | undefined {
  const identity = identityOf(known.iam, call.caller) ?? findDeniedDriver(known, call);
  // STS decides by itself: GetCallerIdentity needs no permission, and AssumeRole also depends on the trust policy.
  if (identity === undefined || call.caller.service === 'sts') return undefined;
  const denied = requestsOf(known, call).find((request) => !isAllowedTo(identity, request));
  if (denied === undefined) return undefined;
  const message = describeDenial(identity, denied);
  if (call.eks !== undefined || call.arc !== undefined) return new AwsFailure('AccessDeniedException', message, 403);
  if (call.rbin !== undefined) return new AwsFailure('AccessDeniedException', message, 403);
  if (/^(kms|ecr)$/.test(call.caller.service)) return new AwsFailure('AccessDeniedException', message);
  return new AwsFailure(call.caller.service === 'ec2' ? 'UnauthorizedOperation' : 'AccessDenied', message, 403);
}

/** AmazonEBSCSIDriverPolicyV2 allows these only on a volume that has one of the driver's tags. */
const taggedDriverActions = ['AttachVolume', 'DetachVolume', 'DeleteVolume', 'ModifyVolume', 'CreateSnapshot'];

/** The CSI driver, real or simulated, is unrestricted except on a deleted volume. */
function findDeniedDriver(known: Known, { caller, action, parameters }: JudgedCall): Identity | undefined {
  const isDriver = ['aws-ebs-csi-driver', controllersAgent].some((name) => caller.userAgent.includes(name));
  if (!isDriver || !taggedDriverActions.includes(action)) return undefined;
  const id = parameters.get('VolumeId') ?? '';
  const isDenied = known.volumes.get(id) === undefined && needsAuthorization(known, id);
  return isDenied ? { name: 'ebs-csi-driver', policies: [] } : undefined;
}

/** False if EC2 answers "not found" to any caller. */
function needsAuthorization({ volumes, standingFaults }: Known, volumeId: string): boolean {
  const denied = standingFaults?.deniedOnceDeleted ?? [];
  return volumes.get(volumeId) !== undefined || denied.includes(volumeId) || denied.includes('*');
}

function describeDenial({ name }: Identity, { action, resource }: PolicyRequest): string {
  return `User: ${name} is not authorized to perform: ${action} on resource: ${resource}`;
}

/** Why the called service may not use the KMS key for this caller. Undefined if it may. */
export function findKeyDenial(
  { iam }: Known,
  caller: Caller,
  key: string | undefined,
  actions: readonly string[],
): string | undefined {
  const identity = identityOf(iam, caller);
  if (identity === undefined) return undefined;
  const requests = listKeyRequests({ ...caller, accountId: getCallerAccount(caller) }, key, actions);
  const denied = requests.find((request) => !isAllowedTo(identity, request));
  return denied && describeDenial(identity, denied);
}

/** False for whom S3 refuses an object that is not there, instead of saying so. */
export function learnsOfMissingObjects({ iam }: Known, caller: Caller, path: string): boolean {
  const identity = identityOf(iam, caller);
  return identity === undefined || isAllowedTo(identity, existenceRequest(path, getCallerAccount(caller)));
}

function isAllowedTo({ policies }: Identity, request: PolicyRequest): boolean {
  return policies.some((policy) => isAllowed(policy, request));
}

function requestsOf(known: Known, call: JudgedCall): readonly PolicyRequest[] {
  const { caller, action, parameters, body, s3, eks, rbin, arc } = call;
  const { service, region } = caller;
  const accountId = getCallerAccount(caller);
  // A bucket of another account is refused before this: see `buckets.ts`.
  if (s3 !== undefined) {
    const key = known.buckets.get(getBucketName(s3))?.kmsKeyId;
    const keyRequests = listKeyRequests({ service, region, accountId }, key, objectKeyActions[s3.operation] ?? []);
    return [...s3Requests(s3, accountId), ...keyRequests];
  }
  if (rbin !== undefined) {
    const resource = action === 'ListRules' ? '*' : getRuleArn(accountId, rbin);
    return [{ action: `rbin:${action}`, resource, context: { 'aws:RequestedRegion': region } }];
  }
  if (arc !== undefined) {
    const context = { 'arc-zonal-shift:ResourceIdentifier': getArcResource(known, arc) };
    return [{ action: `${service}:${action}`, resource: '*', context }];
  }
  if (service === 'iam')
    return [
      {
        action: `iam:${action}`,
        resource: `arn:aws:iam::${accountId}:role/${parameters.get('RoleName')}`,
        context: {},
      },
    ];
  const requests =
    service === 'autoscaling'
      ? ofGroups(known, action, parameters)
      : service === 'ec2'
        ? ofEc2(known, accountId, region, action, parameters)
        : [
            {
              action: `${service}:${action}`,
              resource: eks ? getEksResource(eks) : getJsonResource(accountId, region, body),
              context: {},
            },
          ];
  return requests.map((request) => ({ ...request, context: { ...request.context, 'aws:RequestedRegion': region } }));
}

/** Of a call to KMS, ECR or Service Quotas. */
function getJsonResource(accountId: string, region: string, body = '{}'): string {
  const {
    KeyId,
    ServiceCode,
    QuotaCode,
    registryId = accountId,
    repositoryName,
  } = JSON.parse(body) as Readonly<Record<string, string>>;
  if (repositoryName !== undefined) return `arn:aws:ecr:${region}:${registryId}:repository/${repositoryName}`;
  return KeyId ?? `arn:aws:servicequotas:${region}:${accountId}:${ServiceCode}/${QuotaCode}`;
}

function ofGroups({ groups }: Known, action: string, parameters: QueryParameters): readonly PolicyRequest[] {
  const name = `autoscaling:${action}`;
  if (action.startsWith('Describe')) return [{ action: name, resource: '*', context: {} }];
  const tags = parameters.structures('Tags');
  const named = [parameters.get('AutoScalingGroupName'), ...tags.map((tag) => tag.get('ResourceId'))];
  // The end of an instance names no group, and is judged by the one that has it.
  const instance = parameters.get('InstanceId');
  const touched = [...groups.values()].filter(
    (group) => named.includes(group.name) || group.members.some(({ instanceId }) => instanceId === instance),
  );
  return touched.map((group) => ({
    action: name,
    resource: group.arn,
    context: {
      ...resourceTags(Object.fromEntries(group.tags.map(({ key, value }) => [key, value]))),
      ...(tags.length > 0 && { 'aws:TagKeys': tags.map((tag) => tag.get('Key') ?? '') }),
    },
  }));
}

function ofEc2(
  known: Known,
  accountId: string,
  region: string,
  action: string,
  parameters: QueryParameters,
): readonly PolicyRequest[] {
  const name = `ec2:${action}`;
  const on = (type: string, id: string, context: PolicyRequest['context']): PolicyRequest => ({
    action: name,
    resource: `arn:aws:ec2:${region}:${type === 'snapshot' ? '' : accountId}:${type}/${id}`,
    context,
  });
  const onSnapshot = (id = '*', where = region): PolicyRequest => ({
    action: name,
    resource: `arn:aws:ec2:${where}::snapshot/${id}`,
    context: resourceTags(known.snapshots.get(id)?.tags),
  });
  switch (action) {
    case 'ModifySnapshotAttribute': {
      const request = onSnapshot(parameters.get('SnapshotId'));
      const changes = (['Add', 'Remove'] as const).flatMap((kind) => {
        const { users, groups } = readPermissionChanges(parameters, kind);
        return [
          [`ec2:${kind}/userId`, users],
          [`ec2:${kind}/group`, groups],
        ];
      });
      return [{ ...request, context: { ...request.context, ...Object.fromEntries(changes) } }];
    }
    case 'DescribeSnapshotAttribute':
    case 'RestoreSnapshotFromRecycleBin':
    case 'LockSnapshot':
    case 'RestoreSnapshotTier':
    case 'DeleteSnapshot':
      return [onSnapshot(parameters.get('SnapshotId'))];
    case 'CopySnapshot':
      return [
        onSnapshot(parameters.get('SourceSnapshotId'), parameters.get('SourceRegion')),
        onSnapshot(),
        { ...onSnapshot(), action: 'ec2:CreateTags', context: { 'ec2:CreateAction': action } },
      ];
    case 'StopInstances':
    case 'StartInstances':
      return parameters.list('InstanceId').map((id) => on('instance', id, resourceTags(known.instances.get(id)?.tags)));
    case 'RestoreVolumeFromRecycleBin':
      return [on('volume', parameters.get('VolumeId') ?? '', {})];
    case 'DeleteVolume': {
      const id = parameters.get('VolumeId') ?? '';
      const volume = known.volumes.get(id);
      return needsAuthorization(known, id) ? [on('volume', id, resourceTags(volume?.tags))] : [];
    }
    case 'AttachVolume':
    case 'DetachVolume': {
      const id = parameters.get('VolumeId') ?? '';
      const volume = known.volumes.get(id);
      const instanceId = parameters.get('InstanceId') ?? volume?.attachments[0]?.instanceId ?? '';
      const instance = on('instance', instanceId, resourceTags(known.instances.get(instanceId)?.tags));
      return needsAuthorization(known, id) ? [on('volume', id, resourceTags(volume?.tags)), instance] : [];
    }
    case 'DeleteTags':
    case 'CreateTags': {
      const keys = { 'aws:TagKeys': parameters.structures('Tag').map((tag) => tag.get('Key') ?? '') };
      return parameters.list('ResourceId').map((id) => {
        const type = id.startsWith('i-') ? 'instance' : id.startsWith('vol-') ? 'volume' : 'snapshot';
        const tags = (type === 'instance' ? known.instances : type === 'volume' ? known.volumes : known.snapshots).get(
          id,
        );
        return on(type, id, { ...resourceTags(tags?.tags), ...keys });
      });
    }
    case 'CreateSnapshot': {
      const tags = requestedTags(parameters, 'snapshot');
      const asked = Object.fromEntries(Object.entries(tags).map(([key, value]) => [`aws:RequestTag/${key}`, value]));
      const volumeId = parameters.get('VolumeId') ?? '';
      const tagging = { ...on('snapshot', '*', { 'ec2:CreateAction': action }), action: 'ec2:CreateTags' };
      return [
        on('volume', volumeId, resourceTags(known.volumes.get(volumeId)?.tags)),
        on('snapshot', '*', asked),
        ...(Object.keys(tags).length === 0 ? [] : [tagging]),
      ];
    }
    case 'CreateVolume': {
      const tags = requestedTags(parameters, 'volume');
      const asked = Object.fromEntries(Object.entries(tags).map(([key, value]) => [`aws:RequestTag/${key}`, value]));
      const snapshotId = parameters.get('SnapshotId');
      const snapshot = snapshotId === undefined ? undefined : known.snapshots.get(snapshotId);
      return [
        on('volume', '*', asked),
        { ...on('volume', '*', { 'ec2:CreateAction': 'CreateVolume' }), action: 'ec2:CreateTags' },
        ...(snapshot === undefined
          ? []
          : [
              {
                action: name,
                resource: `arn:aws:ec2:${region}::snapshot/${snapshot.id}`,
                context: { 'ec2:Owner': snapshot.ownerId },
              },
            ]),
      ];
    }
    default:
      return [{ action: name, resource: '*', context: {} }];
  }
}

function resourceTags(tags: Tags = {}): Record<string, string> {
  return Object.fromEntries(Object.entries(tags).map(([key, value]) => [`aws:ResourceTag/${key}`, value]));
}
