import { ApplicationFailure } from '@temporalio/workflow';
import { plural } from '../../../lib/text.ts';
import { saveToBucket, withBucketRetries } from '../../engine/bucket-outage.ts';
import { changing, undoing } from '../../engine/retries.ts';
import type { ScenarioContext, Step, StepUndo } from '../../engine/scenario.ts';
import { type EtcdVerdict, evaluateEtcd } from '../../shared/etcd/members.ts';
import { onEveryHost, onHost } from '../../shared/etcd/on-host.ts';
import { hostWaitOptions, limits } from '../../shared/etcd/proxies.ts';
import { readEtcd } from '../../shared/etcd/read-hosts.ts';
import type { BrokenHost, HostsPlanData, ReplacePlanData, RestoreHost, SnapshotPlanData } from './model.ts';

/** The direct and indirect clients of etcd. They stop before etcd and start after it. */
export const clients = ['kube-controller-manager', 'kube-scheduler', 'kube-apiserver'] as const;
const controllers = ['kube-controller-manager', 'kube-scheduler'] as const;
type Pod = 'etcd' | (typeof clients)[number];

/** Host steps that the remedies share. `suffix` keeps step ids unique when a step runs once per host. */
export function createHostSteps(
  { cluster, region, artefactBucket }: HostsPlanData,
  hosts: readonly RestoreHost[],
  { recoveryId, workflowId, bucketOutage }: ScenarioContext,
  suffix = '',
) {
  const target = hosts.map(({ host }) => host).join(', ');
  const each = <T>(act: (host: RestoreHost) => Promise<T>) => onEveryHost(hosts, act);
  const agent = ({ host }: RestoreHost, options = changing) => onHost(cluster, host, options);
  const stop = (host: RestoreHost, pods: readonly Pod[], grace: { graceSeconds?: number } = {}) =>
    agent(host, hostWaitOptions(limits.stop)).stopStaticPods({ pods, limitSeconds: limits.stop, ...grace });
  const start = (host: RestoreHost, pods: readonly Pod[]) =>
    agent(host, hostWaitOptions(limits.start)).startStaticPods({
      pods,
      limitSeconds: limits.start,
      untilListening: true,
    });
  const putManifestsBack = async (pods: readonly Pod[]) =>
    (
      await each((host) => agent(host, undoing).startStaticPods({ pods, limitSeconds: 60, untilListening: false }))
    ).join('; ');

  const saveFiles: Step = {
    id: `save-host-files${suffix}`,
    title: 'Back up the certificates, keys and manifests to S3',
    target,
    effect: 'create',
    expectedSeconds: 3,
    skippable: true,
    undo: null,
    run: async () => {
      const input = { recoveryId, workflowId, region, bucket: artefactBucket };
      // Private keys must not enter the workflow history.
      let saved = await saveToBucket(bucketOutage, 'keep the copies on the hosts', (isOutageKnown) =>
        each((host) => agent(host, withBucketRetries(changing, isOutageKnown)).saveHostFiles(input)),
      );
      if (saved === null) {
        saved = await each((host) => agent(host).saveHostFiles({ ...input, onHost: true }));
        bucketOutage.record(`Copies of certificates and manifests are in ${saved.map(({ uri }) => uri).join(', ')}.`);
      }
      const keys = saved.every(({ withPrivateKeys }) => withPrivateKeys);
      return `${saved.map(({ uri, files }) => `${plural(files, 'file')} in ${uri}`).join('; ')}${keys ? '' : '; private keys were omitted, because no codec key is configured to encrypt them'}`;
    },
  };
  const stopClients: Step = {
    id: `stop-clients${suffix}`,
    title: 'Stop the API servers, controller-managers and schedulers',
    target,
    effect: 'change',
    expectedSeconds: 15,
    skippable: false,
    undo: {
      kind: 'put-back',
      title: 'Restore the API server, controller-manager and scheduler manifests',
      run: () => putManifestsBack(clients),
    },
    run: async () => {
      const proofs = await each((host) => stop(host, clients, { graceSeconds: limits.clientGrace }));
      return `verified as stopped: ${plural(proofs.flat().length, 'pod')} on ${plural(hosts.length, 'host')}`;
    },
  };
  const stopEtcd = (undo: StepUndo['kind']): Step => ({
    id: `stop-etcd${suffix}`,
    title: 'Stop etcd',
    target,
    effect: 'change',
    expectedSeconds: 10,
    skippable: false,
    undo: { kind: undo, title: 'Restore the etcd manifest', run: () => putManifestsBack(['etcd']) },
    run: async () => {
      const proofs = await each((host) => stop(host, ['etcd']));
      return proofs
        .flat()
        .map(
          ({ closedPorts, exitedContainers }) =>
            `${plural(exitedContainers.length, 'container')} exited, ${closedPorts.join(' ')} closed`,
        )
        .join('; ');
    },
  });
  const startApiServers: Step = {
    id: `start-api-servers${suffix}`,
    title: 'Start the API servers',
    target,
    effect: 'change',
    expectedSeconds: 15,
    skippable: false,
    undo: null,
    run: async () => {
      const ready = await each(async (host) => {
        await start(host, ['kube-apiserver']);
        return agent(host, hostWaitOptions(limits.apiServer)).waitApiServerReady({ limitSeconds: limits.apiServer });
      });
      return ready.join('; ');
    },
  };
  const startControllers: Step = {
    id: `start-controllers${suffix}`,
    title: 'Start the controller-managers and schedulers',
    target,
    effect: 'change',
    expectedSeconds: 10,
    skippable: false,
    undo: null,
    run: async () => (await each((host) => start(host, controllers))).join('; '),
  };
  return { target, each, agent, stop, start, saveFiles, stopClients, stopEtcd, startApiServers, startControllers };
}

