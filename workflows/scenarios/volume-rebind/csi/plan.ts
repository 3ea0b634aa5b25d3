import { gibibytes, quantityBytes } from '../../../../contracts/quantity.ts';
import type { Admitted } from '../../../../contracts/recovery/input.ts';
import type { Verdict } from '../../../../contracts/recovery/plan.ts';
import { claimToCreate } from '../../../shared/volumes/claim-object.ts';
import {
  definitionsToSave,
  findClaimDefinition,
  findDatabase,
  getClaimLifecycle,
  getOldVolume,
  warnOfDroppedOwners,
} from '../claim-plan.ts';
import type { VolumeRebindInput } from '../contract.ts';
import { computeRecoveryPoint, draftPlan, unreadWarnings } from '../draft.ts';
import { getPvcIdentity } from '../ebs/snapshot-source.ts';
import type { CsiPlanData, RebindFacts, RebindPlanData } from '../model.ts';
import { nameOverride } from '../options.ts';
import { quiesce } from '../quiesce.ts';
import type { StorageRoute } from '../storage.ts';
import { chooseClusterSnapshot } from './choose-snapshot.ts';

/**
 * Plans a restore from a VolumeSnapshot, for CSI drivers other than EBS. Their storage cannot be queried, so `force`
 * is required while the PV exists. Pure.
 */
export function decideCsi(
  { input, settings }: Admitted<VolumeRebindInput>,
  facts: RebindFacts,
  { driver, handle: handleOfClaim }: Extract<StorageRoute, { kind: 'csi' }>,
  now: number,
): Verdict<RebindPlanData> {
  const { namespace, pvc, force = false } = input;
  const { cluster: observed, saved, clusterSnapshots } = facts;
  const { claim, volume, consumers, storageClass } = observed;
  const target = `PVC ${namespace}/${pvc}`;
  const lifecycle = getClaimLifecycle(claim);
  if (volume !== null && !force) {
    const message = `${target}: Rekindle cannot check whether a volume of driver ${driver} is lost`;
    return { kind: 'refuse', code: 'volume-state-unknown', message };
  }
  if (!clusterSnapshots.supported) {
    const message = `${target} uses driver ${driver}, and the cluster does not support VolumeSnapshots`;
    return { kind: 'refuse', code: 'driver-unsupported', message };
  }
  const choice = chooseClusterSnapshot(clusterSnapshots.snapshots, {
    driver,
    life: { ...getPvcIdentity(facts), volumeId: handleOfClaim },
    named: input.snapshotId ?? null,
  });
  if (choice.kind === 'refused') return { kind: 'refuse', code: choice.code, message: `${target}: ${choice.message}` };
  const { snapshot, doubt } = choice;
  const stop = quiesce(consumers, claim?.accessModes ?? [], lifecycle !== 'gone');
  if (stop.kind === 'impossible') return { kind: 'refuse', code: 'workload-not-quiescable', message: stop.message };
  const { content, object } = snapshot;
  const restoreBytes = object?.restoreSizeBytes ?? content.restoreSizeBytes;
  const restoreGiB = restoreBytes === null ? null : gibibytes(restoreBytes);
  const found = findClaimDefinition(namespace, pvc, observed, saved, restoreGiB);
  if (found === null) {
    return { kind: 'refuse', code: 'definition-unknown', message: `${target}: no definition of the PVC was found` };
  }
  // Provisioners reject a PVC that is even one byte smaller than its snapshot.
  const requestBytes = claim?.requestBytes ?? quantityBytes(found.definition.spec.resources?.requests?.storage) ?? 0;
  const grows = restoreBytes !== null && restoreBytes > requestBytes;
  const desired = claimToCreate(found.definition, {
    snapshotName: snapshotPlaceholder,
    ...(grows && { storage: `${restoreGiB}Gi` }),
  });
  const handle = content.snapshotHandle ?? '';
  const work: CsiPlanData = {
    cluster: input.cluster,
    region: settings.region,
    bucket: settings.artefactBucket,
    namespace,
    claim: pvc,
    claimUid: null,
    newClaim: { desired, replaceUid: claim?.uid ?? null },
    undoClaim:
      lifecycle === 'bound' && volume !== null ? claimToCreate(found.definition, { volumeName: volume.name }) : null,
    oldVolume: getOldVolume(observed),
    volumeObject: null,
    source: {
      kind: 'csi-snapshot',
      snapshot: {
        driver,
        snapshotHandle: handle,
        sourceVolumeMode: content.sourceVolumeMode === 'Block' ? 'Block' : 'Filesystem',
        snapshotClass: object?.snapshotClass ?? content.snapshotClass,
      },
      boundBeforeStart: (storageClass?.bindingMode ?? 'Immediate') === 'Immediate',
    },
    workloads: stop.workloads,
    save: definitionsToSave(facts),
    database: findDatabase(facts),
    dataFrom: content.createdAt ?? object?.createdAt ?? 'unknown',
  };
  const draft = draftPlan({
    summary: `Restore ${target} from snapshot ${handle} to a new ${driver} volume`,
    recoveryPoint: computeRecoveryPoint(handle, content.createdAt ?? object?.createdAt ?? null, now),
    targetSeconds: settings.targets.recoveryPointSeconds,
    workloads: stop.workloads,
    consumers,
    driver: { name: driver, installed: observed.csiDrivers.includes(driver) },
    dryRun: facts.dryRun,
    // The old PersistentVolume stays.
    deleted: { volume: null, claim },
    formerPolicy: null,
    // Naming the snapshot counts as confirming it.
    doubts: doubt === null || input.snapshotId !== undefined ? [] : [doubt],
    warnings: [
      ...unreadWarnings(facts),
      input.snapshotId === undefined ? null : doubt,
      volume === null && !force
        ? `Rekindle cannot check whether the old volume of driver ${driver} still exists`
        : null,
      `the PVC is ${claim === null ? '' : 'deleted and '}recreated from ${found.basis}; its uid changes, because a PVC's data source is immutable`,
      warnOfDroppedOwners(found.definition),
      volume === null
        ? null
        : `the old PV ${volume.name} is kept, Released and with the reclaim policy Retain; delete it when you no longer need it`,
      volume === null ? null : `${nameOverride(input)} is set, so the data on ${volume.name} is treated as lost`,
    ],
  });
  const why = snapshot.matches.join(', ');
  return { kind: 'proceed', reason: `snapshot ${handle} of driver ${driver} (${why})`, work, draft };
}

/** Replaced by the imported snapshot's name after the import. */
const snapshotPlaceholder = 'imported-by-the-recovery';
