/** The stand-in of Kasten K10 for one cluster: `main.ts <state directory> <cluster> <port>`. Only its API server is let in. */
import { mkdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { openContext } from '../context.ts';
import { KubernetesError } from '../controllers/kubernetes/kubernetes-error.ts';
import { hostDirectory } from '../hosts/host-directory.ts';
import { openCluster } from '../seed/cluster-access.ts';
import { answer } from './api.ts';
import { Catalogue } from './catalogue.ts';

const [dir, cluster, port] = process.argv.slice(2);
if (!dir || !cluster || !port) throw new Error('usage: main.ts <dir> <cluster> <port>');

const context = openContext(dir, console.log);
mkdirSync(context.path('kasten'), { recursive: true });
const acting = {
  access: await openCluster(context, cluster),
  catalogue: new Catalogue(context.path('kasten', `${cluster}.json`)),
};
const [cert, key, ca] = ['apiserver.crt', 'apiserver.key', 'front-proxy-ca.crt'].map((file) =>
  readFileSync(join(hostDirectory(context, cluster, 1).pki, file)),
);

createServer({ cert, key, ca, requestCert: true, keepAliveTimeout: 0 }, async (request, response) => {
  const { method = 'GET', url = '/' } = request;
  const send = (code: number, body: object) =>
    response.writeHead(code, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  try {
    send(method === 'POST' ? 201 : 200, answer(acting, method, new URL(url, 'https://k10'), await text(request)));
  } catch (error) {
    const { code, reason, message } =
      error instanceof KubernetesError ? error : new KubernetesError(500, 'InternalError', `${error}`);
    send(code, { apiVersion: 'v1', kind: 'Status', status: 'Failure', code, reason, message });
  }
}).listen(Number(port), '127.0.0.1');
