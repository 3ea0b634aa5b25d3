/** The real Prometheus operator, Flux and Argo CD of a cluster, as processes on loopback. */
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { KubernetesObject, V1CustomResourceDefinition } from '@kubernetes/client-node';
import { parse } from 'yaml';
import { ensureKubeconfig, setUpKubeconfig } from '../cluster/cluster-directory.ts';
import type { SandboxContext } from '../context.ts';
import type { KubernetesApi } from '../controllers/kubernetes/kubernetes-api.ts';
import { resource, resources } from '../controllers/kubernetes/resource.ts';
import { programEnvironment } from '../controllers/servers/installed-libraries.ts';
import type { PartName } from '../parts/catalogue.ts';
import { ensurePart } from '../parts/ensure-part.ts';
import { ensureProcess, type ProcessSpec, runningProcess, stopProcess } from '../processes/detached-process.ts';
import { type ManagedPart, PartState } from '../processes/managed-part.ts';
import { waitFor } from '../processes/wait-for.ts';

export const operatorParts = ['prometheus-operator', 'flux-source', 'flux-kustomize', 'argo-cd'] as const;
export const argoNamespace = 'argocd';

const programs = [...operatorParts, 'argo-cd-repo-server', 'argo-cd-redis'] as const;
type Programs = Readonly<Record<(typeof programs)[number], Omit<ProcessSpec, 'name'>>>;

export function operatorsPart(cluster: string): ManagedPart {
  const names = programs.map((program) => `${cluster}-${program}`);
  return {
    name: `${cluster}-operators`,
    dependsOn: [`${cluster}-control-plane`, `${cluster}-seed`],

    async start(context) {
      if (names.every((name) => runningProcess(context, name))) return;
      const kubernetes = await import('../controllers/kubernetes/kubernetes-api.ts');
      const api = kubernetes.KubernetesApi.open(await setUpKubeconfig(context, cluster), cluster, 'sandbox-seed');
      for (const part of operatorParts) await installCrds(api, await locate(context, part, 'manifests'));
      await configureArgo(api);
      for (const [program, spec] of Object.entries(await describePrograms(context, cluster)))
        await ensureProcess(context, { name: `${cluster}-${program}`, ...spec });
    },

    async health(context) {
      const stopped = names.filter((name) => !runningProcess(context, name));
      if (stopped.length === 0) return { state: PartState.running };
      return { state: PartState.stopped, detail: stopped.join(', '), mend: 'npm run sandbox -- up' };
    },

    async stop(context) {
      await Promise.all(names.map((name) => stopProcess(context, name, 3_000)));
    },
  };
}

async function locate(context: SandboxContext, part: PartName, file: string = part): Promise<string> {
  return join((await ensurePart(part, context.report)).path, file);
}

/** The controllers look for their kinds only when they start. */
async function installCrds(api: KubernetesApi, directory: string): Promise<void> {
  for (const file of readdirSync(directory)) {
    const crd = parse(readFileSync(join(directory, file), 'utf8')) as KubernetesObject;
    const isEstablished = async (): Promise<boolean> => {
      const { status } = await api.ensure<V1CustomResourceDefinition>(
        resources.customResourceDefinitions,
        crd as V1CustomResourceDefinition,
      );
      return status?.conditions?.some((one) => one.type === 'Established' && one.status === 'True') ?? false;
    };
    await waitFor(`the CRD in ${file}`, isEstablished, { timeoutMs: 90_000, intervalMs: 250 });
  }
}

async function configureArgo(api: KubernetesApi): Promise<void> {
  const named = (name: string): KubernetesObject => ({
    metadata: { namespace: argoNamespace, name, labels: { 'app.kubernetes.io/part-of': 'argocd' } },
  });
  const spec = { sourceRepos: ['*'], destinations: [{ server: '*', namespace: '*' }] };
  await api.ensure(resources.namespaces, { metadata: { name: argoNamespace } });
  await api.ensure(resources.configMaps, named('argocd-cm'));
  await api.ensure(resources.secrets, { ...named('argocd-secret'), stringData: { 'server.secretkey': 'sandbox' } });
  await api.ensure(resource('argoproj.io/v1alpha1', 'AppProject', 'appprojects'), { ...named('default'), spec });
}

async function describePrograms(context: SandboxContext, cluster: string): Promise<Programs> {
  const directory = context.path(`${cluster}-operators`);
  mkdirSync(join(directory, 'artifacts'), { recursive: true });
  const reserve = (name: string): Promise<number> => context.state.port(`${cluster}-${name}`);
  const [artifacts, repoServer, redis] = [await reserve('flux'), await reserve('argo-cd'), await reserve('redis')];
  const identity = { commonName: 'operators', organizations: ['system:masters'] };
  const env = {
    KUBECONFIG: await ensureKubeconfig(context, cluster, 'operators', identity),
    ...{ TMPDIR: directory, ARGOCD_ASK_PASS_SOCK: 'askpass.sock', AWS_EC2_METADATA_DISABLED: 'true' },
    ...{ ARGOCD_FAKE_IN_CLUSTER: 'true', ARGOCD_GPG_ENABLED: 'false', ARGOCD_PLUGINSOCKFILEPATH: directory },
  };
  const run = async (part: PartName, ...args: string[]): Promise<Omit<ProcessSpec, 'name'>> => ({
    ...{ command: await locate(context, part), args, env, cwd: directory },
  });
  const flux = ['--metrics-addr=0', '--health-addr=0'];
  const storage = ['addr', 'adv-addr'].map((flag) => `--storage-${flag}=127.0.0.1:${artifacts}`);
  const redisPrefix = await locate(context, 'redis', '.');
  return {
    'prometheus-operator': await run('prometheus-operator', '--web.listen-address=127.0.0.1:0'),
    'flux-source': await run('flux-source', ...flux, ...storage, `--storage-path=${join(directory, 'artifacts')}`),
    'flux-kustomize': await run('flux-kustomize', ...flux),
    'argo-cd-redis': {
      ...{ command: join(redisPrefix, 'bin/redis-server'), env: programEnvironment(redisPrefix), cwd: directory },
      args: ['--bind', '127.0.0.1', '--port', `${redis}`, '--save', ''],
    },
    'argo-cd-repo-server': await run(
      'argo-cd',
      ...['argocd-repo-server', '--disable-tls', '--address=127.0.0.1', `--port=${repoServer}`],
      ...['--metrics-address=127.0.0.1', '--metrics-port=0', `--redis=127.0.0.1:${redis}`],
    ),
    'argo-cd': await run('argo-cd', 'controller', `127.0.0.1:${repoServer}`),
  };
}
