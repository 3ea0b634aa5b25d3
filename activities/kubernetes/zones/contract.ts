/**
 * Evacuates an Availability Zone: fences its nodes, stops its pods, and binds its PVCs to volumes in other zones. No
 * activity here depends on an answer from an instance or a volume in the zone.
 */

import { z } from 'zod';
import type { VolumeAttributes } from '../../../contracts/ebs-volume-types.ts';
import { zone } from '../../../contracts/name-schemas.ts';
import type { SnapshotFacts, VolumeShape } from '../../aws/ec2/contract.ts';
import type { Input } from '../../runtime/checked-inputs.ts';
import {
  awsId,
  definition,
  identity,
  name,
  objectName,
  ofCluster,
  recoveryId,
  region,
  seconds,
  text,
  texts,
} from '../../runtime/input-fields.ts';
import type { PersistentVolume } from '../api/objects.ts';
import type { Startup } from '../health/contract.ts';
import type { NodeGroup, Placement, ZoneGroup } from '../scheduler/contract.ts';
import type { StorageClassState } from '../volumes/contract.ts';

export interface ZoneNode {
  readonly name: string;
  readonly instanceId: string | null;
  readonly isReady: boolean;
  /** An evacuation has tainted it. */
  readonly isFenced: boolean;
  readonly isKarpenter: boolean;
}

/** What is needed to move a PVC. */
export interface MovableVolume {
  readonly volumeId: string;
  readonly claimUid: string;
  readonly pvUid: string;
  readonly pv: PersistentVolume;
  readonly targetZone: string;
  /** No existing node can run its pod. Sets that can share a new node have the same `index`. */
  readonly newNode?: { readonly group: string; readonly index: number };
  /** The node of its pod. */
  readonly lastNode?: string;
  readonly requestBytes: number | null;
  readonly attributes?: VolumeAttributes;
  readonly attributesClassName?: string;
  /** A pod should run with the PVC. */
  readonly isInUse: boolean;
  readonly isDatabase: boolean;
}

/** A PVC whose volume is in the zone. It has either `obstacle` or `volume`. */
export interface ZonePvc {
  readonly namespace: string;
  readonly name: string;
  /** The same for all PVCs that share a pod. They move together, because a pod runs in one zone. */
  readonly set: string;
  /** Why its workload is taken to replicate its own data. */
  readonly selfReplicating: string | null;
  /** For a primary: the PVCs of its replicas in other workloads and zones. */
  readonly replicaPvcs?: readonly string[];
  /** One of them whose volume the primary could start on. */
  readonly sourceReplica?: string;
  readonly manualSteps?: readonly string[];
  /** The replicas of its StatefulSet; 1 for other workloads. */
  readonly replicas: number;
  readonly obstacle?: { readonly cause: string; readonly next: string; readonly isOverLimit?: true };
  readonly volume?: MovableVolume;
}

export interface ZoneSurvey {
  /** Warnings about the kinds that the worker may not list. */
  readonly unread?: readonly string[];
  /** Every zone that has a node, sorted. */
  readonly zones: readonly string[];
  /** The other zones that have a Ready, schedulable worker node, or can get one. */
  readonly healthyZones: readonly string[];
  /** The pods without a volume in the zone. Its doubts also concern the others. Absent in reads that earlier releases recorded. */
  readonly stateless?: Placement & {
    readonly newNodes: readonly NonNullable<MovableVolume['newNode']>[];
    /** The uids of the controllers whose running pods have no other node. */
    readonly keptOwners: readonly string[];
  };
  readonly nodes: readonly ZoneNode[];
  /** When the first node of the zone stopped being Ready, in epoch milliseconds. */
  readonly failedAt: number | null;
  readonly pvcs: readonly ZonePvc[];
  readonly storageClasses: readonly StorageClassState[];
  /** The pods in the zone, without DaemonSet, mirror and finished pods. */
  readonly podCount: number;
  /** The uids of their controllers. */
  readonly owners: readonly string[];
  /** Up to 20 of them that are never force-deleted, as `namespace/name (reason)`. */
  readonly protectedPods: readonly string[];
  /** What earlier evacuations left for `end`. Absent in reads that release 0.2.0 recorded. */
  readonly leftovers?: {
    /** PVs that still keep their pods from being scheduled. */
    readonly held: readonly HeldPvc[];
    /** PVs that were moved back, with the node that their volume may be attached to. */
    readonly attached: readonly { readonly pvName: string; readonly node: string }[];
  };
}

