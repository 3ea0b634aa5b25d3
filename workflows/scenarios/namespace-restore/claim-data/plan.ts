/** Plans the volumes that a restore creates or binds before either engine starts. Pure. */

import type { SnapshotCandidate } from '../../../../activities/aws/ec2/contract.ts';
import type { PersistentVolumeClaim } from '../../../../activities/kubernetes/api/objects.ts';
import type { ClaimFacts } from '../../../../activities/kubernetes/volumes/contract.ts';
import type { Consumer } from '../../../../activities/kubernetes/workloads/contract.ts';
import type {
  BinnedClaimVolume,
  ClaimDataSurvey,
  ClaimReplacement,
  MismatchedClaim,
  RestoreSurvey,
  SnapshotVolume,
} from '../../../../activities/restore/core/contract.ts';
import type { SetHold } from '../../../../activities/volume-sets/contract.ts';
import { getFormerPolicy } from '../../../../contracts/pv-rules.ts';
import { quantityBytes } from '../../../../contracts/quantity.ts';
import { type Advice, adviseRecovery, mergeNextActions } from '../../../../contracts/recovery/advice.ts';
import type { RecoveryInput } from '../../../../contracts/recovery/input.ts';
import type { Verdict } from '../../../../contracts/recovery/plan.ts';
import type { RestoreSelection } from '../../../../contracts/restore-selection.ts';
import { plural } from '../../../../lib/text.ts';
import { flags } from '../../../engine/flags.ts';
import { claimToCreate } from '../../../shared/volumes/claim-object.ts';
import { joinHolds, quiesce, toHoldInput, toWholeWorkload } from '../../../shared/volumes/quiesce.ts';
import type { VolumeReplacement } from '../../../shared/volumes/replacement.ts';
import { toPv } from '../../../shared/volumes/replacement.ts';
import { checkFinalizers, checkSet } from '../../../shared/volumes/rules.ts';
import { planVolumeFromSnapshot, usableSnapshot } from '../../../shared/volumes/snapshot-volume.ts';
import { planVolumeObject } from '../../../shared/volumes/volume-object.ts';
import type { ClaimDataFacts } from '../model.ts';
import type { ClaimVolumesPlanData, MismatchProblem, Replacement, UndeletedVolume } from './model.ts';

export interface ClaimDataPlan {
  /** Absent if the engines restore every PVC. */
  readonly work?: ClaimVolumesPlanData;
  readonly obstacles: readonly string[];
  readonly approvalReasons: readonly string[];
  readonly warnings: readonly string[];
  /** No data comes from the backup, so none is lost. */
  readonly isAllRetained: boolean;
}

