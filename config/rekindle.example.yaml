# yaml-language-server: $schema=./rekindle.schema.json
#
# The inventory: which clusters there are, how to reach them, and what the organisation decided about recovering them.
# Copy it to rekindle.yaml (or name it in REKINDLE_CONFIG), then run `npx rekindle config check`.
# No secret belongs here: name a file that holds it.
version: 1

# TEMPORAL_ADDRESS and TEMPORAL_NAMESPACE of the environment win over this. Temporal must not run in a cluster named below.
temporal:
  address: temporal.example.com:7233
  namespace: disaster-recovery
  taskQueue: rekindle
  heartbeatIntervalSeconds: 5
  heartbeatTimeoutSeconds: 20 # a killed worker's activities are retried after this time
  tls:
    caFile: /etc/rekindle/tls/ca.crt
    certFile: /etc/rekindle/tls/tls.crt
    keyFile: /etc/rekindle/tls/tls.key

# Everything that Temporal stores is encrypted with the first key; older ones stay in the file as long as their histories.
codec:
  keyFile: /etc/rekindle/codec-keys.json # mode 0600

aws:
  s3ForcePathStyle: false # true for S3-compatible stores that want the bucket in the path

# Who must approve. A plan that nobody answers in time is refused, with nothing changed.
approval:
  default: required
  # fourEyes: true # whoever asked for a recovery may not approve it
  timeoutMinutes: 60
  byScenario:
    etcd-backup: automatic
    cluster-backup: automatic
    config-backup: automatic

# Called in this order.
contacts:
  - name: Platform on-call
    role: first responder
    phone: "+1 555 0100"
    chat: "#incident-platform"
  - name: Jo Meyer
    role: head of platform
    email: jo.meyer@example.com
    escalateAfterMinutes: 30

# Who is told when a recovery needs a person, and how it ended. Secrets are read from a file or a variable of the worker's environment.
notifications:
  consoleUrl: https://rekindle.example.com
  channels:
    - name: incidents
      kind: slack # also Mattermost and Rocket.Chat
      url: { file: /etc/rekindle/slack-webhook }
    - name: on-call
      kind: pagerduty
      on: [approval, operator, problem]
      routingKey: { environment: PAGERDUTY_ROUTING_KEY }

# What alerts and AWS events start, once `npx rekindle server` gets them: a plan that waits for a person. The first rule that matches decides.
alerts:
  cooldownMinutes: 15 # after a recovery, for the same target
  # alertmanager: { url: https://alertmanager.example.com } # asked for what `max_alerts` left out
  rules:
    - name: lost-claim
      match: { alertname: PersistentVolumeClaimLost }
      scenario: volume-rebind
      input: { cluster: "{{ cluster }}", namespace: "{{ namespace }}", pvc: "{{ persistentvolumeclaim }}" }
    - name: etcd-without-quorum
      match:
        { alertname: [EtcdWithoutQuorum, EtcdWithoutLeader, EtcdMemberDown, etcdInsufficientMembers, etcdNoLeader] }
      scenario: etcd-restore
      input: { cluster: "{{ cluster }}" }
    - name: nodes-not-ready
      match: { alertname: [NodesNotReady, NodeNotReady, NodeUnready] } # NodeUnready: the chart's previous name
      scenario: node-replacement
      input: { cluster: "{{ cluster }}" }
    - name: instance-gone
      from: aws
      match:
        { source: aws.ec2, detail-type: EC2 Instance State-change Notification, detail.state: [stopped, terminated] }
      scenario: node-replacement
      input: { cluster: prod }
    - name: volume-deleted
      from: aws
      match: { source: aws.ec2, detail.event: deleteVolume, region: us-east-1 }
      scenario: cluster-recovery
      input: { cluster: prod, layers: [data] }

clusters:
  prod:
    kind: self-managed
    context: prod # of the kubeconfig
    region: us-east-1
    controlPlane:
      hosts:
        - { name: prod-1, address: 10.0.0.11 }
        - { name: prod-2, address: 10.0.0.12 }
        - { name: prod-3, address: 10.0.0.13 }
    autoScalingGroups: [prod-workers-a, prod-workers-b, prod-workers-c]
    velero:
      namespace: velero
    buckets:
      artefacts: acme-rekindle-artefacts # saved definitions, reports
      etcd: acme-rekindle-etcd # must encrypt with a KMS key: snapshots hold every Secret
      velero: acme-rekindle-velero # veleroPrefix: the folder, where the storage location names one
    # 1 comes back first.
    criticalNamespaces:
      - { name: ingress, priority: 1 }
      - { name: production, priority: 2 }
    targets:
      recoveryTimeMinutes: 60
      recoveryPointMinutes: 1440
    consistencyChecks:
      - name: orders-database
        kind: postgresql
        namespace: production
        selector: app=db
        database: orders
        # Compared with the last baseline, as the counts of all tables are.
        figures:
          newest-order: select max(id) from orders
          # When the newest row was written: a drill measures by it how much data is lost.
          newest-row: select extract(epoch from max(placed_at)) from orders
        tolerancePercent: 1
      - name: storefront
        kind: http
        namespace: production
        service: web
        port: 80
        path: /healthz
        expectStatus: 200
    # For drills that rehearse the loss of this cluster: what they must not reach, beside its API server.
    drills:
      outOfReach: [orders.example.com:5432, payments.example.com:443]
    # Custom resources that drills and unpromoted restores may create in this cluster: an API group, or <plural>.<group>.
    allowedCustomResources: [rollouts.argoproj.io]
    # Only what differs from the top-level policy.
    approval:
      byScenario:
        volume-rebind: automatic
    # RBAC, network policies and kube-system, readable for whoever has one of the identities.
    configBackup:
      recipients: [age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p]
      # identityFile: /etc/rekindle/age-identity.txt # mode 0600; lets the worker restore from an archive
    # Where else copies of EBS snapshots are looked for; what is found there is named in the plan.
    snapshotCopies:
      regions: [eu-west-1]
      # accounts: ["444455556666"] # that share theirs
    policies:
      backups:
        default:
          schedule: 17 2 * * *
          ttlHours: 168
    # Started by itself; `npx rekindle schedules apply` brings it to Temporal.
    schedules:
      etcd-backup:
        every: 6h
        input: { keepCount: 30, keepDays: 30 }

  # On EKS etcd is out of reach: an etcd restore goes straight to Velero.
  dr:
    kind: eks
    eks: { name: dr } # Rekindle logs in with AWS credentials and needs no kubeconfig
    region: us-west-2
    # For a cluster in another AWS account: docs/accounts.md.
    # roleArn: arn:aws:iam::444455556666:role/rekindle-dr
    autoScalingGroups: [dr-workers]
    buckets:
      artefacts: acme-rekindle-artefacts-west
