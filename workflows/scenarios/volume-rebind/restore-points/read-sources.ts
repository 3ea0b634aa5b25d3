/** Fetches the sources of one PVC's history. A migration replays these reads, so each must keep its input. */

import type { SnapshotSearchResult } from '../../../../activities/aws/ec2/contract.ts';
import type { ClaimFacts } from '../../../../activities/kubernetes/volumes/contract.ts';
import type { ReadDefinitionsResult } from '../../../../activities/storage/reports/contract.ts';
import { unrelatedVolume } from '../../../../contracts/backup-tools.ts';
import { volumeId as volumeIdRule } from '../../../../contracts/names.ts';
import { listAncestors } from '../../../../contracts/restore-points/lineage.ts';
import { listPossibleClones } from '../../../../contracts/restore-points/ownership.ts';
import { prefetch } from '../../../engine/concurrency.ts';
import {
  findMoreSnapshots,
  findSnapshots,
  listClusterSnapshots,
  readDefinitions,
  readVolume,
} from '../../../shared/volumes/proxies.ts';
import { findClones, findRelatedVolumes } from '../ebs/related-volumes.ts';
import type { RebindFacts, RebindRequest } from '../model.ts';
import { withRecycleBin } from '../recycle-bin/assess.ts';
import { readOptional } from '../sources/assess.ts';
import { dropStaleVolume, knownVolumeId, savedVolume, storageRoute } from '../storage.ts';
import { findLineage, findReplacedPv } from './list.ts';

export async function readHistorySources(admitted: RebindRequest, cluster: ClaimFacts): Promise<RebindFacts> {
  const facts = await readSources(admitted, cluster);
  const replacedPv = findReplacedPv(admitted, facts);
  if (replacedPv === null) return facts;
  return { ...(await readSources(admitted, { ...cluster, volume: null, attachments: [] })), replacedPv };
}

