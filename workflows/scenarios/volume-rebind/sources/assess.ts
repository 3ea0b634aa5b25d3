import { isCancellation } from '@temporalio/workflow';
import type { Admitted } from '../../../../contracts/recovery/input.ts';
import { normalizeAsOf } from '../../../../contracts/restore-points/as-of.ts';
import { isAbandoned, listAbandonedAt, listEntries } from '../../../../contracts/restore-points/lineage.ts';
import { failureFacts } from '../../../engine/failure.ts';
import { flags } from '../../../engine/flags.ts';
import { tryRead } from '../../../engine/retries.ts';
import type { ScenarioContext } from '../../../engine/scenario.ts';
import {
  findClaimCopies,
  findFastRestores,
  findMirroredPools,
  findMissingStagingRights,
  rehearseCreateVolume,
  rehearseSnapshotFetch,
} from '../../../shared/volumes/proxies.ts';
import type { VolumeRebindInput } from '../contract.ts';
import type { RebindFacts, RebindPlanData } from '../model.ts';
import { findLineage } from '../restore-points/list.ts';
import { findRbdPool } from './mirror.ts';

export function findCopies({
  cluster,
  namespace,
  pvc: claim,
  backup,
  asOf,
}: VolumeRebindInput): ReturnType<typeof findClaimCopies> {
  const time = asOf === undefined ? {} : { asOf: normalizeAsOf(asOf) };
  return findClaimCopies({ cluster, namespace, claim, backup: backup ?? null, ...time });
}

/** Adds the PVC's copies in backup tools, which `find` returns, and in Rook mirrors. */
export async function withOtherSources(
  request: Admitted<VolumeRebindInput>,
  facts: RebindFacts,
  find: () => ReturnType<typeof findCopies>,
): Promise<RebindFacts> {
  if (!facts.cluster.namespaceFound) return facts;
  const { cluster } = request.input;
  const findAll = async (): Promise<Copies> => withEarlierCopies(request, facts, await find());
  const unread = [...(facts.unread ?? [])];
  const tools = await readOptional('copies in backup tools', findAll, { copies: [], unusable: [], unread: [] }, unread);
  if (findRbdPool(facts.cluster) === null) return { ...facts, tools, unread };
  const mirrors = await readOptional('RBD mirroring', () => findMirroredPools({ cluster }), [], unread);
  return { ...facts, tools, mirrors, unread };
}

type Copies = Awaited<ReturnType<typeof findCopies>>;

/** Only the newest copies are read. If a rollback has abandoned them, this adds those from before its time. */
async function withEarlierCopies(
  request: Admitted<VolumeRebindInput>,
  facts: RebindFacts,
  newest: Copies,
): Promise<Copies> {
  const { input } = request;
  if (input.backup !== undefined || newest.copies.length === 0 || !flags.findsCopiesBeforeDiscardedData.isOn())
    return newest;
  const abandoned = listAbandonedAt(listEntries(findLineage(request, facts)), input.asOf);
  const copies = new Map(newest.copies.map((one) => [`${one.from.kind}/${one.name}`, one]));
  const times = new Set<string>();
  // The loop also visits the copies that it adds.
  for (const { name: id, takenAt: time } of copies.values()) {
    const asOf = abandoned.find((entry) => isAbandoned({ id, time, volume: null, backup: null }, [entry]))?.after;
    if (asOf === undefined || times.has(asOf)) continue;
    times.add(asOf);
    for (const one of (await findCopies({ ...input, asOf })).copies) copies.set(`${one.from.kind}/${one.name}`, one);
  }
  return { ...newest, copies: [...copies.values()] };
}

/** Dry-runs the first step of the chosen source. */
export async function dryRunSource(
  { source, cluster, region }: RebindPlanData,
  { tools }: RebindFacts,
  { recoveryId, workflowId, isConfirmation }: ScenarioContext,
): Promise<Partial<RebindFacts>> {
  if (source.kind === 'tool-copy')
    return { missingRights: await findMissingStagingRights({ cluster, kind: source.staging.from.kind }) };
  // EC2 rejects a dry run from a snapshot that is still in the Recycle Bin, or is yet to be taken.
  if (source.kind !== 'ebs-snapshot' || source.undelete?.fallbackAt === null || source.fresh !== undefined) return {};
  const { volume, fetch } = source;
  const ours = { region, recoveryId, workflowId };
  if (fetch !== undefined) return { rehearsal: await rehearseSnapshotFetch({ ...ours, pvName: volume.pvName, fetch }) };
  // The approved plan had this dry run. Another would use up EC2's rate for the real call, which precedes any stop.
  if (isConfirmation) return {};
  const [rehearsal, fast] = await Promise.all([
    rehearseCreateVolume({ ...volume, ...ours, attempt: 1 }),
    tools === undefined ? null : tryRead(() => findFastRestores({ region, snapshotId: volume.snapshotId })),
  ]);
  return { rehearsal, ...(fast?.kind === 'answer' && { fastZones: fast.answer }) };
}

/** Reads an optional source. If all retries fail, records that in `unread` and returns the fallback. */
export async function readOptional<Answer>(
  what: string,
  ask: () => Promise<Answer>,
  without: Answer,
  unread: string[],
): Promise<Answer> {
  try {
    return await ask();
  } catch (error) {
    if (isCancellation(error) || failureFacts(error).code === 'format-unsupported') throw error;
    // Only the code: error messages vary between reads, and the plan must not.
    unread.push(`${what} (${failureFacts(error).code})`);
    return without;
  }
}
