/** The planners (`workflows/engine/planner.ts`): activities that run workflow code and call its reads directly. Safe to retry: they only read. */

import { AsyncLocalStorage } from 'node:async_hooks';
import { ApplicationFailure, TimeoutFailure } from '@temporalio/common';
import type { ActivityInterceptorsFactory } from '@temporalio/worker';
import { z } from 'zod';
import { type InputSchemas, withCheckedInputs } from '../../activities/runtime/checked-inputs.ts';
import type { RecoveryInput } from '../../contracts/recovery/input.ts';
import { failureDetails } from '../../errors/advice.ts';
import { formats } from '../../errors/formats.ts';
import { adviseAlternatives } from '../../workflows/engine/alternatives.ts';
import { type BatchRequest, planBatch } from '../../workflows/engine/batch/confirm-plans.ts';
import { createPlan, type PlanRequest } from '../../workflows/engine/create-plan.ts';
import { withDirectRuntime } from '../../workflows/engine/direct-calls.ts';
import { failureFacts } from '../../workflows/engine/failure.ts';
import type { PlannerInput, PlannerName, PlannerResult } from '../../workflows/engine/planner.ts';
import { previewPlan } from '../../workflows/engine/preview-plan.ts';
import { readOnlyContext, type ScenarioContext } from '../../workflows/engine/scenario.ts';
import { planFollowUp } from '../../workflows/scenarios/cluster-backup/follow-up/plan.ts';
import { assessLayer } from '../../workflows/scenarios/cluster-recovery/assess.ts';
import { layers } from '../../workflows/scenarios/cluster-recovery/contract.ts';
import { checkProtection } from '../../workflows/services/readiness/check-protection.ts';
import { previewBackups } from '../../workflows/services/readiness/preview-backups.ts';
import type { Activities } from '../activity-inputs.ts';
import { DirectCalls } from './direct-calls.ts';
import { type AnyScenario, plannedScenarios as scenarios } from './scenarios.ts';

/** The schema has checked the slug. */
const getScenario = (wanted: string): AnyScenario => scenarios.find((one) => one.slug === wanted) as AnyScenario;

interface Planner {
  /** Covers what selects the code to run. Each read validates its own input. */
  readonly request: z.ZodType;
  plan(request: never, context: ScenarioContext): Promise<unknown>;
}

const slug = z.enum(scenarios.map((one) => one.slug));
const name = z.string().min(1).max(1_000);
const input = z.looseObject({ cluster: name });
const settings = z.looseObject({ region: name, targets: z.looseObject({}) });
const context = z.strictObject({
  ...{ workflowId: name, recoveryId: name, settings },
  ...{ requestedBy: z.string().nullable(), isPart: z.boolean() },
});

const planners: Readonly<Record<PlannerName, Planner>> = {
  planRecovery: {
    request: z.looseObject({ slug, admitted: z.looseObject({ input, settings }), lostRunUnknown: z.boolean() }),
    async plan(request: PlanRequest<RecoveryInput, unknown>, own) {
      const scenario = getScenario(request.slug);
      const outcome = await createPlan(scenario, request, own);
      return outcome.kind === 'refuse'
        ? { ...outcome, ...(await adviseAlternatives(scenario, request.admitted.input, outcome, own)) }
        : outcome;
    },
  },
  previewRecovery: {
    request: z.strictObject({ slug, input }),
    plan: (request: { slug: string; input: RecoveryInput }, own) =>
      previewPlan(getScenario(request.slug), request.input, own),
  },
  previewLayer: {
    request: z.strictObject({ layer: z.enum(layers).exclude(['control-plane']), scope: input }),
    plan: assessLayer,
  },
  planBatch: {
    request: z.strictObject({ slug, members: z.array(z.strictObject({ workflowId: name, input })).max(100) }),
    plan: (request: BatchRequest, own) => planBatch(getScenario(request.slug), request, own),
  },
  planFollowUp: { request: z.strictObject({ cluster: name, policy: name }), plan: planFollowUp },
  checkProtection: { request: z.strictObject({ cluster: name, namespace: name.nullable() }), plan: checkProtection },
  previewBackups: { request: z.strictObject({ cluster: name, critical: z.array(name) }), plan: previewBackups },
};

export const plannerInputs: Readonly<Record<string, z.ZodType>> = Object.fromEntries(
  Object.entries(planners).map(([type, { request }]) => [type, z.strictObject({ request, context })]),
);

/** A planner that waits reports a line for each poll. */
const maxNotes = 100;

/** Adds them to the activities that they call. `interceptors` also wrap each of those calls. */
export function withDirectActivities(
  activities: object,
  interceptors: readonly ActivityInterceptorsFactory[] = [],
): Activities {
  const own: Record<string, Activities[string]> = {};
  for (const [type, planner] of Object.entries(planners)) {
    own[type] = (given: PlannerInput<never>) =>
      runPlanner(planner, given, new DirectCalls(activities as Activities, interceptors));
  }
  return { ...activities, ...withCheckedInputs(own, plannerInputs as InputSchemas<typeof own>) };
}

async function runPlanner(
  { plan }: Planner,
  given: PlannerInput<never>,
  calls: DirectCalls,
): Promise<PlannerResult<unknown>> {
  const notes = new Set<string>();
  let recorded: PlannerResult<unknown>['recorded'];
  const own: ScenarioContext = {
    ...readOnlyContext,
    ...given.context,
    report(detail) {
      calls.report(detail);
      if (notes.size < maxNotes) notes.add(detail);
    },
    record(drill, target) {
      recorded = { drill, target };
    },
  };
  try {
    const value = await withDirectRuntime(AsyncLocalStorage, calls.getRuntime(), () => plan(given.request, own));
    return { version: formats.plan.current, value, notes: [...notes], ...(recorded && { recorded }) };
  } catch (error) {
    if (!(error instanceof TimeoutFailure || (error instanceof ApplicationFailure && !error.nonRetryable))) throw error;
    // The read has used up its own retries, so Temporal must not repeat the planner.
    const { code: type, message, next } = failureFacts(error);
    throw ApplicationFailure.create({ type, message, nonRetryable: true, details: failureDetails({}, next) });
  } finally {
    calls.close();
  }
}
