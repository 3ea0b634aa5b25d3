import { describe, expect, it } from 'vitest';
import { refuseHostScenario } from '../../../../client/cli/embedded-run.ts';
import { parseInventory } from '../../../../config/load.ts';
import type { Slug } from '../../../../contracts/catalogue.ts';

const every = 'context: c, region: us-east-1, buckets: {artefacts: abc}';
const clusters = `own: {kind: self-managed, controlPlane: {hosts: [{name: a}]}, ${every}}, eks: {kind: eks, ${every}}`;
const inventory = parseInventory(`{version: 1, clusters: {${clusters}}}`, 'rekindle.yaml');
const refused = (slug: Slug, cluster: string, layers?: readonly string[]) => {
  try {
    refuseHostScenario({ inventory }, slug, { cluster, ...(layers && { layers }) });
    return false;
  } catch {
    return true;
  }
};

describe('a Temporal of one command', () => {
  it.each([
    ['etcd-restore', 'own', undefined, true],
    ['etcd-backup', 'own', undefined, true],
    ['etcd-restore', 'eks', undefined, false],
    ['cluster-recovery', 'own', undefined, true],
    ['cluster-recovery', 'own', ['nodes', 'control-plane'], true],
    ['cluster-recovery', 'own', ['nodes', 'data'], false],
    ['volume-rebind', 'own', undefined, false],
  ] as const)(
    'runs %s of %s, layers %s, only without agents of hosts: refused is %s',
    (slug, cluster, layers, expected) => {
      expect(refused(slug, cluster, layers)).toBe(expected);
    },
  );
});
