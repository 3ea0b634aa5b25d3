import type { InputProblem } from './explain-issues.ts';

/** Lines and columns start at 1. */
export interface LocatedProblem extends InputProblem {
  readonly line: number;
  readonly column: number;
}

/** Invalid configuration. `message` is for people and `problems` is for tools. */
export class ConfigError extends Error {
  override readonly name = 'ConfigError';
  readonly file: string;
  readonly problems: readonly LocatedProblem[];

  constructor(file: string, summary: string, problems: readonly LocatedProblem[] = [], options?: ErrorOptions) {
    super(
      [`${file}: ${summary}`, ...limitSentences(problems.map((problem) => lines(file, problem)))].join('\n'),
      options,
    );
    this.file = file;
    this.problems = problems;
  }
}

function lines(file: string, { path, line, column, given, expected, advice }: LocatedProblem): string {
  const where = `${file}:${line}:${column}`;
  return `  ${where} ${path === '' ? 'the document' : path}: got ${given}, expected ${expected}. ${advice}`;
}

/** Maximum total length, so that the message fits a response or a log line. */
const longest = 3_600;

/** The sentences that fit the limit (at least one), followed by the number omitted. */
export function limitSentences(sentences: readonly string[]): readonly string[] {
  let length = 0;
  const tooMany = sentences.findIndex((sentence, index) => {
    length += sentence.length + 1;
    return index > 0 && length > longest;
  });
  if (tooMany === -1) return sentences;
  return [...sentences.slice(0, tooMany), `And ${sentences.length - tooMany} more. Fix these to see the rest.`];
}
