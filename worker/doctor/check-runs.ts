import type { Client, WorkflowExecutionInfo } from '@temporalio/client';
import type { S3Regions } from '../../activities/aws/s3/port.ts';
import { knowsRun } from '../../activities/coordination/client.ts';
import { CheckpointFolder } from '../../activities/storage/checkpoints/activities.ts';
import type { FoundCheckpoint } from '../../activities/storage/checkpoints/contract.ts';
import { readKeyFile } from '../../config/keys/key-file.ts';
import type { Settings } from '../../config/settings.ts';
import { adviceFor, type Unreadable } from '../../contracts/recovery/unreadable.ts';
import { queuesOf } from '../../contracts/task-queues.ts';
import { entryOf } from '../../errors/codes.ts';
import { formatList, formatTime } from '../../lib/text.ts';
import { connectClient } from '../../temporal/client.ts';
import { createTolerantClient, findUndecodable, listWorkflows } from '../../temporal/codec/tolerant-client.ts';
import { RunChecker } from '../../temporal/run-checker.ts';
import type { Basis } from '../../workflows/engine/checkpoints/checkpoints.ts';
import { type Finding, fail, ok, runCheck, warn } from './finding.ts';

const check = 'runs';
/** Within the time limit of a check. */
const replayBudgetMs = 8_000;
const maxRunning = 2_000;
const maxEnded = 200;
/** Workflow ids in one finding. */
const maxNamed = 10;

/** Names the workflows on Rekindle's task queues, leases and notifications included, that cannot be decrypted or do not replay. */
export function checkRuns(settings: Settings): Promise<readonly Finding[]> {
  const { temporal, clusters } = settings.inventory;
  const queues = queuesOf(temporal, Object.keys(clusters)).map((name) => JSON.stringify(name));
  const ours = `TaskQueue IN (${queues.join(', ')})`;
  return runCheck(check, 'This check needs permission to list and query workflows in Temporal.', async (signal) => {
    // The check of Temporal itself reports a server or namespace that cannot be used.
    const connected = await connectClient(settings, 5_000).catch(() => null);
    if (connected === null) return [];
    const { client, close } = connected;
    signal.addEventListener('abort', close, { once: true });
    try {
      const usable = await client.workflowService
        .describeNamespace({ namespace: temporal.namespace })
        .catch(() => null);
      if (usable === null) return [];
      const [running, ended] = await Promise.all([
        listWorkflows(client, `${ours} AND ExecutionStatus = "Running"`, maxRunning),
        listWorkflows(client, `${ours} AND ExecutionStatus != "Running"`, maxEnded),
      ]);
      return [...(await checkRunning(client, running)), ...checkEnded(ended)];
    } finally {
      await close();
    }
  });
}

async function checkRunning(client: Client, runs: readonly WorkflowExecutionInfo[]): Promise<Finding[]> {
  const checker = new RunChecker(client);
  await checker.refresh(runs, replayBudgetMs);
  const findings: Finding[] = [];
  const unchecked: WorkflowExecutionInfo[] = [];
  for (const run of runs) {
    const { workflowId } = run;
    const result = checker.resultOf(run.runId);
    const unreadable = findMemoProblem(run) ?? (result.state === 'unreadable' ? result.unreadable : null);
    if (unreadable !== null) {
      const found = `${workflowId} is unreadable (${unreadable.cause}): ${unreadable.detail}`;
      findings.push(fail(check, found, adviceFor(workflowId, unreadable, true)));
    } else if (result.state === 'inconclusive') unchecked.push(run);
  }
  if (unchecked.length > 0) {
    const found = `not checked, because no worker replayed them in time: ${formatIds(unchecked)}`;
    findings.push(warn(check, found, 'Make sure that a worker runs, then repeat `rekindle doctor`.'));
  }
  if (findings.length > 0) return findings;
  return [ok(check, runs.length === 0 ? 'none running' : `${runs.length} running, all replay on a worker`)];
}

function checkEnded(runs: readonly WorkflowExecutionInfo[]): Finding[] {
  const undecodable = runs.filter((run) => findMemoProblem(run) !== null);
  if (undecodable.length === 0) return [];
  const advice =
    'They block nothing. `rekindle list -o json` names the cause of each; add the missing keys to read them.';
  return [warn(check, `ended runs that cannot be decrypted: ${formatIds(undecodable)}`, advice)];
}

function findMemoProblem({ memo }: WorkflowExecutionInfo): Unreadable | null {
  return findUndecodable(Object.values(memo ?? {}));
}

function formatIds(runs: readonly WorkflowExecutionInfo[]): string {
  return formatList([...new Set(runs.map(({ workflowId }) => workflowId))], maxNamed);
}

/**
 * Finds checkpoints of recoveries that this Temporal has no record of, per cluster. Without Temporal, only unreadable
 * checkpoints are reported.
 */
export function checkLostRuns(
  settings: Settings,
  regions: S3Regions,
  hasTemporal = true,
): Promise<readonly Finding[]>[] {
  const { codecKeyFile, inventory, environment } = settings;
  if (codecKeyFile === null) return [];
  return Object.entries(inventory.clusters).map(([cluster, { region, buckets }]) => {
    const check = `cluster ${cluster}: lost runs`;
    const mend = `This check needs Temporal, and permission to list and read checkpoints/${cluster}/ in ${buckets.artefacts} (deploy/iam).`;
    return runCheck(check, mend, async (signal) => {
      const temporal = hasTemporal ? await connectClient(settings, 5_000) : null;
      try {
        const folder = new CheckpointFolder(
          {
            regions,
            keys: () => readKeyFile(codecKeyFile),
            installation: environment.installation,
            knownToTemporal: async (run) => temporal === null || knowsRun(createTolerantClient(temporal.client), run),
            pace: { now: Date.now, signal: () => signal },
          },
          { region, bucket: buckets.artefacts, cluster },
        );
        const found = await folder.lostRuns();
        return found.length === 0 && hasTemporal ? [ok(check, 'none')] : found.map((one) => findingOf(check, one));
      } finally {
        await temporal?.close();
      }
    });
  });
}

function findingOf(check: string, found: FoundCheckpoint): Finding {
  if (found.kind === 'unreadable') {
    return fail(
      check,
      found.reason,
      found.code === undefined ? 'See docs/temporal-loss.md.' : entryOf(found.code).next,
    );
  }
  const { input }: Basis = JSON.parse(found.basis);
  const {
    requestedBy: _by,
    requestProof: _proof,
    requesterAccount: _account,
    planHash: _hash,
    dryRun: _dry,
    ...again
  } = input;
  return fail(
    check,
    `${found.workflowId} was running at ${formatTime(found.savedAt)}, and this Temporal has no record of it`,
    `To resume from its checkpoint (docs/temporal-loss.md), start it again with the input ${JSON.stringify(again)}`,
  );
}
