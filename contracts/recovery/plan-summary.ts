/**
 * The six answers that an approver needs, derived from a plan. The console, the CLI and the notifications show them in
 * this order. An answer is "nothing" only if the plan proves it; anything that is planned later is unknown.
 */

import { sanitizeLine } from '../../lib/sanitize.ts';
import { capitalize, duration, plural } from '../../lib/text.ts';
import { findScenario, restoredObjectsStay } from '../catalogue.ts';
import { getInitializationSeconds, type Initialization, initializationRates } from '../ebs-timing.ts';
import { labelStep, readDeleted, readSteps } from './earlier-releases.ts';
import type { Consequence, Plan, PlanStep } from './plan.ts';
import type { Progress, RequestField, TimelineEntry } from './progress.ts';
import { findNotedReason } from './timeline.ts';
import { type OutlineWords, wordOutline } from './wording/outline.ts';

export const summaryLabels = {
  problem: 'What is broken',
  action: 'What will be done',
  dataLoss: 'Data loss',
  downtime: 'Expected downtime',
  deletions: 'What is deleted',
  irreversible: 'What cannot be rolled back',
} as const;

export type SummaryTopic = keyof typeof summaryLabels;

interface Answer {
  /** `unknown` also if only a part is known. The text then starts with "Unknown". */
  readonly state: 'known' | 'none' | 'unknown';
  /** One line. It states the number of items that it omits. */
  readonly text: string;
  /** The complete list behind `text`; empty if there is no list. */
  readonly items: readonly string[];
  /** A brief view may omit it. */
  readonly isRoutine?: true;
}

export interface SummaryEntry extends Answer {
  readonly topic: SummaryTopic;
  readonly label: string;
}

/** The recovery that shows the plan. Plans of earlier releases name neither their scenario nor the problem. */
export interface PlanSource extends Partial<Pick<Progress, 'cluster' | RequestField>> {
  readonly slug?: string;
  readonly timeline?: readonly TimelineEntry[];
}

/** How many actions, and how many targets of each, a line names before it counts the rest. */
const maxNamed = 2;
/** The names of one action's targets must not push the next action out of view. */
const maxTargetsLength = 40;

/** Pure. */
export function summarizePlan(plan: Plan, source: PlanSource = {}): readonly SummaryEntry[] {
  const scenario = plan.scenario ?? source.slug ?? '';
  const { deletions, irreversible, unplanned } = listConsequences(plan, scenario);
  const pending = unplanned.join(', ');
  const risk = findScenario(scenario)?.plan?.mayDelete ?? 'delete resources';
  const words = plan.outline && wordOutline(plan.outline, plan.recoveryPoint.seconds);
  const deleted = describeConsequences(deletions, pending && `Unknown: may ${risk}`, pending);
  const permanent = describeConsequences(irreversible, pending && 'Unknown in part', pending);
  const answers: Readonly<Record<SummaryTopic, Answer>> = {
    problem: reword(describeProblem(plan, scenario, source), words?.problem),
    action: reword(known(plan.summary, plan.items), words?.action),
    dataLoss: reword(describeDataLoss(plan), words?.dataLoss),
    downtime: withDataTimes(describeDowntime(plan, scenario, pending, words), plan),
    deletions: shortenDeletions(deleted, plan),
    irreversible: words ? shortenIrreversible(permanent, words) : permanent,
  };
  return (Object.keys(summaryLabels) as SummaryTopic[]).map((topic) => ({
    topic,
    label: summaryLabels[topic],
    ...answers[topic],
  }));
}

/** The exact list stays in `items`. */
function reword(answer: Answer, text: string | undefined): Answer {
  return text === undefined || answer.state !== 'known' ? answer : { ...answer, text };
}

function shortenDeletions(answer: Answer, plan: Plan): Answer {
  const all = readDeleted(plan)?.toSorted((one, other) => other.severity - one.severity);
  if (all === undefined || answer.state !== 'known') return answer;
  const deleted = [...new Set(all.flatMap(({ what }) => what ?? []))];
  if (deleted.length > 0) return reword(answer, capitalize(deleted.join(' and ')));
  return { ...answer, text: 'No data: only PV or PVC objects, which are recreated', isRoutine: true };
}

function shortenIrreversible(answer: Answer, { irreversible }: OutlineWords): Answer {
  if (irreversible !== undefined || answer.state !== 'known') return reword(answer, irreversible);
  return { ...answer, text: restoredObjectsStay, isRoutine: true };
}

