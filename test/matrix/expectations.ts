import { reportQuery } from '../../contracts/recovery/messages.ts';
import type { Ground } from './scenario-matrix.ts';

/** One problem unless the value, as JSON, matches every pattern. */
export function unlike(what: string, value: unknown, ...patterns: readonly RegExp[]): string[] {
  const text = JSON.stringify(value) ?? '';
  const missed = patterns.find((pattern) => !pattern.test(text));
  return missed === undefined ? [] : [`${what} does not match ${missed}: ${text.slice(0, 4_000)}`];
}

export function reportOf({ temporal }: Ground, workflowId: string) {
  return temporal.client.workflow.getHandle(workflowId).query(reportQuery);
}
