/**
 * The SDK decodes the memo of every workflow and schedule that it lists or describes, and one payload that does not decrypt fails the
 * whole call. A tolerant client returns a placeholder for such a payload instead.
 */
import { Client, type WorkflowExecutionDescription, type WorkflowExecutionInfo } from '@temporalio/client';
import {
  defaultPayloadConverter,
  type Payload,
  type PayloadCodec,
  type SerializationContext,
  ValueError,
} from '@temporalio/common';
import { decode } from '@temporalio/common/lib/internal-non-workflow/codec-helpers.js';
import { isCodecCause, type Unreadable } from '../../contracts/recovery/unreadable.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { getKeyId } from './encryption-codec.ts';

const placeholderField = 'rekindle.io/undecodable';

/** Callers check what they read with `findUndecodable`: otherwise a placeholder would pass for data. Shares the connection and its deadlines. */
export function createTolerantClient(client: Client): Client {
  const { namespace, loadedDataConverter } = client.options;
  const codec: PayloadCodec = {
    encode: () => Promise.reject(new Error('a tolerant client must not write payloads')),
    decode: (payloads, context) => Promise.all(payloads.map((payload) => decodeTolerantly(client, payload, context))),
  };
  const dataConverter = { ...loadedDataConverter, payloadCodecs: [codec] };
  return new Client({ connection: client.connection, namespace, dataConverter });
}

/** Describes a workflow; a memo field that cannot be decrypted is a placeholder. */
export async function describeWorkflow(
  client: Client,
  workflowId: string,
  runId?: string,
): Promise<WorkflowExecutionDescription> {
  try {
    return await client.workflow.getHandle(workflowId, runId).describe();
  } catch (error) {
    if (!(error instanceof RekindleError || error instanceof ValueError || error instanceof SyntaxError)) throw error;
    return createTolerantClient(client).workflow.getHandle(workflowId, runId).describe();
  }
}

/** The first `limit` workflows that match a visibility query; a memo field that cannot be decrypted is a placeholder. */
export async function listWorkflows(client: Client, query: string, limit: number): Promise<WorkflowExecutionInfo[]> {
  const found: WorkflowExecutionInfo[] = [];
  for await (const info of createTolerantClient(client).workflow.list({ query, pageSize: Math.min(limit, 200) })) {
    found.push(info);
    if (found.length >= limit) break;
  }
  return found;
}

/** The value of one payload, or a placeholder. */
export async function readPayload(client: Client, payload: Payload, context?: SerializationContext): Promise<unknown> {
  return defaultPayloadConverter.fromPayload(await decodeTolerantly(client, payload, context));
}

/** The reason in the first placeholder among these values; null if all of them were decoded. */
export function findUndecodable(values: readonly unknown[]): Unreadable | null {
  for (const value of values) {
    const { cause, detail } = (value as Record<string, Partial<Unreadable>> | null)?.[placeholderField] ?? {};
    if (typeof detail !== 'string') continue;
    if (isCodecCause(cause)) {
      return { cause, detail: detail.slice(0, 300) };
    }
  }
  return null;
}

async function decodeTolerantly(client: Client, payload: Payload, context?: SerializationContext): Promise<Payload> {
  try {
    const [decoded = payload] = await decode(client.options.loadedDataConverter.payloadCodecs, [payload], context);
    // Throws for malformed JSON, and for an encrypted payload when no keys are configured.
    defaultPayloadConverter.fromPayload(decoded);
    return decoded;
  } catch (error) {
    return defaultPayloadConverter.toPayload({ [placeholderField]: explainDecodeError(error, payload) });
  }
}

function explainDecodeError(error: unknown, payload: Payload): Unreadable {
  if (error instanceof RekindleError) {
    const cause = isCodecCause(error.code) ? error.code : 'codec-payload-damaged';
    return { cause, detail: error.message };
  }
  const keyId = getKeyId(payload);
  if (keyId === null) return { cause: 'codec-payload-damaged', detail: 'a payload is malformed' };
  const detail = `a payload is encrypted with the key ${JSON.stringify(keyId.slice(0, 80))}, and no key file is configured (REKINDLE_CODEC_KEYS)`;
  return { cause: 'codec-key-missing', detail };
}
