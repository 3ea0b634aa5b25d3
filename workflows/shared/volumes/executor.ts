/**
 * Turns a snapshot into an EBS volume and its PV, and rolls that back. Every scenario's steps go through it; `workload-holds.ts` stops and
 * starts the workloads in between.
 */
import type { CreateVolumeInput, DeletedVolumes } from '../../../activities/aws/ec2/contract.ts';
import type { PersistentVolume } from '../../../activities/kubernetes/api/objects.ts';
import type { SwapVolumeInput } from '../../../activities/kubernetes/volumes/contract.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import { type Lineage, toLineageTags, withLineage } from '../../../contracts/restore-points/lineage-record.ts';
import { runLimited } from '../../engine/concurrency.ts';
import { failure, failureFacts } from '../../engine/failure.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import {
  createVolumeFromSnapshot,
  deleteFailedVolume,
  deleteRecoveryVolume,
  limits,
  restorePersistentVolume,
  swapPersistentVolume,
  waitVolumeAvailable,
} from './proxies.ts';
import { type VolumeObjectPlan, volumeObject, zoneOfTemplate } from './volume-object.ts';

/** A new volume for one PVC. Checkpoints store these field names. */
export interface VolumeReplacement {
  readonly volume: Omit<CreateVolumeInput, 'attempt' | 'region' | keyof RecoveryIdentity>;
  readonly object: VolumeObjectPlan;
  /** The reclaim policy of the former PV, if there was one. The new one has Retain. */
  readonly formerPolicy: string | null;
  /** Written to the volume's tags and to the PV. Plans of earlier releases lack it. */
  readonly lineage?: Lineage | undefined;
}

/** Where a scenario's state keeps the creation attempt of one volume. */
export type AttemptSlot<Key extends PropertyKey> = readonly [state: { [key in Key]?: number | undefined }, key: Key];

/** Creation attempts before the step waits for an operator. */
const attemptsPerRun = 3;

/** Volumes in creation at one time, well below EC2's burst limit for CreateVolume. */
export const concurrentVolumes = 25;

/** Without `claimUid`, the PV is reserved for the next PVC of that name. Pure. */
export function toPv(
  { object, lineage }: Pick<VolumeReplacement, 'object' | 'lineage'>,
  volumeId: string,
  claimUid?: string,
): PersistentVolume {
  return withLineage(volumeObject(object, { volumeId, zone: zoneOfTemplate(object), claimUid }), lineage);
}

export class VolumeExecutor {
  readonly #inCluster: RecoveryIdentity & { readonly cluster: string };
  readonly #inRegion: RecoveryIdentity & { readonly region: string };
  readonly #report: (detail: string) => void;

  constructor(
    { cluster, region }: { readonly cluster: string; readonly region: string },
    { recoveryId, workflowId, report }: Pick<ScenarioContext, 'report' | keyof RecoveryIdentity>,
  ) {
    this.#inCluster = { cluster, recoveryId, workflowId };
    this.#inRegion = { region, recoveryId, workflowId };
    this.#report = report;
  }

  /** Returns once the volume is available. Idempotent: the current attempt's volume is found by its tags. */
  async create<Key extends PropertyKey>(
    { volume, lineage }: Pick<VolumeReplacement, 'volume' | 'lineage'>,
    [state, key]: AttemptSlot<Key>,
  ): Promise<{ readonly volumeId: string; readonly summary: string }> {
    const request = { ...volume, ...this.#inRegion, ...(lineage && { lineageTags: toLineageTags(lineage.abandoned) }) };
    const { region, pvName } = request;
    let problem = '';
    for (let count = 0; count < attemptsPerRun; count += 1) {
      const attempt: number = state[key] ?? 1;
      const volumeId = await tryCreateVolume({ ...request, attempt });
      problem = `the last of ${attemptsPerRun} attempts failed before EC2 returned a volume id`;
      if (volumeId !== null) {
        const settled = await waitVolumeAvailable({ region, volumeId, limitSeconds: limits.volume });
        if (settled.outcome === 'available')
          return { volumeId, summary: `${volumeId} is available${attempt > 1 ? `, attempt ${attempt}` : ''}` };
        this.#report(`${volumeId} entered state ${settled.state}; deleting it and creating another`);
        await deleteFailedVolume({ ...this.#inRegion, pvName, volumeId, attempt });
        problem = `${volumeId}, the last of ${attemptsPerRun} attempts, entered state ${settled.state}`;
      }
      // The client token of a failed creation cannot be used again.
      state[key] = attempt + 1;
    }
    throw failure('volume-creation-failed', problem);
  }

  /** Creates the PV, where there is none yet. */
  async bind(replacement: VolumeReplacement, volumeId: string, claim: SwapVolumeInput['claim']): Promise<void> {
    const [desired, { formerPolicy }] = [toPv(replacement, volumeId, claim?.uid), replacement];
    await swapPersistentVolume({ ...this.#inCluster, oldUid: null, claim, desired, formerPolicy });
  }

  /** Rolls back `bind`, and then `create`. Returns one line on the volume. */
  async rollBack({ object }: Pick<VolumeReplacement, 'object'>): Promise<string> {
    const { namespace = '', name = '' } = object.template.spec.claimRef ?? {};
    await restorePersistentVolume({
      ...this.#inCluster,
      name: object.name,
      original: null,
      claim: { namespace, name },
    });
    const { deleted } = await this.deleteVolumes([{ pvName: object.name }]);
    return `deleted ${deleted.join(', ') || 'no volume'}`;
  }

  /** Rolls back `create`. It deletes only volumes with this recovery's tags, also those whose id it was never told. */
  async deleteVolumes(
    volumes: readonly { readonly pvName: string; readonly volumeId?: string | undefined }[],
  ): Promise<DeletedVolumes> {
    const results: DeletedVolumes[] = [];
    await runLimited(volumes, concurrentVolumes, async ({ pvName, volumeId = null }) => {
      results.push(await deleteRecoveryVolume({ ...this.#inRegion, pvName, volumeId }));
    });
    return { deleted: results.flatMap((one) => one.deleted), alreadyGone: results.flatMap((one) => one.alreadyGone) };
  }
}

/**
 * Null if the client token is spent: the creation failed, the response was lost and the volume disappeared. EC2
 * rejects that token for about 12 hours.
 */
async function tryCreateVolume(input: CreateVolumeInput): Promise<string | null> {
  try {
    return (await createVolumeFromSnapshot(input)).volumeId;
  } catch (error) {
    if (failureFacts(error).code === 'client-token-burned') return null;
    throw error;
  }
}
