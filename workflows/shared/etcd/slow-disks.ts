/** Checks the members' disk latency against etcd's recommendations. */

import type { EtcdDisk, Histogram } from '../../../activities/etcd/agent/host/contract.ts';
import { plural } from '../../../lib/text.ts';

/** `disk` is null if the agent could not measure it. */
export interface DiskReading {
  readonly host: string;
  readonly disk: EtcdDisk | null;
}

export interface SlowDisk {
  readonly host: string;
  /** The measurements, for display. */
  readonly detail: string;
}

/** The p99 limits that the etcd FAQ recommends. */
const guidanceMs = { walFsync: 10, backendCommit: 25 } as const;
/** Fewer slow calls than this count as outliers. */
const fewestSlowCalls = 3;
/** A single call this slow counts: etcd warns about it, and elections time out. */
const neverFineMs = 1_000;

export function slowDisks(seen: readonly DiskReading[]): readonly SlowDisk[] {
  return seen.flatMap(({ host, disk }) =>
    disk !== null && isSlow(disk) ? [{ host, detail: describeDisk(disk) }] : [],
  );
}

/** Describes all measurements. Null if there are none. */
export function describeDisks(seen: readonly DiskReading[]): string | null {
  const measured = seen.flatMap(({ host, disk }) =>
    disk === null || disk.walFsync.count === 0 ? [] : [`${host}: ${describeDisk(disk)}`],
  );
  return measured.length === 0 ? null : measured.join('; ');
}

function isSlow({ walFsync, backendCommit }: EtcdDisk): boolean {
  return tooLong(walFsync, guidanceMs.walFsync) || tooLong(backendCommit, guidanceMs.backendCommit);
}

function tooLong(calls: Histogram, limitMs: number): boolean {
  if (countSlowerThan(calls, neverFineMs) > 0) return true;
  const p99 = percentileMs(calls, 0.99);
  return p99 !== null && p99 > limitMs && countSlowerThan(calls, limitMs) >= fewestSlowCalls;
}

/** The number of calls that definitely took longer than `ms`. */
function countSlowerThan({ count, buckets }: Histogram, ms: number): number {
  const within = buckets.find(({ upToMs }) => upToMs >= ms);
  return within === undefined ? 0 : count - within.count;
}

/**
 * Like Prometheus' `histogram_quantile`: interpolates within a bucket and is capped at the last bound. Null without
 * calls.
 */
export function percentileMs({ count, buckets }: Histogram, share: number): number | null {
  if (count === 0) return null;
  const rank = share * count;
  let below = { upToMs: 0, count: 0 };
  for (const bucket of buckets) {
    if (bucket.count >= rank) {
      const within = bucket.count - below.count;
      return below.upToMs + (bucket.upToMs - below.upToMs) * ((rank - below.count) / within);
    }
    below = bucket;
  }
  return below.upToMs;
}

function describeDisk({ walFsync, backendCommit, seconds, leaderChanges, slowApplies }: EtcdDisk): string {
  const p99 = (calls: Histogram, limit: number) => {
    const ms = percentileMs(calls, 0.99);
    return `${ms === null ? 'not measured' : `${Math.round(ms)} ms`} over ${plural(calls.count, 'call')} (recommended: under ${limit} ms)`;
  };
  return (
    `p99 WAL fsync ${p99(walFsync, guidanceMs.walFsync)}, p99 backend commit ` +
    `${p99(backendCommit, guidanceMs.backendCommit)}, measured for ${Math.round(seconds)} s; since the member started: ${plural(leaderChanges, 'leader change')}, ` +
    plural(slowApplies, 'slow apply', 'slow applies')
  );
}
