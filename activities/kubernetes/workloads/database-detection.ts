import type { DatabaseKind, DetectDatabaseInput, DetectedDatabase } from './contract.ts';

/** Exact match on the last segment of the image name, which excludes `postgres-exporter` and `pgbouncer`. */
const imageNames: Readonly<Record<string, DatabaseKind>> = {
  postgres: 'postgresql',
  postgresql: 'postgresql',
  'postgresql-repmgr': 'postgresql',
  postgis: 'postgresql',
  timescaledb: 'postgresql',
  'timescaledb-ha': 'postgresql',
  pgvector: 'postgresql',
  spilo: 'postgresql',
  'crunchy-postgres': 'postgresql',
  'crunchy-postgres-gis': 'postgresql',
  mysql: 'mysql',
  'mysql-server': 'mysql',
  'percona-server': 'mysql',
  percona: 'mysql',
  mariadb: 'mariadb',
  'mariadb-galera': 'mariadb',
  mongo: 'mongodb',
  mongodb: 'mongodb',
  'mongodb-community-server': 'mongodb',
  redis: 'redis',
  'redis-stack-server': 'redis',
  'redis-cluster': 'redis',
  valkey: 'redis',
  'valkey-cluster': 'redis',
  'mongodb-sharded': 'mongodb',
};

/** Matched against `name:tag` of images only: Percona puts the same names in the labels of its proxies and backup pods. */
const imagePatterns: readonly (readonly [RegExp, DatabaseKind])[] = [
  [/^spilo(-cdp)?-\d+(:|$)/, 'postgresql'],
  [/^percona-distribution-postgresql(-with-postgis)?(:|$)/, 'postgresql'],
  [/^percona-postgresql-operator:.*-ppg[\d.]+-postgres/, 'postgresql'],
  [/^percona-xtradb-cluster(:|$)/, 'mysql'],
  [/^percona-server-mongodb(:|$)/, 'mongodb'],
];

/** Declares the database if the image name does not show it. */
const databaseAnnotation = 'rekindle.io/database';
const nameLabel = 'app.kubernetes.io/name';

/** Detects a pod's database and its container. Precedence: inventory, annotation, label, image. */
export function detectDatabase({ pod, declared = null }: DetectDatabaseInput): DetectedDatabase | null {
  const byImage = pod.containers.flatMap(({ name, image }) => {
    const kind = kindOfImage(image);
    return kind === null ? [] : [{ kind, container: name, basis: `image ${image}` }];
  });
  const hints: readonly (readonly [DatabaseKind | null, string])[] = [
    [declared, 'inventory'],
    [kindOf(pod.annotations?.[databaseAnnotation]), `annotation ${databaseAnnotation}`],
    [kindOf(pod.labels?.[nameLabel]), `label ${nameLabel}`],
  ];
  for (const [kind, basis] of hints) {
    if (kind === null) continue;
    const container = byImage.find((found) => found.kind === kind)?.container ?? pod.containers[0]?.name;
    if (container !== undefined) return { kind, container, basis };
  }
  return byImage[0] ?? null;
}

function kindOf(name: string | undefined): DatabaseKind | null {
  return name !== undefined && Object.hasOwn(imageNames, name) ? (imageNames[name] ?? null) : null;
}

/** `registry:5000/bitnami/postgresql:16.2@sha256:...` is matched as `postgresql:16.2`. */
function kindOfImage(image: string): DatabaseKind | null {
  const tagged = (image.split('@')[0] ?? '').split('/').at(-1) ?? '';
  return kindOf(tagged.split(':')[0]) ?? imagePatterns.find(([pattern]) => pattern.test(tagged))?.[1] ?? null;
}
