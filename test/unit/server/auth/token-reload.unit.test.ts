import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Authenticator } from '../../../../server/auth/access.ts';

const folder = mkdtempSync(join(tmpdir(), 'tokens-'));
const file = join(folder, 'tokens.json');
const token = 'o'.repeat(32);
const valid = JSON.stringify({ operator: token });

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date'] });
});
afterEach(() => vi.useRealTimers());
afterAll(() => rmSync(folder, { recursive: true }));

/** Null deletes the file. */
function change(text: string | null): void {
  if (text === null) rmSync(file);
  else writeFileSync(file, text, { mode: 0o600 });
  vi.advanceTimersByTime(2_000);
}

function open() {
  change(valid);
  const log = vi.fn();
  const access = new Authenticator(file, null, log);
  return { log, call: () => access.callerOf(`Bearer ${token}`) };
}

it.each([null, '', ' \n', '{}', '{"version":1}', '{"tokens":[]}'])(
  'a token file of %j revokes its tokens until it is restored',
  async (text) => {
    const { log, call } = open();
    change(text);
    await expect(call()).rejects.toMatchObject({ code: 'caller-unknown' });
    expect(log).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('revoked'));
    change(valid);
    expect((await call()).actor).toBe('token:operator');
  },
);

it('an invalid token file leaves the previous tokens valid', async () => {
  const { log, call } = open();
  change('{"operator": ');
  expect((await call()).actor).toBe('token:operator');
  expect(log).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('remain valid'));
});
