import { describe, expect, it } from 'vitest';
import type { ScenarioContext } from '../../../../../workflows/engine/scenario.ts';
import type { Layer } from '../../../../../workflows/scenarios/cluster-recovery/contract.ts';
import type {
  ChildOutcome,
  ClusterPlanData,
  ClusterStepState,
} from '../../../../../workflows/scenarios/cluster-recovery/model.ts';
import { requireLayerRecovered } from '../../../../../workflows/scenarios/cluster-recovery/steps.ts';
import { checks } from '../../../../../workflows/scenarios/cluster-recovery/verify.ts';
import { runSettings } from '../../../../worlds/run-settings.ts';

const layer = (name: Layer) => ({ layer: name, parts: [], left: [] });
const work: ClusterPlanData = {
  cluster: 'prod',
  namespaces: null,
  layers: [layer('data')],
  well: ['nodes'],
  approval: 'policy',
  checkedNamespaces: [],
};
const empty: ClusterStepState = { ended: {}, through: [], times: {}, timeline: [] };
const ended = (status: ChildOutcome['status'], of: Layer = 'data'): ClusterStepState => ({
  ...empty,
  ended: { 'a/b': { layer: of, status, detail: 'as it says', next: 'Look.', seconds: 1, recoveryPoint: null } },
});
const context = { recoveryId: 'r', settings: runSettings } as ScenarioContext;
const outcomes = async (memory: ClusterStepState) =>
  (await Promise.all(checks(work, memory, context).map(({ run }) => run()))).map(({ target, outcome }) => [
    target,
    outcome,
  ]);

describe('a part is proved by the end of its own recovery', () => {
  it.each([
    ['recovered', 'proved'],
    ['nothing-to-do', 'proved'],
    ['partial', 'disproved'],
    ['refused', 'disproved'],
    ['cancelled', 'disproved'],
    ['failed', 'disproved'],
  ] as const)('%s is %s', async (status, outcome) => {
    expect(await outcomes(ended(status))).toEqual([
      ['nodes', 'proved'],
      ['a/b', outcome],
    ]);
  });
});

it('a layer that was skipped proves nothing; one that needed nothing when its turn came was looked at', async () => {
  expect(await outcomes(empty)).toContainEqual(['PVCs and their volumes', 'unknown']);
  expect(await outcomes({ ...empty, through: ['data'] })).toContainEqual(['PVCs and their volumes', 'proved']);
});

it('each layer proves what its recovery is about, and says what to do where it does not', async () => {
  const layers = ['control-plane', 'nodes', 'data', 'applications'] as const;
  const all = checks({ ...work, layers: [], well: layers }, empty, context);
  expect(all.map(({ claim }) => claim)).toEqual(['restored', 'ready', 'bound', 'restored']);
  const [, of] = await Promise.all(checks(work, ended('partial'), context).map(({ run }) => run()));
  expect(of).toMatchObject({ detail: 'partial: as it says', next: 'Look.', source: 'child recovery' });
  const silent = { ended: { 'a/b': { layer: 'data', status: 'failed', detail: 'x' } }, through: [] } as const;
  const [, bare] = await Promise.all(
    checks(work, silent as unknown as ClusterStepState, context).map(({ run }) => run()),
  );
  expect(bare).not.toHaveProperty('next');
});

describe('the next layer stands on what is proved', () => {
  it.each([
    ['control-plane', 'recovered', true],
    ['control-plane', 'partial', false],
    ['control-plane', 'refused', false],
    ['nodes', 'partial', true],
    ['nodes', 'refused', false],
    ['nodes', 'cancelled', false],
    ['data', 'refused', true],
    ['data', 'failed', true],
  ] as const)('%s that ended %s: goes on %s', (of, status, goesOn) => {
    const judge = () => requireLayerRecovered(of, ended(status, of));
    if (goesOn) expect(judge).not.toThrow();
    else expect(judge).toThrow(new RegExp(`a/b ended ${status}: as it says`));
  });
});
