import { vendorMessage } from '../../../lib/vendor-message.ts';
import type { BackupSummary, RestoreSummary, StorageLocationSummary, VeleroRunState } from './contract.ts';
import type { BackupObject, RestoreObject, StorageLocationObject } from './objects.ts';

/** `Deleting` is terminal too, so nothing waits for it. */
const terminalPhases = new Set(['Completed', 'PartiallyFailed', 'Failed', 'FailedValidation', 'Deleting']);
const runningPhases = new Set([
  '',
  'New',
  'Queued',
  'ReadyToStart',
  'InProgress',
  'WaitingForPluginOperations',
  'WaitingForPluginOperationsPartiallyFailed',
  'Finalizing',
  'FinalizingPartiallyFailed',
]);

/** An unknown phase is not terminal, because a later Velero may add intermediate phases. */
export function classifyPhase(phase: string): VeleroRunState {
  if (terminalPhases.has(phase)) return 'ended';
  return runningPhases.has(phase) ? 'running' : 'unknown';
}

/** On startup, Velero fails everything that was in progress with this reason. */
export function isAbandoned(phase: string, failureReason: string | null): boolean {
  return phase === 'Failed' && failureReason !== null && failureReason.includes('during the server starting');
}

export function backupSummary({ metadata, spec, status = {} }: BackupObject): BackupSummary {
  const phase = status.phase ?? '';
  const failureReason = reasonOf(status);
  return {
    name: metadata.name,
    uid: metadata.uid ?? '',
    phase,
    standing: classifyPhase(phase),
    storageLocation: spec.storageLocation ?? '',
    startedAt: status.startTimestamp ?? null,
    completedAt: status.completionTimestamp ?? null,
    expiresAt: status.expiration ?? null,
    errors: status.errors ?? 0,
    warnings: status.warnings ?? 0,
    hooksFailed: status.hookStatus?.hooksFailed ?? 0,
    failureReason,
    abandoned: isAbandoned(phase, failureReason),
    volumeSnapshots: {
      attempted: status.volumeSnapshotsAttempted ?? 0,
      completed: status.volumeSnapshotsCompleted ?? 0,
    },
  };
}

export function restoreSummary({ metadata, spec, status = {} }: RestoreObject): RestoreSummary {
  const phase = status.phase ?? '';
  const failureReason = reasonOf(status);
  return {
    name: metadata.name,
    uid: metadata.uid ?? '',
    backup: spec.backupName ?? '',
    phase,
    standing: classifyPhase(phase),
    errors: status.errors ?? 0,
    warnings: status.warnings ?? 0,
    hooksFailed: status.hookStatus?.hooksFailed ?? 0,
    failureReason,
    abandoned: isAbandoned(phase, failureReason),
  };
}

function reasonOf({
  failureReason,
  validationErrors = [],
}: {
  readonly failureReason?: string;
  readonly validationErrors?: readonly string[];
}): string | null {
  const reasons = [...(failureReason ? [failureReason] : []), ...validationErrors];
  return reasons.length === 0 ? null : vendorMessage(reasons.join('; '));
}

/** Velero's default validation frequency. */
const defaultValidationSeconds = 60;
/** Validation can be late on a busy server. */
const slackSeconds = 30;

/** `now` is in milliseconds since the epoch. */
export function locationSummary({ metadata, spec, status = {} }: StorageLocationObject, now: number) {
  const validated = status.lastValidationTime === undefined ? null : Date.parse(status.lastValidationTime);
  const validatedSecondsAgo = validated === null ? null : Math.max(0, Math.round((now - validated) / 1000));
  const phase = status.phase ?? '';
  const every = durationSeconds(spec.validationFrequency) || defaultValidationSeconds;
  const fresh = validatedSecondsAgo !== null && validatedSecondsAgo <= 2 * every + slackSeconds;
  return {
    name: metadata.name,
    provider: spec.provider,
    isDefault: spec.default ?? false,
    phase,
    accessMode: spec.accessMode ?? 'ReadWrite',
    bucket: spec.objectStorage?.bucket ?? '',
    prefix: spec.objectStorage?.prefix ?? '',
    ...(spec.config?.region !== undefined && { region: spec.config.region }),
    validatedSecondsAgo,
    usable: phase === 'Available' && fresh,
    message: status.message === undefined ? null : vendorMessage(status.message),
  } satisfies StorageLocationSummary;
}

const unitSeconds: Readonly<Record<string, number>> = { h: 3600, m: 60, s: 1, ms: 0.001 };

/** Converts a Go duration, such as `1m0s`, to seconds. Returns 0 if it is missing or invalid. */
export function durationSeconds(text = ''): number {
  return [...text.matchAll(/(\d+(?:\.\d+)?)(ms|h|m|s)/g)].reduce(
    (sum, [, value, unit = 's']) => sum + Number(value) * (unitSeconds[unit] ?? 0),
    0,
  );
}
