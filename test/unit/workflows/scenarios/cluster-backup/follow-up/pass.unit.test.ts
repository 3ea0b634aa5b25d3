import { randomUUID } from 'node:crypto';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { kinds } from '../../../../../../activities/kubernetes/api/kinds.ts';
import { veleroKinds } from '../../../../../../activities/velero/api/objects.ts';
import { recordTest } from '../../../../../../activities/velero/backup/restore-tests.ts';
import { FollowUpWorld } from '../../../../../worlds/follow-up-world.ts';

const copies = [{ region: 'us-west-2' }];
const record = { namespace: 'velero', name: 'rekindle-follow-up-default' };

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2027-01-01T00:00:00Z') });
});
afterEach(() => {
  vi.useRealTimers();
});

function wait(hours: number): void {
  vi.setSystemTime(Date.now() + hours * 3_600_000);
}

async function listCauses(world: FollowUpWorld): Promise<string[]> {
  await world.pass();
  return world.reports.at(-1).findings.map(({ cause, urgent }) => `${cause}${urgent ? '!' : ''}`);
}

/** The PVCs that the next three passes test. */
async function listTested(world: FollowUpWorld): Promise<string[]> {
  const passes = [await world.pass(), await world.pass(), await world.pass()];
  return passes.flatMap(({ evidence }) => evidence.flatMap(({ target }) => /test of PVC (.*)/.exec(target)?.[1] ?? []));
}

describe('each backup', () => {
  it('is checked and copied once, and a pass without a new one downloads and changes nothing', async () => {
    const world = new FollowUpWorld({ copies, require: ['object-lock'] });
    for (const name of ['first', 'second']) {
      wait(1);
      world.takeBackup(name);
      expect(await world.pass()).toMatchObject({ checked: [name], isIdle: false, findings: [] });
    }
    const changes = world.cluster.effects.length;
    wait(2);
    expect(await world.pass()).toEqual({ checked: [], isIdle: true, evidence: [], findings: [] });
    expect([world.downloads, world.copied]).toEqual([
      ['first', 'second'],
      ['first', 'second'],
    ]);
    expect(world.cluster.effects).toHaveLength(changes);
  });

  it('is caught up after an outage, newest first', async () => {
    const world = new FollowUpWorld();
    const names = Array.from({ length: 60 }, (_, index) => `backup-${index}`);
    for (const name of names) {
      wait(0.25);
      world.takeBackup(name);
    }
    const passes = [await world.pass(), await world.pass(), await world.pass(), await world.pass()];
    expect(passes.flatMap(({ checked }) => checked)).toEqual(names.toReversed());
  });

  it('is left for later while it runs or uploads', async () => {
    const world = new FollowUpWorld();
    world.takeBackup('slow', { phase: 'InProgress', snapshots: { 'shop/data': 'pending' } });
    expect(await world.pass()).toMatchObject({ isIdle: true, findings: [] });
    world.cluster.edit(veleroKinds.backup, { namespace: 'velero', name: 'slow' }, { status: { phase: 'Completed' } });
    wait(5);
    expect(await world.pass()).toMatchObject({ isIdle: true, findings: [] });
    world.snapshots.set('snap-00000000', 'completed');
    expect(await world.pass()).toMatchObject({ checked: ['slow'], evidence: [{ outcome: 'proved' }] });
  });

  it('fails its check if a snapshot is pending past the deadline', async () => {
    const world = new FollowUpWorld();
    world.takeBackup('stuck', { snapshots: { 'shop/data': 'pending' } });
    wait(7);
    expect((await world.pass()).evidence.map(({ outcome }) => outcome)).toEqual(['proved', 'disproved']);
  });

  it('need not contain a PVC that was created after it', async () => {
    const world = new FollowUpWorld();
    world.takeBackup('first');
    wait(0.1);
    world.addClaim('shop/new');
    expect((await world.pass()).evidence.map(({ outcome }) => outcome)).toEqual(['proved']);
  });

  it('of another cluster is left alone', async () => {
    const world = new FollowUpWorld();
    world.takeBackup('synced', { location: 'of-another-cluster' });
    expect(await world.pass()).toMatchObject({ isIdle: true });
    expect(world.cluster.effects).toEqual([]);
  });

  it('is checked although an older one cannot be read', async () => {
    const world = new FollowUpWorld();
    world.takeBackup('unreadable');
    world.failing.set('readBackupOutcome unreadable', 'velero-silent');
    expect(await listCauses(world)).toEqual(['follow-up-failed']);
    wait(1);
    world.takeBackup('next');
    expect(await world.pass()).toMatchObject({ checked: ['next', 'unreadable'], findings: [] });
  });
});

