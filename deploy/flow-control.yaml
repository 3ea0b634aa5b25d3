# Optional: reserves API server capacity for restores (API Priority and Fairness). Without it, a worker that authenticates as a user
# shares `global-default` (49 of 600 seats) with everyone who is investigating the incident.
# A ServiceAccount is not in these groups. It uses the larger `workload-low`, unless you add it to `subjects`.
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata:
  name: rekindle-restores
spec:
  type: Limited
  limited:
    # About 130 seats with the default levels. A restore has at most 128 writes in flight.
    nominalConcurrencyShares: 70
    # Other levels borrow the seats while no restore is running.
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
