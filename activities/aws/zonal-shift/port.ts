import type { AvailabilityZone, ZonalShift } from './contract.ts';

export interface ActiveShift extends Omit<ZonalShift, 'zone' | 'recoveryId'> {
  readonly comment: string;
}

export interface ShiftRequest {
  readonly clusterArn: string;
  readonly zoneId: string;
  readonly expiresInMinutes: number;
  readonly comment: string;
}

/** The zones and zonal shifts of one cluster's account and region. Methods throw only `RekindleError` or a cancellation. */
export interface ZonalShiftApi {
  listZones(signal?: AbortSignal): Promise<readonly AvailabilityZone[]>;
  /** Includes autoshifts. */
  listShifts(clusterArn: string, signal?: AbortSignal): Promise<readonly ActiveShift[]>;
  startShift(request: ShiftRequest, signal?: AbortSignal): Promise<ActiveShift>;
  /** A shift that has already ended is no error. */
  cancelShift(id: string, signal?: AbortSignal): Promise<void>;
}
