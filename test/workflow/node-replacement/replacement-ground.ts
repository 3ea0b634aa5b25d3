/** The workflow on a real Temporal server with the real activities, whose ports lead to fleets in memory: one for each recovery. */

import { randomUUID } from 'node:crypto';
import { Context } from '@temporalio/activity';
import { Client, Connection, type WorkflowHandleWithFirstExecutionRunId } from '@temporalio/client';
import { type ActivityInterceptorsFactory, NativeConnection, Worker } from '@temporalio/worker';
import { createQuotaActivities } from '../../../activities/aws/quotas/activities.ts';
import { createKarpenterActivities } from '../../../activities/kubernetes/karpenter/activities.ts';
import { createAutoscalingActivities } from '../../../activities/kubernetes/node-groups/activities.ts';
import { createNodeActivities } from '../../../activities/kubernetes/nodes/activities.ts';
import type { SaveDefinitionsInput } from '../../../activities/storage/reports/contract.ts';
import { localHeartbeat, resolveHeartbeat } from '../../../contracts/heartbeat.ts';
import { withDirectActivities } from '../../../worker/direct/activities.ts';
import { authenticityInterceptor } from '../../../worker/interceptors/authenticity.ts';
import { failureInterceptor } from '../../../worker/interceptors/failure.ts';
import { heartbeatInterceptor } from '../../../worker/interceptors/heartbeat.ts';
import type { NodeReplacementInput } from '../../../workflows/scenarios/node-replacement/contract.ts';
import type { nodeReplacement } from '../../../workflows/scenarios/node-replacement/workflow.ts';
import { bundledWorkflows } from '../../worlds/bundled-workflows.ts';
import type { FakeFleet } from '../../worlds/nodes/fake-fleet.ts';
import { checkOutcome, findFailingWorkloads } from '../../worlds/passing-outcome.ts';

export type StartedReplacement = WorkflowHandleWithFirstExecutionRunId<typeof nodeReplacement>;

export interface ReplacementGround {
  readonly client: Client;
  /** Starts a recovery of that fleet. `before` gets its workflow id before it begins. */
  start(
    fleet: FakeFleet,
    input?: Partial<NodeReplacementInput>,
    before?: (workflowId: string) => void,
  ): Promise<StartedReplacement>;
  close(): Promise<void>;
}

export async function openReplacementGround(
  address: string,
  interceptor?: ActivityInterceptorsFactory,
): Promise<ReplacementGround> {
  const taskQueue = `replacement-${randomUUID()}`;
  /** By name of the cluster, which is also the name of its region. */
  const fleets = new Map<string, FakeFleet>();
  const fleetOf = (name: string): FakeFleet => {
    const fleet = fleets.get(name);
    if (fleet === undefined) throw new Error(`no fleet ${name}`);
    return fleet;
  };
  const clusters = { cluster: (name: string) => fleetOf(name).kubernetes };
  const regions = { region: (name: string) => fleetOf(name).region };
  const quotas = {
    region: () => ({ standardVcpus: async () => 10_000, machines: async () => [] }),
  };
  const native = await NativeConnection.connect({ address });
  const connection = await Connection.connect({ address });
  const client = new Client({ connection });
  const innermost = interceptor === undefined ? [] : [interceptor];
  const worker = await Worker.create({
    connection: native,
    taskQueue,
    workflowBundle: await bundledWorkflows(
      new URL('../../../workflows/scenarios/node-replacement/workflow.ts', import.meta.url),
    ),
    activities: withDirectActivities(
      {
        ...createNodeActivities({ clusters, regions }),
        ...createKarpenterActivities({ clusters, regions }),
        ...createAutoscalingActivities({
          clusters,
          regions,
          groupsOf: (name) => fleetOf(name).listInventoryGroups(),
          listNodeGroups: async (name) => fleetOf(name).nodeGroups,
        }),
        saveDefinitions: async ({ cluster, objects }: SaveDefinitionsInput) => {
          fleetOf(cluster).kubernetes.calls.effects.push(`save ${objects.map(({ kind }) => kind).join(', ')}`);
          return { uri: 's3://artefacts/definitions.yaml', objects: objects.length };
        },
        ...createQuotaActivities({ regions: quotas }),
        ...lifecycleActivities(),
      },
      innermost,
    ),
    interceptors: {
      activity: [
        heartbeatInterceptor(resolveHeartbeat(localHeartbeat)),
        failureInterceptor,
        authenticityInterceptor(false),
        ...innermost,
      ],
    },
    maxHeartbeatThrottleInterval: '100 milliseconds',
  });
  const working = worker.run();
  return {
    client,
    start(fleet, input = {}, before = () => {}) {
      const cluster = `cluster-${randomUUID()}`;
      const workflowId = `node-replacement/${cluster}`;
      fleets.set(cluster, fleet);
      before(workflowId);
      return client.workflow.start<typeof nodeReplacement>('nodeReplacement', {
        taskQueue,
        workflowId,
        args: [{ cluster, approval: 'automatic', maxUnhealthyPercent: 100, ...input }],
      });
    },
    async close() {
      worker.shutdown();
      await working;
      await connection.close();
      await native.close();
    },
  };
}

function lifecycleActivities() {
  return {
    findFailingWorkloads,
    checkOutcome,
    admitRecovery: async ({ input }: { input: NodeReplacementInput }) => ({
      input: { ...input, dryRun: false },
      settings: {
        approvalTimeoutSeconds: 60,
        region: input.cluster,
        artefactBucket: 'artefacts',
        targets: { recoveryTimeSeconds: null, recoveryPointSeconds: null },
        contacts: [],
      },
    }),
    acquireScopes: async () => ({ granted: true }),
    releaseScopes: async () => {},
    saveReport: async () => ({ jsonUri: 's3://artefacts/report.json', markdownUri: 's3://artefacts/report.md' }),
  };
}

/** One run of a recovery, as JSON of its events measures it. */
export interface RunSize {
  readonly events: number;
  readonly bytes: number;
  readonly largest: number;
}

/** From the first run on, continued as new or not. */
export async function runSizes(client: Client, workflowId: string, runId: string): Promise<RunSize[]> {
  const { events } = await client.workflow.getHandle(workflowId, runId).fetchHistory();
  const sizes = (events ?? []).map((event) => JSON.stringify(event).length);
  const bytes = sizes.reduce((sum, size) => sum + size, 0);
  const own = { events: sizes.length, bytes, largest: Math.max(...sizes) };
  const next = events?.at(-1)?.workflowExecutionContinuedAsNewEventAttributes?.newExecutionRunId;
  return next ? [own, ...(await runSizes(client, workflowId, next))] : [own];
}

/** Id of the run whose activity this is; for an interceptor. */
export function runningWorkflow(): string {
  return Context.current().info.workflowExecution?.workflowId ?? '';
}