/** The answers that say something new, in few words. Pure. */
export function summarizeBriefly(plan: Plan, source: PlanSource): readonly SummaryEntry[] {
  const steps = plan.steps.map((step) => ({ ...step, title: labelStep(step) }));
  const final = new Set(plan.outline ? [] : plan.steps.flatMap(({ pointOfNoReturn }) => pointOfNoReturn ?? []));
  return summarizePlan({ ...plan, steps }, source).flatMap((entry) => {
    const { topic, state, isRoutine } = entry;
    if (topic !== 'deletions' && topic !== 'irreversible') return entry;
    if (topic === 'irreversible' && final.size > 0) return { ...entry, text: joinFirst([...final], '; ') };
    return state === 'none' || isRoutine || plan.items ? [] : entry;
  });
}

/** Where, who and why, which an approver reads before the plan. Empty if none is known. Pure. */
export function describeRequest({ cluster, requestedBy, incident, reason }: PlanSource): string {
  const parts = [
    cluster && `Cluster ${cluster}`,
    requestedBy && `requested by ${requestedBy}`,
    incident && `incident ${incident}`,
    reason && `reason: ${reason}`,
  ];
  return sanitizeLine(parts.filter(Boolean).join(', '));
}

export interface PlanConsequences {
  readonly deletions: readonly Consequence[];
  readonly irreversible: readonly Consequence[];
  /** The names of the work whose consequences the plan does not list. */
  readonly unplanned: readonly string[];
}

/** The consequences of the plan's own steps and of its child recoveries. Pure. */
export function listConsequences(plan: Plan, scenario: string = plan.scenario ?? ''): PlanConsequences {
  const { children = [] } = plan;
  const { alwaysDeletes, leftAfterCancel } = findScenario(scenario)?.plan ?? {};
  const steps = readSteps(plan, scenario);
  const opaque = steps.filter(({ startsUnplannedChildren }) => startsUnplannedChildren);
  const own = steps.filter((step) => !opaque.includes(step));
  const deleting = own.filter(({ effect }) => effect === 'delete');
  return {
    deletions: [
      ...[...deleting.filter(isPointOfNoReturn), ...deleting.filter((step) => !isPointOfNoReturn(step))].map(
        toConsequence,
      ),
      ...(alwaysDeletes ? [{ action: alwaysDeletes, target: '' }] : []),
      // Each child's most severe deletion comes before the lesser ones of any child.
      ...children.flatMap(({ deletions }) => deletions.slice(0, 1)),
      ...children.flatMap(({ deletions }) => deletions.slice(1)),
    ],
    irreversible: [
      ...listIrreversible(own),
      ...(leftAfterCancel ? [{ action: leftAfterCancel, target: '' }] : []),
      ...children.flatMap(({ irreversible }) => irreversible),
      ...(children.length + opaque.length > 0 ? [finishedChildren] : []),
    ],
    unplanned: [
      ...new Set([
        ...(plan.unplanned ?? []).map(({ name }) => name),
        ...(opaque.length > 0 ? ['child recoveries'] : []),
        ...children.flatMap(({ unplanned }) => unplanned),
      ]),
    ],
  };
}

const finishedChildren = { action: 'A child recovery that has finished is not rolled back', target: '' };

function isPointOfNoReturn({ pointOfNoReturn }: PlanStep): boolean {
  return pointOfNoReturn !== null;
}

/** A point of no return covers the changes around it. Without one, every change that lacks a rollback stays. */
function listIrreversible(steps: readonly PlanStep[]): readonly Consequence[] {
  const final = steps.filter(isPointOfNoReturn);
  const stays = (step: PlanStep): boolean =>
    step.effect === 'delete'
      ? step.undo === null || !step.undoRecreates
      : step.effect === 'change' && step.undo === null && final.length === 0;
  return [
    ...final.map((step) => ({
      action: `${toConsequence(step).action} (${step.pointOfNoReturn})`,
      target: step.target,
    })),
    ...steps.filter((step) => !isPointOfNoReturn(step) && stays(step)).map(toConsequence),
  ];
}

function toConsequence(step: PlanStep): Consequence {
  return { action: step.isOfWave ? labelStep(step) : step.title, target: step.target };
}

function describeConsequences(all: readonly Consequence[], unknown: string, pending: string): Answer {
  const groups = new Map<string, string[]>();
  for (const { action, target } of all) {
    const targets = groups.get(action) ?? [];
    groups.set(action, targets);
    if (target !== '' && !targets.includes(target)) targets.push(target);
  }
  const format = (action: string, targets: string) => (targets === '' ? action : `${action}: ${targets}`);
  const items = [...groups].flatMap(([action, targets]) =>
    targets.length === 0 ? action : targets.map((target) => format(action, target)),
  );
  const shorten = (targets: string) =>
    groups.size > 1 && targets.length > maxTargetsLength ? `${targets.slice(0, maxTargetsLength - 1)}…` : targets;
  const text = joinFirst(
    [...groups].map(([action, targets]) => format(action, shorten(joinFirst(targets, ', ')))),
    '; ',
  );
  if (unknown === '') return items.length === 0 ? none('Nothing') : known(text, items);
  const first = `${unknown} (not planned yet: ${pending})`;
  return { state: 'unknown', text: text === '' ? first : `${first}. Known so far: ${text}`, items };
}

