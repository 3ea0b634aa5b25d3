import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { readZoneVolumes } from '../../../activities/kubernetes/zones/snapshots.ts';
import { maxPvcsPerRun } from '../../../activities/kubernetes/zones/survey.ts';
import { surveyRestore } from '../../../activities/restore/survey.ts';
import { decide } from '../../../workflows/scenarios/zone-evacuation/decide.ts';
import { FakeEc2Region } from '../../adapters/fake-ec2.ts';
import { admit, createFacts, now } from '../../unit/workflows/scenarios/zone-evacuation/zone-facts.ts';
import { lists, place, SavedBackup } from '../../worlds/restores/saved-backup.ts';
import { renderHeading, renderTable } from '../sections.ts';

const snapshotsPerPvc = 100;
/** Of DescribeSnapshots. */
const pageSize = 1_000;

/** PVC `data-N` had `vol-N`, with hourly snapshots. They are built for each request, so they take no memory in between. */
class CountingEc2 extends FakeEc2Region {
  calls = 0;
  readonly #template = this.addSnapshot({});

  override async volume(volumeId: string) {
    this.calls += 1;
    return super.volume(volumeId);
  }

  override async volumesLike(query) {
    this.calls += 1;
    return super.volumesLike(query);
  }

  override async snapshots({ filters }) {
    const ids: string[] | undefined = filters['snapshot-id'];
    const owners: string[] = ids ?? filters['volume-id'] ?? filters['tag:kubernetes.io/created-for/pvc/name'] ?? [];
    const found = [...new Set(owners.map((name) => name.split('-')[1]))]
      .flatMap((pvc) => Array.from({ length: snapshotsPerPvc }, (_, age) => this.#describe(pvc, age)))
      .filter(({ snapshotId }) => ids?.includes(snapshotId) ?? true);
    this.calls += Math.max(1, Math.ceil(found.length / pageSize));
    return found;
  }

  #describe(pvc: string, age: number) {
    const tags = {
      'kubernetes.io/created-for/pvc/namespace': 'shop',
      'kubernetes.io/created-for/pvc/name': `data-${pvc}`,
    };
    const startedAt = new Date(now - age * 3_600_000).toISOString();
    return { ...this.#template, snapshotId: `snap-${pvc}-${age}`, volumeId: `vol-${pvc}`, startedAt, tags };
  }
}

/** Each sets up a cluster, and returns the planning to measure. That returns whether it found the newest snapshots. */
const planners = {
  'namespace-restore'(count: number, ec2: CountingEc2) {
    const world = new SavedBackup();
    for (const kind of [kinds.claim, kinds.volume, kinds.namespace])
      world.cluster.add(kind, {
        metadata: { name: 'other', ...(kind.namespaced && { namespace: 'other' }) },
        spec: {},
      });
    const infos = Array.from({ length: count }, (_, pvc) => {
      const [pvName, pvcName] = [`pv-${pvc}`, `data-${pvc}`];
      world.save(kinds.claim, {
        metadata: { namespace: 'shop', name: pvcName },
        spec: { volumeName: pvName },
        status: { phase: 'Bound' },
      });
      const csi = { driver: 'ebs.csi.aws.com', volumeHandle: `vol-${pvc}` };
      world.save(kinds.volume, { metadata: { name: pvName }, spec: { csi, persistentVolumeReclaimPolicy: 'Delete' } });
      const nativeSnapshotInfo = { snapshotHandle: `snap-${pvc}-12` };
      return { pvName, pvcName, pvcNamespace: 'shop', backupMethod: 'NativeSnapshot', nativeSnapshotInfo };
    });
    world.volumes = JSON.stringify(infos);
    const selection = { namespaces: ['shop'], resources: null, selector: null, namespaceMapping: {}, modifiers: [] };
    const input = {
      ...place,
      ...selection,
      lists,
      backup: 'nightly',
      existing: 'keep',
      engine: 'auto',
      isLatest: true,
    };
    return async () => {
      const { claimData } = await surveyRestore({ ...world.deps, ec2: ec2.regions }, input);
      // The plan lists at most 50 of them.
      return claimData?.doubts.filter((line) => /snap-\d+-0 .* is newer/.test(line)).length === 50;
    };
  },
  'zone-evacuation'(count: number, ec2: CountingEc2) {
    const facts = createFacts(
      Array.from({ length: count / 2 }, (_, app) => ({ name: `a${app}`, templates: ['data', 'wal'] })),
    );
    const wanted = facts.volumes.map(({ volumeId }) => ({ volumeId, sourceSnapshotId: null }));
    return async () => {
      const volumes = await readZoneVolumes(ec2, { region: ec2.region, volumes: wanted }, new AbortController().signal);
      const { work } = decide(admit(), { ...facts, volumes }, now);
      return work.moves.filter(({ snapshot }) => snapshot.snapshotId.endsWith('-0')).length === count;
    };
  },
};

export async function benchRestorePoints(sizes: readonly number[]): Promise<string> {
  const rows = [['Planner', 'PVCs', 'CPU time, relative', 'EC2 calls', 'RSS growth, MiB']];
  const rssAtStart = process.memoryUsage.rss() / 1024;
  for (const [name, prepare] of Object.entries(planners)) {
    // The first run compiles the code.
    await prepare(sizes[0], new CountingEc2())();
    let base: number | undefined;
    for (const size of sizes.map((one) => (name === 'zone-evacuation' ? Math.min(one, maxPvcsPerRun) : one))) {
      const ec2 = new CountingEc2();
      const plan = prepare(size, ec2);
      const began = process.cpuUsage();
      const found = await plan();
      const elapsed = process.cpuUsage(began).user;
      if (!found) throw new Error(`${name} missed the newest snapshots of ${size} PVCs`);
      base ??= elapsed;
      const peak = Math.round((process.resourceUsage().maxRSS - rssAtStart) / 1024);
      rows.push([name, size, (elapsed / base).toFixed(1), ec2.calls, peak].map(String));
    }
  }
  return [
    ...renderHeading('restore-points'),
    `Choosing among ${snapshotsPerPvc} snapshots per PVC, against in-memory fakes. An evacuation moves at most ${maxPvcsPerRun} PVCs per run. RSS growth is the peak so far above the start of the benchmark's process, which runs no Temporal worker.`,
    '',
    ...renderTable(rows),
  ].join('\n');
}
