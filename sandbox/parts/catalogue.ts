/** The programs that the sandbox is made of, at the versions that it was tried with. */
export const partVersions = {
  temporal: '1.5.1',
  /** The server as it runs in production, with its tool for schemas. Only the bench of scale and one file of the matrix need it. */
  'temporal-server': '1.29.1',
  etcd: '3.6.16',
  etcdctl: '3.6.16',
  etcdutl: '3.6.16',
  'kube-apiserver': '1.36.3',
  'kube-controller-manager': '1.36.3',
  'kube-scheduler': '1.36.3',
  /** With what a person looks around; the sandbox itself does not need it. */
  kubectl: '1.36.3',
  /** conda-forge's builds. They replace the versions above on a machine that would otherwise compile those. */
  'kubernetes-conda': '1.34.3',
  'temporal-conda': '1.7.0',
  /** The oldest version that EKS supports. Only `REKINDLE_SANDBOX_KUBERNETES` selects it. */
  'kubernetes-oldest': '1.32.3',
  /** The AWS CLI: any version on PATH is taken. */
  aws: '1.45.11',
  /** The commands of the runbook read JSON with it; any version on PATH is taken. */
  jq: '1.8',
  kwok: '0.8.0',
  /** Only `up --with karpenter` builds it. `modules/karpenter` pins the same version. */
  karpenter: '1.14.1',
  velero: '1.18.3',
  'velero-plugin-for-aws': '1.14.3',
  moto: '5.2.5',
  /** Opens the archives of a configuration backup without us. */
  age: '1.2.1',
  /** Any PostgreSQL from 13 on that the machine has is taken; this is the one that is installed when it has none. */
  postgresql: '18.6.3',
  /** MariaDB and Redis are fetched when the first pod needs them. Any MariaDB from 10.6, and any Redis from 6 on, that the machine has is taken. */
  mariadb: '10.11',
  redis: '7.0',
  /** Fetched when the first pod needs them, which only the matrix has: MySQL 8 and MongoDB have no Debian packages. */
  mysql: '8.4',
  mongodb: '8',
  mongosh: '2.12.0',
  /** The oldest and newest series in conda-forge. Only the tests of the database checks need them. */
  'postgresql-oldest': '9.5',
  'postgresql-newest': '18',
  'mysql-oldest': '5.7',
  'mysql-newest': '9.6',
  'mongodb-oldest': '4.2',
  'mongodb-newest': '8.3',
  'redis-oldest': '6.2',
  'redis-newest': '8.8',
  'valkey-oldest': '9.0',
  'valkey-newest': '9.1',
  /** Two builds of one version with different collation libraries, as before and after an image update. */
  'postgresql-icu75': '17',
  'postgresql-icu78': '17',
  /** Only `npm run conformance` needs it. */
  schemathesis: '4.32.5',
  /** With promtool and Alertmanager, as Debian has them. Only tests of alerts need them. */
  prometheus: '2',
  /** Only tests need Helm, and the CRDs that the chart uses. */
  helm: '3',
  helm4: '4',
  'prometheus-operator-crds': '0.92.1',
  /** Only the test of the Dockerfile and the compose file needs them. */
  hadolint: '2.15.1',
  'docker-compose': '5',
  /** Only `npm run lint:deploy` needs them. */
  actionlint: '1.7.12',
  'cfn-lint': '1.64.0',
  /** Any Chromium or Chrome that the machine has is taken. Only tests of pages need one. */
  chromium: 'stable',
  /** CustomResourceDefinitions are YAML files in a directory; these are those of the CSI snapshot API. */
  'snapshot-crds': '8.4.0',
  /** Only the tests with real operators build these. `modules/controllers` and `modules/argo-cd` pin the same versions. */
  'prometheus-operator': '0.92.1',
  'flux-source': '1.9.0',
  'flux-kustomize': '1.9.6',
  // 3.2.12 does not compile.
  'argo-cd': '3.2.11',
  /** The rest is for `npm run test:real`. `kubeadm` includes the kubelet, kubectl and the control plane of its version. */
  kubeadm: '1.34.3',
  crictl: '1.34.0',
  nodejs: '24',
  /** With the sidecars that `modules/ebs-csi` pins. */
  'ebs-csi-driver': '1.63.0',
  /** The configuration template and the SQL schemas that Temporal's images hold. */
  'temporal-server-files': '1.29.1',
  /** `modules/cloudnative-pg` pins the same versions. */
  'cloudnative-pg': '1.30.2',
  'barman-plugin': '0.15.0',
  barman: '3.20.1',
  coredns: '1.8.4',
  'debian-base': 'bookworm',
  'debian-host': 'bookworm',
  'debian-tools': 'bookworm',
  'debian-postgresql': 'bookworm',
} as const;

export type PartName = keyof typeof partVersions;

export const partNames = Object.keys(partVersions) as PartName[];

export const PartSource = { path: 'path', cache: 'cache', download: 'download', build: 'build' } as const;
export type PartSource = (typeof PartSource)[keyof typeof PartSource];

export interface LocatedPart {
  readonly name: PartName;
  readonly version: string;
  /**
   * The executable; for `moto` that is `moto_server`; for `postgresql` the directory that holds `postgres`, `initdb` and `psql`;
   * for `mariadb`, `mysql`, `mongodb` and `redis` the directory that has their `bin`, `sbin` and `lib`; for the `-crds` the directory that holds the YAML files.
   */
  readonly path: string;
  readonly source: PartSource;
}
