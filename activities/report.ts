import { Context } from '@temporalio/activity';

const latest = new WeakMap<Context, string>();
/** Activities for which a timer sends the heartbeats. */
const timed = new WeakSet<Context>();

/**
 * One line on what the running activity does or waits for; shown to operators with its heartbeats. Never a secret. The first line is sent
 * at once, and later ones with the next heartbeat. Use this and not `Context.heartbeat`, whose details the next heartbeat replaces.
 */
export function reportDetail(detail: string): void {
  const context = Context.current();
  const canWait = timed.has(context) && latest.has(context);
  latest.set(context, detail);
  if (!canWait) context.heartbeat(detail);
}

/** What the activity reported last; undefined before its first report. */
export function latestDetail(context: Context): string | undefined {
  return latest.get(context);
}

/** Sends a heartbeat with the latest detail at every interval. Returns the function that stops them. */
export function startHeartbeats(context: Context, intervalMs: number): () => void {
  timed.add(context);
  const timer = setInterval(() => context.heartbeat(latestDetail(context)), intervalMs);
  return () => clearInterval(timer);
}
