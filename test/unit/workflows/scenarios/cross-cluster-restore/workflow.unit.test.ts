/** What a restore into another cluster says of itself before it begins: its target, and the parts of the cluster that it acts on. */
import { describe, expect, it } from 'vitest';
import type { CrossPlanData } from '../../../../../workflows/scenarios/cross-cluster-restore/model.ts';
import { scenario } from '../../../../../workflows/scenarios/cross-cluster-restore/workflow.ts';

const input = { cluster: 'dr', fromCluster: 'prod', toCluster: 'dr', backup: 'nightly' };

describe('a restore into another cluster', () => {
  it('is about the backup of the source, and a promotion about what was restored from there', () => {
    expect(scenario.target(input)).toContain('nightly of prod');
    expect(scenario.target({ ...input, promote: true })).toBe('what was restored from prod');
    expect(scenario.target({ ...input, promote: false })).toContain('nightly of prod');
  });

  it('acts on its namespaces, or on the whole cluster where none are named', () => {
    const restoring = (targets: readonly string[] | null) =>
      ({ kind: 'restore', restore: { targets } }) as CrossPlanData;
    expect(scenario.scopes(restoring(['shop', 'blog']))).toEqual(['namespaces/shop', 'namespaces/blog']);
    expect(scenario.scopes(restoring(null))).toEqual(['']);
  });

  it('promotes within each namespace of its objects, named once and in order', () => {
    const objects = ['shop', 'blog', 'shop'].map((namespace) => ({ namespace }));
    const work = { kind: 'promote', cluster: 'dr', objects } as unknown as CrossPlanData;
    expect(scenario.scopes(work)).toEqual(['namespaces/blog', 'namespaces/shop']);
  });

  it('remembers nothing at its beginning', () => {
    const memory = scenario.memory({} as CrossPlanData);
    expect(
      Object.values(memory)
        .flat()
        .filter((one) => one !== null),
    ).toEqual([]);
  });
});
