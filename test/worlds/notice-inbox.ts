import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

/** A webhook on loopback that receives the problems, and the inventory's `notifications` for it. */
export async function openNoticeInbox(secretFile: string) {
  const bodies: string[] = [];
  const server = createServer(async (request, response) => {
    bodies.push(await text(request));
    response.end();
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  writeFileSync(secretFile, 'a signing secret for tests only', { mode: 0o600 });
  const url = `http://127.0.0.1:${server.address().port}/`;
  return {
    bodies,
    notifications: {
      channels: [{ kind: 'webhook', name: 'tool', url, secret: { file: secretFile }, on: ['problem'] }],
    },
  };
}
