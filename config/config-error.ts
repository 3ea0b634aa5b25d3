import type { InputProblem } from './explain-issues.ts';

/** A problem and where in the file it stands; lines and columns count from 1. */
export interface LocatedProblem extends InputProblem {
  readonly line: number;
  readonly column: number;
}

/** The configuration cannot be used. `message` is for people and complete; `problems` is for tools. */
export class ConfigError extends Error {
  override readonly name = 'ConfigError';
  readonly file: string;
  readonly problems: readonly LocatedProblem[];

  constructor(file: string, summary: string, problems: readonly LocatedProblem[] = [], options?: ErrorOptions) {
    super(
      [`${file}: ${summary}`, ...fittingSentences(problems.map((problem) => lines(file, problem)))].join('\n'),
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

/** Characters of all sentences together: a person reads no more at once, and an answer or a log line holds it. */
const longest = 3_600;

/** The first sentences, as many as a message bears, and how many were left out. One is there in any case. Pure. */
export function fittingSentences(sentences: readonly string[]): readonly string[] {
  let length = 0;
  const tooMany = sentences.findIndex((sentence, index) => {
    length += sentence.length + 1;
    return index > 0 && length > longest;
  });
  if (tooMany === -1) return sentences;
  return [
    ...sentences.slice(0, tooMany),
    `And ${sentences.length - tooMany} more, which show once these are corrected.`,
  ];
}
