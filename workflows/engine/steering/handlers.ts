import type { UpdateDefinition } from '@temporalio/common';
import { setHandler, workflowInfo } from '@temporalio/workflow';
import type { Delivered } from '../../../contracts/notifications/contract.ts';
import { deliveredSignal } from '../../../contracts/notifications/messages.ts';
import {
  type Acted,
  approveUpdate,
  cancelUpdate,
  decideUpdate,
  holdSignal,
  noteSignal,
  pauseUpdate,
  progressQuery,
  reassessSignal,
  reportMarkdownQuery,
  reportQuery,
  resumeUpdate,
} from '../../../contracts/recovery/messages.ts';
import type { Progress } from '../../../contracts/recovery/progress.ts';
import { answerSignal, questionSignal } from '../../../contracts/recovery/questions.ts';
import type { Report } from '../../../contracts/recovery/report.ts';
import { createAdvisedRejection } from '../failure.ts';
import { renderReport } from '../render/report.ts';
import type { Answers, ReplayGuard } from './answers.ts';
import type { ActorAuthenticator } from './authenticate-actor.ts';
import { type Gate, validateActor } from './gate.ts';

export interface HandlerTarget {
  readonly gate: Gate;
  readonly answers: Answers;
  readonly messages: ReplayGuard;
  readonly acting: Pick<ActorAuthenticator, 'by'>;
  progress(): Progress;
  report(): Report;
  over(): boolean;
  cancel(acted: Acted): void;
  hear(line: unknown): void;
  reassess(why: unknown): void;
  readonly announcements: { delivered(answer: Delivered): void };
}

/** Registers every handler. Call it before the workflow's first await. Each Update returns a message for the sender. */
export function registerHandlers(recovery: HandlerTarget): void {
  const { gate, answers, messages, acting } = recovery;
  const stillOpen = (acted: Acted) => {
    validateActor(acted);
    if (recovery.over())
      throw createAdvisedRejection({
        reason: 'the recovery has ended',
        serviceAdvice: '`rekindle report` shows its result',
      });
  };
  const ofThisRecovery = (given: string | undefined) => {
    const { recoveryId } = recovery.progress();
    if ((given ?? recoveryId) !== recoveryId) throw new Error('recoveryId: this message is for another recovery');
  };
  const answer = <Message extends Acted>(
    update: UpdateDefinition<string, [Message]>,
    check: (message: Message) => void,
    act: (message: Message) => string | Promise<string>,
  ) =>
    setHandler(
      update,
      (message) => {
        messages.take(message);
        return act(message);
      },
      {
        validator: (message) => {
          check(message);
          const objection = messages.objection(update.name, message);
          if (objection !== null) throw new Error(objection);
        },
      },
    );

  setHandler(progressQuery, () => recovery.progress());
  setHandler(reportQuery, () => recovery.report());
  setHandler(reportMarkdownQuery, () => renderReport(recovery.report()));
  answer(
    approveUpdate,
    (approval) => {
      ofThisRecovery(approval.recoveryId);
      answers.checkApproval(approval);
    },
    (approval) => answers.approve(approval),
  );
  answer(
    decideUpdate,
    (decision) => {
      ofThisRecovery(decision.recoveryId);
      answers.checkDecision(decision);
    },
    (decision) => answers.decide(decision),
  );
  setHandler(questionSignal, (said) => answers.hear(said));
  setHandler(answerSignal, (given) => answers.take(given));
  answer(pauseUpdate, stillOpen, (acted) => {
    if (!gate.paused) acting.by('pause', acted, () => gate.pause(acted.actor));
    return 'paused: the running step finishes, and the next one waits';
  });
  answer(resumeUpdate, stillOpen, (acted) => {
    if (gate.paused) acting.by('resume', acted, () => gate.resume(acted.actor));
    return 'resumed';
  });
  answer(cancelUpdate, stillOpen, (acted) => {
    acting.by('cancel', acted, () => recovery.cancel(acted));
    return 'cancelling: changes are being rolled back where possible';
  });
  setHandler(holdSignal, (held) => {
    // An error would end the recovery.
    if (messages.objection(holdSignal.name, held) !== null) return;
    messages.take(held);
    if (held.by !== null && !gate.paused) gate.pause(held.by);
    if (held.by === null && gate.paused) gate.resume(workflowInfo().parent?.workflowId ?? 'the parent recovery');
  });
  setHandler(deliveredSignal, (answer) => recovery.announcements.delivered(answer));
  setHandler(noteSignal, (line) => recovery.hear(line));
  setHandler(reassessSignal, (why) => recovery.reassess(why));
}
