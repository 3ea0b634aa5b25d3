import { Agent, ProxyAgent, setGlobalDispatcher } from 'undici';
import type { OutgoingProxy } from '../../config/environment/proxy.ts';

/** Applies the proxy rules to every `fetch`: notifications, Velero downloads, the identity provider and `--server`. */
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
