import { revisionMargin } from '../../../../contracts/etcd-snapshots.ts';
import { plural } from '../../../../lib/text.ts';
import { flags } from '../../../engine/flags.ts';
import { changing, reading, undoing } from '../../../engine/retries.ts';
import type { ScenarioContext, Step } from '../../../engine/scenario.ts';
import { onEveryHost, onHost } from '../../../shared/etcd/on-host.ts';
import {
  fencing,
  hostWaitOptions,
  limits,
  listEtcdSnapshots,
  makeRestoreToken,
  proveFenced,
  snapshotTransferOptions,
} from '../../../shared/etcd/proxies.ts';
import { clients, createHostSteps, requireStillLost } from '../host-steps.ts';
import type { Survivor } from '../model.ts';
import { type RestoreStepState, type SnapshotPlanData, sourceOf, targetRevision } from '../model.ts';
import { chooseRevisions, revisionsOnHosts } from './snapshot-reasons.ts';

export interface Restore {
  readonly work: SnapshotPlanData;
  readonly memory: RestoreStepState;
  readonly context: ScenarioContext;
  readonly onHosts: ReturnType<typeof createHostSteps>;
}

export function createRestore(work: SnapshotPlanData, memory: RestoreStepState, context: ScenarioContext): Restore {
  return { work, memory, context, onHosts: createHostSteps(work, work.hosts, context) };
}

export function saveHostFiles({ onHosts }: Restore): Step {
  return { ...onHosts.saveFiles, label: 'Back up the host files' };
}

export function createToken(restore: Restore): Step {
  const { work, memory } = restore;
  const { cluster, region } = work;
  const { recoveryId } = restore.context;
  return {
    id: 'make-token',
    label: 'Create a cluster token',
    title: 'Create a new etcd cluster token',
    target: `cluster ${cluster}`,
    effect: 'create',
    expectedSeconds: 1,
    skippable: false,
    undo: null,
    run: async () => {
      const made = await makeRestoreToken({
        region,
        bucket: sourceOf(work, memory).bucket,
        cluster,
        recoveryId,
        attempt: 1,
      });
      memory.tokenKey = made.tokenKey;
      memory.tokenDigest = made.tokenDigest;
      if (!flags.choosesTargetRevision.isOn()) return `token ${made.tokenDigest} (digest)`;
      // Chosen one step before it is used: the checkpoint in between gives a run that takes over the same target.
      const { bucket, revision } = sourceOf(work, memory);
      const [stored, { records }] = await Promise.all([
        readHostRevisions(restore),
        listEtcdSnapshots({ region, bucket, cluster }),
      ]);
      const revisions = chooseRevisions([revision, ...stored, ...records.map((one) => one.revision)], Date.now());
      memory.revisions = revisions;
      return `token ${made.tokenDigest} (digest); target revision ${revisions.target}, highest known ${revisions.highestKnown}`;
    },
  };
}

async function readHostRevisions({ onHosts: { each, agent } }: Restore): Promise<ReturnType<typeof revisionsOnHosts>> {
  return revisionsOnHosts(await each((host) => agent(host, reading).readHostFacts()));
}

export function prepareData(restore: Restore): Step {
  const { target, each, agent } = restore.onHosts;
  const { recoveryId } = restore.context;
  return {
    id: 'prepare-data',
    label: 'Download the snapshot',
    title: 'Download the snapshot and restore it to a staging directory',
    target,
    effect: 'create',
    expectedSeconds: 20,
    skippable: false,
    undo: {
      kind: 'revert',
      title: 'Delete the staged data',
      run: async () => (await each((host) => agent(host, undoing).dropPreparedData({ recoveryId }))).join('; '),
    },
    run: () => stageSnapshot(restore),
  };
}

async function stageSnapshot({ work, memory, context, onHosts: { each, agent } }: Restore): Promise<string> {
  const { region, hosts } = work;
  const { recoveryId, workflowId } = context;
  const { bucket, key, sha256, revision } = sourceOf(work, memory);
  const prepared = await each((host) =>
    agent(host, snapshotTransferOptions).prepareEtcdData({
      recoveryId,
      workflowId,
      snapshot: { region, bucket, key },
      sha256,
      initialCluster: hosts.map(({ member, peerUrl }) => ({ name: member, peerUrl })),
      tokenKey: memory.tokenKey ?? '',
      bumpRevision: targetRevision(work, memory) - revision,
    }),
  );
  const digests = new Set(prepared.map(({ tokenDigest }) => tokenDigest));
  const detail = `prepared ${plural(prepared.length, 'member')} from ${prepared[0]?.bytes ?? 0} bytes each, token ${[...digests].join(', ')}`;
  return [detail, ...prepared.flatMap(({ warning }) => warning ?? [])].join('; ');
}

