import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';

interface Statement {
  readonly Sid: string;
  readonly Effect: string;
  readonly Action: string | readonly string[];
  readonly Resource: string | readonly string[];
  readonly Condition?: Readonly<Record<string, Readonly<Record<string, string>>>>;
}

const root = new URL('../../../', import.meta.url);

/** The two workers, and the systems whose calls each of them makes. */
const systemsOf = {
  orchestrator: [
    'ec2',
    'autoscaling',
    'quotas',
    's3',
    'eks',
    'kms',
    'core',
    'recycle-bin',
    'zonal-shift',
    'references',
  ],
  'host-agent': ['s3'],
} as const;
type Role = keyof typeof systemsOf;
const roles = Object.keys(systemsOf) as Role[];

/** Of drills that break something on purpose: an orchestrator has it for clusters that are there for drills alone. */
const chaos = 'chaos-drills';
/** Optional, for snapshots that are archived or elsewhere. */
const fetching = 'snapshot-fetch';
/** Optional, for restores into another account. */
const sharing = 'snapshot-share';
type Policy = Role | typeof chaos | typeof fetching | typeof sharing;
const allSystems = [...new Set(Object.values(systemsOf).flat()), 'snapshot-sharing'];

function statementsOf(role: Policy): readonly Statement[] {
  const files = role === 'orchestrator' ? [role, 'orchestrator-buckets', 'orchestrator-resilience'] : [role];
  return files.flatMap((file) => JSON.parse(readFileSync(new URL(`deploy/iam/${file}.json`, root), 'utf8')).Statement);
}

/** Actions of IAM that go by another name than the call, and calls that need none. */
const actionsOfCall: Readonly<Record<string, readonly string[]>> = {
  's3:GetObjectLockConfiguration': ['s3:GetBucketObjectLockConfiguration'],
  's3:GetBucketEncryption': ['s3:GetEncryptionConfiguration'],
  's3:ListObjectsV2': ['s3:ListBucket'],
  'sts:GetCallerIdentity': [],
  'sts:AssumeRole': [],
};
/** Permissions that AWS checks behind a call of ours. */
const behindTheCall: readonly string[] = [
  'ec2:CreateTags',
  'kms:CreateGrant',
  'kms:Decrypt',
  'kms:GenerateDataKey',
  'kms:GenerateDataKeyWithoutPlaintext',
  'kms:ReEncryptFrom',
  'kms:ReEncryptTo',
  's3:AbortMultipartUpload',
];
const services: Readonly<Record<string, string>> = {
  ec2: 'ec2',
  ecr: 'ecr',
  eks: 'eks',
  iam: 'iam',
  kms: 'kms',
  rbin: 'rbin',
  s3: 's3',
  sts: 'sts',
  'arc-zonal-shift': 'arc-zonal-shift',
  'auto-scaling': 'autoscaling',
  'service-quotas': 'servicequotas',
};

function list(value: string | readonly string[]): readonly string[] {
  return typeof value === 'string' ? [value] : value;
}

/** Every call that the adapters of those systems can make, read from the commands and paginators that they import. */
function actionsOf(systems: readonly string[]): ReadonlySet<string> {
  const calls = new Set<string>();
  for (const system of systems) {
    const source = readFileSync(new URL(`activities/aws/${system}/client.ts`, root), 'utf8');
    for (const [, names = '', client = ''] of source.matchAll(
      /import \{([^}]+)\} from '@aws-sdk\/client-([a-z0-9-]+)'/g,
    )) {
      for (const name of names.split(',').map((one) => one.trim())) {
        const call = /^(?:paginate(?<page>\w+)|(?<command>\w+)Command)$/.exec(name)?.groups;
        if (call !== undefined) calls.add(`${services[client]}:${call.page ?? call.command}`);
      }
    }
  }
  return new Set([...calls].flatMap((call) => actionsOfCall[call] ?? [call]));
}

function allowedTo(role: Policy): ReadonlySet<string> {
  return new Set(statementsOf(role).flatMap((statement) => list(statement.Action)));
}

describe('the IAM policies together', () => {
  it('allow every call that the adapters make', () => {
    const allowed = new Set(([...roles, chaos, fetching, sharing] as const).flatMap((role) => [...allowedTo(role)]));
    const needed = actionsOf(allSystems);
    expect(needed.size).toBeGreaterThan(6);
    expect([...needed].filter((action) => !allowed.has(action))).toEqual([]);
  });

  it('know the clients of all adapters', () => {
    const systems = readdirSync(new URL('activities/aws/', root)).filter((system) => {
      const file = new URL(`activities/aws/${system}/client.ts`, root);
      return existsSync(file) && readFileSync(file, 'utf8').includes("from '@aws-sdk/");
    });
    expect(systems.toSorted()).toEqual(allSystems.toSorted());
  });
});

