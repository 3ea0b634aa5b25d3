import type { VolumeWriter } from '../../controllers/kubelet/volume-writer.ts';
import type { Sandbox } from '../../sandbox.ts';
import { type ClusterAccess, openCluster } from '../../seed/cluster-access.ts';
import { podServer } from '../../seed/pod-database.ts';
import type { FaultParameter, FaultParameters } from '../fault.ts';

/** Which pod's server a fault is for. */
export const serverParameters = (pod: string, namespace?: string): readonly FaultParameter[] => [
  { name: 'cluster', summary: 'the cluster of the pod', default: 'prod' },
  {
    name: 'namespace',
    summary: 'the namespace of the pod',
    ...(namespace === undefined ? {} : { default: namespace }),
  },
  { name: 'pod', summary: 'the pod whose server it is', default: pod },
];

export interface ChosenServer {
  readonly access: ClusterAccess;
  readonly server: VolumeWriter & { readonly directory: string };
  readonly title: string;
}

export async function chosenServer(
  sandbox: Sandbox,
  { cluster = 'prod', namespace = '', pod = '' }: FaultParameters,
  kinds: readonly VolumeWriter['kind'][],
): Promise<ChosenServer> {
  const access = await openCluster(sandbox.context, cluster);
  const server = podServer(sandbox.context, { cluster, namespace, name: pod });
  const title = `pod ${namespace}/${pod}`;
  if (server === undefined || !kinds.includes(server.kind)) {
    throw new Error(
      `${title} runs no ${kinds.join(' or ')} now; \`up --with databases\` has one of each in namespace shop`,
    );
  }
  return { access, server, title };
}

export const notHealed = 'nothing done: data does not come back by itself; recover it, or `reset`';
