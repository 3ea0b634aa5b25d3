import { parseInventory } from '../../../../config/load.ts';

const cluster = 'kind: eks, context: c, region: us-east-1, buckets: {artefacts: abc}';

/** An inventory of two clusters with these rules for alerts, as YAML. */
export function inventoryWith(rules: string, more = '') {
  const text = `{version: 1, clusters: {prod: {${cluster}}, dr: {${cluster}}}, alerts: {${more}rules: [${rules}]}}`;
  return parseInventory(text, 'rekindle.yaml');
}

/** A claim is recovered that an alert names. */
export const lostClaim =
  '{name: lost-claim, match: {alertname: ClaimLost}, scenario: volume-rebind, ' +
  "input: {cluster: '{{ cluster }}', namespace: '{{ namespace }}', pvc: '{{persistentvolumeclaim}}'}}";