export function planClaimData(
  cluster: string,
  { claimData, claimsWithData }: Pick<RestoreSurvey, 'claimData' | 'claimsWithData'>,
  { newVolumeSnapshots = [], replacedClaims = [] }: ClaimDataFacts,
): ClaimDataPlan {
  if (claimData === undefined) return { obstacles: [], approvalReasons: [], warnings: [], isAllRetained: false };
  const { reserved, retainedCount } = claimData;
  const obstacles = [...claimData.obstacles];
  const newVolumes = claimData.newVolumes.flatMap((one, index) => {
    const snapshot = usableSnapshot(one, newVolumeSnapshots[index]);
    if (snapshot !== null) return planNewVolume(cluster, one, snapshot);
    const { namespace, name } = one.claim.metadata;
    obstacles.push(`PVC ${namespace}/${name}: EC2 has no completed snapshot ${one.snapshotId}. Choose another backup`);
    return [];
  });
  const { workloads: later = [], doubts: laterDoubts = [] } = claimData.laterRelease ?? {};
  const replacements = claimData.replacements.flatMap((one, index) => {
    const facts = replacedClaims[index];
    const replacement = planReplacement(one, facts);
    if (typeof replacement === 'string') {
      obstacles.push(`PVC ${one.namespace}/${one.name}: ${replacement}`);
      return [];
    }
    return replacement;
  });
  const consumers = replacedClaims.flatMap((facts) => facts.consumers);
  const isEarlierRun = replacedClaims.some(({ volume }) => !flags.readsPvCreationTime.isOn(volume));
  const holds = planHolds(consumers, claimData.revertsObjects === true || isEarlierRun);
  const risks = checkSet({ holds, consumers, isServing: true }).filter(({ needsApproval }) => needsApproval);
  const clients = later.filter(({ workload }) => !holds.some((one) => one.workload.uid === workload.uid));
  const replaced = replacements.map(({ namespace, name }) => `${namespace}/${name}`);
  const undeleted = (claimData.binnedVolumes ?? []).map(planUndeletedVolume);
  return {
    ...(reserved.count > 0 && {
      work: {
        reserved,
        retainedCount,
        newVolumes,
        replacements,
        workloads: [...clients, ...holds],
        links: [
          ...(claimData.podSets ?? []),
          ...claimData.replacements.map((one, index) => listLinked(one, replacedClaims[index])),
        ],
        ...(risks.length > 0 && { risks: risks.map(({ key }) => key) }),
        ...(claimData.revertsObjects && clients.length + holds.length > 0 && { startsLast: true }),
        ...(clients.length > 0 && { clientCount: clients.length }),
        ...(claimData.recordedPvs && { recordedPvs: claimData.recordedPvs }),
        ...(undeleted.length > 0 && { undeleted }),
      },
    }),
    obstacles,
    approvalReasons: [
      ...(replaced.length === 0 ? [] : [describeReplacedData(replaced)]),
      ...risks.map(({ message }) => message),
      ...laterDoubts.slice(0, 3),
      ...(laterDoubts.length > 3 ? ['further workloads keep running too: see the warnings'] : []),
      ...claimData.doubts.slice(0, 5),
      ...(claimData.doubts.length > 5 ? ['further PVCs need approval too: see the warnings'] : []),
    ],
    warnings: [
      ...claimData.sources,
      ...claimData.warnings,
      ...laterDoubts,
      ...claimData.doubts.slice(5).filter((doubt) => !claimData.warnings.includes(doubt)),
      ...warnOfRetain({ newVolumes, undeleted }),
    ],
    isAllRetained: retainedCount > 0 && retainedCount === claimsWithData,
  };
}

export function warnOfRetain({ newVolumes = [], undeleted = [] }: Partial<ClaimVolumesPlanData> = {}): string[] {
  const names = [
    ...newVolumes.map(({ object }) => object.name),
    ...undeleted.flatMap(({ desired, hasPv }) => (hasPv ? [] : desired.metadata.name)),
  ];
  return names.length === 0 ? [] : [`New PVs get the reclaim policy Retain: ${names.join(', ')}`];
}

/** A workload whose object is reverted is stopped as a whole, because that restarts all its pods. */
function planHolds(consumers: readonly Consumer[], isWhole: boolean): SetHold[] {
  const stop = quiesce(consumers, []);
  const holds = joinHolds(stop.kind === 'possible' ? stop.workloads.map(toHoldInput) : [], consumers);
  return isWhole ? holds.map((hold) => toWholeWorkload(hold, consumers)) : holds;
}

/** The PVC, its workloads and its peers. A member must not start on restored data while another still has newer data. */
function listLinked({ namespace, name }: ClaimReplacement, facts: ClaimFacts | undefined): string[] {
  const peers = facts?.replication?.peers.flatMap(({ claims }) => claims) ?? [];
  const stopped = facts?.consumers.filter(({ means }) => means.kind !== 'none') ?? [];
  return [...[name, ...peers].map((claim) => `${namespace}/${claim}`), ...stopped.map(({ uid }) => uid)];
}

/** The reason for the approval. */
export function describeReplacedData(claims: readonly string[]): string {
  return `the current data of PVC ${claims.toSorted().join(', ')} is replaced with the saved data (the current PV is kept)`;
}

