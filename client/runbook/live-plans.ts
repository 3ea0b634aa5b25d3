import { markdown } from '../../lib/sanitize.ts';
import { formatTime } from '../../lib/text.ts';
import type { ClusterReadiness, Outcome } from '../../workflows/services/readiness/contract.ts';

/** The results of dry runs, or the reason why none could run. */
export type LivePlans = ClusterReadiness | { readonly silence: string };

const heading = '## Dry run results\n';
const verdicts: Readonly<Record<Outcome, string>> = {
  yes: 'can be recovered',
  partly: 'can be recovered with problems',
  no: 'CANNOT be recovered',
  unknown: 'could not be planned',
};

export function renderLivePlans(plans: LivePlans): string {
  if ('silence' in plans) return `${heading}\n${markdown`Dry runs were not possible: ${plans.silence}`}`;
  const { madeAt, targets, targetsOmitted, reasons } = plans;
  return [
    heading,
    markdown`Planned at ${formatTime(madeAt)}. Newer backups may exist now; use these names as a guide.\n`,
    ...targets.map(
      ({ kind, name, recoverable, source }) =>
        markdown`- ${`${kind === 'claim' ? 'PVC' : kind} ${name}`} ${verdicts[recoverable]}; source: ${source ?? 'none'}`,
    ),
    ...(targetsOmitted === 0 ? [] : [`- and ${targetsOmitted} more`]),
    ...reasons
      .filter(({ question }) => question === 'recoverable')
      .map(({ targets: named, detail, next }) => markdown`\n**${named.join(', ')}**: ${detail}. ${next}`),
  ].join('\n');
}
