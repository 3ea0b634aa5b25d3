/** CloudFormation templates for the roles, access entry and buckets. The permissions are the policies of `deploy/iam`, unchanged. */

import { veleroServiceAccount } from '../../config/velero-chart.ts';
import { allGroups } from '../../contracts/features.ts';
import { arn, flag, isSet, isTrue, optional, ref, required, split, sub, variable, when } from './intrinsics.ts';
import { eksName, forOtherRegion, forSources, managedPolicy, maxSources } from './policies.ts';

/** Returns the content of `deploy/iam/<name>.json`. */
export type PolicyReader = (name: string) => string;

const clusterPattern = '[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?';
const sourcesPattern = `${clusterPattern}(,${clusterPattern}){0,${maxSources - 1}}`;
const accountsPattern = `\\d{12}(,\\d{12}){0,${maxSources - 1}}`;
const principalsPattern = 'arn:aws[-a-z]*:iam::\\d{12}:(role|user)/[\\w+=,.@/:-]+';
const externalIdPattern = '[\\w+=,.@:/-]{2,1224}';
const roleNamePattern = 'rekindle-[\\w+=,.@-]{1,55}';
const bucketPattern = '[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]';
/** A stack that fails to create deletes them, so that the next attempt does not collide with its buckets. */
const retained = { DeletionPolicy: 'RetainExceptOnCreate', UpdateReplacePolicy: 'Retain' } as const;

/** Versioned, encrypted with the stack's key and private. Deleted objects can be restored for 90 days. */
function bucket(name: string, condition: string) {
  return {
    Type: 'AWS::S3::Bucket',
    Condition: condition,
    ...retained,
    Properties: {
      BucketName: ref(name),
      ObjectLockEnabled: true,
      VersioningConfiguration: { Status: 'Enabled' },
      OwnershipControls: { Rules: [{ ObjectOwnership: 'BucketOwnerEnforced' }] },
      PublicAccessBlockConfiguration: {
        BlockPublicAcls: true,
        BlockPublicPolicy: true,
        IgnorePublicAcls: true,
        RestrictPublicBuckets: true,
      },
      BucketEncryption: {
        ServerSideEncryptionConfiguration: [
          {
            BucketKeyEnabled: true,
            ServerSideEncryptionByDefault: { SSEAlgorithm: 'aws:kms', KMSMasterKeyID: arn('Key') },
          },
        ],
      },
      LifecycleConfiguration: {
        Rules: [
          {
            Id: 'former-versions',
            Status: 'Enabled',
            NoncurrentVersionExpiration: { NoncurrentDays: 90 },
            AbortIncompleteMultipartUpload: { DaysAfterInitiation: 7 },
          },
        ],
      },
    },
  };
}

function requireTls(name: string, condition: string) {
  return {
    Type: 'AWS::S3::BucketPolicy',
    Condition: condition,
    Properties: {
      Bucket: ref(name),
      PolicyDocument: {
        Version: '2012-10-17',
        Statement: [
          {
            Sid: 'OnlyOverTls',
            Effect: 'Deny',
            Principal: '*',
            Action: 's3:*',
            Resource: [arn(name), { 'Fn::Join': ['/', [arn(name), '*']] }],
            Condition: { Bool: { 'aws:SecureTransport': 'false' } },
          },
        ],
      },
    },
  };
}

const bucketParameters = {
  ArtefactBucketName: required('Bucket for saved definitions and reports (buckets.artefacts).', bucketPattern),
  EtcdBucketName: optional('Bucket for etcd snapshots (buckets.etcd). Leave it empty for EKS.', bucketPattern),
  CreateBuckets: flag('false: the buckets already exist, for example in another region.', true),
};

const bucketConditions = {
  HasEtcdBucket: isSet('EtcdBucketName'),
  WithBuckets: isTrue('CreateBuckets'),
  WithEtcdBucket: { 'Fn::And': [{ Condition: 'WithBuckets' }, { Condition: 'HasEtcdBucket' }] },
};

