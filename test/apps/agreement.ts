/** Compares what readiness and a dry run predict with the recovery that follows the disaster. */
import pMap from 'p-map';
import type { Sandbox } from '../../sandbox/sandbox.ts';
import { openCluster } from '../../sandbox/seed/cluster-access.ts';
import { withInventory } from '../worlds/own-inventory.ts';
import { cases, prepare } from './cases.ts';
import { listVolumes } from './data.ts';
import { type Ground, openGround } from './ground.ts';
import { makeUnique } from './installation.ts';
import type { Application } from './manifests.ts';
import { defineInstallation } from './trial.ts';

const together = { concurrency: 4 };

/** The cluster counts as EKS, so that readiness needs no etcd agents. */
export function openCriticalGround(sandbox: Sandbox, namespaces: readonly string[]) {
  const criticalNamespaces = namespaces.map((name) => ({ name, priority: 1 }));
  return openGround(
    withInventory(sandbox, makeUnique('critical'), (inventory) => {
      const { prod } = inventory.clusters;
      Object.assign(prod, {
        kind: 'eks',
        criticalNamespaces,
        controlPlane: undefined,
        schedules: undefined,
        consistencyChecks: undefined,
      });
      prod.buckets.etcd = undefined;
      prod.policies = { backups: prod.policies?.backups };
      return inventory;
    }),
  );
}

export async function readReadiness(ground: Ground) {
  const { code, stdout, stderr } = await ground.rekindle('readiness', '-c', 'prod', '-o', 'json');
  if (code === 1) throw new Error(stderr);
  return JSON.parse(stdout).clusters[0];
}

/** Adds `locate`, which turns a loss in seconds into the earliest and latest time that the data can have. */
async function withClock(read) {
  const [began, found, ended] = [Date.now(), await read(), Date.now()];
  return { ...found, locate: (seconds) => [began - (seconds + 2) * 1000, ended - (seconds - 2) * 1000] };
}

const overlap = ([from, to], [otherFrom, otherTo]) => from <= otherTo && otherFrom <= to;
const findSnapshot = ({ plan }) => /snap-\w+/.exec(plan?.recoveryPoint.basis)?.[0];

async function compareLoss(situation, readiness, prefersVolume: boolean) {
  const { ground, app, backup } = situation;
  const { namespace } = app;
  const [volume] = prefersVolume ? await listVolumes(app) : [];
  const command = volume
    ? ['pvc', volume.pvc, '-n', namespace, '--force']
    : ['namespace', namespace, '--namespace-mapping', `${namespace}=${namespace}-copy`];
  const dry = await ground.recover('recover', ...command, '-c', 'prod', '--dry-run');
  const { run, faults, locate } = await withClock(() => cases[volume ? 'volume' : 'deleted'].play(situation));
  const loss = readiness.applications.find(({ name }) => name === namespace)[volume ? 'volume' : 'namespace'];
  if (typeof loss !== 'number' || dry.status !== 'planned' || run.status !== 'recovered')
    return [`readiness: ${loss}; dry run: ${JSON.stringify(dry.result)}; ${run.status}: ${JSON.stringify(run.result)}`];

  const { source } = readiness.targets.find(({ name }) => name === namespace);
  // A forced rebind of a working primary is a rollback. After a loss its replica has newer data, as a retained volume does.
  const hasNewerData = volume?.primary !== undefined || run.plan.recoveryPoint.seconds === 0;
  const hasSameSource = volume
    ? findSnapshot(dry) === findSnapshot(run)
    : [source, dry.plan.summary, run.plan.summary].every((text) => text.includes(backup));
  if (!hasNewerData && !hasSameSource)
    faults.push(`the sources differ: ${source}; ${dry.plan.summary}; ${run.plan.summary}`);
  if (!hasNewerData && !overlap(readiness.locate(loss), locate(run.plan.recoveryPoint.seconds)))
    faults.push(
      `readiness predicted a loss of ${loss} s, but the recovery had ${JSON.stringify(run.plan.recoveryPoint)}`,
    );
  return faults;
}

/** Before its first backup, an application must be predicted as lost, and its recovery refused. */
async function compareUnprotected(ground: Ground, { namespace }, readiness) {
  const loss = readiness.applications.find(({ name }) => name === namespace).namespace;
  const { status } = await ground.recover('recover', 'namespace', namespace, '-c', 'prod');
  return loss === 'everything' && status === 'refused'
    ? []
    : [`without a backup, readiness said ${loss}, and the recovery was ${status}`];
}

/** Every second application loses a volume, and the others their namespace. Returns the disagreements of each. */
export async function findDisagreements(sandbox: Sandbox, applications: readonly Application[]) {
  const access = await openCluster(sandbox.context);
  const apps = applications.map((application) => defineInstallation(access, application));
  const ground = await openCriticalGround(
    sandbox,
    apps.map(({ namespace }) => namespace),
  );
  try {
    await pMap(apps, (app) => app.install(), together);
    const early = await compareUnprotected(ground, apps[0], await readReadiness(ground));
    const prepared = await pMap(apps, (app) => prepare(app, false), together);
    const readiness = await withClock(() => readReadiness(ground));
    const [first, ...others] = await pMap(
      prepared,
      (one, index) => compareLoss({ ...one, ground }, readiness, index % 2 === 0),
      together,
    );
    return [[...early, ...first], ...others];
  } finally {
    await Promise.all([ground.close(), ...apps.map((app) => app.remove())]);
  }
}
