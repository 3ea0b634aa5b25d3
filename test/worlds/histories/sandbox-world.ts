/** One PostgreSQL database in the sandbox, with Velero and a worker. */

import { setTimeout as sleep } from 'node:timers/promises';
import pLimit from 'p-limit';
import { expect } from 'vitest';
import { pauseUpdate, reportQuery } from '../../../contracts/recovery/messages.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { query } from '../../../sandbox/controllers/postgres/wire.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import type { Sandbox } from '../../../sandbox/sandbox.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { deployDatabase, snapshotVolume } from '../../../sandbox/seed/workloads.ts';
import * as crossCluster from '../../../workflows/scenarios/cross-cluster-restore/contract.ts';
import * as restore from '../../../workflows/scenarios/namespace-restore/contract.ts';
import * as rebind from '../../../workflows/scenarios/volume-rebind/contract.ts';
import { approveWhenAsked } from '../../matrix/approve.ts';
import type { restoreGround } from '../../sandbox/namespace-restore/restore-ground.ts';
import { progressUntil, resultOf } from '../recovery-in-namespace.ts';
import { listVolumesOf, loseNamespace } from '../restores/claim-volumes.ts';
import { deleteByForce } from '../restores/objects-deleted.ts';
import { takeBackup } from '../restores/restore-world.ts';
import { retainDeleted } from '../restores/retention-rules.ts';
import type { Recovery, Scenario, Tool, World } from './oracle.ts';

const pvc = 'data-db-0';
/** Restores into one cluster would wait for each other's lease. */
const oneAtATime = pLimit(1);
const toTags = (list) => Object.fromEntries((list ?? []).map(({ Key, Value }) => [Key, Value]));

