import { fileURLToPath } from 'node:url';
import type { DataConverter, PayloadCodec } from '@temporalio/common';
import { readKeyFile } from '../config/keys/key-file.ts';
import { CompressionCodec } from './codec/compression-codec.ts';
import { EncryptionCodec, type Reader } from './codec/encryption-codec.ts';

/** The workflow bundle must be built with the same failure converter. */
export const failureConverterPath = fileURLToPath(new URL('./failure-converter.cjs', import.meta.url));

/**
 * Client, worker and codec server must use the same keys. With `null`, payloads are neither encrypted nor
 * authenticated. Failures are always encoded as payloads, so that adding a key file encrypts new ones.
 */
export function createDataConverter(codecKeyFile: string | null, reader: Reader): DataConverter {
  return { failureConverterPath, payloadCodecs: createCodecs(codecKeyFile, reader) };
}

/** In the order of encoding. */
export function createCodecs(codecKeyFile: string | null, reader: Reader): PayloadCodec[] {
  const encryption = codecKeyFile === null ? [] : [new EncryptionCodec(readKeyFile(codecKeyFile), reader)];
  return [new CompressionCodec(), ...encryption];
}