/** Continues the plan's summary. */
export function summarizeClaimData(work: ClaimVolumesPlanData | undefined): string {
  const { retainedCount = 0, replacements = [], undeleted = [] } = work ?? {};
  const rebound = retainedCount - undeleted.length;
  const retained = rebound === 0 ? '' : `; rebind ${plural(rebound, 'retained PV')}`;
  const binned = undeleted.length === 0 ? '' : `; restore ${plural(undeleted.length, 'volume')} from the Recycle Bin`;
  return `${retained}${binned}${replacements.length === 0 ? '' : `; replace the data of ${plural(replacements.length, 'existing PVC')}`}`;
}

function planNewVolume(cluster: string, wanted: SnapshotVolume, snapshot: SnapshotCandidate): VolumeReplacement {
  const { volume: saved, claim, zone, lineage } = wanted;
  const volume = planVolumeFromSnapshot(cluster, wanted, snapshot);
  const { namespace = '', name } = claim.metadata;
  return {
    volume,
    object: planVolumeObject(saved, {
      name: volume.pvName,
      namespace,
      claim: name,
      zone,
      sizeGiB: volume.sizeGiB,
      attributesClassName: claim.spec.volumeAttributesClassName,
    }),
    formerPolicy: wanted.formerPolicy ?? getFormerPolicy(saved),
    ...(lineage && { lineage }),
  };
}

function planUndeletedVolume({ volumeId, volume, hasPv, lineage, ...wanted }: BinnedClaimVolume): UndeletedVolume {
  const object = planVolumeObject(volume, { ...wanted, name: volume.metadata.name });
  return {
    volumeId,
    desired: toPv({ object, lineage }, volumeId),
    hasPv,
    formerPolicy: wanted.formerPolicy ?? getFormerPolicy(volume),
  };
}

/** Keeps the live definition, so that GitOps finds its PVC. Returns the reason if the PVC cannot be replaced. */
function planReplacement(wanted: ClaimReplacement, facts: ClaimFacts | undefined): Replacement | string {
  const { namespace, name, uid, volumeName, storageClassName, capacity } = wanted;
  if (facts?.claim?.uid !== uid) return 'it was deleted or recreated during planning';
  const { claim, volume, consumers } = facts;
  const stop = quiesce(consumers, claim.accessModes);
  if (stop.kind === 'impossible') return [stop.message, facts.operator?.procedure ?? []].flat().join('. ');
  if (consumers.some(({ means }) => means.kind === 'restart'))
    return 'an operator manages its pod directly. Leave the PVC out with `selector`, and replace its data with volume-rebind';
  const finalizers = checkFinalizers({ volume: null, claim });
  if (!finalizers.met) return finalizers.detail;
  const definition = claim.definition as PersistentVolumeClaim;
  // A PVC binds only to a PV of its class that is large enough.
  const isTooLarge = capacity !== null && (claim.requestBytes ?? 0) > (quantityBytes(capacity) ?? 0);
  const { metadata, spec, ...rest } = claimToCreate(definition, {
    volumeName,
    ...(isTooLarge && { storage: capacity }),
  });
  const { ownerReferences } = definition.metadata;
  const owned = { ...rest, metadata: { ...metadata, ...(ownerReferences !== undefined && { ownerReferences }) } };
  return {
    namespace,
    name,
    uid,
    desired: { ...owned, spec: { ...spec, storageClassName } },
    original: { ...owned, spec: definition.spec },
    currentVolume: volume?.claimUid === uid ? { name: volume.name, uid: volume.uid } : null,
  };
}

/** How the operator started this restore. */
export interface Restart {
  readonly slug: 'namespace-restore' | 'cross-cluster-restore';
  readonly input: RecoveryInput & RestoreSelection;
}

/** Fields that apply to one run and are omitted from a suggested command. */
const runFields: ReadonlySet<string> = new Set([
  ...['cluster', 'dryRun', 'approval', 'reason'],
  ...['asOf', 'planHash', 'discardCheckpoint', 'requestedBy', 'requestProof', 'requesterAccount'],
]);

