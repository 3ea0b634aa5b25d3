import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from '@temporalio/worker';
import { getS3Options } from '../activities/aws/s3/bucket-access.ts';
import { awsS3Regions } from '../activities/aws/s3/client.ts';
import { createHostActivities } from '../activities/etcd/agent/activities.ts';
import { findMissingRestoreFlags } from '../activities/etcd/agent/data/facts.ts';
import { isHeld, maxHoldMs } from '../activities/etcd/agent/host/restore-hold.ts';
import { type AgentSettings, childEnvironment, getAgentBuckets, loadAgentSettings } from '../config/agent.ts';
import { readKeyFile } from '../config/keys/key-file.ts';
import { loadSettings, type Settings } from '../config/settings.ts';
import { formatWarning, redirectWarnings } from '../config/warnings.ts';
import { minHeartbeatIntervalMs, resolveHeartbeat } from '../contracts/heartbeat.ts';
import { createDataConverter } from '../temporal/data-converter.ts';
import { type EtcdutlState, formatAgentIdentity } from './agent-identity.ts';
import { connect } from './connect.ts';
import { attemptFenceInterceptor, followsTimeoutInterceptor } from './interceptors/attempt-fence.ts';
import { authenticityInterceptor } from './interceptors/authenticity.ts';
import { failureInterceptor } from './interceptors/failure.ts';
import { heartbeatInterceptor } from './interceptors/heartbeat.ts';
import { createLogger, type Logger } from './logger.ts';
import type { WorkerOverrides } from './main.ts';
import { installRuntime } from './runtime.ts';
import { openTraces } from './traces/open.ts';

export function hostTaskQueue(cluster: string, host: string): string {
  return `host/${cluster}/${host}`;
}

/**
 * `rekindle agent`: runs the host activities of one control-plane host until SIGTERM or SIGINT. An agent in a pod
 * first finishes a restore in progress. `file` is `agent.yaml`. Throws ConfigError, EnvironmentError or RekindleError
 * if it cannot start.
 */
export async function runAgent(
  file: string,
  settings: Settings = loadSettings(),
  overrides: Pick<WorkerOverrides, 'interceptors'> = {},
): Promise<void> {
  const agent = loadAgentSettings(file);
  const keys = settings.codecKeyFile === null ? null : readKeyFile(settings.codecKeyFile);
  const logger = createLogger(settings.environment.logLevel);
  redirectWarnings((warning) => logger.warn(formatWarning(warning)));
  installRuntime(logger, settings.environment.metricsAddress, ['SIGINT']);
  const interrupted = new AbortController();
  const interrupt = () => interrupted.abort(new Error('interrupted before Temporal was reached'));
  process.once('SIGTERM', interrupt).once('SIGINT', interrupt);
  // Stays registered: a repeated SIGTERM must not kill the process.
  const terminated = new Promise<void>((resolve) => process.on('SIGTERM', () => resolve()));
  const { native, temporal } = await connect(settings, logger, interrupted.signal);
  await temporal.close();
  const taskQueue = hostTaskQueue(agent.cluster, agent.host);
  const traces = await openTraces(settings.environment, 'rekindle-agent');
  const etcdutl = await checkEtcdutl(agent);
  if (etcdutl !== 'ok')
    logger.warn({ etcdutl }, 'etcdutl on this host cannot restore a snapshot: install 3.5.10 or later');
  const worker = await Worker.create({
    connection: native,
    namespace: settings.inventory.temporal.namespace,
    taskQueue,
    identity: formatAgentIdentity(etcdutl),
    dataConverter: createDataConverter(settings.codecKeyFile, 'agent'),
    activities: createHostActivities({
      settings: agent,
      environment: childEnvironment(),
      stores: awsS3Regions({
        // No role is assumed: the instance role has the agent's permissions.
        ...getS3Options(settings.inventory),
        userAgent: 'rekindle-agent',
      }),
      sealing: keys,
      places: getAgentBuckets(settings.inventory, agent.cluster),
    }),
    interceptors: {
      activity: [
        heartbeatInterceptor(resolveHeartbeat(settings.inventory.temporal)),
        followsTimeoutInterceptor,
        failureInterceptor,
        attemptFenceInterceptor,
        authenticityInterceptor(keys !== null),
        ...traces.interceptors,
        ...(overrides.interceptors ?? []),
      ],
    },
    maxHeartbeatThrottleInterval: minHeartbeatIntervalMs,
    shutdownGraceTime: '60 seconds',
    maxConcurrentActivityTaskExecutions: 8,
  });
  logger.info({ taskQueue }, 'agent ready');
  try {
    const running = worker.run();
    void terminated.then(async () => {
      await waitForRestore(agent, logger);
      if (worker.getState() === 'RUNNING') worker.shutdown();
    });
    await running;
  } finally {
    await traces.close();
    await native.close();
  }
}

async function waitForRestore(agent: AgentSettings, logger: Logger): Promise<void> {
  if (!isHeld(agent, Date.now())) return;
  logger.warn(
    { maxSeconds: maxHoldMs / 1000 },
    'SIGTERM during an etcd restore: the agent keeps running until the restore ends',
  );
  const deadline = Date.now() + maxHoldMs;
  while (Date.now() < deadline && isHeld(agent, Date.now())) await sleep(500, undefined, { ref: false });
}

function checkEtcdutl(settings: AgentSettings): Promise<EtcdutlState> {
  return findMissingRestoreFlags({ settings, environment: childEnvironment() }).then(
    (missing) => (missing.length === 0 ? 'ok' : 'too-old'),
    () => 'missing',
  );
}
