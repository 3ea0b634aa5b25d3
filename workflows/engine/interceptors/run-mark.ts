import { hashJson } from '../../../lib/canonical-json.ts';

/**
 * Goes with what a workflow and its activities say to each other, encrypted like it. The codec binds payloads to a workflow id, which a later
 * execution may have as well: without the mark, somebody who may write to Temporal could have an activity run again with what an earlier run gave it, or
 * answer for one with what it said then. Pure.
 */
interface InputMark {
  readonly 'rekindle.io/run': string;
  /** Run id of the first execution: the same after a reset, which replays answers. */
  readonly first: string;
  /** Digest of the input, so that the mark of one cannot go with another. */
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

/** The arguments of an activity with the mark of the run that schedules it. */
export function markedArguments(
  { runId, firstExecutionRunId }: Execution,
  args: readonly unknown[],
  cluster?: string,
): unknown[] {
  const mark: InputMark = { 'rekindle.io/run': runId, first: firstExecutionRunId, input: hashJson(args) };
  return [...args, cluster === undefined ? mark : { ...mark, cluster }];
}

export interface UnmarkedArguments {
  readonly args: unknown[];
  /** `none`: nobody said for which run they are. */
  readonly writtenFor: 'this run' | 'another run' | 'none';
  readonly cluster?: string | undefined;
  /** The result with the mark of who asked. */
  answer(value: unknown): unknown;
}

/** The arguments without the mark, and what it says. */
export function unmarkedArguments(runId: string, given: readonly unknown[]): UnmarkedArguments {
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

/** What an activity answered; null when it answered another execution. One without a mark was answered before there were marks. */
export function answerTo({ firstExecutionRunId }: Execution, result: unknown): { readonly value: unknown } | null {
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
