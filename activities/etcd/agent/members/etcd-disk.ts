import { readFileSync } from 'node:fs';
import * as http from 'node:http';
import * as https from 'node:https';
import { join } from 'node:path';
import { RekindleError } from '../../../../errors/rekindle-error.ts';
import type { ActivityRuntime } from '../../../runtime/activity-runtime.ts';
import type { EtcdDisk, Histogram, MeasureDiskInput } from '../host/contract.ts';
import { firstUrl, type Host } from '../host/host.ts';
import { manifestOf } from '../host/manifests.ts';

const pauseMs = 250;
const answerLimitMs = 3_000;

/**
 * Measures the member's disk latency as the difference between two scrapes of its metrics, after `enoughSyncs` fsyncs
 * or at the limit. Null if the member serves no metrics or restarts in between.
 */
export async function measureDisk(
  host: Host,
  { enoughSyncs, limitSeconds }: MeasureDiskInput,
  pace: ActivityRuntime,
): Promise<EtcdDisk | null> {
  const { flags } = manifestOf(host, 'etcd').pod;
  if (flags['unsafe-no-fsync'] === 'true') {
    const none = { count: 0, buckets: [] };
    return { syncs: false, seconds: 0, walFsync: none, backendCommit: none, leaderChanges: 0, slowApplies: 0 };
  }
  const url = new URL('/metrics', firstUrl(flags['listen-metrics-urls']) || firstUrl(flags['advertise-client-urls']));
  const began = pace.now();
  try {
    const before = await scrapeMetrics(host, url, pace.signal());
    for (;;) {
      await pace.sleep(pauseMs);
      const after = await scrapeMetrics(host, url, pace.signal());
      const seconds = (pace.now() - began) / 1000;
      const seen = diskBetween(before, after, seconds);
      if (seen.walFsync.count < 0) return null;
      if (seen.walFsync.count >= enoughSyncs || seconds >= limitSeconds) return seen;
    }
  } catch (error) {
    if (error instanceof RekindleError) return null;
    throw error;
  }
}

/** kubeadm serves metrics over plain HTTP on loopback. The client URL requires a client certificate. */
function scrapeMetrics(host: Host, url: URL, signal: AbortSignal): Promise<DiskCounters> {
  const pki = (file: string) => readFileSync(join(host.settings.pki, 'etcd', file));
  const common = { timeout: answerLimitMs, agent: false, signal } as const;
  return new Promise((resolve, reject) => {
    const failed = (cause?: unknown) =>
      reject(
        signal.aborted
          ? (signal.reason as Error)
          : new RekindleError('unavailable', `${host.settings.host}: etcd serves no metrics`, { cause }),
      );
    const read = (answer: http.IncomingMessage) => {
      let text = '';
      answer.setEncoding('utf8').on('data', (part: string) => {
        text += part;
      });
      answer.once('error', failed);
      answer.once('end', () => (answer.statusCode === 200 ? resolve(parseDiskCounters(text)) : failed()));
    };
    const certificates = () => ({
      ca: pki('ca.crt'),
      cert: pki('healthcheck-client.crt'),
      key: pki('healthcheck-client.key'),
    });
    const request =
      url.protocol === 'https:' ? https.get(url, { ...common, ...certificates() }, read) : http.get(url, common, read);
    request.once('timeout', () => request.destroy(new Error('timed out')));
    request.once('error', failed);
  });
}

/** One scrape. All values are cumulative since the process started. */
export interface DiskCounters {
  readonly walFsync: Histogram;
  readonly backendCommit: Histogram;
  readonly leaderChanges: number;
  readonly slowApplies: number;
}

/** Parses the Prometheus text format. Missing metrics count as zero. */
function parseDiskCounters(text: string): DiskCounters {
  return {
    walFsync: histogram(text, 'etcd_disk_wal_fsync_duration_seconds'),
    backendCommit: histogram(text, 'etcd_disk_backend_commit_duration_seconds'),
    leaderChanges: counter(text, 'etcd_server_leader_changes_seen_total'),
    slowApplies: counter(text, 'etcd_server_slow_apply_total'),
  };
}

function counter(text: string, name: string): number {
  return Number(new RegExp(`^${name} (\\S+)$`, 'm').exec(text)?.[1] ?? 0);
}

function histogram(text: string, name: string): Histogram {
  const found = [...text.matchAll(new RegExp(`^${name}_bucket\\{le="([\\d.e+-]+)"\\} (\\S+)$`, 'gm'))];
  const buckets = found.map(([, bound, count]) => ({ upToMs: Number(bound) * 1000, count: Number(count) }));
  return { count: counter(text, `${name}_count`), buckets };
}

/** The difference between two scrapes of the same process. */
function diskBetween(before: DiskCounters, after: DiskCounters, seconds: number): EtcdDisk {
  const { leaderChanges, slowApplies } = after;
  return {
    syncs: true,
    seconds,
    walFsync: difference(before.walFsync, after.walFsync),
    backendCommit: difference(before.backendCommit, after.backendCommit),
    leaderChanges,
    slowApplies,
  };
}

function difference(before: Histogram, after: Histogram): Histogram {
  return {
    count: after.count - before.count,
    buckets: after.buckets.map(({ upToMs, count }, index) => ({
      upToMs,
      count: count - (before.buckets[index]?.count ?? 0),
    })),
  };
}
