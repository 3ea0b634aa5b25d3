import { decide } from '../../../../../workflows/scenarios/etcd-backup/decide.ts';
import type { BackupFacts } from '../../../../../workflows/scenarios/etcd-backup/model.ts';
import { controlPlane, etcdOf, hostOf, names, settings } from '../etcd-restore/members-world.ts';

export const now = Date.parse('2026-01-02T00:00:00.000Z');

/** On a healthy cluster without a snapshot, but for what is changed. */
export function backupVerdict(change: Partial<BackupFacts> = {}, options: { force?: boolean } = {}) {
  const facts: BackupFacts = {
    controlPlane,
    hosts: names.map((name) => ({ host: `host-${name}`, facts: hostOf(name) })),
    etcd: etcdOf(),
    snapshots: { records: [], unusable: [] },
    ...change,
  };
  return decide({ input: { cluster: 'prod', dryRun: false, approval: 'automatic', ...options }, settings }, facts, now);
}