const bucketResources = {
  Key: {
    Type: 'AWS::KMS::Key',
    Condition: 'WithBuckets',
    ...retained,
    Properties: {
      Description: 'Encrypts the buckets of Rekindle',
      EnableKeyRotation: true,
      KeyPolicy: {
        Version: '2012-10-17',
        Statement: [
          {
            Sid: 'ByPoliciesOfTheAccount',
            Effect: 'Allow',
            Principal: { AWS: sub(`arn:${variable('AWS::Partition')}:iam::${variable('AWS::AccountId')}:root`) },
            Action: 'kms:*',
            Resource: '*',
          },
        ],
      },
    },
  },
  ArtefactBucket: bucket('ArtefactBucketName', 'WithBuckets'),
  ArtefactBucketPolicy: requireTls('ArtefactBucket', 'WithBuckets'),
  EtcdBucket: bucket('EtcdBucketName', 'WithEtcdBucket'),
  EtcdBucketPolicy: requireTls('EtcdBucket', 'WithEtcdBucket'),
};

const trust = (...statements: readonly object[]) => ({
  Version: '2012-10-17',
  Statement: statements.map((statement) => ({ Effect: 'Allow', ...statement })),
});

const serviceAccountParameters = {
  OidcProvider: {
    Type: 'String',
    Default: '',
    Description:
      'For IRSA: the issuer without https://, such as oidc.eks.eu-central-1.amazonaws.com/id/ABC. Empty: Pod Identity.',
  },
  ServiceAccount: {
    Type: 'String',
    Default: 'rekindle:rekindle',
    Description: 'For IRSA: namespace:name of the ServiceAccount of the workers.',
  },
};

/** One string, because the issuer is part of its condition keys. `serviceAccount` is `namespace:name`. */
const trustIrsa = (issuer: string, serviceAccount: string) =>
  sub(
    JSON.stringify(
      trust({
        Action: 'sts:AssumeRoleWithWebIdentity',
        Principal: {
          Federated: `arn:${variable('AWS::Partition')}:iam::${variable('AWS::AccountId')}:oidc-provider/${issuer}`,
        },
        Condition: {
          StringEquals: {
            [`${issuer}:aud`]: 'sts.amazonaws.com',
            [`${issuer}:sub`]: `system:serviceaccount:${serviceAccount}`,
          },
        },
      }),
    ),
  );

const trustPodIdentity = (...others: readonly object[]) => ({
  Version: '2012-10-17',
  Statement: [
    { Effect: 'Allow', Action: ['sts:AssumeRole', 'sts:TagSession'], Principal: { Service: 'pods.eks.amazonaws.com' } },
    ...others,
  ],
});

const trustServiceAccount = (...others: readonly object[]) =>
  when('ByIrsa', trustIrsa(variable('OidcProvider'), variable('ServiceAccount')), trustPodIdentity(...others));

const allowAssuming = (principal: object) => ({
  Effect: 'Allow',
  Action: 'sts:AssumeRole',
  Principal: { AWS: principal },
  Condition: when('HasExternalId', { StringEquals: { 'sts:ExternalId': ref('ExternalId') } }),
});

/** A session passes on its source identity and its transitive tags, such as those of Pod Identity. Without these actions it cannot assume a role. */
const allowSessionAttributes = (principal: object) => ({
  Effect: 'Allow',
  Action: ['sts:TagSession', 'sts:SetSourceIdentity'],
  Principal: { AWS: principal },
});

const trustPrincipal = (principal: object) => [allowAssuming(principal), allowSessionAttributes(principal)];

const trustOperators = trustPrincipal(split(ref('OperatorArns'))).map((statement) => when('HasOperators', statement));

const trustWorkerRole = {
  Version: '2012-10-17',
  Statement: [...trustPrincipal(ref('TrustedRoleArn')), ...trustOperators],
};

/** Parameter, policy file and purpose of each optional policy. */
const optionalPolicies = [
  ['SnapshotFetch', 'snapshot-fetch', 'Copy snapshots from other regions and restore archived ones.'],
  ['Cleanup', 'cleanup', 'Delete the old volumes and snapshots of finished recoveries.'],
  ['ChaosDrills', 'chaos-drills', 'Stop instances and delete volumes in drills. Never for production.'],
] as const;

