import { describe, expect, it } from 'vitest';
import { isPrintableLine } from '../../../../lib/sanitize.ts';
import { matchAlert } from '../../../../server/alerts/match-alert.ts';
import { validateAlertRules } from '../../../../server/alerts/rules.ts';
import type { Signal } from '../../../../server/alerts/signal.ts';
import { awsEventSchema, toAwsSignal } from '../../../../server/alerts/signal.ts';
import { inventoryWith, lostClaim } from './inventory-with.ts';

const labels = { alertname: 'ClaimLost', cluster: 'prod', namespace: 'shop', persistentvolumeclaim: 'data-db-0' };

function alert(changed: Record<string, string> = {}, over: Partial<Signal> = {}): Signal {
  return {
    source: 'alertmanager',
    fingerprint: 'abc123',
    startsAt: '2026-11-05T03:04:00.000Z',
    resolved: false,
    labels: new Map(Object.entries({ ...labels, ...changed })),
    ...over,
  };
}

const wish = (signal: Signal, rules = lostClaim) =>
  matchAlert(signal, validateAlertRules(inventoryWith(rules)), ['prod', 'dr'], 'alertmanager');
const keyOf = (signal: Signal) => {
  const wanted = wish(signal);
  return wanted.kind === 'start' ? wanted.start.key : wanted.kind;
};