async function readSources(
  admitted: RebindRequest,
  cluster: ClaimFacts,
  clones?: ReadonlySet<string>,
): Promise<RebindFacts> {
  const { input, settings } = admitted;
  const { cluster: name, namespace, pvc } = input;
  const { region, artefactBucket: bucket } = settings;
  const claim = { namespace, name: pvc };
  const incomplete = cluster.namespaceFound && (cluster.claim === null || cluster.volume === null);
  const preferKinds = [
    ...(cluster.claim === null ? ['PersistentVolumeClaim'] : []),
    ...(cluster.volume === null ? ['PersistentVolume'] : []),
  ];
  const unread: string[] = [];
  const definitions: ReadDefinitionsResult = incomplete
    ? await readOptional(
        'saved definitions',
        () => readDefinitions({ region, bucket, cluster: name, claim, preferKinds, withRecord: true }),
        { found: null },
        unread,
      )
    : { found: null };
  const kept = definitions.found;
  unread.push(...(definitions.skipped ?? []));
  const saved = dropStaleVolume(kept?.definitions ?? [], cluster.claim);
  const savedAt = kept?.savedAt ?? null;
  const doubt = saved.length > 0 && kept?.authenticity === 'unsigned' ? { savedByAnybody: kept.uri } : {};
  const records = { saved, savedAt, ...doubt, ...(definitions.record && { savedRecord: definitions.record }), unread };
  const none = { ...records, ec2Volume: null, volumeIdBasis: null, ec2Snapshots: null } as const;
  const noSnapshots = { supported: true, snapshots: [] };
  const route = storageRoute(cluster, saved);
  if (!cluster.namespaceFound || route.kind === 'unsupported')
    return { cluster, ...none, clusterSnapshots: noSnapshots };

  const known = knownVolumeId(cluster.volume, saved);
  const getKnownVolume =
    known && route.kind !== 'csi' ? prefetch(() => readVolume({ region, volumeId: known.volumeId })) : null;
  const list = () =>
    listClusterSnapshots({
      cluster: name,
      claim,
      volumeHandle: route.kind === 'csi' ? route.handle : (known?.volumeId ?? null),
      driver: route.kind === 'csi' ? route.driver : null,
      named: route.kind === 'csi' ? (input.snapshotId ?? null) : null,
    });
  // VolumeSnapshots are optional for EBS, because EC2 lists the snapshots itself.
  const clusterSnapshots =
    route.kind === 'csi' ? await list() : await readOptional('VolumeSnapshots', list, noSnapshots, unread);
  unread.push(...(clusterSnapshots.skipped ?? []));
  if (route.kind === 'csi') return { cluster, ...none, clusterSnapshots };

  const { regions = [], accounts = [] } = settings.snapshotCopies ?? {};
  const search = {
    volumeId: known?.volumeId ?? null,
    pvName: cluster.volume?.name ?? cluster.claim?.volumeName ?? savedVolume(saved)?.metadata.name ?? null,
    claim,
  };
  const found = await findSnapshots({
    region,
    ...search,
    snapshotHandles: clusterSnapshots.snapshots.flatMap(({ content }) => content.snapshotHandle ?? []),
    snapshotId: input.snapshotId ?? null,
  });
  const isOwn = ({ volumeId }: { readonly volumeId: string | null }): boolean => !clones?.has(volumeId ?? '');
  const askShared = async () => (await findMoreSnapshots({ region, sharedBy: accounts })).shared ?? [];
  const shared =
    accounts.length === 0 ? [] : await readOptional('snapshots shared by other accounts', askShared, [], unread);
  const ec2Snapshots = { ...found, shared, candidates: found.candidates.filter(isOwn) };
  const copies: SnapshotSearchResult[] = [];
  for (const other of regions.filter((one) => one !== region)) {
    const nothing = { vantage: { ...ec2Snapshots.vantage, region: other }, candidates: [], missing: [] };
    const ask = () => findMoreSnapshots({ region: other, ...search, snapshotId: input.snapshotId ?? null });
    copies.push(await readOptional(`snapshots in ${other}`, ask, nothing, unread));
  }
  // A snapshot records its volume id even if every object that named it was deleted. A copy has a dummy id.
  const doubtful = listPossibleClones(ec2Snapshots.candidates, search.pvName);
  const linked = ec2Snapshots.candidates.filter(
    ({ matches, volumeId }) =>
      volumeId !== null && volumeId !== unrelatedVolume && matches.some((match) => match !== 'named'),
  );
  const remembered = linked.find(({ volumeId }) => !doubtful.has(volumeId)) ?? linked[0];
  const volumeId = known?.volumeId ?? remembered?.volumeId ?? null;
  if (known === null && remembered !== undefined && definitions.record !== undefined) {
    // That volume's untagged snapshots belong to the PVC exactly as certainly as the tagged one.
    const find = async () => (await findMoreSnapshots({ region, volumeId })).candidates;
    const untagged = (await readOptional(`snapshots of ${volumeId}`, find, [], unread))
      .filter(({ snapshotId }) => !found.candidates.some((one) => one.snapshotId === snapshotId))
      .map((one) => ({
        ...one,
        matches: remembered.matches.filter((match) => match !== 'named'),
        clusters: remembered.clusters,
      }));
    ec2Snapshots.candidates = [...ec2Snapshots.candidates, ...untagged];
  }
  const facts: RebindFacts = {
    cluster,
    ...records,
    ec2Snapshots,
    ...(copies.length > 0 && { copies }),
    clusterSnapshots,
    ec2Volume: volumeId === null ? null : await (getKnownVolume?.() ?? readVolume({ region, volumeId })),
    volumeIdBasis: volumeId === null ? null : (known?.basis ?? 'snapshot'),
  };
  const related = { ...facts, ...(await findRelatedVolumes(admitted, facts)) };
  const cloned = clones ?? findClones(input, related);
  // Their snapshots may have named the wrong volume.
  if (clones === undefined && cloned.size > 0) return readSources(admitted, cluster, cloned);
  related.volumes &&= { ...related.volumes, candidates: related.volumes.candidates.filter(isOwn) };
  return withRecycleBin(admitted, await withEarlierSnapshots(admitted, related, unread));
}

/** Adds the snapshots of volumes that earlier recoveries replaced. Without tags, only the volume id links them to the PVC. */
async function withEarlierSnapshots(
  admitted: RebindRequest,
  facts: RebindFacts,
  unread: string[],
): Promise<RebindFacts> {
  const { ec2Snapshots, ec2Volume } = facts;
  if (ec2Snapshots === null) return facts;
  const { region } = admitted.settings;
  const { record: lineage, abandoned } = findLineage(admitted, facts);
  // A restored volume that has no snapshot yet can be restored from its source again.
  const isReplaced = lineage?.abandoned.some(({ volume }) => volume === ec2Volume?.volumeId);
  const hasOwn =
    !isReplaced &&
    ec2Snapshots.candidates.some(({ volumeId, state }) => volumeId === ec2Volume?.volumeId && state === 'completed');
  if (admitted.input.asOf === undefined && (hasOwn || lineage?.volume === undefined)) return facts;
  const earlier = [...new Set(listAncestors({ restoredFrom: lineage?.restoredFrom ?? null, abandoned }))].filter(
    (id) => volumeIdRule.accepts(id) && id !== ec2Volume?.volumeId,
  );
  const candidates = new Map(ec2Snapshots.candidates.map((one) => [one.snapshotId, one]));
  const searches = earlier.map((volumeId) =>
    prefetch(async () => (await findMoreSnapshots({ region, volumeId })).candidates),
  );
  for (const [index, find] of searches.entries()) {
    for (const one of await readOptional(`snapshots of ${earlier[index]}`, find, [], unread))
      candidates.set(one.snapshotId, one);
  }
  return { ...facts, ec2Snapshots: { ...ec2Snapshots, candidates: [...candidates.values()] } };
}
