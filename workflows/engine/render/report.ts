import { actorWithProof } from '../../../contracts/recovery/actor-proof.ts';
import type { DrillReport } from '../../../contracts/recovery/drill.ts';
import { explainPrecondition } from '../../../contracts/recovery/plan.ts';
import type { TimelineEntry } from '../../../contracts/recovery/progress.ts';
import type { Report } from '../../../contracts/recovery/report.ts';
import { getReportTitle } from '../../../contracts/recovery/report-view.ts';
import { markdown, markdownLine } from '../../../lib/sanitize.ts';
import { resultLine, table } from './markdown.ts';

/** The report as Markdown, ending in a prefilled post-mortem template. */
export function renderReport(report: Report): string {
  return [
    markdown`# ${getReportTitle(report)}`,
    '',
    resultLine(report.result),
    '',
    ...head(report),
    ...layerSections(report),
    ...list(
      'Problems',
      report.problems.map(
        (problem) => markdown`**${problem.code}** ${problem.target}: ${problem.message} Next: ${problem.next}`,
      ),
    ),
    ...drillLines(report.drill, report.startedAt),
    ...evidence(report),
    ...steps(report),
    ...list('Undone', report.undone.map(markdownLine)),
    ...list('Left as it is', report.left.map(markdownLine)),
    ...list('What the plan takes back', (report.plan?.recoveryPoint.losses ?? []).map(markdownLine)),
    ...list('Warnings of the plan', (report.plan?.warnings ?? []).map(markdownLine)),
    ...list(
      'Preconditions of the plan',
      (report.plan?.preconditions ?? []).map(
        (one) => `${one.met ? 'met' : '**not met**'}: ${markdown`${one.name} (${explainPrecondition(one)})`}`,
      ),
    ),
    ...list('Decisions', report.decisions.map(entryLine)),
    ...list('Timeline', report.timeline.map(entryLine)),
    ...postMortem(report),
  ].join('\n');
}

function head(report: Report): string[] {
  const { times } = report;
  return [
    ...table(
      ['what', 'value'],
      [
        ['cluster', report.cluster],
        ['workflow', report.workflowId],
        ['recovery id', report.recoveryId],
        ['requested by', report.requestedBy ?? 'unknown'],
        ['reason', report.reason ?? ''],
        ['incident', report.incident ?? ''],
        ['started', report.startedAt],
        ['ended', report.endedAt ?? 'running'],
        [
          'recovery time',
          `${seconds(times.recoveryTimeSeconds)} (predicted ${seconds(times.recoveryTimePredictedSeconds)}, target ${seconds(times.recoveryTimeTargetSeconds)})`,
        ],
        [
          'recovery point',
          `data loss ${seconds(times.recoveryPointSeconds)} (target ${seconds(times.recoveryPointTargetSeconds)}): ${times.recoveryPointBasis ?? 'no plan'}`,
        ],
        ['plan', report.plan?.hash ?? 'none'],
      ],
    ),
    '',
  ];
}

function evidence(report: Report): string[] {
  if (report.evidence.length === 0) return [];
  const rows = report.evidence.map((item) => [item.claim, item.target, item.outcome, item.detail, item.source]);
  return ['## Evidence', '', ...table(['claim', 'target', 'outcome', 'seen', 'by'], rows), ''];
}

function steps(report: Report): string[] {
  if (report.steps.length === 0) return [];
  const rows = report.steps.map((step) => {
    const planned = report.plan?.steps.find((candidate) => candidate.id === step.id);
    return [
      step.title,
      step.target,
      planned?.effect ?? '',
      step.state,
      step.detail,
      planned?.undo ?? 'nothing to undo',
    ];
  });
  return ['## Steps', '', ...table(['step', 'target', 'effect', 'state', 'detail', 'undo'], rows), ''];
}

function list(title: string, items: readonly string[]): string[] {
  return items.length === 0 ? [] : [`## ${title}`, '', ...items.map((item) => `- ${item}`), ''];
}