/** Covers the volumes that the EBS CSI driver, Auto Mode or a recovery created in the region, and snapshots of any origin. */
function retentionRule(type: 'EBS_VOLUME' | 'EBS_SNAPSHOT') {
  const csiTags = ['ebs.csi.aws.com', 'ebs.csi.eks.amazonaws.com'].map((driver) => ({
    ResourceTagKey: `${driver}/cluster`,
    ResourceTagValue: 'true',
  }));
  return {
    Type: 'AWS::Rbin::Rule',
    Condition: 'WithRecycleBin',
    Properties: {
      Description: sub(`Rekindle: undelete for cluster ${variable('Cluster')}`),
      ResourceType: type,
      RetentionPeriod: { RetentionPeriodValue: ref('RecycleBinDays'), RetentionPeriodUnit: 'DAYS' },
      ...(type === 'EBS_VOLUME' && { ResourceTags: csiTags }),
    },
  };
}

/**
 * Logical IDs and parameters must stay: users update existing stacks with this template. So must the descriptions of managed
 * policies: IAM replaces a policy whose description changes, which detaches it from the roles of users.
 */
function clusterTemplate(readPolicy: PolicyReader) {
  const forOptional = <Value>(entry: (policy: (typeof optionalPolicies)[number]) => readonly [string, Value]) =>
    Object.fromEntries(optionalPolicies.map(entry));
  return {
    Description: 'Role, access entry and buckets of Rekindle for one cluster',
    Parameters: {
      Cluster: required('Name of the cluster in the inventory.', clusterPattern),
      EksClusterName: optional(
        'Name in EKS (eks.name). Empty: no access entry is created.',
        '[0-9A-Za-z][-_0-9A-Za-z]{0,99}',
      ),
      CreateAccessEntry: flag('false: the authentication mode is CONFIG_MAP; map the role in aws-auth instead.', true),
      KubernetesGroups: {
        Type: 'CommaDelimitedList',
        Default: allGroups.join(','),
        Description: 'Groups of the access entry. A group grants nothing until its file of deploy/rbac is applied.',
      },
      ...bucketParameters,
      VeleroBucketName: optional('Bucket of Velero (buckets.velero).', bucketPattern),
      VeleroPrefix: optional(
        'Prefix in that bucket (buckets.veleroPrefix), without slashes at its ends.',
        '[-\\w.]+(/[-\\w.]+)*',
      ),
      TrustedRoleArn: optional(
        'Worker role that assumes this role; the stack name must then start with rekindle-. Empty: the ServiceAccount uses this role directly.',
        'arn:aws[-a-z]*:iam::\\d{12}:role/[\\w+=,.@/-]+',
      ),
      OperatorArns: optional(
        'Comma-separated IAM roles and users that may assume this role, such as those of operators and of hosts that run a worker. With OidcProvider, it needs TrustedRoleArn.',
        principalsPattern,
      ),
      ExternalId: optional('External ID that TrustedRoleArn must send (externalId).', externalIdPattern),
      PeerAccountId: optional(
        'Comma-separated other accounts that this cluster is restored into or from: allows sharing snapshots.',
        accountsPattern,
      ),
      CopyToPeer: flag('With PeerAccountId: backup policies of this cluster copy to those accounts.', false),
      CopyToRegion: optional('Other region of this account that this role copies backups to.', '[a-z]+(-[a-z]+)+-\\d+'),
      StandbyFor: optional(
        'Comma-separated inventory names of clusters whose backups this role copies to this account and region.',
        sourcesPattern,
      ),
      CopyBucketName: optional('With StandbyFor: the bucket of the copies. Empty: the default bucket.', bucketPattern),
      RecycleBinDays: {
        Type: 'Number',
        Default: '0',
        AllowedValues: ['0', '1', '2', '3', '4', '5', '6', '7'],
        Description:
          "Days that the Recycle Bin keeps the region's deleted EBS CSI volumes and snapshots, billed as usual. 0: no rules.",
      },
      ...serviceAccountParameters,
      ...forOptional(([parameter, , purpose]) => [parameter, flag(purpose, false)]),
    },
    Conditions: {
      ByIrsa: isSet('OidcProvider'),
      HasEksCluster: isSet('EksClusterName'),
      WithAccessEntry: { 'Fn::And': [{ Condition: 'HasEksCluster' }, isTrue('CreateAccessEntry')] },
      HasOperators: isSet('OperatorArns'),
      HasCopyBucket: isSet('CopyBucketName'),
      IsStandby: isSet('StandbyFor'),
      HasCopyRegion: isSet('CopyToRegion'),
      WithCopyToPeer: { 'Fn::And': [{ Condition: 'HasPeerAccount' }, isTrue('CopyToPeer')] },
      HasVeleroBucket: isSet('VeleroBucketName'),
      HasVeleroPrefix: isSet('VeleroPrefix'),
      HasTrustedRole: isSet('TrustedRoleArn'),
      HasExternalId: isSet('ExternalId'),
      HasPeerAccount: isSet('PeerAccountId'),
      WithRecycleBin: { 'Fn::Not': [{ 'Fn::Equals': [ref('RecycleBinDays'), '0'] }] },
      ...bucketConditions,
      ...forOptional(([parameter]) => [`With${parameter}`, isTrue(parameter)]),
    },
    Resources: {
      ...bucketResources,
      OrchestratorPolicy: managedPolicy(
        'EKS, EC2 and Auto Scaling permissions of the worker',
        readPolicy('orchestrator'),
      ),
      OrchestratorBucketsPolicy: managedPolicy('S3 permissions of the worker', readPolicy('orchestrator-buckets')),
      OrchestratorResiliencePolicy: managedPolicy(
        'Recycle Bin and zonal shift permissions of the worker',
        readPolicy('orchestrator-resilience'),
      ),
      ...forOptional(([parameter, file, purpose]) => [
        `${parameter}Policy`,
        managedPolicy(purpose, readPolicy(file), `With${parameter}`),
      ]),
      SnapshotSharePolicy: managedPolicy(
        'Share snapshots with one account',
        readPolicy('snapshot-share'),
        'HasPeerAccount',
      ),
      OffsiteSourcePolicy: managedPolicy(
        'Share snapshots for off-site copies',
        readPolicy('offsite-source'),
        'WithCopyToPeer',
      ),
      OffsiteDestinationPolicy: managedPolicy(
        'Store the off-site copies of one cluster',
        forSources(readPolicy('offsite-destination')),
        'IsStandby',
      ),
      OffsiteRegionPolicy: managedPolicy(
        'Store off-site copies in another region',
        forOtherRegion(readPolicy('offsite-destination')),
        'HasCopyRegion',
      ),
      OffsiteReaderPolicy: managedPolicy(
        'For the Velero that restores off-site copies',
        forSources(readPolicy('offsite-reader')),
        'IsStandby',
      ),
      HostAgentPolicy: managedPolicy(
        'For the role of control-plane instances that run an agent',
        readPolicy('host-agent'),
      ),
      VeleroReaderPolicy: managedPolicy(
        'For the Velero of a cluster that backups are restored into',
        readPolicy('velero-reader'),
      ),
      WorkerRole: {
        Type: 'AWS::IAM::Role',
        Properties: {
          Description: sub(`Rekindle for cluster ${variable('Cluster')}`),
          AssumeRolePolicyDocument: when('HasTrustedRole', trustWorkerRole, trustServiceAccount(...trustOperators)),
          ManagedPolicyArns: [
            ref('OrchestratorPolicy'),
            ref('OrchestratorBucketsPolicy'),
            ref('OrchestratorResiliencePolicy'),
            ...optionalPolicies.map(([parameter]) => when(`With${parameter}`, ref(`${parameter}Policy`))),
            when('HasPeerAccount', ref('SnapshotSharePolicy')),
            when('WithCopyToPeer', ref('OffsiteSourcePolicy')),
            when('IsStandby', ref('OffsiteDestinationPolicy')),
            when('HasCopyRegion', ref('OffsiteRegionPolicy')),
          ],
        },
      },
      VolumeRetentionRule: retentionRule('EBS_VOLUME'),
      SnapshotRetentionRule: retentionRule('EBS_SNAPSHOT'),
      AccessEntry: {
        Type: 'AWS::EKS::AccessEntry',
        Condition: 'WithAccessEntry',
        Properties: {
          ClusterName: ref('EksClusterName'),
          PrincipalArn: arn('WorkerRole'),
          KubernetesGroups: ref('KubernetesGroups'),
        },
      },
    },
    Outputs: {
      WorkerRole: {
        Description:
          'With TrustedRoleArn or OperatorArns: roleArn of the cluster in the inventory. Otherwise: the role of the ServiceAccount.',
        Value: arn('WorkerRole'),
      },
      HostAgentPolicy: {
        Description: 'Attach it to the role of the control-plane instances.',
        Value: ref('HostAgentPolicy'),
      },
      OffsiteReaderPolicy: {
        Condition: 'IsStandby',
        Description: 'Attach it to the role of the Velero of this cluster.',
        Value: ref('OffsiteReaderPolicy'),
      },
      VeleroReaderPolicy: {
        Description: 'Attach it to the role of the Velero that restores these backups.',
        Value: ref('VeleroReaderPolicy'),
      },
    },
  };
}

