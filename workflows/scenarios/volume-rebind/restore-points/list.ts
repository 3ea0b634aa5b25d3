/** The restore points of every source as one list. Pure. */

import type { CurrentVolume } from '../../../../contracts/restore-points/lineage.ts';
import { findNewestRecord, inferLineage, isAbandoned } from '../../../../contracts/restore-points/lineage.ts';
import type { AbandonedData, RestorePoint } from '../../../../contracts/restore-points/lineage-record.ts';
import { parseLineageTags, readSavedLineage } from '../../../../contracts/restore-points/lineage-record.ts';
import { classifyOwner } from '../../../../contracts/restore-points/ownership.ts';
import { fromEbsSnapshot } from '../../../../contracts/restore-points/select.ts';
import { formatList } from '../../../../lib/text.ts';
import type { VolumeRebindInput } from '../contract.ts';
import { listClusterTagNames } from '../ebs/other-volumes.ts';
import type { RebindFacts, RebindPoint, RebindRequest } from '../model.ts';
import { findCurrentVolume, readLiveLineage, storageRoute } from '../storage.ts';
import { listCsiPoints } from './csi-snapshots.ts';
import { listEbsPoints } from './ebs-snapshots.ts';
import { listCopyPoints } from './tool-copies.ts';

/** Usable or not. Those of a PVC of the same name in another cluster are marked `isForeign`. */
function listPoints(request: RebindRequest, facts: RebindFacts): RebindPoint[] {
  const route = storageRoute(facts.cluster, facts.saved);
  const snapshots =
    route.kind === 'csi'
      ? listCsiPoints(request, facts, route)
      : route.kind === 'ebs'
        ? listEbsPoints(request, facts)
        : [];
  return [...snapshots, ...listCopyPoints(request, facts)];
}

export interface PvcLineage {
  /** The PVC's own restore points, and those that may be another cluster's. */
  readonly candidates: readonly RebindPoint[];
  /** Only the PVC's own. */
  readonly points: readonly RebindPoint[];
  readonly abandoned: readonly AbandonedData[];
  /** False if only saved definitions record it. They are written before the rollback, which may have been cancelled. */
  readonly isConfirmed: boolean;
  /** The part of `abandoned` that no record confirms. */
  readonly presumed: readonly AbandonedData[];
  readonly problems: readonly string[];
}

/** The restore points, and the data that earlier recoveries gave up. */
export function findLineage(request: RebindRequest, facts: RebindFacts): PvcLineage {
  const candidates = listPoints(request, facts);
  const points = candidates.filter(({ isForeign }) => !isForeign);
  const [live, saved] = [readLiveLineage(facts), readSavedLineage(facts.saved as readonly never[])];
  const names = listClusterTagNames(request, facts);
  const volumes = (facts.volumes?.candidates ?? []).filter(
    ({ clusters }) => classifyOwner(clusters, names) !== 'foreign',
  );
  const snapshots = points.flatMap((one) => (one.kind === 'ebs-snapshot' ? one.snapshot : []));
  const tagged = [facts.ec2Volume ?? [], volumes, snapshots].flat();
  const confirmed = [live.lineage?.abandoned ?? [], ...tagged.map(({ tags }) => parseLineageTags(tags))];
  const recorded = findNewestRecord([...confirmed, saved.lineage?.abandoned ?? []]);
  const current = findBoundVolume(facts);
  const { certain = [], presumed = [] } = current ? inferLineage(current, points, recorded) : {};
  return {
    ...{ candidates, points, presumed, abandoned: [...recorded, ...certain, ...presumed] },
    isConfirmed: confirmed.includes(recorded),
    problems: [live.problem, saved.problem].filter((problem) => problem !== undefined),
  };
}

/** Only a PV shows which volume the PVC has. A saved definition or a snapshot may name one that was replaced since. */
function findBoundVolume(facts: RebindFacts): CurrentVolume | null {
  const id = findCurrentVolume(facts);
  const boundAt = facts.cluster.volume?.createdAt;
  if (id === null || boundAt === undefined) return null;
  const described = facts.recycleBin?.volumes.find(({ volumeId }) => volumeId === id) ?? facts.ec2Volume;
  return { id, boundAt, createdAt: described?.createdAt, sourceSnapshotId: described?.sourceSnapshotId };
}

/** The facts without the abandoned volumes, except a named one, and without their snapshots. */
export function excludeAbandoned(
  facts: RebindFacts,
  input: VolumeRebindInput,
  abandoned: readonly AbandonedData[],
): RebindFacts {
  const { volumes, recycleBin, ec2Snapshots } = facts;
  const isKept = ({ volumeId }: { readonly volumeId: string }): boolean =>
    volumeId === input.volumeId || !abandoned.some(({ volume }) => volume === volumeId);
  const candidates = ec2Snapshots?.candidates.filter((one) => !isAbandoned(fromEbsSnapshot(one), abandoned)) ?? [];
  return {
    ...facts,
    ec2Snapshots: ec2Snapshots && { ...ec2Snapshots, candidates },
    ...(volumes && { volumes: { ...volumes, candidates: volumes.candidates.filter(isKept) } }),
    ...(recycleBin && { recycleBin: { ...recycleBin, volumes: recycleBin.volumes.filter(isKept) } }),
  };
}

export function listIds(points: readonly Pick<RestorePoint, 'id'>[]): string {
  return formatList(
    points.map(({ id }) => id),
    3,
  );
}
