/**
 * An entry in the code registry. Scripts branch on codes, so a code never changes its meaning.
 * - `refusal`: the recovery must not proceed and changed nothing. The result is `refused`.
 * - `nothing-to-do`: the assessment found nothing wrong. This is a success.
 * - `failure`: an operation failed. `retryable` says whether it can succeed later without an operator.
 * `next` is the advice for the on-call engineer.
 */
export interface CodeEntry {
  readonly kind: 'refusal' | 'nothing-to-do' | 'failure';
  readonly retryable: boolean;
  readonly next: string;
  /** The advice where no step is blocked, as in a plan. Default: `next`. */
  readonly fix?: string;
  /** For a refusal: the changes to the input that `next` describes. `undefined` removes a field. */
  readonly alternatives?: readonly Readonly<Record<string, unknown>>[];
}

type Entry<Kind extends CodeEntry['kind']> = CodeEntry & { readonly kind: Kind };

export const refusal = (next: string, ...alternatives: NonNullable<CodeEntry['alternatives']>): Entry<'refusal'> => ({
  kind: 'refusal',
  retryable: false,
  next,
  ...(alternatives.length > 0 && { alternatives }),
});
export const nothingToDo = (next: string): Entry<'nothing-to-do'> => ({
  kind: 'nothing-to-do',
  retryable: false,
  next,
});
export const transient = (next: string): Entry<'failure'> => ({ kind: 'failure', retryable: true, next });
export const permanent = (next: string): Entry<'failure'> => ({ kind: 'failure', retryable: false, next });

/** Adds the decision that continues a blocked step. The advice of `entry` is the fix, without a full stop. */
export function withDecision(entry: Entry<'failure'>, decision = '`retry`'): Entry<'failure'> {
  return { ...entry, fix: `${entry.next}.`, next: `${entry.next}, then decide ${decision}.` };
}
