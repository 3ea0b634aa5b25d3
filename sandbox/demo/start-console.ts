import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LoginLink } from '../../server/auth/login-link.ts';
import { digest } from '../../server/auth/tokens.ts';
import { repositoryRoot } from '../environment.ts';
import { ensureProcess, nodeProgram, stopProcess, untilServing } from '../processes/detached-process.ts';
import type { Sandbox } from '../sandbox.ts';

/** Long enough to read the demo's output first. */
const linkMinutes = 30;

export interface DemoConsole {
  readonly link: string;
  readonly linkMinutes: number;
  /** Holds the admin token, for a login after the link has expired. */
  readonly tokenFile: string;
}

/** Replaces any earlier console, its token and its link. `sandbox down` stops it. */
export async function startConsole({ context, env }: Pick<Sandbox, 'context' | 'env'>): Promise<DemoConsole> {
  const name = 'rekindle-console';
  await stopProcess(context, name);
  const writeSecret = (file: string, text: string): string => {
    const path = context.path('secrets', file);
    writeFileSync(path, `${text}\n`, { mode: 0o600 });
    return path;
  };
  const [token, code] = [randomBytes(32).toString('hex'), randomBytes(24).toString('base64url')];
  const link: LoginLink = { codeSha256: digest(code), expiresAt: Date.now() + linkMinutes * 60_000, token };
  const tokens = { tokens: [{ name: 'demo', role: 'admin', sha256: digest(token) }] };
  const address = `127.0.0.1:${await context.state.port(name)}`;
  await ensureProcess(context, {
    name,
    ...nodeProgram(join(repositoryRoot, 'sandbox', 'demo', 'console-server.ts'), [
      writeSecret('console-link.json', JSON.stringify(link)),
    ]),
    env: {
      ...env,
      NODE_NO_WARNINGS: '1',
      REKINDLE_SERVER_ADDRESS: address,
      REKINDLE_API_TOKENS: writeSecret('console-tokens.json', JSON.stringify(tokens)),
    },
  });
  await untilServing(context, name, async () => (await fetch(`http://${address}/readyz`)).ok);
  return {
    link: `http://${address}/login/link?code=${code}`,
    linkMinutes,
    tokenFile: writeSecret('console-token', token),
  };
}
