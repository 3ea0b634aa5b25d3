import { existsSync, renameSync } from 'node:fs';
import { webPage } from '../../controllers/servers/web.ts';
import type { Fault } from '../fault.ts';
import { chosenServer, serverParameters } from './chosen-server.ts';

export const fault: Fault = {
  name: 'http-500',
  summary: 'takes the page of a web application away: it answers 500, and its pod stays ready',
  parameters: serverParameters('web-0', 'shop'),

  async break(sandbox, parameters) {
    const { server, title } = await chosenServer(sandbox, parameters, ['web']);
    const page = webPage(server.directory);
    if (existsSync(page)) renameSync(page, `${page}.away`);
    return `${title} answers 500`;
  },

  async heal(sandbox, parameters) {
    const { server, title } = await chosenServer(sandbox, parameters, ['web']);
    const page = webPage(server.directory);
    if (existsSync(`${page}.away`)) renameSync(`${page}.away`, page);
    return `${title} answers as before`;
  },
};
