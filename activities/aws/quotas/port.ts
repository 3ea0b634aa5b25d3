export interface CountedMachine {
  /** The Auto Scaling group that launched the instance. */
  readonly group: string | null;
  /** Quota usage while running: 0 for Spot Instances and for families with a separate quota. */
  readonly vcpus: number;
  readonly runs: boolean;
}

/** Methods throw only `RekindleError` or a cancellation. */
export interface QuotaRegion {
  /** The On-Demand vCPU limit for standard instance families. */
  standardVcpus(signal?: AbortSignal): Promise<number>;
  /** All instances of the account in the region, including those terminated within the last hour. */
  machines(signal?: AbortSignal): Promise<readonly CountedMachine[]>;
}

export interface QuotaRegions {
  region(name: string): QuotaRegion;
}

/** Code of "Running On-Demand Standard (A, C, D, H, I, M, R, T, Z) instances". */
export const standardVcpus = 'L-1216C47A';
