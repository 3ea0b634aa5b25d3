/** Reads the lineage in a PVC's saved definitions, which outlive its PVs, its volumes and its cluster. */

import pLimit from 'p-limit';
import { findNewestRecord } from '../../../contracts/restore-points/lineage.ts';
import { type AbandonedData, readSavedLineage } from '../../../contracts/restore-points/lineage-record.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { groupBy } from '../../../lib/objects.ts';
import { definitionsPrefix } from '../../aws/s3/keys.ts';
import type { PersistentVolume } from '../../kubernetes/api/objects.ts';
import { findDefinitions } from '../../storage/reports/activities.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import type { SurveyInput } from '../core/contract.ts';
import type { SavedClaim } from './lineage.ts';

const readsAtOnce = 8;

/** In the order of `claims`. Empty if the artefact bucket cannot be read: a restore must work without it. */
export async function findSavedRecords(
  { regions, sealing, pace }: RestoreDependencies,
  { cluster, lists }: SurveyInput,
  claims: readonly SavedClaim[],
): Promise<readonly (readonly AbandonedData[])[]> {
  const limited = pLimit(readsAtOnce);
  try {
    const prefix = `definitions/${encodeURIComponent(cluster)}/`;
    const objects = await regions.region(lists.region).list(lists.bucket, prefix, pace.signal());
    const folders = new Set(objects.map(({ key }) => `${key.split('/', 4).join('/')}/`));
    const read = async (namespace: string, name: string): Promise<readonly PersistentVolume[]> => {
      const input = { ...lists, cluster, claim: { namespace, name } };
      if (!folders.has(definitionsPrefix(input))) return [];
      const { found } = await limited(() => findDefinitions(regions, sealing(), input, pace));
      return (found?.definitions ?? []) as readonly never[];
    };
    // An evacuation saves the PVs of a zone together.
    const zones = [...folders].flatMap(
      (folder) => /\/kube-system\/(persistentvolumes\.[\w-]+)\/$/.exec(folder)?.[1] ?? [],
    );
    const evacuated = (await Promise.all(zones.map((name) => read('kube-system', name)))).flat();
    const byPvc = groupBy(evacuated, ({ spec }) => `${spec?.claimRef?.namespace}/${spec?.claimRef?.name}`);
    return await Promise.all(
      claims.map(async ({ claim }) => {
        const { namespace = '', name } = claim.metadata;
        const saves = [await read(namespace, name), ...(byPvc.get(`${namespace}/${name}`) ?? []).map((pv) => [pv])];
        return findNewestRecord(saves.map((save) => readSavedLineage(save).lineage?.abandoned ?? []));
      }),
    );
  } catch (error) {
    if (error instanceof RekindleError) return [];
    throw error;
  }
}
