/** A namespace full of ConfigMaps, its backup, and the ways to bring it back that are compared. */
import { randomUUID } from 'node:crypto';
import { type Kind, kinds } from '../../../activities/kubernetes/api/kinds.ts';
import type { PersistentVolume } from '../../../activities/kubernetes/api/objects.ts';
import type { KubernetesObject, KubernetesPort } from '../../../activities/kubernetes/api/port.ts';
import { connectKubernetes } from '../../../activities/kubernetes/client/client.ts';
import { reportQuery } from '../../../contracts/recovery/messages.ts';
import type { Report } from '../../../contracts/recovery/report.ts';
import { stopProcess } from '../../../sandbox/processes/detached-process.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { startVeleroServer, veleroPartName } from '../../../sandbox/velero/velero-part.ts';
import { openVelero, waitLocation } from '../../../sandbox/velero/velero-server.ts';
import { workflowId, workflowType } from '../../../workflows/scenarios/namespace-restore/contract.ts';
import { auditSince, isOurs, timeOf } from '../../worlds/audit-log.ts';
import { resultOf } from '../../worlds/recovery-in-namespace.ts';
import {
  configMapKind,
  openPort,
  restoreKind,
  takeBackup,
  veleroNamespace,
  webNamespace,
} from '../../worlds/restores/restore-world.ts';
import { seedBackup } from '../../worlds/restores/seeded-backup.ts';
import type { BenchGround } from '../bench-ground.ts';
import { type ProcessorTime, watchProcessorTime } from '../processor-time.ts';
import { renderProfile, timeProfile } from '../time-profile.ts';
import { prepareMixed, widgetKind } from './mixed.ts';

/** So many requests are under way while the API server's own rate is measured: more do not make it faster here. */
const requestsAtOnce = 64;
/** Velero's client limits, high enough not to count. */
const raisedLimits = ['--client-qps=5000', '--client-burst=5000'];

export interface EngineTime {
  /** Seconds from the request to the result, and of them those in which objects were created. */
  readonly whole: number;
  readonly applying: number;
  /** Seconds before the first creation. */
  readonly planning: number;
  /** Of `applying`, by the audit log: until the first ConfigMap was asked for, until the 200th, until the last, and afterwards. */
  readonly phases: readonly number[];
  readonly used: ProcessorTime;
  /** Calls to the API server, whatever they were for. */
  readonly calls: number;
}

export interface RestoreBench {
  /** Objects a second that the API server creates for a client that does nothing else. */
  readonly createRate: number;
  /** Seconds of a bare Velero Restore. */
  byVelero(limits: 'default' | 'raised'): Promise<number>;
  byRekindle(): Promise<EngineTime>;
  remove(): Promise<void>;
}

