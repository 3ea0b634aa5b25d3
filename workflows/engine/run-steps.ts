/**
 * The body of the `runSteps` activity: a checkpoint, a group of direct steps, and after the last ones the rest of the execution. It reports
 * failures in its result, because the workflow needs `memory` for a retry or a rollback. `direct-steps.ts` is its caller.
 */
import { isCancellation } from '@temporalio/workflow';
import type { SaveCheckpointInput } from '../../activities/storage/checkpoints/contract.ts';
import type { Slug } from '../../contracts/catalogue.ts';
import type { RecoveryInput } from '../../contracts/recovery/input.ts';
import { groupConcurrent } from '../../contracts/recovery/plan.ts';
import { noBucketOutage } from './bucket-outage.ts';
import { EndedByStep, type FailureFacts, failureFacts } from './failure.ts';
import { saveCheckpoint } from './retries.ts';
import type { Scenario, ScenarioContext, Step } from './scenario.ts';
import { type Verification, verifyUnattended } from './verify.ts';

export interface StepsRequest {
  readonly slug: Slug;
  readonly work: unknown;
  readonly memory: unknown;
  readonly checkpoint?: SaveCheckpointInput | undefined;
  readonly stepIds: readonly string[];
  /** The steps whose `put-back` follows, in order. */
  readonly putBacks: readonly string[];
  /** Absent unless the checks come last. If they pass, `closing` is saved. */
  readonly checks?: { readonly closing?: SaveCheckpointInput | undefined } | undefined;
}

export interface DirectFailure extends Omit<FailureFacts, 'ends'> {
  /** The activity was cancelled, its worker is shutting down, or the step called `saveMemory`. */
  readonly isInterruption?: true;
  /** The step threw `EndedByStep`. */
  readonly ending?: Pick<EndedByStep, 'target' | 'evidence'>;
  /** The artefact bucket is unreachable, and an operator may agree to this instead. */
  readonly alternative?: string;
}

/** Times are by the worker's clock. */
export type StepOutcome = { readonly id: string; readonly startedAt: number; readonly endedAt: number } & (
  | { readonly detail: string }
  | { readonly failure: DirectFailure }
);

type Saved = Awaited<ReturnType<typeof saveCheckpoint>>;

export interface StepsResult {
  readonly memory: unknown;
  checkpoint?: Saved | DirectFailure;
  /** The steps that began. */
  readonly steps: StepOutcome[];
  /** The resulting state of each `put-back` that succeeded. The workflow runs the others. */
  readonly putBacks: string[];
  verification?: Verification | null;
  closing?: Saved | DirectFailure;
  endedAt: number;
}

class OutageQuestion extends Error {
  readonly failure: DirectFailure;

  constructor(failure: DirectFailure) {
    super(failure.message);
    this.failure = failure;
  }
}

export async function runSteps(
  scenario: Scenario<RecoveryInput, unknown, unknown, unknown>,
  request: StepsRequest,
  given: ScenarioContext,
): Promise<StepsResult> {
  const { work, memory, checkpoint, stepIds, putBacks, checks } = request;
  const accept: ScenarioContext['bucketOutage']['accept'] = (failure, alternative) =>
    Promise.reject(new OutageQuestion({ ...failure, next: '', alternative }));
  const context = { ...given, bucketOutage: { ...noBucketOutage, accept } };
  const steps = new Map(scenario.steps(work, memory, context).map((step) => [step.id, step]));
  const result: StepsResult = { memory, steps: [], putBacks: [], endedAt: 0 };
  const end = (): StepsResult => ({ ...result, endedAt: Date.now() });

  if (checkpoint !== undefined) {
    result.checkpoint = await saveCheckpoint(checkpoint).catch(describeFailure);
    if (result.checkpoint !== 'saved') return end();
  }
  for (const group of groupConcurrent(stepIds.flatMap((id) => steps.get(id) ?? []))) {
    result.steps.push(...(await Promise.all(group.map(runStep))));
    if (result.steps.some((one) => 'failure' in one)) return end();
  }
  for (const id of putBacks) {
    const detail = await steps
      .get(id)
      ?.undo?.run()
      .catch(() => undefined);
    if (detail === undefined) return end();
    result.putBacks.push(typeof detail === 'string' ? detail : detail.left);
  }
  if (checks === undefined) return end();
  result.verification = await verifyUnattended(scenario.verify(work, memory, context)).catch(() => null);
  if (checks.closing !== undefined && result.verification?.evidence.every(({ outcome }) => outcome === 'proved'))
    result.closing = await saveCheckpoint(checks.closing).catch(describeFailure);
  return end();
}

async function runStep({ id, run }: Step): Promise<StepOutcome> {
  const startedAt = Date.now();
  const outcome = await run().then(
    (detail) => ({ detail }),
    (error: unknown) => ({ failure: describeFailure(error) }),
  );
  return { id, startedAt, endedAt: Date.now(), ...outcome };
}

function describeFailure(error: unknown): DirectFailure {
  if (error instanceof OutageQuestion) return error.failure;
  if (error instanceof EndedByStep) {
    const { code, message, next, target, evidence } = error;
    return { code, message, next, ending: { target, evidence } };
  }
  const { code, message, next } = failureFacts(error);
  return { code, message, next, ...(isCancellation(error) && { isInterruption: true }) };
}
