/** A retained PV without data in the backup would point to the volume that the source still writes to. */

import { findReferences, replaceReferences } from '../../../contracts/aws-references.ts';
import { fieldsOf, ownValue } from '../../../lib/objects.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import type { PersistentVolumeClaim } from '../../kubernetes/api/objects.ts';
import type { KubernetesPort } from '../../kubernetes/api/port.ts';
import type { BackupMethod } from '../../velero/api/volume-infos.ts';
import type { Requirement } from '../core/contract.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import type { Translation } from './references.ts';
import { describeMappingField } from './references.ts';

export interface SharedVolumes {
  /** Block volumes, as `namespace/name (volume PV)`. They block the restore: without its PVC, a StatefulSet would start on an empty one. */
  readonly blockVolumes: readonly string[];
  /** The PVCs and PVs of file systems. The backup promises no data for them. */
  readonly fileSystems: ReadonlySet<SavedObject>;
  /** Those of them that are not restored, with the reason. */
  readonly leftOut: ReadonlyMap<SavedObject, string>;
  readonly requirements: readonly Requirement[];
}

/** A file system is mapped to its replica, or the target has a PVC of its own, or its PVC is left out. */
export async function planSharedVolumes(
  cluster: KubernetesPort,
  selected: readonly SavedObject[],
  {
    methods,
    namespaceMapping,
  }: { methods: ReadonlyMap<string, BackupMethod>; namespaceMapping: Readonly<Record<string, string>> },
  translation: Translation,
  signal: AbortSignal,
): Promise<SharedVolumes> {
  const claims = new Map(
    selected.flatMap((one) =>
      one.resource === 'persistentvolumeclaims' ? [[`${one.namespace}/${one.name}`, one]] : [],
    ),
  );
  const blockVolumes: string[] = [];
  const fileSystems = new Set<SavedObject>();
  const leftOut = new Map<SavedObject, string>();
  const requirements: Requirement[] = [];
  for (const volume of selected.filter(({ resource }) => resource === 'persistentvolumes')) {
    const { persistentVolumeReclaimPolicy: policy, claimRef, csi, nfs } = fieldsOf(volume.object.spec);
    const path = `${fieldsOf(claimRef).namespace}/${fieldsOf(claimRef).name}`;
    const claim = claims.get(path);
    if (claim === undefined || policy === 'Delete' || (methods.get(volume.name) ?? 'none') !== 'none') continue;
    const { driver, volumeHandle = '' } = fieldsOf(csi);
    if (driver !== 'efs.csi.aws.com' && nfs === undefined) {
      blockVolumes.push(`${path} (volume ${volume.name})`);
      continue;
    }
    fileSystems.add(volume).add(claim);
    const leave = (why: string): void => {
      for (const one of [volume, claim]) leftOut.set(one, why);
    };
    const ids = findReferences(String(volumeHandle)).map(({ value }) => value);
    const unmapped = ids.filter((id) => !translation.mapping.has(id));
    const namespace = ownValue(namespaceMapping, claim.namespace ?? '') ?? claim.namespace ?? '';
    const own = await cluster.read<PersistentVolumeClaim>(kinds.claim, { namespace, name: claim.name }, signal);
    const subject = `PVC ${namespace}/${claim.name}`;
    const next =
      'Check that the file system has the data and is writable. An EFS replica is read-only until its replication is deleted.';
    if (own?.status?.phase === 'Bound') {
      leave('the cluster has its own PVC of this name');
      requirements.push({
        detail: `${subject} keeps its own volume, which the backup has no data for`,
        next,
        isUnmet: false,
      });
    } else if (ids.length > 0 && unmapped.length === 0) {
      const handle = replaceReferences(String(volumeHandle), translation.mapping);
      requirements.push({
        detail: `${subject} uses EFS ${handle}, which the backup has no data for`,
        next,
        isUnmet: false,
      });
    } else {
      leave('its file system belongs to the source');
      const advice = `Create the PVC in ${translation.target.cluster}, and re-run the restore.`;
      for (const id of unmapped.length === 0 ? [undefined] : unmapped) {
        requirements.push({
          detail: `${subject} is left out, because the backup has no data for it and ${id ?? 'its NFS share'} belongs to ${translation.source.cluster}`,
          next:
            id === undefined
              ? advice
              : `Map ${id} to a replica in \`${describeMappingField(translation)}\` of the inventory. Or: ${advice}`,
          isUnmet: true,
          ...(id !== undefined && { unmapped: id }),
        });
      }
    }
  }
  return { blockVolumes, fileSystems, leftOut, requirements };
}
