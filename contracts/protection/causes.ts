/** The causes that a check of a cluster's protection can find. The codes are stable, and docs/readiness.md explains each. */

export interface CauseTraits {
  /** Whether it pages, unless the finding says otherwise. */
  readonly urgent: boolean;
  /** It keeps good backups from being taken, so it explains a late or missing one. */
  readonly stopsBackups?: true;
  /** Something was not checked, so the application's state is `unknown`. */
  readonly isUnchecked?: true;
}

const stops = { urgent: true, stopsBackups: true } as const;
const urgent = { urgent: true } as const;
const notice = { urgent: false } as const;

const table = {
  'schedule-missing': stops,
  'schedule-paused': stops,
  'schedule-invalid': stops,
  'schedule-not-covering': stops,
  'schedule-without-volumes': stops,
  'schedule-too-rare': { urgent: false, stopsBackups: true },
  'ttl-too-short': stops,
  'velero-not-installed': stops,
  'velero-down': stops,
  'velero-plugin-missing': stops,
  'location-unavailable': stops,
  'location-read-only': stops,
  'backup-stuck': stops,
  'backup-failed': stops,
  'backup-errors': stops,
  'hook-failed': stops,
  'snapshot-failed': stops,
  'backup-files-missing': stops,
  'backup-files-damaged': stops,
  'namespace-missing': stops,
  'namespace-excluded': stops,
  'backup-missing': urgent,
  'backup-overdue': urgent,
  'rpo-missed': urgent,
  'backup-expiring': urgent,
  'snapshot-error': urgent,
  'snapshot-deleted': urgent,
  'snapshot-stuck': urgent,
  'snapshot-archived': urgent,
  'pvc-skipped': urgent,
  'pvc-excluded': urgent,
  'pvc-unprotected': notice,
  'key-disabled': urgent,
  'key-pending-deletion': urgent,
  'key-deleted': urgent,
  'key-unavailable': urgent,
  'key-denied': notice,
  'copy-stale': urgent,
  'copy-damaged': urgent,
  'copy-tampered': urgent,
  'copy-unreadable': urgent,
  'copy-incomplete': notice,
  'restore-refused': urgent,
  'restore-incomplete': notice,
  'restore-test-failed': urgent,
  'wal-archive-failing': notice,
  'etcd-snapshot-unusable': urgent,
  'etcd-snapshot-late': urgent,
  'etcd-schedule-missing': notice,
  'no-critical-namespaces': urgent,
  'access-denied': { urgent: true, isUnchecked: true },
  'check-incomplete': { urgent: true, isUnchecked: true },
} as const satisfies Record<string, CauseTraits>;

export type CauseCode = keyof typeof table;

export const causes: Readonly<Record<CauseCode, CauseTraits>> = table;
export const causeCodes = Object.keys(table) as readonly CauseCode[];
