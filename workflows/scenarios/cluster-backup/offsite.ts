/** Copies the policy's backups to its off-site destinations. A failed copy never blocks the backup: the run ends as `partial`. */
import { sleep } from '@temporalio/workflow';
import type { OffsiteTarget } from '../../../activities/offsite/contract.ts';
import type { Precondition, Verdict } from '../../../contracts/recovery/plan.ts';
import type { Judgement } from '../../../contracts/recovery/result.ts';
import { formatTime, plural } from '../../../lib/text.ts';
import { getPollSeconds, tryRead } from '../../engine/retries.ts';
import { type Check, refuse, type ScenarioContext, type Step } from '../../engine/scenario.ts';
import type { ClusterBackupInput } from './contract.ts';
import type { BackupStepState, CopyFailure, CopyPlanData, CopyResult, OffsiteFacts, OffsitePlan } from './model.ts';
import {
  copyOffsiteSnapshots,
  discardOffsiteCopies,
  expireOffsiteCopies,
  finishOffsiteCopy,
  limits,
  prepareOffsiteBucket,
  readOffsiteCopy,
  releaseOffsiteSource,
} from './proxies.ts';
import { check } from './safeguards.ts';

const mostNamed = 20;
/** After this many rounds the snapshots are large, and pauses keep the history short. */
const roundsWithoutPause = 10;
const firstPauseSeconds = 120;

function describeDestination({ region, accountId }: Pick<OffsiteTarget, 'region' | 'accountId'>): string {
  return accountId === null ? region : `${region} of account ${accountId}`;
}

/** The plan data, without what changes while a plan waits. Pure. */
export function planDestinations(targets: readonly OffsiteTarget[]): OffsitePlan[] {
  return targets.map(({ uncopied: _uncopied, problem: _problem, fullCopies: _full, ...settings }) => settings);
}

export function offsiteConditions(targets: readonly OffsiteTarget[]): Precondition[] {
  return targets.map((target) => ({
    name: `off-site destination ${describeDestination(target)}`,
    problem: `off-site destination ${describeDestination(target)} is unusable`,
    blocking: false,
    fix: 'Check the policy’s `copies`, and the permissions in docs/off-site-copies.md.',
    met: target.problem === null,
    detail: target.problem ?? `reachable; ${plural(target.uncopied.length, 'earlier backup')} to copy`,
  }));
}

const fullCopyWarnings = {
  first: 'The first copy of each volume is a full copy; later ones are incremental',
  'aws-managed-key':
    'Each snapshot under aws/ebs is re-encrypted, so every copy of it is a full copy. Encrypt the volumes with a customer managed key to copy incrementally',
} as const;

export function offsiteWarnings(targets: readonly OffsiteTarget[]): string[] {
  return targets.flatMap(({ lockDays, fullCopies, ...target }) => [
    ...(lockDays === null
      ? []
      : [
          `Copies in ${describeDestination(target)} are locked in compliance mode. They cannot be deleted, and are billed, for ${plural(lockDays, 'day')}.`,
        ]),
    ...(fullCopies === undefined ? [] : [`${describeDestination(target)}: ${fullCopyWarnings[fullCopies]}.`]),
  ]);
}

/** Plans a run that takes no backup. Pure. */
export function decideCopies(
  { cluster, restoreTest }: ClusterBackupInput,
  { policy, offsite }: OffsiteFacts,
): Verdict<CopyPlanData> {
  if (restoreTest !== undefined)
    return refuse('invalid-input', 'restoreTest needs a new backup, and copyOnly takes none');
  if (offsite.length === 0) return refuse('invalid-input', `copyOnly: policy ${policy.name} has no \`copies\``);
  if (offsite.every(({ problem, uncopied }) => problem === null && uncopied.length === 0))
    return { kind: 'nothing-to-do', code: 'nothing-to-copy', message: `Policy ${policy.name} has no backup to copy` };
  return {
    kind: 'proceed',
    reason: `a backup of policy ${policy.name} has no off-site copy, or a destination could not be read`,
    work: { copyOnly: true, cluster, policy: policy.name, offsite: planDestinations(offsite) },
    draft: {
      summary: `Copy the backups of policy ${policy.name} to ${offsite.map(describeDestination).join(' and ')}`,
      recoveryPoint: { ifLostNow: true, seconds: null, basis: 'this run takes no backup' },
      preconditions: offsiteConditions(offsite),
      warnings: offsiteWarnings(offsite),
    },
  };
}

