import { setMaxListeners } from 'node:events';
import { CredentialError } from '../../activities/kubernetes/client/credentials.ts';

/** One result of `doctor`. `mend` is the fix, and is empty for `ok`. */
export interface Finding {
  readonly check: string;
  readonly state: 'ok' | 'warn' | 'fail';
  readonly found: string;
  readonly mend: string;
}

export const ok = (check: string, found: string): Finding => ({ check, state: 'ok', found, mend: '' });
export const warn = (check: string, found: string, mend: string): Finding => ({ check, state: 'warn', found, mend });
export const fail = (check: string, found: string, mend: string): Finding => ({ check, state: 'fail', found, mend });

/** An unresponsive system must produce a finding rather than a hang. */
const limitMs = 15_000;
const lateAdvice =
  'Check that this machine can reach the endpoint (VPN, proxy, security groups), and run `rekindle doctor` again.';

/** Runs a check, and reports an error or a timeout as a failed finding. */
export async function runCheck(check: string, mend: string, run: (signal: AbortSignal) => Promise<readonly Finding[]>) {
  const signal = AbortSignal.timeout(limitMs);
  // Many concurrent requests listen on this signal, which is not a leak.
  setMaxListeners(0, signal);
  const late = new Promise<readonly Finding[]>((resolve) => {
    signal.addEventListener(
      'abort',
      () => resolve([fail(check, `no response within ${limitMs / 1000} s`, lateAdvice)]),
      {
        once: true,
      },
    );
  });
  const looked = run(signal).catch((error: unknown) => [
    fail(
      check,
      error instanceof Error ? error.message : String(error),
      (error instanceof CredentialError && error.advice) || mend,
    ),
  ]);
  return Promise.race([looked, late]);
}
