/**
 * Validates every activity input. Anyone with write access to Temporal can schedule any activity with any argument, so
 * an activity cannot be registered without a schema.
 */
import { z } from 'zod';
import { RekindleError } from '../../errors/rekindle-error.ts';

type InputOf<Activity> = Activity extends (input: infer Input) => unknown ? Input : never;

/** A schema for each activity of a system. */
export type InputSchemas<System extends object> = { readonly [Name in keyof System]: z.ZodType<InputOf<System[Name]>> };

type DeepReadonly<T> = T extends object ? { readonly [Key in keyof T]: DeepReadonly<T[Key]> } : T;

/** The input type of an activity, derived from its schema. */
export type Input<Schema extends z.ZodType> = DeepReadonly<z.output<Schema>>;

/** For an activity that takes no input. */
export const noInput = z.undefined('takes no input');

const longestReason = 300;

/**
 * Wraps each activity in its schema. Invalid input throws `invalid-input` before the activity runs. Throws immediately
 * if activities and schemas do not match one to one.
 */
export function withCheckedInputs<System extends object>(system: System, schemas: InputSchemas<System>): System {
  const known = new Map<string, z.ZodType>(Object.entries(schemas));
  const checked = Object.entries(system).map(([name, activity]: [string, (input: unknown) => unknown]) => {
    const schema = known.get(name);
    if (schema === undefined) throw new Error(`the activity ${name} has no schema for its input`);
    known.delete(name);
    return [name, async (...given: unknown[]) => activity(accepted(name, schema, given))];
  });
  const [left] = known.keys();
  if (left !== undefined) throw new Error(`the schema for ${left} has no activity`);
  return Object.fromEntries(checked) as System;
}

function accepted(name: string, schema: z.ZodType, given: readonly unknown[]): unknown {
  if (given.length > 1) throw new RekindleError('invalid-input', `${name}: takes one input, not ${given.length}`);
  const plain = plainInput.safeParse(given[0]);
  const outcome = plain.success ? schema.safeParse(given[0]) : plain;
  if (outcome.success) return outcome.data;
  const [issue] = outcome.error.issues;
  const place = issue === undefined || issue.path.length === 0 ? 'the input' : issue.path.join('.');
  const reason = `${place}: ${issue?.message ?? 'not accepted'}`.replaceAll(/\p{C}/gu, ' ').slice(0, longestReason);
  throw new RekindleError('invalid-input', `${name}: ${reason}`);
}

// Checks that apply before any schema, because inputs embed Kubernetes objects and Velero specs whose fields no schema
// lists.

/** Deeper than any Kubernetes object. */
const deepest = 100;

interface Problem {
  readonly path: readonly string[];
  readonly message: string;
}

export const plainInput = z.unknown().superRefine((input, context) => {
  const problem = problemIn(input, []);
  if (problem !== null) context.addIssue({ code: 'custom', path: [...problem.path], message: problem.message });
});

function problemIn(value: unknown, path: readonly string[]): Problem | null {
  if (typeof value !== 'object' || value === null) return null;
  if (path.length > deepest) return { path: [], message: `is nested deeper than ${deepest} levels` };
  for (const [name, child] of Object.entries(value)) {
    // Copying such an object would pollute the prototype.
    if (name === '__proto__') return { path: [...path, name], message: 'is not an allowed field name' };
    const found = problemIn(child, [...path, name]);
    if (found !== null) return found;
  }
  return null;
}
