import { inCode, otherClusters, type Procedure } from '../../shared/by-hand/procedure.ts';

export const procedure: Procedure = {
  repairs: false,
  symptom: ({ name }) =>
    `Once a quarter, and after every larger change of ${inCode(name)}, its backups or this runbook: a recovery that was never practised does not work on the day.`,
  starts: (source) =>
    otherClusters(source).map((target) => ({
      when: `Restores the critical namespaces into ${inCode(target.name)}, where nothing gets out, measures how long it takes and how much is lost, and takes everything away again`,
      cluster: source.name,
      input: { drillCluster: target.name, backup: 'latest' },
    })),
  byHand: (source) => [
    {
      title: 'practise without Rekindle',
      before: `Somebody who has never done it follows this page, and nobody helps. Note each minute: from the first command to the last check it is the recovery time.`,
      steps: [
        {
          what: 'Make each namespace beforehand, closed: a restored application must not reach production.',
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
          note: 'The last command must fail. If it gets through, the network of that cluster does not know NetworkPolicies: restore nothing there.',
        },
        {
          what: 'Restore into it as under “cross-cluster-restore”, with `--namespace-mappings`, and check the data as under [Verification](#verification).',
        },
        {
          what: 'Take it away again, and look that its volumes are gone.',
          commands: `
kubectl --context "\${TARGET:?}" delete namespace "\${NAMESPACE:?}"
kubectl --context "\${TARGET:?}" get persistentvolumes`,
          note: 'Volumes whose policy is `Retain` stay: delete their PersistentVolumes, then the volumes in EC2.',
        },
      ],
    },
  ],
};

function apiServerOf(kind: 'self-managed' | 'eks'): string {
  return `API_SERVER_OF_PRODUCTION ${kind === 'eks' ? 443 : 6443}`;
}
