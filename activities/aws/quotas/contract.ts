/** Reads the account's EC2 vCPU quota. node-replacement uses it to warn when replacement instances may not launch. */
import { z } from 'zod';
import type { Input } from '../../runtime/checked-inputs.ts';
import { autoScalingGroup, region } from '../../runtime/input-fields.ts';
/** The quota of on-demand vCPUs of the standard families and what counts against it now, or why it could not be read. */
export type VcpuQuota =
  | {
      readonly limit: number;
      readonly used: number;
      /** vCPUs that one more instance of a group takes, by the largest that it launched; null where none of its instances is known. */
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
