import { isIP } from 'node:net';
import { drillLabel } from '../../contracts/marks.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { getRecoveryId, recoveryAnnotations } from '../kubernetes/api/annotations.ts';
import { kind, kinds } from '../kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort } from '../kubernetes/api/port.ts';
import { readSource } from '../runtime/optional-source.ts';
import type { IsolateInput } from './contract.ts';

export const policyName = 'rekindle-drill';
export const probePod = 'rekindle-drill-probe';

export const drillKinds = {
  networkPolicy: kind('networking.k8s.io/v1', 'NetworkPolicy', 'networkpolicies'),
  endpointSlice: kind('discovery.k8s.io/v1', 'EndpointSlice', 'endpointslices'),
} as const;

/** An address of the drill cluster's own API server. */
export interface ApiAddress {
  readonly address: string;
  readonly port: number;
}

/**
 * Creates the drill namespaces. A NetworkPolicy in each allows egress only to the other drill namespaces, DNS and the
 * drill cluster's API server.
 * @throws RekindleError `drill-namespace-taken` if a namespace exists that this drill did not create
 */
export async function isolate(
  source: KubernetesPort,
  drill: KubernetesPort,
  input: IsolateInput,
  signal: AbortSignal,
): Promise<string> {
  const { namespaces, recoveryId, workflowId } = input;
  const originals = await readSource(input, signal, (limited) =>
    Promise.all(Object.keys(namespaces).map((name) => source.read(kinds.namespace, { name }, limited))),
  );
  const own = await apiAddresses(drill, signal);
  const marks = recoveryAnnotations({ recoveryId, workflowId });
  for (const [index, name] of Object.values(namespaces).entries()) {
    const labels = { ...labelsOf(originals?.[index] ?? null), [drillLabel]: recoveryId };
    await createOnce(drill, { metadata: { name, labels, annotations: marks } }, recoveryId);
    const policy = {
      metadata: { namespace: name, name: policyName, annotations: marks },
      spec: policyOf(recoveryId, own),
    };
    try {
      await drill.create<KubernetesObject>(drillKinds.networkPolicy, policy);
    } catch (error) {
      if (!(error instanceof RekindleError && error.code === 'already-exists')) throw error;
    }
  }
  return `${Object.values(namespaces).join(', ')}: egress is denied, except to the drill namespaces, DNS and the drill cluster's API server`;
}

async function createOnce(drill: KubernetesPort, namespace: KubernetesObject, recoveryId: string): Promise<void> {
  const { name } = namespace.metadata;
  try {
    await drill.create(kinds.namespace, namespace);
  } catch (error) {
    if (!(error instanceof RekindleError && error.code === 'already-exists')) throw error;
    const there = await drill.read(kinds.namespace, { name });
    if (there !== null && getRecoveryId(there) === recoveryId && there.metadata.deletionTimestamp === undefined) return;
    throw new RekindleError(
      'drill-namespace-taken',
      `namespace ${name} already exists in ${drill.cluster} and was not created by this drill`,
    );
  }
}

/** The labels to copy, such as those for Pod Security admission. Kubernetes sets the name label itself. */
function labelsOf(namespace: KubernetesObject | null): Readonly<Record<string, string>> {
  const { 'kubernetes.io/metadata.name': _name, ...labels } = namespace?.metadata.labels ?? {};
  return labels;
}

interface EndpointSlice extends KubernetesObject {
  readonly endpoints?: readonly { readonly addresses?: readonly string[] }[];
  readonly ports?: readonly { readonly port?: number }[];
}

/**
 * The API server's endpoints, which a NetworkPolicy sees behind the Service, plus the kubeconfig host if it is an IP
 * address.
 */
export async function apiAddresses(drill: KubernetesPort, signal: AbortSignal): Promise<readonly ApiAddress[]> {
  const slices = await drill.list<EndpointSlice>(
    drillKinds.endpointSlice,
    { namespace: 'default', labelSelector: 'kubernetes.io/service-name=kubernetes' },
    signal,
  );
  const behind = slices.flatMap(({ endpoints = [], ports = [] }) =>
    endpoints.flatMap(({ addresses = [] }) =>
      addresses.flatMap((address) => ports.flatMap(({ port }) => (port === undefined ? [] : [{ address, port }]))),
    ),
  );
  const { hostname, port } = new URL(await drill.getServer());
  const address = hostname.replace(/^\[|\]$/g, '');
  return isIP(address) === 0 ? behind : [...behind, { address, port: Number(port || 443) }];
}

/** CloudNativePG reads the status of its instances over HTTP, and starts no replica without it. */
const operatorStatus = {
  from: [{ namespaceSelector: {}, podSelector: { matchLabels: { 'app.kubernetes.io/name': 'cloudnative-pg' } } }],
  ports: [{ protocol: 'TCP', port: 8000 }],
} as const;

export function policyOf(recoveryId: string, own: readonly ApiAddress[]): Readonly<Record<string, unknown>> {
  const ofDrill = { namespaceSelector: { matchLabels: { [drillLabel]: recoveryId } } };
  const dns = { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'kube-system' } } };
  const port53 = ['UDP', 'TCP'].map((protocol) => ({ protocol, port: 53 }));
  return {
    podSelector: {},
    policyTypes: ['Ingress', 'Egress'],
    ingress: [{ from: [ofDrill] }, operatorStatus],
    egress: [
      { to: [ofDrill] },
      { to: [dns], ports: port53 },
      ...own.map(({ address, port }) => ({
        to: [{ ipBlock: { cidr: `${address}/${isIP(address) === 6 ? 128 : 32}` } }],
        ports: [{ protocol: 'TCP', port }],
      })),
    ],
  };
}
