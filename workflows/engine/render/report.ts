import { actorWithProof } from '../../../contracts/recovery/actor-proof.ts';
import type { DrillReport } from '../../../contracts/recovery/drill.ts';
import { addFix } from '../../../contracts/recovery/plan.ts';
import type { TimelineEntry } from '../../../contracts/recovery/progress.ts';
import type { Report } from '../../../contracts/recovery/report.ts';
import {
  compareWithTargets,
  describeStepState,
  getReportTitle,
  listPostMortemFacts,
  tabulateDrills,
} from '../../../contracts/recovery/report-view.ts';
import { outcomeLabels, resultLabel } from '../../../contracts/recovery/result.ts';
import { listTasks, listUndoCommands } from '../../../contracts/recovery/wording/result.ts';
import { listDetails, splitWarnings } from '../../../contracts/recovery/wording/warnings.ts';
import { markdown, markdownLine } from '../../../lib/sanitize.ts';
import { duration, formatTime } from '../../../lib/text.ts';
import { resultLine, table } from './markdown.ts';

/** The report as Markdown, ending in a prefilled post-mortem template. */
export function renderReport(report: Report): string {
  return [
    markdown`# ${getReportTitle(report)}`,
    '',
    resultLine(report),
    '',
    ...head(report),
    ...layerSections(report),
    ...list(
      'Problems',
      report.problems.map(
        (problem) => markdown`**${problem.code}** ${problem.target}: ${problem.message} Next: ${problem.next}`,
      ),
    ),
    ...list(
      'Undo',
      listUndoCommands(report.result, report).map((command) => markdownLine(`\`${command}\``)),
    ),
    ...list('Still to do', listTasks(report.result, report).map(markdownLine)),
    ...list('Notes', (report.result?.notes ?? []).map(markdownLine)),
    ...drillLines(report.drill, report.startedAt),
    ...evidence(report),
    ...steps(report),
    ...list('Rolled back', report.undone.map(markdownLine)),
    ...list('Not rolled back', report.left.map(markdownLine)),
    ...list('Changes that the plan discards', (report.plan?.recoveryPoint.losses ?? []).map(markdownLine)),
    ...planWarnings(report),
    ...list(
      'Preconditions',
      (report.plan?.preconditions ?? []).map(
        (one) =>
          `${one.met ? 'met' : one.problem ? '**problem**' : '**not met**'}: ${markdown`${one.problem ?? one.name} (${addFix(one)})`}`,
      ),
    ),
    ...list('Decisions', report.decisions.map(entryLine)),
    ...list('Timeline', report.timeline.map(entryLine)),
    ...postMortem(report),
  ].join('\n');
}

function head(report: Report): string[] {
  return [
    ...table(
      ['field', 'value'],
      [
        ['cluster', report.cluster],
        ['workflow', report.workflowId],
        ['recovery id', report.recoveryId],
        ['requested by', report.requestedBy ?? 'unknown'],
        ['reason', report.reason ?? ''],
        ['incident', report.incident ?? ''],
        ['started', formatTime(report.startedAt)],
        ['ended', report.endedAt === null ? 'running' : formatTime(report.endedAt)],
        ...compareWithTargets(report).map(({ name, measured, target, verdict, basis }) => [
          name,
          `${measured} (target: ${target}; ${verdict.word}), ${basis}`,
        ]),
        ['plan', report.plan?.hash ?? 'none'],
      ],
    ),
    '',
  ];
}

function planWarnings({ plan }: Report): string[] {
  if (plan === null) return [];
  const { unusual } = splitWarnings(plan);
  const details = new Set([plan.summary, ...listDetails(plan)]);
  return [
    ...list('Warnings', unusual.map(markdownLine)),
    ...list('Details of the plan', [...details].map(markdownLine)),
  ];
}

function evidence(report: Report): string[] {
  if (report.evidence.length === 0) return [];
  const rows = report.evidence.map((item) => [
    item.claim,
    item.target,
    outcomeLabels[item.outcome],
    item.detail,
    item.source,
  ]);
  return ['## Evidence', '', ...table(['check', 'target', 'result', 'details', 'source'], rows), ''];
}

function steps(report: Report): string[] {
  if (report.steps.length === 0) return [];
  const rows = report.steps.map((step) => {
    const planned = report.plan?.steps.find((candidate) => candidate.id === step.id);
    return [
      step.title,
      step.target,
      planned?.effect ?? '',
      describeStepState(step.state),
      step.detail,
      planned?.undo ?? 'none',
    ];
  });
  return ['## Steps', '', ...table(['step', 'target', 'effect', 'state', 'detail', 'rollback'], rows), ''];
}

function list(title: string, items: readonly string[]): string[] {
  return items.length === 0 ? [] : [`## ${title}`, '', ...items.map((item) => `- ${item}`), ''];
}

function postMortem(report: Report): string[] {
  return [
    '## Post-mortem',
    '',
    ...listPostMortemFacts(report).map(
      ({ name, known, open }) => markdown`- **${name}**: ${known}${open ? 'to be filled in' : ''}`,
    ),
    ...(report.problems.length === 0
      ? ['- **Actions**: to be filled in']
      : ['- **Actions**:', ...report.problems.map((problem) => markdown`  - [ ] ${problem.target}: ${problem.next}`)]),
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
            ['check', 'result', 'details'],
            found.map((one) => [one.question, outcomeLabels[one.outcome], one.detail]),
          ),
          '',
        ];
  const rows = [{ ...drill, startedAt, status: 'this drill' }, ...previous.slice(0, mostEarlier)];
  return [
    ...findings('Isolation', isolation),
    ...(problems.length === 0
      ? []
      : [
          '## Problems to fix before the next drill',
          '',
          ...problems.map(
            ({ id, severity, owner, target, message, next, openSince }) =>
              markdown`- [ ] ${id} (${severity}, ${owner ?? 'unassigned'}), open since ${openSince.slice(0, 10)}: ${target}: ${message}. Next: ${next}`,
          ),
          '',
        ]),
    '## Comparison with earlier drills',
    '',
    ...table(...tabulateDrills(rows, (status) => resultLabel('recovery-drill', status))),
    '',
    ...findings('Clean-up', cleanup),
  ];
}

/** For a cluster recovery: the recovery time of each layer, and the data loss of each PVC and namespace. */
export function layerSections({ layers = [], recoveryPoints = [] }: Report): string[] {
  const times = layers.map(({ layer, outcome, recoveryTimeSeconds, ownSeconds, recoveries }) => [
    layer,
    outcome === 'well' ? 'healthy' : outcome === 'open' ? 'not recovered' : outcome,
    after(recoveryTimeSeconds),
    after(ownSeconds),
    recoveries.map(({ workflowId, status }) => `${workflowId}: ${status}`).join(', '),
  ]);
  const points = recoveryPoints.map(({ of, name, seconds, basis }) => [
    of === 'claim' ? 'PVC' : of,
    name,
    after(seconds) || 'unknown',
    basis,
  ]);
  return [
    ...(times.length === 0
      ? []
      : [
          '## Layers',
          '',
          ...table(['layer', 'outcome', 'recovered after', 'duration', 'child recoveries'], times),
          '',
        ]),
    ...(points.length === 0 ? [] : ['## Data loss', '', ...table(['type', 'name', 'data loss', 'basis'], points), '']),
  ];
}

function after(seconds: number | null): string {
  return seconds === null ? '' : duration(seconds);
}
