import type { SnapshotSearchResult } from '../../../activities/aws/ec2/contract.ts';
import type { ClaimFacts } from '../../../activities/kubernetes/volumes/contract.ts';
import type { Consumer } from '../../../activities/kubernetes/workloads/contract.ts';
import type { ReadDefinitionsResult } from '../../../activities/storage/reports/contract.ts';
import { unrelatedVolume } from '../../../contracts/backup-tools.ts';
import { volumeId as volumeIdRule } from '../../../contracts/names.ts';
import { listAncestors } from '../../../contracts/restore-points/lineage.ts';
import { listPossibleClones } from '../../../contracts/restore-points/ownership.ts';
import { prefetch } from '../../engine/concurrency.ts';
import { findMigration } from '../../engine/migration/migration.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import {
  dryRunChanges,
  findMoreSnapshots,
  findSnapshots,
  listClusterSnapshots,
  readClaimFacts,
  readDefinitions,
  readVolume,
} from '../../shared/volumes/proxies.ts';
import { decide } from './decide.ts';
import { dryRunInput } from './dry-run.ts';
import { findClones, findRelatedVolumes } from './ebs/related-volumes.ts';
import type { RebindFacts, RebindRequest } from './model.ts';
import { withPeers } from './peers/assess.ts';
import { findBatchZone, listBatch, toBatchRequest } from './pod-batch.ts';
import { withRecycleBin } from './recycle-bin/assess.ts';
import { findLineage, findReplacedPv } from './restore-points/list.ts';
import { toSiblingRequest } from './restore-points/siblings.ts';
import { dryRunSource, findCopies, readOptional, withBackedUpClaim, withOtherSources } from './sources/assess.ts';
import { dropStaleVolume, knownVolumeId, readLiveLineage, savedVolume, storageRoute } from './storage.ts';

/** If a PVC of the batch cannot join it, the plan restores only the requested one, and says so. */
export async function assess(admitted: RebindRequest, context: ScenarioContext): Promise<RebindFacts> {
  const alone = await assessPvc(admitted, context);
  // A half-done run of an earlier release has changed only its own PVC.
  const batch = findMigration() === null ? listBatch(admitted, alone) : [];
  const [own, ...companions] = await Promise.all(
    batch.map(async (claim) => ({ claim, facts: await assessPvc(toBatchRequest(admitted, claim), context, batch) })),
  );
  if (own === undefined) return alone;
  const zones = [own, ...companions].map(({ claim, facts }) =>
    // The PVC of another pod would be left inconsistent with its own siblings.
    (facts.cluster.siblings ?? []).every((one) => batch.includes(one))
      ? findBatchZone(decide(toBatchRequest(admitted, claim), facts, Date.now()))
      : null,
  );
  return zones.every((zone) => zone !== null && zone === zones[0]) ? { ...own.facts, companions } : alone;
}

/**
 * Reads the input of `decide` without changing anything. Dry-runs the resulting changes in EC2 and the cluster, so
 * that the plan shows a missing permission, an unusable zone, a policy or a quota before approval.
 */
async function assessPvc(
  admitted: RebindRequest,
  context: ScenarioContext,
  batch?: readonly string[],
): Promise<RebindFacts> {
  const getCopies = prefetch(() => findCopies(admitted.input));
  const sources = await withOtherSources(
    admitted,
    await withPeers(admitted, await readFacts(admitted, batch)),
    getCopies,
  );
  const found = await withSiblings(admitted, await withBackedUpClaim(admitted, sources, context));
  const facts = batch === undefined ? found : { ...found, batch };
  const verdict = decide(admitted, facts, Date.now());
  if (verdict.kind !== 'proceed') return facts;
  const { work } = verdict;
  const getDryRun = prefetch(() => dryRunChanges(dryRunInput(work, context)));
  const tried = await dryRunSource(work, facts, context);
  const dryRun = await getDryRun();
  const refusal = dryRun.refused.find(({ change }) => /^(patch|delete) Pod /.test(change));
  if (refusal === undefined) return { ...facts, ...tried, dryRun };
  // The pod cannot be stopped alone, so the plan offers to scale the StatefulSet down.
  const consumers = facts.cluster.consumers.map((one) =>
    one.member === undefined
      ? one
      : { ...one, member: { ...one.member, refusal: `${refusal.change}: ${refusal.message}` } },
  );
  const scaled = { ...facts, ...tried, cluster: { ...facts.cluster, consumers } };
  const fallback = decide(admitted, scaled, Date.now());
  return fallback.kind === 'proceed'
    ? { ...scaled, dryRun: await dryRunChanges(dryRunInput(fallback.work, context)) }
    : scaled;
}

/** Each sibling costs about five activities. Any further ones count as live, which needs approval. */
const maxSiblings = 16;

async function withSiblings(admitted: RebindRequest, facts: RebindFacts): Promise<RebindFacts> {
  const claims = facts.cluster.siblings?.slice(0, maxSiblings) ?? [];
  if (claims.length === 0) return facts;
  const verdict = decide(admitted, facts, Date.now());
  if (verdict.kind !== 'proceed' || (verdict.work.source.kind === 'ebs-volume' && !verdict.work.source.undelete))
    return facts;
  const unread = [...(facts.unread ?? [])];
  const read = async (claim: string) => [{ claim, facts: await readFacts(toSiblingRequest(admitted, claim)) }];
  const siblings = await Promise.all(
    claims.map((claim) => readOptional(`PVC ${claim}`, () => read(claim), [], unread)),
  );
  return { ...facts, siblings: siblings.flat(), unread };
}

function withMember(facts: ClaimFacts, { member, input }: RebindRequest): ClaimFacts {
  if (member === undefined) return facts;
  const { selfReplicating: _decided, replication: _byOperator, ...rest } = facts;
  const isOwn = ({ reconcilers }: Consumer): boolean => reconcilers.some(({ operator }) => operator !== undefined);
  const consumers = [member.cluster, ...facts.consumers.filter((one) => !isOwn(one))];
  return { ...rest, consumers, siblings: member.pvcs.filter((name) => name !== input.pvc) };
}

async function readFacts(admitted: RebindRequest, batch?: readonly string[]): Promise<RebindFacts> {
  const { cluster: name, namespace, pvc, volumeId, zone } = admitted.input;
  const cluster = withMember(
    await readClaimFacts({
      cluster: name,
      namespace,
      claim: pvc,
      ...(volumeId && { volumeId }),
      ...(zone && { targetZone: zone }),
      ...(batch && { batch }),
    }),
    admitted,
  );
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
  const { lineage = facts.savedRecord?.lineage } = readLiveLineage(facts);
  // A restored volume that has no snapshot yet can be restored from its source again.
  const isReplaced = lineage?.abandoned.some(({ volume }) => volume === ec2Volume?.volumeId);
  const hasOwn =
    !isReplaced &&
    ec2Snapshots.candidates.some(({ volumeId, state }) => volumeId === ec2Volume?.volumeId && state === 'completed');
  if (admitted.input.asOf === undefined && (hasOwn || lineage?.volume === undefined)) return facts;
  const { abandoned } = findLineage(admitted, facts);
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
