import type { ByHand, NamedCluster, Procedure, Start } from '../../shared/by-hand/procedure.ts';
import { etcdHosts } from '../../shared/etcd/by-hand.ts';
import { replaceMember } from './replace-members/by-hand.ts';
import { restoreSnapshot } from './restore-all/by-hand.ts';

export const procedure: Procedure = {
  repairs: true,
  symptom: ({ facts }) =>
    facts.kind === 'eks'
      ? 'The Kubernetes API does not respond, or objects are missing. On EKS, AWS manages the control plane and etcd.'
      : 'The Kubernetes API does not respond, or `kubectl` fails with `etcdserver: request timed out` or `no leader`; `etcd_server_has_leader` is 0; a member has a ' +
        '`CORRUPT` alarm; objects are missing that were not deleted.',
  starts: (cluster) => (cluster.facts.kind === 'eks' ? onEks(cluster) : selfManaged(cluster)),
  byHand: (cluster) => {
    if (cluster.facts.kind === 'eks') return [eksProcedure(cluster)];
    const hosts = etcdHosts(cluster);
    return [...(hosts.length < 3 ? [] : [replaceMember(hosts)]), restoreSnapshot(cluster)];
  },
};

function selfManaged({ name }: NamedCluster): Start[] {
  return [
    {
      when: 'Replaces broken members or restores a snapshot, depending on the state of etcd',
      cluster: name,
      input: {},
    },
    {
      when: 'If a control-plane host is permanently lost and its agent does not respond',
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
      when: 'Restores the critical namespaces from Velero, once the API responds',
      cluster: name,
      input: { fallback: 'velero' },
    },
  ];
}

function eksProcedure({ aws, kubectl, facts, context }: NamedCluster): ByHand {
  const named = facts.kind === 'eks' ? facts.eks?.name : undefined;
  const cluster = named ?? /^arn:[^:]+:eks:[^:]+:\d+:cluster\/([A-Za-z0-9][\w-]*)$/.exec(context)?.[1] ?? '';
  return {
    title: 'check the EKS control plane',
    steps: [
      {
        what: 'Check the cluster status in AWS, and the readiness of the API server.',
        commands: `
EKS_CLUSTER=${cluster}
${aws} eks describe-cluster --name "\${EKS_CLUSTER:?}" --query 'cluster.[status,version,health.issues]'
${kubectl} get --raw '/readyz?verbose'`,
        note:
          'If the API does not respond, open a case with AWS Support. If objects are missing, restore them with “namespace-restore”. If the cluster is lost, use ' +
          '“cross-cluster-restore” to restore into another cluster.',
      },
    ],
  };
}