function joinFirst(parts: readonly string[], separator: string): string {
  const more = parts.length > maxNamed ? [`and ${parts.length - maxNamed} more`] : [];
  return [...parts.slice(0, maxNamed), ...more].join(separator);
}

function describeProblem(plan: Plan, scenario: string, { timeline = [] }: PlanSource): Answer {
  const { noProblem } = findScenario(scenario)?.plan ?? {};
  if (noProblem !== undefined) return none(noProblem);
  if (plan.recoveryPoint.ifLostNow) return none('No known failure: this is a backup');
  const problems = (plan.children ?? []).map(({ workflowId, problem }) => `${problem} (${workflowId})`);
  const [first] = problems;
  if (first !== undefined)
    return problems.length === 1
      ? known(first)
      : known(`${plural(problems.length, 'failure')}: ${joinFirst(problems, '; ')}`, problems);
  const problem = plan.problem ?? findNotedReason(timeline, plan.hash);
  return problem === undefined ? unknown('Unknown: this plan does not record the cause') : known(problem);
}

function describeDataLoss(plan: Plan): Answer {
  const { seconds, basis, losses = [], ifLostNow } = plan.recoveryPoint;
  if (ifLostNow) {
    const exposure = `If the cluster failed now: ${seconds === null ? 'unknown' : duration(seconds)}, ${basis}`;
    return { state: 'none', text: 'None', items: [exposure, ...losses] };
  }
  return seconds === null ? unknown(`Unknown: ${basis}`, losses) : known(`${duration(seconds)}, ${basis}`, losses);
}

function describeDowntime(plan: Plan, scenario: string, pending: string, words: OutlineWords | undefined): Answer {
  const { recoveryPoint, recoveryTimeSeconds, downtimeSeconds } = plan;
  const { noDowntime } = findScenario(scenario)?.plan ?? {};
  if (noDowntime !== undefined || recoveryPoint.ifLostNow) return none(noDowntime ?? 'None');
  if (downtimeSeconds !== undefined) return known(`About ${duration(downtimeSeconds)}, after the first copy`);
  if (pending !== '') return unknown(`Unknown (not planned yet: ${pending})`);
  const estimate = duration(recoveryTimeSeconds);
  const ofWorkloads = { of: words?.stopped ?? 'the affected workloads' };
  const downtime = readSteps(plan, scenario).find((step) => step.downtime)?.downtime ?? ofWorkloads;
  if ('of' in downtime) return known(`About ${estimate} for ${downtime.of}`);
  const { beforeEstimate } = downtime;
  return none(beforeEstimate === undefined ? downtime.none : `${downtime.none}. ${beforeEstimate} about ${estimate}`);
}

/** Follows an estimate. */
export function describeBasis(basis: Plan['estimateBasis']): string {
  if (basis === undefined) return '';
  return basis === 'measured' ? ' (from earlier runs)' : ' (a guess)';
}

/** Smaller volumes reach their full speed within minutes anyway. */
const minSlowGiB = 10;

function withDataTimes(downtime: Answer, { assumptions = [], initialization, estimateBasis }: Plan): Answer {
  const speed = initialization === undefined ? [] : [`Full disk speed: ${describeFullSpeed(initialization)}`];
  const isDetail =
    initialization?.seconds === null && initialization.billedGiB === 0 && initialization.largestGiB < minSlowGiB;
  const sentences = [
    downtime.state === 'known' ? `${downtime.text}${describeBasis(estimateBasis)}` : downtime.text,
    ...(assumptions.length === 0 ? [] : [`This assumes ${assumptions.join(', and ')}`]),
    ...(isDetail ? [] : speed),
  ];
  return { ...downtime, text: sentences.join('. '), items: isDetail ? speed : [] };
}

function describeFullSpeed({ sizeGiB, largestGiB, billedGiB, seconds }: Initialization): string {
  const { most, perRegion } = initializationRates;
  if (seconds === 0) return 'at once, by Fast Snapshot Restore';
  if (seconds !== null) return `within ${duration(seconds)} (up to ${billedGiB} GiB billed)`;
  if (billedGiB > 0) return `unknown for the ${sizeGiB - billedGiB} GiB without a rate (up to ${billedGiB} GiB billed)`;
  const fastest = Math.max(getInitializationSeconds(largestGiB, most), getInitializationSeconds(sizeGiB, perRegion));
  return `unknown, or in ${duration(fastest)} with initializationRateMiBps ${most} (up to ${sizeGiB} GiB billed)`;
}

function known(text: string, items: readonly string[] = []): Answer {
  return { state: 'known', text, items };
}

function unknown(text: string, items: readonly string[] = []): Answer {
  return { state: 'unknown', text, items };
}

function none(text: string): Answer {
  return { state: 'none', text, items: [] };
}
