/** Adapts a backup to the region and account of its off-site copy: snapshot IDs, zones, StorageClasses and KMS keys. Pure. */

import { inTreeEbs, isEbsDriver } from '../../../contracts/ebs-driver.ts';
import { fieldsOf, objectsOf, ownValue } from '../../../lib/objects.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../../kubernetes/api/objects.ts';
import type { KubernetesObject } from '../../kubernetes/api/port.ts';
import { zoneOf } from '../../kubernetes/nodes/scheduling.ts';
import type { Occupants } from '../../kubernetes/scheduler/node-supply.ts';
import { Placer } from '../../kubernetes/scheduler/placer.ts';
import { zoneOfVolume } from '../../kubernetes/volumes/volume-state.ts';
import { parseVolumeInfos, parseVolumeRecords, type VolumeInfo } from '../../velero/api/volume-infos.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import { specOf } from '../transform/neutralise.ts';
import type { PatchedObject } from '../transform/patches.ts';
import type { CopiedSnapshot } from './contract.ts';

type Mapping = Readonly<Record<string, string>>;

export const storageClassResource = 'storageclasses.storage.k8s.io';
const regionLabels: readonly string[] = ['topology.kubernetes.io/region', 'failure-domain.beta.kubernetes.io/region'];
const zoneIdLabel = 'topology.k8s.aws/zone-id';

export function isRegionLabel(key: string): boolean {
  return regionLabels.includes(key);
}

/** The volume information with each copy in place of its source snapshot. The copy of a CSI snapshot is a plain EBS snapshot. */
export function replaceSnapshots(infos: string | null, file: string, copies: readonly CopiedSnapshot[]): string | null {
  if (infos === null) return null;
  const byVolume = new Map(copies.map((copy) => [copy.volume, copy]));
  const replace = (info: VolumeInfo): VolumeInfo => {
    const copy = byVolume.get(info.pvName ?? '');
    if (copy === undefined) return info;
    const { csiSnapshotInfo: _csi, nativeSnapshotInfo: native, ...rest } = info;
    const nativeSnapshotInfo = {
      snapshotHandle: copy.snapshotId,
      volumeType: native?.volumeType || (copy.volumeType ?? ''),
      volumeAZ: native?.volumeAZ || (copy.zone ?? ''),
      iops: native?.iops ?? String(copy.iops ?? ''),
    };
    return { ...rest, backupMethod: 'NativeSnapshot', nativeSnapshotInfo };
  };
  return JSON.stringify(parseVolumeRecords(infos, file).map(replace));
}

/** The PVCs whose data is in the original backup and not in the copy, as `namespace/name`. */
export function listUncopiedClaims(
  selected: readonly SavedObject[],
  infos: string | null,
  copies: readonly CopiedSnapshot[],
): string[] {
  const methods = parseVolumeInfos(infos, 'BackupVolumeInfos');
  const copied = new Set(copies.map(({ volume }) => volume));
  return selected.flatMap(({ resource, namespace, name, object }) => {
    if (resource !== 'persistentvolumeclaims') return [];
    const { volumeName = '' } = (object as PersistentVolumeClaim).spec ?? {};
    return (methods.get(volumeName) ?? 'none') === 'none' || copied.has(volumeName) ? [] : `${namespace}/${name}`;
  });
}

export function listVolumeZones(saved: readonly SavedObject[]): string[] {
  return saved.flatMap(({ resource, object }) =>
    resource === 'persistentvolumes' && object.spec !== undefined
      ? (zoneOfVolume(object as PersistentVolume) ?? [])
      : [],
  );
}

/** A standby that is scaled to zero will have the zones of its node groups. */
export function listTargetZones(target: Occupants): readonly string[] {
  const usable = new Placer(target).listUsableZones();
  if (usable.length > 0) return usable;
  return [
    ...target.nodes.flatMap((node) => zoneOf(node) ?? []),
    ...(target.groups ?? []).flatMap(({ zones }) => zones),
  ];
}

/**
 * Gives each zone that the target lacks one of the target's: the one with the same letter, or else the least used one, so
 * that replicas stay apart. `given` is the operator's mapping, and is not part of the result.
 */