/**
 * Rechecks etcd before anything is stopped, because hours can pass after planning. Fails with `etcd-changed` unless
 * the quorum is still lost. Skipped for a forced restore.
 */
export async function requireStillLost({ cluster, hosts, fenced, forced }: SnapshotPlanData): Promise<void> {
  if (forced) return;
  const state = await readEtcdVerdict(cluster, hosts, hosts.length + fenced.length);
  if (state.kind === 'lost' && !state.leaderless) return;
  throw etcdChangedFailure(
    `etcd of ${cluster} had lost its quorum at planning time, but now ${describeVerdict(state)}`,
  );
}

/** Fails as `etcd-changed` unless the member is still broken, and the others still hold the quorum without it. */
export async function requireStillBroken(
  { cluster, hosts }: ReplacePlanData,
  { member, lostDataDirectory }: BrokenHost,
): Promise<void> {
  const state = await readEtcdVerdict(cluster, hosts, hosts.length, lostDataDirectory ? member : null);
  if (state.kind === 'minority-broken' && state.broken.some(({ name }) => name === member)) return;
  throw etcdChangedFailure(
    `at planning time ${member} was broken and the other members had a quorum, but now ${describeVerdict(state)}`,
  );
}

async function readEtcdVerdict(
  cluster: string,
  hosts: readonly RestoreHost[],
  known: number,
  withoutData: string | null = null,
): Promise<EtcdVerdict> {
  const members = hosts.map(({ member: name, peerUrl, clientUrl }) => ({
    name,
    peerUrl,
    clientUrl,
    lostDataDirectory: name === withoutData,
  }));
  return evaluateEtcd(await readEtcd(cluster, hosts), members, known);
}

function describeVerdict(state: EtcdVerdict): string {
  return state.kind === 'healthy' ? 'all members are healthy' : state.detail;
}

function etcdChangedFailure(message: string): ApplicationFailure {
  return ApplicationFailure.nonRetryable(message, 'etcd-changed');
}
