import { createHash, randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { deserialize, serialize } from 'node:v8';

/**
 * The results of a pure function, kept in `file` from run to run. Each is found by the digest of its input and of `version`, which must
 * change whenever the function does. Only what this call asked for stays in the file, and one that cannot be read counts as empty.
 */
export function keptResults<Input, Result>(
  { file, version }: { readonly file: string; readonly version: string },
  inputs: readonly Input[],
  compute: (input: Input) => Result,
): Result[] {
  const known = readKept<Result>(file);
  const salted = createHash('sha256').update(version);
  const entries = inputs.map((input) => {
    const key = salted.copy().update(JSON.stringify(input)).digest('hex');
    return [key, known.get(key) ?? compute(input)] as const;
  });
  if (entries.some(([key]) => !known.has(key))) {
    const scratch = `${file}.${randomUUID()}`;
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(scratch, serialize(new Map(entries)));
    renameSync(scratch, file);
  }
  return entries.map(([, result]) => result);
}

function readKept<Result>(file: string): ReadonlyMap<string, Result> {
  try {
    return new Map(deserialize(readFileSync(file)));
  } catch {
    return new Map();
  }
}
