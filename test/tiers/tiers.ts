/** Assigns each test file to one tier, groups the files into batches, and the batches into shards. Pure. */
import { groupBy } from '../../lib/objects.ts';

export type Tier = 'quick' | 'integration' | 'full';

/** The Vitest projects, by file suffix: how many files run at once, and the seconds that the shared set-up takes. */
export const projects = {
  unit: { workers: 2, setUpSeconds: 0 },
  workflow: { workers: 3, setUpSeconds: 5 },
  sandbox: { workers: 3, setUpSeconds: 30 },
  velero: { workers: 1, setUpSeconds: 50 },
  faults: { workers: 1, setUpSeconds: 0 },
} as const;
export type Project = keyof typeof projects;

/** Path prefixes. Unit tests are always quick, and a file that is not listed is in the full tier. */
export const tierPrefixes = {
  // These may use only the demo's components, and need neither root nor strace.
  quick: [
    'test/replay/',
    'test/compat/',
    'test/workflow/engine/',
    'test/workflow/lease/',
    'test/sandbox/cluster-recovery/volumes.',
    'test/sandbox/matrix/killed-worker.',
    'test/sandbox/node-replacement/terminated.',
    'test/sandbox/volume-rebind/recovered.',
  ],
  integration: [
    'test/sandbox/applications/recovered.',
    'test/sandbox/cleanup/',
    'test/sandbox/cluster-recovery/batch.',
    'test/sandbox/config-backup/saved.',
    'test/sandbox/consistency-check/checked.',
    'test/sandbox/cross-cluster-restore/offsite.',
    'test/sandbox/etcd-backup/backup.',
    'test/sandbox/faults/cluster-recovery.',
    'test/sandbox/faults/zone-evacuation.',
    'test/sandbox/matrix/upgraded.',
    'test/sandbox/namespace-restore/earlier-data.',
    'test/sandbox/namespace-restore/restored.',
    'test/sandbox/namespace-restore/untidy.',
    'test/sandbox/node-replacement/pods.',
    'test/sandbox/restore-test/',
    'test/sandbox/volume-rebind/go-back.',
  ],
} as const;

/** CI's shard never has these, because compiling their programs would double its time. */
const slowToBuild = ['test/sandbox/faults/operators.faults.test.ts'];

/** Batches that run at once. A third sandbox on two cores only causes timeouts. */
export const lanes = 2;
const shardSeconds = 600;
/** Long enough to pay for its set-up, and short enough to balance the shards. */
const batchSeconds = 420;
const unmeasuredSeconds = { unit: 1, workflow: 30, sandbox: 60, velero: 90, faults: 200 };

/** One Vitest process. Its files share their project's sandbox or Temporal server. */
export interface Batch {
  readonly project: Project;
  readonly files: string[];
  seconds: number;
}

export function getProject(file: string): Project {
  const suffix = file.split('.').at(-3) ?? '';
  if (Object.hasOwn(projects, suffix)) return suffix as Project;
  throw new Error(
    `${file} would never run. Name it *.PROJECT.test.ts, with one of ${Object.keys(projects).join(', ')}.`,
  );
}

export function getTier(file: string): Tier {
  const isIn = (prefixes: readonly string[]) => prefixes.some((prefix) => file.startsWith(prefix));
  if (getProject(file) === 'unit' || isIn(tierPrefixes.quick)) return 'quick';
  return isIn(tierPrefixes.integration) ? 'integration' : 'full';
}

/** Longest first. `durations` has the measured seconds by file. */
export function planBatches(files: readonly string[], durations: Readonly<Record<string, number>>): Batch[] {
  const batches: Batch[] = [];
  for (const [project, own] of groupBy(files.toSorted(), getProject)) {
    const { workers, setUpSeconds } = projects[project];
    let batch: Batch | undefined;
    for (const file of own) {
      const seconds = (durations[file] ?? unmeasuredSeconds[project]) / workers;
      if (batch === undefined || project === 'faults' || batch.seconds + seconds > batchSeconds) {
        batch = { project, files: [], seconds: setUpSeconds };
        batches.push(batch);
      }
      batch.files.push(file);
      batch.seconds += seconds;
    }
  }
  return batches.sort((left, right) => right.seconds - left.seconds);
}

export function sumSeconds(batches: readonly Batch[]): number {
  return batches.reduce((sum, { seconds }) => sum + seconds, 0);
}

/** Gives each batch to the shard that has the least work so far. */
export function planShards(
  batches: readonly Batch[],
  count: number = Math.ceil(sumSeconds(batches) / lanes / shardSeconds),
): Batch[][] {
  const shards = Array.from({ length: count }, (): Batch[] => []);
  for (const batch of batches)
    shards.reduce((least, shard) => (sumSeconds(shard) < sumSeconds(least) ? shard : least)).push(batch);
  return shards;
}

/** `choice` is `K/N`, or a seed: a whole number that selects one of the default shards. */
export function selectShard(batches: readonly Batch[], choice: string): { name: string; batches: Batch[] } {
  if (/^\d{1,9}$/.test(choice)) {
    const count = planShards(batches).length;
    const shard = selectShard(batches, `${(Number(choice) % count) + 1}/${count}`);
    return {
      ...shard,
      batches: shard.batches.filter(({ files }) => !files.some((file) => slowToBuild.includes(file))),
    };
  }
  const [index = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(choice)?.slice(1).map(Number) ?? [];
  if (index < 1 || index > count || count > batches.length)
    throw new Error(
      `--shard is ${JSON.stringify(choice)}. Use K/N with 1 <= K <= N <= ${batches.length}, or a whole number as a seed.`,
    );
  return { name: choice, batches: planShards(batches, count)[index - 1] ?? [] };
}
