import { expect, it } from 'vitest';
import type { Ec2Snapshot, SnapshotQuery } from '../../../../activities/aws/ec2/port.ts';
import { type CopyJob, copySnapshots, releaseSource } from '../../../../activities/offsite/copy-snapshots.ts';
import type { Destination } from '../../../../activities/offsite/destination.ts';
import type { CopyRequest, Site } from '../../../../activities/offsite/port.ts';
import type { SourceVolume } from '../../../../activities/offsite/source-backup.ts';
import { describeCopy, offsiteTags } from '../../../../activities/offsite/stored-copies.ts';

interface Behaviour {
  /** Copies that the destination accepts at once. */
  readonly slots?: number;
  /** How long EC2 does not list a new copy. */
  readonly hiddenMs?: number;
}

/** Two regions of one account, with a clock that only sleeping advances. A copy takes 10 s. */
function createWorld(count: number, { slots = 20, hiddenMs = 0 }: Behaviour = {}) {
  let now = 0;
  const copies = new Map<string, { at: number; request: CopyRequest; isFailed?: boolean }>();
  const stats = { started: 0, refused: 0, mostAtOnce: 0 };
  const volumes = Array.from(
    { length: count },
    (_, index) => ({ namespace: 'shop', claim: `data-${index}`, sourceSnapshotId: `snap-${index}` }) as SourceVolume,
  );
  const list = () =>
    [...copies].map(([snapshotId, { at, request, isFailed }]) => ({
      ...{
        snapshotId,
        at,
        tags: request.tags,
        description: request.description,
        startedAt: new Date(at).toISOString(),
      },
      state: isFailed ? 'error' : now < at + 10_000 ? 'pending' : 'completed',
    }));
  const originals = volumes.map(
    ({ sourceSnapshotId }) =>
      ({ snapshotId: sourceSnapshotId, state: 'completed', startedAt: '2026-01-01T00:00:00.000Z' }) as Ec2Snapshot,
  );
  const site = {
    region: 'us-west-2',
    ec2: {
      snapshots: async ({ filters }: SnapshotQuery) =>
        list().filter(({ at, state }) => now >= at + hiddenMs && (filters.status?.includes(state) ?? true)),
      deleteSnapshot: async (id: string) => void copies.delete(id),
    },
    getStateMessage: async () => 'Given key ID is not accessible',
    async copySnapshot(request: CopyRequest) {
      const running = list().filter(({ state }) => state === 'pending').length;
      if (running >= slots) {
        stats.refused += 1;
        return null;
      }
      stats.started += 1;
      stats.mostAtOnce = Math.max(stats.mostAtOnce, running + 1);
      copies.set(`copy-${stats.started}`, { at: now, request });
      return `copy-${stats.started}`;
    },
  } as unknown as Site;
  const job: CopyJob = {
    from: { region: 'us-east-1', ec2: { snapshots: async () => originals } } as unknown as Site,
    to: { site, settings: { cluster: 'prod', policy: 'default', id: 'us-west-2', kmsKeyId: null } } as Destination,
    ...{ receiver: null, backup: 'nightly', recoveryId: 'first' },
    pace: {
      ...{ now: () => now, began: () => 0, signal: () => new AbortController().signal, report: () => {} },
      async sleep(ms) {
        now += ms;
      },
    },
  };
  return { copies, stats, run: (recoveryId = 'first') => copySnapshots({ ...job, recoveryId }, volumes) };
}

it('runs at most 20 copies at once, and tags each with the original time', async () => {
  const { run, stats, copies } = createWorld(45);
  expect(await run()).toMatchObject({ total: 45, pending: 0, failed: 0 });
  expect(stats).toEqual({ started: 45, refused: 0, mostAtOnce: 20 });
  expect(copies.get('copy-1')?.request.tags[offsiteTags.takenAt]).toBe('2026-01-01T00:00:00.000Z');
});

it('waits while other copies use the slots, and continues in the next call', async () => {
  const { run, stats } = createWorld(6, { slots: 1 });
  expect((await run()).pending).toBeGreaterThan(0);
  expect((await run()).pending).toBe(0);
  expect(stats.started).toBe(6);
  expect(stats.refused).toBeGreaterThan(0);
});

it('starts no second copy while EC2 does not list the first', async () => {
  const { run, stats } = createWorld(3, { hiddenMs: 4_000 });
  await run();
  expect(stats.started).toBe(3);
});

it('deletes a duplicate, but not a snapshot that only inherited the tags', async () => {
  const { run, copies } = createWorld(1);
  await run();
  const { request } = copies.get('copy-1') as { request: CopyRequest };
  copies.set('duplicate', { at: 1, request }).set('inherited', { at: 1, request: { ...request, description: '' } });
  await run();
  expect([...copies.keys()]).toEqual(['copy-1', 'inherited']);
});

it('reports a copy in state error, which the next run replaces', async () => {
  const { run, copies } = createWorld(1);
  await run();
  Object.assign(copies.get('copy-1') ?? {}, { isFailed: true });
  expect(await run()).toMatchObject({ pending: 0, failed: 1, failures: [expect.stringContaining('not accessible')] });
  expect(await run('second')).toMatchObject({ pending: 0, failed: 0 });
  expect([...copies.keys()]).toEqual(['copy-2']);
});

it('keeps the shares and the re-encrypted snapshot of a copy that is pending at the deadline', async () => {
  const tags = { [offsiteTags.destination]: 'west', [offsiteTags.policy]: 'default' };
  const siteWith = (state) => ({ ec2: { snapshots: async () => [{ state, tags, description: describeCopy('') }] } });
  const settings = { cluster: 'prod', policy: 'default', id: 'west', shareKmsKeyId: 'key' };
  // The sites cannot unshare or delete, so an attempt fails.
  const route = { from: siteWith('completed'), to: { site: siteWith('pending'), settings }, receiver: '444455556666' };
  expect(await releaseSource(route, true)).toBe(0);
  await expect(releaseSource(route)).rejects.toThrow();
});
