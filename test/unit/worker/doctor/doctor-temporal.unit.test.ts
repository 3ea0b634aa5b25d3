import { expect, it } from 'vitest';
import { checkWorkers } from '../../../../worker/doctor/check-temporal.ts';

const of = (buildId: string) => ({
  deploymentOptions: { deploymentName: 'rekindle', buildId, workerVersioningMode: 2 },
});
const plain = {};
const current = (buildId: string) => ({
  versioningInfo: { currentDeploymentVersion: { deploymentName: 'rekindle', buildId } },
});

it.each([
  ['there is no worker', { pollers: [] }, 'no worker is polling the task queue q'],
  ['workers have a version, and none is current', { pollers: [of('2')] }, 'none of the current version (not set)'],
  ['the workers of the current version are gone', { pollers: [of('2')], ...current('1') }, '(rekindle 1)'],
  ['a version is current, and the workers have none', { pollers: [plain], ...current('1') }, '(rekindle 1)'],
])('new recoveries would wait where %s', (_when, polled, found) => {
  expect(checkWorkers('q', polled)).toMatchObject({ state: 'fail', found: expect.stringContaining(found) });
});

it.each([
  ['workers without a version, and no version is current', { pollers: [plain] }],
  ['a worker of the current version beside an old one', { pollers: [of('1'), of('2')], ...current('2') }],
])('they begin with %s', (_what, polled) => {
  expect(checkWorkers('q', polled)).toMatchObject({ state: 'ok' });
});
