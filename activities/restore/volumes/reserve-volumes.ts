/** Reserves the planned PVs for their PVCs and creates the missing PVCs, so that neither engine provisions or fills a volume for them. */

import { marks } from '../../../contracts/marks.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { fieldsOf, ownValue } from '../../../lib/objects.ts';
import { plural } from '../../../lib/text.ts';
import { findObject } from '../../kubernetes/api/find-object.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../../kubernetes/api/objects.ts';
import { findMissingPermissions, type KubernetesPermission } from '../../kubernetes/api/permissions.ts';
import type { KubernetesPort } from '../../kubernetes/api/port.ts';
import { includeInBackups } from '../../kubernetes/volumes/leftover-label.ts';
import { getHandle } from '../../kubernetes/volumes/volume-state.ts';
import { applyObject } from '../apply/apply-object.ts';
import type { ApplySources } from '../apply/opened-plan.ts';
import { ServedKinds } from '../apply/served-kinds.ts';
import { AdaptiveWritePool } from '../apply/write-pool.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import { openSaved } from '../archive/open-saved.ts';
import type { PlannedObject, ReserveVolumesInput, SurveyInput } from '../core/contract.ts';
import { indexSavedObjects, nameOf, type SavedObject } from '../core/saved-objects.ts';
import { readList } from '../core/stored-list.ts';
import { readModifiers } from '../transform/modifiers.ts';
import { type Prepared, prepareObject } from '../transform/prepare-object.ts';
import { noVolumes } from '../transform/volumes.ts';
import { isRetained, type SavedClaim } from './lineage.ts';
import { reservedAnnotation } from './retained.ts';

export async function reserveVolumes(deps: RestoreDependencies, input: ReserveVolumesInput): Promise<string> {
  const { regions, pace } = deps;
  const port = deps.clusters.cluster(input.cluster);
  const hasVolume = ({ data }: PlannedObject) => data?.volumeName !== undefined;
  const planned = await readList(regions, input.lists.region, input.list, pace.signal(), hasVolume);
  const savedOf = indexSavedObjects((await openSaved(deps, input)).objects, input.namespaceMapping);
  const { recoveryId, workflowId, backup, restoreName, namespaceMapping: mapping } = input;
  const context = {
    ...{ recoveryId, workflowId, backup, restoreName, mapping, modifiers: readModifiers(input.modifiers) },
    ...{ keepNodePorts: false, restoreStatus: [], volumes: noVolumes },
  };
  const sources: ApplySources = {
    ...{ port, pace, recoveryId, mapping, existing: 'keep', lanes: new AdaptiveWritePool(pace) },
    bulk: deps.clusters.bulk(input.cluster),
    kinds: await ServedKinds.of(port, pace),
    prepare: (saved) => prepareObject(saved, context),
  };
  for (const [index, one] of planned.entries()) {
    const ref = { namespace: one.namespace ?? '', name: one.name };
    pace.report(`PVC ${ref.namespace}/${ref.name}, ${index + 1} of ${planned.length}`);
    const claim = (await findObject(port, kinds.claim, ref, pace.signal())) as PersistentVolumeClaim | null;
    const { volumeName = '' } = one.data ?? {};
    const lateClass = ownValue(input.latePvs ?? {}, volumeName);
    const storageClassName =
      lateClass ?? (await reserveVolume(port, one, claim, recoveryId)).spec.storageClassName ?? '';
    const lineage = lateClass === undefined && ownValue(input.lineages ?? {}, volumeName);
    if (lineage)
      await port.patch(kinds.volume, { name: volumeName }, { metadata: { annotations: { [marks.lineage]: lineage } } });
    if (claim !== null || one.data?.replacesUid !== undefined) continue;
    if ((await findObject(port, kinds.namespace, { name: ref.namespace }, pace.signal())) === null) {
      const home = { resource: 'namespaces', namespace: null, name: ref.namespace };
      const bare = { ...home, object: { apiVersion: 'v1', kind: 'Namespace', metadata: { name: ref.namespace } } };
      const namespace = { ...home, kind: 'Namespace', from: null, action: 'create' } as const;
      await create(namespace, savedOf(namespace) ?? bare, sources);
    }
    const binding = { volumeName, storageClassName };
    const prepare = (saved: SavedObject): Prepared => {
      const prepared = sources.prepare(saved);
      if (prepared.kind !== 'create') return prepared;
      return { ...prepared, object: { ...prepared.object, spec: { ...fieldsOf(prepared.object.spec), ...binding } } };
    };
    await create(one, savedOf(one), { ...sources, prepare });
  }
  return `reserved ${plural(planned.length, 'PV')}`;
}

