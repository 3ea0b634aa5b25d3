# Optional: a share of the API server's capacity that belongs to restores (API Priority and Fairness). Without it a worker that is a user shares
# `global-default`, 49 of 600 seats, with every person and tool that is looking at the incident, and each slows the other down.
# A worker that is a ServiceAccount has no such groups: it is in `workload-low`, which is larger, or add it to `subjects`.
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata:
  name: rekindle-restores
spec:
  type: Limited
  limited:
    # About 130 seats beside the default levels: a restore has at most 128 writes under way.
    nominalConcurrencyShares: 70
    # Most days nothing is restored, and other levels borrow the seats.
    lendablePercent: 90
    limitResponse:
      type: Queue
      queuing: { queues: 16, handSize: 4, queueLengthLimit: 64 }
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata:
  name: rekindle-restores
spec:
  priorityLevelConfiguration:
    name: rekindle-restores
  # After the schemas of the control plane (up to 900), before `service-accounts` (9000) and `global-default` (9900).
  matchingPrecedence: 8000
  distinguisherMethod:
    type: ByNamespace
  rules:
    - subjects:
        - kind: Group
          group: { name: "rekindle:namespace-restore-existing" }
      resourceRules:
        - { verbs: [create, patch, delete], apiGroups: ["*"], resources: ["*"], namespaces: ["*"], clusterScope: true }
