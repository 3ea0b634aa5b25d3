/** A cluster, a store and a Velero in memory that hold one backup, for tests of what is planned and judged by its objects. */

import { createHash } from 'node:crypto';
import { tmpdir } from 'node:os';
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import type { Kind } from '../../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject } from '../../../activities/kubernetes/api/port.ts';
import { tarArchives } from '../../../activities/restore/archive/client.ts';
import type { RestoreDependencies } from '../../../activities/restore/archive/dependencies.ts';
import { BackupContentCache } from '../../../activities/restore/archive/read-tarball.ts';
import type { PlannedObject, StoredList, SurveyInput } from '../../../activities/restore/core/contract.ts';
import { resourceOf } from '../../../activities/restore/core/live-kinds.ts';
import { readList, storeList } from '../../../activities/restore/core/stored-list.ts';
import { surveyRestore } from '../../../activities/restore/survey/survey.ts';
import { veleroKinds } from '../../../activities/velero/api/objects.ts';
import { KeyRing } from '../../../config/keys/key-ring.ts';
import { catchFailure } from '../../../errors/rekindle-error.ts';
import { FakeKubernetes } from '../../adapters/fake-kubernetes.ts';
import { FakeS3Region } from '../../adapters/fake-s3.ts';
import { TestPace } from '../../adapters/test-pace.ts';
import { storedFiles, tarballOf } from './tarball.ts';

const keys = new KeyRing([{ id: 'k', bytes: new Uint8Array(32).fill(7) }]);
export const lists = { region: 'us-east-1', bucket: 'artefacts' };
export const holder = { recoveryId: 'r-1', workflowId: 'namespace-restore/prod/shop' };
export const place = { cluster: 'prod', veleroNamespace: 'velero', ...holder };

/** Files of the tarball by their paths. */
export class SavedBackup {
  readonly cluster = new FakeKubernetes();
  readonly s3 = new FakeS3Region(lists.bucket);
  readonly pace = new TestPace();
  readonly files: Record<string, string> = {};
  /** What Velero says of the backup and of restores: `{"errors": {...}}`. */
  results = '{}';
  volumes = '[]';
  readonly deps: RestoreDependencies = {
    clusters: this.cluster.clusters,
    regions: this.s3.regions,
    pace: this.pace,
    sealing: () => keys,
    files: { open: async (url) => Readable.from([this.#file(url)]) },
    contents: new BackupContentCache(tarArchives, { directory: tmpdir() }),
    stores: () => null,
  };

  constructor(name = 'nightly', spec: object = {}) {
    const status = { phase: 'Completed', startTimestamp: '2026-01-01T00:00:00Z' };
    this.cluster.add(veleroKinds.backup, { metadata: { namespace: 'velero', name }, spec, status });
    // Velero signs as soon as time passes. A request may be deleted meanwhile.
    this.pace.onSleep = () => void catchFailure(this.#sign());
  }

  /** Saves an object; with `live` it is in the cluster too, as it is or changed. */
  save(kind: Kind, object: KubernetesObject, live: object | null = null): void {
    const { name, namespace } = object.metadata;
    const folder = namespace === undefined ? 'cluster' : `namespaces/${namespace}`;
    const whole = { apiVersion: kind.apiVersion, kind: kind.kind, ...object };
    this.files[`resources/${resourceOf(kind)}/${folder}/${name}.json`] = JSON.stringify(whole);
    if (live !== null) this.cluster.add(kind, { ...object, ...live });
  }

  /** Digest of the tarball, as a plan has it. */
  get content(): string {
    return createHash('sha256').update(this.#file('BackupContents')).digest('hex');
  }

  /** Puts the files into the bucket as well, below `folder`, as Velero stores them. */
  store(folder: string, name = 'nightly'): void {
    const { results, volumes } = this;
    const { files } = storedFiles(name, [], { results, volumes, tarball: this.#file('BackupContents') });
    for (const [file, body] of files)
      this.s3.place(`${lists.bucket}/${folder}backups/${name}/${file}`, body.toString('latin1'));
  }

  async list(objects: readonly PlannedObject[]): Promise<StoredList> {
    return storeList(this.s3.regions, lists, holder, 'plan', objects);
  }

  /** Plans a restore of the namespace `shop`. `actions` has lines such as `create Job migrate`. */
  async plan(options: Partial<SurveyInput> = {}) {
    const survey = await surveyRestore(this.deps, {
      ...{ ...place, lists, backup: 'nightly', namespaces: ['shop'], resources: null, selector: null },
      ...{ namespaceMapping: {}, existing: 'keep', modifiers: [], ...options },
    });
    const objects = await readList<PlannedObject>(this.s3.regions, lists.region, survey.list, this.pace.signal());
    return { survey, objects, actions: objects.map(({ action, kind, name }) => `${action} ${kind} ${name}`) };
  }

  async #sign(): Promise<void> {
    for (const { metadata, spec } of await this.cluster.list<KubernetesObject>(veleroKinds.downloadRequest)) {
      const { target } = spec as { target: { kind: string } };
      this.cluster.edit(veleroKinds.downloadRequest, metadata, {
        status: { phase: 'Processed', downloadURL: target.kind },
      });
    }
  }

  #file(url: string): Buffer {
    if (url === 'BackupContents')
      return tarballOf(Object.entries(this.files).map(([path, content]) => ({ path, content })));
    return gzipSync(url === 'BackupVolumeInfos' ? this.volumes : this.results);
  }
}
