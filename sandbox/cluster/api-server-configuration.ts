/** Small files that kube-apiserver reads beside its flags. */
import { gte } from 'semver';
import { stringify } from 'yaml';

/** Nobody is anonymous, but for the probes that say whether the server lives and is ready. */
export function authenticationConfiguration(kubernetesVersion: string): string {
  return stringify({
    apiVersion: `apiserver.config.k8s.io/${gte(kubernetesVersion, '1.34.0') ? 'v1' : 'v1beta1'}`,
    kind: 'AuthenticationConfiguration',
    anonymous: { enabled: true, conditions: [{ path: '/livez' }, { path: '/readyz' }] },
  });
}

/** Bearer tokens that the API server does not know are reviewed at this URL, as on EKS. */
export function tokenWebhookKubeconfig(url: string): string {
  return stringify({
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': 'webhook',
    clusters: [{ name: 'authenticator', cluster: { server: url } }],
    users: [{ name: 'kube-apiserver', user: {} }],
    contexts: [{ name: 'webhook', context: { cluster: 'authenticator', user: 'kube-apiserver' } }],
  });
}

/**
 * Who did what to which object, without bodies, but for the deletion and eviction of pods: whether a pod was taken away by force is
 * known from the body alone. Reads of leases and events by the system itself are left out.
 */
export function auditPolicy(): string {
  return stringify({
    apiVersion: 'audit.k8s.io/v1',
    kind: 'Policy',
    omitStages: ['RequestReceived'],
    rules: [
      { level: 'None', verbs: ['get', 'list', 'watch'], users: ['system:apiserver'] },
      { level: 'None', resources: [{ group: 'coordination.k8s.io', resources: ['leases'] }] },
      { level: 'None', resources: [{ group: '', resources: ['events'] }, { group: 'events.k8s.io' }] },
      { level: 'None', nonResourceURLs: ['/livez*', '/readyz*', '/healthz*', '/openapi*', '/version', '/api*'] },
      { level: 'Request', verbs: ['delete'], resources: [{ group: '', resources: ['pods'] }] },
      { level: 'Request', verbs: ['create'], resources: [{ group: '', resources: ['pods/eviction'] }] },
      { level: 'Metadata' },
    ],
  });
}
