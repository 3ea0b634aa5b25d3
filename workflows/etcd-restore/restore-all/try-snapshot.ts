import { isCancellation } from '@temporalio/workflow';
import type { CheckSnapshotInput } from '../../../activities/hosts/contract.ts';
import { isRefusal } from '../../../errors/codes.ts';
import { onEveryHost, onHost } from '../../etcd/on-host.ts';
import { trying } from '../../etcd/proxies.ts';
import { failureFacts } from '../../recovery/failure.ts';
import type { CheckedSnapshot } from '../facts.ts';

/**
 * The snapshot as each of the hosts finds it, all at once: one that cannot get it, or gets something else, is known before the plan,
 * and none has to download it again. Null when there is no host to ask.
 */
export async function trySnapshot(
  cluster: string,
  hosts: readonly { readonly host: string; readonly agentDaemonSet?: string }[],
  input: CheckSnapshotInput,
): Promise<CheckedSnapshot | null> {
  const { bucket, key } = input;
  const checked = await onEveryHost(hosts, async ({ host, agentDaemonSet }): Promise<CheckedSnapshot> => {
    try {
      const question = agentDaemonSet === undefined ? input : { ...input, findAgent: true };
      const { hasAgentDaemonSet, ...record } = await onHost(cluster, host, trying).checkEtcdSnapshot(question);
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
