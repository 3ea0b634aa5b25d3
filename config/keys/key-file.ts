import { z } from 'zod';
import { checkFormat } from '../../errors/formats.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { explainIssues } from '../explain-issues.ts';
import { PrivateFileError, readPrivateFile } from '../files/private-file.ts';
import { locateJsonError } from '../files/strict-json.ts';
import { KeyRing } from './key-ring.ts';

const keyBytes = 32;
/** 32 random bytes have about 30 distinct values. */
const fewestDistinct = 5;

const keyFileSchema = z.strictObject({
  version: z.literal(1).optional(),
  keys: z
    .array(z.strictObject({ id: z.string().min(1), key: z.base64('base64') }))
    .min(1, 'at least one key')
    .refine((keys) => new Set(keys.map(({ id }) => id)).size === keys.length, {
      message: 'a different id for each key',
    }),
});

/** Reads `{"keys":[{"id","key"}]}`. Refuses a file that other users can modify. Errors never contain key material. */
export function readKeyFile(file: string): KeyRing {
  const text = readText(file);
  const value = parse(file, text);
  checkFormat('codec-keys', file, value);
  const outcome = keyFileSchema.safeParse(value);
  if (!outcome.success) {
    const problems = explainIssues(keyFileSchema, null, outcome.error.issues);
    throw unusable(
      file,
      problems.map(({ path, expected }) => `${path || 'the document'}: expected ${expected}`).join('; '),
    );
  }
  return new KeyRing(
    outcome.data.keys.map(({ id, key }) => {
      const bytes = Buffer.from(key, 'base64');
      if (bytes.length !== keyBytes) {
        throw unusable(
          file,
          `the key "${id}" has ${bytes.length} bytes, expected ${keyBytes}: generate one with \`openssl rand -base64 32\``,
        );
      }
      // Probably copied from an example, or written by a failed script.
      if (new Set(bytes).size < fewestDistinct) {
        throw unusable(file, `the key "${id}" is not random: generate one with \`openssl rand -base64 32\``);
      }
      return { id, bytes };
    }),
  );
}

function readText(file: string): string {
  try {
    return readPrivateFile(file);
  } catch (error) {
    if (!(error instanceof PrivateFileError)) throw error;
    throw new RekindleError('codec-keys-unusable', error.message, { details: { file } });
  }
}

function parse(file: string, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    // The parser's own message would quote the file.
    throw unusable(file, `it is not JSON${locateJsonError(text, error)}`);
  }
}

function unusable(file: string, reason: string): RekindleError {
  return new RekindleError('codec-keys-unusable', `${file}: ${reason}`, { details: { file } });
}
