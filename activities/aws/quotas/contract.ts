/** Reads the account's EC2 vCPU quota. node-replacement uses it to warn when replacement instances may not launch. */
import { z } from 'zod';
import type { Input } from '../../runtime/checked-inputs.ts';
import { autoScalingGroup, region } from '../../runtime/input-fields.ts';
/** The On-Demand vCPU quota for standard instance families and its current usage, or why it could not be read. */
export type VcpuQuota =
  | {
      readonly limit: number;
      readonly used: number;
      /** vCPUs per additional instance, based on the group's largest instance. Null if none is known. */
      readonly each: readonly { readonly group: string; readonly vcpus: number | null }[];
    }
  | { readonly unread: string };

export const quotaInputs = {
  readVcpuQuota: z.strictObject({ region, groups: z.array(autoScalingGroup) }),
};

export type ReadVcpuQuotaInput = Input<typeof quotaInputs.readVcpuQuota>;

export interface QuotaActivities {
  readVcpuQuota(input: ReadVcpuQuotaInput): Promise<VcpuQuota>;
}
