/** The disasters. Each causes its loss, runs the documented command, and returns the run with the faults that the oracle finds. */

import { setTimeout as sleep } from 'node:timers/promises';
import { resources } from '../../sandbox/controllers/kubernetes/resource.ts';
import { deleteVolumeBehind } from '../../sandbox/faults/volume-deleted.ts';
import { waitFor } from '../../sandbox/processes/wait-for.ts';
import { removeNamespace } from '../../sandbox/seed/remove-namespace.ts';
import { listLeftovers } from '../worlds/restore-test-world.ts';
import { linkDataDirectories, listVolumes, readFile, writeData } from './data.ts';
import type { Ground } from './ground.ts';
import { type Installation, patience } from './installation.ts';
import { getAddedName } from './manifests.ts';
import { captureObjects, compareElsewhere, compareInactive, findFaults, findOutsideAccess } from './oracle.ts';

/** Writes, takes a backup, and writes again. */
export async function prepare(app: Installation, wide: boolean) {
  const saved = { ...(await captureObjects(app)), version: app.version, data: await writeData(app, 'saved') };
  const backup = await app.backUp(wide);
  // Velero and Redis report whole seconds.
  await sleep(2000);
  const moment = new Date().toISOString();
  const newer = { ...saved, data: await writeData(app, 'newer') };
  return { app, backup, moment, saved, newer };
}

export type Prepared = Awaited<ReturnType<typeof prepare>>;
type Situation = Prepared & { readonly ground: Ground };

export async function judge(app: Installation, expected, compare?) {
  const history = await app.deployer.checkHistory(expected.version).catch(({ message }) => [message]);
  return [...(await findFaults(app, expected, compare)), ...history];
}

export function recoverNamespace({ ground, app }: Situation, ...flags: string[]) {
  return ground.recover('recover', 'namespace', app.namespace, '-c', 'prod', ...flags);
}

/** A volume that survives the loss keeps its newer data. */
export async function lose({ app, saved, newer }: Prepared, destroy: () => Promise<unknown>) {
  const volumes = await listVolumes(app);
  await destroy();
  const hasSettled = async () => {
    const pods = (await app.list(resources.pods)).filter(({ status }) => status.phase !== 'Succeeded');
    const pvcs = (await app.list(resources.claims)).filter(({ metadata }) => !metadata.deletionTimestamp);
    const pvs = (await app.list(resources.volumes)).filter(({ spec }) => spec.claimRef?.namespace === app.namespace);
    const stays = ({ spec, status }) =>
      pvcs.some(({ metadata }) => metadata.uid === spec.claimRef.uid) ||
      (spec.persistentVolumeReclaimPolicy === 'Retain' && status.phase === 'Released');
    return pods.length === 0 && pvs.every(stays);
  };
  await waitFor('the end of the pods and their volumes', hasSettled, patience);
  const data = { ...saved.data };
  for (const { pvc, bound } of volumes) if (await app.access.cloud.volume(bound.handle)) data[pvc] = newer.data[pvc];
  return { ...saved, data };
}

async function deleteNamespace(situation: Situation) {
  const { ground, app } = situation;
  const expected = await lose(situation, () => ground.sandbox.break('namespace-deleted', { namespace: app.namespace }));
  return { run: await recoverNamespace(situation), faults: await judge(app, expected) };
}

async function uninstall(situation: Situation) {
  const expected = await lose(situation, () => situation.app.deployer.uninstall());
  return { run: await recoverNamespace(situation), faults: await judge(situation.app, expected) };
}

async function loseVolume({ ground, app, saved, newer }: Situation) {
  const [{ pvc, bound, primary }] = await listVolumes(app);
  await deleteVolumeBehind(app.access, bound);
  const run = await ground.recover('recover', 'pvc', pvc, '-n', app.namespace, '-c', 'prod');
  // With a replica, nothing may be lost.
  const faults = await judge(app, primary ? newer : { ...newer, data: { ...newer.data, [pvc]: saved.data[pvc] } });
  if (primary && !run.asked) faults.push('the primary was replaced without approval');
  return { run, faults };
}

async function rollBack(situation: Situation) {
  const { app, moment, saved } = situation;
  await app.deploy();
  const run = await recoverNamespace(situation, '--as-of', moment, '--existing', 'update');
  const faults = await judge(app, saved);
  const added = { name: getAddedName(app.version), namespace: app.namespace };
  if (!JSON.stringify(run.result).includes(added.name)) faults.push(`the result does not name ConfigMap ${added.name}`);
  if (!(await app.access.api.find(resources.configMaps, added))) faults.push(`ConfigMap ${added.name} was deleted`);
  return { run, faults };
}