describe.each(roles)('the IAM policy of the %s', (role) => {
  it('allows nothing that its adapters never call', () => {
    const needed = actionsOf(systemsOf[role]);
    expect([...allowedTo(role)].filter((action) => !needed.has(action) && !behindTheCall.includes(action))).toEqual([]);
  });

  it.each(statementsOf(role).map((statement) => [statement.Sid, statement] as const))(
    '%s changes only what it names or what a condition marks out, and asks about everything only what knows no narrower scope',
    (_sid, { Action, Resource, Condition }) => {
      // ARC has no resource-level permissions, and names the cluster in a condition instead.
      const isNamed = Condition?.StringEquals?.['arc-zonal-shift:ResourceIdentifier']?.endsWith('/EKS_NAME');
      const everything = list(Resource).filter((arn) => /(^|:)\*$/.test(arn) && !isNamed);
      const ofOneKind = list(Resource).filter((arn) => arn.endsWith('/*') && !/CLUSTER|EKS_NAME|_BUCKET/.test(arn));
      const changing = list(Action).filter(
        (action) => !/:Describe|:List\w+InRecycleBin$|^rbin:(List|Get)|^iam:GetRole$/.test(action),
      );
      expect(everything.length > 0 ? changing : []).toEqual([]);
      expect(Condition === undefined && changing.length > 0 ? ofOneKind : []).toEqual([]);
    },
  );

  it('reaches objects of its own cluster alone, in buckets of its own account', () => {
    const own = statementsOf(role).filter(
      ({ Resource }) => !list(Resource).some((arn) => arn.includes('VELERO_BUCKET')),
    );
    const objects = own.flatMap(({ Resource }) => list(Resource)).filter((arn) => /^arn:aws:s3:::.*\//.test(arn));
    expect(objects.length).toBeGreaterThan(2);
    expect(objects.filter((arn) => !arn.includes('/CLUSTER'))).toEqual([]);
    const ofBuckets = own.filter(({ Resource }) => list(Resource).some((arn) => arn.startsWith('arn:aws:s3:')));
    expect(ofBuckets.filter(({ Condition }) => Condition?.StringEquals?.['aws:ResourceAccount'] !== 'ACCOUNT')).toEqual(
      [],
    );
  });

  it('lets an agent ask for no protection of a bucket: that is the doctor and the plan', () => {
    const ofProtection = ['s3:GetBucketVersioning', 's3:GetBucketObjectLockConfiguration'];
    expect(ofProtection.every((action) => allowedTo(role).has(action))).toBe(role === 'orchestrator');
  });

  it('can delete neither definitions nor reports', () => {
    const deleting = statementsOf(role).filter(({ Action }) =>
      list(Action).some((action) => action.startsWith('s3:Delete')),
    );
    const others = deleting
      .flatMap(({ Resource }) => list(Resource))
      .filter((arn) => !arn.includes('ETCD_BUCKET/') && !arn.endsWith('ARTEFACT_BUCKET/config/CLUSTER/*'));
    expect(others).toEqual([]);
  });
});

it('lets the orchestrator make and delete no volume without the tag of a recovery', () => {
  const tagged = statementsOf('orchestrator')
    .filter(({ Action }) => ['ec2:CreateVolume', 'ec2:DeleteVolume'].includes(String(Action)))
    .filter(({ Resource }) => String(Resource).includes(':volume/'))
    .map(({ Condition }) => Object.keys(Condition?.StringLike ?? {}));
  expect(tagged).toEqual([
    ['aws:RequestTag/rekindle.io/recovery', 'aws:RequestTag/rekindle.io/workflow-id'],
    ['aws:ResourceTag/rekindle.io/recovery'],
  ]);
});

it('lets the agent on a host neither delete snapshots nor touch volumes', () => {
  expect([...allowedTo('host-agent')].filter((action) => /:Delete|^ec2:/.test(action))).toEqual([]);
});

it('lets a drill break nothing but what carries the name of the drill cluster', () => {
  const called = actionsOf(systemsOf.orchestrator);
  expect([...allowedTo(chaos)].filter((action) => !called.has(action))).toEqual([]);
  const bounds = statementsOf(chaos).map(({ Condition }) => Condition);
  expect(bounds.length).toBeGreaterThan(1);
  const ofCluster = { StringEquals: { 'aws:ResourceTag/kubernetes.io/cluster/EKS_NAME': 'owned' } };
  expect(bounds).toMatchObject(bounds.map(() => ofCluster));
});
