import { CancellationScope, isCancellation } from '@temporalio/workflow';
import type { ApiFinding } from '../../../activities/etcd/cluster/contract.ts';
import { apiFindingIds } from '../../../contracts/api-finding-ids.ts';
import type { Evidence, Judgement } from '../../../contracts/recovery/result.ts';
import { failureFacts } from '../../engine/failure.ts';
import { flags } from '../../engine/flags.ts';
import { doesParentRecoverNodes } from '../../engine/outcome.ts';
import { reading } from '../../engine/retries.ts';
import type { Check, ScenarioContext } from '../../engine/scenario.ts';
import { runConfiguredChecks } from '../../shared/database-checks/check-recovered.ts';
import { onEveryHost, onHost, orNull } from '../../shared/etcd/on-host.ts';
import {
  agentQueryOptions,
  checkClusterApi,
  deleteKubeletProbes,
  hostWaitOptions,
  limits,
  probeKubelets,
} from '../../shared/etcd/proxies.ts';
import {
  dataLossChecks,
  evaluateAgreement,
  evaluateApiServers,
  evaluateKubelets,
  evaluateOldData,
  evaluateProbeFailure,
  evaluateSigningKey,
} from './evaluate-checks.ts';
import {
  type HostsPlanData,
  type RestorePlanData,
  type RestoreStepState,
  type SnapshotPlanData,
  sourceOf,
  targetRevision,
} from './model.ts';
import { waitForReplacedMembers } from './replace-members/steps.ts';
import { waitForRestoredMembers } from './restore-all/steps.ts';
import { veleroChecks } from './velero/steps.ts';

/** The verification checks. `evaluate-checks.ts` evaluates their results. */
export function checks(work: RestorePlanData, memory: RestoreStepState, context: ScenarioContext): readonly Check[] {
  if (work.remedy === 'velero') return veleroChecks(work, memory);
  const key = signingKey(work, memory);
  return releasingAgents(work, [
    members(work, memory),
    oldDataCheck(work, memory),
    apiServersCheck(work),
    ...(work.remedy === 'restore-all' ? [tokens(work, key), ...dataLossChecks(work, context)] : []),
    ...apiChecks(work, memory, context, key),
    ...inventoryDataChecks(work, context),
    ...kubeletChecks(work, context),
  ]);
}

/**
 * Runs the inventory's data checks. A child of a cluster recovery leaves them to its parent, because nodes and volumes
 * may still be missing.
 */
function inventoryDataChecks(
  { cluster }: HostsPlanData,
  { recoveryId, settings, isPart }: ScenarioContext,
): readonly Check[] {
  const { checkedNamespaces: namespaces = [], region, artefactBucket: bucket } = settings;
  if (namespaces.length === 0 || isPart) return [];
  const about = { claim: 'consistent', target: `data of ${cluster}`, source: 'exec in the pods' } as const;
  const data = { cluster, recoveryId, namespaces, baselines: { region, bucket } };
  return [{ ...about, run: async () => ({ ...about, ...(await runConfiguredChecks(data, settings)) }) }];
}

function members(work: HostsPlanData, memory: RestoreStepState): Check {
  const about = { claim: 'consistent', target: `etcd of ${work.cluster}`, source: 'etcdctl' } as const;
  return {
    ...about,
    run: async () => {
      if (work.remedy === 'replace-members') {
        return { ...about, ...evaluateAgreement(await waitForReplacedMembers(work, 60), work.hosts, 0) };
      }
      const { revision } = sourceOf(work, memory);
      const target = targetRevision(work, memory);
      const judged = evaluateAgreement(await waitForRestoredMembers(work, memory, 60), work.hosts, target);
      return { ...about, ...judged, detail: `${judged.detail} (snapshot ${revision} + ${target - revision})` };
    },
  };
}

function oldDataCheck(work: HostsPlanData, memory: RestoreStepState): Check {
  const hosts = work.remedy === 'restore-all' ? work.hosts : work.broken;
  const target = hosts.map(({ host }) => host).join(', ');
  const about = { claim: 'restored', target, source: 'rename' } as const;
  return { ...about, run: async () => ({ ...about, ...evaluateOldData(hosts, memory) }) };
}

function apiServersCheck({ cluster, hosts }: HostsPlanData): Check {
  const about = { claim: 'ready', target: `the API servers of ${cluster}`, source: 'GET /readyz?verbose' } as const;
  return {
    ...about,
    run: async () => {
      const ready = await onEveryHost(hosts, ({ host }) =>
        onHost(cluster, host, hostWaitOptions(limits.apiServer)).waitApiServerReady({ limitSeconds: 60 }),
      );
      return { ...about, ...evaluateApiServers(ready, hosts) };
    },
  };
}

/** Memoised, because two checks use the result. */
function signingKey(work: HostsPlanData, memory: RestoreStepState): () => Promise<Judgement> {
  const { cluster, hosts } = work;
  let asked: Promise<Judgement> | null = null;
  const ask = async () => {
    const facts = await onEveryHost(hosts, ({ host }) => onHost(cluster, host, reading).readHostFacts());
    return evaluateSigningKey(facts, work.remedy === 'restore-all' ? sourceOf(work, memory).serviceAccountKey : null);
  };
  return () => {
    asked ??= ask();
    return asked;
  };
}

