/** The real worker of an earlier release is killed in a recovery, and a worker of this release finishes or cancels it. */

import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { isDeepStrictEqual, promisify } from 'node:util';
import type { Slug } from '../../contracts/catalogue.ts';
import { getHistoryMarker, replacesVolumes } from '../../contracts/migration.ts';
import { pauseUpdate, reportQuery, resumeUpdate } from '../../contracts/recovery/messages.ts';
import type { Sandbox } from '../../sandbox/sandbox.ts';
import { openCluster } from '../../sandbox/seed/cluster-access.ts';
import { repository } from '../../worker/workflow-bundle.ts';
import { listScheduledActivities } from '../replay/release-histories.ts';
import { plainHistory } from '../worlds/decoded-histories.ts';
import { withInventory } from '../worlds/own-inventory.ts';
import { awaitsApproval, progressAtRest, type StartedRecovery } from '../worlds/recovery-in-namespace.ts';
import { approveWhenAsked } from './approve.ts';
import { type CaseOutcome, within } from './lane.ts';
import { type CaseFilter, kept, type MatrixCase } from './matrix-case.ts';
import type { Ground, ScenarioMatrix } from './scenario-matrix.ts';
import { openNamespace } from './temporal-namespace.ts';
import { earlierReleases, ensureRelease, pruneInventory } from './worker/earlier-release.ts';
import { startWorkerProcess, type WorkerProcess } from './worker/worker-process.ts';

export interface Upgrade extends Pick<MatrixCase, 'matrix' | 'situation' | 'activity'> {
  readonly release: string;
  readonly hasKeys: boolean;
}

/** What `--point` calls these cases. */
export const upgraded = 'upgraded';
/** In place of an activity: the run waits for approval. */
const approval = 'approval';

/** Of later releases, only the workflows that replace volumes are migrated. */
const migratedReleases = ['8235c086', '00a51bd0'];

/** Only a run that continues another calls it, so the first worker of this release is killed there. */
export const struckInUpgrade = 'readVolumeSets';

type Points = Partial<Record<Slug, Record<string, readonly string[]>>>;

/** By situation: the activities after whose effect the worker is killed. A situation that expects a cancel gets it during the upgrade. */
const since010: Points = {
  'volume-rebind': {
    'with-database': [
      ...[approval, 'findSnapshots', 'saveDefinitions', 'retainVolume', 'createVolumeFromSnapshot'],
      ...['holdWorkload', 'swapPersistentVolume', 'releaseWorkload'],
    ],
    'claim-deleted': ['recreateClaim'],
    ceph: ['recreateClaim'],
    'cancelled-late': ['createVolumeFromSnapshot', 'holdWorkload', 'swapPersistentVolume'],
  },
  'cluster-recovery': { 'volume-deleted': [approval, 'holdWorkload'], cancelled: ['holdWorkload'] },
  'node-replacement': {
    'node-dead': [approval, 'holdGroups', 'raiseCapacity', 'fenceNodes', 'retireMachines'],
    'node-drained': ['drainNodes'],
    'cancelled-early': ['raiseCapacity'],
  },
  'namespace-restore': {
    'namespace-gone': [approval, 'holdWebhooks', 'applyObjects'],
    'by-velero': ['createRestore'],
    immutable: ['removeReplaced'],
    'cancelled-directly': ['applyObjects'],
  },
  'cross-cluster-restore': {
    lost: [approval, 'createRestore'],
    moved: ['ensureReadOnlyLocation', 'swapPersistentVolume'],
    'moved-cancelled': ['createVolumeFromSnapshot'],
  },
};
const since020: Points = {
  'volume-rebind': {
    member: ['holdWorkload'],
    'member-cancelled': ['holdWorkload'],
    'volume-binned': ['restoreBinnedVolume'],
  },
  'namespace-restore': { gitops: ['pauseReconcilers'], 'retained-volume': ['reserveVolumes'] },
  'zone-evacuation': {
    'zone-down': [approval, 'fenceZone', 'snapshotZoneVolumes', 'moveZoneVolumes'],
    'zone-cancelled': ['fenceZone'],
  },
};
const since030: Points = {
  'volume-rebind': { 'two-volumes': ['swapPersistentVolume'] },
  'namespace-restore': {
    'two-volumes': ['recreateClaim', 'applyObjects'],
    'two-volumes-cancelled': ['recreateClaim', 'applyObjects'],
  },
  'zone-evacuation': { 'two-volumes': ['holdZoneVolumes', 'createVolumeFromSnapshot'] },
};

