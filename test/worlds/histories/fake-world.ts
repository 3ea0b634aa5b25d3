/**
 * The product's planners, steps and activities on clusters and an EC2 in memory. The parts of Kubernetes' volume
 * controllers and of Velero's AWS plugin are played here. The caller fakes `Date`.
 */

import { randomUUID } from 'node:crypto';
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { expect, vi } from 'vitest';
import { createEc2Activities } from '../../../activities/aws/ec2/activities.ts';
import { createRecycleBinActivities } from '../../../activities/aws/recycle-bin/activities.ts';
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { createClaimActivities } from '../../../activities/kubernetes/volumes/activities.ts';
import { unfenceZone } from '../../../activities/kubernetes/zones/fence.ts';
import { readZoneVolumes, snapshotZoneVolumes } from '../../../activities/kubernetes/zones/snapshots.ts';
import { summarizeZone } from '../../../activities/kubernetes/zones/survey.ts';
import { ZoneState } from '../../../activities/kubernetes/zones/zone-state.ts';
import { createLeftoverActivities } from '../../../activities/leftovers/activities.ts';
import { createRestoreActivities } from '../../../activities/restore/activities.ts';
import { resourceOf } from '../../../activities/restore/core/live-kinds.ts';
import { createBackupStoreActivities } from '../../../activities/restore/cross-cluster/activities.ts';
import { createS3Activities } from '../../../activities/storage/reports/activities.ts';
import { createUndoActivities } from '../../../activities/undo/activities.ts';
import { veleroKinds } from '../../../activities/velero/api/objects.ts';
import { createBackupActivities } from '../../../activities/velero/backup/activities.ts';
import { readBackupInventory } from '../../../activities/velero/backup/backup-inventory.ts';
import { createVolumeSetActivities } from '../../../activities/volume-sets/activities.ts';
import { formatTime } from '../../../lib/text.ts';
import { buildScenarioPlan } from '../../../workflows/engine/build-plan.ts';
import { withDryRun } from '../../../workflows/engine/create-plan.ts';
import { withOutline } from '../../../workflows/engine/outline.ts';
import { readOnlyContext } from '../../../workflows/engine/scenario.ts';
import { scenario as cleanup } from '../../../workflows/scenarios/cleanup/workflow.ts';
import { scenario as crossCluster } from '../../../workflows/scenarios/cross-cluster-restore/workflow.ts';
import { assess as assessRestore } from '../../../workflows/scenarios/namespace-restore/assess.ts';
import { listSnapshotUndeleteSteps } from '../../../workflows/scenarios/namespace-restore/claim-data/recycle-bin.ts';
import { listClaimDataSteps } from '../../../workflows/scenarios/namespace-restore/claim-data/steps.ts';
import { decide as decideRestore } from '../../../workflows/scenarios/namespace-restore/decide.ts';
import { scenario as restoreScenario } from '../../../workflows/scenarios/namespace-restore/workflow.ts';
import { scenario as undo } from '../../../workflows/scenarios/undo/workflow.ts';
import { scenario as rebind, scenario as rebindScenario } from '../../../workflows/scenarios/volume-rebind/workflow.ts';
import { assess as assessZone } from '../../../workflows/scenarios/zone-evacuation/assess.ts';
import { decide as decideZone } from '../../../workflows/scenarios/zone-evacuation/decide.ts';
import { dryRunVolumes } from '../../../workflows/scenarios/zone-evacuation/guard-steps.ts';
import { scenario as evacuation } from '../../../workflows/scenarios/zone-evacuation/workflow.ts';
import { listRestorePoints } from '../../../workflows/shared/restore-points/list-restore-points.ts';
import { listMarkSteps } from '../../../workflows/shared/volumes/mark-copies.ts';
import { listReplacementChecks } from '../../../workflows/shared/volumes/replaced.ts';
import { FakeEc2Region } from '../../adapters/fake-ec2.ts';
import { FakeKubernetes } from '../../adapters/fake-kubernetes.ts';
import { withActivities } from '../../adapters/workflow-context.ts';
import { health } from '../../unit/workflows/scenarios/cluster-backup/facts.ts';
import { SavedBackup } from '../restores/saved-backup.ts';
import { tarballOf } from '../restores/tarball.ts';
import { runSettings } from '../run-settings.ts';
import { FakeDestination } from './fake-destination.ts';
import type { Recovery, Scenario, Tool, World } from './oracle.ts';

const restore = { assess: assessRestore, decide: decideRestore, scenario: restoreScenario };
const settings = { ...runSettings, hasOffsiteCopies: true };
const namespace = 'shop';
const pvc = { namespace, name: 'data-db-0' };
const wal = { namespace, name: 'wal-db-0' };
/** Scaled down, so that only its templates show which PVCs belong together. */
const statefulSet = {
  ...{ apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { namespace, name: 'db' } },
  spec: {
    ...{ replicas: 0, selector: { matchLabels: { app: 'db' } } },
    template: { metadata: { labels: { app: 'db' } }, spec: { containers: [{ name: 'db', image: 'db' }] } },
    volumeClaimTemplates: ['data', 'wal'].map((name) => ({
      metadata: { name },
      spec: { accessModes: ['ReadWriteOnce'], storageClassName: '', resources: { requests: { storage: '1Gi' } } },
    })),
  },
};
const zoneLabel = 'topology.kubernetes.io/zone';
const driver = 'ebs.csi.aws.com';
const dlmTags = { 'aws:dlm:lifecycle-policy-id': 'policy-01' };
const veleroStore = { region: settings.region, bucket: settings.artefactBucket, prefix: 'velero' };
const account = { accountId: '111122223333', region: settings.region };
const standby = { source: account, target: account, mapping: new Map(), storageClasses: {}, eks: null };
/** The steps that restore objects, or wait for a Velero server. */
const objectSteps = /^(location|sync|restore|modifiers|apply|judge|compare)/;
const iso = (ms = Date.now()) => new Date(ms).toISOString();
const kubernetesTime = () => iso().replace(/\.\d+/, '');
const tick = () => vi.setSystemTime(Date.now() + 600_000);

