import type { SurveyedConfig } from '../../../activities/storage/config-archives/contract.ts';
import { warnOfUnreadable } from '../../../contracts/etcd-snapshots.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import type { Verdict } from '../../../contracts/recovery/plan.ts';
import { formatTime, plural } from '../../../lib/text.ts';
import { type PlanOutline, refuse, warnOfIneffectiveOptions } from '../../engine/scenario.ts';
import type { ConfigBackupInput } from './contract.ts';
import type { ConfigFacts, ConfigPlanData } from './model.ts';
import { getRejectedObject } from './model.ts';

/** Plans the backup or the restore. Pure. */
export function decide(
  { input, settings }: Admitted<ConfigBackupInput>,
  facts: ConfigFacts,
  now: number,
): Verdict<ConfigPlanData> {
  const { cluster } = input;
  const place = { cluster, region: settings.region, bucket: settings.artefactBucket };
  if (facts.settings.recipients.length === 0) {
    return refuse(
      'config-recipients-missing',
      `clusters.${cluster}.configBackup.recipients: missing, so no archive can be encrypted`,
    );
  }
  if (input.restore === undefined) return backup(place, facts, now);
  const verdict = restore(place, input.restore, facts, now);
  const absent = facts.restore?.plan.absentKinds;
  if (absent === undefined) return verdict;
  const reason = `the archive has no ${absent.join(' and no ')}`;
  if (verdict.kind === 'nothing-to-do' && absent.length === input.restore.kinds?.length) {
    const next = 'Choose another archive, or other `kinds`.';
    return { kind: 'refuse', code: 'nothing-restorable', message: reason, next };
  }
  return warnOfIneffectiveOptions(verdict, input.restore, { kinds: reason });
}

type Place = Pick<ConfigPlanData, 'cluster' | 'region' | 'bucket'>;

function backup(place: Place, { settings, survey }: ConfigFacts, now: number): Verdict<ConfigPlanData> {
  const last = survey.archives[0];
  const objects = Object.values(survey.counts).reduce((sum, one) => sum + one, 0);
  return {
    kind: 'proceed',
    reason: last === undefined ? 'there is no archive yet' : `the last archive is from ${formatTime(last.takenAt)}`,
    work: { ...place, restore: null },
    draft: {
      summary: `Back up ${plural(objects, 'configuration object')} of ${place.cluster} to s3://${place.bucket}, encrypted for ${plural(settings.recipients.length, 'recipient')}`,
      recoveryPoint: {
        ifLostNow: true,
        seconds: last === undefined ? null : secondsSince(last.takenAt, now),
        basis: last === undefined ? 'there is no archive yet' : `the last archive is from ${formatTime(last.takenAt)}`,
      },
      preconditions: [],
      warnings: [
        ...(survey.skipped.length === 0
          ? []
          : [`Skipped because the cluster does not serve them: ${survey.skipped.join(', ')}.`]),
        ...(settings.canOpen
          ? []
          : ['The worker has no identity file, so it cannot verify that the archive decrypts.']),
        ...distrustedLines(survey),
        ...warnOfUnreadable(survey.unsupported),
      ],
    },
  };
}

const restoreWarnings = [
  'Nothing is deleted: objects and fields that are not in the archive are kept.',
  'This can change permissions. The current configuration is saved to a separate archive first.',
];

/** Only a restore from an archive of a known time has one. */
export function outlinePlan(_work: ConfigPlanData, { restore: found, survey }: ConfigFacts): PlanOutline {
  const record = survey.archives.find(({ key }) => key === found?.archive);
  if (found === null || record === undefined) return { routine: [] };
  const { create, change: overwrite } = found.plan.counts;
  return {
    outline: { kind: 'config', objects: { create, overwrite }, dataAt: record.takenAt },
    routine: restoreWarnings,
  };
}

function restore(
  place: Place,
  { archive: wanted, kinds }: NonNullable<ConfigBackupInput['restore']>,
  { settings, survey, restore: found }: ConfigFacts,
  now: number,
): Verdict<ConfigPlanData> {
  if (!settings.canOpen) {
    return refuse(
      'config-identity-missing',
      `clusters.${place.cluster}.configBackup.identityFile: missing, so the worker cannot decrypt an archive`,
    );
  }
  if (found === null)
    return refuse('no-config-archive', `no archive ${wanted} of ${place.cluster} in s3://${place.bucket}`);
  const { archive, plan } = found;
  const { create, change, same, refused } = plan.counts;
  if (create + change === 0) {
    const description = refused === 0 ? '' : `; ${refused} cannot be applied: ${plan.refused.slice(0, 3).join('; ')}`;
    const message = `${plural(same, 'object matches', 'objects match')} ${archive}${description}`;
    if (refused > 0) return refuse('nothing-restorable', message);
    return { kind: 'nothing-to-do', code: 'nothing-to-restore', message };
  }
  const record = survey.archives.find(({ key }) => key === archive);
  return {
    kind: 'proceed',
    reason: `${plural(create + change, 'object differs', 'objects differ')} from ${archive}`,
    work: {
      ...place,
      restore: {
        archive,
        kinds: kinds ?? null,
        changes: create + change,
        sha256: plan.sha256,
        content: plan.content,
        refused: plan.refused,
      },
    },
    draft: {
      summary: `Create ${plural(create, 'object')} and overwrite ${change} in ${place.cluster} from ${archive}`,
      recoveryPoint: {
        seconds: record === undefined ? null : secondsSince(record.takenAt, now),
        basis:
          record === undefined
            ? "the archive's record is not among the newest, so its age is unknown"
            : `the overwritten objects revert to their state at ${formatTime(record.takenAt)}`,
      },
      preconditions: [],
      warnings: [
        `Objects to write: ${plan.samples.join(', ')}${plan.samples.length < create + change ? ', ...' : ''}`,
        ...plan.refused.map((line) => `Cannot be written: ${line}`),
        ...restoreWarnings,
        ...distrustedLines(survey),
        ...warnOfUnreadable(survey.unsupported),
      ],
      ...(plan.authenticity === 'unsigned' && {
        approvalBecause: `the origin of ${archive} cannot be verified: its record has no HMAC that this worker can check`,
      }),
    },
  };
}

function distrustedLines({ distrusted }: SurveyedConfig): string[] {
  if (distrusted.length === 0) return [];
  return [`Ignored because they were modified or copied from another location: ${distrusted.slice(0, 5).join(', ')}.`];
}

function secondsSince(time: string, now: number): number {
  return Math.max(0, Math.round((now - Date.parse(time)) / 1000));
}

/** What the plan hash covers. Pure. */
export function identifyPlan(work: ConfigPlanData, { settings, survey, restore }: ConfigFacts): unknown {
  if (work.restore === null) {
    return { ...work, skippedKinds: survey.skipped, recipients: settings.recipients, canOpen: settings.canOpen };
  }
  const refused = work.restore.refused.map(getRejectedObject);
  return {
    ...work,
    restore: { ...work.restore, refused },
    authenticity: restore?.plan.authenticity,
    distrustedArchives: survey.distrusted,
  };
}
