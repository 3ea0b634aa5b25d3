/** CloudFormation templates for the roles, access entry and buckets. The permissions are the policies of `deploy/iam`, unchanged. */

import { allGroups } from '../../config/features.ts';

/** Returns the content of `deploy/iam/<name>.json`. */
export type PolicyReader = (name: string) => string;

const variable = (name: string) => `$\{${name}}`;
const sub = (text: string) => ({ 'Fn::Sub': text });
const ref = (name: string) => ({ Ref: name });
const arn = (name: string) => ({ 'Fn::GetAtt': [name, 'Arn'] });
const when = (condition: string, then: unknown, otherwise: unknown = ref('AWS::NoValue')) => ({
  'Fn::If': [condition, then, otherwise],
});
const isSet = (parameter: string) => ({ 'Fn::Not': [{ 'Fn::Equals': [ref(parameter), ''] }] });

/** The placeholders of the policies, and the variables that replace them. */
const placeholders: readonly (readonly [RegExp, string])[] = [
  [/\barn:aws:/g, `arn:${variable('AWS::Partition')}:`],
  [/\bREGION\b/g, variable('AWS::Region')],
  [/\bACCOUNT\b/g, variable('AWS::AccountId')],
  [/\bCLUSTER\b/g, variable('Cluster')],
  [/\bPEER_ID\b/g, variable('PeerAccountId')],
  [/\bCOPY_BUCKET\b/g, variable('CopyBucket')],
  [/\bEKS_NAME\b/g, variable('EksName')],
  [/\bARTEFACT_BUCKET\b/g, variable('ArtefactBucketName')],
  [/\bETCD_BUCKET\b/g, variable('EtcdName')],
  [/\bVELERO_BUCKET\b/g, variable('VeleroName')],
  [/\bVELERO_PREFIX\//g, variable('VeleroFolder')],
];

/** An ARN needs a bucket name, so the statements for an omitted bucket apply to unused prefixes of the artefact bucket. */
const derivedVariables = {
  EksName: when('HasEksCluster', ref('EksClusterName'), ref('Cluster')),
  EtcdName: when('HasEtcdBucket', ref('EtcdBucketName'), ref('ArtefactBucketName')),
  VeleroName: when('HasVeleroBucket', ref('VeleroBucketName'), ref('ArtefactBucketName')),
  CopyBucket: when(
    'HasCopyBucket',
    ref('CopyBucketName'),
    sub(`rekindle-copies-${variable('AWS::AccountId')}-${variable('AWS::Region')}`),
  ),
  SourceAccount: when('HasPeerAccount', ref('PeerAccountId'), ref('AWS::AccountId')),
  VeleroFolder: when('HasVeleroPrefix', sub(`${variable('VeleroPrefix')}/`), ''),
};

/** The document is one string because the cluster name is part of condition keys, and `Fn::Sub` cannot be a key. */
function policyDocument(policy: string) {
  const compact = JSON.stringify(JSON.parse(policy));
  const text = placeholders.reduce((filled, [pattern, value]) => filled.replace(pattern, () => value), compact);
  const used = Object.entries(derivedVariables).filter(([name]) => text.includes(variable(name)));
  return used.length === 0 ? sub(text) : { 'Fn::Sub': [text, Object.fromEntries(used)] };
}

function managedPolicy(description: string, policy: string, condition?: string) {
  return {
    Type: 'AWS::IAM::ManagedPolicy',
    ...(condition !== undefined && { Condition: condition }),
    Properties: { Description: description, PolicyDocument: policyDocument(policy) },
  };
}

/** A policy for the destination of off-site copies, in which the cluster and the peer are those of the source. */
const forSource = (policy: string): string =>
  policy.replace(/\bCLUSTER\b/g, () => variable('StandbyFor')).replace(/\bPEER_ID\b/g, () => variable('SourceAccount'));

const required = (description: string, pattern: string) => ({
  Type: 'String',
  Description: description,
  AllowedPattern: pattern,
});
const optional = (description: string, pattern: string) => ({ ...required(description, `(${pattern})?`), Default: '' });
const flag = (description: string, initial: boolean) => ({
  Type: 'String',
  Description: description,
  AllowedValues: ['true', 'false'],
  Default: String(initial),
});
const isTrue = (parameter: string) => ({ 'Fn::Equals': [ref(parameter), 'true'] });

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

/** The IRSA document is one string because the issuer is part of its condition keys. */
const trustServiceAccount = (...others: readonly object[]) =>
  when(
    'ByIrsa',
    sub(
      JSON.stringify(
        trust({
          Action: 'sts:AssumeRoleWithWebIdentity',
          Principal: {
            Federated: `arn:${variable('AWS::Partition')}:iam::${variable('AWS::AccountId')}:oidc-provider/${variable('OidcProvider')}`,
          },
          Condition: {
            StringEquals: {
              [`${variable('OidcProvider')}:aud`]: 'sts.amazonaws.com',
              [`${variable('OidcProvider')}:sub`]: `system:serviceaccount:${variable('ServiceAccount')}`,
            },
          },
        }),
      ),
    ),
    {
      Version: '2012-10-17',
      Statement: [
        {
          Effect: 'Allow',
          Action: ['sts:AssumeRole', 'sts:TagSession'],
          Principal: { Service: 'pods.eks.amazonaws.com' },
        },
        ...others,
      ],
    },
  );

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

const trustOperators = trustPrincipal({ 'Fn::Split': [',', ref('OperatorArns')] }).map((statement) =>
  when('HasOperators', statement),
);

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

/** Logical IDs and parameters must stay: users update existing stacks with this template. */
function clusterTemplate(readPolicy: PolicyReader) {
  const forOptional = <Value>(entry: (policy: (typeof optionalPolicies)[number]) => readonly [string, Value]) =>
    Object.fromEntries(optionalPolicies.map(entry));
  return {
    Description: 'Role, access entry and buckets of Rekindle for one cluster',
    Parameters: {
      Cluster: required('Name of the cluster in the inventory.', '[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?'),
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
      VeleroBucketName: optional('Existing Velero bucket (buckets.velero). It is not changed.', bucketPattern),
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
        'arn:aws[-a-z]*:iam::\\d{12}:(role|user)/[\\w+=,.@/:-]+',
      ),
      ExternalId: optional('External ID that TrustedRoleArn must send (externalId).', '[\\w+=,.@:/-]{2,1224}'),
      PeerAccountId: optional(
        'Other account that this cluster is restored into or from: allows sharing snapshots.',
        '\\d{12}',
      ),
      CopyToPeer: flag('With PeerAccountId: backup policies of this cluster copy to that account.', false),
      StandbyFor: optional(
        'Inventory name of a cluster whose backups are copied to this account and region, with this role.',
        '[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?',
      ),
      CopyBucketName: optional('With StandbyFor: the bucket of its copies. Empty: the default bucket.', bucketPattern),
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
        forSource(readPolicy('offsite-destination')),
        'IsStandby',
      ),
      OffsiteReaderPolicy: managedPolicy(
        'For the Velero that restores off-site copies',
        forSource(readPolicy('offsite-reader')),
        'IsStandby',
      ),
      // IAM replaces a managed policy whose description changes, which would detach these two.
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

/**
 * The same with a chosen role name, so that an inventory can be written before the stack exists. It is a template of its own because
 * a role name requires CAPABILITY_NAMED_IAM, which commands that deploy `stack.json` do not pass.
 */
function namedClusterTemplate(readPolicy: PolicyReader): object {
  const template = clusterTemplate(readPolicy);
  const { WorkerRole } = template.Resources;
  return {
    ...template,
    Parameters: {
      ...template.Parameters,
      RoleName: required('Name of the role. Workers may assume only rekindle-* roles.', 'rekindle-[\\w+=,.@-]{1,55}'),
    },
    Resources: {
      ...template.Resources,
      WorkerRole: { ...WorkerRole, Properties: { RoleName: ref('RoleName'), ...WorkerRole.Properties } },
    },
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
    'worker.json': { ...version, ...workerTemplate(readPolicy) },
    'buckets.json': { ...version, ...bucketsTemplate },
  };
}
