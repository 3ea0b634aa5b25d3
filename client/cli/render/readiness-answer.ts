/** What each application would lose today, and the fixes that matter most. */
import { quote } from '../../../lib/shell-quote.ts';
import { duration, formatList, plural } from '../../../lib/text.ts';
import {
  type ApplicationLosses,
  type ClusterReadiness,
  type Loss,
  listOutlooks,
} from '../../../workflows/services/readiness/contract.ts';
import { columns, type Style } from './format.ts';
import { readinessLabels } from './readiness.ts';

const maxFixes = 3;

interface Fix {
  readonly title: string;
  readonly detail: string;
  /** A command, or else advice. */
  readonly next: string;
}

export function renderLosses({ cluster, applications = [] }: ClusterReadiness, style: Style): string[] {
  if (applications.length === 0) return [];
  const rows = applications.map(({ name, volume, namespace, zone, region }) => [
    `  ${name}`,
    ...[volume, namespace, zone, region].map(formatLoss),
  ]);
  return [
    style.bold(`What each application on ${cluster} would lose today, with the loss of its:`),
    ...columns([['', 'volume', 'namespace', 'zone', 'region'], ...rows]),
    '',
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
  const first = fixes.filter((fix) => fixes.find(({ title }) => title === fix.title) === fix).slice(0, maxFixes);
  const rest =
    fixes.length > first.length
      ? `${plural(fixes.length - first.length, 'more finding')} and the details`
      : 'the details';
  return [
    ...first.flatMap(({ title, detail, next }, index) => [
      style.warn(`${index + 1}. ${title}`),
      `   ${detail}`,
      `   fix: ${next}`,
      '',
    ]),
    `${style.bold(found.cluster)}: ${readinessLabels[found.readiness]}. Add --verbose for ${rest}.`,
  ];
}

/** Missing and late backups come before the rarer disasters, and those before a missing drill. */
function listFixes(found: ClusterReadiness, initCommand: string | undefined): Fix[] {
  const { reasons, applications = [], unprotected, offsite, recycleBin } = found;
  const ofReasons = reasons.map(({ targets, count, detail, next, command, question }) => {
    const lacksBackups = ({ namespace }: ApplicationLosses): boolean =>
      question === 'fresh' ? initCommand !== undefined : namespace === 'everything';
    const missing = applications
      .filter(lacksBackups)
      .flatMap(({ name }) => (targets.includes(`namespace ${name}`) ? name : []));
    const own = question === 'proved' ? initCommand : formatScheduleCommand(missing);
    const title = `${formatList(targets.slice(0, 1)) || found.cluster}${count > 1 ? ` and ${count - 1} more` : ''}`;
    return { title, detail, next: command ?? own ?? next, isUrgent: question !== 'proved' };
  });
  const ofOutlooks = listOutlooks(found)
    .filter(({ state }) => state === 'gap' || state === 'unknown')
    .map(({ title, detail, next, targets }) => {
      if (targets === unprotected?.targets)
        return { title, detail, next: formatScheduleCommand(targets.map((path) => path.split('/')[0] ?? '')) ?? next };
      const needsInstall = targets === offsite?.targets || targets === recycleBin?.targets;
      return { title, detail, next: (needsInstall && initCommand) || next };
    });
  return [
    ...ofReasons.filter(({ isUrgent }) => isUrgent),
    ...ofOutlooks,
    ...ofReasons.filter(({ isUrgent }) => !isUrgent),
  ];
}

function formatScheduleCommand(namespaces: readonly string[]): string | undefined {
  const [first] = namespaces;
  if (first === undefined) return undefined;
  return `velero schedule create ${quote(`${first}-hourly`)} --schedule @hourly --include-namespaces ${quote([...new Set(namespaces)].join(','))}`;
}
