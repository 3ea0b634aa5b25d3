/** The runs that make a release store its formats. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseDocument } from 'yaml';
import { standbyRegion } from '../../../../sandbox/aws/account.ts';
import { openContext } from '../../../../sandbox/context.ts';
import type { Release } from './release.ts';

function setInProd(release: Release, path: readonly string[], value: unknown): void {
  const file = join(release.sandboxDir, 'rekindle.yaml');
  const inventory = parseDocument(readFileSync(file, 'utf8'));
  inventory.setIn(['clusters', 'prod', ...path], value);
  writeFileSync(file, inventory.toString());
}

export async function startWorkers(release: Release): Promise<void> {
  // From 0.3.0 on, a sandbox role has an optional policy only once it is attached.
  const { attachClusterPolicy } = await import(join(release.checkout, 'sandbox/aws/parts.ts'));
  await attachClusterPolicy?.(openContext(release.sandboxDir), 'prod', 'offsite-destination', standbyRegion);
  if (release.has('activities/offsite'))
    setInProd(release, ['policies', 'backups', 'production', 'copies'], [{ region: standbyRegion }]);
  release.startService(['worker']);
  release.startService(['agent', '--config', join(release.sandboxDir, 'hosts/prod-1/agent.yaml')]);
}

export async function runBackupsAndDrills(release: Release): Promise<void> {
  await release.recover('etcd-backup');
  await release.recover('config-backup');
  await release.sandbox('break', 'volume-deleted');
  await release.recover('volume-rebind', { namespace: 'production', pvc: 'data-db-0' });
  if (release.has('workflows/scenarios/consistency-check', 'workflows/consistency-check')) {
    await release.recover('consistency-check', { namespace: 'production', baseline: 'record' });
  }
  const restoreTest = release.has('activities/velero/backup/restore-tests.ts', 'activities/backups/restore-tests.ts')
    ? { restoreTest: 'production/data-db-0' }
    : {};
  await release.recover('cluster-backup', { policy: 'production', ...restoreTest });
  if (release.has('workflows/scenarios/recovery-drill', 'workflows/recovery-drill')) {
    // Twice, so that the second report has a trend.
    await release.recover('recovery-drill', { drillCluster: 'dr' });
    await release.recover('recovery-drill', { drillCluster: 'dr' });
  }
}

/** After the backups: these runs read them, or interrupt the cluster. */
export async function runRestoresAndCommands(release: Release): Promise<void> {
  if (release.has('client/reports/evidence.ts', 'client/evidence')) {
    const today = new Date().toISOString().slice(0, 10);
    const output = join(release.sandboxDir, 'evidence');
    await release.rekindle('evidence', '-c', 'prod', '--from', today, '--to', today, '--output', output);
  }
  setInProd(release, ['schedules'], { 'config-backup': { cron: '0 0 1 7 *' } });
  await release.rekindle('schedules', 'apply');
  await release.recover('etcd-restore', { force: true });
}
