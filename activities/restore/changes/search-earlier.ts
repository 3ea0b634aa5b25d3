/** Searches the backups before the latest one for what it lacks. A backup is downloaded only if its list of objects has some of that. */

import type { DatedBackup } from '../../../contracts/restore-points/changes.ts';
import { searchBounds } from '../../../contracts/restore-points/changes.ts';
import { catchFailure, RekindleError } from '../../../errors/rekindle-error.ts';
import { groupBy, ownValue } from '../../../lib/objects.ts';
import type { PersistentVolumeClaim } from '../../kubernetes/api/objects.ts';
import { controllerOf } from '../../kubernetes/api/objects.ts';
import type { BackedUpItem } from '../../velero/api/contract.ts';
import { parseVolumeInfos } from '../../velero/api/volume-infos.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import type { SavedBackup } from '../archive/open-saved.ts';
import { findFiles, openFound, openSaved, readObjectList } from '../archive/open-saved.ts';
import type { BackupGaps } from '../core/contract.ts';
import { LiveKinds } from '../core/live-kinds.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import { indexSavedObjects, nameOf } from '../core/saved-objects.ts';
import { resolveSelection } from '../plan/resolve-selection.ts';
import { isDeployed } from './compare-backups.ts';
import type { Disappearance, EarlierState, SearchEarlierInput } from './contract.ts';

const maxNamed = 20;
const maxDisappearances = 5;
const pvcKind = 'PersistentVolumeClaim';
const pvcResource = 'persistentvolumeclaims';
/** Every backup lists other objects of these kinds, which is no reason to download it. */
const shortLivedKinds =
  /^(Pod|PodMetrics|ReplicaSet|ControllerRevision|Job|Event|Endpoints|EndpointSlice|Lease|PersistentVolume|VolumeSnapshot\w*)$/;

export async function findInEarlierBackups(
  deps: RestoreDependencies,
  input: SearchEarlierInput,
): Promise<EarlierState> {
  const { pace } = deps;
  const deadline = pace.now() + searchBounds.seconds * 1000;
  const search = new Search(deps, input);
  const disappearances: Disappearance[] = [];
  const unread: string[] = [];
  let missingAt = input.latest.startedAt;
  for (const backup of input.earlier) {
    pace.report(`searching backup ${backup.name}`);
    const found = await catchFailure(search.read(backup));
    if (found instanceof RekindleError) {
      unread.push(`${backup.name} (${found.code})`);
    } else {
      if (found !== null) disappearances.push({ ...found, backup, missingAt });
      missingAt = backup.startedAt;
    }
    if (search.isComplete()) break;
    const isFull = disappearances.length >= maxDisappearances && !search.hasGaps();
    if (isFull || pace.now() >= deadline || backup === input.earlier.at(-1))
      return { disappearances, unread, gaveUpAt: backup };
  }
  return { disappearances, unread };
}

/** Objects are identified as `Secret shop/api-keys`, with their namespace in the backup. */
class Search {
  readonly #deps: RestoreDependencies;
  readonly #input: SearchEarlierInput;
  readonly #needed: Map<string, BackupGaps['needed'][number]>;
  readonly #blank: Map<string, BackupGaps['blankPvcs'][number]>;
  /** The objects of the backups that were read. */
  readonly #seen = new Set<string>();
  #live: LiveKinds | undefined;

  constructor(deps: RestoreDependencies, input: SearchEarlierInput) {
    this.#deps = deps;
    this.#input = input;
    this.#needed = new Map(input.gaps.needed.map((one) => [nameOf(one), one]));
    this.#blank = new Map(input.gaps.blankPvcs.map((one) => [nameOf({ ...one, kind: pvcKind }), one]));
  }

  hasGaps(): boolean {
    return this.#needed.size + this.#blank.size > 0;
  }

  isComplete(): boolean {
    return !this.#input.wantsAny && !this.hasGaps();
  }

