/** Compresses the payloads that grow with a cluster, in the format of the zlib codec of Temporal's Go SDK. */
import { promisify } from 'node:util';
import { deflate, inflate } from 'node:zlib';
import type { Payload, PayloadCodec, SerializationContext } from '@temporalio/common';
import proto from '@temporalio/proto';
import { RekindleError } from '../../errors/rekindle-error.ts';

const PayloadMessage = proto.temporal.api.common.v1.Payload;
const compressed = 'binary/zlib';

/** Smaller payloads stay readable in the Temporal UI. */
const minActivityBytes = 256 * 1024;
/** Programs read results and queries without a codec, so those are compressed only close to Temporal's limit of 2 MiB. */
const minWorkflowBytes = 2_000_000;
/** A workflow's second argument is its state, which only workers read. A parent stores one for each member of a batch. */
const minStateBytes = 8 * 1024;
/** Lists of Kubernetes and EC2 objects shrink by a factor of 10 to 20, so Temporal would reject a larger one anyway. */
const maxBytes = 64 * 1024 ** 2;

export class CompressionCodec implements PayloadCodec {
  encode(payloads: Payload[], context?: SerializationContext): Promise<Payload[]> {
    const getMinBytes = (index: number): number => {
      if (context?.type === 'activity') return minActivityBytes;
      return index === 0 ? minWorkflowBytes : minStateBytes;
    };
    return Promise.all(payloads.map((payload, index) => compress(payload, getMinBytes(index))));
  }

  decode(payloads: Payload[]): Promise<Payload[]> {
    return Promise.all(payloads.map(decompress));
  }
}

async function compress(payload: Payload, minBytes: number): Promise<Payload> {
  if ((payload.data?.length ?? 0) < minBytes) return payload;
  const bytes = PayloadMessage.encode(payload).finish();
  if (bytes.length > maxBytes) return payload;
  return { metadata: { encoding: Buffer.from(compressed) }, data: await promisify(deflate)(bytes) };
}

async function decompress(payload: Payload): Promise<Payload> {
  if (Buffer.from(payload.metadata?.encoding ?? []).toString() !== compressed) return payload;
  try {
    return PayloadMessage.decode(await promisify(inflate)(payload.data ?? '', { maxOutputLength: maxBytes }));
  } catch (cause) {
    throw new RekindleError('codec-payload-damaged', 'a compressed payload is damaged or larger than 64 MiB', {
      cause,
    });
  }
}
