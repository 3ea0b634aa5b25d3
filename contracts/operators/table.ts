/** The operators that Rekindle knows. The inventory's `operators` adds rows and replaces those of the same kind. */

/** The value that makes an operator ignore its custom resource. */
export interface OperatorPause {
  /** The path in the custom resource. */
  readonly field: readonly string[];
  readonly value: string | boolean;
}

export interface OperatorRow {
  readonly name: string;
  /** Its custom resource. An ownerReference to it identifies what the operator manages. */
  readonly apiVersion: string;
  readonly kind: string;
  readonly plural: string;
  /** So does this label, whose value is the name of the custom resource. */
  readonly nameLabel?: string | undefined;
  /** Further labels that must match, if `nameLabel` is not unique to the operator. */
  readonly matchLabels?: Readonly<Record<string, string>> | undefined;
  readonly pause?: OperatorPause | undefined;
  /** The operator copies a member's data from its peers after the member's pod and PVCs are deleted. */
  readonly rebuildsMembers?: boolean | undefined;
  /** The condition of the custom resource that is True when it is healthy. */
  readonly healthyCondition?: string | undefined;
  /** The fields of `status` without which the operator does not accept its restored volumes. */
  readonly keepStatus?: readonly string[] | undefined;
  /** Its pods write to an archive or backup repository whose path a copy would keep. */
  readonly writesArchive?: boolean | undefined;
  /** The vendor's way to recover a volume, for an operator that is not automated. `describeProcedure` fills in the names. */
  readonly procedure?: string | undefined;
}

export const cloudNativePg = {
  ...{ name: 'CloudNativePG', apiVersion: 'postgresql.cnpg.io/v1', kind: 'Cluster', plural: 'clusters' },
  nameLabel: 'cnpg.io/cluster',
  pause: { field: ['metadata', 'annotations', 'cnpg.io/reconciliationLoop'], value: 'disabled' },
  ...{ rebuildsMembers: true, healthyCondition: 'Ready', writesArchive: true },
} as const satisfies OperatorRow;

/** Replicas of these do not refill one another, so a lost volume needs a snapshot. */
function prometheusRow(kind: string, plural: string): OperatorRow {
  return {
    ...{ name: 'the Prometheus operator', apiVersion: 'monitoring.coreos.com/v1', kind, plural },
    ...{ pause: { field: ['spec', 'paused'], value: true }, healthyCondition: 'Available' },
  };
}

const deleteMember = 'kubectl -n {namespace} delete pvc/{pvc} pod/{pod}';

function perconaRow(apiVersion: string, kind: string): OperatorRow {
  return {
    ...{ name: 'Percona', apiVersion, kind, plural: `${kind.toLowerCase()}s`, writesArchive: true },
    procedure: `With healthy peers, run \`${deleteMember}\`. If all volumes are lost, create a ${kind}Restore for {name}. \`spec.pause\` stops the database, so do not set it`,
  };
}

export const builtInOperators: readonly OperatorRow[] = [
  cloudNativePg,
  prometheusRow('Prometheus', 'prometheuses'),
  prometheusRow('Alertmanager', 'alertmanagers'),
  prometheusRow('ThanosRuler', 'thanosrulers'),
  {
    ...{ name: 'Strimzi', apiVersion: 'kafka.strimzi.io/v1', kind: 'Kafka', plural: 'kafkas' },
    ...{ nameLabel: 'strimzi.io/cluster', keepStatus: ['clusterId'] },
    pause: { field: ['metadata', 'annotations', 'strimzi.io/pause-reconciliation'], value: 'true' },
    procedure:
      'If every partition has an in-sync replica on another broker, run `kubectl -n {namespace} annotate pod {pod} strimzi.io/delete-pod-and-pvc=true`. ' +
      'If all volumes are lost, restore the PVCs, topics and users, create Kafka {name} with the annotation strimzi.io/pause-reconciliation=true, write its `status.clusterId`, and remove the annotation',
  },
  {
    ...{ name: 'ECK', apiVersion: 'elasticsearch.k8s.elastic.co/v1', kind: 'Elasticsearch', plural: 'elasticsearches' },
    nameLabel: 'elasticsearch.k8s.elastic.co/cluster-name',
    procedure: `If every shard has a replica on another node, run \`${deleteMember}\`. Otherwise restore an Elasticsearch snapshot into {name}: Elastic does not support restoring a copy of a disk`,
  },
  {
    ...{ name: 'Zalando', apiVersion: 'acid.zalan.do/v1', kind: 'postgresql', plural: 'postgresqls' },
    ...{ nameLabel: 'cluster-name', matchLabels: { application: 'spilo' }, writesArchive: true },
    procedure: `With a healthy leader, run \`${deleteMember}\`, then \`patronictl reinit {name} {pod}\` in the leader's pod if the member does not join. If all volumes are lost, create a postgresql whose \`spec.clone\` has the name {name} and its UID`,
  },
  {
    ...{ name: 'Crunchy', apiVersion: 'postgres-operator.crunchydata.com/v1beta1', kind: 'PostgresCluster' },
    ...{ plural: 'postgresclusters', nameLabel: 'postgres-operator.crunchydata.com/cluster', writesArchive: true },
    procedure: `With a healthy primary, run \`${deleteMember}\`. If all volumes are lost, set \`spec.backups.pgbackrest.restore\`, then run \`kubectl -n {namespace} annotate --overwrite postgrescluster {name} postgres-operator.crunchydata.com/pgbackrest-restore="$(date)"\``,
  },
  perconaRow('pxc.percona.com/v1', 'PerconaXtraDBCluster'),
  perconaRow('psmdb.percona.com/v1', 'PerconaServerMongoDB'),
  {
    ...{ name: 'RabbitMQ', apiVersion: 'rabbitmq.com/v1beta1', kind: 'RabbitmqCluster', plural: 'rabbitmqclusters' },
    procedure:
      'Run `kubectl -n {namespace} label rabbitmqcluster {name} rabbitmq.com/pauseReconciliation=true`, `kubectl -n {namespace} delete statefulset {name}-server --cascade=orphan` and ' +
      `\`${deleteMember}\`, then remove the label. The new member can be Ready in a cluster of its own, so check \`rabbitmqctl cluster_status\``,
  },
];
