/**
 * `ui-main.ts <port> <port of the UI itself> <port of the codec server> <key file> <token file>`: the Temporal UI of the sandbox and the
 * codec server that lets it read recoveries. Whoever may open the UI on this machine is logged in there: the sandbox has no secret of anybody.
 */
import { createServer } from 'node:http';
import { readToken } from '../../server/codec/listening.ts';
import { type CodecServer, startCodecServer } from '../../server/codec/server.ts';
import { frontOf, longestHeader } from './ui-front.ts';

const [port, uiPort, codecPort, keyFile, tokenFile] = process.argv.slice(2);
if (!port || !uiPort || !codecPort || !keyFile || !tokenFile) throw new Error('ui-main.ts: an argument is missing');

const hosts = ['127.0.0.1', 'localhost'];
const codec: CodecServer = await startCodecServer({
  keyFile,
  tokenFile,
  port: Number(codecPort),
  uiOrigins: hosts.map((host) => `http://${host}:${port}`),
});

async function login(): Promise<string | null> {
  const body = new URLSearchParams({ token: readToken(tokenFile ?? '') });
  const answer = await fetch(`${codec.url}/login`, { method: 'POST', body });
  return answer.headers.get('set-cookie');
}

const front = frontOf({
  ui: `http://127.0.0.1:${uiPort}`,
  codec: (host) => ({
    Endpoint: `http://${hosts.includes(host) ? host : '127.0.0.1'}:${codecPort}`,
    IncludeCredentials: true,
  }),
  login,
});
createServer({ maxHeaderSize: longestHeader }, front).listen(Number(port), '127.0.0.1');