export function stopClients({ work, onHosts }: Restore): Step {
  return {
    ...onHosts.stopClients,
    label: 'Stop the control plane',
    run: async () => {
      await requireStillLost(work);
      return onHosts.stopClients.run();
    },
  };
}

export function stopEtcd({ onHosts }: Restore): Step {
  return onHosts.stopEtcd('put-back');
}

export function verifyStopped(restore: Restore): Step {
  const { work } = restore;
  const { region, hosts } = work;
  const { target, each, agent } = restore.onHosts;
  return {
    id: 'prove-stopped',
    label: 'Check that all hosts are stopped',
    title: 'Verify that the control plane is stopped on every host',
    target,
    effect: 'read',
    expectedSeconds: 3,
    skippable: false,
    undo: null,
    run: async () => {
      const proofs = await each((host) => agent(host).proveStopped({ pods: [...clients, 'etcd'] }));
      const fenced = work.fenced.length === 0 ? [] : [await proveFenced({ region, machines: work.fenced })];
      const proved = `verified ${plural(proofs.flat().length, 'pod')} as stopped on ${proofs.length} of ${plural(hosts.length, 'host')}`;
      return [proved, ...fenced, ...(await confirmRevisions(restore))].join('; ');
    },
  };
}

/** Clients can write between `prepare-data` and the stop. If they came close to the target, the data is prepared again. */
async function confirmRevisions(restore: Restore): Promise<string[]> {
  const { memory } = restore;
  const chosen = memory.revisions;
  if (chosen === undefined) return [];
  const final = chooseRevisions([chosen.highestKnown, ...(await readHostRevisions(restore))], Date.now());
  if (final.highestKnown + revisionMargin / 2 <= chosen.target) {
    memory.revisions = { ...final, target: chosen.target };
    return [];
  }
  memory.revisions = final;
  try {
    await stageSnapshot(restore);
  } catch (error) {
    // A retry must find the target too low again, so that it prepares every host.
    memory.revisions = chosen;
    throw error;
  }
  return [`etcd reached revision ${final.highestKnown}, so the data was prepared again at revision ${final.target}`];
}

export function swapData({ work: { hosts }, memory, context: { recoveryId }, onHosts }: Restore): Step {
  const { target, each, agent } = onHosts;
  return {
    id: 'swap-data',
    label: 'Replace the etcd data',
    title: 'Replace the etcd data with the snapshot (the old data is moved aside)',
    target,
    effect: 'change',
    expectedSeconds: 2,
    downtime: { of: 'the Kubernetes API' },
    skippable: false,
    undo: {
      kind: 'revert',
      title: 'Restore the old etcd data',
      // Per host, so that an unreachable host does not block the rollback of the others.
      run: async () => {
        const back = await each(async (host) => {
          await agent(host, undoing).stopStaticPods({ pods: ['etcd'], limitSeconds: limits.stop });
          return agent(host, undoing).putBackEtcdData({ recoveryId });
        });
        return back.join('; ');
      },
    },
    run: async () => {
      const swapped = await onEveryHost(hosts, async (host) => ({
        host: host.host,
        ...(await agent(host).swapEtcdData({ recoveryId })),
      }));
      for (const { host, before } of swapped) memory.before[host] = before?.path ?? null;
      return swapped
        .map(({ host, before }) => (before === null ? `${host}: had no data` : `${host}: old data at ${before.path}`))
        .join('; ');
    },
  };
}

export function startEtcd({ work, memory, onHosts }: Restore): Step {
  return {
    id: 'start-etcd',
    label: 'Start etcd',
    title: 'Start etcd and wait until all members are healthy',
    target: onHosts.target,
    effect: 'change',
    expectedSeconds: 15,
    skippable: false,
    undo: null,
    run: async () => {
      // One at a time: a starting member compares its data with its peers, and simultaneous starts wait for each
      // other.
      for (const host of work.hosts) await onHosts.start(host, ['etcd']);
      const facts = await waitForRestoredMembers(work, memory, limits.etcd, true);
      const cleared = (facts.clearedAlarms ?? []).map(
        ({ alarm, memberId }) => `; cleared the ${alarm} alarm of former member ${memberId}`,
      );
      return `${plural(facts.members.length, 'voter')}, one leader, revision ${facts.hashRevision}, equal hashes${cleared.join('')}`;
    },
  };
}