/** Velero takes the backup of at most `mostByVelero` objects; a larger one is written in its format. */
export async function openRestoreBench(
  ground: BenchGround,
  objects: number,
  mostByVelero: number,
  isMixed: boolean,
): Promise<RestoreBench> {
  const { sandbox } = ground;
  const { context } = sandbox;
  const port = openPort(sandbox);
  const namespace = `bench-${randomUUID().slice(0, 6)}`;
  const patience = { timeoutMs: 300_000 + objects * 60, intervalMs: 250 };
  const demandData = isMixed ? await prepareMixed(ground, port, namespace) : await webNamespace(port, namespace);
  const filled = isMixed ? [configMapKind, widgetKind] : [configMapKind];
  // The API server's rate needs a sample, also with `--by-velero 0`.
  const sample = Math.min(objects, Math.max(mostByVelero, 10_000));
  const createRate = await fill(sandbox.kubeconfigPath, namespace, sample, filled);
  if (objects > mostByVelero) {
    const maps = Array.from({ length: objects }, (_, index) => ({
      kind: configMapKind,
      object: mapOf(namespace, index),
    }));
    await seedBackup(sandbox, port, namespace, [
      { kind: kinds.namespace, object: { metadata: { name: namespace } } },
      ...maps,
    ]);
  } else await takeBackup(port, namespace, [namespace], {}, patience.timeoutMs / 1000);
  // Unknown: Velero still runs as the size before left it.
  let limits: 'default' | 'raised' | null = null;
  let restores = 0;

  const remove = async () => {
    await port.remove(kinds.namespace, { name: namespace });
    const gone = async () =>
      (await port.read(kinds.namespace, { name: namespace })) === null &&
      (await port.list<PersistentVolume>(kinds.volume)).every(({ spec }) => spec.claimRef?.namespace !== namespace);
    await waitFor(`the end of namespace ${namespace}`, gone, patience);
  };
  const demand = async () => {
    await demandData?.();
    const found = (await Promise.all(filled.map((one) => port.list(one, { namespace })))).flat().length;
    if (found < objects) throw new Error(`${found} of ${objects} objects are there`);
  };

  return {
    createRate,
    remove,
    async byVelero(wanted) {
      if (wanted !== limits) {
        await stopProcess(context, veleroPartName('prod'));
        await startVeleroServer(context, 'prod', { flags: wanted === 'raised' ? raisedLimits : [] });
        await waitLocation(await openVelero(context, 'prod'), 'Available');
        limits = wanted;
      }
      await remove();
      restores += 1;
      const name = `${namespace}-${restores}`;
      const began = performance.now();
      await restoreByVelero(port, name, namespace, patience);
      const elapsed = (performance.now() - began) / 1000;
      await demand();
      return elapsed;
    },
    async byRekindle() {
      await remove();
      const input = { cluster: 'prod', backup: namespace, namespaces: [namespace], approval: 'automatic' } as const;
      const [since, usedSince] = [Date.now(), watchProcessorTime(ground)];
      const handle = await ground.start(workflowType, workflowId(input), { ...input, engine: 'direct' });
      const result = await resultOf(handle, patience.timeoutMs);
      const whole = (Date.now() - since) / 1000;
      const used = usedSince();
      console.log(`  ${renderProfile(timeProfile(await handle.fetchHistory()), 12, 2)}`);
      if (result.status !== 'recovered') throw new Error(`the run ended ${JSON.stringify(result)}`);
      await demand();
      const { steps }: Report = await handle.query(reportQuery);
      const { startedAt = 0, endedAt = 0 } = steps.find(({ id }) => id === 'apply-objects') ?? {};
      const ours = auditSince(context, 'prod', since).filter(isOurs);
      const maps = ours
        .filter(({ verb, objectRef }) => verb === 'create' && objectRef?.resource === 'configmaps')
        .map(timeOf);
      const times = [startedAt, maps[0], maps[199], maps.at(-1), endedAt].map((time) => (time ?? Number.NaN) / 1000);
      return {
        whole,
        applying: ((endedAt ?? 0) - (startedAt ?? 0)) / 1000,
        planning: ((startedAt ?? 0) - since) / 1000,
        phases: times.slice(1).map((time, index) => time - (times[index] ?? Number.NaN)),
        calls: ours.length,
        used,
      };
    },
  };
}

/** The same client as that of a recovery, with nothing to read, prepare or judge. */
async function fill(kubeconfig: string, namespace: string, objects: number, of: readonly Kind[]): Promise<number> {
  const bulk = connectKubernetes({ prod: { context: 'prod', kubeconfig } }).bulk('prod');
  let next = 0;
  const lane = async () => {
    while (next < objects) {
      next += 1;
      await bulk.create(of[next % of.length] ?? configMapKind, mapOf(namespace, next));
    }
  };
  const began = performance.now();
  await Promise.all(Array.from({ length: requestsAtOnce }, lane));
  return objects / ((performance.now() - began) / 1000);
}

function mapOf(namespace: string, index: number): KubernetesObject {
  const name = `further-${String(index).padStart(6, '0')}`;
  return { metadata: { namespace, name }, data: { name, text: 'x'.repeat(200) } };
}

export async function restoreByVelero(port: KubernetesPort, name: string, backup: string, patience): Promise<void> {
  await port.create<KubernetesObject>(restoreKind, bareRestore(name, backup));
  await waitFor(`restore ${name}`, () => isCompleted(port, name), patience);
}

function bareRestore(name: string, backupName: string): KubernetesObject {
  const excludedResources = ['pods', 'replicasets.apps', 'endpoints', 'endpointslices.discovery.k8s.io'];
  return { metadata: { namespace: veleroNamespace, name }, spec: { backupName, restorePVs: true, excludedResources } };
}

async function isCompleted(port: KubernetesPort, name: string): Promise<boolean> {
  const seen = await port.read<KubernetesObject>(restoreKind, { namespace: veleroNamespace, name });
  return (seen?.status as { phase?: string } | undefined)?.phase === 'Completed';
}
