import { listUnplannedSteps } from '../../../contracts/recovery/earlier-releases.ts';
import { explainPrecondition, type Plan } from '../../../contracts/recovery/plan.ts';
import {
  describeBasis,
  describeRequest,
  type PlanSource,
  type SummaryEntry,
  type SummaryTopic,
  summarizeBriefly,
  summarizePlan,
} from '../../../contracts/recovery/plan-summary.ts';
import { listDetails, listUnmet, splitLosses, splitWarnings } from '../../../contracts/recovery/wording/warnings.ts';
import { duration, plural } from '../../../lib/text.ts';
import { columns, formatMinute, type Style } from './format.ts';
import { hang } from './wrap.ts';

const briefLabels: Readonly<Record<SummaryTopic, string>> = {
  problem: 'Problem',
  action: 'Action',
  dataLoss: 'Data loss',
  downtime: 'Downtime',
  deletions: 'Deletes',
  irreversible: 'Permanent',
};
const margin = 11;
const maxBriefRows = 8;

/**
 * What an approver must read, wrapped to `width`. Losses, the reason for the approval and unmet preconditions are always shown.
 * Other warnings beyond `height` lines are counted.
 */
export function renderBriefPlan(
  plan: Plan,
  style: Style,
  source: PlanSource,
  width: number,
  height = Infinity,
): string[] {
  const warn = (warning: string): string[] => hang(`${style.warn('!')} `, warning, width);
  const row = (label: string, text: string, paint = style.bold): string[] =>
    hang(`  ${paint(label.padEnd(margin))}`, text, width);
  const lines = [
    ...hang(`${style.bold(`Plan ${plan.hash.slice(0, 12)}`)}  `, describeRequest(source), width),
    ...summarizeBriefly(plan, source).flatMap(({ topic, state, text, items }) => [
      ...row(briefLabels[topic], text, state === 'unknown' ? style.warn : style.bold),
      ...(topic === 'action' ? items : []).flatMap((item) => hang('    - ', item, width)),
      ...(topic === 'action' ? renderPvcTable(plan, maxBriefRows) : []),
    ]),
    ...(plan.approvalBecause === undefined ? [] : row('Confirm', plan.approvalBecause, style.warn)),
    ...[...splitLosses(plan).unusual.map((loss) => `Loses: ${loss}`), ...listUnmet(plan)].flatMap(warn),
  ];
  const { unusual } = splitWarnings(plan);
  for (const [index, wrapped] of unusual.map(warn).entries()) {
    if (lines.length + wrapped.length >= height)
      return [...lines, ...warn(`Answer \`details\` for ${plural(unusual.length - index, 'more warning')}`)];
    lines.push(...wrapped);
  }
  return lines;
}

/** For a pipe or a log, which has no width or height. */
export function renderLoggedPlan(plan: Plan, style: Style, source: PlanSource, isVerbose: boolean): string[] {
  return isVerbose ? renderPlan(plan, style, source) : renderBriefPlan(plan, style, source, Infinity);
}

/** The whole plan: the summary, then preconditions, warnings, and each step's effect and rollback. */
export function renderPlan(plan: Plan, style: Style, source: PlanSource = {}): string[] {
  const summary = summarizePlan(plan, source);
  const request = describeRequest(source);
  const { unusual } = splitWarnings(plan);
  const hasPlaceholders = listUnplannedSteps(plan).length > 0;
  return [
    `${style.bold('plan')} ${plan.hash}`,
    ...(request === '' ? [] : [`  ${request}`]),
    ...summary.flatMap((entry) => summaryLines(entry, style)),
    ...renderPvcTable(plan),
    `  estimated duration: ${hasPlaceholders ? 'unknown' : duration(plan.recoveryTimeSeconds) + describeBasis(plan.estimateBasis)}`,
    ...(plan.approvalBecause === undefined ? [] : [`  approval required: ${plan.approvalBecause}`]),
    ...plan.preconditions.map((one) => `  ${one.met ? 'met  ' : style.bad('UNMET')}  ${explainPrecondition(one)}`),
    ...unusual.map((warning) => `  ${style.warn('!')} ${warning}`),
    ...listDetails(plan).map((detail) => `  - ${detail}`),
    ...plan.steps.flatMap(({ title, effect, target, undo }) => [
      `  step: ${title}`,
      `    ${effect}: ${target}`,
      ...(undo === null ? [] : [`    rollback: ${undo}`]),
    ]),
    ...plan.steps
      .filter(({ pointOfNoReturn }) => pointOfNoReturn !== null)
      .map(({ title, pointOfNoReturn }) => `  ${style.warn('point of no return')}: ${title} (${pointOfNoReturn})`),
  ];
}

/** Only for a plan that restores several PVCs and nothing else. Those that lose the most come first. */
function renderPvcTable({ outline }: Plan, maxRows = Infinity): string[] {
  const children = outline?.kind === 'cluster' ? outline.children : [];
  const restores = children.flatMap((child) => (child.kind === 'restore' && child.objects === undefined ? child : []));
  if (restores.length < 2 || restores.length < children.length) return [];
  const rows = restores
    .flatMap(({ pvcs, source, dataAt }) =>
      pvcs.map((pvc) => ({ pvc, source, from: dataAt ? formatMinute(dataAt) : 'current' })),
    )
    .sort((one, other) => one.from.localeCompare(other.from))
    .map(({ pvc, source, from }) => [pvc, source.name, from]);
  const more = rows.length > maxRows ? [`and ${rows.length - maxRows} more, none with older data`] : [];
  return [...columns([['PVC', 'SOURCE', 'DATA FROM (UTC)'], ...rows.slice(0, maxRows)]), ...more].map(
    (line) => `    ${line}`,
  );
}

/** A terminal has room for every item, so a list is printed in full unless its line already contains it. */
function summaryLines({ label, state, text, items }: SummaryEntry, style: Style): string[] {
  const listed = items.every((item) => text.includes(item)) ? [] : items;
  return [
    `  ${label.toLowerCase()}: ${state === 'unknown' ? style.warn(text) : text}`,
    ...listed.map((item) => `    ${style.warn('-')} ${item}`),
  ];
}
