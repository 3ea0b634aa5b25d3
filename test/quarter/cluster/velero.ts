/** The controllers of a Velero 1.18 server, after those in its pkg/controller. */
import { type Kind, kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { veleroKinds } from '../../../activities/velero/api/objects.ts';
import { backupKinds } from '../../../activities/velero/backup/objects.ts';
import type { Bucket } from '../aws/cloud.ts';
import { hour, minute, sleep, timestamp } from '../clock.ts';
import type { BackupAttempt } from '../oracle/model.ts';
import { getNextCronTime } from '../temporal/schedules.ts';
import type { Cluster } from './cluster.ts';
import { collectBackup, includesNamespace, listBackupFiles } from './velero-backup.ts';

export const namespace = 'velero';
export const locationRef = { namespace, name: 'default' };
const image = 'velero/velero:v1.18.1';
const scheduleLabel = 'velero.io/schedule-name';
const plugins = ['ObjectStore', 'VolumeSnapshotter'].map((kind) => ({ kind, name: 'velero.io/aws' }));
const fileSuffixes = {
  BackupContents: '.tar.gz',
  BackupLog: '-logs.gz',
  BackupResourceList: '-resource-list.json.gz',
  BackupResults: '-results.gz',
  BackupVolumeInfos: '-volumeinfo.json.gz',
  BackupVolumeSnapshots: '-volumesnapshots.json.gz',
};

export class Velero {
  readonly bucketName: string;
  readonly bucket: Bucket;
  /** Oldest first. */
  readonly attempts: BackupAttempt[] = [];
  isRunning = true;
  /** S3's answer to Velero's credentials, if it rejects them. */
  storeError: string | null = null;
  /** EC2's answer to CreateSnapshot, if it rejects the call. */
  snapshotError: string | null = null;
  /** A backup in progress does not end. */
  hangs = false;
  /** The time that a backup takes. */
  backupMs = 3 * minute;
  readonly #cluster: Cluster;
  readonly #dueTimes = new WeakMap<object, number>();
  /** The backups that have not started, oldest first. */
  readonly #queue: BackupAttempt[] = [];
  #current: BackupAttempt | null = null;
  #collectedAt = 0;

  constructor(cluster: Cluster) {
    const { api, cloud, place, name } = cluster;
    this.#cluster = cluster;
    this.bucketName = `${name}-velero`;
    this.bucket = cloud.createBucket(this.bucketName, place);
    cluster.addNamespace(namespace);
    cluster.addDeployment(namespace, 'velero', image);
    const spec = { provider: 'aws', config: { region: place.region } };
    const objectStorage = { bucket: this.bucketName };
    api.add(veleroKinds.storageLocation, { metadata: locationRef, spec: { ...spec, default: true, objectStorage } });
    api.add(backupKinds.volumeLocation, { metadata: locationRef, spec });
    api.beforeRequest = (kind) => this.#answerRequests(kind);
  }

  /** On startup, Velero fails the backup that was in progress. */
  setRunning(isRunning: boolean): void {
    this.#validateLocation();
    this.isRunning = isRunning;
    this.#cluster.addDeployment(namespace, 'velero', image, Number(isRunning));
    if (!isRunning || this.#current === null) return;
    const failureReason = 'found a backup with status "InProgress" during the server starting, mark it as "Failed"';
    this.#finish(this.#current, { phase: 'Failed', failureReason });
  }

  async reconcile(): Promise<void> {
    if (!this.isRunning) return;
    for (const schedule of await this.#cluster.api.list(backupKinds.schedule)) this.#reconcileSchedule(schedule);
    void this.#runQueue();
    if (Date.now() - this.#collectedAt < hour || this.storeError !== null) return;
    this.#collectedAt = Date.now();
    await this.#collectGarbage();
  }

  /** As `velero backup create --from-schedule` does. */
  submitBackup({ metadata, spec: { template } }): void {
    const name = `${metadata.name}-${timestamp().replace(/\D/g, '')}`;
    const ref = { namespace, name };
    if (this.#cluster.api.has(veleroKinds.backup, ref)) return;
    const labels = { ...(template.metadata?.labels ?? metadata.labels), [scheduleLabel]: metadata.name };
    const { annotations } = metadata;
    this.#cluster.api.add(veleroKinds.backup, { metadata: { ...ref, labels, annotations }, spec: template });
    const applications = this.#cluster.applications.filter((one) => includesNamespace(template, one.name));
    const attempt = {
      name,
      schedule: metadata.name,
      applications,
      createdAt: Date.now(),
      snapshotIds: [],
      requestedPvs: [],
    };
    this.attempts.push(attempt);
    this.#queue.push(attempt);
  }

  #reconcileSchedule(schedule): void {
    const { metadata, spec, status } = schedule;
    const { api } = this.#cluster;
    if (spec.paused) return;
    if (status?.phase !== 'Enabled') api.edit(backupKinds.schedule, metadata, { status: { phase: 'Enabled' } });
    if (!this.#dueTimes.has(schedule)) {
      const last = Date.parse(status?.lastBackup ?? metadata.creationTimestamp);
      this.#dueTimes.set(schedule, getNextCronTime(spec.schedule, last));
    }
    const isBusy = [this.#current, ...this.#queue].some((one) => one?.schedule === metadata.name);
    if (Date.now() <= this.#dueTimes.get(schedule) || isBusy) return;
    this.submitBackup(schedule);
    api.edit(backupKinds.schedule, metadata, { status: { lastBackup: timestamp() } });
  }

  /** Velero runs one backup at a time. */
  async #runQueue(): Promise<void> {
    while (this.isRunning && this.#current === null && this.#queue.length > 0) {
      this.#current = this.#queue.shift();
      await this.#runBackup(this.#current);
    }
  }

  async #runBackup(attempt: BackupAttempt): Promise<void> {
    const { api } = this.#cluster;
    const ref = { namespace, name: attempt.name };
    const backup = await api.read(veleroKinds.backup, ref);
    const expiration = timestamp(Date.now() + Number.parseInt(backup.spec.ttl, 10) * hour);
    api.edit(veleroKinds.backup, ref, {
      metadata: { labels: { 'velero.io/storage-location': locationRef.name } },
      spec: { storageLocation: locationRef.name },
      status: { version: 1, formatVersion: '1.1.0', expiration },
    });
    const validationErrors = await this.#validate(backup.spec);
    if (validationErrors.length > 0) return this.#finish(attempt, { phase: 'FailedValidation', validationErrors });
    api.edit(veleroKinds.backup, ref, { status: { phase: 'InProgress', startTimestamp: timestamp() } });
    const content = await collectBackup(this.#cluster, await api.read(veleroKinds.backup, ref));
    attempt.snapshotIds.push(...content.snapshots.flatMap(({ status }) => status.providerSnapshotID ?? []));
    attempt.requestedPvs.push(...content.snapshots.map(({ spec }) => spec.persistentVolumeName));
    await sleep(this.backupMs);
    while (this.#current === attempt && (this.hangs || !this.isRunning)) await sleep(10 * minute);
    if (this.#current !== attempt) return;
    if (this.storeError !== null) return this.#finish(attempt, { phase: 'Failed', failureReason: this.storeError });
    this.#finish(attempt, content.status);
    for (const [file, body] of listBackupFiles(await api.read(veleroKinds.backup, ref), content))
      this.bucket.objects.set(`backups/${attempt.name}/${file}`, { body, storedAt: Date.now() });
  }

  async #validate({ resourcePolicy }): Promise<string[]> {
    const { api } = this.#cluster;
    if (await this.#isReadOnly())
      return ["backup can't be created because backup storage location default is currently in read-only mode"];
    if (this.storeError !== null)
      return ["backup can't be created because BackupStorageLocation default is in Unavailable status."];
    if (resourcePolicy === undefined || api.has(kinds.configMap, { namespace, name: resourcePolicy.name })) return [];
    const { name } = resourcePolicy;
    return [`fail to get ResourcePolicies ${namespace}/${name} ConfigMap with err configmaps "${name}" not found`];
  }

  #finish(attempt: BackupAttempt, status): void {
    const completionTimestamp = status.phase === 'FailedValidation' ? null : timestamp();
    const change = { status: { ...status, completionTimestamp } };
    this.#cluster.api.edit(veleroKinds.backup, { namespace, name: attempt.name }, change);
    Object.assign(attempt, { finishedAt: Date.now(), phase: status.phase });
    this.#current = null;
  }

  async #isReadOnly(): Promise<boolean> {
    return (await this.#cluster.api.read(veleroKinds.storageLocation, locationRef)).spec.accessMode === 'ReadOnly';
  }

  /** Deletes expired backups with their snapshots, and the records of backups whose folder is gone. */
  async #collectGarbage(): Promise<void> {
    const { api, cloud } = this.#cluster;
    const isReadOnly = await this.#isReadOnly();
    const folders = new Set([...this.bucket.objects.keys()].map((key) => key.split('/')[1]));
    for (const { metadata, status = {} } of await api.list(veleroKinds.backup)) {
      const { name } = metadata;
      const isOrphan = ['Completed', 'PartiallyFailed'].includes(status.phase) && !folders.has(name);
      const isExpired = Date.parse(status.expiration) < Date.now() && status.phase !== 'InProgress' && !isReadOnly;
      if (isOrphan || isExpired) await api.remove(veleroKinds.backup, metadata);
      if (!isExpired) continue;
      for (const id of this.attempts.findLast((one) => one.name === name).snapshotIds) cloud.snapshots.delete(id);
      for (const key of this.bucket.objects.keys())
        if (key.startsWith(`backups/${name}/`)) this.bucket.objects.delete(key);
    }
  }

  #validateLocation(): void {
    if (!this.isRunning) return;
    const message = this.storeError && `BackupStorageLocation "default" is unavailable: ${this.storeError}`;
    const status = { phase: message ? 'Unavailable' : 'Available', message, lastValidationTime: timestamp() };
    this.#cluster.api.edit(veleroKinds.storageLocation, locationRef, { status });
  }

  async #answerRequests(kind: Kind | undefined): Promise<void> {
    const { api } = this.#cluster;
    if (kind?.kind === 'BackupStorageLocation') this.#validateLocation();
    if (!this.isRunning || !['DownloadRequest', 'ServerStatusRequest'].includes(kind?.kind)) return;
    for (const { metadata, spec, status } of await api.list(kind)) {
      if (status !== undefined) continue;
      const answer = spec.target ? this.#sign(spec.target) : { serverVersion: image.split(':')[1], plugins };
      if (answer !== null) api.edit(kind, metadata, { status: { phase: 'Processed', ...answer } });
    }
  }

  /** A URL is signed locally, so Velero hands one out even if S3 rejects its credentials. */
  #sign({ kind, name }) {
    if (!this.#cluster.api.has(veleroKinds.backup, { namespace, name })) return null;
    return { downloadURL: `https://${this.bucketName}.s3.invalid/backups/${name}/${name}${fileSuffixes[kind]}` };
  }

  /** S3's answer to a signed URL. */
  download({ pathname }: URL): Response {
    if (this.storeError !== null)
      return new Response('<Error><Code>InvalidAccessKeyId</Code></Error>', { status: 403 });
    const object = this.bucket.objects.get(pathname.slice(1));
    return new Response(object?.body ?? '<Error><Code>NoSuchKey</Code></Error>', { status: object ? 200 : 404 });
  }
}
