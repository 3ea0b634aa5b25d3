/** `rekindle server` with a login link. The only argument is a private file that holds the link as JSON. */
import { withSession } from '../../client/session.ts';
import { readServerEnvironment } from '../../config/environment/server-environment.ts';
import { readPrivateFile } from '../../config/files/private-file.ts';
import type { LoginLink } from '../../server/auth/login-link.ts';
import { startServer } from '../../server/main.ts';

const loginLink = JSON.parse(readPrivateFile(process.argv[2] ?? '')) as LoginLink;

await withSession(async (session) => {
  // The overview does not wait for the first listing of the reports.
  await session.history.page({ limit: 1 });
  const server = await startServer(session, readServerEnvironment(), { tls: null, behindProxy: false, loginLink });
  await new Promise((resolve) => process.once('SIGTERM', resolve));
  await server.close();
});