/** Its runs replay without a migration, except for cluster recoveries. */
const release040 = '1729865c';
const in040: Points = {
  'cluster-recovery': { batch: [approval, 'bindVolumeSets'] },
  'volume-rebind': { 'with-database': [approval, 'bindVolumeSets'], 'cancelled-late': ['bindVolumeSets'] },
  'namespace-restore': { 'two-volumes': ['bindVolumeSets', 'applyObjects'] },
  'node-replacement': { 'node-dead': [approval, 'fenceNodes'], 'node-drained': ['drainNodes'] },
  'zone-evacuation': { 'zone-down': ['fenceZone'] },
};

/** Drills are left to the recorded histories: earlier releases cannot be pointed at the sandbox's metadata endpoint. */
export function listUpgrades(matrices: readonly ScenarioMatrix[], filter: CaseFilter): Upgrade[] {
  if (!kept(filter.point, upgraded)) return [];
  const list = (points: Points, releases: readonly string[]) =>
    Object.entries(points)
      .flatMap(([slug, situations]) =>
        Object.entries(situations).flatMap(([situation, activities]) => {
          const matrix = matrices.find((one) => one.slug === slug && situation in one.situations);
          return matrix === undefined ? [] : activities.map((activity) => ({ matrix, situation, activity }));
        }),
      )
      // Without codec keys a run has no checkpoint, so each point is tested that way with some of the releases.
      // Recreating an object needs the keys, to save its previous definition.
      .flatMap((point, row) =>
        releases.map((release, column) => ({
          ...point,
          release,
          hasKeys: point.situation === 'immutable' || (row + column) % 2 === 1,
        })),
      );
  return [
    ...list(since010, earlierReleases),
    ...list(since020, earlierReleases.slice(1)),
    ...list(since030, earlierReleases.slice(2)),
    ...list(in040, [release040]),
  ].filter(
    ({ matrix, situation, activity }) =>
      kept(filter.scenario, matrix.slug) && kept(filter.situation, situation) && kept(filter.activity, activity),
  );
}

export function describeUpgrade({ matrix, situation, activity, release, hasKeys }: Upgrade): string {
  return `${matrix.slug}: ${situation}: upgraded from ${release} at ${activity}${hasKeys ? '' : ', without codec keys'}`;
}

export async function runUpgrade(sandbox: Sandbox, upgrade: Upgrade, patienceMs: number): Promise<CaseOutcome> {
  const checkout = await ensureRelease(upgrade.release);
  const began = Date.now();
  const name = `matrix-${randomUUID().slice(0, 8)}`;
  const { env } = withInventory(sandbox, name, ({ codec: _fromEnvironment, ...rest }) =>
    pruneInventory(rest, checkout),
  );
  const variables = { REKINDLE_CONFIG: env.REKINDLE_CONFIG, ...(!upgrade.hasKeys && { REKINDLE_CODEC_KEYS: '' }) };
  const temporal = await openNamespace(sandbox, name, variables);
  const ground = { sandbox, temporal, access: await openCluster(sandbox.context) };
  const problems = await recover(ground, upgrade, { name, checkout, patienceMs })
    .catch((error: Error) => [`${error}`, ...(error.cause ? [`${error.cause}`] : [])])
    .finally(temporal.close);
  return { title: describeUpgrade(upgrade), problems, seconds: (Date.now() - began) / 1000, secondsAfterDeath: null };
}

