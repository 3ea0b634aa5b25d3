/** Recovers many volumes in one state machine, in waves. */

import { condition } from '@temporalio/workflow';
import type { RecoveryInput } from '../../../contracts/recovery/input.ts';
import { maxSetsPerCall } from '../../../contracts/volume-sets.ts';
import { groupBy } from '../../../lib/objects.ts';
import { type MemberState, requestBatch } from '../../engine/batch/confirm-plans.ts';
import { failureFacts } from '../../engine/failure.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { type Member, RebindBatch } from '../volume-rebind/batch.ts';
import { startOf, unlistedRank } from './children.ts';
import type { PlannedChild } from './model.ts';

/** A wave waits while more children than this are open. A worker runs 400 activities at once. */
export const maxOpenVolumes = 100;

/** The limit of that wait, because the open children may all be waiting for an operator. */
const waveDelayLimit = '2 minutes';

export interface BatchStart {
  readonly state?: MemberState | null | undefined;
  /** Receives the child's recovery ID, or null if it has not started. */
  onStart?(recoveryId: string | null): void;
}

interface Children {
  readonly context: ScenarioContext;
  getInput(planned: PlannedChild): RecoveryInput;
  /** Resolves when the child has ended. Never rejects. */
  start(planned: PlannedChild, inBatch: BatchStart): Promise<void>;
}

/** The plans of a wave are confirmed when it is due, so they are recent. Resolves when all children have ended. */
export async function runBatch(ordered: readonly PlannedChild[], children: Children): Promise<void> {
  const { context } = children;
  const batch = new RebindBatch(ordered[0]?.part.input.cluster ?? '', context);
  const running: Promise<void>[] = [];
  let openCount = 0;

  /** Null if the child runs all its steps itself. */
  const startMember = (planned: PlannedChild, state: BatchStart['state']): Promise<Member | null> =>
    new Promise((resolve) => {
      const { workflowId } = startOf(planned.part);
      let member: Member | null = null;
      const onStart = (recoveryId: string | null): void => {
        if (state && recoveryId) member = batch.add({ workflowId, recoveryId }, state);
        resolve(member);
      };
      const onEnd = (): void => {
        openCount -= 1;
        if (member !== null) batch.remove(member);
      };
      openCount += 1;
      running.push(children.start(planned, { state, onStart }).then(onEnd));
    });
  // The members continue in their own workflows.
  const noteFailure = (error: unknown): void => context.report(`The batch failed: ${failureFacts(error).message}`);

  try {
    for (const wave of splitIntoWaves(ordered)) {
      if (openCount > maxOpenVolumes) await condition(() => openCount <= maxOpenVolumes, waveDelayLimit);
      await condition(() => !context.paused());
      const requests = wave.map((planned) => ({
        workflowId: startOf(planned.part).workflowId,
        input: { ...children.getInput(planned), ...context.requester?.() },
      }));
      const states = await requestBatch({ slug: 'volume-rebind', members: requests }, context);
      const members = await Promise.all(wave.map((planned, index) => startMember(planned, states[index])));
      running.push(batch.run(members.filter((member) => member !== null)).catch(noteFailure));
    }
  } finally {
    await Promise.all(running);
  }
}

/** The PVCs of critical namespaces share no wave with the others, which would delay each of their transitions. Pure. */
export function splitIntoWaves(ordered: readonly PlannedChild[]): PlannedChild[][] {
  return [...groupBy(ordered, ({ part }) => part.rank === unlistedRank).values()].flatMap((group) =>
    Array.from({ length: Math.ceil(group.length / maxSetsPerCall) }, (_, index) =>
      group.slice(index * maxSetsPerCall, (index + 1) * maxSetsPerCall),
    ),
  );
}
