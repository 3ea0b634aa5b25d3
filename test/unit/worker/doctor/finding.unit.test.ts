import { setTimeout } from 'node:timers/promises';
import { describe, expect, it, vi } from 'vitest';
import { ok, runCheck } from '../../../../worker/doctor/finding.ts';

/** What the process warns of while something runs. */
async function warningsDuring(run: () => Promise<unknown>): Promise<string[]> {
  const warnings: string[] = [];
  const note = ({ name, message }: Error) => warnings.push(`${name}: ${message}`);
  process.on('warning', note);
  try {
    await run();
    // Node emits a warning in a later turn.
    await new Promise((resolve) => setImmediate(resolve));
  } finally {
    process.off('warning', note);
  }
  return warnings;
}

const listenOften = async (signal: AbortSignal) => {
  for (let request = 0; request < 50; request += 1) signal.addEventListener('abort', () => request);
};

describe('a look of the doctor', () => {
  it('puts fifty requests side by side without a warning of Node among its lines', async () => {
    const warnings = await warningsDuring(() =>
      runCheck('AWS', 'mend it', async (signal) => {
        await listenOften(signal);
        return [ok('AWS', 'answers')];
      }),
    );
    expect(warnings).toEqual([]);
  });

  it('advises a network check after a timeout, not the fix for a failed check', async ({ onTestFinished }) => {
    const limit = new AbortController();
    const timeout = vi.spyOn(AbortSignal, 'timeout').mockReturnValue(limit.signal);
    onTestFinished(() => timeout.mockRestore());
    const found = runCheck('bucket', 'Create the bucket', (signal) => setTimeout(60_000, [], { signal }));
    limit.abort();
    expect(await found).toMatchObject([{ state: 'fail', mend: expect.stringContaining('can reach the endpoint') }]);
  });

  it('turns what is thrown into a finding that says how to mend it', async () => {
    const found = await runCheck('AWS', 'mend it', () => Promise.reject(new Error('no credentials')));
    expect(found).toEqual([{ check: 'AWS', state: 'fail', found: 'no credentials', mend: 'mend it' }]);
  });
});