export type ZoneSnapshot = Pick<SnapshotFacts, 'snapshotId' | 'sizeGiB' | 'encrypted' | 'kmsKeyId'> & {
  readonly startedAt: string;
  /** The Velero backup that took it. */
  readonly backup?: string;
  /** Its volume, if the PVC had that before the current one. */
  readonly earlierVolumeId?: string;
};

export interface ZoneVolume {
  readonly volumeId: string;
  /** Null if EC2 did not return the volume, which does not mean that it was deleted. */
  readonly shape: VolumeShape | null;
  /** The newest snapshot from which a volume can be created now. */
  readonly snapshot: ZoneSnapshot | null;
  /** The next older ones, newest first. Absent in reads that release 0.2.0 recorded. */
  readonly older?: readonly ZoneSnapshot[];
  /** The newest snapshot, if it is pending or archived. */
  readonly unusable?: ZoneSnapshot & { readonly obstacle: string };
  /** Of the volume, or else of that snapshot. */
  readonly tags: Readonly<Record<string, string>>;
}

export interface FreshSnapshots {
  /** By volume ID. */
  readonly completed: Readonly<Record<string, ZoneSnapshot>>;
  /** The progress in percent, by volume ID. Absent in results of release 0.2.0. */
  readonly pending?: Readonly<Record<string, number>>;
  /** Returned before the time limit, because of `gatherSeconds`. */
  readonly isInterim?: true;
  /** The last error of CreateSnapshot. */
  readonly error: string | null;
}

/** A set of PVCs that has changed since planning. */
export interface DriftedSet {
  readonly set: string;
  readonly cause: string;
}

export interface PvcStatus {
  /** `namespace/name` */
  readonly pvc: string;
  /** Why the PVC is not bound to the expected volume. */
  readonly unbound: string | null;
  /** Why its pods do not run outside the zone. */
  readonly unready: string | null;
}

export interface EvacuationStatus extends Startup {
  /** Why the pods cannot start, and what to do. */
  readonly stuck?: string;
  /** Only PVCs with a problem. */
  readonly pvcs: readonly PvcStatus[];
  /** The nodes of the zone with and without the taint. */
  readonly fencedNodes: readonly string[];
  readonly unfencedNodes: readonly string[];
  /** Up to 20 pods that are still in the zone, except those of PVCs that were not moved. */
  readonly remainingPods: readonly string[];
  /** Up to 20 replacement pods that are still Pending. */
  readonly pendingPods: readonly string[];
}

const ofZone = { ...ofCluster, zone } as const;
const pvc = { namespace: name, name: objectName } as const;

/** `pv` is the original, so that a crash after its deletion loses nothing. */
const heldPvc = z.strictObject({
  ...{ ...pvc, set: text, claimUid: text, pvUid: text },
  pv: definition<PersistentVolume>(),
  lastNode: z.exactOptional(objectName),
});
const heldPvcs = z.strictObject({ ...ofZone, ...identity, pvcs: z.array(heldPvc) });
export type HeldPvc = Input<typeof heldPvc>;
export type HeldPvcsInput = Input<typeof heldPvcs>;

const nodeGroup = z.strictObject({
  ...{ name: text, zones: texts, memberIds: texts, canLaunch: z.boolean() },
  nodeTemplate: z.record(z.string(), z.string()),
});

export type { NodeGroup, ZoneGroup };