type CopyWork = Pick<CopyPlanData, 'cluster' | 'policy'> & { readonly offsite?: readonly OffsitePlan[] };

export function offsiteSteps(
  { cluster, policy, offsite = [] }: CopyWork,
  memory: BackupStepState,
  context: ScenarioContext,
): Step[] {
  const { recoveryId } = context;
  return offsite.flatMap((plan, index): Step[] => {
    const place = { cluster, policy, destination: plan.destination };
    const target = describeDestination(plan);
    const lock = plan.lockDays === null ? '' : `, and lock them for ${plural(plan.lockDays, 'day')}`;
    return [
      {
        id: `copy-offsite-${index + 1}`,
        label: 'Copy the backup off-site',
        title: `Copy the EBS snapshots and Velero files off-site${lock}`,
        ...{ target, effect: 'create', expectedSeconds: 600, skippable: true },
        async run() {
          const { name = null, phase } = memory.outcome?.backup ?? {};
          const hasData = phase === 'Completed' || phase === 'PartiallyFailed';
          const result = await copyBackups(place, hasData ? name : null, context);
          memory.offsite = { ...memory.offsite, [plan.destination]: result };
          return [
            `${plural(result.copied.length, 'backup')} copied`,
            ...result.failures.map(({ because }) => because),
          ].join('; ');
        },
        undo: {
          kind: 'revert',
          title: 'Delete unfinished copies and stop sharing snapshots',
          async run() {
            const released = await tryRead(() => releaseOffsiteSource(place));
            const { deleted, kept } = await discardOffsiteCopies({ ...place, recoveryId });
            const left = [...kept, ...(released.kind === 'silence' ? [released.because] : [])];
            return left.length > 0 ? { left: left.join(', ') } : `${deleted} deleted; finished copies are kept`;
          },
        },
      },
      {
        id: `expire-offsite-${index + 1}`,
        label: 'Delete expired off-site copies',
        title: `Delete off-site copies older than ${plan.ttlHours} h, except locked ones and the last good one`,
        ...{ target, effect: 'delete', expectedSeconds: 5, skippable: true, undo: null },
        async run() {
          if (!memory.offsite?.[plan.destination]?.copied.length)
            return 'nothing deleted, because no new copy was created';
          return expireCopies(place);
        },
      },
    ];
  });
}

interface Place {
  readonly cluster: string;
  readonly policy: string;
  readonly destination: string;
}

/** Returns one line for the timeline. */
export async function expireCopies(place: Place): Promise<string> {
  const expiry = await tryRead(() => expireOffsiteCopies(place));
  if (expiry.kind === 'silence') return `failed, and the next run tries again: ${expiry.because}`;
  const { deleted, kept } = expiry.answer;
  return `${deleted} deleted${kept.length === 0 ? '' : `; kept: ${kept.join(', ')}`}`;
}

