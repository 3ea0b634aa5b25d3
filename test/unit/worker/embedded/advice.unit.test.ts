import { hostname } from 'node:os';
import {
  WorkflowExecutionAlreadyStartedError,
  WorkflowFailedError,
  WorkflowNotFoundError,
  WorkflowUpdateFailedError,
  WorkflowUpdateRPCTimeoutOrCancelledError,
} from '@temporalio/client';
import { expect, it } from 'vitest';
import type { NotificationRequest } from '../../../../activities/notifications/contract.ts';
import { describeNextStep, withRunCommands } from '../../../../client/cli/outcome.ts';
import { translateClientError } from '../../../../client/recoveries/translate.ts';
import type { Notice } from '../../../../contracts/notifications/contract.ts';
import { formatStartCommand } from '../../../../contracts/recovery/advice.ts';
import type { Plan } from '../../../../contracts/recovery/plan.ts';
import { withLocalAdvice } from '../../../../worker/embedded/main.ts';
import { createAdvisedRejection } from '../../../../workflows/engine/failure.ts';
import { approvalNotice, operatorNotice } from '../../../../workflows/engine/notifications/announcements.ts';
import { serviceCommand } from '../../../worlds/service-command.ts';
import { readRepositoryFile, repositoryPaths } from '../../architecture/source-file.ts';

const workflowId = 'volume-rebind/prod/a/b';
const place = { address: '127.0.0.1:1', namespace: 'default', taskQueue: 'rekindle' };
const translate = (error) => translateClientError(error, { doing: 'read it', workflowId, place });
const ended = createAdvisedRejection({ reason: 'it has ended', serviceAdvice: '`rekindle report` shows its result' });

it.each([
  [new WorkflowUpdateFailedError('update', ended), 'rejected: it has ended.'],
  [new WorkflowExecutionAlreadyStartedError('running', workflowId, 'volumeRebind'), 'nothing was started.'],
  [new WorkflowUpdateFailedError('update', new Error('it is not paused')), 'it is not paused'],
  [new WorkflowFailedError('failed', new Error('disk 1.5 is full'), 'NON_RETRYABLE_FAILURE'), 'disk 1.5 is full'],
  [new WorkflowNotFoundError('gone', workflowId, undefined), workflowId],
])('`run` keeps the cause of %s, and drops the commands that cannot reach its Temporal', (error, cause) => {
  const { message, withoutService } = translate(error);
  expect(message).toMatch(serviceCommand);
  expect(withoutService).not.toMatch(serviceCommand);
  expect(withoutService).toContain(cause);
});

it('`run` advises itself where a result advises `start`', () => {
  const next = `Run ${formatStartCommand({ scenario: 'volume-rebind', input: { cluster: 'prod', pvc: 'data' } })}`;
  expect(withRunCommands({ next })).toEqual({
    next: `Run rekindle run volume-rebind --cluster prod --input '{"pvc":"data"}'`,
  });
});

it('keeps commands that work without a Temporal service', () => {
  const error = translate(new WorkflowUpdateRPCTimeoutOrCancelledError('late')).append('It may still arrive.');
  expect(error.message).toContain('returns. Start one: rekindle worker. If one');
  expect(error.withoutService).toMatch(
    /returns\. If one is running.*`rekindle doctor` for details\. It may still arrive\.$/,
  );
});

it.each([
  ['awaiting-approval', {}, /^run the same command in a terminal to approve/],
  ['awaiting-approval', { fourEyes: true }, /second operator .* --actor/],
  ['awaiting-approval', { fourEyes: true, requireProof: true }, /cannot approve .*approval\.requireProof/],
  ['needs-operator', { requireProof: true }, /in a terminal to retry, skip or abort/],
  ['paused', {}, /in a terminal to resume/],
] as const)('the next step for %s under the policy %j', (standstill, policy, expected) => {
  expect(describeNextStep(standstill, { fourEyes: false, requireProof: false, ...policy })).toMatch(expected);
});

const plan = {
  hash: 'abc',
  summary: 'Rebind',
  steps: [],
  preconditions: [],
  warnings: [],
  recoveryPoint: { basis: 'none' },
};
const request = { stepId: 'a', title: 'A', code: 'forbidden', message: 'denied', next: 'Grant it.', since: 0 };

it.each([
  approvalNotice(workflowId, plan as unknown as Plan, 60),
  operatorNotice(workflowId, { ...request, allowed: ['retry'] }),
])('the $kind notification of `run` names the machine', async (notice) => {
  const sent: NotificationRequest[] = [];
  const activities = withLocalAdvice({ sendNotification: (one: NotificationRequest) => sent.push(one) });
  await activities.sendNotification({ channel: 'chat', emails: [], notice: notice as Notice });
  const text = sent.flatMap((one) => one.notice.lines).join('\n');
  expect(text).toContain(`\`rekindle run\` on ${hostname()}`);
  expect(text).not.toMatch(serviceCommand);
});

it('results, refusals and error codes name no command that needs a Temporal service', () => {
  const exempt = [
    /database-checks\/full-scan\.ts$/, // `run` starts no scan, and prints its command
    /by-hand/, // the runbook
    /^workflows\/services\/readiness(-alerts)?\//, // `run` does not start these
    /cluster-backup\/follow-up\//, // only a Temporal Schedule starts it
    /^workflows\/engine\/render\/details\.ts$/, // the Temporal UI
    /\/(open-runs|run-children)\.ts$/, // `run` has no other open runs
    /^workflows\/engine\/(notifications|steering)\//, // tested above
  ];
  const files = repositoryPaths().filter(
    (path) => /^(activities|errors|workflows)\/.*\.ts$/.test(path) && !exempt.some((pattern) => pattern.test(path)),
  );
  const withoutComments = (path: string) => readRepositoryFile(path).replaceAll(/\/\*[\s\S]*?\*\/|^\s*\/\/.*/gm, '');
  expect(files.length).toBeGreaterThan(100);
  expect(files.filter((path) => serviceCommand.test(withoutComments(path)))).toEqual([]);
});
