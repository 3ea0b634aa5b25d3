import type { ByHand, NamedCluster, Procedure, Start } from '../../shared/by-hand/procedure.ts';
import { etcdHosts } from '../../shared/etcd/by-hand.ts';
import { replaceMember } from './replace-members/by-hand.ts';
import { restoreSnapshot } from './restore-all/by-hand.ts';

export const procedure: Procedure = {
  repairs: true,
  symptom: ({ facts }) =>
    facts.kind === 'eks'
      ? 'The API of the cluster does not answer, or objects are gone. On EKS the control plane and its database belong to AWS.'
      : 'The API does not answer, or `kubectl` fails with `etcdserver: request timed out` or `no leader`; `etcd_server_has_leader` is 0; a member has the alarm ' +
        '`CORRUPT`; objects are gone that nobody deleted.',
  starts: (cluster) => (cluster.facts.kind === 'eks' ? onEks(cluster) : selfManaged(cluster)),
  byHand: (cluster) => {
    if (cluster.facts.kind === 'eks') return [eksProcedure(cluster)];
    const hosts = etcdHosts(cluster);
    return [...(hosts.length < 3 ? [] : [replaceMember(hosts)]), restoreSnapshot(cluster)];
  },
};

function selfManaged({ name }: NamedCluster): Start[] {
  return [
    { when: 'It finds out by itself whether a member is replaced or a snapshot restored', cluster: name, input: {} },
    {
      when: 'If a control-plane host is gone for good, and its agent does not answer',
      cluster: name,
      input: { fence: true },
    },
  ];
}

/** The Velero fallback needs critical namespaces in the inventory. */
function onEks({ name, priorities }: NamedCluster): Start[] {
  if (priorities.length === 0) return [];
  return [
    {
      when: 'Restores the critical namespaces from Velero, once the API answers',
      cluster: name,
      input: { fallback: 'velero' },
    },
  ];
}

function eksProcedure({ aws, kubectl, facts, context }: NamedCluster): ByHand {
  const named = facts.kind === 'eks' ? facts.eks?.name : undefined;
  const cluster = named ?? /^arn:[^:]+:eks:[^:]+:\d+:cluster\/([A-Za-z0-9][\w-]*)$/.exec(context)?.[1] ?? '';
  return {
    title: 'the control plane of EKS',
    steps: [
      {
        what: 'Ask AWS about the cluster, and the API itself.',
        commands: `
EKS_CLUSTER=${cluster}
${aws} eks describe-cluster --name "\${EKS_CLUSTER:?}" --query 'cluster.[status,version,health.issues]'
${kubectl} get --raw '/readyz?verbose'`,
        note:
          'If it does not answer, open a case with AWS support. If objects are gone, bring them back by “namespace-restore”; if the cluster is, by ' +
          '“cross-cluster-restore” in another one.',
      },
    ],
  };
}
