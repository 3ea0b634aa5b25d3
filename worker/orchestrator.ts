import type {
  ActivityInterceptorsFactory,
  WorkerDeploymentOptions,
  WorkerOptions,
  WorkflowBundleOption,
} from '@temporalio/worker';
import type { WorkerDeployment } from '../config/environment/environment.ts';
import type { Inventory } from '../config/schema.ts';
import type { Settings } from '../config/settings.ts';
import { minHeartbeatIntervalMs, resolveHeartbeat } from '../contracts/heartbeat.ts';
import { queuesOf } from '../contracts/task-queues.ts';
import { RekindleError } from '../errors/rekindle-error.ts';
import type { TemporalClient } from '../temporal/client.ts';
import { createDataConverter } from '../temporal/data-converter.ts';
import { ensureSearchAttributes } from '../temporal/ensure-search-attributes.ts';
import { connect } from './connect.ts';
import { withDirectActivities } from './direct/activities.ts';
import { attemptFenceInterceptor, followsTimeoutInterceptor } from './interceptors/attempt-fence.ts';
import { authenticityInterceptor } from './interceptors/authenticity.ts';
import { failureInterceptor } from './interceptors/failure.ts';
import { heartbeatInterceptor, heartbeatTimeoutInterceptor } from './interceptors/heartbeat.ts';
import type { Logger } from './logger.ts';
import { createEventLister, defineMigratingWorker, migrateWaitingRuns } from './migration/migrating-worker.ts';
import { openTraces } from './traces/open.ts';
import { builtWorkflows } from './workflow-bundle.ts';

export interface OrchestratorOptions {
  readonly settings: Settings;
  readonly logger: Logger;
  /** Creates the activities once Temporal is connected. See `wiring.ts`. */
  readonly activities: (settings: Settings, temporal: TemporalClient) => object;
  /** Innermost interceptors, directly around each activity and each read of a planner. */
  readonly interceptors?: readonly ActivityInterceptorsFactory[];
  /** Default: the workflows of Rekindle. */
  readonly workflowBundle?: WorkflowBundleOption;
  /** Only the task queues of these clusters. Default: all queues. */
  readonly clusters?: readonly string[];
  /** Aborts the wait for Temporal. */
  readonly signal?: AbortSignal;
}

export interface Orchestrator {
  readonly temporal: TemporalClient;
  /** Whether every task queue is polled. */
  isRunning(): boolean;
  /** Runs until shutdown completes, then closes the connections. */
  run(): Promise<void>;
  /** Starts a graceful shutdown. */
  shutdown(): void;
}

/** After SIGTERM, activities may run for the grace time. They are then cancelled, and abandoned at the force time. */
const shutdownGraceTime = '60 seconds';
const shutdownForceTime = '75 seconds';

/** The worker that runs all workflows, and all activities except those of the host agents. */
export async function createOrchestrator(options: OrchestratorOptions): Promise<Orchestrator> {
  const { settings, logger } = options;
  const { namespace, address } = settings.inventory.temporal;
  const taskQueues = polledQueues(settings.inventory.temporal, options.clusters);
  const { deployment } = settings.environment;
  const heartbeat = resolveHeartbeat(settings.inventory.temporal);
  const dataConverter = createDataConverter(settings.codecKeyFile, 'worker');
  const { native, temporal } = await connect(settings, logger, options.signal);
  const added = await ensureSearchAttributes(temporal.connection, namespace).catch(async (error: unknown) => {
    await Promise.all([temporal.close(), native.close()]);
    throw error;
  });
  if (added.length > 0) logger.info({ added }, 'search attributes added to the namespace');
  if (settings.codecKeyFile === null) logger.warn('no codec keys: Temporal stores inputs and results unencrypted');
  const traces = await openTraces(settings.environment, 'rekindle-worker');
  const innermost = [...traces.interceptors, ...(options.interceptors ?? [])];
  const ofEachQueue: Omit<WorkerOptions, 'taskQueue'> = {
    connection: native,
    namespace,
    dataConverter,
    ...(deployment !== null && { workerDeploymentOptions: toDeploymentOptions(deployment) }),
    workflowBundle: options.workflowBundle ?? { codePath: builtWorkflows },
    activities: withDirectActivities(options.activities(settings, temporal), innermost),
    interceptors: {
      activity: [
        heartbeatInterceptor(heartbeat),
        heartbeatTimeoutInterceptor(heartbeat),
        followsTimeoutInterceptor,
        failureInterceptor,
        attemptFenceInterceptor,
        authenticityInterceptor(settings.codecKeyFile !== null),
        ...innermost,
      ],
    },
    // How long a killed worker's sticky queue delays the next workflow task. On expiry, a live worker refetches the
    // whole history.
    stickyQueueScheduleToStartTimeout: Math.min(10_000, Math.max(2_000, Math.round(heartbeat.timeoutMs / 2))),
    maxHeartbeatThrottleInterval: minHeartbeatIntervalMs,
    shutdownGraceTime,
    shutdownForceTime,
    // Waits are cheap polling activities, and the loss of a zone starts hundreds at once.
    maxConcurrentActivityTaskExecutions: 400,
    maxConcurrentWorkflowTaskExecutions: 40,
    maxCachedWorkflows: 600,
  };
  const Worker = defineMigratingWorker(createEventLister(temporal.client));
  const workers = await Promise.all(taskQueues.map((taskQueue) => Worker.create({ ...ofEachQueue, taskQueue })));
  const running = () => workers.filter((worker) => worker.getState() === 'RUNNING');
  const shutdown = () => {
    for (const worker of running()) worker.shutdown();
  };
  logger.info({ address, namespace, taskQueues, ...deployment }, 'worker ready');
  return {
    temporal,
    isRunning: () => running().length === workers.length,
    run: async () => {
      // If one worker fails, all stop: a process that serves only some queues must be restarted.
      const runs = workers.map((worker) => worker.run().finally(shutdown));
      const migration = migrateWaitingRuns(temporal.client, taskQueues, logger);
      try {
        await Promise.all(runs);
      } finally {
        await Promise.allSettled([...runs, migration]);
        await traces.close();
        await temporal.close();
        await native.close();
      }
    },
    shutdown,
  };
}

/**
 * Finite workflows pin themselves to their build (`workflows/engine/pin-to-build.ts`). The others upgrade
 * automatically.
 */
function toDeploymentOptions(version: WorkerDeployment): WorkerDeploymentOptions {
  return { version, useWorkerVersioning: true, defaultVersioningBehavior: 'AUTO_UPGRADE' };
}

/** The task queues for `rekindle worker --clusters`; all of them without the option. */
export function polledQueues(temporal: Inventory['temporal'], clusters?: readonly string[]): string[] {
  const { taskQueue, ownQueues = [] } = temporal;
  if (clusters === undefined) return [taskQueue, ...queuesOf(temporal, ownQueues)];
  const sharing = clusters.find((cluster) => !ownQueues.includes(cluster));
  if (sharing === undefined) return queuesOf(temporal, clusters);
  throw new RekindleError(
    'precondition-unmet',
    `--clusters: got ${JSON.stringify(sharing)}, expected clusters from temporal.ownQueues in the inventory (currently: ${ownQueues.join(', ') || 'none'})`,
  );
}