/** The bucket and the role of a new Velero. It gets its credentials from Pod Identity or IRSA. */
function buildVeleroResources(readPolicy: PolicyReader): object {
  const { namespace, name } = veleroServiceAccount;
  const policy = readPolicy('velero').replace(/\bVELERO_BUCKET\b/g, () => variable('VeleroBucketName'));
  return {
    VeleroBucket: bucket('VeleroBucketName', 'WithVelero'),
    VeleroBucketPolicy: requireTls('VeleroBucket', 'WithVelero'),
    VeleroPolicy: managedPolicy('EBS, S3 and KMS permissions of Velero', policy, 'WithVelero'),
    VeleroRole: {
      Type: 'AWS::IAM::Role',
      Condition: 'WithVelero',
      Properties: {
        RoleName: ref('VeleroRoleName'),
        AssumeRolePolicyDocument: when(
          'VeleroByIrsa',
          trustIrsa(variable('VeleroOidcProvider'), `${namespace}:${name}`),
          trustPodIdentity(),
        ),
        ManagedPolicyArns: [ref('VeleroPolicy'), when('IsStandby', ref('OffsiteReaderPolicy'))],
      },
    },
    VeleroPodIdentity: {
      Type: 'AWS::EKS::PodIdentityAssociation',
      Condition: 'VeleroByPodIdentity',
      Properties: {
        ClusterName: eksName,
        Namespace: namespace,
        ServiceAccount: name,
        RoleArn: arn('VeleroRole'),
      },
    },
  };
}