export async function createSandboxWorld(
  sandbox: Sandbox,
  ground: ReturnType<typeof restoreGround>,
  namespace: string,
): Promise<World> {
  const { access, port } = ground;
  const { cloud } = access;
  const sql = (text: string, cluster = 'prod') =>
    query(podDatabase(sandbox.context, { cluster, namespace, name: 'db-0' }), text);
  let backups = 0;
  let isTerminating = false;

  async function install() {
    await deployDatabase(access, { namespace, snapshot: 'none', rows: 1 });
    await sql('CREATE TABLE writes (n integer PRIMARY KEY)');
  }

  async function findLiveVolume() {
    const bound = (await listVolumesOf(port, namespace)).find(({ status }) => status?.phase === 'Bound');
    return cloud.volume(bound.spec.csi.volumeHandle);
  }

  async function takeSnapshot(volumeId: string, tags: Record<string, string>) {
    const { SnapshotId: id } = await cloud.createSnapshot(volumeId, '', tags);
    return waitForSnapshot({ 'snapshot-id': id });
  }

  function waitForSnapshot(filter: Record<string, string>): Promise<string> {
    const find = async () => (await cloud.snapshots(filter)).find(({ State }) => State === 'completed')?.SnapshotId;
    return waitFor('the snapshot', find, { timeoutMs: 120_000, intervalMs: 300 });
  }

  async function snapshot(tool: Tool): Promise<string> {
    const { VolumeId: live, Tags } = await findLiveVolume();
    if (tool === 'csi') return snapshotVolume(access, namespace, pvc, live);
    if (tool === 'untagged') return takeSnapshot(live, {});
    if (tool === 'velero') {
      const name = `${namespace}-${++backups}`;
      expect((await takeBackup(port, name, [namespace], {}, 300)).phase).toBe('Completed');
      return waitForSnapshot({ 'tag:velero.io/backup': name });
    }
    const id = await takeSnapshot(live, toTags(Tags));
    const all = await cloud.volumes({ 'tag:kubernetes.io/created-for/pvc/namespace': namespace });
    for (const { VolumeId, State, Tags: tags } of all)
      if (VolumeId !== live && State === 'available') await takeSnapshot(VolumeId, toTags(tags));
    return id;
  }

  /** Approves, and follows the command that a refusal prints. */
  async function recover(scenario, given: object): Promise<Recovery> {
    const input = { cluster: 'prod', approval: 'automatic', ...given };
    const startedAt = Date.now();
    const handle = await ground.recoveries.start(scenario.workflowType, scenario.workflowId(input), input);
    await approveWhenAsked(handle, 400_000);
    if (isTerminating) {
      const isCreating = ({ id, state }) => id === 'create-volume' && state !== 'pending';
      await progressUntil(handle, 'the new volume', ({ steps }) => steps.some(isCreating));
      await handle.executeUpdate(pauseUpdate, { args: [{ actor: 'tester' }] });
      await progressUntil(handle, 'the pause', ({ standstill }) => standstill === 'paused');
      await handle.terminate();
      return { status: 'terminated', approval: '', dataAt: null };
    }
    const result = await resultOf(handle, 400_000);
    const advised = result.status === 'refused' ? /--input '(\{.*\})'/.exec(result.next)?.[1] : undefined;
    if (advised !== undefined && !('replaceVolumes' in given))
      return recover(scenario, { cluster: input.cluster, ...JSON.parse(advised) });
    const { plan } = await handle.query(reportQuery);
    const seconds = plan?.recoveryPoint.seconds ?? null;
    return {
      status: /^(recovered|nothing-to-do)$/.test(result.status) ? result.status : JSON.stringify(result),
      approval: plan?.approvalBecause ?? result.message ?? '',
      dataAt: seconds === null ? null : startedAt - seconds * 1000,
    };
  }

  const latest = { namespaces: [namespace], backup: 'latest' };
  await install();
  return {
    now: Date.now,
    getVolumeId: async () => (await findLiveVolume()).VolumeId,
    write: async (row, cluster) => void (await sql(`INSERT INTO writes VALUES (${row})`, cluster && 'dr')),
    read: async (cluster) => (await sql('SELECT n FROM writes ORDER BY n', cluster && 'dr')).map(([n]) => Number(n)),
    async snapshot(tool) {
      // `asOf` and Velero's times have whole seconds.
      await sleep(1_100);
      return snapshot(tool);
    },
    rollBack(by: Scenario, time) {
      const asOf = new Date(time).toISOString();
      return by === 'volume-rebind' ? recover(rebind, { namespace, pvc, asOf }) : recover(restore, { ...latest, asOf });
    },
    /** Its new volume fails, and the operator cancels. */
    async interruptRollback(time) {
      await access.front.failNextVolumesOf(await waitForSnapshot({ 'tag:velero.io/backup': `${namespace}-1` }), 3);
      const input = { cluster: 'prod', namespace, pvc, asOf: new Date(time).toISOString() };
      const handle = await ground.recoveries.start(rebind.workflowType, rebind.workflowId(input), input);
      await approveWhenAsked(handle, 400_000);
      await progressUntil(handle, 'the failed step', ({ standstill }) => standstill === 'needs-operator');
      await handle.cancel();
      expect(await resultOf(handle)).toMatchObject({ status: 'cancelled', left: [] });
    },
    /** Only for a rebind. It is paused first, so that it ends before it stops the pod. */
    async terminate(run) {
      const { id } = await access.front.delay({ action: 'CreateVolume' }, 10_000);
      isTerminating = true;
      await run().finally(() => access.front.removeFault(id));
      isTerminating = false;
    },
    async clone() {
      const copy = `${namespace}-copy`;
      const input = { ...latest, engine: 'velero', namespaceMapping: { [namespace]: copy } };
      expect(await recover(restore, input)).toMatchObject({ status: 'recovered' });
      await query(
        podDatabase(sandbox.context, { cluster: 'prod', namespace: copy, name: 'db-0' }),
        'INSERT INTO writes VALUES (-1)',
      );
      expect((await takeBackup(port, copy, [copy], {}, 300)).phase).toBe('Completed');
      await waitForSnapshot({ 'tag:velero.io/backup': copy, 'tag:kubernetes.io/created-for/pvc/namespace': namespace });
    },
    deleteClones: () => loseNamespace(port, `${namespace}-copy`),
    /** Needs a backup policy with the name of the namespace in both clusters. */
    move(to) {
      const [fromCluster, toCluster] = to === 'standby' ? ['prod', 'dr'] : ['dr', 'prod'];
      const clusters = { cluster: toCluster, fromCluster, toCluster };
      return oneAtATime(() => recover(crossCluster, { ...latest, ...clusters, move: true, policy: namespace }));
    },
    async survive(event, isBinned) {
      const deleteRule = isBinned ? await retainDeleted(sandbox, namespace, 'EBS_VOLUME') : undefined;
      return survive(event).finally(deleteRule);
    },
  };

  async function survive(event: Parameters<World['survive']>[0]) {
    if (event === 'restore-standby')
      return oneAtATime(() =>
        recover(crossCluster, { ...latest, cluster: 'dr', fromCluster: 'prod', toCluster: 'dr' }),
      );
    if (event === 'evacuate') {
      // An evacuation would fence a zone of the shared sandbox, so only this volume leaves its zone.
      const zone = (await findLiveVolume()).AvailabilityZone === 'us-east-1a' ? 'us-east-1b' : 'us-east-1a';
      return recover(rebind, { namespace, pvc, zone, force: true });
    }
    if (event === 'lose-volume' || event === 'lose-pvc') {
      const { metadata } = (await listVolumesOf(port, namespace)).find(({ status }) => status?.phase === 'Bound');
      await sandbox.break(event === 'lose-pvc' ? 'claim-deleted' : 'volume-deleted', { namespace, pvc });
      if (event === 'lose-pvc') await deleteByForce(access, resources.volumes, metadata);
      return recover(rebind, { namespace, pvc });
    }
    await loseNamespace(port, namespace);
    if (event === 'reinstall') await install();
    return recover(restore, latest);
  }
}