export function chooseZones(sourceZones: readonly string[], targetZones: readonly string[], given: Mapping): Mapping {
  const targets = [...new Set(targetZones)].sort();
  const sources = [...new Set(sourceZones)].sort();
  const used = sources.flatMap((zone) => ownValue(given, zone) ?? (targets.includes(zone) ? zone : []));
  const open = sources.filter((zone) => ownValue(given, zone) === undefined && !targets.includes(zone));
  const chosen = new Map<string, string>();
  const assign = (zone: string, to: string | undefined) => {
    if (to === undefined || chosen.has(zone)) return;
    chosen.set(zone, to);
    used.push(to);
  };
  const countUses = (zone: string) => used.filter((one) => one === zone).length;
  for (const zone of open)
    assign(
      zone,
      targets.find((to) => to.at(-1) === zone.at(-1) && countUses(to) === 0),
    );
  for (const zone of open) assign(zone, targets.toSorted((one, other) => countUses(one) - countUses(other))[0]);
  return Object.fromEntries([...chosen].sort());
}

function isEbsClass(storageClass: KubernetesObject): boolean {
  const provisioner = String(fieldsOf(storageClass).provisioner);
  return isEbsDriver(provisioner) || provisioner === inTreeEbs;
}

/** Maps each class of a copied PVC that the target will not have to its default EBS class, if there is one. */
export function chooseStorageClasses(
  used: readonly string[],
  restored: readonly string[],
  live: readonly KubernetesObject[],
  given: Mapping,
): Mapping {
  const isDefault = ({ metadata }: KubernetesObject) =>
    metadata.annotations?.['storageclass.kubernetes.io/is-default-class'] === 'true';
  const fallback = live.filter(isEbsClass).find(isDefault)?.metadata.name;
  if (fallback === undefined) return {};
  const known = new Set(['', ...restored, ...live.map(({ metadata }) => metadata.name), ...Object.keys(given)]);
  return Object.fromEntries([...new Set(used)].sort().flatMap((name) => (known.has(name) ? [] : [[name, fallback]])));
}

/** New replicas of a StatefulSet must use the mapped class too. */
export function mapClaimTemplates(saved: readonly SavedObject[], classes: Mapping): PatchedObject[] {
  return saved.flatMap((one) => {
    if (one.resource !== 'statefulsets.apps') return [];
    const templates = objectsOf(specOf(one).volumeClaimTemplates);
    const mapped = templates.map((template) => {
      const spec = fieldsOf(template.spec);
      const storageClassName = ownValue(classes, String(spec.storageClassName));
      return storageClassName === undefined ? template : { ...template, spec: { ...spec, storageClassName } };
    });
    const isChanged = mapped.some((template, index) => template !== templates[index]);
    return isChanged ? { saved: one, patch: { spec: { volumeClaimTemplates: mapped } } } : [];
  });
}

/** A restored EBS class encrypts with the target's default key instead of the source's, and allows the mapped zones. */
export function relocateStorageClasses(saved: readonly SavedObject[], topology: Mapping): PatchedObject[] {
  return saved.flatMap((one) => {
    if (one.resource !== storageClassResource || !isEbsClass(one.object)) return [];
    const { parameters, allowedTopologies } = fieldsOf(one.object);
    // The drivers ignore the case of parameter names.
    const keys = Object.keys(fieldsOf(parameters)).filter((name) => name.toLowerCase() === 'kmskeyid');
    const mapped = objectsOf(allowedTopologies).map((term) => ({
      matchLabelExpressions: objectsOf(term.matchLabelExpressions).map(({ key, values }) => ({
        key,
        values: [...new Set([values].flat().map((value) => ownValue(topology, String(value)) ?? value))],
      })),
    }));
    const patch = {
      ...(keys.length > 0 && { parameters: Object.fromEntries(keys.map((name) => [name, null])) }),
      ...(mapped.length > 0 && { allowedTopologies: mapped }),
    };
    return Object.keys(patch).length === 0 ? [] : { saved: one, patch };
  });
}

/** Removes the region and zone ID from a PV. Its zone, which is replaced later, implies both. */
export function removeRegion(volume: PersistentVolume): PersistentVolume {
  const isKept = (key: string) => !isRegionLabel(key) && key !== zoneIdLabel;
  const { metadata, spec } = volume;
  const labels = Object.fromEntries(Object.entries(metadata.labels ?? {}).filter(([key]) => isKept(key)));
  const nodeSelectorTerms = (spec.nodeAffinity?.required?.nodeSelectorTerms ?? []).map((term) => ({
    ...term,
    matchExpressions: (term.matchExpressions ?? []).filter(({ key }) => isKept(key)),
  }));
  return {
    ...volume,
    metadata: { ...metadata, ...(metadata.labels && { labels }) },
    spec: { ...spec, nodeAffinity: { required: { nodeSelectorTerms } } },
  };
}
