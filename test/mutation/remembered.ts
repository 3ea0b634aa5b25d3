import { createHash } from 'node:crypto';
import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Mutant } from './mutants.ts';

const journal = 'node_modules/.cache/rekindle/noticed-mutants';

/**
 * The mutants that earlier runs noticed. An entry holds while the module and the test file that noticed it have the same text; what
 * those two import is not compared.
 */
export function noticedBefore() {
  const digests = new Map<string, string>();
  const digestOf = (file: string): string => {
    const digest =
      digests.get(file) ?? (existsSync(file) ? createHash('sha256').update(readFileSync(file)).digest('hex') : 'gone');
    digests.set(file, digest);
    return digest;
  };
  const keyOf = ({ file, start, end, replacement }: Mutant) =>
    JSON.stringify([file, digestOf(file), start, end, replacement]);
  mkdirSync(dirname(journal), { recursive: true });
  const entries = existsSync(journal) ? readFileSync(journal, 'utf8').split('\n') : [];
  const valid = new Set(
    entries
      .map((line) => line.split('\t'))
      .flatMap(([key, testFile, digest]) => (testFile && digestOf(testFile) === digest ? [key] : [])),
  );
  return {
    /** Reads the files now, so that an edit during the run is not taken for what was judged. */
    pin: (files: readonly string[]) => void files.map(digestOf),
    has: (mutant: Mutant) => valid.has(keyOf(mutant)),
    add: (mutant: Mutant, testFile: string) =>
      appendFileSync(journal, `${keyOf(mutant)}\t${testFile}\t${digestOf(testFile)}\n`),
  };
}