/** Copies `first`, and then the policy's other uncopied backups. */
export async function copyBackups(
  place: Place,
  first: string | null,
  context: ScenarioContext,
  limitMs: number = limits.copies * 1000,
): Promise<CopyResult> {
  const prepared = await tryRead(() => prepareOffsiteBucket(place));
  if (prepared.kind === 'silence') return { copied: [], failures: [prepared] };
  const { uncopied } = prepared.answer;
  const copied: string[] = [];
  const failures: CopyFailure[] = [];
  const deadline = Date.now() + limitMs;
  for (const backup of new Set([...(first === null ? [] : [first]), ...uncopied])) {
    // The next run copies the rest.
    if (Date.now() >= deadline) break;
    const result = await tryRead(() => copyBackup({ ...place, backup }, deadline, context));
    const failure = result.kind === 'silence' ? result : result.answer;
    if (failure === null) copied.push(backup);
    else failures.push({ ...failure, backup, because: `${backup} was not copied: ${failure.because}` });
  }
  const released = await tryRead(() => releaseOffsiteSource({ ...place, keepsPending: true }));
  if (released.kind === 'silence')
    failures.push({ because: `snapshots may still be shared: ${released.because}`, next: released.next });
  return { copied, failures, uncopied: uncopied.filter((backup) => !copied.includes(backup)) };
}

async function copyBackup(
  copy: Place & { readonly backup: string },
  deadline: number,
  { recoveryId, report }: ScenarioContext,
): Promise<CopyFailure | null> {
  const beganAt = Date.now();
  for (let round = 1; ; round += 1) {
    const { total, pending, failed, failures } = await copyOffsiteSnapshots({ ...copy, recoveryId });
    if (pending === 0 && failed === 0) break;
    if (pending === 0) {
      const next = 'Check that the destination may use both KMS keys. The next run copies it again.';
      return { because: `${failed} of ${plural(total, 'snapshot')} failed: ${failures.join('; ')}`, next };
    }
    const state = `${pending} of ${plural(total, 'snapshot')} still pending`;
    if (Date.now() >= deadline) return { because: state, next: 'Re-run with `copyOnly` to continue.', isPending: true };
    report(`${copy.backup}: ${state}`);
    if (round >= roundsWithoutPause) await sleep(getPollSeconds(firstPauseSeconds, beganAt) * 1000);
  }
  await finishOffsiteCopy(copy);
  return null;
}

/** Reads each new copy back with the destination's credentials, as a restore would. */
export function offsiteChecks({ cluster, offsite = [] }: CopyWork, memory: Pick<BackupStepState, 'offsite'>): Check[] {
  return offsite.map((plan) =>
    check(
      `off-site copy in ${describeDestination(plan)}`,
      'S3 manifest; EC2 DescribeSnapshots',
      async (): Promise<Judgement> => {
        const { destination } = plan;
        const result = memory.offsite?.[destination];
        if (result === undefined) return { outcome: 'unknown', detail: 'the copy step was skipped' };
        const failures = [...result.failures];
        const details: string[] = [];
        for (const backup of result.copied) {
          const { volumes, omitted, damage, lockedUntil, location } = await readOffsiteCopy({
            cluster,
            destination,
            backup,
          });
          const lacking = omitted
            .filter((one) => !one.notBackedUp)
            .map((one) => `${one.namespace}/${one.claim}: ${one.reason}`);
          const faults = [...damage, ...lacking].slice(0, mostNamed);
          if (faults.length > 0) {
            const next =
              'Fix the named cause and take a new backup. Only EBS snapshots are copied; other PVCs need a Velero bucket in another region.';
            failures.push({ because: `the copy of ${backup} is incomplete: ${faults.join('; ')}`, next });
          }
          const lock = lockedUntil === null ? '' : `, locked until ${formatTime(lockedUntil)}`;
          details.push(
            `${backup}: ${plural(volumes.length, 'snapshot')}, files in s3://${location.bucket}/${location.prefix}${lock}`,
          );
        }
        const [first] = failures;
        if (first !== undefined)
          return { outcome: 'disproved', detail: failures.map(({ because }) => because).join('; '), next: first.next };
        return details.length === 0
          ? { outcome: 'unknown', detail: 'there was no backup to copy' }
          : { outcome: 'proved', detail: details.join('; ') };
      },
    ),
  );
}
