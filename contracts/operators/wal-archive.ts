/** The WAL archive of a CloudNativePG Cluster as a restore point. Pure. */
import { formatTime } from '../../lib/text.ts';
import { isAtOrBefore } from '../restore-points/as-of.ts';
import type { Candidate } from '../restore-points/select.ts';

export interface WalArchive {
  readonly namespace: string;
  /** The Cluster. */
  readonly name: string;
  /** The destination and the server name: `s3://backups/db`. */
  readonly path: string;
  /** The start of the recovery window, ISO 8601; null without a base backup. */
  readonly recoverableFrom: string | null;
  readonly lastBaseBackupAt: string | null;
  /** When archiving started to fail, which ends the recovery window; null while it works. */
  readonly brokenSince: string | null;
  /** Why it cannot recover the latest state; null if it can. */
  readonly problem: string | null;
}

export function isArchiveOf({ namespace, name }: WalArchive, pvc: { namespace: string; name: string }): boolean {
  return namespace === pvc.namespace && findMemberName(name, pvc.name) !== null;
}

/** The instance that a PVC belongs to: `db-2` for `db-2`, `db-2-wal` and `db-2-tbs-logs`. */
export function findMemberName(cluster: string, pvc: string): string | null {
  const serial = pvc.startsWith(`${cluster}-`) && /^(\d+)(-wal|-tbs-.+)?$/.exec(pvc.slice(cluster.length + 1))?.[1];
  return serial ? `${cluster}-${serial}` : null;
}

/** The `serverName` that a recovery gives a Cluster: its name, then the end of the recovery ID. */
export function nameArchive(cluster: string, recoveryId: string): string {
  return `${cluster}-${recoveryId.replaceAll('-', '').slice(-8)}`;
}

/** The name under which saved definitions record those recoveries. */
export function nameArchiveRecord(cluster: string): string {
  return `clusters.postgresql.cnpg.io.${cluster}`;
}

export function describeWindow({ recoverableFrom, brokenSince, problem }: WalArchive): string {
  if (recoverableFrom === null) return problem ?? '';
  const end = brokenSince === null ? 'the last archived WAL' : formatTime(brokenSince);
  return `recoverable from ${formatTime(recoverableFrom)} to ${end}${problem === null ? '' : `; ${problem}`}`;
}

/** Its data is that of `asOf`, or of the end of the window if that is earlier. `now` is in milliseconds since the epoch. */
export function toArchiveCandidate(archive: WalArchive, asOf: string | undefined, now: number): Candidate {
  const { path, recoverableFrom, brokenSince, problem } = archive;
  const end = brokenSince ?? new Date(now).toISOString();
  const time = asOf === undefined || isAtOrBefore(end, asOf) ? end : asOf;
  const isTooEarly = asOf !== undefined && !isAtOrBefore(recoverableFrom, asOf);
  const obstacle = recoverableFrom === null ? problem : isTooEarly ? `it is ${describeWindow(archive)}` : null;
  return { id: `WAL archive ${path}`, volume: null, backup: null, time, obstacle };
}
