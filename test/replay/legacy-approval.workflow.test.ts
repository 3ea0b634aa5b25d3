/** Runs of release 0.1.0 (commit 8235c086), continued by workflows in which every sentence is different. */

import { beforeAll, describe, expect, it } from 'vitest';
import type { LostRun, SaveCheckpointInput } from '../../activities/storage/checkpoints/contract.ts';
import type { Report } from '../../contracts/recovery/report.ts';
import { hashJson } from '../../lib/canonical-json.ts';
import {
  bundleWithProbe,
  editResults,
  findReport,
  type ProbedRun,
  type ProbeResult,
  replayProbed,
  rewordBundle,
} from './probed-replay.ts';
import { getReleaseRun, listRecordedSlugs, listScheduledActivities, readReleaseRuns } from './release-histories.ts';

const recorded = readReleaseRuns('8235c086');
const slugs = listRecordedSlugs(recorded);

const getRun = (name: string) => getReleaseRun(recorded, name);

/** Edits what the assessment after the approval finds. */
function editAfterApproval(name: string, edit: (json: string) => string): ProbedRun {
  const run = getRun(name);
  return { ...editResults(run, edit, run.states?.['awaiting-approval']), upgradeAt: 'approval' };
}

/** The approval timer starts, and no scope is acquired, after event `from`. */
function asksAgain(
  { events }: ProbeResult,
  from = events.findIndex(({ kind }) => kind === 'approval-accepted'),
): boolean {
  const later = events.slice(from + 1);
  const executes = later.some((event) => event.kind === 'activity' && event.activityType === 'acquireScopes');
  return from >= 0 && !executes && later.some((event) => event.kind === 'timer' && event.durationMs >= 60_000);
}

