import type { WorkflowExecutionInfo } from '@temporalio/client';
import { type ListedMemo, memoLimits, recoveryAttributes } from '../../contracts/recovery/search-attributes.ts';
import type { Unreadable } from '../../contracts/recovery/unreadable.ts';
import { findUndecodable } from '../../temporal/codec/tolerant-client.ts';

export interface StartedRecovery {
  readonly workflowId: string;
  readonly runId: string;
}

/** What Temporal records about a recovery, without a worker. Phase and result are null if the run never set them. */
export interface ListedRecovery extends StartedRecovery {
  readonly scenario: string;
  readonly cluster: string;
  readonly target: string;
  /** Workflow status: `running`, `completed`, `failed`, `terminated`, `timed_out`... */
  readonly status: string;
  readonly phase: string | null;
  readonly waitingFor: string | null;
  readonly result: string | null;
  readonly startedAt: Date;
  readonly closedAt: Date | null;
  /** Present for a child recovery. */
  readonly parentWorkflowId?: string;
  /** Keys of the restore points that the run verified. */
  readonly restoredFrom?: readonly string[];
  /** Present if its data cannot be decrypted, or if it is running and workers cannot process it. */
  readonly unreadable?: Unreadable;
  /** For a run that is known only from the bucket: why its report cannot be verified or read. */
  readonly unverified?: string;
}

export interface ListFilter {
  readonly cluster?: string;
  readonly scenario?: string;
  readonly running?: boolean;
  readonly limit: number;
  /** Whether workers are asked to replay the running ones, which can take seconds. Default: true. */
  readonly checkReplay?: boolean;
}

/** A filter restricted to what the caller's roles allow. */
export interface ScopedFilter extends ListFilter {
  /** Only runs in one of these scopes. Null matches any value. */
  readonly within?: readonly { readonly cluster: string | null; readonly scenario: string | null }[];
  /** Only runs that started at or after `from`, and before `to`. */
  readonly from?: Date;
  readonly to?: Date;
  /** Only runs that wait for one of these. */
  readonly waitingFor?: readonly string[];
}

type ExecutionInfo = Pick<
  WorkflowExecutionInfo,
  'workflowId' | 'runId' | 'startTime' | 'typedSearchAttributes' | 'memo' | 'parentExecution'
> & {
  readonly status: { readonly name: string };
  readonly closeTime?: Date | undefined;
};

/** The filter as a Temporal visibility query. */
export function visibilityQuery(filter: Omit<ScopedFilter, 'limit'>): string {
  const { cluster, scenario, running, within, from, to, waitingFor } = filter;
  const { name } = recoveryAttributes.scenario;
  return [
    `${name} IS NOT NULL`,
    ...where({ cluster, scenario }),
    ...(running === true ? ['ExecutionStatus = "Running"'] : []),
    ...(from === undefined ? [] : [`StartTime >= "${from.toISOString()}"`]),
    ...(to === undefined ? [] : [`StartTime < "${to.toISOString()}"`]),
    ...(waitingFor === undefined
      ? []
      : [`${recoveryAttributes.waitingFor.name} IN (${waitingFor.map(quoted).join(', ')})`]),
    ...(within === undefined ? [] : [`(${within.map((one) => `(${where(one).join(' AND ')})`).join(' OR ')})`]),
  ].join(' AND ');
}

function where({ cluster, scenario }: { cluster?: string | null | undefined; scenario?: string | null | undefined }) {
  const wanted = [
    [recoveryAttributes.cluster.name, cluster],
    [recoveryAttributes.scenario.name, scenario],
  ] as const;
  return wanted.flatMap(([name, value]) => (typeof value === 'string' ? [`${name} = ${quoted(value)}`] : []));
}

export function toListedRecovery(info: ExecutionInfo): ListedRecovery {
  const { typedSearchAttributes: attributes } = info;
  // The memo is untrusted: any client that starts a workflow writes it.
  const { target, restoredFrom }: { readonly [field in keyof ListedMemo]?: unknown } = info.memo ?? {};
  const unreadable = findUndecodable(Object.values(info.memo ?? {}));
  return {
    workflowId: info.workflowId,
    runId: info.runId,
    scenario: attributes.get(recoveryAttributes.scenario) ?? '',
    cluster: attributes.get(recoveryAttributes.cluster) ?? '',
    target: isText(target, memoLimits.target) ? target : (attributes.get(recoveryAttributes.target) ?? ''),
    status: info.status.name.toLowerCase(),
    phase: attributes.get(recoveryAttributes.phase) ?? null,
    waitingFor: attributes.get(recoveryAttributes.waitingFor) ?? null,
    result: attributes.get(recoveryAttributes.result) ?? null,
    startedAt: info.startTime,
    closedAt: info.closeTime ?? null,
    ...(info.parentExecution?.workflowId &&
      info.memo?.followUp === undefined && { parentWorkflowId: info.parentExecution.workflowId }),
    ...(Array.isArray(restoredFrom) && {
      restoredFrom: restoredFrom.slice(0, memoLimits.points).filter((key) => isText(key, memoLimits.key)),
    }),
    ...(unreadable !== null && { unreadable }),
  };
}

function isText(value: unknown, longest: number): value is string {
  return typeof value === 'string' && value.length <= longest;
}

function quoted(text: string): string {
  return `"${text.replaceAll(/["\\]/g, '\\$&')}"`;
}

/** Other workflows, such as a lease or a readiness check, have no scenario. */
export function isRecovery({ scenario }: Pick<ListedRecovery, 'scenario'>): boolean {
  return scenario !== '';
}