describe('keepLastGood', () => {
  it('holds through an outage during which backups stop, and for as long as passes run', async () => {
    const world = new FollowUpWorld();
    world.takeBackup('last');
    for (const _ of [1, 2, 3]) {
      await world.pass();
      wait(60 * 24);
      expect(await world.collectGarbage()).toEqual(['last']);
    }
    expect(world.downloads).toEqual(['last']);
  });

  it('lets a replaced backup expire at its own time', async () => {
    const world = new FollowUpWorld();
    world.takeBackup('first');
    await world.pass();
    wait(1);
    world.takeBackup('second');
    await world.pass();
    wait(22.9);
    expect(await world.collectGarbage()).toEqual(['first', 'second']);
    wait(0.2);
    expect(await world.collectGarbage()).toEqual(['second']);
  });

  it.each([
    ['failed', { phase: 'Failed' }, ['good']],
    ['skipped a PVC', { snapshots: { 'shop/data': null } }, ['bad-2', 'good']],
    ['have a snapshot that failed in EC2', { snapshots: { 'shop/data': 'error' } }, ['bad-2', 'good']],
  ])('keeps the last good backup while later ones %s', async (_, fault, left) => {
    const world = new FollowUpWorld();
    world.takeBackup('good');
    await world.pass();
    for (const index of [0, 1, 2]) {
      wait(24);
      world.takeBackup(`bad-${index}`, fault);
      await world.pass();
    }
    wait(48);
    expect(await world.collectGarbage()).toEqual(left);
    world.takeBackup('repaired');
    await world.pass();
    wait(7);
    expect(await world.collectGarbage()).toEqual(['repaired']);
  });

  it('keeps a last copy that is archived', async () => {
    const world = new FollowUpWorld();
    world.takeBackup('archived');
    world.archived.add('snap-00000000');
    wait(1);
    world.takeBackup('incomplete', { snapshots: { 'shop/data': null } });
    await world.pass();
    wait(48);
    expect(await world.collectGarbage()).toEqual(['archived', 'incomplete']);
  });

  it('keeps an earlier backup that cannot be read', async () => {
    const world = new FollowUpWorld();
    world.takeBackup('good');
    await world.pass();
    wait(1);
    world.takeBackup('incomplete', { snapshots: { 'shop/data': null } });
    world.failing.set('readBackupOutcome good', 'velero-silent');
    await world.pass();
    wait(48);
    expect(await world.collectGarbage()).toEqual(['good', 'incomplete']);
  });

  it('never shortens an expiry that an operator has set', async () => {
    const world = new FollowUpWorld();
    world.takeBackup('held');
    await world.pass();
    const status = { expiration: '2030-01-01T00:00:00Z' };
    world.cluster.edit(veleroKinds.backup, { namespace: 'velero', name: 'held' }, { status });
    wait(1);
    world.takeBackup('next');
    await world.pass();
    wait(365 * 24);
    expect(await world.collectGarbage()).toEqual(['held']);
  });

  it('ends when it is turned off', async () => {
    const world = new FollowUpWorld();
    world.takeBackup('last');
    await world.pass();
    world.policy = { keepLastGood: false };
    await world.pass();
    wait(25);
    expect(await world.collectGarbage()).toEqual([]);
  });
});

