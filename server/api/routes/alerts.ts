import type { z } from 'zod';
import { subjectOf } from '../../../client/recoveries/scenario-input.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { plural } from '../../../lib/text.ts';
import {
  fetchTruncatedAlerts,
  type Notification,
  notificationSchema,
  toAlertSignals,
} from '../../alerts/alertmanager.ts';
import { summarizeDeferredStart } from '../../alerts/deferred-starts.ts';
import { type AlertMatch, matchAlert } from '../../alerts/match-alert.ts';
import type { Signal } from '../../alerts/signal.ts';
import { awsEventSchema, toAwsSignal } from '../../alerts/signal.ts';
import { type Caller, formatRoles, hasRole } from '../../auth/caller.ts';
import { type Api, type Call, type Operation, operation } from '../operation.ts';
import { alertsResponse, deferredStarts } from '../response-schemas.ts';

/** Maximum number of alerts named in an error. Alertmanager logs the response on one line. */
const maxNamedAlerts = 10;

type ProcessedAlert = z.infer<typeof alertsResponse>['alerts'][number];

/**
 * A webhook returns 2xx only after Temporal has stored every started or deferred recovery. Unusable alerts are
 * rejected after the others are processed, so they neither block those nor get lost silently.
 */
export const alerts: readonly Operation[] = [
  operation({
    id: 'takeAlerts',
    method: 'POST',
    path: '/v1/alerts/alertmanager',
    summary:
      'Receive an Alertmanager (version 4) or Grafana (version 1) webhook and start the recoveries that the alert rules specify',
    role: 'operator',
    webhook: true,
    refusals: [422],
    body: notificationSchema,
    answers: alertsResponse,
    async handle(api, call) {
      const came = await processSignals(api, call, toAlertSignals(call.body));
      const { left, trouble } = await loadTruncatedAlerts(api, call.body);
      const more = await processSignals(api, call, left);
      // A transient error takes precedence: after a 503 the sender resends the whole group.
      if (trouble?.code === 'unavailable') throw trouble;
      rejectUnusableAlerts([...came.unusable, ...more.unusable]);
      if (trouble !== null) throw trouble;
      return { body: { alerts: [...came.taken, ...more.taken] } };
    },
  }),
  operation({
    id: 'takeAwsEvent',
    method: 'POST',
    path: '/v1/events/aws',
    summary: 'Receive an EventBridge event and start the recovery that the alert rules specify',
    role: 'operator',
    webhook: true,
    refusals: [422],
    body: awsEventSchema,
    answers: alertsResponse,
    async handle(api, call) {
      const { taken, unusable } = await processSignals(api, call, [toAwsSignal(call.body)]);
      rejectUnusableAlerts(unusable);
      return { body: { alerts: taken } };
    },
  }),
  operation({
    id: 'listDeferredStarts',
    method: 'GET',
    path: '/v1/deferred-starts',
    summary: 'List events and alerts that are waiting for a running recovery or its cooldown, oldest first',
    role: 'viewer',
    answers: deferredStarts,
    async handle({ deferredStarts: store }, { caller }) {
      const visible = (await store.list()).filter(({ record }) =>
        hasRole(caller, 'viewer', subjectOf(record?.workflowId ?? '', 'own')),
      );
      const listed = visible.map((one) => ({ ...summarizeDeferredStart(one), problem: store.resolve(one).problem }));
      return { body: { deferredStarts: listed } };
    },
  }),
];

/** Fetches the alerts that the receiver's `max_alerts` truncated, or returns why that failed. */
async function loadTruncatedAlerts(
  { inventory, metrics }: Api,
  notification: Notification,
): Promise<{ readonly left: readonly Signal[]; readonly trouble: RekindleError | null }> {
  const { truncatedAlerts: count } = notification;
  if (count === 0) return { left: [], trouble: null };
  metrics.recordAlerts('alertmanager', 'left-out', count);
  if (notification.version === '1') {
    // The inventory's Alertmanager does not know Grafana's alerts, and its empty answer would hide the loss.
    const message = `Grafana omitted ${plural(count, 'alert')} of the group: set the contact point's Max Alerts to 0`;
    return { left: [], trouble: new RekindleError('alerts-truncated', message) };
  }
  const alertmanager = inventory.alerts?.alertmanager;
  if (alertmanager === undefined) {
    const message = `the receiver's \`max_alerts\` omitted ${plural(count, 'alert')} of the group`;
    return { left: [], trouble: new RekindleError('alerts-truncated', message) };
  }
  try {
    return { left: await fetchTruncatedAlerts(alertmanager, notification), trouble: null };
  } catch (error) {
    if (error instanceof RekindleError) return { left: [], trouble: error };
    throw error;
  }
}

async function processSignals(
  api: Api,
  { caller, started }: Pick<Call<unknown, unknown>, 'caller' | 'started'>,
  signals: readonly Signal[],
): Promise<{ readonly taken: readonly ProcessedAlert[]; readonly unusable: readonly string[] }> {
  const { alertRules, alertStarts, inventory, metrics } = api;
  const clusters = Object.keys(inventory.clusters);
  const wishes = signals.map((signal) => ({
    signal,
    wish: authorizeMatch(matchAlert(signal, alertRules, clusters, caller.actor), caller),
  }));
  const wanted = wishes.flatMap(({ wish }) => (wish.kind === 'start' ? [wish.start] : []));
  const results = await alertStarts.bring(wanted, started);
  await alertStarts.note(
    wishes.flatMap(({ wish }) => (wish.kind === 'resolved' && wish.note !== null ? [wish.note] : [])),
  );
  const taken: ProcessedAlert[] = [];
  const unusable: string[] = [];
  for (const { signal, wish } of wishes) {
    const { fingerprint, source, ignored } = signal;
    if (wish.kind === 'unusable') {
      unusable.push(`${fingerprint}, rule ${wish.rule}: ${wish.why}`);
      metrics.recordAlerts(source, wish.kind);
      continue;
    }
    const start = wish.kind === 'start' ? wish.start : null;
    const result = start === null ? undefined : results.get(start);
    const outcome = wish.kind === 'start' ? (result?.outcome ?? 'under-way') : wish.kind;
    const deferred = result?.deferred ?? false;
    taken.push({
      fingerprint,
      outcome,
      rule: start?.rule ?? null,
      workflowId: start?.workflowId ?? null,
      deferred,
      ...(ignored !== undefined && { ignored }),
    });
    metrics.recordAlerts(source, outcome);
  }
  return { taken, unusable };
}

/** An alert can only start what its sender could start directly. */
function authorizeMatch(wish: AlertMatch, caller: Caller): AlertMatch {
  const workflowId =
    wish.kind === 'start' ? wish.start.workflowId : wish.kind === 'resolved' ? wish.note?.workflowId : null;
  if (!workflowId || hasRole(caller, 'operator', subjectOf(workflowId, 'all'))) return wish;
  if (wish.kind !== 'start') return { kind: 'resolved', note: null };
  return {
    kind: 'unusable',
    rule: wish.start.rule,
    why: `${caller.actor} (${formatRoles(caller)}) is not allowed to start ${workflowId}`,
  };
}

function rejectUnusableAlerts(unusable: readonly string[]): void {
  if (unusable.length === 0) return;
  const more = unusable.length > maxNamedAlerts ? `; and ${unusable.length - maxNamedAlerts} more` : '';
  const named = unusable.slice(0, maxNamedAlerts).join('; ');
  throw new RekindleError(
    'alerts-unusable',
    `${plural(unusable.length, 'alert')} matched a rule but cannot start a recovery: ${named}${more}`,
  );
}
