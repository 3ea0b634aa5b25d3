/** Adds the problems of off-site copies to the namespaces whose policies declare them. Pure. */

import { deadlines } from '../../../contracts/protection/deadlines.ts';
import { formatList, formatTime } from '../../../lib/text.ts';
import { type Answer, type AnsweredTarget, about, type Cause, problem, secondsSince } from './answer.ts';
import { formatPolicyRun } from './commands.ts';
import { describeCopyUser, explainKey, listBadKeys } from './evaluate-keys.ts';
import type { CopySeries } from './facts.ts';
import type { NamespaceScope } from './namespace-scope.ts';

export function withCopies(
  targets: readonly AnsweredTarget[],
  scopes: readonly NamespaceScope[],
  now: number,
): readonly AnsweredTarget[] {
  const byName = new Map(scopes.map((scope) => [scope.name, scope]));
  return targets.map((target) => {
    const scope = target.kind === 'namespace' ? byName.get(target.name) : undefined;
    const answers = scope === undefined ? [] : checkCopies(scope, now);
    return answers.length === 0
      ? target
      : { ...target, further: [...(target.further ?? []), ...about('fresh', answers)] };
  });
}

function checkCopies(scope: NamespaceScope, now: number): Answer[] {
  const { offsite } = scope.seen;
  if (offsite === undefined) return [];
  return scope.policies.flatMap(({ name: policy, copies }) =>
    copies.flatMap(({ destination, completionMinutes = 0 }) => {
      const series =
        offsite.kind === 'silence'
          ? { policy, destination, error: `off-site destination ${destination}: ${offsite.because}`, omitted: [] }
          : offsite.answer.series?.find((one) => one.policy === policy && one.destination === destination);
      const deadline = Math.max(deadlines.copy, completionMinutes * 60 + deadlines.start);
      return series === undefined ? [] : checkSeries(series, scope, (at) => secondsSince(at, now) > deadline);
    }),
  );
}

function checkSeries(
  series: CopySeries,
  { cluster, name, seen }: NamespaceScope,
  isOverdue: (at: string) => boolean,
): Answer[] {
  const { policy, destination, error, damage, tampering, uncopied, omitted } = series;
  const command = formatPolicyRun(cluster, policy);
  const explain = (code: Cause['code'], summary: string, next: string): Answer =>
    problem('partly', { code, subject: destination, summary }, { next, command, scenario: 'cluster-backup' });
  if (error !== undefined)
    return [
      explain(
        'copy-unreadable',
        `cannot read the ${error}`,
        'Check the destination’s role, bucket and key, then run the policy.',
      ),
    ];
  const user = describeCopyUser(series);
  const answers = listBadKeys(seen).flatMap((key) => (key.users.includes(user) ? explainKey(key, user, false) : []));
  if (damage !== undefined) {
    const summary = `the newest off-site copy in ${destination} is damaged: ${damage.join('; ')}`;
    answers.push(
      explain('copy-damaged', summary, 'Find out what changed the copy, then run the policy for a new one.'),
    );
  }
  if (tampering !== undefined) {
    const summary = `the off-site copies in ${destination} were tampered with`;
    const next =
      'Revoke the credentials that wrote to the bucket, then delete the added versions as docs/ransomware.md describes. Restores use the original versions meanwhile.';
    const answer = problem('partly', { code: 'copy-tampered', subject: destination, summary }, { next });
    answers.push({ ...answer, detail: `${summary}: ${tampering.join('; ')}` });
  }
  if (uncopied !== undefined && isOverdue(uncopied.finishedAt)) {
    const summary = `the off-site copies in ${destination} are stale: Backup ${uncopied.backup} finished at ${formatTime(uncopied.finishedAt)}, and neither it nor a later one was copied`;
    const next =
      'Check that `rekindle schedules apply` has run. Run the policy, whose report gives the cause if copying fails.';
    answers.push(explain('copy-stale', summary, next));
  }
  const lacking = omitted.filter(({ claim }) => claim.startsWith(`${name}/`));
  if (lacking[0] !== undefined) {
    const cause = {
      code: 'copy-incomplete',
      subject: destination,
      summary: `the off-site copies in ${destination} lack the data of some PVCs`,
    } as const;
    const answer = problem('partly', cause, {
      next: 'Move the data to EBS, or replicate Velero’s bucket to the other region.',
    });
    answers.push({
      ...answer,
      detail: `its copy in ${destination} lacks PVC ${formatList(lacking.map(({ claim }) => claim))}: ${lacking[0].reason}`,
    });
  }
  return answers;
}
