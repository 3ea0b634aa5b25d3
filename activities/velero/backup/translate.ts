import { parseCron } from '../../../config/schema/cron.ts';
import { backupScope, lackingParts } from '../../../contracts/backup-scope.ts';
import { marks } from '../../../contracts/marks.ts';
import type { KubernetesObject } from '../../kubernetes/api/port.ts';
import type { BackupObject } from '../api/objects.ts';
import { backupSummary, durationSeconds } from '../api/translate.ts';
import type { ScheduleFacts, StandingBackup } from './contract.ts';
import type { ScheduleObject, ServerDeployment, SnapshotClassObject } from './objects.ts';

/** On a Backup that a Schedule made: the Schedule's name. */
const scheduleLabel = 'velero.io/schedule-name';
export const policyLabel = marks.backupPolicy;

export function standingBackup(object: BackupObject): StandingBackup {
  const { name, phase, storageLocation, startedAt, completedAt, expiresAt, errors, warnings } = backupSummary(object);
  const scope = backupScope(object.spec);
  return {
    ...{ name, phase, storageLocation, startedAt, completedAt, expiresAt, errors, warnings },
    namespaces: scope.namespaces,
    narrowedTo: lackingParts(scope, { resources: null }),
  };
}

/** `now` in milliseconds since the epoch. */
export function scheduleFacts(
  { metadata, spec, status }: ScheduleObject,
  backups: readonly BackupObject[],
  now: number,
): ScheduleFacts {
  const policy = metadata.labels?.[policyLabel];
  const own = backups
    .filter(({ metadata: { labels } }) => {
      const ofSchedule = labels?.[scheduleLabel] === metadata.name;
      return ofSchedule || (policy !== undefined && labels?.[policyLabel] === policy);
    })
    .map(backupSummary)
    .filter(({ phase }) => phase === 'Completed')
    .flatMap(({ startedAt }) => (startedAt === null ? [] : [startedAt]))
    .sort();
  const last = own.at(-1) ?? null;
  const from = Date.parse(last ?? metadata.creationTimestamp ?? '');
  const paused = spec.paused ?? false;
  const scope = backupScope(spec.template ?? {});
  const due = paused || Number.isNaN(from) ? null : overdueSince(spec.schedule, from, now);
  return {
    name: metadata.name,
    cron: spec.schedule,
    paused,
    phase: status?.phase ?? 'New',
    namespaces: scope.namespaces,
    narrowedTo: lackingParts(scope, { resources: null }),
    lastCompletedAt: last,
    overdueSince: due === null ? null : new Date(due).toISOString(),
  };
}

export function hasCsiFeature(server: ServerDeployment | null): boolean {
  const words = (server?.spec.template?.spec?.containers ?? []).flatMap(({ command = [], args = [] }) => [
    ...command,
    ...args,
  ]);
  const features = words.flatMap((word, index) => {
    if (word === '--features') return [words[index + 1] ?? ''];
    return word.startsWith('--features=') ? [word.slice('--features='.length)] : [];
  });
  return features.some((list) => list.split(',').includes('EnableCSI'));
}

const veleroClassLabel = 'velero.io/csi-volumesnapshot-class';
const defaultClassAnnotation = 'snapshot.storage.kubernetes.io/is-default-class';

/** Velero's own choice: a class with its label, the driver's default class, or the only one of the driver. */
export function driversWithClass(classes: readonly SnapshotClassObject[]): string[] {
  const drivers = [...new Set(classes.map(({ driver }) => driver))];
  return drivers
    .filter((driver) => {
      const own = classes.filter((seen) => seen.driver === driver);
      return own.length === 1 || own.some(isChosen);
    })
    .sort();
}

function isChosen({ metadata: { labels = {}, annotations = {} } }: KubernetesObject): boolean {
  return Object.hasOwn(labels, veleroClassLabel) || annotations[defaultClassAnnotation] === 'true';
}

/** An hour: a backup takes its time, and Velero starts one after another. */
const graceMs = 3_600_000;

/**
 * Since when the schedule owes a backup after the one of `last`, or null when it owes none. Cron as Velero takes it: five fields in
 * UTC or the zone of `CRON_TZ=`, `@daily` and its like, `@every 6h`. An expression that cannot be read owes nothing; Velero refuses it by itself. Pure; times in
 * milliseconds since the epoch.
 */
export function overdueSince(cron: string, last: number, now: number): number | null {
  const due = nextRun(cron, last);
  return due === null || now < due + graceMs ? null : due;
}

export function nextRun(cron: string, after: number): number | null {
  const every = /^@every\s+(\S+)$/.exec(cron.trim())?.[1];
  if (every !== undefined) {
    const seconds = durationSeconds(every);
    return seconds > 0 ? after + seconds * 1000 : null;
  }
  try {
    return parseCron(cron).nextRun(new Date(after))?.getTime() ?? null;
  } catch {
    return null;
  }
}
