/** The type, performance, tags and health of EBS volumes in volume-rebind. */
import { describe, expect, it } from 'vitest';
import type { VolumeFacts } from '../../../../../../activities/aws/ec2/contract.ts';
import { volumeRequest } from '../../../../../../activities/aws/ec2/creation-request.ts';
import { findVolumeHealth } from '../../../../../../activities/aws/ec2/translate.ts';
import type { Kind } from '../../../../../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort } from '../../../../../../activities/kubernetes/api/port.ts';
import { findImpairedClaims } from '../../../../../../activities/kubernetes/lost-volumes/lost-claims.ts';
import { listAttributesClasses } from '../../../../../../activities/kubernetes/volumes/volume-state.ts';
import type { AttributesClasses } from '../../../../../../contracts/ebs-volume-types.ts';
import { RekindleError } from '../../../../../../errors/rekindle-error.ts';
import { listClusterTagNames } from '../../../../../../workflows/scenarios/volume-rebind/ebs/other-volumes.ts';
import { evaluateEbsRestore } from '../../../../../../workflows/scenarios/volume-rebind/evaluate-evidence.ts';
import { FakeEc2Region } from '../../../../../adapters/fake-ec2.ts';
import { alive, claim, proceeding, searched, snapshot, usual, vantage, verdict, volume } from '../rebind-facts.ts';

const classes: AttributesClasses = {
  parameters: {
    fast: { type: 'io2', iops: '8000', tagSpecification_1: 'tier={{ .PVCName }}' },
    wide: { throughput: '600' },
    faster: { iops: '9000' },
    legacy: { volumeType: 'io1', type: 'io2', iops: '500' },
    future: { type: 'gp9', iops: '123456', throughput: '9000' },
    io2a: { type: 'io2a', iops: '20000' },
    excessive: { iops: '4000', throughput: '1500' },
    broken: { iops: 'many' },
  },
};

interface Marked {
  readonly className?: string;
  readonly annotations?: Record<string, string>;
}

function mark(object: KubernetesObject, { className, annotations = {} }: Marked): KubernetesObject {
  const prefixed = Object.entries(annotations).map(([key, value]) => [`ebs.csi.aws.com/${key}`, value]);
  return {
    ...object,
    metadata: { ...object.metadata, annotations: Object.fromEntries(prefixed) },
    spec: { ...(object.spec as object), ...(className && { volumeAttributesClassName: className }) },
  };
}

function plan(pvc: Marked, pv: Marked = {}, facts: Partial<typeof usual> = {}, attributesClasses = classes) {
  const seen = {
    claim: { ...claim, definition: mark(claim.definition, pvc) },
    volume: { ...volume, definition: mark(volume.definition, pv) },
    attributesClasses,
  };
  const { work, draft } = proceeding({ ...facts, seen }, { force: facts.ec2Volume !== undefined });
  const { source, attributes } = work;
  if (source.kind !== 'ebs-snapshot') throw new Error('no volume is planned');
  const request = volumeRequest({
    ...source.volume,
    region: 'us-east-1',
    recoveryId: 'r',
    workflowId: 'w',
    attempt: 1,
  });
  const verify = (change: object = {}) => {
    const shape = { ...request, iops: request.iops ?? 3000, ...change };
    return evaluateEbsRestore(
      source,
      { ...alive, sourceSnapshotId: snapshot.snapshotId, shape },
      undefined,
      attributes,
    );
  };
  return { work, request, verify, warnings: draft.warnings.join('\n') };
}

