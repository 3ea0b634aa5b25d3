/**
 * Encrypts Temporal payloads and binds each to its workflow or activity. `tolerant-client.ts` reads runs whose
 * payloads cannot be decrypted.
 */
import type { Payload, PayloadCodec, SerializationContext } from '@temporalio/common';
import proto from '@temporalio/proto';
import type { KeyRing, MasterKey } from '../../config/keys/key-ring.ts';
import { decryptFor, encryptFor, openGcm } from '../../config/keys/key-ring.ts';
import { wrapUnauthenticated } from '../../contracts/unauthenticated.ts';
import { checkFormatVersion } from '../../errors/formats.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';

const encrypted = 'binary/encrypted';
const keyIdField = 'encryption-key-id';
const bindingField = 'encryption-place';
/** Absent in version 1. */
const versionField = 'encryption-version';

/**
 * `worker` and `client` read histories, so they accept legacy payloads without a binding. An `agent` only reads fresh
 * tasks and does not. `codec-server` displays every payload that it can decrypt.
 */
export type Reader = 'worker' | 'client' | 'agent' | 'codec-server';

/**
 * Encrypts each payload with its metadata. The key id and the binding (namespace, workflow id, activity id) are
 * authenticated metadata. `decode` wraps a plain-text or misbound payload as unauthenticated instead of throwing,
 * because an error would block the workflow permanently.
 */
export class EncryptionCodec implements PayloadCodec {
  readonly #ring: KeyRing;
  readonly #reader: Reader;

  constructor(ring: KeyRing, reader: Reader) {
    this.#ring = ring;
    this.#reader = reader;
  }

  async encode(payloads: Payload[], context?: SerializationContext): Promise<Payload[]> {
    const key = this.#ring.current;
    const place = formatBinding(context);
    return payloads.map((payload) => ({
      metadata: {
        encoding: Buffer.from(encrypted),
        [keyIdField]: Buffer.from(key.id),
        [bindingField]: Buffer.from(place),
      },
      data: encryptFor(key, 'temporal-payload', place, proto.temporal.api.common.v1.Payload.encode(payload).finish()),
    }));
  }

  async decode(payloads: Payload[], context?: SerializationContext): Promise<Payload[]> {
    return payloads.map((payload) => this.#decodeOne(payload, context));
  }

  #decodeOne(payload: Payload, context: SerializationContext | undefined): Payload {
    if (text(payload.metadata?.encoding) !== encrypted) return this.#foreign(payload, 'it is not encrypted');
    const location = `Temporal payload of ${text(payload.metadata?.[bindingField]).slice(0, 300) || 'an unknown workflow'}`;
    checkFormatVersion('temporal-payload', location, text(payload.metadata?.[versionField]) || undefined);
    const key = this.#ring.find(text(payload.metadata?.[keyIdField]));
    const declared = payload.metadata?.[bindingField];
    if (!declared) {
      const opened = this.#open(key, payload, (data) => openGcm(key.bytes, Buffer.from(key.id), data));
      return this.#reader === 'agent' ? this.#foreign(opened, 'it is not bound to a workflow') : opened;
    }
    const place = text(declared);
    const opened = this.#open(key, payload, (data) => decryptFor(key, 'temporal-payload', place, data));
    if (context === undefined || place === formatBinding(context)) return opened;
    if (place === unbound) return this.#foreign(opened, 'it is not bound to a workflow', true);
    return this.#foreign(opened, `it was written for ${place}`);
  }

  #open(key: MasterKey, { data }: Payload, decrypt: (data: Uint8Array) => Uint8Array): Payload {
    const bytes = data ?? new Uint8Array();
    try {
      return proto.temporal.api.common.v1.Payload.decode(decrypt(bytes));
    } catch {
      // `classifyFailure` matches this wording, also across releases.
      const message = `a payload does not open with its key "${key.id}" (${bytes.length} bytes)`;
      throw new RekindleError('codec-payload-damaged', message, { details: { keyId: key.id } });
    }
  }

  #foreign(payload: Payload, because: string, byCodecServer = false): Payload {
    if (this.#reader === 'codec-server') return payload;
    const data = Buffer.from(
      wrapUnauthenticated({ because: because.slice(0, 300), value: parseJsonPayload(payload), byCodecServer }),
    );
    return { metadata: { encoding: Buffer.from('json/plain') }, data };
  }
}

/** The id of the key that encrypted a payload; null if it is not encrypted. */
export function getKeyId({ metadata }: Payload): string | null {
  return text(metadata?.encoding) === encrypted ? text(metadata?.[keyIdField]) : null;
}

/** Returns null for other encodings: Rekindle accepts only JSON from manual input. */
function parseJsonPayload({ metadata, data }: Payload): unknown {
  if (text(metadata?.encoding) !== 'json/plain') return null;
  try {
    return JSON.parse(text(data));
  } catch {
    return null;
  }
}

function text(bytes: Uint8Array | null | undefined): string {
  return bytes ? Buffer.from(bytes).toString('utf8') : '';
}

/**
 * Temporal appends a timestamp to a scheduled run's workflow id after its input is encrypted. Runs of a schedule also
 * pass results to each other.
 */
const scheduleSuffix = /-\d{4}-\d{2}-\d{2}T\d{2}:\d{2}:\d{2}Z$/;

/**
 * The binding of payloads encoded without a context: a schedule's memo, and everything that the codec server encodes
 * for the Temporal UI.
 */
const unbound = '';

/** Serialises a payload's binding unambiguously. */
export function formatBinding(context: SerializationContext | undefined): string {
  if (context === undefined) return unbound;
  const { namespace, workflowId = '' } = context;
  const activity = context.type === 'activity' ? [context.activityId ?? ''] : [];
  return JSON.stringify([namespace, workflowId.replace(scheduleSuffix, ''), ...activity]);
}
