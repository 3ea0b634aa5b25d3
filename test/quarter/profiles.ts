/** The simulated clusters, and the inventory that their platform team wrote. */
import type { Place } from './aws/cloud.ts';

interface Policy {
  readonly schedule: string;
  readonly ttlHours: number;
  readonly namespaces?: readonly string[];
  readonly restoreTest?: { readonly gibPerDay: number };
}

export interface ClusterProfile extends Place {
  readonly name: string;
  readonly checkEveryHours: number;
  readonly policies: Readonly<Record<string, Policy>>;
  /** The destination of the policy `default`. */
  readonly copy?: Place;
  /** The applications of the first day, each with the StorageClasses of its PVCs. */
  readonly applications: Readonly<Record<string, readonly string[]>>;
  /** The fields of the inventory that choose the critical namespaces and their RPOs. */
  readonly objectives: object;
  /** States the same objectives for the oracle, and the labels that the namespace gets. */
  classify(namespace: string): { readonly rpoHours: number | null; readonly labels?: object };
}

const rpo = (hours: number) => ({ recoveryPointMinutes: hours * 60 });
const isTeam = (namespace: string) => namespace.startsWith('team-');

export const profiles: readonly ClusterProfile[] = [
  {
    name: 'prod',
    account: '111122223333',
    region: 'us-east-1',
    checkEveryHours: 12,
    policies: {
      default: { schedule: '0 2 * * *', ttlHours: 168, restoreTest: { gibPerDay: 500 } },
      payments: { schedule: '30 */6 * * *', ttlHours: 48, namespaces: ['payments'] },
    },
    applications: { payments: ['restricted'], billing: ['gp3'], portal: [] },
    objectives: {
      targets: rpo(26),
      criticalNamespaces: [
        { name: 'payments', priority: 1, targets: rpo(8) },
        { name: 'billing', priority: 2 },
        { name: 'portal', priority: 3 },
      ],
    },
    classify: (namespace) => ({ rpoHours: { payments: 8, billing: 26, portal: 26 }[namespace] ?? null }),
  },
  {
    name: 'europe',
    account: '444455556666',
    region: 'eu-west-1',
    checkEveryHours: 24,
    policies: { default: { schedule: '45 23 * * *', ttlHours: 120 } },
    copy: { account: '777788889999', region: 'eu-central-1' },
    applications: { orders: ['gp3'], 'team-search': ['restricted'] },
    objectives: {
      targets: rpo(30),
      criticalNamespaces: [
        { name: 'orders', priority: 1 },
        { pattern: 'team-*', priority: 2, targets: rpo(50) },
      ],
    },
    classify: (namespace) => ({ rpoHours: namespace === 'orders' ? 30 : isTeam(namespace) ? 50 : null }),
  },
  {
    name: 'pacific',
    account: '111122223333',
    region: 'ap-southeast-2',
    checkEveryHours: 12,
    policies: { default: { schedule: '55 11,23 * * *', ttlHours: 72 } },
    applications: { 'team-maps': ['gp3', 'restricted'], wiki: ['gp3'] },
    objectives: { criticalNamespaces: [{ labels: { tier: 'gold' }, priority: 1, targets: rpo(14) }] },
    classify: (namespace) => (isTeam(namespace) ? { rpoHours: 14, labels: { tier: 'gold' } } : { rpoHours: null }),
  },
];

export const getHeartbeatVariable = (cluster: string) => `QUARTER_HEARTBEAT_${cluster}`;

export function buildInventory(clusters: readonly ClusterProfile[], workerAccount: string) {
  const toRole = ({ account }: Place) =>
    account === workerAccount ? {} : { roleArn: `arn:aws:iam::${account}:role/rekindle` };
  const describe = (profile: ClusterProfile) => {
    const { name, region, policies, copy, checkEveryHours, objectives } = profile;
    const copies = copy && [{ region: copy.region, lockDays: 2, ...toRole(copy) }];
    return {
      kind: 'eks',
      eks: { name },
      region,
      ...toRole(profile),
      buckets: { artefacts: `${name}-artefacts`, velero: `${name}-velero` },
      policies: { backups: { ...policies, default: { ...policies.default, copies } } },
      schedules: { readiness: { every: `${checkEveryHours}h` } },
      heartbeat: { kind: 'healthchecks', url: { environment: getHeartbeatVariable(name) } },
      ...objectives,
    };
  };
  const channels = [
    { kind: 'pagerduty', name: 'pager', url: 'https://pager.invalid/', routingKey: { environment: 'QUARTER_SECRET' } },
    { kind: 'webhook', name: 'tickets', url: 'https://tickets.invalid/', secret: { environment: 'QUARTER_SECRET' } },
  ];
  return {
    version: 1,
    approval: { default: 'required' },
    notifications: { channels },
    clusters: Object.fromEntries(clusters.map((profile) => [profile.name, describe(profile)])),
  };
}
