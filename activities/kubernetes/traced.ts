import { inSpan } from '../spans.ts';
import type { KubernetesCall } from './translate.ts';

/** One request as a span, by its path without the query. */
export function traced<T>({ cluster, method }: KubernetesCall, path: string, request: () => Promise<T>): Promise<T> {
  const attributes = {
    'k8s.cluster.name': cluster,
    'http.request.method': method,
    'url.path': path.replace(/\?.*/, ''),
  };
  return inSpan(`Kubernetes ${method}`, attributes, request);
}
