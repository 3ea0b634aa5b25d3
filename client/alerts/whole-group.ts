import { z } from 'zod';
import { readPrivateFile } from '../../config/private-file.ts';
import type { Alertmanager } from '../../config/schema.ts';
import { boundedBytes } from '../../contracts/bounded-bytes.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { type Notification, signalsOf } from './alertmanager.ts';
import type { Signal } from './signal.ts';

/** Alertmanager answers from its memory; the one that posted waits for us meanwhile. */
const limitMs = 10_000;
/** Ten thousand alerts with long annotations. */
const mostBytes = 32 * 1024 * 1024;

const listedSchema = z.array(
  z.looseObject({
    labels: z.record(z.string(), z.string()),
    startsAt: z.iso.datetime({ offset: true }),
    fingerprint: z.string(),
  }),
);

/**
 * The alerts of a group that its notification left out, asked of the Alertmanager that the inventory names: the address in a notification is
 * text of whoever posted it. Throws `unavailable`, since a repetition may find it answering.
 */
export async function leftOut(
  { url, tokenFile }: Alertmanager,
  { receiver, groupLabels, alerts, version }: Notification,
): Promise<Signal[]> {
  // In a notification the receiver is written as a regular expression already.
  const filter = new URLSearchParams({ active: 'true', silenced: 'false', inhibited: 'false', receiver });
  const address = `${url.replace(/\/$/, '')}/api/v2/alerts?${filter}`;
  try {
    const answer = await fetch(address, {
      headers: tokenFile === undefined ? {} : { authorization: `Bearer ${readPrivateFile(tokenFile).trim()}` },
      redirect: 'error',
      signal: AbortSignal.timeout(limitMs),
    });
    if (!answer.ok) throw new Error(`it answered ${answer.status}`);
    const listed = listedSchema.parse(JSON.parse(await textOf(answer)));
    const came = new Set(alerts.map(({ fingerprint }) => fingerprint));
    const missing = listed.filter(
      ({ labels, fingerprint }) =>
        !came.has(fingerprint) && Object.entries(groupLabels).every(([name, value]) => labels[name] === value),
    );
    return signalsOf({ version, alerts: missing.map((alert) => ({ ...alert, status: 'firing' })) });
  } catch (cause) {
    const why =
      cause instanceof z.ZodError || cause instanceof SyntaxError ? 'it sent no list of alerts' : wordsOf(cause);
    throw new RekindleError('unavailable', `the alerts that were left out cannot be read from ${url}: ${why}`, {
      cause,
    });
  }
}

async function textOf({ body }: Response): Promise<string> {
  const bytes = await boundedBytes(body, mostBytes);
  if (bytes === null) throw new Error(`its answer is longer than ${mostBytes} bytes`);
  return bytes.toString('utf8');
}

/** What `fetch` throws names its reason in the cause. */
function wordsOf(error: unknown): string {
  const { message, cause } = error as Error;
  return cause instanceof Error ? cause.message : message;
}
