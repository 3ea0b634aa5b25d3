import type { ClaimFacts } from '../../../activities/kubernetes/volumes/contract.ts';
import type { Consumer } from '../../../activities/kubernetes/workloads/contract.ts';
import { isPodRefusal } from '../../../contracts/recovery/earlier-releases.ts';
import { prefetch } from '../../engine/concurrency.ts';
import { flags } from '../../engine/flags.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { dryRunChanges, readClaimFacts } from '../../shared/volumes/proxies.ts';
import { findClaimDefinition } from './claim-plan.ts';
import { decide } from './decide.ts';
import { dryRunInput } from './dry-run.ts';
import type { RebindFacts, RebindRequest } from './model.ts';
import { withPeers } from './peers/assess.ts';
import { findBatchZone, listBatch, toBatchRequest } from './pod-batch.ts';
import { withPrintedTime } from './restore-points/printed-time.ts';
import { readHistorySources } from './restore-points/read-sources.ts';
import { toSiblingRequest } from './restore-points/siblings.ts';
import { dryRunSource, findCopies, readOptional, withOtherSources } from './sources/assess.ts';
import { withBackedUpPvc } from './sources/backed-up-pvc.ts';

/** If a PVC of the batch cannot join it, the plan restores only the requested one, and says so. */
export async function assess(admitted: RebindRequest, context: ScenarioContext): Promise<RebindFacts> {
  const alone = await assessPvc(admitted, context);
  const batch = flags.rebindsPvcsOfPodTogether.isOn() ? listBatch(admitted, alone) : [];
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
  const found = await readPvc(admitted, context, batch ?? admitted.returnsWith);
  const facts = batch === undefined ? found : { ...found, batch };
  const verdict = decide(admitted, facts, Date.now());
  if (verdict.kind !== 'proceed') return facts;
  const { work } = verdict;
  const getDryRun = prefetch(() => dryRunChanges(dryRunInput(work, context)));
  const tried = await dryRunSource(work, facts, context);
  const dryRun = await getDryRun();
  const refusal = dryRun.refused.find(isPodRefusal);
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

async function readPvc(
  admitted: RebindRequest,
  context: ScenarioContext,
  batch?: readonly string[],
): Promise<RebindFacts> {
  const { namespace, pvc } = admitted.input;
  const getCopies = prefetch(() => findCopies(admitted.input));
  const read = async (className?: string): Promise<RebindFacts> => {
    const own = await withPeers(admitted, await readFacts(admitted, batch, className));
    return withPrintedTime(
      admitted,
      await withSiblings(admitted, await withOtherSources(admitted, own, getCopies)),
      context,
    );
  };
  const facts = await withBackedUpPvc(admitted, await read(), context);
  const { backedUp, cluster } = facts;
  if ((cluster.claim ?? cluster.volume) !== null || !flags.readsDeletedPvcFromBackup.isOn()) return facts;
  // The first read assumed the default StorageClass. The PVC's own decides the driver, the file system and the encryption.
  const className = findClaimDefinition(namespace, pvc, facts, null)?.definition.spec.storageClassName;
  if (!className || className === cluster.storageClass?.name) return facts;
  return { ...(await read(className)), ...(backedUp && { backedUp }) };
}

/** Each sibling costs about five activities. Any further ones count as live, which needs approval. */
const maxSiblings = 16;

async function withSiblings(admitted: RebindRequest, facts: RebindFacts): Promise<RebindFacts> {
  const claims = (facts.cluster.siblings ?? [])
    .filter((one) => !admitted.returnsWith?.includes(one))
    .slice(0, maxSiblings);
  if (claims.length === 0 || !mayLoseData(admitted, facts)) return facts;
  const unread = [...(facts.unread ?? [])];
  const read = async (claim: string) => [{ claim, facts: await readFacts(toSiblingRequest(admitted, claim)) }];
  const siblings = await Promise.all(
    claims.map((claim) => readOptional(`PVC ${claim}`, () => read(claim), [], unread)),
  );
  return { ...facts, siblings: siblings.flat(), unread };
}

function mayLoseData(admitted: RebindRequest, facts: RebindFacts): boolean {
  const verdict = decide(admitted, facts, Date.now());
  const readsMore = flags.readsSiblingsOfAnyOlderData.isOn();
  // A printed time, or the definition in a backup, may still lift a refusal.
  if (verdict.kind !== 'proceed')
    return readsMore && (admitted.input.asOf !== undefined || facts.cluster.claim === null);
  const { source, dataFrom } = verdict.work;
  return source.kind !== 'ebs-volume' || source.undelete === true || (readsMore && dataFrom !== 'now');
}

function withMember(facts: ClaimFacts, { member, input }: RebindRequest): ClaimFacts {
  if (member === undefined) return facts;
  const { selfReplicating: _decided, replication: _byOperator, ...rest } = facts;
  const isOwn = ({ reconcilers }: Consumer): boolean => reconcilers.some(({ operator }) => operator !== undefined);
  const consumers = [member.cluster, ...facts.consumers.filter((one) => !isOwn(one))];
  return { ...rest, consumers, siblings: member.pvcs.filter((name) => name !== input.pvc) };
}

async function readFacts(
  admitted: RebindRequest,
  batch?: readonly string[],
  storageClassName?: string,
): Promise<RebindFacts> {
  const { cluster: name, namespace, pvc, volumeId, zone } = admitted.input;
  const cluster = withMember(
    await readClaimFacts({
      cluster: name,
      namespace,
      claim: pvc,
      ...(volumeId && { volumeId }),
      ...(zone && { targetZone: zone }),
      ...(batch && { batch }),
      ...(storageClassName && { storageClassName }),
    }),
    admitted,
  );
  return readHistorySources(admitted, cluster);
}