export const zoneInputs = {
  surveyZone: z.strictObject({ ...ofZone, groups: z.exactOptional(z.array(nodeGroup)) }),
  releaseZoneVolumes: heldPvcs,
  returnZoneVolumes: heldPvcs,
  readZoneVolumes: z.strictObject({
    region,
    /** `sourceSnapshotId`: the source according to the PV's lineage, for a volume that EC2 omits. */
    volumes: z.array(
      z.strictObject({
        volumeId: awsId,
        sourceSnapshotId: awsId.nullable(),
        abandoned: z.exactOptional(z.array(z.strictObject({ volume: awsId, after: text, until: text }))),
      }),
    ),
  }),
  readZoneGroups: z.strictObject({ ...ofZone, region }),
  fenceZone: z.strictObject({ ...ofZone, recoveryId }),
  /** `recoveryId: null` removes the fences of every evacuation of the zone. */
  unfenceZone: z.strictObject({ ...ofZone, recoveryId: recoveryId.nullable() }),
  /** `pvcs`: those that are to be moved, as `namespace/name`. */
  stopZonePods: z.strictObject({
    ...ofZone,
    pvcs: texts,
    limitSeconds: seconds,
    /** Fences the nodes that have joined the zone. */
    recoveryId: z.exactOptional(recoveryId),
    /** The uids of controllers whose pods keep running while their node responds. */
    keptOwners: z.exactOptional(texts),
    /** Ignores the pods that use none of these PVCs. */
    onlyPvcs: z.exactOptional(z.literal(true)),
  }),
  snapshotZoneVolumes: z.strictObject({
    region,
    ...identity,
    volumes: z.array(z.strictObject({ ...pvc, volumeId: awsId, pvName: objectName, set: z.exactOptional(text) })),
    /** After this long, returns as soon as one set waits for no snapshot. */
    gatherSeconds: z.exactOptional(seconds),
    /** The cluster's name in tags. */
    clusterName: text,
    /** The pods still run, so a later call takes other snapshots. */
    isEarly: z.exactOptional(z.boolean()),
    limitSeconds: seconds,
  }),
  waitZoneEvacuated: z.strictObject({
    ...ofZone,
    pvcs: z.array(z.strictObject({ ...pvc, volumeId: awsId, isInUse: z.boolean() })),
    owners: texts,
    /** 0 checks once. */
    limitSeconds: seconds,
  }),
};

type InputOf<Name extends keyof typeof zoneInputs> = Input<(typeof zoneInputs)[Name]>;
export type ReadZoneVolumesInput = InputOf<'readZoneVolumes'>;
export type FenceZoneInput = InputOf<'fenceZone'>;
export type UnfenceZoneInput = InputOf<'unfenceZone'>;
export type StopZonePodsInput = InputOf<'stopZonePods'>;
export type SnapshotZoneVolumesInput = InputOf<'snapshotZoneVolumes'>;
export type WaitZoneEvacuatedInput = InputOf<'waitZoneEvacuated'>;

export interface StoppedPvcs {
  /** They certainly have no writer any more. */
  readonly stopped: readonly string[];
  /** A reachable pod is within its termination grace period, and may still write to them. */
  readonly stopping: readonly string[];
}

export interface ZoneActivities {
  surveyZone(input: InputOf<'surveyZone'>): Promise<ZoneSurvey>;
  readZoneVolumes(input: ReadZoneVolumesInput): Promise<readonly ZoneVolume[]>;
  readZoneGroups(input: InputOf<'readZoneGroups'>): Promise<readonly ZoneGroup[]>;
  fenceZone(input: FenceZoneInput): Promise<string>;
  unfenceZone(input: UnfenceZoneInput): Promise<string>;
  /** Returns the number of PVs that were held. */
  releaseZoneVolumes(input: HeldPvcsInput): Promise<number>;
  /** Returns the sets that have their old volumes again. */
  returnZoneVolumes(input: HeldPvcsInput): Promise<readonly DriftedSet[]>;
  /** Earlier releases returned only `stopped`. */
  stopZonePods(input: StopZonePodsInput): Promise<StoppedPvcs | readonly string[]>;
  snapshotZoneVolumes(input: SnapshotZoneVolumesInput): Promise<FreshSnapshots>;
  waitZoneEvacuated(input: WaitZoneEvacuatedInput): Promise<EvacuationStatus>;
}
