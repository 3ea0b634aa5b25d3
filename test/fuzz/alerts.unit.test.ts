import { expect, it } from 'vitest';
import { isPrintableLine } from '../../lib/sanitize.ts';
import { notificationSchema, toAlertSignals } from '../../server/alerts/alertmanager.ts';
import { matchAlert } from '../../server/alerts/match-alert.ts';
import { validateAlertRules } from '../../server/alerts/rules.ts';
import type { Signal } from '../../server/alerts/signal.ts';
import { awsEventSchema, toAwsSignal } from '../../server/alerts/signal.ts';
import { inventoryWith, lostClaim } from '../unit/server/alerts/inventory-with.ts';
import { damaged, judgeEach } from './hostile-values.ts';

const notification = {
  version: '4',
  receiver: 'rekindle',
  groupLabels: { alertname: 'ClaimLost' },
  alerts: [
    {
      status: 'firing',
      labels: { alertname: 'ClaimLost', cluster: 'prod', namespace: 'shop', persistentvolumeclaim: 'data-db-0' },
      startsAt: '2026-11-05T03:04:00Z',
      fingerprint: 'abc123',
    },
  ],
};
const event = {
  id: 'e-1',
  source: 'aws.ec2',
  'detail-type': 'EC2 Instance State-change Notification',
  time: '2026-11-05T03:04:00Z',
  detail: { state: 'terminated', tags: { claim: 'data-db-0', namespace: 'shop' } },
};
const ofEvent =
  "{name: gone, from: aws, match: {source: aws.ec2}, scenario: volume-rebind, input: {cluster: prod, namespace: '{{ detail.tags.namespace }}', pvc: '{{ detail.tags.claim }}'}}";
const rules = validateAlertRules(inventoryWith(`${lostClaim}, ${ofEvent}`));

/** Whether something is started; if so, it is what the rule says, with names in the places of names. */
function judge(signal: Signal): boolean {
  const wish = matchAlert(signal, rules, ['prod', 'dr'], 'alertmanager');
  if (wish.kind === 'unusable') expect(wish.why.length).toBeLessThan(4_000);
  if (wish.kind !== 'start') return false;
  const { input, workflowId } = wish.start;
  const fields = ['approval', 'cluster', 'namespace', 'pvc', 'reason', 'requestedBy'];
  expect(Object.keys(input).sort()).toEqual(fields);
  expect(input).toMatchObject({ approval: 'required', requestedBy: 'alertmanager' });
  expect(isPrintableLine(input.reason ?? '\n')).toBe(true);
  expect(workflowId).toMatch(/^volume-rebind\/(prod|dr)\/[a-z0-9-]+\/[a-z0-9.-]+$/);
  return true;
}

it('whatever an alert says, it starts what its rule names, or nothing', async () => {
  let started = 0;
  const take = (body: unknown) => {
    const { success, data } = notificationSchema.safeParse(body);
    if (success) started += toAlertSignals(data).filter(judge).length;
  };
  await judgeEach(damaged(notification), take, 3_000);
  expect(started).toBeGreaterThan(100);
});

it('whatever an event says, it starts what its rule names, or nothing', async () => {
  let started = 0;
  const take = (body: unknown) => {
    const { success, data } = awsEventSchema.safeParse(body);
    if (success && judge(toAwsSignal(data))) started += 1;
  };
  await judgeEach(damaged(event), take, 3_000);
  expect(started).toBeGreaterThan(100);
});