export function startApiServers({ onHosts }: Restore): Step {
  return {
    ...onHosts.startApiServers,
    pointOfNoReturn: 'clients start writing to the restored cluster, and a rollback would lose those writes',
  };
}

export function startControllers({ onHosts }: Restore): Step {
  return { ...onHosts.startControllers, label: 'Start the controllers' };
}

/** Waits, on the first host, until all members agree. */
export function waitForRestoredMembers(
  work: SnapshotPlanData,
  memory: RestoreStepState,
  limitSeconds: number,
  clearLeftAlarms = false,
) {
  const { cluster, hosts } = work;
  const [first] = hosts;
  return onHost(cluster, first?.host ?? '', hostWaitOptions(limitSeconds)).waitEtcdHealthy({
    endpoints: hosts.map(({ clientUrl }) => clientUrl),
    members: hosts.map(({ member }) => member),
    minimumRevision: targetRevision(work, memory),
    limitSeconds,
    clearLeftAlarms,
  });
}

/** Fences unreachable hosts first, so that their etcd cannot run while the others change. */
export function fenceHosts({
  work: { region, fenced },
  context: { recoveryId, workflowId },
}: Restore): readonly Step[] {
  if (fenced.length === 0) return [];
  const order = {
    region,
    machines: fenced,
    offBefore: fenced.filter(({ off }) => off).map(({ instanceId }) => instanceId),
    recoveryId,
    workflowId,
    limitSeconds: limits.fence,
  };
  return [
    {
      id: 'fence-hosts',
      title: 'Stop the EC2 instances of unreachable hosts',
      target: fenced.map(({ host, instanceId }) => `${host} (${instanceId})`).join(', '),
      effect: 'change',
      expectedSeconds: 120,
      skippable: false,
      undo: {
        kind: 'revert',
        title: 'Start the fenced instances',
        run: () => fencing.unfenceHosts(order),
      },
      run: () => fencing.fenceHosts(order),
    },
  ];
}

/**
 * Takes a snapshot from the host with the highest commit index. Its etcd runs as a single node on a copy of its data,
 * while all other members are stopped.
 */
export function snapshotSurvivor(
  { work: { cluster, region }, memory, context: { recoveryId, workflowId } }: Restore,
  { host, commitIndex, bucket }: Survivor,
): readonly Step[] {
  const agent = (options = changing) => onHost(cluster, host, options);
  return [
    {
      id: 'start-survivor',
      label: 'Start a single-node etcd',
      title: 'Start a single-node etcd from the member with the highest commit index',
      target: `${host} (commit index ${commitIndex})`,
      effect: 'create',
      expectedSeconds: 20,
      skippable: false,
      undo: {
        kind: 'revert',
        title: 'Stop the single-node etcd and delete its copy of the data',
        run: () => agent(undoing).endSurvivor({ recoveryId }),
      },
      run: () => agent(hostWaitOptions(limits.start)).startSurvivor({ recoveryId }),
    },
    {
      id: 'save-survivor',
      title: 'Take a snapshot of the single-node etcd and test-restore it',
      target: `s3://${bucket}`,
      effect: 'create',
      expectedSeconds: 20,
      skippable: false,
      undo: null,
      run: async () => {
        const taken = await agent(snapshotTransferOptions).takeEtcdSnapshot({
          region,
          bucket,
          recoveryId,
          workflowId,
          lockDays: 0,
        });
        const { key, sha256, revision, serviceAccountKey } = taken;
        memory.snapshot = { bucket, key, sha256, revision, serviceAccountKey };
        return `s3://${bucket}/${key}, revision ${revision}, ${taken.totalKeys} keys`;
      },
    },
    {
      id: 'end-survivor',
      title: 'Stop the single-node etcd and delete its copy of the data',
      target: host,
      effect: 'change',
      expectedSeconds: 10,
      skippable: false,
      undo: null,
      run: () => agent(hostWaitOptions(limits.stop)).endSurvivor({ recoveryId }),
    },
  ];
}