const waiting = [...slugs.map((slug) => `${slug}-approved`), 'cluster-recovery-each-layer'];
/** In release 0.1.0 the hash of the other scenarios covered the run id, so it never matched that of a dry run. */
const startedWithHash = [
  'volume-rebind-continued',
  'etcd-backup-continued',
  'etcd-restore-continued',
  'node-replacement-continued',
  'cluster-backup-continued',
  'config-backup-continued',
  'consistency-check-continued',
  'cluster-recovery-approved-child-1',
  'cluster-recovery-each-layer-child-1',
];
const anotherSnapshot = (json: string) => json.replaceAll(/snap-0/g, 'snap-1');
const changedWhileWaiting: Readonly<Record<string, (json: string) => string>> = {
  'volume-rebind-approved': anotherSnapshot,
  'cluster-recovery-approved': anotherSnapshot,
  'config-backup-approved': (json) => json.replace(/"content":"./, '"content":"x'),
  'etcd-restore-approved': (json) => json.replaceAll(/"sha256":"./g, '"sha256":"x'),
  'namespace-restore-approved': (json) => json.replace(/"content":"./, '"content":"x'),
};
const withNewDigest = ['namespace-restore-approved', 'cross-cluster-restore-approved', 'recovery-drill-approved'];
const addDigest = (json: string) => json.replace('"samples":', `"actionsSha256":"${'a'.repeat(64)}","samples":`);

const checkpointed = [
  'volume-rebind',
  'etcd-restore',
  'node-replacement',
  'namespace-restore',
  'cross-cluster-restore',
];
const checkpointId = '0123456789ab';

/** A dry run that finds the first checkpoint of the approved run. */
function findCheckpointOf(slug: string): ProbedRun {
  const saved = listScheduledActivities(getRun(`${slug}-approved`)).find(
    (one) => one.activityType === 'saveCheckpoint',
  );
  const { basis = '', position, recoveryId, workflowId } = (saved?.input ?? {}) as SaveCheckpointInput;
  const savedAt = '2026-01-01T00:00:00Z';
  const lost: LostRun = {
    kind: 'lost',
    checkpointId,
    recoveryId,
    workflowId,
    savedAt,
    basis,
    position: position ?? '',
  };
  const edit = (json: string) => json.replace(/"value":null}$/, () => `"value":${JSON.stringify(lost)}}`);
  return { ...editResults(getRun(`${slug}-dry-run`), edit), upgradeAt: 'start' };
}

const cases = new Map<string, ProbedRun>([
  ...waiting.map((name) => [name, { ...getRun(name), upgradeAt: 'approval' }] as const),
  ...startedWithHash.map((name) => [name, { ...getRun(name), upgradeAt: 'start' }] as const),
  ...slugs.map((slug) => [`${slug}-drifted`, { ...getRun(`${slug}-drifted`), upgradeAt: 'approval' }] as const),
  ...Object.entries(changedWhileWaiting).map(
    ([name, edit]) => [`changed ${name}`, editAfterApproval(name, edit)] as const,
  ),
  ...withNewDigest.map((name) => [`digest ${name}`, editAfterApproval(name, addDigest)] as const),
  ...checkpointed.map((slug) => [`lost ${slug}`, findCheckpointOf(slug)] as const),
  ['stale dry run', { ...editResults(getRun('volume-rebind-continued'), anotherSnapshot), upgradeAt: 'start' }],
  ['dry run of all layers', { ...getRun('cluster-recovery-continued'), upgradeAt: 'start' }],
]);

let results: ReadonlyMap<string, ProbeResult | undefined>;
const getResult = (name: string) => results.get(name) ?? expect.unreachable(`${name} was not replayed`);

beforeAll(async () => {
  const replayed = await replayProbed(rewordBundle(await bundleWithProbe()), [...cases.values()]);
  results = new Map([...cases.keys()].map((name, index) => [name, replayed[index]]));
}, 600_000);

describe.each(waiting)('%s, waiting for approval during the upgrade,', (name) => {
  const { hash, summary } = getRun(name).plan ?? expect.unreachable(`${name} has no plan`);

  it('accepts the hash that the approver was given, and runs to its end without asking again', () => {
    const { error, events, plan } = getResult(name);
    expect(error).toBeUndefined();
    expect(events).toContainEqual({ kind: 'approval-accepted', planHash: hash });
    expect(plan?.summary).toMatch(/[A-Z]{3}/);
    expect(plan?.summary).not.toBe(summary);
  });

  it('reaches the result and the check outcomes that the old release reached', () => {
    const listOutcomes = (report: Report | undefined) => [
      report?.result?.status,
      ...(report?.evidence ?? []).map(({ claim, outcome }) => `${claim}: ${outcome}`),
    ];
    const expected = listOutcomes(findReport(listScheduledActivities(getRun(name))));
    expect(expected).toContain('recovered');
    expect(listOutcomes(getResult(name).report)).toEqual(expected);
  });

  it('rejects a wrong hash', () => {
    expect(getResult(name).events).toContainEqual({
      kind: 'wrong-hash-rejected',
      message: expect.stringContaining(hash),
    });
  });
});

it.each(slugs)('%s, started with the hash of another plan, still waits for its approver', (slug) => {
  const { error, plan } = getResult(`${slug}-drifted`);
  expect(error).toBeUndefined();
  expect(plan?.hash).toBe(getRun(`${slug}-drifted`).plan?.hash);
});

it.each(Object.keys(changedWhileWaiting))('%s asks again if the plan changed while it waited', (name) => {
  expect(asksAgain(getResult(`changed ${name}`))).toBe(true);
});

it.each(withNewDigest)('%s does not ask again only because the survey now returns a digest', (name) => {
  expect(getResult(`digest ${name}`).error).toBeUndefined();
});

it.each(startedWithHash)('%s, started after the upgrade with a hash from before it, runs without asking', (name) => {
  expect(getResult(name).error).toBeUndefined();
});

it('a hash from before the upgrade does not cover another snapshot', () => {
  expect(asksAgain(getResult('stale dry run'), 0)).toBe(true);
});

it('cluster-recovery asks an operator if it is started with a hash from before the upgrade', () => {
  expect(asksAgain(getResult('dry run of all layers'), 0)).toBe(true);
});

it.each(checkpointed)('%s offers to take over a checkpoint from before the upgrade, under the same hash', (slug) => {
  const planned = getRun(`${slug}-approved`).plan?.hash;
  expect(getResult(`lost ${slug}`).plan?.hash).toBe(hashJson({ plan: planned, checkpoint: checkpointId }));
});
