import { groupBy } from '../../../lib/objects.ts';
import type { Answer, AnsweredTarget } from './answer.ts';
import type { RemedyFormatter } from './commands.ts';
import {
  type ClusterReadiness,
  describeTarget,
  type Outcome,
  type Question,
  questions,
  type Readiness,
  type ReadinessPart,
  type Reason,
  rankOf,
  type TargetKind,
  type TargetReadiness,
  targetKinds,
  worst,
} from './contract.ts';

/** Points out of 100 if all kinds apply. etcd weighs as much as all PVCs together. */
const worth: Readonly<Record<TargetKind, number>> = { etcd: 30, namespace: 40, claim: 30 };
/** Being recoverable at all weighs most. */
const weight: Readonly<Record<Question, number>> = { recoverable: 3, fresh: 1, proved: 1 };
const points: Readonly<Record<Outcome, number>> = { yes: 1, partly: 0.5, no: 0, unknown: 0 };

/** Keeps the result below Temporal's 2 MiB payload limit. */
const mostTargets = 2_000;
const mostReasons = 200;
const mostNamed = 20;

type Summed = Omit<ClusterReadiness, 'version' | 'cluster' | 'madeAt' | 'excluded'>;

/** `targets` must be in priority order. */
export function scoreOf(targets: readonly AnsweredTarget[], formatRemedy?: RemedyFormatter): Summed {
  const judged = targets.map(toTargetReadiness).toSorted(worstFirst);
  const kinds = targetKinds.filter((kind) => targets.some((one) => one.kind === kind));
  const whole = kinds.reduce((sum, kind) => sum + worth[kind], 0);
  const shares = kinds.map((kind) => {
    const own = targets.filter((one) => one.kind === kind);
    return { kind, possible: worth[kind] / whole, reached: own.reduce((sum, one) => sum + share(one), 0) / own.length };
  });
  const parts = shares.map(({ kind, possible, reached }): ReadinessPart => {
    const own = judged.filter((one) => one.kind === kind);
    const ready = own.filter(({ readiness }) => readiness === 'ready').length;
    return { kind, score: tenth(possible * reached * 100), possible: tenth(possible * 100), ready, count: own.length };
  });
  const reasons = reasonsOf(targets, formatRemedy);
  const lost = shares.reduce((sum, { possible, reached }) => sum + possible * (1 - reached), 0);
  return {
    readiness: worst(judged.map(({ readiness }) => readiness)),
    score: lost === 0 ? 100 : Math.min(99, Math.floor(100 * (1 - lost))),
    parts,
    reasons: reasons.slice(0, mostReasons),
    reasonsOmitted: Math.max(0, reasons.length - mostReasons),
    targets: judged.slice(0, mostTargets),
    targetsOmitted: Math.max(0, judged.length - mostTargets),
  };
}

function toTargetReadiness({ answers, ...target }: AnsweredTarget): TargetReadiness {
  const each = questions.flatMap((question) => {
    const answer = answers[question];
    return answer === null ? [] : [readinessBy(question, answer)];
  });
  return {
    ...target,
    readiness: worst(each),
    recoverable: answers.recoverable.outcome,
    fresh: answers.fresh?.outcome ?? null,
    proved: answers.proved?.outcome ?? null,
  };
}

function readinessBy(question: Question, { outcome }: Answer): Readiness {
  if (outcome === 'yes') return 'ready';
  return outcome === 'unknown' || (question === 'recoverable' && outcome === 'no') ? 'not-ready' : 'partly';
}

/** The fraction of its possible points that a target has. */
function share({ answers }: AnsweredTarget): number {
  let [reached, possible] = [0, 0];
  for (const question of questions) {
    const answer = answers[question];
    if (answer === null) continue;
    reached += weight[question] * points[answer.outcome];
    possible += weight[question];
  }
  return reached / possible;
}

function worstFirst(one: TargetReadiness, other: TargetReadiness): number {
  return rankOf(one.readiness) - rankOf(other.readiness);
}

function reasonsOf(targets: readonly AnsweredTarget[], formatRemedy: RemedyFormatter | undefined): Reason[] {
  const gaps = targets.flatMap((target) =>
    questions.flatMap((question) => {
      const answer = target.answers[question];
      if (answer === null) return [];
      const readiness = readinessBy(question, answer);
      return readiness === 'ready' ? [] : { ...answer, target, question, readiness };
    }),
  );
  const groups = groupBy(gaps, ({ question, detail, next, remedy }) =>
    JSON.stringify([question, detail, next, remedy]),
  );
  const reasons = [...groups.values()].flatMap((group): Reason[] => {
    const [first] = group;
    if (first === undefined) return [];
    const { readiness, question, detail, next, remedy, scenario } = first;
    const command = remedy
      ? formatRemedy?.(
          remedy,
          group.map(({ target }) => target.name),
        )
      : first.command;
    const named = group.slice(0, mostNamed).map(({ target }) => describeTarget(target));
    return [
      {
        readiness,
        question,
        detail,
        next,
        ...(command && { command }),
        ...(scenario && { scenario }),
        targets: named,
        count: group.length,
      },
    ];
  });
  return reasons.sort((one, other) => rankOf(one.readiness) - rankOf(other.readiness));
}

/** Rounded down, so that a kind with any problem never shows full points. */
function tenth(value: number): number {
  return Math.floor(value * 10 + 1e-9) / 10;
}
