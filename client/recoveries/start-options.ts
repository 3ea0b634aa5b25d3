import type { RecoveryInput } from '../../contracts/recovery/input.ts';
import { recoveryAttributes } from '../../contracts/recovery/search-attributes.ts';
import { priorityOf } from '../../contracts/task-queues.ts';
import { markdown } from '../../lib/sanitize.ts';
import type { StartableScenario } from '../../workflows/scenarios/index.ts';

/** In characters. Temporal accepts 400 bytes, and encryption adds overhead. */
const summaryLimit = 160;

/**
 * How long a crashed worker blocks a workflow task. Temporal's default of 10 s is twice a worker's restart time. A
 * task takes milliseconds, and one that times out is retried.
 */
const workflowTaskTimeout = '5 seconds';

/** Start options, including what the Temporal UI shows before a worker runs. Search attributes are not encrypted. */
export function startOptions(scenario: StartableScenario, input: RecoveryInput) {
  const { cluster, requestedBy, reason, incident } = input;
  const prefix = `${scenario.slug}/${cluster}`;
  const target = scenario.workflowId(input).slice(prefix.length + 1);
  const summary = [scenario.slug, ...(target === '' ? [] : [target]), `on ${cluster}`].join(' ');
  const facts = [
    ['Requested by', requestedBy],
    ['Reason', reason],
    ['Incident', incident],
  ].flatMap(([name, value]) => (value === undefined ? [] : [markdown`${name ?? ''}: ${value}`]));
  return {
    workflowTaskTimeout,
    priority: priorityOf(scenario.slug, cluster),
    staticSummary: summary.length > summaryLimit ? `${summary.slice(0, summaryLimit - 1)}…` : summary,
    staticDetails: [scenario.summary, ...facts].join('\n\n'),
    memo: {
      scenario: scenario.slug,
      cluster,
      ...(requestedBy !== undefined && { requestedBy }),
      ...(reason !== undefined && { reason }),
      ...(incident !== undefined && { incident }),
    },
    typedSearchAttributes: [
      { key: recoveryAttributes.scenario, value: scenario.slug },
      { key: recoveryAttributes.cluster, value: cluster },
      ...(incident === undefined ? [] : [{ key: recoveryAttributes.incident, value: incident }]),
    ],
  };
}