describe('findings', () => {
  it('a failed copy is retried, pages after the deadline, and resolves itself', async () => {
    const world = new FollowUpWorld({ copies });
    world.takeBackup('first');
    world.copyState = 'error';
    expect(await listCauses(world)).toEqual(['copy-stale']);
    expect(world.reports[0]).toMatchObject({
      source: 'policy/default',
      findings: [
        { subject: 'us-west-2', applications: ['shop'], details: [expect.stringContaining('key is disabled')] },
      ],
    });
    wait(6);
    expect(await listCauses(world)).toEqual(['copy-stale!']);
    world.copyState = 'completed';
    expect([await listCauses(world), world.copied]).toEqual([[], ['first']]);
  });

  it('a running copy is finished first, and neither opens nor resolves one', async () => {
    const world = new FollowUpWorld({ copies });
    world.onCopyRound = () => wait(world.copyState === 'pending' ? 0.2 : 0);
    world.takeBackup('first');
    const causes: string[][] = [];
    for (const state of ['pending', 'error', 'pending'] as const) {
      world.copyState = state;
      causes.push(await listCauses(world));
    }
    expect(causes).toEqual([[], ['copy-stale'], ['copy-stale']]);
    world.takeBackup('second');
    world.copyState = 'completed';
    expect([await listCauses(world), world.copied]).toEqual([[], ['first', 'second']]);
  });

  it('an old backup that cannot be copied is none once a newer one is copied', async () => {
    const world = new FollowUpWorld({ copies });
    world.takeBackup('damaged');
    world.failing.set('copyOffsiteSnapshots damaged', 'velero-file-missing');
    expect(await listCauses(world)).toEqual(['copy-stale']);
    wait(1);
    world.takeBackup('next');
    expect([await listCauses(world), await listCauses(world)]).toEqual([[], []]);
  });

  it('an unmet requirement stays open until it is met or removed', async () => {
    const world = new FollowUpWorld({ require: ['object-lock'] });
    world.takeBackup('first');
    world.hasObjectLock = false;
    expect([await listCauses(world), await listCauses(world)]).toEqual([
      ['requirement-unmet!'],
      ['requirement-unmet!'],
    ]);
    world.hasObjectLock = true;
    wait(1);
    expect(await listCauses(world)).toEqual([]);
    world.hasObjectLock = false;
    world.takeBackup('second');
    expect(await listCauses(world)).toEqual(['requirement-unmet!']);
    world.policy = {};
    expect(await listCauses(world)).toEqual([]);
  });

  it('a failed restore test is repeated with the next backup, besides the daily sample', async () => {
    const world = new FollowUpWorld({ restoreTest: true });
    const test = {
      claim: 'shop/data',
      backup: 'old',
      at: new Date().toISOString(),
      outcome: 'disproved',
      detail: '',
    } as const;
    const input = { cluster: 'prod', veleroNamespace: 'velero', recoveryId: randomUUID(), workflowId: 'w', test };
    await recordTest({ cluster: world.cluster, keys: null }, input);
    expect(await listCauses(world)).toEqual(['restore-test-failed!']);
    wait(24);
    world.takeBackup('next');
    const passes = [await world.pass(), await world.pass(), await world.pass()];
    expect(passes.map(({ evidence }) => evidence.at(-1)?.target)).toEqual([
      'restore test of PVC shop/logs',
      'restore test of PVC shop/data',
      undefined,
    ]);
  });

  it('a backup that follows a failed restore test at once is tested 4 h after it, and only once', async () => {
    const world = new FollowUpWorld({ restoreTest: true }, ['shop/data']);
    world.takeBackup('first');
    expect(await listTested(world)).toEqual(['shop/data']);
    wait(1);
    world.takeBackup('repaired');
    expect(await listTested(world)).toEqual([]);
    expect(world.downloads).toEqual(['first', 'repaired']);
    wait(3);
    expect(await listTested(world)).toEqual(['shop/data']);
    wait(5);
    expect(await listTested(world)).toEqual([]);
  });

  it('a budget tests as many critical PVCs as fit, and the others on the next day', async () => {
    const world = new FollowUpWorld({ restoreTest: { gibPerDay: 25 } }, ['shop/a', 'shop/b', 'shop/c', 'other/d']);
    world.takeBackup('first');
    expect(await listTested(world)).toEqual(['shop/a', 'shop/b']);
    wait(24);
    world.takeBackup('second');
    expect((await listTested(world))[0]).toBe('shop/c');
  });

  it.each([true, { gibPerDay: 25 }])('restoreTest %j skips an archived snapshot', async (restoreTest) => {
    const world = new FollowUpWorld({ restoreTest });
    world.takeBackup('old');
    world.archived.add('snap-00000000');
    expect(await listTested(world)).toEqual(['shop/logs']);
  });

  it.each([
    ['archived', (world) => world.archived.add('snap-00000001')],
    ['deleted', (world) => world.snapshots.delete('snap-00000001')],
  ])('a PVC is not tested if its snapshot is %s before its turn', async (_, change) => {
    const world = new FollowUpWorld({ restoreTest: { gibPerDay: 30 } }, ['shop/a', 'shop/b', 'shop/c']);
    world.takeBackup('first');
    await world.pass();
    change(world);
    expect(await listTested(world)).toEqual(['shop/c']);
  });

  it('a pass that cannot run leaves the others open, and the next one resolves it', async () => {
    const world = new FollowUpWorld();
    world.failing.set('readFollowUp', 'forbidden');
    expect(await listCauses(world)).toEqual(['follow-up-failed']);
    world.failing.clear();
    expect(await listCauses(world)).toEqual([]);
    expect(world.reports.map(({ unchecked }) => unchecked)).toEqual(['all', []]);
  });
});

describe('the record', () => {
  it('keeps a second pass out until the first has ended', async () => {
    const world = new FollowUpWorld();
    const first = randomUUID();
    world.takeBackup('first');
    world.failing.set('finishFollowUp', 'unavailable');
    await world.pass(first);
    world.failing.clear();
    world.running.add(first);
    expect(await world.pass()).toBeNull();
    world.running.clear();
    expect(await world.pass()).toMatchObject({ checked: ['first'] });
  });

  it.each([
    ['is replaced if it is damaged', '{', []],
    ['of a newer release is left alone', '{"version":2}', ['follow-up-failed']],
  ])('%s', async (_, text, causes) => {
    const world = new FollowUpWorld();
    world.cluster.add(kinds.configMap, { metadata: record, data: { record: text } });
    world.takeBackup('first');
    expect(await listCauses(world)).toEqual(causes);
    expect(world.cluster.effects.length === 0).toBe(causes.length > 0);
  });
});
