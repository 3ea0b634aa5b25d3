import { existsSync, readFileSync } from 'node:fs';
import type { WorkflowHandle } from '@temporalio/client';
import { frontAdmin } from '../../sandbox/aws/parts.ts';
import type { Sandbox } from '../../sandbox/sandbox.ts';
import { clustersOf } from '../../sandbox/topology.ts';
import { findAuditEntries } from '../worlds/audit-log.ts';
import { type FrozenAttempt, staleChangesFile, staleUserAgent } from './worker/freeze-marker.ts';

/** Every change that stale attempts got out, whether or not its target accepted it. */
export async function findStaleChanges({ context }: Sandbox, markers: readonly string[]): Promise<string[]> {
  const isStale = ({ userAgent = '' }: { readonly userAgent?: string }) =>
    markers.some((marker) => userAgent.includes(staleUserAgent(marker)));
  const entries = await Promise.all(clustersOf(context).map(({ name }) => findAuditEntries(context, name, 'stale/')));
  const audited = entries
    .flat()
    .filter(isStale)
    .map(({ verb, objectRef, responseStatus }) => {
      return `the API server logged ${verb} ${objectRef?.resource}/${objectRef?.name} (${responseStatus?.code})`;
    });
  const journaled = (await frontAdmin(context).journal({ userAgent: 'stale/' }))
    .filter(isStale)
    .map(({ service, action }) => `the AWS front logged ${service} ${action}`);
  const recorded = markers
    .map(staleChangesFile)
    .filter((file) => existsSync(file))
    .flatMap((file) => readFileSync(file, 'utf8').trimEnd().split('\n'));
  return [...new Set([...audited, ...journaled, ...recorded])].map((change) => `a stale attempt acted: ${change}`);
}

export async function isCurrentAttempt(handle: WorkflowHandle, frozen: FrozenAttempt): Promise<boolean> {
  const pending = (await handle.describe()).raw.pendingActivities ?? [];
  return pending.some(
    ({ activityId, attempt }) => activityId === frozen.activityId.split('/')[0] && attempt === frozen.attempt,
  );
}
