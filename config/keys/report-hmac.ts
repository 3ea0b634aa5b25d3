import { createHash } from 'node:crypto';
import type { KeyRing } from './key-ring.ts';
import { checkAuthenticity, signRecord } from './signed-record.ts';

/** A report names its recovery, so its HMAC need not be bound to the object key. */
const place = 'report';

/** Adds an HMAC in the field `mac`, so that a copy outside the bucket can still be verified. */
export function withReportHmac(ring: KeyRing | null, json: string): string {
  if (ring === null) return json;
  const report = parseJsonObject(json);
  return report === null ? json : storedForm(signRecord(ring, place, report));
}

/** `cannot-be-told` does not mean authentic: an attacker could have removed the HMAC. */
export interface ReportVerdict {
  readonly verdict: 'ours' | 'altered' | 'cannot-be-told';
  readonly because: string;
}

/** Verifies a report's embedded HMAC. */
export function verifyReportHmac(ring: KeyRing | null, text: string): ReportVerdict {
  const report = parseJsonObject(text);
  if (report === null) return unverifiable('it is not a JSON report; HTML and Markdown reports have no embedded HMAC');
  const { mac } = report as { readonly mac?: { readonly keyId?: unknown } | null };
  if (mac === undefined) {
    return unverifiable(
      'it has no HMAC: it was printed rather than stored, it was stored without codec keys or by an earlier release, or the HMAC was removed',
    );
  }
  const missing = missingKey(ring, mac?.keyId);
  if (missing !== null) return missing;
  if (checkAuthenticity(ring, place, report) !== 'authentic') {
    return { verdict: 'altered', because: 'HMAC mismatch' };
  }
  // With a duplicate JSON key, a reader could see one value while the HMAC covers the other.
  return storedForm(report) === text.trimEnd()
    ? { verdict: 'ours', because: `unchanged since it was stored; it is the report of ${subject(report)}` }
    : {
        verdict: 'altered',
        because:
          'the HMAC matches, but the JSON was reformatted or has duplicate keys; use the original file from the bucket',
      };
}

/**
 * Verifies a file against the `mac` in its S3 object metadata, for Markdown and for reports without an embedded HMAC.
 * `key` is the object key.
 */
export function verifyStoredReportHmac(
  ring: KeyRing | null,
  key: string,
  mac: string,
  body: Uint8Array,
): ReportVerdict {
  const [keyId = '', value = ''] = mac.trim().split(' ');
  const id = decodeKeyId(keyId);
  const missing = missingKey(ring, id);
  if (missing !== null) return missing;
  const sha256 = createHash('sha256').update(body).digest('hex');
  return checkAuthenticity(ring, key, { sha256, mac: { keyId: id, value } }) === 'authentic'
    ? { verdict: 'ours', because: `the HMAC of ${key} matches, with the key "${id}"` }
    : { verdict: 'altered', because: `HMAC mismatch for the object key ${key}` };
}

/** The verdict names the recovery, because an authentic report could belong to a different one. */
function subject(report: object): string {
  const { workflowId, recoveryId, startedAt } = report as Readonly<Record<string, unknown>>;
  return `${String(workflowId)}, started ${String(startedAt)}, recovery ${String(recoveryId)}`;
}

function missingKey(ring: KeyRing | null, keyId: unknown): ReportVerdict | null {
  if (ring === null) return unverifiable('no codec keys are configured: set REKINDLE_CODEC_KEYS');
  if (typeof keyId !== 'string') return { verdict: 'altered', because: 'its HMAC has no key id' };
  if (ring.get(keyId) !== null) return null;
  const asked = JSON.stringify(keyId.slice(0, 80));
  return unverifiable(`its HMAC uses the key ${asked}, but the key file has only ${ring.ids.join(', ')}`);
}

export function unverifiable(because: string): ReportVerdict {
  return { verdict: 'cannot-be-told', because };
}

export function storedForm(report: object): string {
  return JSON.stringify(report, null, 2);
}

export function parseJsonObject(text: string): object | null {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null && !Array.isArray(value) ? value : null;
  } catch {
    return null;
  }
}

function decodeKeyId(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