/**
 * The same with chosen role names, so that an inventory and Velero's values can be written before the stack exists. It is a template of
 * its own because a role name requires CAPABILITY_NAMED_IAM, which commands that deploy `stack.json` do not pass.
 */
function namedClusterTemplate(readPolicy: PolicyReader): object {
  const template = clusterTemplate(readPolicy);
  const { Key, WorkerRole } = template.Resources;
  return {
    ...template,
    Parameters: {
      ...template.Parameters,
      RoleName: required('Name of the role. Workers may assume only rekindle-* roles.', roleNamePattern),
      VeleroRoleName: optional('Create this role and VeleroBucketName for a new Velero.', '[\\w+=,.@-]{1,64}'),
      VeleroOidcProvider: optional('As OidcProvider, for that role. Empty: Pod Identity.', '[\\w./-]+'),
    },
    Conditions: {
      ...template.Conditions,
      WithVelero: { 'Fn::And': [isSet('VeleroRoleName'), { Condition: 'HasVeleroBucket' }] },
      WithKey: { 'Fn::Or': [{ Condition: 'WithBuckets' }, { Condition: 'WithVelero' }] },
      VeleroByIrsa: isSet('VeleroOidcProvider'),
      VeleroByPodIdentity: { 'Fn::And': [{ Condition: 'WithVelero' }, { 'Fn::Not': [{ Condition: 'VeleroByIrsa' }] }] },
    },
    Resources: {
      ...template.Resources,
      Key: { ...Key, Condition: 'WithKey' },
      WorkerRole: { ...WorkerRole, Properties: { RoleName: ref('RoleName'), ...WorkerRole.Properties } },
      ...buildVeleroResources(readPolicy),
    },
  };
}

