import type { LocatedCheck } from '../../../activities/databases/contract.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import type { PlanDraft, Verdict } from '../../../contracts/recovery/plan.ts';
import { formatTime, plural } from '../../../lib/text.ts';
import { flags } from '../../engine/flags.ts';
import type { ConsistencyCheckInput } from './contract.ts';
import type { CheckFacts, CheckPlanData } from './model.ts';

/** Plans the checks, or refuses if there are none. Pure. */
export function decide(
  { input, settings }: Admitted<ConsistencyCheckInput>,
  { located, found, restored }: CheckFacts,
): Verdict<CheckPlanData> {
  const { cluster, namespace = null, baseline } = input;
  const { checks, unchecked } = located;
  const where = namespace === null ? cluster : `namespace ${namespace} of ${cluster}`;
  if (input.acceptLoss === true && baseline !== 'record') {
    return { kind: 'refuse', code: 'invalid-input', message: 'acceptLoss: requires `baseline: record`' };
  }
  const narrowing = (['pvc', 'afterRestore'] as const).find((option) => input[option]);
  if (narrowing !== undefined && namespace === null) {
    return { kind: 'refuse', code: 'invalid-input', message: `${narrowing}: requires \`namespace\`` };
  }
  if (checks.length === 0) {
    const message = `${input.pvc === undefined ? '' : `PVC ${input.pvc} in `}${where} has no check in the inventory, and no database with a PVC was detected`;
    return { kind: 'refuse', code: 'nothing-to-check', message };
  }
  return {
    kind: 'proceed',
    reason: `found ${plural(checks.length, 'check')}`,
    work: {
      cluster,
      namespace,
      region: settings.region,
      artefactBucket: settings.artefactBucket,
      checks,
      unchecked,
      measure: baseline === 'compare' ? (found?.baseline ?? 'none-found') : null,
      record: baseline === 'record',
      ...(input.acceptLoss === true && { acceptLoss: true }),
      ...(input.afterRestore === true && { afterRestore: true }),
      ...(restored && { restored }),
    },
    draft: draft(where, checks, located.unchecked, found),
  };
}

function draft(
  where: string,
  checks: readonly LocatedCheck[],
  unchecked: CheckFacts['located']['unchecked'],
  found: CheckFacts['found'],
): PlanDraft {
  const measure = found?.baseline ?? null;
  return {
    summary: `Run ${plural(checks.length, 'read-only data check')} in ${where}; nothing is changed`,
    recoveryPoint: { seconds: 0, basis: 'the checks only read' },
    preconditions: [
      ...checks.map(({ name, because }) => ({
        name: `check ${name} has a pod to run in`,
        problem: `check ${name} has no pod to run in`,
        blocking: false,
        fix: `Start the pod of check ${name}, or correct the check under \`consistencyChecks\` in the inventory.`,
        met: because === null,
        detail: because ?? 'a ready pod was found',
      })),
      ...(found === null
        ? []
        : [
            {
              name: 'a baseline exists',
              problem: 'a baseline is missing',
              blocking: false,
              fix: 'Run consistency-check with `baseline: record` while the data is known to be good.',
              met: measure !== null,
              detail:
                measure === null
                  ? 'record one with `baseline: record`'
                  : `recorded at ${formatTime(measure.recordedAt)}: ${measure.uri}`,
            },
          ]),
    ],
    warnings: [
      ...unchecked.map(({ claim, why }) => `PVC ${claim} is not checked: ${why}`),
      ...(found?.skipped ?? []).map((one) => `a baseline was skipped: ${one}`),
    ],
  };
}

/** For the plan: `pod production/db-0 (container postgresql)`. */
export function placeOf({ namespace, pod, container, port, because }: LocatedCheck): string {
  if (pod === null) return `namespace ${namespace}: ${because ?? 'no pod'}`;
  const inside = container === null ? '' : ` (container ${container})`;
  return `pod ${namespace}/${pod}${port === null ? inside : ` port ${port}`}`;
}

/** What the plan hash covers. Pure. */
export function identifyPlan(work: CheckPlanData): unknown {
  return {
    ...work,
    checks: work.checks.map(({ because: _because, pod, ...check }) => ({
      ...check,
      ...(!flags.hashOmitsRoutineChanges.isOn() ? { pod } : { hasPod: pod !== null }),
    })),
    unchecked: work.unchecked.map(({ claim }) => claim),
  };
}