function postMortem(report: Report): string[] {
  return [
    '## Post-mortem',
    '',
    markdown`- **What broke**: ${report.reason ?? 'to be filled'} (${report.target || report.cluster})`,
    `- **Detected**: to be filled; **recovery started**: ${report.startedAt}; **verified**: ${report.endedAt ?? 'not yet'}`,
    `- **Impact**: recovery time ${seconds(report.times.recoveryTimeSeconds)}, data loss ${seconds(report.times.recoveryPointSeconds)}`,
    '- **Root cause**: to be filled',
    '- **What went well, what did not**: to be filled',
    ...(report.problems.length === 0
      ? ['- **Actions**: to be filled']
      : ['- **Actions**:', ...report.problems.map((problem) => markdown`  - [ ] ${problem.target}: ${problem.next}`)]),
    markdown`- **To inform**: ${report.contacts.join(', ') || 'no contacts in the inventory'}`,
    '',
  ];
}

function entryLine({ at, what, actor, actorProof }: TimelineEntry): string {
  if (actor === null) return markdown`${clock(at)} ${what}`;
  return markdown`${clock(at)} ${actorWithProof(actor, actorProof)}: ${what}`;
}

function clock(at: number): string {
  return new Date(at).toISOString().slice(11, 19);
}

function seconds(value: number | null): string {
  return value === null ? 'unknown' : `${Math.round(value * 10) / 10} s`;
}

/** The JSON report lists all earlier drills. */
const mostEarlier = 8;

/** The drill sections: isolation, open problems, comparison with earlier drills, and clean-up. */
export function drillLines(drill: DrillReport | undefined, startedAt: string): string[] {
  if (drill === undefined) return [];
  const { isolation, cleanup, previous, problems } = drill;
  const findings = (title: string, found: DrillReport['isolation']) =>
    found.length === 0
      ? []
      : [
          `## ${title}`,
          '',
          ...table(
            ['question', 'outcome', 'seen'],
            found.map((one) => [one.question, one.outcome, one.detail]),
          ),
          '',
        ];
  const rows = [{ ...drill, startedAt, status: 'this drill' }, ...previous.slice(0, mostEarlier)];
  return [
    ...findings('Isolation', isolation),
    ...(problems.length === 0
      ? []
      : [
          '## To settle before the next drill',
          '',
          ...problems.map(
            ({ id, severity, owner, target, message, next, openSince }) =>
              markdown`- [ ] ${id} (${severity}, ${owner ?? 'no owner'}), open since ${openSince.slice(0, 10)}: ${target}: ${message}. Next: ${next}`,
          ),
          '',
        ]),
    '## Beside earlier drills',
    '',
    ...table(
      ['drill', 'result', 'recovery time', 'data loss', 'problems'],
      rows.map((one) => [
        one.startedAt.slice(0, 16).replace('T', ' '),
        one.status,
        formatMeasuredSeconds(one.recoveryTimeSeconds),
        formatMeasuredSeconds(one.recoveryPointSeconds),
        String(one.problems.length),
      ]),
    ),
    '',
    ...findings('Clean-up', cleanup),
  ];
}

function formatMeasuredSeconds(value: number | null): string {
  return value === null ? 'not measured' : `${Math.round(value)} s`;
}

/** For a cluster recovery: the recovery time of each layer, and the data loss of each PVC and namespace. */
export function layerSections({ layers = [], recoveryPoints = [] }: Report): string[] {
  const times = layers.map(({ layer, outcome, recoveryTimeSeconds, ownSeconds, recoveries }) => [
    layer,
    outcome,
    after(recoveryTimeSeconds),
    after(ownSeconds),
    recoveries.map(({ workflowId, status }) => `${workflowId}: ${status}`).join(', '),
  ]);
  const points = recoveryPoints.map(({ of, name, seconds, basis }) => [of, name, after(seconds) || 'unknown', basis]);
  return [
    ...(times.length === 0
      ? []
      : ['## Layers', '', ...table(['layer', 'outcome', 'back after', 'by itself', 'recoveries'], times), '']),
    ...(points.length === 0 ? [] : ['## Data loss', '', ...table(['of', 'name', 'data loss', 'by'], points), '']),
  ];
}

function after(seconds: number | null): string {
  return seconds === null ? '' : `${Math.round(seconds)} s`;
}