export class FakeWorld implements World {
  readonly ec2 = new FakeEc2Region();
  readonly clusters = { prod: new FakeKubernetes(), standby: new FakeKubernetes(), remote: new FakeKubernetes() };
  readonly destination = new FakeDestination(this.clusters.prod);
  /** Files that every later backup has too, by path. */
  readonly #otherFiles = new Map();
  /** How the cluster `remote` reaches the backups. */
  #remoteAccess = 'offsite';
  /** By volume or snapshot ID. */
  readonly #rows = new Map<string, readonly number[]>();
  readonly #backups = new Map<string, { saved: { claim; volume; snapshotId: string }[]; tarball: Buffer }>();
  /** The snapshots that were taken together, by the ID of the first PVC's. */
  readonly #rounds = new Map<string, { ids: string[]; backup: string | false }>();
  readonly #pvcs;
  /** Volume IDs by PV name. */
  readonly #clones = new Map<string, string>();
  readonly #bin = new Map();
  /** Runs in each recovery, before the PVC changes its volume. */
  beforeSwap = null;
  hasSourceBucket = true;
  #ending = 'recovered';
  #isTerminating = false;
  #omitsLineage = false;
  readonly #activities;
  readonly #store = new SavedBackup();
  /** The time between the start of a backup and its first snapshot, and between the snapshots of a round. */
  lagMs = 0;
  /** Velero takes its snapshots through the CSI driver, so no tag names their backup. */
  usesCsiPlugin = false;
  /** Replace the world's own activities, which each gets as its second argument. */
  overrides = {};
  /** The stored reports of the recoveries, oldest first. */
  readonly reports = [];

  /** Replaces the execution of a recovery's steps. */
  execute = null;
  /** Added to the context of each recovery. */
  context = {};
  /** The names of the activities that were called. */
  readonly calls: string[] = [];
  /** `BackupContents/nightly-0` */
  readonly downloads: string[] = [];

  /** `hasWal`: the database writes each row to two PVCs. `members`: the number of pods, each with all rows. */
  static async create({ hasWal = false, members = 1 } = {}) {
    const others = Array.from({ length: members - 1 }, (_, index) => ({ namespace, name: `data-db-${index + 1}` }));
    const world = new FakeWorld(hasWal ? [pvc, wal, ...others] : [pvc, ...others]);
    await world.install();
    return world;
  }

  private constructor(pvcs) {
    this.#pvcs = pvcs;
    for (const cluster of Object.values(this.clusters)) {
      // Discovery lists only the kinds that have an object.
      for (const kind of [kinds.claim, kinds.volume, kinds.namespace, kinds.pod])
        cluster.add(kind, { metadata: { name: 'other', ...(kind.namespaced && { namespace: 'other' }) }, spec: {} });
      if (pvcs.length > 1) cluster.add(kinds.statefulSet, statefulSet);
      for (const zone of this.ec2.zones) {
        const status = { conditions: [{ type: 'Ready', status: 'True' }] };
        cluster.add(kinds.node, { metadata: { name: zone, labels: { [zoneLabel]: zone } }, spec: {}, status });
      }
    }
    this.#activities = this.#createActivities();
  }