async function recover(ground: Ground, { matrix, activity, ...upgrade }: Upgrade, { name, checkout, patienceMs }) {
  const { sandbox, temporal } = ground;
  const situation = matrix.situations[upgrade.situation];
  const workflowId = situation.workflowId(name);
  const isMigrated =
    migratedReleases.includes(upgrade.release) ||
    matrix.slug === 'cluster-recovery' ||
    (upgrade.release !== release040 && getHistoryMarker(matrix.workflowType) !== 'history-version-3');
  const struck = matrix.slug === 'cluster-recovery' && activity !== approval ? 'volume-rebind/*' : workflowId;
  const startWorker = (diesIn: string, from = repository): Promise<WorkerProcess> => {
    const marker = join(sandbox.dir, `${name}-${diesIn}.died`);
    const order = { workflowId: struck, activity: diesIn, point: 'effect', call: 1, marker, cancelIn: null } as const;
    return startWorkerProcess(temporal.env, join(sandbox.dir, 'logs', `${name}.log`), order, undefined, from);
  };
  let worker = await startWorker(activity, checkout);
  const world = await situation.prepare(ground, name, { isUpgraded: true }).catch(async (error) => {
    await worker.kill();
    throw error;
  });
  const request = { requestedBy: 'requester', reason: 'upgrade test' };
  const handle = await temporal.client.workflow.start(matrix.workflowType, {
    workflowId,
    taskQueue: temporal.settings.inventory.temporal.taskQueue,
    args: [{ ...world.input, ...request, ...(activity === approval && { approval: 'required' }) }],
  });
  // One call of the SDK, as in a program that has been watching since before the upgrade.
  const result = handle.result();
  result.catch(() => {});
  const problems: string[] = [];
  const check = (what: string, found: unknown, expected: unknown) => {
    if (!isDeepStrictEqual(found, expected))
      problems.push(`${what}: got ${JSON.stringify(found)}, expected ${JSON.stringify(expected)}`);
  };
  try {
    if (activity === approval) {
      await progressAtRest(handle, 'the plan', awaitsApproval, patienceMs);
      for (const update of [pauseUpdate, resumeUpdate])
        await handle.executeUpdate(update, { args: [{ actor: 'sre' }] });
      await worker.kill();
      // The first migration is killed while it plans again.
      if (isMigrated) worker = await startWorker('planRecovery');
    } else {
      let hasDied = false;
      void worker.ended.then(() => {
        hasDied = true;
      });
      // Without codec keys a backup is unsigned, which needs approval.
      approveWhenAsked(handle, patienceMs, () => hasDied).catch(() => {});
    }
    const death = await within(patienceMs, 'the death of the worker', Promise.race([worker.ended, result]));
    if (death !== 'SIGKILL') return [`no worker was killed: ${JSON.stringify(death)}\n${worker.logTail()}`];
    const before = await countCalls(ground, handle, activity);
    if (situation.cancelledIn !== undefined) await handle.cancel();
    if (isMigrated && upgrade.situation === 'two-volumes') {
      worker = await startWorker(struckInUpgrade);
      check('the end of the first new worker', await within(patienceMs, 'the conversion', worker.ended), 'SIGKILL');
    }
    worker = await startWorker('none');
    if (activity === approval) {
      check('runs left to migrate', await migrate(temporal.env), []);
      await approveWhenAsked(handle, patienceMs);
    }
    await progressAtRest(handle, 'the end', ({ phase }) => phase === 'done', patienceMs);
    problems.push(...(await world.problems(await result, handle.firstExecutionRunId)));
    // The run is closed, so the worker replays the migrated history for this query.
    const { requestedBy, reason, timeline } = await handle.query(reportQuery);
    check('the request', { requestedBy, reason }, request);
    check('migrations', timeline.filter(({ what }) => what.startsWith('Migrated')).length, isMigrated ? 1 : 0);
    check('earlier entries', timeline.filter(({ actor }) => actor === 'sre').length, activity === approval ? 2 : 0);
    // A converted run cancels the activity that was running, and repeats it.
    if (!calledAgainByPlan.includes(activity) && !replacesVolumes(matrix.workflowType))
      check(`calls of ${activity}`, await countCalls(ground, handle, activity), before);
    return problems;
  } finally {
    await handle.terminate('the case is over').catch(() => {});
    await result.catch(() => {});
    await world.remove().finally(worker.kill);
  }
}

const calledAgainByPlan = ['releaseWorkload', 'fenceNodes', 'fenceZone', 'applyObjects'];

async function countCalls({ sandbox }: Ground, handle: StartedRecovery, activity: string): Promise<number> {
  const run = { workflowId: handle.workflowId, history: await plainHistory(sandbox.env, handle) };
  return listScheduledActivities(run).filter(({ activityType }) => activityType === activity).length;
}

async function migrate(env: Readonly<Record<string, string>>): Promise<unknown> {
  const args = [join(repository, 'bin', 'rekindle.js'), 'migrate', '-o', 'json'];
  const { stdout } = await promisify(execFile)(process.execPath, args, { env: { ...process.env, ...env } });
  return JSON.parse(stdout).filter(({ status }) => status !== 'migrated');
}
