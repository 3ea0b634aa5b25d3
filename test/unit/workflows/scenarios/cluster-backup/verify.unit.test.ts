import { describe, expect, it } from 'vitest';
import type { BackupOutcome, SavedVolume } from '../../../../../activities/velero/backup/contract.ts';
import type {
  BackupPlanData,
  BackupStepState,
  ClaimRoute,
} from '../../../../../workflows/scenarios/cluster-backup/model.ts';
import { snapshotsOf } from '../../../../../workflows/scenarios/cluster-backup/safeguards.ts';
import { listDeletedPvcs, listPvcsNotInBackup } from '../../../../../workflows/scenarios/cluster-backup/steps.ts';
import { verify } from '../../../../../workflows/scenarios/cluster-backup/verify.ts';
import { claim } from './facts.ts';

const route = (name: string): ClaimRoute => ({ namespace: 'production', name, route: 'native-snapshot', why: null });
const saved = (name: string, handle: string | null): SavedVolume => ({
  namespace: 'production',
  claim: name,
  volume: `pv-${name}`,
  method: 'native-snapshot',
  handle,
  succeeded: true,
  reason: null,
});

const claims = [route('data'), route('scratch')];
const outcome = { backup: { name: 'nightly' }, volumes: [saved('data', 'snap-1')] } as unknown as BackupOutcome;

async function evidence(changes: Partial<BackupStepState>) {
  const memory: BackupStepState = { attempt: 1, outcome, completedSnapshots: ['snap-1'], gone: [], ...changes };
  const [, protectedClaims] = verify({ claims, namespaces: [] } as unknown as BackupPlanData, memory);
  return protectedClaims?.run();
}

describe('a claim of the plan that the backup has nothing of', () => {
  it('is unprotected while it is there', async () => {
    expect(listPvcsNotInBackup(claims, outcome.volumes)).toEqual([route('scratch')]);
    expect(listDeletedPvcs(claims, outcome.volumes, { claims: [claim('data'), claim('scratch')] })).toEqual([]);
    expect(await evidence({})).toMatchObject({
      outcome: 'disproved',
      detail: expect.stringMatching(/^1 of 2 PVCs unprotected: scratch/),
    });
  });

  it('leaves nothing unprotected once it was deleted, and is named', async () => {
    const gone = listDeletedPvcs(claims, outcome.volumes, { claims: [claim('data')] });
    expect(gone).toEqual(['production/scratch']);
    expect(await evidence({ gone })).toMatchObject({
      outcome: 'proved',
      detail: '1 PVC backed up: snap-1; deleted after planning: scratch',
    });
  });

  it('is one whose snapshot EC2 does not have as completed, also when it was deleted', async () => {
    const gone = listDeletedPvcs(claims, outcome.volumes, { claims: [] });
    expect(gone).toEqual(['production/scratch']);
    expect(await evidence({ gone, completedSnapshots: [] })).toMatchObject({ outcome: 'disproved' });
  });
});

describe('the claims of a namespace', () => {
  const many = Array.from({ length: 25 }, (_, index) => `data-${index}`);
  const judged = async (
    routes: readonly ClaimRoute[],
    volumes: readonly SavedVolume[],
    gone: readonly string[] = [],
  ) => {
    const memory = { attempt: 1, outcome: { ...outcome, volumes }, completedSnapshots: ['snap-1'], gone };
    const [, ...checks] = verify(
      { claims: routes, namespaces: [] } as unknown as BackupPlanData,
      memory as BackupStepState,
    );
    return Promise.all(checks.map((check) => check.run()));
  };

  it('are proved by the copies of that namespace alone', async () => {
    const elsewhere = { ...route('data'), namespace: 'analytics' };
    const found = await judged([route('data'), elsewhere], [saved('data', 'snap-1')]);
    expect(found).toMatchObject([
      { target: 'PVCs in namespace analytics', outcome: 'disproved', detail: expect.stringMatching(/^1 of 1 /) },
      { target: 'PVCs in namespace production', outcome: 'proved', detail: '1 PVC backed up: snap-1' },
    ]);
    const other = { ...saved('data', 'snap-1'), namespace: 'analytics' };
    expect(await judged([route('data')], [other])).toMatchObject([{ outcome: 'disproved' }]);
    const both = [saved('data', 'ceph-1'), { ...other, handle: 'ceph-2' }];
    expect(await judged([route('data')], both)).toMatchObject([{ detail: '1 PVC backed up: ceph-1' }]);
  });

  it('are unprotected for the reason that the plan told, where it told one', async () => {
    const [found] = await judged([{ ...route('scratch'), route: 'none', why: 'a local volume' }, route('b')], []);
    expect(found?.detail).toMatch(/: scratch \(a local volume\); b \(nightly does not contain its volume\)$/);
  });

  it('are named up to twenty, saved or not, deleted or not', async () => {
    const routes = many.map(route);
    const [lost] = await judged(routes, []);
    expect(lost?.detail).toMatch(/^25 of 25 .*data-19 \([^)]*\)$/);
    const [kept] = await judged(
      routes,
      many.map((name) => saved(name, `ceph-${name}`)),
    );
    expect(kept?.detail).toMatch(/^25 PVCs backed up: .*, ceph-data-19$/);
    const [deleted] = await judged(
      routes,
      [],
      many.map((name) => `production/${name}`),
    );
    expect(deleted).toMatchObject({
      outcome: 'proved',
      detail: expect.stringMatching(/^no PVC remains; .*, data-19$/),
    });
  });
});

it('snapshots of EC2 are asked for once each, and no other handle', () => {
  const volumes = [
    saved('b', 'snap-2'),
    saved('a', 'snap-1'),
    saved('c', 'snap-2'),
    saved('d', 'ceph-1'),
    saved('e', null),
  ];
  expect(snapshotsOf(volumes)).toEqual(['snap-1', 'snap-2']);
});

describe('a backup that ended', () => {
  const full = {
    backup: { name: 'nightly', phase: 'Completed', failureReason: null, errors: 0, warnings: 0, hooksFailed: 0 },
    ...{ items: 9, namespaces: ['production'], errors: [], warnings: [], volumes: [] },
  } as unknown as BackupOutcome;
  const proof = async (seen: BackupOutcome | null, namespaces: string[] = ['production']) => {
    const memory: BackupStepState = { attempt: 1, outcome: seen, completedSnapshots: [], gone: [] };
    const [whole] = verify({ claims: [], namespaces } as unknown as BackupPlanData, memory);
    return whole?.run();
  };

  it.each<[string, BackupOutcome | null, string[] | undefined, string, RegExp]>([
    ['its content was not read', null, undefined, 'unknown', /not read/],
    ['it holds nothing', { ...full, items: 0 }, undefined, 'disproved', /no item/],
    [
      'it holds a part of what the policy names',
      full,
      ['production', 'shop'],
      'disproved',
      /no objects of namespace shop/,
    ],
    ['it holds all of it', full, undefined, 'proved', /9 items in 1 namespace$/],
  ])('is proved by what it holds: %s', async (_title, seen, namespaces, outcome, detail) => {
    expect(await proof(seen, namespaces)).toMatchObject({ outcome, detail: expect.stringMatching(detail) });
  });
});