/** A second instance need not have custom resources, whose controllers would act on them, nor anything outside its namespace. */
function expectSecondInstance({ app, saved }: Situation, { namespace }: Installation) {
  const isBuiltIn = ({ apiVersion }) => /^[^.]+$|^(rbac\.authorization|networking)\.k8s\.io/.test(apiVersion);
  const objects = saved.objects
    .filter(({ address }) => address.namespace === app.namespace && isBuiltIn(address.type))
    .map(({ address, body }) => {
      const subjects = body.subjects?.map((one) => (one.namespace === app.namespace ? { ...one, namespace } : one));
      return { address: { ...address, namespace }, body: { ...body, subjects } };
    });
  return { ...saved, objects };
}

async function copyNamespace(situation: Situation) {
  const { app, newer } = situation;
  const copy = app.at({ namespace: `${app.namespace}-copy` });
  try {
    const run = await recoverNamespace(situation, '--namespace-mapping', `${app.namespace}=${copy.namespace}`);
    const faults = await findFaults(copy, expectSecondInstance(situation, copy), compareInactive);
    return { run, faults: [...faults, ...(await findOutsideAccess(copy)), ...(await judge(app, newer))] };
  } finally {
    await removeNamespace(copy.access, copy.namespace);
  }
}

async function failOver(situation: Situation) {
  const { ground, app, saved, newer } = situation;
  const standby = app.at({ access: ground.dr });
  const command = [
    'start',
    'cross-cluster-restore',
    '--from-cluster',
    'prod',
    '--to-cluster',
    'dr',
    '-n',
    app.namespace,
    '--wait',
  ];
  try {
    const restore = await ground.recover(...command);
    const early = await findFaults(standby, expectSecondInstance(situation, standby), compareInactive);
    if (restore.status !== 'recovered' || early.length > 0) return { run: restore, faults: early };
    const promotion = await ground.recover(...command, '--promote');
    const run = promotion.result.reason === 'nothing-to-promote' ? restore : promotion;
    const faults = [...(await judge(standby, saved, compareElsewhere)), ...(await judge(app, newer))];
    if (faults.length === 0) {
      await standby.deploy();
      await standby.backUp(false);
    }
    return { run, faults };
  } finally {
    await standby.remove();
  }
}

async function drill({ ground, app, saved, newer }: Situation) {
  const restored = app.at({ access: ground.dr });
  const running = ground.recover(
    'start',
    'recovery-drill',
    '-c',
    'prod',
    '--drill-cluster',
    'dr',
    '-n',
    app.namespace,
    '--wait',
  );
  // The drill deletes what it has restored, so its volumes are read meanwhile.
  const unseen = new Set(Object.keys(saved.data));
  while ((await Promise.race([running, sleep(500)])) === undefined)
    for (const volume of unseen.size > 0 ? await listVolumes(restored) : [])
      if (readFile(volume) === saved.data[volume.pvc]?.file) unseen.delete(volume.pvc);
  const faults = [...unseen].map((pvc) => `the drill never had the data of PVC ${pvc}`);
  if (await ground.dr.api.find(resources.namespaces, { name: app.namespace }))
    faults.push('the drill left its namespace');
  return {
    run: await running,
    faults: [...faults, ...(await findOutsideAccess(restored)), ...(await judge(app, newer))],
  };
}

/** Every volume must pass, each database by starting. */
async function testRestore({ ground, app, newer }: Situation) {
  await linkDataDirectories(app);
  const run = await ground.recover('test-restore', '-c', 'prod', '-n', app.namespace);
  const faults = (await listVolumes(app)).flatMap(({ pvc, engine }) => {
    const check = run.report?.evidence.find(({ target }) => target === `PVC ${app.namespace}/${pvc}`);
    if (check === undefined) return `PVC ${pvc} was not tested`;
    return engine && check.detail.startsWith('read ') ? `the database on PVC ${pvc} was not started` : [];
  });
  const left = await listLeftovers(ground.prod, run.report?.recoveryId ?? '');
  return { run, faults: [...faults, ...left, ...(await judge(app, newer))] };
}

const onStandby = (play) => (situation: Situation) => situation.ground.useStandby(() => play(situation));

/** `wide` cases have a backup with the release's cluster-scoped objects. The others have one of the namespace alone. */
export const cases = {
  'restore-test': { play: testRestore, wide: false, needsVolume: true },
  deleted: { play: deleteNamespace, wide: false },
  volume: { play: loseVolume, wide: false, needsVolume: true },
  uninstalled: { play: uninstall, wide: true },
  rollback: { play: rollBack, wide: true },
  copy: { play: copyNamespace, wide: true },
  failover: { play: onStandby(failOver), wide: true },
  drill: { play: onStandby(drill), wide: true },
};

export type CaseName = keyof typeof cases;
