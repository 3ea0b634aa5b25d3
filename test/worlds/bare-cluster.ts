import { execFile } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { apiServerAnswers } from '../../sandbox/cluster/api-server-health.ts';
import { ensureKubeconfig, setUpKubeconfig } from '../../sandbox/cluster/cluster-directory.ts';
import type { SandboxContext } from '../../sandbox/context.ts';
import { endContainer } from '../../sandbox/hosts/container-process.ts';
import { runningContainer } from '../../sandbox/hosts/containers.ts';
import { controlPlanePart } from '../../sandbox/hosts/control-plane-part.ts';
import type { HostDirectory } from '../../sandbox/hosts/host-directory.ts';
import { parkManifest, returnManifest } from '../../sandbox/hosts/parked-manifests.ts';
import { ensurePart } from '../../sandbox/parts/ensure-part.ts';
import { waitFor } from '../../sandbox/processes/wait-for.ts';
import { temporarySandbox } from '../../sandbox/temporary-sandbox.ts';
import { chooseHostCount, clusterHosts } from '../../sandbox/topology.ts';

export interface BareCluster {
  readonly context: SandboxContext;
  readonly host: HostDirectory;
  /** Of a cluster admin, whom no share of the API server's time limits. Its context has the name `prod`. */
  readonly kubeconfig: string;
  /** Of somebody else in these groups. */
  identity(name: string, groups: readonly string[]): Promise<string>;
  /** What kubectl prints for the admin. */
  kubectl(...args: string[]): Promise<string>;
  /** Ends the API server at once; its host starts another after so many milliseconds. */
  killApiServer(awayMs?: number): Promise<void>;
  close(): Promise<void>;
}

/** etcd, an API server and the controllers of `prod`, in seconds: no nodes, no cloud, no Velero. */
export async function openBareCluster(hosts = 1): Promise<BareCluster> {
  const { sandbox, remove } = temporarySandbox('bare', () => {}, undefined);
  const { context } = sandbox;
  mkdirSync(join(context.dir), { recursive: true, mode: 0o700 });
  chooseHostCount(context, hosts);
  const part = controlPlanePart({ name: 'prod' });
  try {
    await part.start(context);
  } catch (error) {
    await remove();
    throw error;
  }
  const [host] = clusterHosts(context, 'prod');
  if (host === undefined) throw new Error('prod has no host');
  const kubeconfig = await setUpKubeconfig(context, 'prod');
  return {
    context,
    host,
    kubeconfig,
    async kubectl(...args) {
      const { path } = await ensurePart('kubectl', context.report);
      const options = { env: { KUBECONFIG: kubeconfig }, cwd: context.dir, maxBuffer: 64 * 1024 ** 2 };
      return (await promisify(execFile)(path, args, options)).stdout;
    },
    identity: (name, groups) => ensureKubeconfig(context, 'prod', name, { commonName: name, organizations: groups }),
    async killApiServer(awayMs = 0) {
      const running = runningContainer(host, 'kube-apiserver');
      if (running === undefined) throw new Error('no API server runs');
      if (awayMs > 0) parkManifest(host, 'kube-apiserver.yaml');
      await endContainer(running, 0);
      if (awayMs === 0) return;
      await sleep(awayMs);
      returnManifest(host, 'kube-apiserver.yaml');
      // It accepts writes before it is ready, so a restore can end earlier.
      await waitFor('the API server', () => apiServerAnswers(context, host), { timeoutMs: 120_000 });
    },
    close: remove,
  };
}
