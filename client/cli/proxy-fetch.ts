import { Agent, ProxyAgent, setGlobalDispatcher } from 'undici';
import type { OutgoingProxy } from '../../config/environment/proxy.ts';

/** Sends every `fetch` of the process by the proxy's rules: notifications, Velero's files, the identity provider, `--server`. */
export function proxyFetch(proxy: OutgoingProxy): void {
  const tunnels = new ProxyAgent(proxy.url.href);
  setGlobalDispatcher(
    new Agent().compose((direct) => (request, handler) => {
      const { protocol, hostname, port } = new URL(request.origin ?? '');
      const proxied = protocol === 'https:' && proxy.carries(hostname, Number(port || 443));
      return proxied ? tunnels.dispatch(request, handler) : direct(request, handler);
    }),
  );
}
