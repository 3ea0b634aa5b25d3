import { detailOf } from '../../../../contracts/recovery/result.ts';
import { runChildRecovery } from '../../../engine/child-recovery.ts';
import { EndedByStep } from '../../../engine/failure.ts';
import { undoing } from '../../../engine/retries.ts';
import type { ScenarioContext } from '../../../engine/scenario.ts';
import { onHost } from '../../../shared/etcd/on-host.ts';
import { hostWaitOptions, limits } from '../../../shared/etcd/proxies.ts';
import * as etcdBackup from '../../etcd-backup/contract.ts';
import type { DrillStepState } from '../model.ts';

/** Without a snapshot from after the restore, recovering etcd would discard what the drill restored. */
export async function saveEtcd(cluster: string, memory: DrillStepState, context: ScenarioContext): Promise<string> {
  const { workflowId: drill } = context;
  // The longest retention, so that a drill does not delete snapshots that the cluster's own schedule keeps.
  const retention = { lockDays: 0, keepCount: 1000, keepDays: 3650 };
  const input: etcdBackup.EtcdBackupInput = { cluster, ...retention, approval: 'automatic', reason: `drill ${drill}` };
  const workflowId = etcdBackup.workflowId(input);
  const { workflowType } = etcdBackup;
  const result = await runChildRecovery({ workflowType, workflowId, input }, context, (id) => memory.children.push(id));
  const description = `${workflowId} ended ${result.status}: ${detailOf(result)}`;
  // With `partial` the snapshot is stored, and the result names what a restore would lack.
  if (result.status === 'recovered' || result.status === 'partial') return description;
  throw new EndedByStep({ code: 'child-not-recovered', target: `etcd of ${cluster}`, message: description });
}

/** Simulates a failed disk: stops etcd and moves its data directory aside. Nothing is deleted. */
export async function loseEtcdData(cluster: string, host: string, recoveryId: string): Promise<string> {
  const agent = onHost(cluster, host, hostWaitOptions(limits.stop));
  await agent.stopStaticPods({ pods: ['etcd'], limitSeconds: limits.stop });
  const aside = await agent.setAsideEtcdData({ recoveryId });
  return `etcd on ${host} is stopped; ${aside?.path === undefined ? 'it had no data' : `its data was moved to ${aside.path}`}`;
}

/** Moves the data back only if etcd is still down. Otherwise the recovered data is newer. */
export async function restoreEtcdData(cluster: string, host: string, recoveryId: string): Promise<string> {
  const agent = onHost(cluster, host, undoing);
  const { etcd } = await agent.readHostFacts();
  if (etcd.status !== null)
    return `etcd on ${host} is running; its data from before the drill remains next to the data directory`;
  await agent.stopStaticPods({ pods: ['etcd'], limitSeconds: limits.stop });
  const description = await agent.putBackEtcdData({ recoveryId });
  await agent.startStaticPods({ pods: ['etcd'], limitSeconds: limits.start, untilListening: true });
  await agent.waitApiServerReady({ limitSeconds: limits.apiServer });
  return description;
}