/** A PV whose claimRef has a name and no uid binds only to a PVC of that name. */
async function reserveVolume(
  port: KubernetesPort,
  { namespace, name, data }: PlannedObject,
  claim: PersistentVolumeClaim | null,
  recoveryId: string,
): Promise<PersistentVolume> {
  const { volumeName = '', handle, replacesUid, source } = data ?? {};
  const target = `PVC ${namespace}/${name}`;
  const volume = (await findObject(port, kinds.volume, { name: volumeName })) as PersistentVolume | null;
  const drifted = (what: string) => new RekindleError('drifted', `${what} after planning`);
  if (volume === null || volume.metadata.deletionTimestamp !== undefined) throw drifted(`PV ${volumeName} was deleted`);
  if (handle !== undefined && getHandle(volume) !== handle) throw drifted(`the volume of PV ${volumeName} changed`);
  const otherVolume = claim?.spec.volumeName && claim.spec.volumeName !== volumeName;
  if (otherVolume && claim.metadata.uid !== replacesUid) throw drifted(`${target} was bound to another PV`);
  const { claimRef } = volume.spec;
  if (claimRef !== undefined && (claimRef.namespace !== namespace || claimRef.name !== name))
    throw drifted(`PV ${volumeName} was assigned to PVC ${claimRef.namespace}/${claimRef.name}`);
  if (claimRef !== undefined && (claimRef.uid === undefined || claimRef.uid === claim?.metadata.uid)) {
    await includeInBackups(port, volume);
    return volume;
  }
  if (source === 'retained' && !isRetained(volume)) throw drifted(`the reclaim policy of PV ${volumeName} changed`);
  const { uid = '', resourceVersion = '' } = volume.metadata;
  const reference = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace, name };
  const patch = {
    metadata: { annotations: { [reservedAnnotation]: recoveryId } },
    spec: { claimRef: { ...reference, uid: null, resourceVersion: null } },
  };
  await port.patch(kinds.volume, { name: volumeName }, patch, { uid, resourceVersion });
  await includeInBackups(port, volume);
  return volume;
}

/** An object that a controller created first is left alone: its PVC binds to the reserved PV as well. */
async function create(planned: PlannedObject, saved: SavedObject | undefined, sources: ApplySources): Promise<void> {
  const { outcome, code = 'rejected-by-api', why } = await applyObject(planned, saved, sources);
  if (outcome === 'failed') throw new RekindleError(code, `${nameOf(planned)} could not be created: ${why}`);
}

export async function findReservationObstacle(
  port: KubernetesPort,
  { engine }: SurveyInput,
  saved: readonly SavedClaim[],
): Promise<string | undefined> {
  if (engine === undefined || engine === 'velero') return '`engine` is velero';
  if (saved.some(({ volume }) => volume === undefined)) return 'the selection does not include the PVs';
  const [missing] = await listMissingPermissions(port, [{ verb: 'create', group: '', resource: 'persistentvolumes' }]);
  return missing;
}

export async function listMissingPermissions(
  cluster: KubernetesPort,
  further: readonly KubernetesPermission[] = [],
): Promise<string[]> {
  const missing = await findMissingPermissions(cluster, [
    ...further,
    { verb: 'create', group: '', resource: 'namespaces' },
    { verb: 'create', group: '', resource: 'persistentvolumeclaims' },
    { verb: 'patch', group: '', resource: 'persistentvolumes' },
  ]);
  return missing.length === 0
    ? []
    : [
        `the worker lacks permission to ${missing.join(' or ')}: apply deploy/rbac/namespace-restore-existing.yaml${further.length > 0 ? ' and volume-rebind.yaml' : ''}, with the command that \`rekindle doctor\` prints`,
      ];
}