describe('an alert', () => {
  it('asks for a plan that waits for a person, and says why', () => {
    expect(wish(alert())).toMatchObject({
      kind: 'start',
      start: {
        rule: 'lost-claim',
        workflowId: 'volume-rebind/prod/shop/data-db-0',
        input: {
          cluster: 'prod',
          namespace: 'shop',
          pvc: 'data-db-0',
          approval: 'required',
          requestedBy: 'alertmanager',
          reason: expect.stringMatching(
            /^Alert of 2026-11-05T03:04:00.000Z, by the rule lost-claim: alertname=ClaimLost, /,
          ),
        },
      },
    });
  });

  it('is the same alert while it fires, whatever else is said of it, and another one when it fires again', () => {
    expect(keyOf(alert({ severity: 'critical' }))).toBe(keyOf(alert()));
    expect(keyOf(alert({}, { startsAt: '2026-11-05T05:00:00.000Z' }))).not.toBe(keyOf(alert()));
    expect(keyOf(alert({}, { fingerprint: 'abc124' }))).not.toBe(keyOf(alert()));
  });

  it('asks for nothing when it is resolved, or when no rule is about it', () => {
    expect(wish(alert({}, { resolved: true }))).toEqual({
      kind: 'resolved',
      note: {
        workflowId: 'volume-rebind/prod/shop/data-db-0',
        line: expect.stringMatching(/^Resolved: Alert of 2026-11-05T03:04:00.000Z, by the rule lost-claim: /),
      },
    });
    expect(wish(alert({ cluster: '' }, { resolved: true }))).toEqual({ kind: 'resolved', note: null });
    expect(wish(alert({ alertname: 'ClaimLostt' }))).toEqual({ kind: 'no-rule' });
    expect(wish(alert({}, { source: 'aws' }))).toEqual({ kind: 'no-rule' });
  });

  it('is decided by the first rule that matches, which may leave the approval to the policy', () => {
    const first =
      '{name: trusted, match: {alertname: [Other, ClaimLost], namespace: shop}, scenario: node-replacement, input: {cluster: dr, approval: automatic}}';
    const rules = `${first}, ${lostClaim}`;
    expect(wish(alert(), rules)).toMatchObject({ start: { rule: 'trusted', input: { approval: 'automatic' } } });
    expect(wish(alert({ namespace: 'a' }), rules)).toMatchObject({ start: { rule: 'lost-claim' } });
  });

  it.each([
    ['lacks a label', { cluster: '' }, /missing label cluster/],
    ['names an unknown cluster', { cluster: 'staging' }, /the inventory has prod, dr/],
    ['has a path for a name', { persistentvolumeclaim: '../../x' }, /^pvc: got/],
    ['has a template for a name', { persistentvolumeclaim: '{{ cluster }}' }, /^pvc: got "{{ cluster }}"/],
    ['has JSON for a name', { namespace: 'shop","force":true,"x":"' }, /^namespace: got/],
    ['has a name without end', { namespace: 'a'.repeat(100_000) }, /^namespace: got "a{1,100}\.\.\./],
  ])('that %s starts nothing and says which field is wrong', (_what, changed, expected) => {
    const unusable = wish(alert(changed));
    expect(unusable).toMatchObject({ kind: 'unusable', rule: 'lost-claim', why: expect.stringMatching(expected) });
    expect(JSON.stringify(unusable).length).toBeLessThan(500);
  });

  it('adds no line to a report, and hides none', () => {
    const rules =
      '{name: any, match: {alertname: A}, scenario: node-replacement, input: {cluster: prod, incident: "{{ incident }}"}}';
    const start = (incident: string) => wish(alert({ alertname: 'A', incident }), rules);
    expect(start('one\ntwo')).toMatchObject({ kind: 'unusable', why: expect.stringMatching(/^incident: /) });
    // The reason cuts it in the middle of a character.
    const cut = start(`${'a'.repeat(199)}😀`);
    expect(cut.kind === 'start' && isPrintableLine(cut.start.input.reason ?? '\n')).toBe(true);
  });
});

describe('an AWS event', () => {
  const event = {
    version: '0',
    id: '01234567-0123-0123-0123-0123456789ab',
    'detail-type': 'EC2 Instance State-change Notification',
    source: 'aws.ec2',
    account: '123456789012',
    time: '2026-11-05T03:04:00Z',
    region: 'us-east-1',
    resources: ['arn:aws:ec2:us-east-1:123456789012:instance/i-0123456789abcdef0'],
    detail: { 'instance-id': 'i-0123456789abcdef0', state: 'terminated', nothing: null },
  };
  const rule =
    '{name: gone, from: aws, match: {source: aws.ec2, detail.state: [terminated, stopped]}, scenario: node-replacement, ' +
    "input: {cluster: prod, incident: '{{ detail.instance-id }} in {{ region }}'}}";
  const signal = (over: object = {}) => toAwsSignal(awsEventSchema.parse({ ...event, ...over }));

  it('has its fields as labels, by the paths that event patterns have', () => {
    expect(wish(signal(), rule)).toMatchObject({
      start: { workflowId: 'node-replacement/prod', input: { incident: 'i-0123456789abcdef0 in us-east-1' } },
    });
    expect(signal().labels.get('resources.0')).toContain('instance/i-0123456789abcdef0');
    expect(wish(signal({ detail: { state: 'running' } }), rule)).toEqual({ kind: 'no-rule' });
  });

  const volume = 'arn:aws:ec2:us-east-1:123456789012:volume/vol-0123456789abcdef0';
  it.each<[string, object, string]>([
    [
      'EBS Volume Notification',
      { source: 'aws.ec2', resources: [volume], detail: { result: 'deleted', cause: '', event: 'deleteVolume' } },
      'detail.event: deleteVolume',
    ],
    [
      'EC2 Instance-terminate Lifecycle Action',
      {
        source: 'aws.autoscaling',
        detail: { AutoScalingGroupName: 'workers-a', LifecycleTransition: 'autoscaling:EC2_INSTANCE_TERMINATING' },
      },
      "detail.LifecycleTransition: 'autoscaling:EC2_INSTANCE_TERMINATING'",
    ],
    [
      'AWS Health Event',
      {
        source: 'aws.health',
        detail: {
          service: 'EC2',
          eventTypeCode: 'AWS_EC2_INSTANCE_RETIREMENT_SCHEDULED',
          affectedEntities: [{ entityValue: 'i-0123456789abcdef0' }],
        },
      },
      'detail.eventTypeCode: AWS_EC2_INSTANCE_RETIREMENT_SCHEDULED',
    ],
  ])('may be an %s', (type, over, match) => {
    const about = `{name: aws, from: aws, match: {detail-type: ${type}, ${match}}, scenario: cluster-recovery, input: {cluster: prod}}`;
    expect(wish(signal({ 'detail-type': type, ...over }), about)).toMatchObject({
      start: { workflowId: 'cluster-recovery/prod', input: { approval: 'required' } },
    });
    expect(wish(signal(), about)).toEqual({ kind: 'no-rule' });
  });

  it('cannot have one field pass for another', () => {
    expect(wish(signal({ detail: {}, 'detail.state': 'terminated' }), rule)).toEqual({ kind: 'no-rule' });
    expect(signal({ detail: { many: Array(100_000).fill(1) } }).labels.size).toBeLessThanOrEqual(1_000);
  });
});
