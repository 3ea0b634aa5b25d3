import type { Notice } from '../../../contracts/notifications/contract.ts';
import { cut, type Written } from './words.ts';

/**
 * The Events API v2 events for a notice, in the order in which to send them. Pure.
 *
 * A trigger on an open or acknowledged alert pages no one, so each urgent notice has its own `dedup_key`. A retry has the same keys, and PagerDuty
 * drops a resolve for a key without an open alert.
 *
 * @param supersedes - ids of earlier notices, whose alerts are resolved
 */
export function createPagerDutyEvents(
  routingKey: string,
  notice: Notice,
  words: Written,
  supersedes: readonly string[],
): object[] {
  const { id, kind, urgent, recovery } = notice;
  const event = (key: string) => ({ routing_key: routingKey, dedup_key: `rekindle/${key}`, client: 'Rekindle' });
  // Release 0.1.0 used the recovery id as the key of every notice, and a run may have started under it.
  const legacy = kind === 'answered' || kind === 'ended' || kind === 'ready' ? [recovery.recoveryId] : [];
  return [
    ...(urgent ? [{ ...event(id), event_action: 'trigger', ...describeAlert(notice, words) }] : []),
    ...[...supersedes, ...legacy].map((key) => ({ ...event(key), event_action: 'resolve' })),
  ];
}

function describeAlert({ kind, at, recovery, result }: Notice, { title, lines, link }: Written): object {
  return {
    payload: {
      summary: cut(title, 1_024),
      source: cut(`${recovery.cluster}: ${recovery.target || recovery.scenario}`, 1_024),
      severity: kind === 'escalation' ? 'critical' : kind === 'drill' ? 'warning' : 'error',
      timestamp: at,
      component: recovery.scenario,
      group: recovery.cluster,
      class: kind,
      custom_details: { recovery: recovery.workflowId, incident: recovery.incident, result, details: lines },
    },
    ...(link !== null && { client_url: link, links: [{ href: link, text: 'Open the recovery' }] }),
  };
}