function tokens({ cluster }: SnapshotPlanData, key: () => Promise<Judgement>): Check {
  const about = { claim: 'consistent', target: `service account tokens of ${cluster}`, source: 'sa.pub' } as const;
  return { ...about, run: async () => ({ ...about, ...(await key()) }) };
}

/** Display text only; findings are matched by their ids. */
const targets: Readonly<Record<keyof typeof apiFindingIds, string>> = {
  canary: 'a canary ConfigMap',
  kinds: 'every resource kind',
  secrets: 'the Secrets of every namespace',
  tokens: 'tokens issued before the restore',
  watchers: 'watches started before the restore',
};

/**
 * One check per finding of a single API activity. If no Secret holds an old token, the signing key decides the token
 * check.
 */
function apiChecks(
  work: HostsPlanData,
  memory: RestoreStepState,
  { recoveryId, workflowId }: ScenarioContext,
  signingKey: () => Promise<Judgement>,
): readonly Check[] {
  let looked: Promise<readonly ApiFinding[]> | null = null;
  const { cluster, remedy } = work;
  const look = () => {
    const staleRevision =
      remedy === 'restore-all' ? (memory.revisions?.highestKnown ?? sourceOf(work, memory).revision) : null;
    looked ??= checkClusterApi({ cluster, recoveryId, workflowId, staleRevision });
    return looked;
  };
  // Replacing a member reverts nothing, so there are no stale tokens or watches to check.
  const dataLossChecks = remedy === 'restore-all' ? (['tokens', 'watchers'] as const) : [];
  return (['canary', 'kinds', 'secrets', ...dataLossChecks] as const).map((name): Check => {
    const about = { claim: 'consistent', target: targets[name] } as const;
    return {
      ...about,
      run: async (): Promise<Evidence> => {
        const found = (await look()).find((finding) => finding.target === apiFindingIds[name]);
        if (found === undefined) return { ...about, outcome: 'unknown', detail: 'not checked', source: 'none' };
        const { outcome, detail, source } = found;
        if (name !== 'tokens' || outcome !== 'unknown') return { ...about, outcome, detail, source };
        const judged = await signingKey();
        return { ...about, ...judged, detail: `${detail}; ${judged.detail}`, source: 'sa.pub' };
      },
    };
  });
}

/**
 * The kubelet of every Ready node acts on a pod that was created after the recovery. After a member replacement too: the kubelet of that
 * host lost its API server, and can take over a minute to reconnect. The probe pods are deleted however the check ends.
 */
function kubeletChecks(
  { cluster }: HostsPlanData,
  { recoveryId, workflowId, settings }: ScenarioContext,
): readonly Check[] {
  if (!flags.probesKubelets.isOn()) return [];
  const skip = doesParentRecoverNodes() && { skipDownInstances: { region: settings.region } };
  const about = { claim: 'ready', target: `the kubelets of ${cluster}`, source: 'POST, LIST pods' } as const;
  const probe = async (): Promise<Judgement> => {
    try {
      return evaluateKubelets(
        await probeKubelets({ cluster, recoveryId, workflowId, limitSeconds: limits.kubelets, ...skip }),
      );
    } catch (error) {
      if (isCancellation(error)) throw error;
      return evaluateProbeFailure(failureFacts(error));
    }
  };
  const cleanUp = () => CancellationScope.nonCancellable(() => orNull(() => deleteKubeletProbes({ cluster })));
  return [
    {
      ...about,
      run: async () => {
        const judged = await probe().catch(async (cancelled: unknown) => {
          await cleanUp();
          throw cancelled;
        });
        const left = (await cleanUp()) === null ? `; ${leftOver}` : '';
        return { ...about, ...judged, detail: `${judged.detail}${left}` };
      },
    },
  ];
}

const leftOver =
  'the probe pods could not be deleted: run `kubectl -n kube-system delete pods -l rekindle.io/kubelet-probe`';

/**
 * An agent that is a pod of the restored cluster postpones its shutdown while a restore needs it. This releases those agents when the
 * last check has ended. An agent that misses the release, as after a cancel, stops waiting when its own timeout expires.
 */
function releasingAgents({ cluster, hosts }: HostsPlanData, checks: readonly Check[]): readonly Check[] {
  const inCluster = hosts.filter(({ agentInCluster }) => agentInCluster);
  if (inCluster.length === 0) return checks;
  const release = () =>
    onEveryHost(inCluster, ({ host }) => orNull(() => onHost(cluster, host, agentQueryOptions).releaseAgent()));
  let running = checks.length;
  return checks.map((check) => ({
    ...check,
    run: async () => {
      try {
        return await check.run();
      } finally {
        running -= 1;
        if (running === 0) await CancellationScope.nonCancellable(release);
      }
    },
  }));
}
