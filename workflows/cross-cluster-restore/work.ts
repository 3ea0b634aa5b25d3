import type { NeutralisedObject, PendingRestore } from '../../activities/backup-stores/contract.ts';
import type { CreateVolumeInput } from '../../activities/ec2/contract.ts';
import type { PersistentVolumeClaim } from '../../activities/kubernetes/objects.ts';
import type { NamespaceOfClaims } from '../../activities/restores/contract.ts';
import type { BackupStore } from '../../activities/velero/contract.ts';
import type { RestoreMemory, RestoreWork } from '../namespace-restore/part.ts';
import type { VolumeObjectPlan } from '../volumes/volume-object.ts';

/** All that the steps need; JSON. */
export type CrossWork =
  | {
      readonly kind: 'restore';
      readonly restore: RestoreWork;
      readonly location: {
        readonly name: string;
        readonly store: BackupStore;
        readonly credential: { readonly secret: string; readonly key: string } | null;
      };
      /** Volumes that the recovery makes by itself, in other zones than Velero would. */
      readonly moves: readonly VolumeMove[];
      /** EBS snapshots that the source's account shares with the target's during the recovery. */
      readonly sharing?: {
        readonly fromCluster: string;
        readonly accountId: string;
        readonly snapshotIds: readonly string[];
      };
      /** Present if neutralised Ingresses name the placeholder IngressClass. */
      readonly needsIngressClass?: true;
      /** Recorded for the promotion if custom resources are held back. */
      readonly followUp?: { readonly fromCluster: string; readonly restoreInput: PendingRestore['input'] };
      /** Medians of earlier drills by step, seconds. */
      readonly rehearsed?: Readonly<Record<string, number>>;
    }
  | {
      readonly kind: 'promote';
      readonly cluster: string;
      readonly objects: readonly NeutralisedObject[];
      /** Held-back custom resources that the target lacks; absent: none. */
      readonly pending?: readonly PendingRestore[];
    };

/** One claim with its volume, complete but for the ids that only their creation gives. */
export interface VolumeMove {
  readonly namespace: NamespaceOfClaims;
  readonly claim: PersistentVolumeClaim;
  readonly object: VolumeObjectPlan;
  /** Reclaim policy of the former PersistentVolume; the new one is `Retain`. */
  readonly formerPolicy: string;
  readonly volume: Omit<CreateVolumeInput, 'recoveryId' | 'workflowId' | 'attempt' | 'region'>;
}

export interface CrossMemory extends RestoreMemory {
  /** By the index of the move: attempts at its volume, from 1. */
  volumeAttempts: number[];
  /** Namespaces that were made for the claims. */
  namespaces: string[];
  /** What was to be promoted and was gone by then. */
  gone?: readonly string[];
}

/** The source's location in the target. */
export function locationName(fromCluster: string): string {
  return `rekindle-from-${fromCluster}`;
}
