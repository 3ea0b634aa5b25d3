import { proxyActivities } from '@temporalio/workflow';
import type { RecoveryInput } from '../../../contracts/recovery/input.ts';
import type { Evidence, RecoveryResult } from '../../../contracts/recovery/result.ts';
import type { ContinueAsNewState } from '../../../workflows/engine/carry.ts';
import { runChildRecovery } from '../../../workflows/engine/child-recovery.ts';
import { changing, reading } from '../../../workflows/engine/retries.ts';
import { runRecovery } from '../../../workflows/engine/run-recovery.ts';
import type { Scenario, Step } from '../../../workflows/engine/scenario.ts';

/** What the lifecycle starts beside the recovery itself. */
export { recoveryNotifications } from '../../../workflows/services/notifications/workflow.ts';

/** A scenario with nothing but the lifecycle: it climbs rungs; the test holds the activities. */
export interface LadderInput extends RecoveryInput {
  readonly rungs: readonly string[];
  readonly suspend?: string;
  readonly noReturnAt?: string;
  readonly name?: string;
  /** Where the scenario's own code throws. */
  readonly bugIn?: 'planning' | 'result';
  /** The rung whose step runs a child recovery that needs approval. */
  readonly childAt?: string;
}

export interface LadderFacts {
  readonly broken: boolean;
  readonly version: number;
  /** Whether the plan has a blocking precondition that is not met. */
  readonly blocked?: boolean;
}

export interface LadderActivities {
  inspect(input: { cluster: string }): Promise<LadderFacts>;
  climb(input: { rung: string; recoveryId: string }): Promise<string>;
  descend(input: { rung: string; recoveryId: string }): Promise<string>;
  check(input: { cluster: string }): Promise<Evidence>;
}

interface LadderWork {
  readonly input: LadderInput;
  readonly version: number;
}

const bounded = {
  ...changing,
  scheduleToCloseTimeout: '30 seconds',
  retry: { maximumAttempts: 2, initialInterval: 10 },
};
const { inspect, check } = proxyActivities<LadderActivities>({ ...reading, retry: { maximumAttempts: 2 } });
const { climb, descend } = proxyActivities<LadderActivities>(bounded);

const ladder: Scenario<LadderInput, LadderFacts, LadderWork, { climbed: string[] }> = {
  slug: 'volume-rebind',
  checkpointed: true,
  target: (input) => input.name ?? `ladder of ${input.rungs.length}`,
  assess: (admitted) => inspect({ cluster: admitted.input.cluster }),
  decide: (admitted, facts) =>
    facts.broken
      ? {
          kind: 'proceed',
          reason: 'the ladder is down',
          work: { input: admitted.input, version: facts.version },
          draft: {
            summary: 'climb',
            recoveryPoint: { seconds: 60, basis: 'a minute' },
            preconditions: facts.blocked
              ? [
                  {
                    name: 'firm ground',
                    problem: 'the ground is soft',
                    blocking: true,
                    met: false,
                    detail: 'it is mud',
                    fix: 'Lay a board.',
                  },
                ]
              : [],
            warnings: [],
          },
        }
      : { kind: 'nothing-to-do', code: 'volume-not-lost', message: 'the ladder stands' },
  scopes: (work) => [`ladders/${work.input.cluster}`],
  memory: ({ input }) => {
    if (input.bugIn === 'planning') throw new Error('the ladder has no rungs');
    return { climbed: [] };
  },
  restoredFrom: ({ input }, { climbed }) => {
    if (input.bugIn === 'result') throw new Error('the ladder has no top');
    return climbed;
  },
  steps: ({ input }, memory, context) =>
    input.rungs.map(
      (rung): Step => ({
        id: rung,
        title: `Climb ${rung}`,
        target: rung,
        effect: 'change',
        expectedSeconds: 2,
        skippable: rung.startsWith('optional'),
        ...(input.noReturnAt === rung && { pointOfNoReturn: 'the ladder is burnt' }),
        undo: {
          kind: input.suspend === rung ? 'put-back' : 'revert',
          title: `Descend ${rung}`,
          run: () => descend({ rung, recoveryId: context.recoveryId }),
        },
        run: async () => {
          if (input.childAt === rung) {
            const child: LadderInput = {
              cluster: 'other',
              rungs: ['one'],
              approval: 'required',
              requestedBy: context.workflowId,
            };
            await runChildRecovery(
              { workflowType: 'climbLadder', workflowId: `${context.workflowId}/child`, input: child },
              context,
            );
          }
          const detail = await climb({ rung, recoveryId: context.recoveryId });
          memory.climbed.push(rung);
          return detail;
        },
      }),
    ),
  verify: ({ input }) => [{ claim: 'ready', target: 'ladder', run: () => check({ cluster: input.cluster }) }],
};

export async function climbLadder(input: LadderInput, carry?: ContinueAsNewState): Promise<RecoveryResult> {
  return runRecovery(ladder, input, carry);
}
