/** Reads the lineage in a PVC's saved definitions, which outlive its PVs, its volumes and its cluster. */

import pLimit from 'p-limit';
import { findNewestRecord, listAncestors } from '../../../contracts/restore-points/lineage.ts';
import { type AbandonedData, readSavedLineage } from '../../../contracts/restore-points/lineage-record.ts';
import { catchFailure, RekindleError } from '../../../errors/rekindle-error.ts';
import { groupBy } from '../../../lib/objects.ts';
import { clusterDefinitionsPrefix, getPvcOfKey } from '../../aws/s3/keys.ts';
import type { PersistentVolume } from '../../kubernetes/api/objects.ts';
import { findDefinitions } from '../../storage/reports/activities.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import type { SurveyInput } from '../core/contract.ts';
import type { SavedClaim } from './lineage.ts';

const readsAtOnce = 8;
const evacuationFolder = 'kube-system/persistentvolumes.';

export interface SavedRecord {
  readonly abandoned: readonly AbandonedData[];
  /** The earlier volumes of the PVC, if a recovery has replaced one since the backup. */
  readonly replaced?: readonly string[];
  /** A save of this PVC exists, but cannot be read. */
  readonly problem?: string | undefined;
}

/** In the order of `claims`. Null if the artefact bucket cannot be listed: a restore must work without it. */
export async function findSavedRecords(
  { regions, sealing, pace }: RestoreDependencies,
  { cluster, lists }: SurveyInput,
  claims: readonly SavedClaim[],
  backupTime: string | null,
): Promise<readonly SavedRecord[] | null> {
  const prefix = clusterDefinitionsPrefix(cluster);
  const objects = await catchFailure(regions.region(lists.region).list(lists.bucket, prefix, pace.signal()));
  if (objects instanceof RekindleError) return null;
  const folders = new Set(objects.map(({ key }) => getPvcOfKey(key)));
  const limited = pLimit(readsAtOnce);
  const read = async (path: string): Promise<{ saved: readonly PersistentVolume[]; problem?: string | undefined }> => {
    if (!folders.has(path)) return { saved: [] };
    const [namespace = '', name = ''] = path.split('/');
    const input = { ...lists, cluster, claim: { namespace, name } };
    const result = await catchFailure(limited(() => findDefinitions(regions, sealing(), input, pace)));
    if (result instanceof RekindleError) return { saved: [], problem: result.message };
    return { saved: (result.found?.definitions ?? []) as readonly never[], problem: result.skipped?.[0] };
  };
  // An evacuation saves the PVs of a zone together.
  const zones = await Promise.all([...folders].filter((path) => path.startsWith(evacuationFolder)).map(read));
  const evacuated = zones.flatMap(({ saved }) => saved);
  const byPvc = groupBy(evacuated, ({ spec }) => `${spec?.claimRef?.namespace}/${spec?.claimRef?.name}`);
  return Promise.all(
    claims.map(async ({ claim: { metadata } }) => {
      const path = `${metadata.namespace}/${metadata.name}`;
      const { saved, problem } = await read(path);
      const records = [saved, ...(byPvc.get(path) ?? []).map((pv) => [pv])].map(readSavedLineage);
      return {
        abandoned: findNewestRecord(records.map(({ lineage }) => lineage?.abandoned ?? [])),
        replaced: records.flatMap(({ lineage }) =>
          Date.parse(lineage?.recordedAt ?? '') > Date.parse(backupTime ?? '') ? listAncestors(lineage) : [],
        ),
        problem: problem ?? records.find((one) => one.problem)?.problem,
      };
    }),
  );
}