  /** Null if the backup has nothing that is searched for. */
  async read(backup: DatedBackup): Promise<Omit<Disappearance, 'backup' | 'missingAt'> | null> {
    const { content: _ofLatest, wantsAny, ...place } = this.#input;
    const blank = [...this.#blank].filter(([, { createdAt }]) => Date.parse(createdAt) >= Date.parse(backup.startedAt));
    const wanted = new Set([...this.#needed.keys(), ...blank.map(([name]) => name)]);
    if (!wantsAny && wanted.size === 0) return null;
    if (wantsAny) await this.#readLatest();
    const found = await findFiles(this.#deps, { ...place, backup: backup.name });
    const listed = await readObjectList(found);
    if (listed !== null && !listed.some((item) => this.#mayBeWanted(item, wanted))) return null;
    const latest = await this.#readLatest();
    const saved = await openFound(this.#deps, found);
    const all = await this.#listLost(saved);
    // A restore selects by kind, and one of a PVC by none.
    const kinds = new Set(
      all.flatMap(({ name, resource }) =>
        this.#needed.has(name) ? [resource, this.#needed.get(name)?.userResource] : [],
      ),
    );
    const lost = wantsAny || kinds.has(pvcResource) ? all : all.filter(({ resource }) => kinds.has(resource));
    const users = lost.flatMap(({ name }) => this.#needed.get(name) ?? []);
    const objects = [
      ...users.map((one) => ({ name: nameOf(one), neededBy: one.user })),
      ...lost.flatMap(({ name }) => (this.#needed.has(name) ? [] : { name })),
    ];
    for (const { name } of lost) this.#needed.delete(name);
    const pvcs = this.#listEarlierVolumes(saved, latest, blank);
    if (pvcs.length + lost.length === 0) return null;
    const resources = new Set([
      ...lost.map(({ resource }) => resource),
      ...users.map(({ userResource }) => userResource),
    ]);
    return { objects: objects.slice(0, maxNamed), objectCount: objects.length, resources: [...resources].sort(), pvcs };
  }

  /** Opening it also keeps it in the worker's cache, for the restore. */
  async #readLatest(): Promise<readonly SavedObject[]> {
    const { objects } = await openSaved(this.#deps, { ...this.#input, backup: this.#input.latest.name });
    if (this.#seen.size === 0) this.#markSeen(objects);
    return objects;
  }

  /** Returns the names of those that are new. */
  #markSeen(objects: readonly SavedObject[]): Map<SavedObject, string> {
    const added = new Map<SavedObject, string>();
    for (const [resource, same] of groupBy(objects, (one) => one.resource)) {
      const kind = same[0]?.object.kind ?? resource;
      for (const one of same) {
        const name = nameOf({ kind, namespace: one.namespace, name: one.name });
        if (!this.#seen.has(name)) added.set(one, name);
        this.#seen.add(name);
      }
    }
    return added;
  }

  #mayBeWanted(item: BackedUpItem, wanted: ReadonlySet<string>): boolean {
    const { wantsAny, namespaces } = this.#input;
    const kind = item.type.split('/').at(-1) ?? '';
    const name = nameOf({ ...item, kind });
    if (wanted.has(name)) return true;
    const isSelected = namespaces?.includes(item.namespace ?? '') ?? true;
    return wantsAny && isSelected && !shortLivedKinds.test(kind) && !this.#seen.has(name);
  }

  /** The selected objects that neither a later backup nor the cluster has. */
  async #listLost({ objects }: SavedBackup): Promise<{ name: string; resource: string }[]> {
    const { clusters, pace } = this.#deps;
    this.#live ??= await LiveKinds.of(clusters.cluster(this.#input.cluster), pace.signal());
    const selected = new Set(resolveSelection(this.#input, objects, this.#live).chosen);
    const lost: { name: string; resource: string }[] = [];
    const added = this.#markSeen(objects);
    const names = new Set(added.values());
    for (const [one, name] of added) {
      const { resource, namespace } = one;
      if (!selected.has(one) || resource === 'namespaces' || !(this.#needed.has(name) || isDeployed(one))) continue;
      // An operator that still exists has retired this PVC.
      const owner = controllerOf(one.object);
      if (owner && !this.#needed.has(name) && !names.has(nameOf({ ...owner, namespace }))) continue;
      const live = await this.#live.find(resource, namespace && this.#mapNamespace(namespace), one.name);
      if (live === null && this.#live.silence(resource) === null) lost.push({ name, resource });
    }
    return lost;
  }

  /** Those of the blank PVCs for which the backup has the data of another volume. */
  #listEarlierVolumes(
    { backup, objects, infos }: SavedBackup,
    latest: readonly SavedObject[],
    blank: readonly (readonly [string, BackupGaps['blankPvcs'][number]])[],
  ): Disappearance['pvcs'] {
    const savedOf = indexSavedObjects(objects, {});
    const methods = parseVolumeInfos(infos, `BackupVolumeInfos of ${backup.metadata.name}`);
    const getUid = (one: SavedObject | undefined): string | undefined => one?.object.metadata.uid;
    const intact = new Set(
      latest
        .filter(
          (one) =>
            one.resource === pvcResource &&
            getUid(savedOf({ resource: pvcResource, from: one.namespace, name: one.name })) === getUid(one),
        )
        .map(getReplicaGroup),
    );
    return blank.flatMap(([key, { namespace, name, createdAt, volume }]) => {
      const saved = savedOf({ resource: pvcResource, from: namespace, name });
      const pvName = (saved?.object as PersistentVolumeClaim | undefined)?.spec?.volumeName ?? volume;
      const method = methods.get(pvName) ?? 'none';
      if (pvName === volume || method === 'none') return [];
      this.#blank.delete(key);
      return {
        claim: `${this.#mapNamespace(namespace)}/${name}`,
        createdAt,
        hasIntactPeer: intact.has(getReplicaGroup({ namespace, name })),
        isEbsSnapshot: method === 'native-snapshot',
      };
    });
  }

  #mapNamespace(namespace: string): string {
    return ownValue(this.#input.namespaceMapping, namespace) ?? namespace;
  }
}

/** The same for PVCs whose names differ only in an ordinal. */
function getReplicaGroup({ namespace, name }: Pick<SavedObject, 'namespace' | 'name'>): string {
  return `${namespace}/${name.replace(/-\d+$/, '-N')}`;
}