describe('the request to EC2', () => {
  const io2 = { volumeType: 'io2', iops: '4000' };

  it.each<[string, Marked, Marked, [string, number | null, number | null]]>([
    ['the class of the PVC', { className: 'fast' }, {}, ['io2', 8000, null]],
    ['the class of the PV', {}, { className: 'fast' }, ['io2', 8000, null]],
    ['a new class on top of the current one', { className: 'faster' }, { className: 'fast' }, ['io2', 9000, null]],
    ['`type` rather than `volumeType`', { className: 'legacy' }, {}, ['io2', 500, null]],
    ['the annotations of the PVC', { annotations: io2 }, {}, ['io2', 4000, null]],
    ['those of the PVC on top of the PV', { annotations: { iops: '5000' } }, { annotations: io2 }, ['io2', 5000, null]],
    ['no annotation of a PVC with a class', { className: 'wide', annotations: io2 }, {}, ['gp3', null, 600]],
    ['a class on top of applied annotations', { className: 'faster' }, { annotations: io2 }, ['io2', 9000, null]],
    ['a type that the SDK does not know', { className: 'io2a' }, {}, ['io2a', 20_000, null]],
    ['a future type unchanged', { className: 'future' }, {}, ['gp9', 123_456, 9000]],
    ["the nearest values within EC2's limits", { className: 'excessive' }, {}, ['gp3', 4000, 1000]],
  ])('has %s', (_what, pvc, pv, expected) => {
    const { request, verify } = plan(pvc, pv);
    expect([request.type, request.iops, request.throughputMiBps]).toEqual(expected);
    expect(verify().outcome).toBe('proved');
  });

  it.each([
    ['gp3a', 6000, 500],
    ['io2a', 9000, null],
    ['gp9', 7000, 700],
  ])('keeps the performance of an old %s volume', (type, iops, throughputMiBps) => {
    const shape = { type, iops, throughputMiBps, sizeGiB: 10, encrypted: false, kmsKeyId: null };
    expect(plan({}, {}, { ec2Volume: { ...alive, shape } }).request).toMatchObject({ type, iops, throughputMiBps });
  });

  it.each([
    [7000, 8000],
    [9500, 9500],
  ])('has the higher of the IOPS of the old volume (%i) and of the class', (iops, expected) => {
    const shape = { type: 'io2', iops, throughputMiBps: null, sizeGiB: 10, encrypted: false, kmsKeyId: null };
    expect(plan({ className: 'fast' }, {}, { ec2Volume: { ...alive, shape } }).request.iops).toBe(expected);
  });

  it('has the tags of the class, and keeps those that IAM policies require among too many', () => {
    expect(plan({ className: 'fast' }).request.tags.tier).toBe('data-db-0');
    const tags = Object.fromEntries(Array.from({ length: 50 }, (_, index) => [`Cost${index}`, 'x']));
    const { request } = plan({}, {}, { ec2Snapshots: { vantage, candidates: [{ ...snapshot, tags }], missing: [] } });
    expect(Object.keys(request.tags)).toHaveLength(50);
    expect(request.tags).toMatchObject({
      'ebs.csi.aws.com/cluster-name': 'prod',
      'kubernetes.io/cluster/prod': 'owned',
      'kubernetes.io/created-for/pvc/name': 'data-db-0',
    });
  });
});

it('the new PV names the class of the PVC', () => {
  const { work } = plan({ className: 'faster' }, { className: 'fast' });
  expect(work.volumeObject?.template.spec.volumeAttributesClassName).toBe('faster');
});

it.each<[string, string, AttributesClasses]>([
  ['deleted', 'VolumeAttributesClass deleted does not exist', classes],
  ['constructor', 'VolumeAttributesClass constructor does not exist', classes],
  [
    'fast',
    'VolumeAttributesClass fast cannot be read (no permission)',
    { parameters: {}, unreadable: 'no permission' },
  ],
  ['broken', 'iops in VolumeAttributesClass broken is not a whole number', classes],
])('class %s is reported in the plan, and its check is inconclusive', (className, problem, known) => {
  const { warnings, verify } = plan({ className }, {}, {}, known);
  expect(warnings).toContain(problem);
  expect(verify()).toMatchObject({
    outcome: 'unknown',
    detail: expect.stringContaining(problem),
    next: expect.stringContaining('aws ec2 modify-volume'),
  });
});

it('verification fails for a volume with less throughput than planned, whatever its type', () => {
  expect(plan({ className: 'future' }).verify({ throughputMiBps: 125 }).outcome).toBe('disproved');
});

