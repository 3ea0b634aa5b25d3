import { sanitizeLine } from '../lib/sanitize.ts';

/** A problem with a file that does not stop the command. No field holds a secret. */
export interface ConfigWarning {
  readonly file: string;
  readonly problem: string;
  readonly fix: string;
}

type WarningHandler = (warning: ConfigWarning) => void;

const reported = new Set<string>();
let handler: WarningHandler = (warning) => {
  process.stderr.write(`rekindle: warning: ${sanitizeLine(formatWarning(warning))}\n`);
};

export function formatWarning({ file, problem, fix }: ConfigWarning): string {
  return `${file}: ${problem}. ${fix}`;
}

/** Reports each warning once per process: secret files are read again at every use. */
export function warnOnce(warning: ConfigWarning): void {
  const key = formatWarning(warning);
  if (reported.has(key)) return;
  reported.add(key);
  handler(warning);
}

/** Sends warnings to `next` instead of standard error. Returns a function that restores the previous handler. */
export function redirectWarnings(next: WarningHandler): () => void {
  const previous = handler;
  handler = next;
  return () => {
    handler = previous;
  };
}
