import type { AnsweredTarget } from './answer.ts';
import type { ClusterReadiness } from './contract.ts';
import type { ReadinessFacts } from './facts.ts';
import { judgeClaims } from './judge-claims.ts';
import { judgeEtcd } from './judge-etcd.ts';
import { judgeNamespaces } from './judge-namespaces.ts';
import { withOtherTools } from './judge-other-tools.ts';
import { scoreOf } from './score.ts';

/** The readiness of a cluster by what was seen of it. Pure; `now` in milliseconds since the epoch. */
export function judge(cluster: string, facts: ReadinessFacts, now: number): ClusterReadiness {
  const { etcd } = facts;
  const namespaces = judgeNamespaces(facts, now);
  const claims = judgeClaims(facts, namespaces, now);
  const targets: readonly AnsweredTarget[] = [
    ...(etcd === null ? [] : [judgeEtcd(etcd, facts, now)]),
    ...withOtherTools([...namespaces, ...claims], facts, now),
  ];
  return {
    version: 1,
    cluster,
    madeAt: new Date(now).toISOString(),
    ...scoreOf(targets),
    excluded: [
      ...(etcd === null ? ['etcd: AWS runs the control plane of EKS'] : []),
      ...(claims.length === 0 && facts.backups.kind === 'answer' ? ['claims: the critical namespaces have none'] : []),
    ],
  };
}
