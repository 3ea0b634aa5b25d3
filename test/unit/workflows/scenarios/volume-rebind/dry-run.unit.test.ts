import { describe, expect, it } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import type {
  PersistentVolume,
  PersistentVolumeClaim,
  Workload,
} from '../../../../../activities/kubernetes/api/objects.ts';
import type { Change } from '../../../../../activities/kubernetes/api/port.ts';
import { createSnapshotActivities } from '../../../../../activities/kubernetes/csi-snapshots/activities.ts';
import type { DryRunOutcome } from '../../../../../activities/kubernetes/volumes/contract.ts';
import type { Code } from '../../../../../errors/codes.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';
import { dryRunConditions } from '../../../../../workflows/scenarios/volume-rebind/draft.ts';
import { dryRunInput } from '../../../../../workflows/scenarios/volume-rebind/dry-run.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';
import { createClaimOperations } from '../../../../adapters/volume-operations.ts';
import { ceph, cephSnapshots, claim, consumer, proceeding, volume } from './rebind-facts.ts';

const identity = { recoveryId: 'recovery-1', workflowId: 'volume-rebind/prod/production/data-db-0' };
const ref = { namespace: 'production', name: 'data-db-0' };

/** The cluster of a plan: what the facts speak of, with the uids that they tell. */
function world(plan: 'claim stays' | 'claim gone' | 'claim replaced') {
  const cluster = new FakeKubernetes();
  const set = cluster.add<Workload>(kinds.statefulSet, {
    metadata: { namespace: 'production', name: 'db' },
    spec: { replicas: 1 },
  });
  const spec = { volumeName: 'pvc-1', resources: { requests: { storage: '10Gi' } } };
  const gone = plan === 'claim gone';
  const there: PersistentVolumeClaim | null = gone
    ? null
    : cluster.add<PersistentVolumeClaim>(kinds.claim, { metadata: ref, spec });
  const definition = volume.definition as unknown as PersistentVolume;
  const old = cluster.add<PersistentVolume>(kinds.volume, {
    ...definition,
    spec: { ...definition.spec, persistentVolumeReclaimPolicy: 'Delete' },
  });
  const seen = {
    claim: there === null ? null : { ...claim, uid: there.metadata.uid ?? '' },
    volume: { ...(plan === 'claim replaced' ? ceph : volume), uid: old.metadata.uid ?? '' },
    consumers: [{ ...consumer, uid: set.metadata.uid ?? '' }],
  };
  const { work } =
    plan === 'claim replaced'
      ? proceeding({ seen, clusterSnapshots: cephSnapshots, ec2Snapshots: null, ec2Volume: null }, { force: true })
      : proceeding({ seen });
  const made = { clusters: cluster.clusters, pace: new TestPace() };
  const activities = { ...createClaimOperations(made), ...createSnapshotActivities(made) };
  const input = dryRunInput(work, identity);
  return { cluster, activities, work, input, ask: () => activities.dryRunChanges(input) };
}

function refusing(wanted: string, code: Code, message: string) {
  return ({ verb, kind }: Change) => (`${verb} ${kind.kind}` === wanted ? new RekindleError(code, message) : null);
}