  now = () => Date.now();
  getVolumeId = () => this.#volumeId();
  listVolumeIds = () => Promise.all(this.#pvcs.map((one) => this.#volumeId('prod', one)));
  hasVolume = (id: string) => this.ec2.volumes.has(id);
  getRows = (id: string) => this.#rows.get(id) ?? [];

  async write(row: number, cluster: 'prod' | 'standby' = 'prod') {
    tick();
    const rows = [...(await this.read(cluster)), row];
    for (const one of this.#pvcs) this.#rows.set(await this.#volumeId(cluster, one), rows);
  }

  async read(cluster: 'prod' | 'standby' = 'prod') {
    const ids = await Promise.all(this.#pvcs.map((one) => this.#volumeId(cluster, one)));
    const [rows, ...others] = ids.map((id) => this.#rows.get(id) ?? []);
    for (const other of others) expect(other, 'the PVCs of the pod have different rows').toEqual(rows);
    return rows;
  }

  async snapshot(tool: Tool, source = 'prod', pvcs = this.#pvcs) {
    tick();
    const backup = `nightly-${this.#backups.size}`;
    const bound = await Promise.all(pvcs.map((one) => this.#bound(source, one)));
    const startedAt = kubernetesTime();
    const saved = bound.map(({ claim, volume }) => {
      vi.setSystemTime(Date.now() + this.lagMs);
      const live = this.ec2.volumes.get(volume.spec.csi.volumeHandle);
      const tags = {
        dlm: { ...live.tags, ...dlmTags },
        csi: {
          ...this.#provisionerTags(claim.metadata, volume.metadata.name),
          CSIVolumeSnapshotName: `snapshot-${randomUUID()}`,
        },
        untagged: {},
        velero: { ...live.tags, 'velero.io/backup': backup, 'velero.io/pv': volume.metadata.name },
      }[tool === 'velero' && this.usesCsiPlugin ? 'csi' : tool];
      return { claim, volume, live, ...this.#snapshotVolume(live.volumeId, tags) };
    });
    if (tool === 'velero') await this.#addBackup(backup, source, saved, startedAt);
    if (tool === 'velero' && source === 'prod') {
      await this.destination.copy(backup, saved, startedAt);
      vi.setSystemTime(Date.now() + 2_000);
      for (const [name, id] of this.#clones)
        this.#snapshotVolume(id, {
          ...this.ec2.volumes.get(id).tags,
          'velero.io/backup': backup,
          'velero.io/pv': name,
        });
    }
    if (tool === 'dlm') {
      vi.setSystemTime(Date.now() + 2_000);
      for (const other of this.ec2.volumes.values())
        if (!saved.some(({ live }) => live === other) && other.tags['kubernetes.io/cluster/prod'])
          this.#snapshotVolume(other.volumeId, { ...other.tags, ...dlmTags });
    }
    tick();
    const ids = saved.map(({ snapshotId }) => snapshotId);
    this.#rounds.set(ids[0], { ids, backup: tool === 'velero' && source === 'prod' && backup });
    return ids[0];
  }

  async snapshotWal() {
    if (this.#pvcs.includes(wal)) return this.snapshot('csi', 'prod', [wal]);
  }

  /** As `velero restore --namespace-mappings` does, which leaves the original's tags on the new volumes. */
  async clone() {
    tick();
    const backup = (await this.clusters.prod.list(veleroKinds.backup)).at(-1).metadata.name;
    for (const { claim, volume, snapshotId } of this.#backups.get(backup).saved) {
      const name = `velero-clone-${randomUUID()}`;
      const { volumeId } = this.ec2.addVolume({
        createdAt: iso(),
        sourceSnapshotId: snapshotId,
        tags: this.ec2.known.get(snapshotId).tags,
      });
      this.#rows.set(volumeId, [...this.#rows.get(snapshotId), -1]);
      this.#clones.set(name, volumeId);
      const claimRef = { namespace: name, name: claim.metadata.name, uid: randomUUID() };
      const spec = { ...volume.spec, claimRef, csi: { ...volume.spec.csi, volumeHandle: volumeId } };
      this.#add('prod', kinds.volume, { metadata: { name }, spec, status: { phase: 'Bound' } });
    }
  }

  async deleteClones() {
    for (const [name, id] of this.#clones) {
      this.ec2.volumes.delete(id);
      await this.clusters.prod.remove(kinds.volume, { name });
    }
    this.#clones.clear();
  }

  async expire(snapshotId: string) {
    const { ids, backup } = this.#rounds.get(snapshotId);
    for (const id of ids) this.ec2.known.delete(id);
    this.destination.expire(backup);
    for (const cluster of backup ? Object.values(this.clusters) : [])
      await cluster.remove(veleroKinds.backup, { namespace: 'velero', name: backup });
  }

  /** The other PVC keeps its volume: still bound, or in a Released PV. */
  async loseWal(by: Scenario, other: 'bound' | 'retained') {
    tick();
    const { prod } = this.clusters;
    const { volume } = await this.#bound('prod', wal);
    this.ec2.volumes.delete(volume.spec.csi.volumeHandle);
    await prod.remove(kinds.claim, wal);
    await prod.remove(kinds.volume, volume.metadata);
    if (other === 'retained') {
      prod.edit(kinds.volume, (await this.#bound()).volume.metadata, {
        spec: { persistentVolumeReclaimPolicy: 'Retain' },
      });
      await prod.remove(kinds.claim, pvc);
    }
    await this.#bind();
    return by === 'volume-rebind' ? this.#rebind({}, [wal]) : this.#restore('prod');
  }

  /** Deletes the PVC. Returns the ID of its volume. */
  async uninstall(fate: 'retained' | 'unbound' | 'binned' | 'deleted') {
    tick();
    const { prod } = this.clusters;
    const { metadata, spec } = (await this.#bound()).volume;
    const { volumeHandle: id } = spec.csi;
    if (fate === 'binned') this.#bin.set(id, { volume: this.ec2.volumes.get(id), deletedAt: iso() });
    if (fate === 'binned' || fate === 'deleted') this.ec2.volumes.delete(id);
    prod.edit(kinds.volume, metadata, { spec: { persistentVolumeReclaimPolicy: 'Retain' } });
    await prod.remove(kinds.claim, pvc);
    if (fate !== 'retained') await prod.remove(kinds.volume, metadata);
    await this.#bind();
    return id;
  }

  /** As AWS describes it: a snapshot, an encrypted copy, and a new volume with a static PV. Returns that volume's ID. */
  async encryptByHand(fateOfOld) {
    const { claim, volume } = await this.#bound();
    const old = this.ec2.volumes.get(volume.spec.csi.volumeHandle);
    await this.uninstall(fateOfOld);
    tick();
    const { snapshotId } = this.ec2.addSnapshot({ volumeId: 'vol-ffffffff', startedAt: iso(), encrypted: true });
    const shape = { ...old.shape, encrypted: true, kmsKeyId: 'key' };
    const { volumeId } = this.ec2.addVolume({ createdAt: iso(), sourceSnapshotId: snapshotId, tags: old.tags, shape });
    this.#rows.set(volumeId, this.#rows.get(old.volumeId));
    const spec = { ...volume.spec, claimRef: pvc, csi: { ...volume.spec.csi, volumeHandle: volumeId } };
    this.#add('prod', kinds.volume, { metadata: { name: 'encrypted' }, spec });
    this.#add('prod', kinds.claim, { metadata: pvc, spec: { ...claim.spec, volumeName: 'encrypted' } });
    await this.#bind();
    return volumeId;
  }

  plan(by: Scenario, options: object = {}) {
    const [scenario, input] =
      by === 'volume-rebind' ? [rebind, { namespace, pvc: pvc.name }] : [restore, { namespaces: [namespace] }];
    return this.#recover(scenario, { ...input, ...options }, () => [], null);
  }

  /** Runs volume-rebind for one PVC. */
  rebind(name: string, options: object) {
    return this.#rebind(options, [{ namespace, name }]);
  }

  recover(by: Scenario, options: object = {}) {
    return by === 'volume-rebind' ? this.#rebind(options) : this.#restore('prod', options);
  }

  /** Plans a restore into an empty cluster that cannot list the source's snapshots. `rows`: what it would get. */
  async planFailover(access: 'offsite' | 'other-account' = 'offsite', options: object = {}) {
    this.#remoteAccess = access;
    const recovery = await this.plan('namespace-restore', { cluster: 'remote', ...options });
    const volumes = recovery.verdict.work?.claimData.newVolumes ?? [];
    const [rows, ...others] = volumes.map(({ volume }) => this.#rows.get(volume.snapshotId));
    for (const other of others) expect(other, 'the PVCs of the pod have different rows').toEqual(rows);
    return { ...recovery, rows };
  }

  async getPlanHash(by: Scenario | 'zone-evacuation', input: object) {
    const scenario = {
      'volume-rebind': rebindScenario,
      'namespace-restore': restore.scenario,
      'zone-evacuation': evacuation,
    }[by];
    let assessed = null;
    const keepFacts = (_work, context, facts) => {
      assessed = { context, facts };
      return [];
    };
    const { verdict, status } = await this.#recover(scenario, input, keepFacts, null);
    expect(status).toBe('recovered');
    return buildScenarioPlan(scenario, verdict, { input, facts: assessed.facts }, assessed.context).plan.hash;
  }

  /** Creates or replaces an object, in the cluster and in later backups. Null deletes it. */
  async apply(kind, name: string, fields: object | null) {
    const { prod } = this.clusters;
    const path = `resources/${resourceOf(kind)}/namespaces/${namespace}/${name}.json`;
    // Discovery lists only the kinds that have an object.
    prod.add(kind, { ...(fields ?? this.#otherFiles.get(path)), metadata: { namespace: 'other', name: 'other' } });
    this.#otherFiles.delete(path);
    if (fields === null) await prod.remove(kind, { namespace, name });
    else this.#otherFiles.set(path, prod.add(kind, { ...fields, metadata: { ...fields.metadata, namespace, name } }));
  }

  listChanges() {
    const place = { cluster: 'prod', veleroNamespace: 'velero', recoveryId: 'r', workflowId: 'w' };
    return this.#activities.listBackupChanges({ ...place, namespace, fromBucket: false });
  }

  /** What `rekindle backups -n shop` shows of the EBS snapshots. */
  listBackups(overrides = {}) {
    const activities = {
      ...this.#activities,
      admitRecovery: async () => ({ settings: runSettings }),
      readBackupStanding: () => readBackupInventory(this.clusters.prod, null, Date.now(), new AbortController().signal),
      ...overrides,
    };
    return withActivities({ answer: (name, [input]) => activities[name](input) }, () =>
      listRestorePoints({ cluster: 'prod', namespace, claim: null, proofs: null }, () => {}),
    );
  }

  /** The time that `rekindle backups` prints for a snapshot, or for its backup. Null if it is not listed. */
  async findPrintedTime(snapshotId: string, of: 'snapshot' | 'backup') {
    const name = (of === 'backup' && this.#rounds.get(snapshotId).backup) || snapshotId;
    const { points } = await this.listBackups({ readBackupStanding: this.#activities.readBackupStanding });
    const point = points.find((one) => one.name === name);
    return point === undefined ? null : formatTime(point.takenAt);
  }

  /** Binds one volume to each PVC, with the commands that the results of release 0.4.0 print. */
  bindVolumes(ids: readonly string[]) {
    return this.#rebind((index) => ({ volumeId: ids[index], force: true }));
  }

  /** The report of the recovery that gave the first PVC its volume, if its result offers an undo. */
  async findUndoOffer() {
    const id = await this.#volumeId();
    const report = this.reports.findLast(({ replacedVolumes }) =>
      replacedVolumes?.some(({ volumeId }) => volumeId === id),
    );
    const volumeIds = report?.result.undo?.map(({ input }) => input.volumeId);
    return volumeIds && { workflowId: report.workflowId, run: report.recoveryId, volumeIds };
  }

  undo(recovery = this.reports.at(-1).workflowId, options: object = {}) {
    return this.#recover(undo, { recovery, ...options }, (work, context, _facts, memory) =>
      undo.steps(work, memory, context),
    );
  }

  /** The plan of the last recovery's undo, as an approver gets it. Runs no step. */
  async planUndo() {
    const input = { cluster: 'prod', recovery: this.reports.at(-1).workflowId };
    let assessed = null;
    const keepFacts = (_work, context, facts) => {
      assessed = { context, facts };
      return [];
    };
    const { verdict } = await this.#recover(undo, input, keepFacts, null);
    const { plan } = buildScenarioPlan(undo, verdict, { input, facts: assessed.facts }, assessed.context);
    return withActivities({}, async () => withOutline(plan, undo, verdict.work, assessed.facts, { input, settings }));
  }

  cleanUp() {
    return this.#recover(cleanup, { olderThanSeconds: 0 }, (work, context) => cleanup.steps(work, {}, context), null);
  }

  /** Runs cross-cluster-restore, which reads the bucket of `prod`. */
  async failOver(options: object = {}) {
    await this.#uploadBackups();
    const clusters = { cluster: 'standby', fromCluster: 'prod', toCluster: 'standby' };
    const input = { ...clusters, namespaces: [namespace], backup: 'latest', ...options };
    return this.#recover(crossCluster, input, (work, context, _facts, memory) => [
      ...crossCluster.steps(work, memory, context).filter(({ id }) => !objectSteps.test(id)),
      { run: () => this.#restoreWithVelero('standby', work.restore.backup) },
    ]);
  }

  async #uploadBackups() {
    for (const backup of await this.clusters.prod.list(veleroKinds.backup)) {
      const { name } = backup.metadata;
      const files = {
        'velero-backup.json': Buffer.from(JSON.stringify(backup)),
        [`${name}.tar.gz`]: this.#download(`BackupContents/${name}`),
        [`${name}-results.gz`]: this.#download(`BackupResults/${name}`),
        [`${name}-volumeinfo.json.gz`]: this.#download(`BackupVolumeInfos/${name}`),
      };
      for (const [file, body] of Object.entries(files))
        this.#store.s3.place(`${veleroStore.bucket}/velero/backups/${name}/${file}`, body.toString('latin1'));
    }
  }

  /** Deletes the PVCs with their PVs and volumes. */
  async deleteData() {
    tick();
    for (const one of this.#pvcs) {
      const { volume } = await this.#bound('prod', one);
      this.ec2.volumes.delete(volume.spec.csi.volumeHandle);
      await this.clusters.prod.remove(kinds.claim, one);
      await this.clusters.prod.remove(kinds.volume, volume.metadata);
    }
    await this.#bind();
  }

  /** The application is installed again and backed up before the loss is noticed. Follows the advice of a restore. */
  async noticeLate() {
    await this.deleteData();
    await this.install();
    const snapshotId = await this.snapshot('velero');
    const { verdict } = await this.plan('namespace-restore');
    expect(verdict).toMatchObject({ code: 'claim-perhaps-emptied' });
    return { ...(await this.#restore('prod', verdict.nextActions[0].input)), snapshotId };
  }

  /** Cancels a rollback once its PVCs have their new volumes, and reverts it as the engine does. */
  async cancelSwap(by: Scenario, asOf: number) {
    const volumeId = await this.#volumeId();
    this.execute = async (steps) => {
      const begun = steps.slice(0, steps.findIndex(({ id }) => /^(swap-volume|replace-pvc)/.test(id)) + 1);
      for (const step of begun) await step.run();
      expect(await this.#volumeId()).not.toBe(volumeId);
      for (const run of new Set(begun.toReversed().flatMap(({ undo }) => undo?.run ?? []))) await run(false);
    };
    this.#ending = 'cancelled';
    await this.rollBack(by, asOf);
    this.#ending = 'recovered';
    this.execute = null;
    await this.#bind();
    expect(await this.#volumeId()).toBe(volumeId);
  }

  restoreInto(cluster: string, options: object) {
    return this.#restore(cluster, options);
  }

  async rollBack(by: Scenario, asOf: number | string, isUnrecorded = false) {
    const options = { asOf: typeof asOf === 'string' ? asOf : iso(asOf) };
    this.#omitsLineage = isUnrecorded;
    const recovery = await (by === 'volume-rebind' ? this.#rebind(options, [pvc]) : this.#restore('prod', options));
    this.#omitsLineage = false;
    return recovery;
  }

  async interruptRollback(asOf: number, isTerminated: boolean, steps = ['save-definitions']) {
    const input = { namespace, pvc: pvc.name, asOf: iso(asOf) };
    await this.#recover(
      rebind,
      input,
      (work, context) => [
        ...rebind.steps(work, rebind.memory(work), context).filter(({ id }) => steps.some((one) => id.startsWith(one))),
      ],
      isTerminated ? null : 'cancelled',
    );
  }

  /** Terminates the recovery once it has created its volumes. The application keeps its own. */
  async terminate(recover: () => Promise<unknown>) {
    const volumeId = await this.#volumeId();
    this.#isTerminating = true;
    await recover();
    this.#isTerminating = false;
    await this.#bind();
    if (volumeId !== (await this.#volumeId())) throw new Error('the recovery was terminated too late');
  }

  listSnapshots(volumeId: string) {
    return [...this.ec2.known.values()].flatMap((one) => (one.volumeId === volumeId ? one.snapshotId : []));
  }

  async isRetained() {
    return (await this.#bound()).volume.spec.persistentVolumeReclaimPolicy === 'Retain';
  }

  async survive(event: Parameters<World['survive']>[0], isBinned = false) {
    tick();
    if (event === 'evacuate') return this.#evacuate();
    if (event === 'lose-zone') return this.#evacuate({ snapshotTimeoutSeconds: 0 });
    if (event === 'restore-standby') return this.#restore('standby');
    if (event === 'change-zone') {
      // A rebind cannot move one PVC of a pod alone.
      if (this.#pvcs.length > 1) return this.#evacuate();
      const { zone } = this.ec2.volumes.get(await this.#volumeId());
      return this.#rebind({ force: true, zone: [...this.ec2.zones].find((other) => other !== zone) });
    }
    const isKept = event.startsWith('delete-') && (await this.isRetained());
    for (const one of this.#pvcs) {
      const { volume } = await this.#bound('prod', one);
      const { volumeHandle: id } = volume.spec.csi;
      if (isBinned) this.#bin.set(id, { volume: this.ec2.volumes.get(id), deletedAt: iso() });
      if (!isKept) this.ec2.volumes.delete(id);
      if (event === 'lose-volume') continue;
      await this.clusters.prod.remove(kinds.claim, one);
      if (!isKept) await this.clusters.prod.remove(kinds.volume, volume.metadata);
    }
    if (event === 'lose-volume') return this.#rebind({});
    await this.#bind();
    if (event.endsWith('-pvc')) return this.#rebind({});
    await this.clusters.prod.remove(kinds.namespace, { name: namespace });
    if (event === 'reinstall') await this.install();
    return this.#restore('prod');
  }

  /** A final backup of the source, restored over the target's data. */
  async move(to?: 'standby') {
    const [source, target] = to ? ['prod', 'standby'] : ['standby', 'prod'];
    const backup = `nightly-${this.#backups.size}`;
    const snapshotId = await this.snapshot('velero', source);
    const recovery = await this.#restore(target, { backup, asOf: iso() });
    for (const cluster of to ? [] : Object.values(this.clusters))
      await cluster.remove(veleroKinds.backup, { namespace: 'velero', name: backup });
    return { ...recovery, snapshotId };
  }

  #provisionerTags(pvc, pvName: string) {
    return {
      'ebs.csi.aws.com/cluster': 'true',
      'kubernetes.io/cluster/prod': 'owned',
      'kubernetes.io/created-for/pvc/namespace': namespace,
      'kubernetes.io/created-for/pvc/name': pvc.name,
      'kubernetes.io/created-for/pv/name': pvName,
    };
  }

  async install(pvcs = this.#pvcs) {
    tick();
    for (const one of pvcs) this.#provision(one);
    await this.#bind();
  }

  #provision(pvc) {
    const uid = randomUUID();
    const name = `pvc-${uid}`;
    const { volumeId, zone } = this.ec2.addVolume({
      createdAt: iso(),
      tags: { ...this.#provisionerTags(pvc, name), CSIVolumeName: name },
    });
    const shared = { accessModes: ['ReadWriteOnce'], storageClassName: '', volumeMode: 'Filesystem' };
    const matchExpressions = [{ key: zoneLabel, operator: 'In', values: [zone] }];
    this.#add('prod', kinds.namespace, { metadata: { name: namespace } });
    this.#add('prod', kinds.volume, {
      metadata: { name },
      spec: {
        ...{ ...shared, capacity: { storage: '1Gi' }, persistentVolumeReclaimPolicy: 'Delete', claimRef: pvc },
        csi: { driver, volumeHandle: volumeId, fsType: 'ext4' },
        nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
      },
    });
    const resources = { requests: { storage: '1Gi' } };
    this.#add('prod', kinds.claim, { metadata: pvc, spec: { ...shared, resources, volumeName: name } });
    this.clusters.prod.edit(kinds.claim, pvc, { metadata: { uid } });
  }

  #add(cluster: string, kind, object) {
    const metadata = { ...object.metadata, creationTimestamp: kubernetesTime() };
    return this.clusters[cluster].add(kind, { ...object, metadata });
  }

  /** The PV controller. */
  async #bind(name = 'prod') {
    const cluster = this.clusters[name];
    const claims = await cluster.list(kinds.claim, { namespace });
    for (const { metadata } of claims)
      cluster.edit(kinds.claim, metadata, { status: { phase: 'Bound', capacity: { storage: '1Gi' } } });
    for (const { metadata, spec, status } of await cluster.list(kinds.volume)) {
      if (this.#clones.has(metadata.name)) continue;
      const claim = claims.find((one) => one.spec.volumeName === metadata.name);
      if (claim !== undefined) {
        const claimRef = { namespace, name: claim.metadata.name, uid: claim.metadata.uid };
        cluster.edit(kinds.volume, metadata, { spec: { claimRef }, status: { phase: 'Bound' } });
      } else {
        const phase = spec.claimRef?.uid ? 'Released' : 'Available';
        if (phase !== status?.phase)
          cluster.edit(kinds.volume, metadata, { status: { phase, lastPhaseTransitionTime: kubernetesTime() } });
      }
    }
  }

  async #bound(cluster = 'prod', ref = pvc) {
    const claim = await this.clusters[cluster].read(kinds.claim, ref);
    return { claim, volume: await this.clusters[cluster].read(kinds.volume, { name: claim.spec.volumeName }) };
  }

  async #volumeId(cluster = 'prod', ref = pvc): Promise<string> {
    return (await this.#bound(cluster, ref)).volume.spec.csi.volumeHandle;
  }

  #snapshotVolume(volumeId: string, tags) {
    const snapshot = this.ec2.addSnapshot({ volumeId, tags, startedAt: iso() });
    this.#rows.set(snapshot.snapshotId, this.#rows.get(volumeId) ?? []);
    return snapshot;
  }

  async #addBackup(name: string, source: string, saved, startTimestamp: string) {
    const workload = await this.clusters[source].read(kinds.statefulSet, statefulSet.metadata);
    const files = [
      ...this.#otherFiles,
      [
        'resources/namespaces/cluster/shop.json',
        { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } },
      ],
      ...(saved.length > 1 ? [['resources/statefulsets.apps/namespaces/shop/db.json', workload]] : []),
      ...saved.flatMap(({ claim, volume }) => [
        [`resources/persistentvolumeclaims/namespaces/shop/${claim.metadata.name}.json`, claim],
        [`resources/persistentvolumes/cluster/${volume.metadata.name}.json`, volume],
      ]),
    ];
    const tarball = tarballOf(files.map(([path, object]) => ({ path, content: JSON.stringify(object) })));
    const listed = {};
    for (const [, { apiVersion, kind, metadata }] of files) {
      listed[`${apiVersion}/${kind}`] ??= [];
      listed[`${apiVersion}/${kind}`].push([metadata.namespace ?? [], metadata.name].flat().join('/'));
    }
    this.#backups.set(name, { saved, tarball, listed });
    const status = { phase: 'Completed', startTimestamp, completionTimestamp: kubernetesTime() };
    for (const cluster of Object.keys(this.clusters)) {
      const storageLocation = cluster === source ? 'default' : `rekindle-from-${source}`;
      const spec = { includedNamespaces: [namespace], storageLocation };
      this.#add(cluster, veleroKinds.backup, { metadata: { namespace: 'velero', name }, spec, status });
    }
  }

  #download(url: string): Buffer {
    const [kind, name] = url.split('/');
    const { tarball, saved, listed } = this.#backups.get(name);
    this.downloads.push(url);
    if (kind === 'BackupResourceList') return gzipSync(JSON.stringify(listed));
    if (kind === 'BackupContents') return tarball;
    const infos = saved.map(({ claim, volume, snapshotId }) => ({
      ...{ pvName: volume.metadata.name, pvcNamespace: namespace, pvcName: claim.metadata.name },
      ...{ backupMethod: 'NativeSnapshot', result: 'succeeded' },
      nativeSnapshotInfo: { snapshotHandle: snapshotId, volumeType: 'gp3', volumeAZ: 'us-east-1a' },
    }));
    return gzipSync(JSON.stringify(kind === 'BackupVolumeInfos' ? infos : {}));
  }

  #createActivities() {
    const { ec2 } = this;
    const { deps, pace: waiting } = this.#store;
    const open = (name: string) => this.clusters[name];
    const clusters = { cluster: open, bulk: open };
    const answerDownloads = async () => {
      for (const cluster of Object.values(this.clusters))
        for (const { metadata, spec } of await cluster.list(veleroKinds.downloadRequest)) {
          const status = { phase: 'Processed', downloadURL: `${spec.target.kind}/${spec.target.name}` };
          cluster.edit(veleroKinds.downloadRequest, metadata, { status });
        }
    };
    const pace = {
      now: Date.now,
      began: Date.now,
      sleep: answerDownloads,
      signal: () => waiting.signal(),
      report() {},
    };
    const createVolume = ec2.createVolume.bind(ec2);
    ec2.createVolume = async (request) => {
      const volume = { ...(await createVolume(request)), createdAt: iso() };
      ec2.volumes.set(volume.volumeId, volume);
      this.#rows.set(volume.volumeId, this.#rows.get(request.snapshotId));
      return volume;
    };
    ec2.createSnapshot = async (volumeId, tags) => {
      vi.setSystemTime(Date.now() + 1_000);
      return this.#snapshotVolume(volumeId, tags);
    };
    const bin = {
      listRules: async () => [],
      listSnapshots: async () => [],
      listVolumes: async () =>
        [...this.#bin.values()].map(
          ({ volume: { volumeId, zone, createdAt, sourceSnapshotId, shape }, deletedAt }) => ({
            ...{ ...shape, volumeId, zone, createdAt, sourceSnapshotId, deletedAt },
            expiresAt: iso(Date.parse(deletedAt) + 7 * 86_400_000),
          }),
        ),
      restoreVolume: async (id: string) => {
        ec2.volumes.set(id, this.#bin.get(id).volume);
        this.#bin.delete(id);
      },
    };
    const bins = { region: () => bin };
    const files = { open: async (url: string) => Readable.from([this.#download(url)]) };
    const [location] = health.locations;
    for (const [name, cluster] of Object.entries(this.clusters)) {
      const create = cluster.create.bind(cluster);
      cluster.create = async (kind, object) => {
        const created = await create(kind, {
          ...object,
          metadata: { ...object.metadata, creationTimestamp: kubernetesTime() },
        });
        if (kind === kinds.claim || kind === kinds.volume) await this.#bind(name);
        return created;
      };
    }
    const restoring = {
      ...deps,
      clusters,
      files,
      pace,
      ec2: ec2.regions,
      recycleBins: bins,
      awsClusterName: (name) => name,
      artefactsOf: () =>
        this.hasSourceBucket ? { region: settings.region, bucket: settings.artefactBucket } : undefined,
    };
    return {
      ...createEc2Activities({ regions: ec2.regions, pace }),
      ...createRecycleBinActivities({ bins, ec2: ec2.regions, pace }),
      ...createClaimActivities({ clusters, pace }),
      ...createS3Activities({ regions: deps.regions, keys: deps.sealing, pace }),
      ...createRestoreActivities(restoring),
      ...createUndoActivities(restoring),
      readVeleroSettings: async () => ({ veleroNamespace: 'velero', priorities: [], criticalNamespaces: [] }),
      readVeleroHealth: async () => ({
        ...health,
        locations: ['default', 'rekindle-from-prod', 'rekindle-from-standby'].map((name) => ({ ...location, name })),
      }),
      ...createBackupActivities({ clusters, files, keys: deps.sealing, pace }),
      ...createLeftoverActivities({ clusters, regions: ec2.regions, stores: deps.regions, keys: deps.sealing, pace }),
      ...createBackupStoreActivities({ ...restoring, openStandby: () => standby }),
      readBackupStore: async () => ({ ...veleroStore, artefactBucket: settings.artefactBucket, readCredential: null }),
      findEarlierDrills: async () => ({ drills: [] }),
      surveyClusterSnapshots: async () => ({ snapshots: [], skipped: [], omitted: 0 }),
      listKastenPoints: async () => ({ points: [], skipped: [], omitted: 0 }),
      findBackupTools: async () => ({ tools: [], unread: [] }),
      listClusterSnapshots: async () => ({ supported: true, snapshots: [] }),
      findClaimCopies: async () => ({ copies: [], unusable: [], unread: [] }),
      markOffsiteCopies: ({ recoveryId }) => this.destination.mark(recoveryId),
      endedHolders: async ({ holders }) => holders,
      findFastRestores: async () => [],
      dryRunChanges: async () => ({ asked: 1, refused: [], unanswered: [] }),
      ...createVolumeSetActivities({ clusters, regions: ec2.regions, pace }),
      stopZonePods: async ({ pvcs }) => ({ stopped: pvcs, stopping: [] }),
      findFailingWorkloads: async () => [],
      readZoneStatus: async () => ({ zones: [], zonesUnread: null, zonalShift: { kind: 'enabled', shifts: [] } }),
      surveyZone: async ({ zone }) => {
        const bound = await Promise.all(this.#pvcs.map((one) => this.#bound('prod', one)));
        const [claims, volumes] = ['claim', 'volume'].map((field) => bound.map((one) => one[field]));
        const objects = {
          nodes: await open('prod').list(kinds.node),
          pods: await open('prod').list(kinds.pod, { namespace }),
          claims,
          volumes,
        };
        const rest = {
          workloads: await open('prod').list(kinds.statefulSet),
          storageClasses: await open('prod').list(kinds.storageClass),
          attributesClasses: { parameters: {} },
        };
        return summarizeZone(new ZoneState(zone, objects), rest);
      },
      readZoneVolumes: (input) => readZoneVolumes(ec2, input, pace.signal()),
      snapshotZoneVolumes: (input) => snapshotZoneVolumes(ec2, input, pace),
    };
  }

  /** What cross-cluster-restore adds to the survey. */
  async #describeRemote({ backup }) {
    if (this.#remoteAccess === 'other-account') return { reserveAll: true, isOtherAccount: true };
    return { reserveAll: true, isOffsite: true, offsiteHistories: await this.destination.readHistories(backup) };
  }

  /** Plans, approves, and runs the steps that `listSteps` returns. */
  #recover(
    { assess, decide, scenario, dryRun = scenario?.dryRun, slug = scenario.slug, memory = scenario.memory },
    given: object,
    listSteps,
    ending = this.#ending,
  ): Promise<Recovery & { verdict }> {
    tick();
    const admitted = { input: { cluster: 'prod', dryRun: false, approval: 'automatic', ...given }, settings };
    const context = {
      ...readOnlyContext,
      recoveryId: randomUUID(),
      workflowId: `${slug}/${admitted.input.cluster}/${namespace}`,
      settings,
      report() {},
      ...this.context,
    };
    const answer = async (name: string, [input]) => {
      const activity = this.overrides[name] ?? this.#activities[name];
      if (activity === undefined) throw new Error(`the fake world has no activity ${name}`);
      this.calls.push(name);
      const remote = name === 'surveyRestore' && input.cluster === 'remote' && (await this.#describeRemote(input));
      return JSON.parse(JSON.stringify((await activity({ ...input, ...remote }, this.#activities)) ?? null));
    };
    return withActivities({ answer }, async () => {
      const facts = await assess(admitted, context);
      const verdict = await withDryRun({ dryRun }, decide(admitted, facts, Date.now()), context);
      const status = { proceed: 'recovered', refuse: JSON.stringify(verdict) }[verdict.kind] ?? verdict.kind;
      if (verdict.kind !== 'proceed') return { status, approval: verdict.message, dataAt: null, verdict };
      const { approvalBecause: approval = '', recoveryPoint, preconditions } = verdict.draft;
      const unmet = preconditions.filter(({ blocking, met }) => blocking && !met);
      if (unmet.length > 0) return { status: JSON.stringify(unmet), approval, dataAt: null, verdict };
      const dataAt = recoveryPoint.seconds === null ? null : Date.now() - recoveryPoint.seconds * 1000;
      if (this.#omitsLineage) for (const volume of verdict.work.claimData.newVolumes) delete volume.lineage;
      const swapStep = assess === assessZone ? /^save-definitions/ : /^(swap-volume|replace-pvc)/;
      const [state, startedAt] = [memory(verdict.work), iso()];
      const steps = listSteps(verdict.work, context, facts, state);
      await this.execute?.(steps);
      for (const step of this.execute ? [] : steps) {
        if (this.#isTerminating && swapStep.test(step.id ?? ''))
          return { status: 'terminated', approval, dataAt, verdict };
        if (swapStep.test(step.id ?? '')) await this.beforeSwap?.();
        await step.run();
      }
      const { cluster } = admitted.input;
      if (ending !== null) await this.#saveReport({ status: ending, cluster, startedAt }, state, context);
      return { status, approval, dataAt, verdict };
    });
  }

  /** With the record of the replaced volumes, which an undo and a cleanup read. */
  async #saveReport({ status, ...fields }, state, context) {
    const { recoveryId, workflowId } = context;
    const [check] = status === 'recovered' ? listReplacementChecks(fields.cluster, state, context) : [];
    const result = { status, undo: (await check?.run())?.undo };
    const { replacedVolumes } = state;
    const report = { ...fields, recoveryId, workflowId, result, replacedVolumes, steps: [], left: [], endedAt: iso() };
    const { region, artefactBucket: bucket } = settings;
    const prefix = `reports/${workflowId}/${recoveryId}`;
    await this.#activities.saveReport({ region, bucket, prefix, json: JSON.stringify(report), markdown: '' });
    this.reports.push(report);
  }

  /** One after the other. Returns the first recovery with all approvals, or the one that failed. */
  async #rebind(options: object | ((index: number) => object), pvcs = this.#pvcs) {
    const listSteps = (work, context, _facts, memory) => rebind.steps(work, memory, context);
    const recoveries = [];
    for (const [index, { name }] of pvcs.entries()) {
      const own = typeof options === 'function' ? options(index) : options;
      recoveries.push(await this.#recover(rebind, { namespace, pvc: name, ...own }, listSteps));
    }
    return (
      recoveries.find(({ status }) => status !== 'recovered') ?? {
        ...recoveries[0],
        approval: recoveries.map(({ approval }) => approval).join('; '),
      }
    );
  }

  async #evacuate(options: object = {}) {
    const { zone } = this.ec2.volumes.get(await this.#volumeId());
    const input = { zone, addCapacity: false, zonalShift: false, ...options };
    const listSteps = (work, context, _facts, memory) =>
      evacuation
        .steps(work, memory, context)
        .filter(({ id }) => /^(stop-pods|snapshot-volumes|create-volumes|save-definitions|move-)/.test(id));
    const recovery = await this.#recover(
      { assess: assessZone, decide: decideZone, dryRun: dryRunVolumes, scenario: evacuation },
      input,
      listSteps,
    );
    await unfenceZone(this.clusters.prod, { cluster: 'prod', zone, recoveryId: null });
    return recovery;
  }

  /** Follows the command that a refusal prints. */
  async #restore(cluster: string, options: object = {}): Promise<Recovery> {
    const input = { cluster, namespaces: [namespace], backup: 'latest', ...options };
    const recovery = await this.#recover(restore, input, (work, context, _facts, memory) => [
      ...listSnapshotUndeleteSteps(work),
      ...listClaimDataSteps(work, memory, context),
      { run: () => this.#restoreWithVelero(cluster, work.backup) },
      ...listMarkSteps(work, {}, context),
    ]);
    const { code, next } = recovery.verdict;
    if (code !== 'pvc-holds-other-data' || 'replaceVolumes' in options) return recovery;
    return this.#restore(cluster, JSON.parse(/'(\{.*\})'/.exec(next)?.[1] ?? ''));
  }

  /** The AWS plugin gives the new volume the snapshot's tags, with the cluster's own name. */
  async #restoreWithVelero(cluster: string, backup: string) {
    for (const { claim, volume, snapshotId } of this.#backups.get(backup).saved) {
      if (this.clusters[cluster].has(kinds.claim, claim.metadata)) continue;
      const { 'kubernetes.io/cluster/prod': _source, ...copied } = this.ec2.known.get(snapshotId).tags;
      const tags = { ...copied, [`kubernetes.io/cluster/${cluster}`]: 'owned' };
      const zone = volume.spec.nodeAffinity.required.nodeSelectorTerms[0].matchExpressions[0].values[0];
      const request = { snapshotId, tags, zone, clientToken: randomUUID(), type: 'gp3', sizeGiB: 1 };
      const { volumeId } = await this.ec2.createVolume(request);
      const labelled = ({ metadata }) => ({
        ...metadata,
        labels: { ...metadata.labels, 'velero.io/backup-name': backup },
      });
      const spec = { ...volume.spec, csi: { ...volume.spec.csi, volumeHandle: volumeId } };
      if (this.clusters[cluster].has(kinds.volume, volume.metadata)) throw new Error('Velero would wait for the PV');
      this.#add(cluster, kinds.namespace, { metadata: { name: namespace } });
      this.#add(cluster, kinds.volume, { metadata: labelled(volume), spec });
      this.#add(cluster, kinds.claim, { metadata: labelled(claim), spec: claim.spec });
    }
    await this.#bind(cluster);
  }
}
