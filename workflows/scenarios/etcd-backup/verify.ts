import type { SnapshotRecord } from '../../../activities/etcd/cluster/contract.ts';
import type { Precondition } from '../../../contracts/recovery/plan.ts';
import type { Judgement } from '../../../contracts/recovery/result.ts';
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
  const about = { claim: 'ready', target: `the hosts of ${cluster} for a restore`, source: 'the agents' } as const;
  return {
    ...about,
    run: async () => ({ ...about, ...evaluateRestorable(plan()?.preconditions.filter(isRestorePrecondition) ?? []) }),
  };
}

export function evaluateRestorable(hosts: readonly Precondition[]): Judgement {
  if (hosts.length === 0) return { outcome: 'unknown', detail: 'no host was looked at' };
  const unmet = hosts.filter(({ met }) => !met);
  if (unmet.length === 0) return { outcome: 'proved', detail: `${hosts.length} hosts: tools, versions, keys and room` };
  return {
    outcome: 'disproved',
    detail: unmet.map(({ name, detail }) => `${name}: ${detail}`).join('; '),
    next: 'The snapshot is stored. Correct this now: on the day when it is needed, etcd-restore would refuse because of it.',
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
  return { outcome: 'disproved', detail: `${detail}: not the snapshot that was taken, of revision ${revision}` };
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
  if (totalKeys === null) return { outcome: 'unknown', detail: 'nobody counted the keys' };
  const detail = `${totalKeys} keys${formerKeys === null ? ', and no snapshot before to compare with' : `, ${formerKeys} in the snapshot before`}`;
  return { outcome: totalKeys === 0 || totalKeys < (formerKeys ?? 0) / 2 ? 'disproved' : 'proved', detail };
}
