/**
 * Reads what AWS reports about a cluster's Availability Zones, and starts and cancels ARC zonal shifts of an EKS
 * cluster. A shift cordons the zone's nodes and withdraws their endpoints. It evicts no pod and moves no volume.
 */
import { z } from 'zod';
import { zone } from '../../../contracts/name-schemas.ts';
import type { Input } from '../../runtime/checked-inputs.ts';
import { ofCluster, recoveryId } from '../../runtime/input-fields.ts';

export interface AvailabilityZone {
  /** `us-east-1a` */
  readonly name: string;
  /** `use1-az1` */
  readonly id: string;
  /** available, information, impaired, unavailable or constrained. An `available` zone may still be impaired. */
  readonly state: string;
}

/** An active shift of the cluster, including those that Rekindle did not start. */
export interface ZonalShift {
  /** Null for an autoshift. */
  readonly id: string | null;
  /** ZONAL_SHIFT, ZONAL_AUTOSHIFT, PRACTICE_RUN or FIS_EXPERIMENT. */
  readonly type: string;
  readonly zoneId: string;
  /** Null if the zones could not be listed. */
  readonly zone: string | null;
  /** False while another shift takes precedence. */
  readonly applied: boolean;
  /** RFC 3339. Null for an autoshift, which AWS ends. */
  readonly expiresAt: string | null;
  /** The recovery that started the shift. Null if Rekindle did not start it. */
  readonly recoveryId: string | null;
}

export type ZonalShiftStatus =
  | { readonly kind: 'enabled'; readonly shifts: readonly ZonalShift[] }
  | { readonly kind: 'disabled' }
  /** The inventory has no `eks.name` for the cluster. */
  | { readonly kind: 'not-eks' }
  | { readonly kind: 'unread'; readonly because: string };

export interface ZoneStatus {
  /** Empty if `zonesUnread` is set. */
  readonly zones: readonly AvailabilityZone[];
  /** Why the region's zones could not be listed. */
  readonly zonesUnread: string | null;
  readonly zonalShift: ZonalShiftStatus;
}

export type StartZonalShiftResult =
  /** `started`: by this recovery, perhaps in an earlier attempt. `already-shifted`: by an operator or another recovery. */
  | { readonly outcome: 'started' | 'already-shifted'; readonly shift: ZonalShift }
  /** The cluster is shifted away from another zone. A new shift would be refused, or send traffic back there. */
  | { readonly outcome: 'other-zone-shifted'; readonly shift: ZonalShift }
  | { readonly outcome: 'not-enabled' };

export const zonalShiftInputs = {
  readZoneStatus: z.strictObject(ofCluster),
  /** ARC allows at most 72 h. */
  startZonalShift: z.strictObject({ ...ofCluster, zone, recoveryId, expiresInMinutes: z.int().min(1).max(4_320) }),
  /** `recoveryId: null` cancels the shift of any recovery. */
  cancelZonalShift: z.strictObject({ ...ofCluster, zone, recoveryId: recoveryId.nullable() }),
};

export interface ZonalShiftActivities {
  readZoneStatus(input: Input<typeof zonalShiftInputs.readZoneStatus>): Promise<ZoneStatus>;
  startZonalShift(input: Input<typeof zonalShiftInputs.startZonalShift>): Promise<StartZonalShiftResult>;
  /** `remaining`: the active shifts away from the zone that it left alone. */
  cancelZonalShift(
    input: Input<typeof zonalShiftInputs.cancelZonalShift>,
  ): Promise<{ readonly cancelled: readonly string[]; readonly remaining: readonly ZonalShift[] }>;
}
