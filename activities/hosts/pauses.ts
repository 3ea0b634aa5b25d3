import type { Code } from '../../errors/codes.ts';
import type { Pace } from '../pace.ts';
import { type Look, type Pauses, poll } from '../polling.ts';

/** Looks at the host itself: what is awaited takes a second or two, and a port or the runtime may be asked often. */
const onThisHost: Pauses = { firstMs: 100, longestMs: 400, perLook: 1 };

/** Polls for `limitSeconds` from now. The error reports the time since the activity's first attempt, not since the last retry. */
export function pollHost<T>(pace: Pace, limitSeconds: number, code: Code, look: () => Promise<Look<T>>): Promise<T> {
  const began = pace.began();
  return poll(pace, limitSeconds + (pace.now() - began) / 1000, code, look, began, onThisHost);
}
