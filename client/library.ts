/**
 * The public library, `rekindle/client`. The rest of `client/` implements it and the CLI: starting, following and
 * controlling recoveries.
 */
import { resolve } from 'node:path';
import { readEnvironment } from '../config/environment/environment.ts';
import { loadSettings } from '../config/settings.ts';
import type { Slug } from '../contracts/catalogue.ts';
import type { RecoveryInput } from '../contracts/recovery/input.ts';
import type { Progress } from '../contracts/recovery/progress.ts';
import type { Report } from '../contracts/recovery/report.ts';
import type { RecoveryResult } from '../contracts/recovery/result.ts';
import type { ScenarioInputs, StartInputs } from './recoveries/scenario-input.ts';

export type { Plan } from '../contracts/recovery/plan.ts';
export { ClientError, type ClientErrorCode } from './recoveries/client-error.ts';
export type { Progress, RecoveryInput, RecoveryResult, Report, ScenarioInputs, Slug };

export interface ConnectOptions {
  /** Path of the inventory. Default: REKINDLE_CONFIG, else `rekindle.yaml` in the working directory. */
  readonly inventory?: string;
  /** The actor recorded in reports. Default: REKINDLE_ACTOR, else user@host. */
  readonly actor?: string;
}

/** An approval or rejection of a plan. */
export interface PlanAnswer {
  /** Hash of the plan that was reviewed. The recovery rejects any other hash. */
  readonly planHash: string;
  readonly decision?: 'approve' | 'reject';
  readonly comment?: string;
}

/** The client API. Expected errors have a readable message, and a ClientError also has a `code`. */
export interface Rekindle {
  /** Validates the input and starts a recovery. Throws if one is already running for the same target. */
  start<S extends Slug>(scenario: S, input: StartInputs[S]): Promise<Started>;
  /** The current state, plan and steps. */
  progress(workflowId: string): Promise<Progress>;
  /** Approves or rejects the pending plan. Resolves to the recovery's reply. */
  approve(workflowId: string, answer: PlanAnswer): Promise<string>;
  /**
   * Follows a recovery to its end, across worker and Temporal outages. `onProgress` is called about twice a second;
   * `progress.standstill` shows a pending approval.
   */
  watch(workflowId: string, onProgress?: (progress: Progress) => void): Promise<RecoveryResult>;
  report(workflowId: string): Promise<Report>;
  close(): Promise<void>;
}

export interface Started {
  readonly workflowId: string;
  readonly runId: string;
}

/** Connects to the Temporal service configured in the inventory or the environment. */
export async function connect({ inventory, actor }: ConnectOptions = {}): Promise<Rekindle> {
  // These modules load the scenarios with top-level await. A static import would break `require('rekindle/client')`.
  const { checkedInput, findScenario } = await import('./cli/read-input.ts');
  const { openSession } = await import('./session.ts');
  const { follow } = await import('./cli/follow.ts');
  const { Steering } = await import('./recoveries/steering.ts');
  const environment = readEnvironment();
  const settings = loadSettings({
    ...environment,
    ...(inventory !== undefined && { inventoryPath: resolve(inventory) }),
  });
  const by = actor ?? environment.actor;
  const { recoveries, history, close } = await openSession(settings);
  const steering = new Steering(recoveries);
  return {
    start: async (slug, input) => {
      const scenario = findScenario(slug);
      const clusters = Object.keys(settings.inventory.clusters);
      return recoveries.start(scenario, checkedInput(scenario, JSON.stringify(input), { requestedBy: by }, clusters));
    },
    progress: (workflowId) => history.progress(workflowId),
    approve: async (workflowId, { planHash, decision = 'approve', comment }) =>
      steering.approve(await recoveries.progress(workflowId), {
        actor: by,
        planHash,
        decision,
        ...(comment !== undefined && { comment }),
      }),
    watch: async (workflowId, onProgress = () => {}) => {
      const painter = {
        paint: onProgress,
        trouble: () => {},
        finish: (last: Progress | null) => last && onProgress(last),
      };
      const followed = await follow(recoveries, workflowId, painter);
      if (followed.kind !== 'ended')
        throw new Error('follow() returned before the recovery ended, although it has no limit');
      return followed.result;
    },
    report: (workflowId) =>
      history.report(workflowId, undefined, (message) => process.emitWarning(message, 'RekindleWarning')),
    close,
  };
}