/** For an account without a cluster. Its role can only store off-site copies. */
function vaultTemplate(readPolicy: PolicyReader): object {
  return {
    Description: 'Role of Rekindle that stores the off-site copies of several clusters in this account and region',
    Parameters: {
      RoleName: required('Name of the role. Workers may assume only rekindle-* roles.', roleNamePattern),
      OperatorArns: required('Comma-separated IAM roles and users of the workers and operators.', principalsPattern),
      ExternalId: optional('External ID that they must send (externalId).', externalIdPattern),
      StandbyFor: required('Comma-separated inventory names of the source clusters.', sourcesPattern),
      PeerAccountId: optional('Comma-separated accounts of those clusters.', accountsPattern),
      CopyBucketName: optional('Bucket of the copies. Empty: the default bucket.', bucketPattern),
    },
    Conditions: {
      HasExternalId: isSet('ExternalId'),
      HasPeerAccount: isSet('PeerAccountId'),
      HasCopyBucket: isSet('CopyBucketName'),
    },
    Resources: {
      OffsiteDestinationPolicy: managedPolicy('Store off-site copies', forSources(readPolicy('offsite-destination'))),
      VaultRole: {
        Type: 'AWS::IAM::Role',
        Properties: {
          RoleName: ref('RoleName'),
          AssumeRolePolicyDocument: trust(...trustPrincipal(split(ref('OperatorArns')))),
          ManagedPolicyArns: [ref('OffsiteDestinationPolicy')],
        },
      },
    },
    Outputs: { VaultRole: { Description: 'roleArn in the copies of each source.', Value: arn('VaultRole') } },
  };
}

function workerTemplate(readPolicy: PolicyReader) {
  return {
    Description: 'Role of the Rekindle workers, which assumes one role for each cluster',
    Parameters: serviceAccountParameters,
    Conditions: { ByIrsa: isSet('OidcProvider') },
    Resources: {
      AssumeClusterRolesPolicy: managedPolicy('Assume the role of each cluster', readPolicy('assume-cluster-roles')),
      WorkerRole: {
        Type: 'AWS::IAM::Role',
        Properties: {
          Description: 'Rekindle workers',
          AssumeRolePolicyDocument: trustServiceAccount(),
          ManagedPolicyArns: [ref('AssumeClusterRolesPolicy')],
        },
      },
    },
    Outputs: {
      WorkerRole: {
        Description: 'The role of the ServiceAccount, and TrustedRoleArn of each cluster stack.',
        Value: arn('WorkerRole'),
      },
    },
  };
}

const bucketsTemplate = {
  Description: 'Buckets of Rekindle in another region than the cluster',
  Parameters: bucketParameters,
  Conditions: bucketConditions,
  Resources: bucketResources,
};

/** The templates by file name. */
export function buildTemplates(readPolicy: PolicyReader): Readonly<Record<string, object>> {
  const version = { AWSTemplateFormatVersion: '2010-09-09' };
  return {
    'stack.json': { ...version, ...clusterTemplate(readPolicy) },
    'cluster.json': { ...version, ...namedClusterTemplate(readPolicy) },
    'vault.json': { ...version, ...vaultTemplate(readPolicy) },
    'worker.json': { ...version, ...workerTemplate(readPolicy) },
    'buckets.json': { ...version, ...bucketsTemplate },
  };
}
