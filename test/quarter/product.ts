/** Starts Rekindle as a worker and `schedules apply` do, on the simulated systems. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { listDesiredSchedules } from '../../client/schedules/desired-schedules.ts';
import { readEnvironment } from '../../config/environment/environment.ts';
import { loadSettings } from '../../config/settings.ts';
import { withDirectActivities } from '../../worker/direct/activities.ts';
import { createAllActivities } from '../../worker/wiring.ts';
import { workflowIndex } from '../../worker/workflow-index.ts';
import { workerAccount } from './aws/sdk.ts';
import type { Cluster } from './cluster/cluster.ts';
import { simulateTestCopies } from './cluster/test-copies.ts';
import { thinFollowUps } from './follow-ups.ts';
import { buildInventory, getHeartbeatVariable } from './profiles.ts';
import { runSchedule } from './temporal/schedules.ts';
import { encode, TemporalService } from './temporal/service.ts';

export async function startProduct(
  clusters: readonly Cluster[],
  isThinned: boolean,
  reportError: (message: string) => void,
) {
  const folder = mkdtempSync(join(tmpdir(), 'rekindle-quarter-'));
  process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
  const settings = configure(clusters, folder);
  const temporal = new TemporalService(await loadWorkflows(), reportError);
  const ports = new Map(clusters.map(({ name, api }) => [name, api.connectWorker(name)]));
  const connectClusters = () => ({ cluster: (name) => ports.get(name), bulk: (name) => ports.get(name) });
  const activities = createAllActivities(settings, temporal as never, { connectClusters } as never);
  temporal.activities = withDirectActivities({ ...activities, ...simulateTestCopies(clusters[0].cloud) });
  for (const cluster of clusters) {
    const error = await applySchedules(temporal, cluster);
    if (error !== undefined) throw error;
  }
  for (const schedule of listDesiredSchedules(settings.inventory)) {
    const cluster = clusters.find(({ name }) => name === schedule.cluster);
    const [{ policy }] = schedule.options.action.args as [{ policy?: string }];
    void runSchedule(temporal, schedule, isThinned && policy ? thinFollowUps(cluster, policy) : () => true);
  }
  return temporal;
}

/** Those of the worker's bundle, by type. */
async function loadWorkflows(): Promise<Record<string, unknown>> {
  const workflows = {};
  for (const [, folder] of workflowIndex('').matchAll(/"(.+)\/workflow\.ts"/g))
    Object.assign(workflows, await import(`../../workflows/${folder}/workflow.ts`));
  return workflows;
}

function configure(clusters: readonly Cluster[], folder: string) {
  const path = join(folder, 'rekindle.yaml');
  const profiles = clusters.map(({ profile }) => profile);
  writeFileSync(path, JSON.stringify(buildInventory(profiles, workerAccount)));
  process.env.QUARTER_SECRET = 'a secret of the simulated receivers';
  for (const { name } of clusters) process.env[getHeartbeatVariable(name)] = `https://heartbeat.invalid/${name}`;
  return loadSettings(readEnvironment({ REKINDLE_CONFIG: path }));
}

/** Creates the Velero Schedules. Returns the error, if it fails. */
export async function applySchedules(
  temporal: TemporalService,
  { name, profile }: Cluster,
): Promise<Error | undefined> {
  const input = { cluster: name, policies: Object.keys(profile.policies), apply: true };
  const request = { workflowType: 'clusterBackupSchedules', workflowId: `apply/${name}`, arguments: encode([input]) };
  return (await temporal.start(request).closed).error;
}
