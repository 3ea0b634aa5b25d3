import { getPvState } from '../../../contracts/finalizers.ts';
import { ownValue } from '../../../lib/objects.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../../kubernetes/api/objects.ts';
import type { KubernetesPort } from '../../kubernetes/api/port.ts';
import { zoneOfVolume } from '../../kubernetes/volumes/volume-state.ts';
import type { BackupMethod } from '../../velero/api/volume-infos.ts';
import type { ClaimFinding, PlannedObject } from '../core/contract.ts';
import type { SavedObject } from '../core/saved-objects.ts';

export interface ClaimOptions {
  readonly remapped: boolean;
  /** The zones that the plan has chosen, by `namespace/name`. */
  readonly placed?: ReadonlyMap<string, string | undefined>;
  /** Source zone to target zone. */
  readonly zones?: Readonly<Record<string, string>> | undefined;
  listUsableZones(): Promise<readonly string[]>;
  readonly signal: AbortSignal;
}

/** Finds what blocks the PVCs to create, or leaves them empty. */
export async function findClaimProblems(
  cluster: KubernetesPort,
  saved: readonly SavedObject[],
  planned: readonly PlannedObject[],
  volumes: ReadonlyMap<string, BackupMethod>,
  { remapped, placed, zones: zoneMapping = {}, listUsableZones, signal }: ClaimOptions,
): Promise<{ findings: ClaimFinding[]; withData: number }> {
  const created = planned.filter(
    ({ resource, action }) => resource === 'persistentvolumeclaims' && action === 'create',
  );
  if (created.length === 0) return { findings: [], withData: 0 };
  const claims = new Map(
    saved
      .filter(({ resource }) => resource === 'persistentvolumeclaims')
      .map((one) => [`${one.namespace}/${one.name}`, one]),
  );
  const volumeObjects = new Map(
    saved
      .filter(({ resource }) => resource === 'persistentvolumes')
      .map((one) => [one.name, one.object as PersistentVolume]),
  );
  const classes = new Set((await cluster.list(kinds.storageClass, {}, signal)).map(({ metadata }) => metadata.name));
  const zones = new Set(await listUsableZones());
  const live = new Map(
    (await cluster.list<PersistentVolume>(kinds.volume, {}, signal)).map((volume) => [volume.metadata.name, volume]),
  );
  const findings: ClaimFinding[] = [];
  let withData = 0;
  for (const { from: source, namespace, name, data: promised } of created) {
    if (promised?.source === 'retained') {
      withData += 1;
      continue;
    }
    const claim = `${namespace}/${name}`;
    const savedPvc = claims.get(`${source}/${name}`)?.object as PersistentVolumeClaim | undefined;
    const spec = (savedPvc?.spec ?? {}) as {
      storageClassName?: string;
      volumeName?: string;
    };
    const volume = volumeObjects.get(spec.volumeName ?? '');
    const method = promised?.source === 'snapshot' ? 'native-snapshot' : volumes.get(spec.volumeName ?? '');
    const data = dataOf(volume, method ?? 'none');
    const about = { claim, ...(source !== namespace && { from: `${source}/${name}` }) };
    const hadNoVolume = !spec.volumeName && savedPvc?.status?.phase === 'Pending';
    if (data === null && !hadNoVolume)
      findings.push({
        ...about,
        code: 'no-data',
        detail: 'the backup has no data for its volume, so it is restored empty',
      });
    if (data !== null) withData += 1;
    const { storageClassName = '' } = spec;
    if (storageClassName !== '' && !classes.has(storageClassName) && data !== 'native-snapshot') {
      findings.push({
        ...about,
        code: 'no-storage-class',
        detail: `the cluster has no StorageClass ${storageClassName}`,
      });
    }
    const from = volume === undefined ? null : zoneOfVolume(volume);
    const zone = from === null ? null : (placed?.get(claim) ?? ownValue(zoneMapping, from) ?? from);
    if (data === 'native-snapshot' && zone !== null && !zones.has(zone)) {
      findings.push({
        ...about,
        code: 'zone-without-nodes',
        detail: `its volume would be created in ${zone}, which has no schedulable nodes`,
      });
    }
    const there = live.get(spec.volumeName ?? '');
    const standing = getPvState(there?.status?.phase);
    const isInTheWay = there !== undefined && (standing === 'released' || standing === 'stuck');
    if (isInTheWay && !remapped && promised?.volumeName === undefined && data === 'native-snapshot') {
      const detail = `PV ${there.metadata.name} is ${there.status?.phase} and blocks the restore. If its data is not needed, run \`kubectl delete pv ${there.metadata.name}\``;
      const leaving = standing === 'released' && there.spec.persistentVolumeReclaimPolicy === 'Delete';
      findings.push({ claim, code: 'volume-released', detail, ...(leaving && { leaving }) });
    }
  }
  return { findings, withData };
}

/** Null if there is no data. A retained volume is reused. */
function dataOf(volume: PersistentVolume | undefined, data: BackupMethod): BackupMethod | 'kept' | null {
  if (data !== 'none') return data;
  return volume !== undefined && volume.spec.persistentVolumeReclaimPolicy !== 'Delete' ? 'kept' : null;
}
