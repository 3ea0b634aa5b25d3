import { describe, expect, it } from 'vitest';
import type { Plan } from '../../../../../contracts/recovery/plan.ts';
import type { StepProgress } from '../../../../../contracts/recovery/progress.ts';
import { renderDetails } from '../../../../../workflows/engine/render/details.ts';
import { progressOf } from '../../../client/progress-of.ts';

const plan: Plan = {
  hash: 'abc',
  summary: 'etcd goes back',
  recoveryPoint: { seconds: 90, basis: 'the snapshot of noon', losses: ['1 Deployment is gone afterwards'] },
  preconditions: [
    { name: 'room on host-one', blocking: true, met: true, detail: '9 GiB' },
    { name: 'the disks are fast enough', blocking: false, met: false, detail: 'slow on host-two' },
  ],
  approvalBecause: 'data is there',
  warnings: ['clients must be restarted'],
  recoveryTimeSeconds: 60,
  steps: [],
};

it('who approves in the UI of Temporal sees the hash, the losses, the warnings, and what is not met', () => {
  const lines = renderDetails(progressOf({ plan, standstill: 'awaiting-approval' })).split('\n');
  expect(lines).toContain('Plan `abc`');
  expect(lines).toContain('What will be done: etcd goes back');
  expect(lines).toContain('- 1 Deployment is gone afterwards');
  expect(lines).toContain('Approval required: data is there');
  expect(lines).toContain('- ⚠ clients must be restarted');
  expect(lines).toContain('- ⚠ Not met: the disks are fast enough: slow on host-two');
  expect(lines.join()).not.toContain('room on host-one');
  const message = lines.find((line) => line.startsWith('`{')) ?? '';
  const { recoveryId, workflowId } = progressOf({});
  const approval = { actor: 'YOUR_NAME', planHash: 'abc', decision: 'approve', recoveryId };
  expect(JSON.parse(message.replaceAll('`', ''))).toEqual({
    ...approval,
    singleUse: expect.objectContaining({ message: 'approve' }),
  });
  expect(lines).toContain(`\`rekindle approve ${workflowId} --plan abc\``);
});

describe('of many steps the page shows those around the current one', () => {
  const steps = (done: number): readonly StepProgress[] =>
    Array.from({ length: 400 }, (_, index) => ({
      ...{ id: `launch-${index + 1}`, title: `Wave ${index + 1}`, target: 'workers', startedAt: null, endedAt: null },
      ...{ state: index < done ? 'done' : index === done ? 'running' : 'pending', detail: '' },
    }));

  it.each([
    ['at the beginning', 0, 'Steps 1 to 40 of 400', 'Wave 1'],
    ['in the middle', 200, 'Steps 191 to 230 of 400', 'Wave 201'],
    ['near the end', 399, 'Steps 361 to 400 of 400', 'Wave 400'],
    ['after the last', 400, 'Steps 361 to 400 of 400', 'Wave 400'],
  ])('%s', (_when, done, told, current) => {
    const lines = renderDetails(progressOf({ steps: steps(done) })).split('\n');
    expect(lines.filter((line) => line.includes('| Wave '))).toHaveLength(40);
    expect(lines.filter((line) => line.includes(`| ${current} |`))).toHaveLength(1);
    expect(lines.some((line) => line.startsWith(told))).toBe(true);
  });
});
