/** A stand-in of Kasten K10, registered with the real API server as K10 is: by APIServices, and custom resources for its configuration. */
import { rmSync } from 'node:fs';
import { openDefinition } from '../cluster/open-definition.ts';
import type { SandboxContext } from '../context.ts';
import type { KubernetesApi } from '../controllers/kubernetes/kubernetes-api.ts';
import { resource, resources } from '../controllers/kubernetes/resource.ts';
import {
  ensureProcess,
  nodeProgram,
  runningProcess,
  stopProcess,
  untilServing,
} from '../processes/detached-process.ts';
import { listens } from '../processes/listens.ts';
import { type ManagedPart, PartState } from '../processes/managed-part.ts';
import { openCluster } from '../seed/cluster-access.ts';
import { actions, apps, configured, kastenNamespace as namespace, served } from './catalogue.ts';

const program = new URL('./main.ts', import.meta.url).pathname;
const apiServices = resource('apiregistration.k8s.io/v1', 'APIService', 'apiservices', false);

async function register(api: KubernetesApi, port: number): Promise<void> {
  const service = { namespace, name: 'aggregatedapis-svc' };
  await api.ensure(resources.namespaces, { metadata: { name: namespace } });
  await api.ensure(resources.services, {
    metadata: service,
    spec: { type: 'ExternalName', externalName: '127.0.0.1' },
  });
  for (const of of Object.values(configured)) await api.ensure(resources.customResourceDefinitions, openDefinition(of));
  for (const [group, version] of [apps.split('/'), actions.split('/')]) {
    const metadata = { name: `${version}.${group}` };
    const spec = {
      group,
      version,
      service: { ...service, port },
      insecureSkipTLSVerify: true,
      groupPriorityMinimum: 1_000,
      versionPriority: 15,
    };
    await api.ensure(apiServices, { metadata, spec });
    // A change makes the API server probe it at once.
    await api.patch(apiServices, metadata, {
      metadata: { annotations: { 'sandbox.rekindle.io/started': `${Date.now()}` } },
      spec,
    });
  }
}

export function kastenPart(cluster: string): ManagedPart {
  const name = `${cluster}-kasten`;
  return {
    name,
    dependsOn: [`${cluster}-seed`],

    async start(context) {
      const port = await context.state.port(name);
      await ensureProcess(context, { name, ...nodeProgram(program, [context.dir, cluster, `${port}`]) });
      await untilServing(context, name, () => listens(port));
      const { api } = await openCluster(context, cluster);
      await register(api, port);
      await untilServing(context, name, async () => {
        await Promise.all([served.contents, served.restores, configured.profiles].map((of) => api.list(of)));
        return true;
      });
    },

    async health(context) {
      const record = runningProcess(context, name);
      return record
        ? { state: PartState.running, pid: record.pid }
        : { state: PartState.stopped, mend: 'npm run sandbox -- up' };
    },

    stop: (context) => stopProcess(context, name),

    async wipe(context) {
      rmSync(context.path('kasten', `${cluster}.json`), { force: true });
      rmSync(context.path('kasten', 'exports'), { recursive: true, force: true });
    },
  };
}

/** Uninstalls it: while its groups are registered and do not answer, no namespace can be deleted. */
export async function removeKasten(context: SandboxContext, cluster: string): Promise<void> {
  const { api } = await openCluster(context, cluster);
  for (const group of [apps, actions]) await api.delete(apiServices, { name: group.split('/').reverse().join('.') });
  for (const of of Object.values(configured))
    await api.delete(resources.customResourceDefinitions, { name: openDefinition(of).metadata?.name ?? '' });
  await api.delete(resources.namespaces, { name: namespace });
  await kastenPart(cluster).stop(context);
}
