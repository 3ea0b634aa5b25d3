import { expect, test } from 'vitest';
import type { Pod } from '../../../../../activities/kubernetes/api/objects.ts';
import { describePodState } from '../../../../../activities/kubernetes/api/objects.ts';

const waiting = (reason: string) => [{ state: {} }, { state: { waiting: { reason } } }];
const pod = (status?: Pod['status'], metadata = {}) => ({ metadata: { name: 'db-0', ...metadata }, status }) as Pod;

test.each([
  ['CrashLoopBackOff', pod({ phase: 'Running', containerStatuses: waiting('CrashLoopBackOff') })],
  ['OOMKilled', pod({ phase: 'Running', containerStatuses: [{ state: { terminated: { reason: 'OOMKilled' } } }] })],
  ['ContainerCreating', pod({ phase: 'Pending', containerStatuses: waiting('ContainerCreating') })],
  [
    'Init:ImagePullBackOff',
    pod({ initContainerStatuses: waiting('ImagePullBackOff'), containerStatuses: waiting('PodInitializing') }),
  ],
  ['Terminating', pod({ phase: 'Running' }, { deletionTimestamp: '2026-01-01T00:00:00Z' })],
  ['Running', pod({ phase: 'Running', containerStatuses: [{ state: {} }] })],
  ['Unknown', pod()],
])('names the state %s', (state, given) => {
  expect(describePodState(given)).toBe(state);
});
