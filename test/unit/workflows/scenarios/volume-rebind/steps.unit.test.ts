import { describe, expect, it } from 'vitest';
import type { ScenarioContext } from '../../../../../workflows/engine/scenario.ts';
import type { RebindPlanData } from '../../../../../workflows/scenarios/volume-rebind/model.ts';
import { scenario } from '../../../../../workflows/scenarios/volume-rebind/workflow.ts';
import { alive, ceph, cephSnapshots, claim, cluster, consumer, gone, proceeding, volume } from './rebind-facts.ts';

const context = {
  recoveryId: 'recovery-1',
  workflowId: 'volume-rebind/prod/production/data-db-0',
  settings: {},
} as ScenarioContext;

function stepsOf(work: RebindPlanData) {
  const learnt = { attempt: 1, volumeId: null, claimUid: null, volumeName: null, snapshotName: null };
  return scenario.steps(work, { ...learnt, definitionsUri: null }, context);
}

const exchange = ['swap-volume-object', 'start-workload', 'wait-ready'];
const imported = ['import-snapshot', 'wait-snapshot'];
const stop = ['hold-statefulset-db'];
const other = { clusterSnapshots: cephSnapshots, ec2Snapshots: null, ec2Volume: null };
const atOnce = { ...cluster.storageClass, bindingMode: 'Immediate' } as typeof cluster.storageClass;

describe('the steps of a recovery', () => {
  it.each<[string, Parameters<typeof proceeding>, readonly string[]]>([
    ['a lost volume', [], ['save-definitions', 'create-volume', ...stop, ...exchange]],
    [
      'a lost volume that was Retain',
      [{ seen: { volume: { ...volume, reclaimPolicy: 'Retain' } } }],
      ['save-definitions', 'create-volume', ...stop, ...exchange],
    ],
    [
      'a lost volume that nothing uses',
      [{ seen: { consumers: [] } }],
      ['save-definitions', 'create-volume', 'wait-quiet', 'swap-volume-object', 'commit-volumes'],
    ],
    [
      'a claim of which nothing is left but a snapshot',
      [{ seen: gone }],
      ['create-volume', 'wait-quiet', 'swap-volume-object', 'commit-volumes'],
    ],
    [
      'a volume that is there without its claim',
      [{ seen: { claim: null }, ec2Volume: alive }],
      ['save-definitions', 'retain-old-volume', ...stop, ...exchange],
    ],
    [
      'another driver’s volume, bound by its first pod',
      [{ ...other, seen: { volume: ceph } }, { force: true }],
      [
        ...imported,
        'save-definitions',
        'retain-old-volume',
        ...stop,
        'replace-claim',
        'start-workload',
        'wait-bound',
        'wait-ready',
      ],
    ],
    [
      'another driver’s volume, bound at once',
      [{ ...other, seen: { volume: ceph, storageClass: atOnce } }, { force: true }],
      [...imported, 'save-definitions', 'retain-old-volume', ...stop, 'replace-claim', 'start-workload', 'wait-ready'],
    ],
    [
      'another driver’s volume that nothing uses',
      [{ ...other, seen: { volume: ceph, consumers: [] } }, { force: true }],
      [
        ...imported,
        'save-definitions',
        'retain-old-volume',
        'wait-quiet',
        'replace-claim',
        'commit-volumes',
        'wait-bound',
      ],
    ],
  ])('of %s, in their order', (_title, plan, expected) => {
    expect(stepsOf(proceeding(...plan).work).map(({ id }) => id)).toEqual(expected);
  });

  const plans: readonly Parameters<typeof proceeding>[] = [
    [],
    [{ seen: gone }],
    [{ seen: { claim: { ...claim, terminating: true } }, ec2Volume: alive }],
    [{ ...other, seen: { volume: ceph } }, { force: true }],
  ];
  it.each(plans)(
    'delete nothing before it is saved and Retain, and can all be taken back until the start %#',
    (...plan) => {
      const list = stepsOf(proceeding(...plan).work);
      const first = list.findIndex(({ effect }) => effect === 'delete');
      const before = list.slice(0, Math.max(first, 0)).map(({ id }) => id);
      if (first >= 0)
        expect(before).toEqual(
          expect.arrayContaining([
            'save-definitions',
            expect.stringMatching(/^(retain-old|create)-volume/),
            'hold-statefulset-db',
          ]),
        );
      const start = list.findIndex(({ pointOfNoReturn }) => pointOfNoReturn !== undefined);
      const until = start < 0 ? list : list.slice(0, start);
      const lasting = until.filter(({ effect, undo }) => effect !== 'read' && undo === null);
      expect(lasting.map(({ id }) => id).filter((id) => id !== 'save-definitions' && id !== 'commit-volumes')).toEqual(
        [],
      );
    },
  );

  it('name each workload that they stop, and say how', () => {
    const job = {
      ...consumer,
      uid: 'job',
      kind: 'CronJob',
      name: 'Nightly',
      means: { kind: 'suspend' },
      replicas: null,
    } as const;
    const held = stepsOf(proceeding({ seen: { consumers: [consumer, job] } }).work).filter(({ id }) =>
      /^hold/.test(id),
    );
    expect(held.map(({ id, title, target, undo }) => [id, title, target, undo?.kind])).toEqual([
      [
        'hold-statefulset-db',
        expect.stringMatching(/^Stop the workloads/),
        'StatefulSet production/db, CronJob production/Nightly',
        'revert-or-finish',
      ],
    ]);
  });
});
