import { inCode, otherClusters, type Procedure } from '../../shared/by-hand/procedure.ts';

export const procedure: Procedure = {
  repairs: false,
  symptom: ({ name }) =>
    `Once a quarter, and after every major change to ${inCode(name)}, its backups or this runbook.`,
  starts: (source) =>
    otherClusters(source).map((target) => ({
      when: `Restore the critical namespaces into isolated namespaces of ${inCode(target.name)}, measure RTO and RPO, and delete everything afterwards`,
      cluster: source.name,
      input: { drillCluster: target.name, backup: 'latest' },
    })),
  byHand: (source) => [
    {
      title: 'run a drill without Rekindle',
      before:
        'Have an engineer who has never done this follow the page without help. The time from the first command to the last check is the recovery time.',
      steps: [
        {
          what: 'Create each namespace first, with a NetworkPolicy that keeps restored applications from reaching production.',
          commands: `
TARGET=
NAMESPACE=drill

kubectl --context "\${TARGET:?}" create namespace "\${NAMESPACE:?}"
kubectl --context "\${TARGET:?}" -n "\${NAMESPACE:?}" apply -f - <<'END'
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: drill }
spec: { podSelector: {}, policyTypes: [Ingress, Egress], ingress: [{ from: [{ podSelector: {} }] }], egress: [{ to: [{ podSelector: {} }] }] }
END
kubectl --context "\${TARGET:?}" -n "\${NAMESPACE:?}" run probe --rm -i --restart=Never --image=busybox:1.37 -- nc -z -w 3 ${apiServerOf(source.facts.kind)}`,
          note: 'The last command must fail. If it connects, that cluster does not enforce NetworkPolicies: do not restore there.',
        },
        {
          what: 'Restore into the namespace as described under “cross-cluster-restore”, with `--namespace-mappings`. Then check the data as described under [Verification](#verification).',
        },
        {
          what: 'Delete the namespace, and check that its volumes were deleted.',
          commands: `
kubectl --context "\${TARGET:?}" delete namespace "\${NAMESPACE:?}"
kubectl --context "\${TARGET:?}" get persistentvolumes`,
          note: 'Volumes with the `Retain` reclaim policy remain. Delete their PVs, then their EBS volumes.',
        },
      ],
    },
  ],
};

function apiServerOf(kind: 'self-managed' | 'eks'): string {
  return `API_SERVER_OF_PRODUCTION ${kind === 'eks' ? 443 : 6443}`;
}
