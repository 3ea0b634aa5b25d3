import type {
  Baseline,
  CheckAnswer,
  CheckFigures,
  CheckFinding,
  LocatedCheck,
} from '../../../activities/databases/contract.ts';
import type { Judgement } from '../../../contracts/recovery/result.ts';
import { plural } from '../../../lib/text.ts';
import { flags } from '../../engine/flags.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import { tryOrNull } from '../../shared/database-checks/check-recovered.ts';
import { compare } from '../../shared/database-checks/compare.ts';
import { getConditionFigures, leavesCountsValid } from '../../shared/database-checks/conditions.ts';
import { confirmedEmpty, evaluateCheck } from '../../shared/database-checks/evaluate.ts';
import {
  findBaseline,
  getLimitSeconds,
  locateChecks,
  runCheck,
  saveBaseline,
  waitForInitialization,
} from '../../shared/database-checks/proxies.ts';
import { placeOf } from './decide.ts';
import type { CheckPlanData, CheckStepState } from './model.ts';

/** The maximum number of concurrent checks. */
const maxConcurrentChecks = 4;

export const stepId = (index: number): string => `check-${index + 1}`;

/** One step per check. A step also starts the next few checks, but waits only for its own. */
export function runChecks(
  work: CheckPlanData,
  memory: CheckStepState,
  { recoveryId }: ScenarioContext,
): readonly Step[] {
  const { checks } = work;
  const running = new Map<string, Promise<CheckAnswer | null>>();
  const start = (index: number): Promise<CheckAnswer | null> => {
    const check = checks[index];
    const id = stepId(index);
    const known = running.get(id);
    if (check === undefined || known !== undefined) return known ?? Promise.resolve(null);
    const answer = tryOrNull(() => run(check, work, recoveryId));
    // Avoids an unhandled rejection when a check that no step awaits yet is cancelled.
    answer.catch(() => undefined);
    running.set(id, answer);
    return answer;
  };
  return checks.map(
    (check, index): Step => ({
      id: stepId(index),
      title: `Check ${check.name}`,
      target: placeOf(check),
      effect: 'read',
      expectedSeconds: 10,
      skippable: true,
      undo: null,
      run: async () => {
        for (let next = index; next < Math.min(index + maxConcurrentChecks, checks.length); next += 1) {
          if (!(stepId(next) in memory.answers)) void start(next);
        }
        const answer = await start(index);
        memory.answers[stepId(index)] = answer;
        return evaluateCheck(check, answer, null).detail;
      },
    }),
  );
}

function run(
  planned: LocatedCheck,
  { cluster, afterRestore }: CheckPlanData,
  recoveryId: string,
): Promise<CheckAnswer> {
  const input = { cluster, recoveryId, check: planned, limitSeconds: getLimitSeconds(planned) };
  if (!afterRestore) return runCheck(planned.declared ? input : { ...input, depth: 'full' });
  // The pod may have been replaced during the initialization.
  return locateChecks({ cluster, namespaces: [planned.namespace], checks: null }).then(({ checks }) => {
    const check = checks.find(({ name, pod }) => name === planned.name && pod !== null) ?? planned;
    return runCheck({ ...input, check, depth: 'full' });
  });
}

export function waitUntilInitialized({ cluster, region, namespace, checks }: CheckPlanData): Step {
  const claims = [...new Set(checks.flatMap((check) => check.claims))];
  return {
    id: 'wait-initialized',
    title: 'Wait until the EBS volumes are initialized',
    target: plural(claims.length, 'PVC'),
    effect: 'read',
    expectedSeconds: 60,
    skippable: true,
    undo: null,
    run: () => waitForInitialization({ cluster, region, namespace: namespace ?? '', claims }),
  };
}

/** Records only checks that found no loss or damage. Otherwise the baseline would hide the loss permanently. */
export function recordBaseline(work: CheckPlanData, memory: CheckStepState, { recoveryId }: ScenarioContext): Step {
  const { cluster, region, artefactBucket: bucket, checks } = work;
  return {
    id: 'record-baseline',
    title: 'Record the counts as the new baseline',
    target: `s3://${bucket}`,
    effect: 'create',
    expectedSeconds: 1,
    skippable: true,
    undo: null,
    run: async () => {
      const wanted = checks.map(({ namespace, name }) => ({ namespace, name }));
      const previous = flags.comparesBeforeRecordingBaseline.isOn()
        ? (await findBaseline({ cluster, region, bucket, before: null, checks: wanted })).baseline
        : null;
      const reviews = checks.map((check, index) =>
        reviewForBaseline(check, memory.answers[stepId(index)] ?? null, previous, work.acceptLoss === true),
      );
      memory.recorded = Object.fromEntries(reviews.map(({ judgement }, index) => [stepId(index), judgement]));
      const good = reviews.flatMap(({ entry }) => entry ?? []);
      if (good.length === 0) return 'nothing was recorded: no check passed';
      const { uri } = await saveBaseline({ cluster, region, bucket, recoveryId, checks: good });
      memory.baseline = uri;
      return `${uri}: ${good.length} of ${plural(checks.length, 'check')}`;
    },
  };
}

export interface BaselineReview {
  readonly judgement: Judgement;
  /** Null: the check keeps its previous baseline. */
  readonly entry: CheckFigures | null;
}

/** Decides whether an answer becomes the check's new baseline. A loss or an empty database needs `acceptLoss`. Pure. */
export function reviewForBaseline(
  check: LocatedCheck,
  answer: CheckAnswer | null,
  previous: Baseline | null,
  acceptLoss: boolean,
): BaselineReview {
  if (answer === null) return { judgement: evaluateCheck(check, null, null), entry: null };
  const { namespace, name } = check;
  const measure = previous?.checks.some((one) => one.namespace === namespace && one.name === name) ? previous : null;
  const findings = answer.findings.map((one) =>
    acceptLoss && one.empty ? { ...one, empty: false, decides: false } : one,
  );
  const evaluate = (own: readonly CheckFinding[]): Judgement =>
    evaluateCheck(check, { ...answer, findings: own }, acceptLoss ? null : measure, { purpose: 'record' });
  const judgement = evaluate(findings);
  if (evaluate(findings.filter((one) => !leavesCountsValid(one))).outcome !== 'proved')
    return { judgement, entry: null };
  const isEmpty = answer.findings.some(({ empty }) => empty === true);
  const accepted = compare(check, answer, measure).missing.map((loss) => `accepted a loss ${loss}`);
  return {
    judgement: { ...judgement, detail: [judgement.detail, ...accepted].join('; ') },
    entry: {
      namespace,
      name,
      figures: { ...answer.figures, ...getConditionFigures(answer), ...(isEmpty && { [confirmedEmpty]: 1 }) },
    },
  };
}