describe('the dry run of a plan', () => {
  it.each(['claim stays', 'claim gone', 'claim replaced'] as const)(
    'asks about everything that its steps and their undos do, and changes nothing: %s',
    async (plan) => {
      const { cluster, activities, work, input, ask } = world(plan);
      expect(await ask()).toMatchObject({ refused: [], unanswered: [] });
      expect(cluster.effects).toEqual([]);

      const { retain, holds, importSnapshot, recreateClaim, restoreClaim, swap, restoreVolume } = input;
      if (retain !== null) await activities.retainVolume(retain);
      for (const hold of holds) await activities.holdWorkload({ ...input, ...hold });
      if (importSnapshot !== null) await activities.importClusterSnapshot(importSnapshot);
      const made = recreateClaim === null ? null : await activities.recreateClaim(recreateClaim);
      const claimUid = made?.uid ?? work.claimUid ?? '';
      if (swap !== null) await activities.swapPersistentVolume({ ...swap, claim: { ...ref, uid: claimUid } });
      if (restoreVolume !== null) await activities.restorePersistentVolume(restoreVolume);
      if (restoreClaim !== null) await activities.restoreClaim(restoreClaim);

      const done = cluster.effects.map((effect) => effect.replace(/^remove /, 'delete ').replace(/ \{.*$/, ''));
      // What the undo takes away, and marks, was made by the recovery.
      const ofOwn = plan === 'claim gone' ? [`delete PersistentVolumeClaim ${ref.namespace}/${ref.name}`] : [];
      const marks = work.newClaim === null ? [] : [`patch PersistentVolumeClaim ${ref.namespace}/${ref.name}`];
      expect([...new Set(done)].filter((one) => ![...cluster.dryRuns, ...ofOwn, ...marks].includes(one))).toEqual([]);
      expect(done.length).toBeGreaterThan(4);
    },
  );

  it('names what is not known yet in the form that the API server asks for, and itself in every change', () => {
    const { input } = world('claim gone');
    const changes = [input, input.recreateClaim, input.restoreClaim, input.swap, input.restoreVolume];
    for (const change of changes) expect(change).toMatchObject({ cluster: 'prod', ...identity });
    expect(input.swap?.claim?.uid).toMatch(/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/);
    expect(input.swap?.desired.spec.csi?.volumeHandle).toMatch(/^vol-[0-9a-f]{17}$/);
    expect(world('claim stays').input.restoreClaim).toBeNull();
  });

  it('fills the new PVC from a snapshot', () => {
    expect(world('claim replaced').input.recreateClaim?.desired.spec).toMatchObject({
      dataSource: { kind: 'VolumeSnapshot' },
      resources: { requests: { storage: '10Gi' } },
    });
  });

  it.each<[string, string, Code, string, Partial<DryRunOutcome>]>([
    [
      'a policy',
      'create PersistentVolume',
      'admission-refused',
      'no label',
      {
        refused: [
          expect.objectContaining({ change: 'create PersistentVolume pvc-1', code: 'admission-refused' }),
          expect.objectContaining({ change: 'create PersistentVolume pvc-1 (for the rollback)' }),
        ],
      },
    ],
    [
      'a missing right',
      'patch StatefulSet',
      'forbidden',
      'no',
      { refused: [{ change: 'patch StatefulSet production/db', code: 'forbidden', message: 'no' }] },
    ],
    [
      'a webhook that is away',
      'patch StatefulSet',
      'unavailable',
      'failed calling webhook "a"',
      { refused: [expect.objectContaining({ code: 'unavailable' })] },
    ],
    [
      'a webhook that cannot be asked',
      'delete PersistentVolume',
      'rejected-by-api',
      'admission webhook "a" does not support dry run',
      { refused: [], unanswered: [expect.stringContaining('delete PersistentVolume pvc-1: admission webhook')] },
    ],
  ])('names what %s refuses', async (_title, wanted, code, message, expected) => {
    const { cluster, ask } = world('claim stays');
    cluster.refuseChange = refusing(wanted, code, message);
    expect(await ask()).toMatchObject(expected);
  });

  it('is asked again where the API server does not answer', async () => {
    const { cluster, ask } = world('claim stays');
    cluster.refuseChange = refusing('create PersistentVolume', 'throttled', 'slow down');
    await expect(ask()).rejects.toMatchObject({ code: 'throttled' });
  });

  const used = (most: string, storage = '25Gi') =>
    `exceeded quota: storage, requested: persistentvolumeclaims=1,requests.storage=20Gi, used: persistentvolumeclaims=3,requests.storage=${storage}, limited: persistentvolumeclaims=${most},requests.storage=35Gi`;
  it.each([
    ['is full, but has room once the old claim is gone', 'claim replaced', used('3'), 0],
    ['was lowered since', 'claim replaced', used('2'), 2],
    ['has no room for a larger claim', 'claim replaced', used('3', '30Gi'), 2],
    ['is full', 'claim gone', used('3'), 1],
    ['says something that is not understood', 'claim replaced', 'exceeded quota: storage', 2],
  ] as const)('counts the old claim where a quota %s', async (_title, plan, message, refusals) => {
    const { cluster, ask } = world(plan);
    cluster.refuseChange = refusing('create PersistentVolumeClaim', 'quota-exceeded', message);
    expect((await ask()).refused).toHaveLength(refusals);
  });
});

describe('the plan says of its dry run', () => {
  const refused = (code: Code) => ({ change: 'create PersistentVolumeClaim a/b', code, message: 'no' });

  it.each<[string, Partial<DryRunOutcome>, object[]]>([
    [
      'that all is accepted, and what was not tried',
      {},
      [{ blocking: true, met: true, detail: expect.stringMatching(/^5 changes passed.*not tested/) }],
    ],
    [
      'what to do about a quota',
      { refused: [refused('quota-exceeded')] },
      [
        {
          blocking: true,
          met: false,
          detail: 'create PersistentVolumeClaim a/b: no. Raise the quota that the message names, or free up resources.',
        },
      ],
    ],
    [
      'what to do about a policy',
      { refused: [refused('admission-refused')] },
      [{ met: false, detail: expect.stringContaining('or add an exception.') }],
    ],
    [
      'what to do about a missing right',
      { refused: [refused('forbidden')] },
      [{ met: false, detail: expect.stringContaining('Grant the permission that the message names.') }],
    ],
    [
      'how many more are refused',
      { refused: [1, 2, 3, 4, 5].map((one) => ({ ...refused('forbidden'), message: `no ${one}` })) },
      [{ detail: expect.stringContaining('and 2 more reasons') }],
    ],
    [
      'one reason once',
      { refused: [refused('forbidden'), { ...refused('forbidden'), change: 'create PersistentVolume c' }] },
      [{ detail: expect.stringMatching(/^create PersistentVolumeClaim a\/b; create PersistentVolume c: no\. Grant/) }],
    ],
    [
      'what could not be tried',
      { unanswered: ['create PersistentVolume a: webhook'] },
      [
        { met: true },
        { blocking: false, met: false, detail: expect.stringContaining('webhook. It may still be rejected') },
      ],
    ],
  ])('%s', (_title, outcome, expected) => {
    const conditions = dryRunConditions({ asked: 5, refused: [], unanswered: [], ...outcome });
    expect(conditions).toEqual(expected.map((one) => expect.objectContaining(one)));
  });

  it('nothing where a run of an older worker never asked', () => {
    expect(dryRunConditions(undefined)).toEqual([]);
  });
});
