import { isCancellation } from '@temporalio/workflow';
import type {
  CheckSnapshotInput,
  CountedNames,
  EtcdClusterFacts,
  HostFacts,
} from '../../../../activities/etcd/agent/host/contract.ts';
import { isRefusal } from '../../../../errors/codes.ts';
import { failureFacts } from '../../../engine/failure.ts';
import { onEveryHost, onHost, orNull } from '../../../shared/etcd/on-host.ts';
import { readCloudRewind, snapshotCheckOptions } from '../../../shared/etcd/proxies.ts';
import type { CheckedSnapshot, RewindImpact } from '../model.ts';

/**
 * Finds what the restore reverts, from the first host that can read the current objects, and its effect in AWS. Null
 * if no host can, which does not block the restore.
 */
export async function readRewindImpact(
  cluster: string,
  region: string,
  { bucket, record }: Extract<CheckedSnapshot, { kind: 'good' }>,
  hosts: readonly HostFacts[],
  etcd: EtcdClusterFacts | null,
): Promise<RewindImpact | null> {
  const endpoints = (etcd?.statuses ?? []).map(({ endpoint }) => endpoint);
  const snapshot = { region, bucket, key: record.key };
  for (const { host } of hosts) {
    const question = { snapshot, sha256: record.sha256, endpoints };
    const objects = await orNull(() => onHost(cluster, host, snapshotCheckOptions).readEtcdRewind(question));
    if (objects === null) continue;
    const [lost, returning] = [objects.lost, objects.returning];
    const cloud = await orNull(() =>
      readCloudRewind({
        cluster,
        region,
        lostVolumes: listNamesOfKind(lost, 'persistentvolumes'),
        returningVolumes: listNamesOfKind(returning, 'persistentvolumes'),
        lostNodes: listNamesOfKind(lost, 'nodes'),
        returningNodes: listNamesOfKind(returning, 'nodes'),
      }),
    );
    return { objects, cloud };
  }
  return null;
}

function listNamesOfKind({ names }: CountedNames, kind: string): string[] {
  return names.filter((name) => name.startsWith(`${kind} `)).map((name) => name.slice(kind.length + 1));
}

/**
 * Checks the snapshot on all hosts in parallel, so that a failed or different download shows before planning, and no
 * host downloads it twice. Null if there are no hosts.
 */
export async function checkSnapshotOnHosts(
  cluster: string,
  hosts: readonly { readonly host: string; readonly agentDaemonSet?: string }[],
  input: CheckSnapshotInput,
): Promise<CheckedSnapshot | null> {
  const { bucket, key } = input;
  const checked = await onEveryHost(hosts, async ({ host, agentDaemonSet }): Promise<CheckedSnapshot> => {
    try {
      const question = agentDaemonSet === undefined ? input : { ...input, findAgent: true };
      const { hasAgentDaemonSet, ...record } = await onHost(cluster, host, snapshotCheckOptions).checkEtcdSnapshot(
        question,
      );
      return { kind: 'good', bucket, key, record, ...(hasAgentDaemonSet !== undefined && { hasAgentDaemonSet }) };
    } catch (error) {
      const { code, message } = failureFacts(error);
      if (isCancellation(error) || !isRefusal(code)) throw error;
      return { kind: 'bad', bucket, key, code, message };
    }
  });
  const withAgent = checked.find((one) => 'hasAgentDaemonSet' in one);
  return checked.find(({ kind }) => kind === 'bad') ?? withAgent ?? checked[0] ?? null;
}