export function omitRunFields(input: Restart['input']): Record<string, unknown> {
  return Object.fromEntries(Object.entries(input).filter(([name]) => !runFields.has(name)));
}

export function listMismatchProblems(
  restart: Restart,
  found: Pick<ClaimDataSurvey<unknown>, 'mismatched' | 'mismatchedCount'> | undefined,
  backupOf: (namespace: string) => string,
): MismatchProblem[] {
  const { mismatched = [], mismatchedCount = 0 } = found ?? {};
  const replaceVolumes = mismatched.flatMap(({ claim, remedy }) => (remedy === 'replace' ? claim : []));
  const advise = ({ claim, remedy }: MismatchedClaim): Advice => {
    const [namespace = '', pvc] = claim.split('/');
    const backup = backupOf(namespace);
    const { slug, input } = restart;
    const start = (scenario: string, fields: object): Advice =>
      adviseRecovery(
        scenario,
        { cluster: input.cluster, ...fields },
        (command) => `To restore the saved data and keep the current PV, run: ${command}`,
      );
    if (remedy === 'replace') return start(slug, { ...omitRunFields(input), backup, replaceVolumes });
    const isInPlace = slug === 'namespace-restore' && !Object.values(input.namespaceMapping ?? {}).includes(namespace);
    if (remedy === 'rebind' && isInPlace) return start('volume-rebind', { namespace, pvc, backup, force: true });
    const recreate = `set the reclaim policy of the current PV to Retain, delete the PVC and its workload, and restore`;
    const next =
      remedy === 'rebind'
        ? `To restore the saved data, ${recreate} again.`
        : `The backup has no data for this PVC. If another backup does, ${recreate} that one.`;
    return { next };
  };
  const problems = mismatched.map((one) => ({ target: `PVC ${one.claim}`, detail: one.detail, ...advise(one) }));
  const rest = mismatchedCount - mismatched.length;
  const next = 'Re-run the restore once the listed PVCs have their data.';
  return rest === 0 ? problems : [...problems, { target: `${rest} more PVCs`, detail: 'lack the saved data', next }];
}

export function describeMismatch({ target, detail }: MismatchProblem): string {
  return `${target} ${detail}. This restore does not change the PVC, and its result will be partial`;
}

/** For a restore that would change nothing else. */
export function refuseMismatch(problems: readonly MismatchProblem[]): Verdict<never> & { kind: 'refuse' } {
  return {
    kind: 'refuse',
    code: 'pvc-holds-other-data',
    message: problems.map(({ target, detail }) => `${target} ${detail}`).join('; '),
    next: [...new Set(problems.map(({ next }) => next))].join('\n'),
    ...mergeNextActions(problems),
  };
}

/** A rebind fills the volume in a scratch namespace, and keeps the workload stopped until then. It reads only the cluster's own backups. */
export function refuseAwaitedClaims(
  { slug, input }: Restart,
  { awaitedClaims = [], backup }: RestoreSurvey,
): Verdict<never> {
  const advice = awaitedClaims.map(({ namespace, claim: pvc, consumer }): Advice => {
    if (slug !== 'namespace-restore' || Object.values(input.namespaceMapping ?? {}).includes(namespace))
      return { next: `Delete ${consumer} in namespace ${namespace}, then re-run the restore.` };
    const rebind = { cluster: input.cluster, namespace, pvc, backup: backup.name };
    return adviseRecovery('volume-rebind', rebind, (command) => `Restore the PVC first: ${command}`);
  });
  return {
    kind: 'refuse',
    code: 'files-not-restorable',
    message: awaitedClaims
      .map(
        ({ namespace, claim, consumer }) =>
          `${consumer} would start on PVC ${namespace}/${claim} before Velero has restored its files`,
      )
      .join('; '),
    next: advice.map(({ next }) => next).join('\n'),
    ...mergeNextActions(advice),
  };
}
