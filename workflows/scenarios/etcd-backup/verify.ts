import type { SnapshotRecord } from '../../../activities/etcd/cluster/contract.ts';
import type { PlannedPrecondition } from '../../../contracts/recovery/plan.ts';
import type { Judgement } from '../../../contracts/recovery/result.ts';
import { plural } from '../../../lib/text.ts';
import type { Check, ScenarioContext } from '../../engine/scenario.ts';
import { onHost } from '../../shared/etcd/on-host.ts';
import { snapshotCheckOptions } from '../../shared/etcd/proxies.ts';
import type { BackupPlanData, BackupStepState } from './model.ts';
import { isRestorePrecondition } from './restorable.ts';

export function checks(
  work: BackupPlanData,
  memory: BackupStepState,
  { plan }: Pick<ScenarioContext, 'plan'>,
): readonly Check[] {
  return [storedSnapshotCheck(work, memory), keyCountCheck(work, memory), restoreReadinessCheck(work, plan)];
}

/** A snapshot is useless if the hosts cannot restore it. */
function restoreReadinessCheck({ cluster }: BackupPlanData, plan: ScenarioContext['plan']): Check {
  const about = {
    claim: 'ready',
    target: `restore readiness of the hosts of ${cluster}`,
    source: 'the agents',
  } as const;
  return {
    ...about,
    run: async () => ({ ...about, ...evaluateRestorable(plan()?.preconditions.filter(isRestorePrecondition) ?? []) }),
  };
}

export function evaluateRestorable(hosts: readonly PlannedPrecondition[]): Judgement {
  if (hosts.length === 0) return { outcome: 'unknown', detail: 'no host was checked' };
  const unmet = hosts.filter(({ met }) => !met);
  if (unmet.length === 0)
    return {
      outcome: 'proved',
      detail: `checked tools, versions, keys and disk space on ${plural(hosts.length, 'host')}`,
    };
  return {
    outcome: 'disproved',
    detail: unmet.map(({ name, detail }) => `not met: ${name}: ${detail}`).join('; '),
    next: 'The snapshot is stored, but etcd-restore would refuse to restore it. Fix the listed problems now.',
  };
}

/** Downloads the stored snapshot and test-restores it. */
function storedSnapshotCheck({ cluster, region, bucket, host }: BackupPlanData, memory: BackupStepState): Check {
  const about = {
    claim: 'restored',
    target: `s3://${bucket}/${memory.key}`,
    source: 'etcdutl snapshot restore',
  } as const;
  return {
    ...about,
    run: async () => {
      const { key } = memory;
      if (key === null) return { ...about, outcome: 'unknown', detail: 'no snapshot was stored' };
      return {
        ...about,
        ...evaluateStored(
          await onHost(cluster, host, snapshotCheckOptions).checkEtcdSnapshot({ region, bucket, key }),
          memory,
        ),
      };
    },
  };
}

/** Passes if the checked snapshot is the one that this run took. */
export function evaluateStored(record: SnapshotRecord, { key, sha256, revision }: BackupStepState): Judgement {
  const detail = `sha256 ${record.sha256}, revision ${record.revision}, etcd ${record.etcdVersion}`;
  if (record.key === key && record.sha256 === (sha256 ?? record.sha256) && record.revision === revision) {
    return { outcome: 'proved', detail };
  }
  return { outcome: 'disproved', detail: `${detail}: this is not the snapshot that was taken at revision ${revision}` };
}

function keyCountCheck({ cluster, formerKeys }: BackupPlanData, memory: BackupStepState): Check {
  const about = {
    claim: 'consistent',
    target: `the content of ${cluster}`,
    source: 'etcdutl snapshot status',
  } as const;
  return { ...about, run: async () => ({ ...about, ...evaluateContent(memory.totalKeys, formerKeys) }) };
}

/** Fails if the cluster has lost more than half of its keys since the previous snapshot. */
export function evaluateContent(totalKeys: number | null, formerKeys: number | null): Judgement {
  if (totalKeys === null) return { outcome: 'unknown', detail: 'the keys were not counted' };
  const detail = `${plural(totalKeys, 'key')}${formerKeys === null ? '; no previous snapshot to compare with' : `, ${formerKeys} in the previous snapshot`}`;
  return { outcome: totalKeys === 0 || totalKeys < (formerKeys ?? 0) / 2 ? 'disproved' : 'proved', detail };
}
