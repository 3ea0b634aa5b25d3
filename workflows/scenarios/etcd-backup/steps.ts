import { describeRetention } from '../../../contracts/etcd-snapshots.ts';
import { plural } from '../../../lib/text.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import { onHost } from '../../shared/etcd/on-host.ts';
import { pruneEtcdSnapshots, snapshotTransferOptions } from '../../shared/etcd/proxies.ts';
import type { BackupPlanData, BackupStepState } from './model.ts';

export function takeSnapshot(
  work: BackupPlanData,
  memory: BackupStepState,
  { recoveryId, workflowId }: ScenarioContext,
): Step {
  const { cluster, region, bucket, host, lockDays } = work;
  return {
    id: 'take-snapshot',
    label: 'Take and test a snapshot',
    title: 'Take an etcd snapshot, test-restore it and upload it',
    target: `member ${work.member}`,
    effect: 'create',
    expectedSeconds: 20,
    skippable: false,
    undo: null,
    run: async () => {
      const taken = await onHost(cluster, host, snapshotTransferOptions).takeEtcdSnapshot({
        recoveryId,
        workflowId,
        region,
        bucket,
        lockDays,
      });
      memory.key = taken.key;
      memory.sha256 = taken.sha256;
      memory.revision = taken.revision;
      memory.totalKeys = taken.totalKeys;
      return `s3://${bucket}/${taken.key}: revision ${taken.revision}, ${taken.totalKeys} keys, ${taken.bytes} bytes`;
    },
  };
}

export function pruneSnapshots({ cluster, region, bucket, keepCount, keepDays }: BackupPlanData): Step {
  return {
    id: 'prune',
    label: 'Delete expired backups',
    title: `Delete snapshots older than ${plural(keepDays, 'day')}, except the newest ${keepCount}`,
    target: `s3://${bucket}`,
    effect: 'delete',
    expectedSeconds: 2,
    skippable: true,
    undo: null,
    run: async () => {
      const {
        removed,
        kept,
        unsupported = [],
      } = await pruneEtcdSnapshots({ region, bucket, cluster, keepCount, keepDays });
      return describeRetention(removed.length, kept, unsupported);
    },
  };
}
