import { hashJson } from '../../../lib/canonical-json.ts';

/**
 * Binds activity inputs and results to one run, inside the encrypted payload. The codec binds payloads only to a
 * workflow id, which later runs reuse. Without this marker, a client with write access to Temporal could replay an
 * earlier run's activity input or result.
 */
interface InputMark {
  readonly 'rekindle.io/run': string;
  /** The first execution's run id. It survives a reset, which replays results. */
  readonly first: string;
  /** A digest of the input, so that the marker cannot be moved to another input. */
  readonly input: string;
  /** The cluster that the workflow acts on. It chooses the IAM role, so it travels here: a header would not be authenticated. */
  readonly cluster?: string;
}

interface MarkedResult {
  readonly 'rekindle.io/answers': string;
  readonly value?: unknown;
}

export interface Execution {
  readonly runId: string;
  readonly firstExecutionRunId: string;
}

/** Appends the marker of the scheduling run to an activity's arguments. */
export function markArguments(
  { runId, firstExecutionRunId }: Execution,
  args: readonly unknown[],
  cluster?: string,
): unknown[] {
  const mark: InputMark = { 'rekindle.io/run': runId, first: firstExecutionRunId, input: hashJson(args) };
  return [...args, cluster === undefined ? mark : { ...mark, cluster }];
}

export interface UnmarkedArguments {
  readonly args: unknown[];
  /** `none`: the arguments have no marker. */
  readonly writtenFor: 'this run' | 'another run' | 'none';
  readonly cluster?: string | undefined;
  /** Marks the result for the calling run. */
  answer(value: unknown): unknown;
}

/** Separates the marker from the arguments and checks it. */
export function unmarkArguments(runId: string, given: readonly unknown[]): UnmarkedArguments {
  const mark = given.at(-1);
  if (!has(mark, 'rekindle.io/run')) return { args: [...given], writtenFor: 'none', answer: (value) => value };
  const { first, input, cluster, 'rekindle.io/run': run } = mark as unknown as InputMark;
  const args = given.slice(0, -1);
  return {
    args,
    cluster,
    writtenFor: run === runId && input === hashJson(args) ? 'this run' : 'another run',
    answer: (value) => ({ 'rekindle.io/answers': first, value }) satisfies MarkedResult,
  };
}

/**
 * Unwraps an activity's result; null if it belongs to another execution. Results of earlier releases have no marker.
 */
export function unmarkResult({ firstExecutionRunId }: Execution, result: unknown): { readonly value: unknown } | null {
  if (!isMarkedResult(result)) return { value: result };
  const { 'rekindle.io/answers': first, value } = result;
  return first === firstExecutionRunId ? { value } : null;
}

export function isMarkedResult(result: unknown): result is MarkedResult {
  return has(result, 'rekindle.io/answers');
}

function has(value: unknown, field: string): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && Object.hasOwn(value, field);
}
