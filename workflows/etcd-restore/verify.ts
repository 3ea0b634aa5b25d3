import type { Judgement } from '../../contracts/recovery/evidence.ts';
import { checkNamed } from '../consistency/check-recovered.ts';
import { onEveryHost, onHost } from '../etcd/on-host.ts';
import { awaiting, limits } from '../etcd/proxies.ts';
import { reading } from '../recovery/retries.ts';
import type { Check, ScenarioContext } from '../recovery/scenario.ts';
import { apiChecks } from './api-checks.ts';
import { judgeAgreement, judgeApiServers, judgeOldData, judgeSigningKey } from './judge-restored.ts';
import { kubeletChecks } from './kubelets.ts';
import { releasingAgents } from './release-agents.ts';
import { replacedHealthy } from './replace-members/steps.ts';
import { rewound } from './restore-all/rewound.ts';
import { restoredHealthy } from './restore-all/steps.ts';
import { veleroChecks } from './velero/steps.ts';
import {
  type HostsWork,
  type RestoreMemory,
  type RestoreWork,
  type SnapshotWork,
  sourceOf,
  targetRevision,
} from './work.ts';

/** Each claim by calls of its own; `judge-restored.ts` says what their answers prove. */
export function checks(work: RestoreWork, memory: RestoreMemory, context: ScenarioContext): readonly Check[] {
  if (work.remedy === 'velero') return veleroChecks(work, memory);
  const key = signingKey(work, memory);
  return releasingAgents(work, [
    members(work, memory),
    oldData(work, memory),
    apiServers(work),
    ...(work.remedy === 'restore-all' ? [tokens(work, key), ...rewound(work, context)] : []),
    ...apiChecks(work, memory, context, key),
    ...namedData(work, context),
    ...kubeletChecks(work, context),
  ]);
}

/**
 * What the inventory names of the data: its volumes were never lost, and what runs on them was restarted. As a part of the recovery of a
 * whole cluster it leaves that to the whole: nodes and volumes may still be lost.
 */
function namedData({ cluster }: HostsWork, { recoveryId, settings, isPart }: ScenarioContext): readonly Check[] {
  const { checkedNamespaces: namespaces = [], region, artefactBucket: bucket } = settings;
  if (namespaces.length === 0 || isPart) return [];
  const about = { claim: 'consistent', target: `data of ${cluster}`, source: 'exec in the pods' } as const;
  const data = { cluster, recoveryId, namespaces, baselines: { region, bucket } };
  return [{ ...about, run: async () => ({ ...about, ...(await checkNamed(data)) }) }];
}

function members(work: HostsWork, memory: RestoreMemory): Check {
  const about = { claim: 'consistent', target: `etcd of ${work.cluster}`, source: 'etcdctl' } as const;
  return {
    ...about,
    run: async () => {
      if (work.remedy === 'replace-members') {
        return { ...about, ...judgeAgreement(await replacedHealthy(work, 60), work.hosts, 0) };
      }
      const { revision } = sourceOf(work, memory);
      const target = targetRevision(work, memory);
      const judged = judgeAgreement(await restoredHealthy(work, memory, 60), work.hosts, target);
      return { ...about, ...judged, detail: `${judged.detail} (snapshot ${revision} + ${target - revision})` };
    },
  };
}

function oldData(work: HostsWork, memory: RestoreMemory): Check {
  const hosts = work.remedy === 'restore-all' ? work.hosts : work.broken;
  const target = hosts.map(({ host }) => host).join(', ');
  const about = { claim: 'restored', target, source: 'rename' } as const;
  return { ...about, run: async () => ({ ...about, ...judgeOldData(hosts, memory) }) };
}

function apiServers({ cluster, hosts }: HostsWork): Check {
  const about = { claim: 'ready', target: `the API servers of ${cluster}`, source: 'GET /readyz?verbose' } as const;
  return {
    ...about,
    run: async () => {
      const ready = await onEveryHost(hosts, ({ host }) =>
        onHost(cluster, host, awaiting(limits.apiServer)).waitApiServerReady({ limitSeconds: 60 }),
      );
      return { ...about, ...judgeApiServers(ready, hosts) };
    },
  };
}

/** Asked once, for whoever wants to know. */
function signingKey(work: HostsWork, memory: RestoreMemory): () => Promise<Judgement> {
  const { cluster, hosts } = work;
  let asked: Promise<Judgement> | null = null;
  const ask = async () => {
    const facts = await onEveryHost(hosts, ({ host }) => onHost(cluster, host, reading).readHostFacts());
    return judgeSigningKey(facts, work.remedy === 'restore-all' ? sourceOf(work, memory).serviceAccountKey : null);
  };
  return () => {
    asked ??= ask();
    return asked;
  };
}

function tokens({ cluster }: SnapshotWork, key: () => Promise<Judgement>): Check {
  const about = { claim: 'consistent', target: `service-account tokens of ${cluster}`, source: 'sa.pub' } as const;
  return { ...about, run: async () => ({ ...about, ...(await key()) }) };
}
