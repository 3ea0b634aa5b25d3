import { setMaxListeners } from 'node:events';
import { CredentialError } from '../../activities/kubernetes/client/credentials.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';

/** One result of `doctor`. `mend` is the fix, and is empty for `ok`. */
export interface Finding {
  readonly check: string;
  readonly state: 'ok' | 'warn' | 'fail';
  readonly found: string;
  readonly mend: string;
  /** The check could not tell, because a read was forbidden or had no response. */
  readonly unknown?: 'forbidden' | 'no-response';
  /** Set if the finding says whether a command would work. */
  readonly recovery?: RecoveryAnswer;
}

export interface RecoveryAnswer {
  readonly cluster: string;
  readonly command: string;
  readonly works: 'yes' | 'no' | 'unknown' | 'not-chosen';
  /** What makes it work: one shell command if a permission is missing. Empty for `yes`. */
  readonly fix: string;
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
      () => resolve([{ ...fail(check, `no response within ${limitMs / 1000} s`, lateAdvice), unknown: 'no-response' }]),
      {
        once: true,
      },
    );
  });
  const looked = run(signal).catch((error: unknown): Finding[] => {
    const message = error instanceof Error ? error.message : String(error);
    if (error instanceof CredentialError) return [fail(check, message, error.advice || mend)];
    // No permission, bucket or setting fixes a failed login.
    if (error instanceof RekindleError && error.details.isLoginFailure) return [fail(check, message, error.next)];
    return [
      isForbidden(error)
        ? { ...fail(check, `unknown: ${message}`, mend), unknown: 'forbidden' }
        : fail(check, message, mend),
    ];
  });
  return Promise.race([looked, late]);
}

function isForbidden(error: unknown): boolean {
  return error instanceof RekindleError && error.code === 'forbidden' && !(error instanceof CredentialError);
}

/** For a read whose caller reports null as unknown. */
export function nullIfForbidden(error: unknown): null {
  if (isForbidden(error)) return null;
  throw error;
}
