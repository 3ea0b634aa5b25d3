import { RekindleError } from '../../../errors/rekindle-error.ts';
import { groupBy } from '../../../lib/objects.ts';
import { type ActivityRuntime, activityRuntime } from '../../runtime/activity-runtime.ts';
import type { QuotaActivities } from './contract.ts';
import type { QuotaRegions } from './port.ts';

export type { QuotaActivities } from './contract.ts';

export interface QuotaDependencies {
  readonly regions: QuotaRegions;
  readonly pace?: ActivityRuntime;
}

export function createQuotaActivities({ regions, pace = activityRuntime }: QuotaDependencies): QuotaActivities {
  return {
    /**
     * Safe to retry: reads only. A read failure (a missing permission, a partition without Service Quotas) is reported
     * and does not block: a launch over the quota fails with its own error.
     */
    async readVcpuQuota({ region: name, groups }) {
      const region = regions.region(name);
      try {
        const [limit, machines] = await Promise.all([
          region.standardVcpus(pace.signal()),
          region.machines(pace.signal()),
        ]);
        const byGroup = groupBy(machines, ({ group }) => group ?? '');
        return {
          limit,
          used: machines.reduce((sum, { runs, vcpus }) => sum + (runs ? vcpus : 0), 0),
          each: groups.map((group) => {
            const known = byGroup.get(group) ?? [];
            return { group, vcpus: known.length === 0 ? null : Math.max(...known.map(({ vcpus }) => vcpus)) };
          }),
        };
      } catch (error) {
        if (!(error instanceof RekindleError)) throw error;
        return { unread: error.message };
      }
    },
  };
}
