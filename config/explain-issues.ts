import { z } from 'zod';
import { ownValue } from '../lib/objects.ts';
import { escapeInvisible } from '../lib/sanitize.ts';
import { closestName } from './closest-name.ts';

/** One validation problem in a document or an input. */
export interface InputProblem {
  /** Such as `clusters.prod.contacts[0].email`; empty for the root. */
  readonly path: string;
  /** The path as keys, for finding the source position. */
  readonly keys: readonly PropertyKey[];
  readonly given: string;
  readonly expected: string;
  readonly advice: string;
}

const maxProblems = 20;
const longestName = 100;

type Issue = z.core.$ZodIssue;

/** Converts zod issues into one problem per field. */
export function explainIssues(schema: z.ZodType, value: unknown, issues: readonly Issue[]): readonly InputProblem[] {
  const problems = issues.slice(0, maxProblems).flatMap((issue) => explain(schema, value, issue));
  return problems.slice(0, maxProblems);
}

/** How many problems there are, including those that `explainIssues` leaves out. */
export function countProblems(issues: readonly Issue[]): number {
  return issues.reduce((count, issue) => count + (issue.code === 'unrecognized_keys' ? issue.keys.length : 1), 0);
}

function explain(schema: z.ZodType, value: unknown, issue: Issue): readonly InputProblem[] {
  if (issue.code === 'unrecognized_keys') {
    const allowed = allowedFields(schema, value, issue.path);
    return issue.keys.slice(0, maxProblems).map((key) => unknownField([...issue.path, key], allowed));
  }
  const given = at(value, issue.path);
  if (issue.code === 'invalid_key') {
    const expected = issue.issues.map((inner) => inner.message).join(', ');
    return [problem(issue.path, `the name ${formatValue(issue.path.at(-1))}`, expected, 'Rename it.')];
  }
  const expected = expectation(issue);
  if (given === undefined) return [problem(issue.path, 'nothing', expected, 'Add the field.')];
  return [problem(issue.path, formatValue(given), expected, adviceFor(issue, given))];
}

function unknownField(keys: readonly PropertyKey[], allowed: readonly string[]): InputProblem {
  const name = String(keys.at(-1));
  const meant = closestName(name, allowed);
  const advice = meant === null ? 'Remove it, or use one of the allowed fields.' : `Did you mean ${meant}?`;
  const expected = allowed.length === 0 ? 'no such field' : `one of the fields ${allowed.join(', ')}`;
  return problem(keys, `the unknown field ${cut(name, longestName)}`, expected, advice);
}

function problem(keys: readonly PropertyKey[], given: string, expected: string, advice: string): InputProblem {
  return { path: formatPath(keys), keys, given, expected, advice };
}

function expectation(issue: Issue): string {
  switch (issue.code) {
    case 'invalid_type':
      return describeType(issue.expected);
    case 'invalid_value':
      return issue.values.map((value) => JSON.stringify(value)).join(' or ');
    case 'invalid_union': {
      const { options } = issue as { options?: readonly unknown[] };
      if (options !== undefined) return options.map((option) => `"${String(option)}"`).join(' or ');
      return [...new Set(issue.errors.flat().map(expectation))].join(' or ');
    }
    default:
      return issue.message;
  }
}

function adviceFor(issue: Issue, given: unknown): string {
  if (issue.code === 'invalid_value' && typeof given === 'string') {
    const meant = closestName(
      given,
      issue.values.filter((value) => typeof value === 'string'),
    );
    if (meant !== null) return `Did you mean ${JSON.stringify(meant)}?`;
  }
  if (issue.code === 'invalid_type' && issue.expected === 'string' && typeof given !== 'object')
    return 'Put it in quotes.';
  if (
    issue.code === 'invalid_type' &&
    issue.expected === 'number' &&
    typeof given === 'string' &&
    Number.isFinite(Number(given))
  )
    return 'Remove the quotes.';
  return 'Correct the value.';
}

const typeNames: Readonly<Record<string, string>> = {
  string: 'a string',
  number: 'a number',
  int: 'an integer',
  boolean: 'true or false',
  object: 'a mapping',
  record: 'a mapping',
  array: 'a list',
};

function describeType(type: string): string {
  return typeNames[type] ?? type;
}

/** The value as JSON, truncated to fit a line. */
function formatValue(value: unknown): string {
  // Truncate before quoting, to bound the work on a huge string.
  const short = typeof value === 'string' ? value.slice(0, 200) : value;
  return cut(escapeInvisible(JSON.stringify(short) ?? String(short)), 80);
}

function cut(text: string, longest: number): string {
  return text.length > longest ? `${text.slice(0, longest - 3)}...` : text;
}

function at(value: unknown, path: readonly PropertyKey[]): unknown {
  return path.reduce<unknown>((inner, key) => field(inner, key), value);
}

function formatPath(keys: readonly PropertyKey[]): string {
  return keys.reduce<string>((text, key) => {
    if (typeof key === 'number') return `${text}[${key}]`;
    const name = escapeInvisible(cut(String(key), longestName));
    return text === '' ? name : `${text}.${name}`;
  }, '');
}

/**
 * The fields that `schema` allows at `path`; empty if any name is allowed. `value` selects the option of a
 * discriminated union.
 */
function allowedFields(schema: z.ZodType, value: unknown, path: readonly PropertyKey[]): readonly string[] {
  const [head, ...rest] = path;
  const current = unwrap(schema, value);
  if (current instanceof z.ZodObject) {
    const shape: Record<string, z.ZodType> = current.shape;
    if (head === undefined) return Object.keys(shape);
    const inner = ownValue(shape, String(head));
    return inner === undefined ? [] : allowedFields(inner, field(value, head), rest);
  }
  if (current instanceof z.ZodRecord) {
    if (head === undefined) return keysOf(current);
    return allowedFields(current.valueType as z.ZodType, field(value, head), rest);
  }
  if (current instanceof z.ZodArray && head !== undefined) {
    return allowedFields(current.element as z.ZodType, field(value, head), rest);
  }
  return [];
}

function unwrap(schema: z.ZodType, value: unknown): z.ZodType {
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodDefault || schema instanceof z.ZodPrefault) {
    return unwrap(schema.def.innerType as z.ZodType, value);
  }
  if (schema instanceof z.ZodDiscriminatedUnion) {
    const { discriminator, options } = schema.def;
    const chosen = (options as z.ZodType[]).find(
      (option) =>
        option instanceof z.ZodObject &&
        (option.shape[discriminator] as z.ZodType).safeParse(field(value, discriminator)).success,
    );
    return chosen ?? schema;
  }
  return schema;
}

function keysOf(record: z.ZodRecord): readonly string[] {
  return record.keyType instanceof z.ZodEnum ? record.keyType.options.map(String) : [];
}

function field(value: unknown, key: PropertyKey): unknown {
  return value !== null && typeof value === 'object' && Object.hasOwn(value, key)
    ? (value as Record<PropertyKey, unknown>)[key]
    : undefined;
}
