import { CancellationScope, isCancellation, patched } from '@temporalio/workflow';
import type { Judgement } from '../../contracts/recovery/evidence.ts';
import { orNull } from '../etcd/on-host.ts';
import { deleteKubeletProbes, limits, probeKubelets } from '../etcd/proxies.ts';
import { failureFacts } from '../recovery/failure.ts';
import type { Check, ScenarioContext } from '../recovery/scenario.ts';
import { judgeKubelets, judgeProbeFailure } from './judge-restored.ts';
import type { HostsWork } from './work.ts';

/**
 * The kubelet of every Ready node acts on a pod that was created after the recovery. After a member replacement too: the kubelet of that
 * host lost its API server, and can take over a minute to reconnect. The probe pods are deleted however the check ends.
 */
export function kubeletChecks({ cluster }: HostsWork, { recoveryId, workflowId }: ScenarioContext): readonly Check[] {
  if (!patched('etcd-restore-kubelet-probes')) return [];
  const about = { claim: 'ready', target: `the kubelets of ${cluster}`, source: 'POST, LIST pods' } as const;
  const probe = async (): Promise<Judgement> => {
    try {
      return judgeKubelets(await probeKubelets({ cluster, recoveryId, workflowId, limitSeconds: limits.kubelets }));
    } catch (error) {
      if (isCancellation(error)) throw error;
      return judgeProbeFailure(failureFacts(error));
    }
  };
  const cleanUp = () => CancellationScope.nonCancellable(() => orNull(() => deleteKubeletProbes({ cluster })));
  return [
    {
      ...about,
      run: async () => {
        const judged = await probe().catch(async (cancelled: unknown) => {
          await cleanUp();
          throw cancelled;
        });
        const left = (await cleanUp()) === null ? `; ${leftOver}` : '';
        return { ...about, ...judged, detail: `${judged.detail}${left}` };
      },
    },
  ];
}

const leftOver =
  'the probe pods could not be deleted: run `kubectl -n kube-system delete pods -l rekindle.io/kubelet-probe`';
