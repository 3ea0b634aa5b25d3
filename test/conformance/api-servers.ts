/**
 * Several clusters that are API servers alone, for what has to be compared object by object: no controller changes anything in between.
 * They share one etcd, each with a prefix of its own.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { KubernetesPort } from '../../activities/kubernetes/api/port.ts';
import { connectKubernetes } from '../../activities/kubernetes/client/client.ts';
import { readyBehind } from '../../sandbox/cluster/api-server-health.ts';
import { clusterServer, setUpKubeconfig } from '../../sandbox/cluster/cluster-directory.ts';
import type { SandboxContext } from '../../sandbox/context.ts';
import { parseStaticPod } from '../../sandbox/hosts/static-pod.ts';
import { binariesDirectory } from '../../sandbox/parts/binaries-directory.ts';
import { ensureProcess, untilServing } from '../../sandbox/processes/detached-process.ts';
import { clusterHosts } from '../../sandbox/topology.ts';

export interface ApiServer {
  readonly name: string;
  /** Its context is called `prod`, as that of the cluster whose certificates it uses. */
  readonly kubeconfig: string;
  readonly clusters: ReturnType<typeof connectKubernetes>;
  readonly port: KubernetesPort;
}

export async function sourceServer(context: SandboxContext): Promise<ApiServer> {
  return opened('source', await setUpKubeconfig(context, 'prod'));
}

/** An empty API server beside that of `prod`, which must run. */
export async function emptyServer(context: SandboxContext, name: string): Promise<ApiServer> {
  const [host] = clusterHosts(context, 'prod');
  if (host === undefined) throw new Error('prod has no host');
  const manifest = readFileSync(join(host.manifests, 'kube-apiserver.yaml'), 'utf8');
  const port = await context.state.port(`${name}-api-server`);
  const own: Readonly<Record<string, string>> = {
    '--secure-port': `${port}`,
    '--audit-log-path': join(host.logs, `${name}-audit.log`),
  };
  const [program = '', ...flags] = parseStaticPod(manifest).command;
  const args = flags.map((flag) => {
    const [option = ''] = flag.split('=');
    return own[option] === undefined ? flag : `${option}=${own[option]}`;
  });
  const process = `${name}-api-server`;
  await ensureProcess(context, {
    name: process,
    command: join(binariesDirectory(context), program),
    args: [...args, `--etcd-prefix=/${name}`],
  });
  await untilServing(context, process, () => readyBehind(port, host));
  const kubeconfig = context.path(`${name}.conf`);
  const text = readFileSync(await setUpKubeconfig(context, 'prod'), 'utf8');
  const server = `https://127.0.0.1:${port}`;
  writeFileSync(kubeconfig, text.replace(clusterServer(context, 'prod'), server), { mode: 0o600 });
  return opened(name, kubeconfig);
}

function opened(name: string, kubeconfig: string): ApiServer {
  const clusters = connectKubernetes({ [name]: { context: 'prod', kubeconfig } });
  return { name, kubeconfig, clusters, port: clusters.cluster(name) };
}
