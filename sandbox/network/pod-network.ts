/** Keeps for every pod with policies the file by which its `nc` is held back. Invariant: the file is there before the pod is told of it. */
import { mkdirSync, rmSync } from 'node:fs';
import type { V1Pod } from '@kubernetes/client-node';
import { databaseAnnotation } from '../cluster/kwok-stages.ts';
import type { ClusterView } from '../controllers/cluster-view.ts';
import { publishExecTarget } from '../controllers/kubelet/exec-target.ts';
import { isShellPod } from '../controllers/kubelet/shell-pods.ts';
import { ObjectStore } from '../controllers/kubernetes/object-store.ts';
import { resources } from '../controllers/kubernetes/resource.ts';
import { writeIfChanged } from '../write-if-changed.ts';
import { egressFile, egressVariable, type NetworkPolicy, podEgress } from './pod-egress.ts';

/** Follows policies and pods until `signal` is aborted. */
export async function runPodNetwork(view: ClusterView, folder: string, signal: AbortSignal): Promise<void> {
  mkdirSync(folder, { recursive: true });
  const policies = new ObjectStore<NetworkPolicy>(view.api, resources.networkPolicies, view.report);
  const look = (pod: V1Pod): void => {
    const file = egressFile(folder, pod);
    const rules = podEgress(pod, policies.list());
    if (rules === null) {
      rmSync(file, { force: true });
      return;
    }
    writeIfChanged(file, `${rules.join('\n')}\n`);
    // That of a database is told with the rest of its variables.
    if (pod.metadata?.annotations?.[databaseAnnotation] !== undefined || pod.metadata?.deletionTimestamp) return;
    // It has no network at all.
    if (isShellPod(pod)) return;
    publishExecTarget(view.api, pod, { [egressVariable]: file }).catch((error: Error) => view.report(error.message));
  };
  view.pods.onChange((_key, now, before) => {
    if (now !== undefined) look(now);
    else if (before !== undefined) rmSync(egressFile(folder, before), { force: true });
  });
  policies.onChange((_key, now, before) => {
    const namespace = (now ?? before)?.metadata?.namespace;
    for (const pod of view.pods.list()) if (pod.metadata?.namespace === namespace) look(pod);
  });
  await policies.run(signal);
}
