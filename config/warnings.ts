import type { Slug } from '../contracts/catalogue.ts';
import { ownValue } from '../lib/objects.ts';
import { shownLine } from '../lib/shown-text.ts';
import type { ApprovalMode, Inventory } from './schema.ts';

/** A problem with a file that does not stop the command. No field holds a secret. */
export interface ConfigWarning {
  readonly file: string;
  readonly problem: string;
  readonly fix: string;
}

type WarningHandler = (warning: ConfigWarning) => void;

const reported = new Set<string>();
let handler: WarningHandler = (warning) => {
  process.stderr.write(`rekindle: warning: ${shownLine(formatWarning(warning))}\n`);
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

/** Built in when the inventory says nothing: a person looks at every plan. */
const builtIn = { mode: 'required', fourEyes: false, requireProof: false, timeoutMinutes: 60 } as const;

/**
 * The approval policy of a scenario in a cluster. The cluster's own word wins, for the scenario before its default; then
 * the top level's in the same order; then the built-in one. So a cluster's `default: required` is never softened from above.
 */
export function approvalFor(
  inventory: Inventory,
  cluster: string,
  slug: Slug,
): {
  readonly mode: ApprovalMode;
  readonly fourEyes: boolean;
  readonly requireProof: boolean;
  readonly timeoutSeconds: number;
} {
  const own = ownValue(inventory.clusters, cluster)?.approval;
  const top = inventory.approval;
  return {
    mode: own?.byScenario?.[slug] ?? own?.default ?? top?.byScenario?.[slug] ?? top?.default ?? builtIn.mode,
    fourEyes: own?.fourEyes ?? top?.fourEyes ?? builtIn.fourEyes,
    requireProof: own?.requireProof ?? top?.requireProof ?? builtIn.requireProof,
    timeoutSeconds: 60 * (own?.timeoutMinutes ?? top?.timeoutMinutes ?? builtIn.timeoutMinutes),
  };
}