it('classes are listed in the beta API of older clusters, and a missing permission is no error', async () => {
  const listWith = (list: (kind: Kind) => Promise<unknown>) =>
    listAttributesClasses({ list } as unknown as KubernetesPort, new AbortController().signal);
  const fast = { metadata: { name: 'fast' }, parameters: { iops: '8000' } };
  expect(await listWith(async ({ apiVersion }) => (apiVersion.endsWith('v1beta1') ? [fast] : []))).toEqual({
    parameters: { fast: { iops: '8000' } },
  });
  const forbidden = await listWith(() => Promise.reject(new RekindleError('forbidden', 'LIST')));
  expect(forbidden.unreadable).toContain('may not list volumeattributesclasses');
});

it.each([
  [['north'], ['Shop_Prod', 'prod']],
  [['north', 'prod'], ['Shop_Prod']],
])('the EKS name is the one for new tags; other clusters: %j', (otherClusters, expected) => {
  const admitted = { input: { cluster: 'prod' }, settings: { awsClusterName: 'Shop_Prod', otherClusters } };
  expect(listClusterTagNames(admitted as unknown as Parameters<typeof listClusterTagNames>[0], usual)).toEqual(
    expected,
  );
});

describe('a volume that exists', () => {
  const withStatus = (Status: 'ok' | 'impaired' | 'warning', io: string, performance: string): VolumeFacts => {
    const Details = [
      { Name: 'io-enabled', Status: io } as const,
      { Name: 'io-performance', Status: performance } as const,
    ];
    const health = findVolumeHealth({ VolumeStatus: { Status, Details } });
    return { ...alive, ...(health && { health }) };
  };
  const disabled = withStatus('impaired', 'failed', 'not-applicable');
  const unreadable = { ...alive, health: { status: 'unreadable', isIoDisabled: false, detail: 'denied' } } as const;

  it.each<[string, VolumeFacts, string]>([
    ['volume-not-lost', withStatus('ok', 'passed', 'normal'), 'as available'],
    ['volume-not-lost', withStatus('warning', 'passed', 'degraded'), 'io-performance: degraded'],
    ['volume-impaired', withStatus('impaired', 'passed', 'stalled'), 'io-performance: stalled'],
    ['volume-impaired', disabled, 'EC2 has disabled its I/O'],
    ['volume-state-unknown', unreadable, 'could not be read (denied)'],
  ])('ends as %s', (code, ec2Volume, text) => {
    expect(verdict({ ec2Volume })).toMatchObject({ code, message: expect.stringContaining(text) });
  });

  it('is a problem of the outcome check while it is impaired', async () => {
    const ec2 = new FakeEc2Region();
    const volumeId = 'vol-0123456789abcdef0';
    const pv = { metadata: { name: 'pv' }, spec: { csi: { driver: 'ebs.csi.aws.com', volumeHandle: volumeId } } };
    const objects = {
      claims: [{ metadata: { namespace: 'shop', name: 'data' }, spec: { volumeName: 'pv' } }],
      volumes: [pv],
    };
    const find = () => findImpairedClaims(objects, ec2, new AbortController().signal);
    expect(await find()).toEqual([]);
    ec2.impaired.set(volumeId, disabled.health ?? expect.unreachable('no finding'));
    expect(await find()).toEqual([
      { namespace: 'shop', name: 'data', because: `${volumeId} is impaired (io-enabled: failed)` },
    ]);
  });

  it('is not bound again while it is impaired, and fails the verification', () => {
    const found = searched({ ...alive, clusters: ['prod'], matches: ['created-for-claim'] });
    expect(verdict({ ec2Volume: disabled, ...found, seen: { volume: null } })).toMatchObject({
      code: 'volume-impaired',
    });
    expect(evaluateEbsRestore({ kind: 'ebs-volume', volumeId: alive.volumeId }, disabled).outcome).toBe('disproved');
  });
});
