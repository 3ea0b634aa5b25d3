import type { z } from 'zod';
import { limitSentences } from './config-error.ts';
import { explainIssues, type InputProblem } from './explain-issues.ts';

export type CheckedInput =
  | { readonly ok: true; readonly input: Record<string, unknown> }
  | { readonly ok: false; readonly problems: readonly InputProblem[]; readonly message: string };

/** Validates an input. The message gives each invalid field, its value, the expected value and the fix. */
export function checkInput(schema: z.ZodType, value: unknown): CheckedInput {
  const outcome = schema.safeParse(value);
  if (outcome.success) return { ok: true, input: outcome.data as Record<string, unknown> };
  const problems = explainIssues(schema, value, outcome.error.issues);
  return { ok: false, problems, message: limitSentences(problems.map(sentence)).join(' ') };
}

function sentence({ path, given, expected, advice }: InputProblem): string {
  return `${path === '' ? 'the input' : path}: got ${given}, expected ${expected}. ${advice}`;
}
