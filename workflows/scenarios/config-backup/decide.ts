import type { SurveyedConfig } from '../../../activities/storage/config-archives/contract.ts';
import { warnOfUnreadable } from '../../../contracts/etcd-snapshots.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import type { Verdict } from '../../../contracts/recovery/plan.ts';
import { refuse, warnOfIneffectiveOptions } from '../../engine/scenario.ts';
import type { ConfigBackupInput } from './contract.ts';
import type { ConfigFacts, ConfigPlanData } from './model.ts';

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
      `clusters.${cluster}.configBackup.recipients: missing, nobody could open an archive`,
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
    reason: last === undefined ? 'there is no archive yet' : `the last archive is of ${last.takenAt}`,
    work: { ...place, restore: null },
    draft: {
      summary: `${objects} objects of configuration of ${place.cluster}, encrypted for ${settings.recipients.length} recipients, to s3://${place.bucket}`,
      recoveryPoint: {
        ifLostNow: true,
        seconds: last === undefined ? null : secondsSince(last.takenAt, now),
        basis: last === undefined ? 'there is no archive yet' : `the last archive is of ${last.takenAt}`,
      },
      preconditions: [],
      warnings: [
        ...(survey.skipped.length === 0
          ? []
          : [`Not served by the cluster, and skipped: ${survey.skipped.join(', ')}.`]),
        ...(settings.canOpen
          ? []
          : ['The worker has no identity: it stores the archive, and cannot prove that it opens.']),
        ...distrustedLines(survey),
        ...warnOfUnreadable(survey.unsupported),
      ],
    },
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
      `clusters.${place.cluster}.configBackup.identityFile: missing, the worker cannot open an archive`,
    );
  }
  if (found === null)
    return refuse('no-config-archive', `no archive ${wanted} of ${place.cluster} in s3://${place.bucket}`);
  const { archive, plan } = found;
  const { create, change, same, refused } = plan.counts;
  if (create + change === 0) {
    const told = refused === 0 ? '' : `; ${refused} cannot be applied: ${plan.refused.slice(0, 3).join('; ')}`;
    const message = `${same} objects are as in ${archive}${told}`;
    if (refused > 0) return refuse('nothing-restorable', message);
    return { kind: 'nothing-to-do', code: 'nothing-to-restore', message };
  }
  const record = survey.archives.find(({ key }) => key === archive);
  return {
    kind: 'proceed',
    reason: `${create + change} objects are not as in ${archive}`,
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
      summary: `${create} objects created, ${change} changed in ${place.cluster} from ${archive}`,
      recoveryPoint: {
        seconds: record === undefined ? null : secondsSince(record.takenAt, now),
        basis:
          record === undefined
            ? 'the record of the archive is not among the newest'
            : `the archive is of ${record.takenAt}`,
      },
      preconditions: [],
      warnings: [
        `To be written: ${plan.samples.join(', ')}${plan.samples.length < create + change ? ', ...' : ''}`,
        ...plan.refused.map((line) => `Cannot be written: ${line}`),
        'Fields that others added since then stay; objects that the archive does not have stay.',
        'Permissions change with it: what is there now is saved as an archive of its own first.',
        ...distrustedLines(survey),
        ...warnOfUnreadable(survey.unsupported),
      ],
      ...(plan.authenticity === 'unsigned' && {
        approvalBecause: `nothing proves that Rekindle wrote ${archive}: its record has no code that can be checked here`,
      }),
    },
  };
}

function distrustedLines({ distrusted }: SurveyedConfig): string[] {
  if (distrusted.length === 0) return [];
  return [`Changed by somebody, or made for another place, and not used: ${distrusted.slice(0, 5).join(', ')}.`];
}

function secondsSince(time: string, now: number): number {
  return Math.max(0, Math.round((now - Date.parse(time)) / 1000));
}

/** What the plan hash covers. Pure. */
export function identifyPlan(work: ConfigPlanData, { settings, survey, restore }: ConfigFacts): unknown {
  if (work.restore === null) {
    return { ...work, skippedKinds: survey.skipped, recipients: settings.recipients, canOpen: settings.canOpen };
  }
  // Each line is `<object>: <reason>`.
  const refused = work.restore.refused.map((line) => line.split(': ')[0]);
  return {
    ...work,
    restore: { ...work.restore, refused },
    authenticity: restore?.plan.authenticity,
    distrustedArchives: survey.distrusted,
  };
}
