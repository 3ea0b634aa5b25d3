import { duration, plural } from '../../../lib/text.ts';
import {
  type ClusterReadiness,
  type Gap,
  type Loss,
  listGaps,
} from '../../../workflows/services/readiness/contract.ts';
import { columns, type Style } from './format.ts';
import { renderGap, renderStates } from './protection.ts';
import { readinessLabels } from './readiness.ts';

const maxFixes = 3;
const maxUrgent = 10;

const meanings = {
  nothing: 'no data would be lost',
  everything: 'there is no copy to restore',
  'stays down': 'the recovery would be refused, or would not start the pods',
  unknown: 'it could not be checked',
  '-': 'it has no PVC',
} as const;

export function renderVerdict({ cluster, readiness }: ClusterReadiness, style: Style): string[] {
  return [`${style.bold(cluster)}: ${readinessLabels[readiness]}`, ''];
}

export function renderLosses({ cluster, applications = [], protection }: ClusterReadiness, style: Style): string[] {
  if (applications.length === 0) return [];
  const rows = applications.map(({ name, volume, namespace, zone, region }) => [
    `  ${name}`,
    ...[volume, namespace, zone, region].map(formatLoss),
  ]);
  const cells = new Set(rows.flatMap(([, ...losses]) => losses));
  const legend = Object.entries(meanings).filter(([cell]) => cells.has(cell));
  return [
    style.bold(`What each application on ${cluster} would lose today, with the loss of its:`),
    ...columns([['', 'volume', 'namespace', 'zone', 'region'], ...rows]),
    ...legend.map(([cell, meaning]) => `  "${cell}": ${meaning}`),
    '',
    ...(protection === undefined ? [] : renderStates(protection, style)),
  ];
}

function formatLoss(loss: Loss | null): string {
  if (typeof loss === 'number') return loss === 0 ? 'nothing' : duration(loss);
  return loss === 'blocked' ? 'stays down' : (loss ?? '-');
}

/** `initCommand` is given to a user who has no inventory yet. */
export function renderFixes(found: ClusterReadiness, style: Style, initCommand?: string): string[] {
  const fixes = listFixes(found, initCommand);
  // The first fix of a target often settles its others.
  const first = fixes
    .filter((fix) => fix.urgent || fixes.find(({ title }) => title === fix.title) === fix)
    .filter((fix, index) => index < (fix.urgent ? maxUrgent : maxFixes));
  const rest =
    fixes.length > first.length
      ? `${plural(fixes.length - first.length, 'more finding')} and the details`
      : 'the details';
  return [...first.flatMap((fix, index) => renderGap(fix, index + 1, style)), `Add --verbose for ${rest}.`];
}

/** Urgent findings come first, then what cannot be recovered, then what one command fixes, and a missing drill last. */
function listFixes(found: ClusterReadiness, initCommand: string | undefined): Gap[] {
  const isDrill = ({ question }: Gap): boolean => question === 'proved';
  const needsInstall = (gap: Gap): boolean => isDrill(gap) || gap.targets === found.offsite?.targets;
  const rank = (gap: Gap): number => {
    if (gap.urgent) return -1;
    if (gap.question === 'recoverable') return 0;
    if (isDrill(gap)) return 3;
    return gap.command ? 1 : 2;
  };
  return listGaps(found)
    .map((gap) => (initCommand && needsInstall(gap) ? { ...gap, command: initCommand } : gap))
    .sort((one, other) => rank(one) - rank(other));
}
