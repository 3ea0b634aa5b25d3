import { describe, expect, it } from 'vitest';
import { checkInput } from '../../config/check-input.ts';
import type { Slug } from '../../contracts/catalogue.ts';
import type { RecoveryInput } from '../../contracts/recovery/input.ts';
import { type StartableScenario, scenarios } from '../../workflows/scenarios/index.ts';
import { damaged, judgeEach } from './hostile-values.ts';

/** Longest answer to a wrong input, characters. */
const longestMessage = 4_000;

/** An input that says as much as it can, by scenario: each of its places is damaged in turn. */
const valid: Partial<Record<Slug, Record<string, unknown>>> = {
  'volume-rebind': { namespace: 'production', pvc: 'data-db-0', snapshotId: 'snap-0123abcd', zone: 'us-east-1a' },
  'etcd-backup': { keepCount: 3, keepDays: 1, lockDays: 0 },
  'etcd-restore': { snapshot: 's3://backups/etcd/prod/x.db', fallback: 'velero', backup: 'latest' },
  'node-replacement': { autoScalingGroups: ['workers'], desiredCapacity: 3, drainNodes: ['ip-10-0-0-1.ec2.internal'] },
  'zone-evacuation': { zone: 'us-east-1a', movePvcs: ['shop/data'], snapshotTimeoutSeconds: 60 },
  undo: { recovery: 'volume-rebind/prod/shop/data-db-0', changedSecrets: 'keep' },
  cleanup: { olderThanSeconds: 60, namespaces: ['shop'] },
  'cluster-backup': { policy: 'default' },
  'config-backup': { restore: { archive: 'latest', kinds: ['Role'] } },
  'namespace-restore': {
    backup: 'nightly-1',
    namespaces: ['production'],
    resources: ['deployments.apps'],
    selector: 'tier=frontend',
    namespaceMapping: { production: 'staging' },
    existing: 'update',
    modifiers: [{ conditions: { groupResource: 'deployments.apps' }, patches: [] }],
  },
  'consistency-check': { namespace: 'production', checks: ['orders'], baseline: 'compare' },
  'restore-test': { namespace: 'production', pvc: 'data-db-0', keepSeconds: 60 },
  'cluster-recovery': { layers: ['data'], namespaces: ['production'] },
  'recovery-drill': { drillCluster: 'dr', backup: 'random', namespaces: ['production'] },
  'cross-cluster-restore': {
    fromCluster: 'dr',
    toCluster: 'prod',
    backup: 'latest',
    zoneMapping: { 'us-east-1a': 'us-east-1b' },
  },
};

const shared = {
  cluster: 'prod',
  dryRun: true,
  approval: 'required',
  reason: 'why',
  incident: 'INC-1',
  requestedBy: 'jo',
};

/** Whatever is accepted becomes an id in paths, URLs and lists of Temporal. */
const safeId = /^[a-z0-9-]+(\/[A-Za-z0-9.:,_@+-]+)+$/;

describe.each(scenarios.map((scenario) => [scenario.slug, scenario] as const))('the input of %s', (slug, scenario) => {
  const base = { ...shared, ...valid[slug] };

  it('that is damaged here and there is either right or refused in a few lines', async () => {
    expect(checkInput(scenario.schema, base)).toMatchObject({ ok: true });
    await judgeEach(damaged(base), (input) => judge(scenario, input), 1_500);
  });
});

function judge(scenario: StartableScenario, input: unknown): void {
  const checked = checkInput(scenario.schema, input);
  if (!checked.ok) {
    expect(checked.message.length).toBeLessThan(longestMessage);
    expect(checked.message).not.toMatch(/[^\P{Cc}\n]|[\u202a-\u202e]/u);
    return;
  }
  const id = scenario.workflowId(checked.input as unknown as RecoveryInput);
  expect(id).toMatch(safeId);
  expect(id.split('/')).not.toContain('..');
  expect(id.length).toBeLessThan(1_000);
}
