import { describe, expect, it } from 'vitest';
import type { PlanPreview } from '../../../../../workflows/engine/preview-plan.ts';
import type { ClusterRecoveryInput } from '../../../../../workflows/scenarios/cluster-recovery/contract.ts';
import { decide } from '../../../../../workflows/scenarios/cluster-recovery/decide.ts';
import type { ChildPreview, LayerAssessment } from '../../../../../workflows/scenarios/cluster-recovery/model.ts';
import { planOfLayer, recoverLayer } from '../../../../../workflows/scenarios/cluster-recovery/steps.ts';
import { runSettings } from '../../../../worlds/run-settings.ts';

const well: PlanPreview = { kind: 'nothing-to-do', code: 'etcd-healthy', message: 'all is well' };
const refused: PlanPreview = { kind: 'refused', code: 'no-snapshot', message: 'no snapshot at all', next: 'Find one.' };
function planned(hash: string, seconds = 60, approvalBecause?: string): PlanPreview {
  const plan = {
    ...{ hash, summary: `do ${hash}`, preconditions: [], warnings: [`${hash} warns`], recoveryTimeSeconds: seconds },
    recoveryPoint: { seconds: seconds * 10, basis: `snapshot of ${hash}` },
    ...(approvalBecause !== undefined && { approvalBecause }),
  };
  return { kind: 'planned', plan };
}

const etcd = (foreseen: PlanPreview): ChildPreview => ({
  part: { slug: 'etcd-restore', rank: 0, input: { cluster: 'prod' } },
  foreseen,
});
const nodes = (foreseen: PlanPreview): ChildPreview => ({
  part: { slug: 'node-replacement', rank: 0, input: { cluster: 'prod' } },
  foreseen,
});
const claim = (pvc: string, foreseen: PlanPreview): ChildPreview => ({
  part: { slug: 'volume-rebind', rank: 1, input: { cluster: 'prod', namespace: 'shop', pvc } },
  foreseen,
});
const seen = (layer: LayerAssessment['layer'], ...parts: ChildPreview[]): LayerAssessment => ({
  layer,
  kind: 'seen',
  parts,
});

function verdict(layers: readonly LayerAssessment[], input: Partial<ClusterRecoveryInput> = {}) {
  const admitted = { cluster: 'prod', dryRun: false, approval: 'automatic', ...input } as const;
  return decide({ input: admitted, settings: runSettings }, { layers });
}

function proceeding(layers: readonly LayerAssessment[], input: Partial<ClusterRecoveryInput> = {}) {
  const found = verdict(layers, input);
  if (found.kind !== 'proceed') throw new Error(JSON.stringify(found));
  return found;
}

it('a cluster in which every layer is well has nothing to do, and the answer accounts for each layer', () => {
  const found = verdict([seen('control-plane', etcd(well)), seen('nodes', nodes(well)), seen('data')]);
  expect(found).toMatchObject({ kind: 'nothing-to-do', code: 'cluster-healthy' });
  expect('message' in found && found.message).toMatch(
    /control plane: all is well; nodes: all is well; PVCs .*nothing is lost/,
  );
});

describe('a control plane that is lost', () => {
  it('leaves the layers above it to be planned later, and the plan says so', () => {
    const { work, draft } = proceeding([
      seen('control-plane', etcd(planned('restore'))),
      { layer: 'nodes', kind: 'later' },
      { layer: 'data', kind: 'later' },
    ]);
    expect(work.layers.map(({ layer, parts }) => [layer, parts?.length ?? 'later'])).toEqual([
      ['control-plane', 1],
      ['nodes', 'later'],
      ['data', 'later'],
    ]);
    expect(draft.warnings.join()).toMatch(/nodes: planned after the control plane/);
    // What the others lose is not known, so the whole is not either.
    expect(draft.recoveryPoint.seconds).toBeNull();
  });

  it('and cannot come back refuses the whole, with the reason and the way around', () => {
    const found = verdict([seen('control-plane', etcd(refused)), { layer: 'nodes', kind: 'later' }]);
    expect(found).toMatchObject({ kind: 'refuse', code: 'no-snapshot', message: 'control plane: no snapshot at all' });
    expect('next' in found && found.next).toMatch(/^Find one\. .*`layers`: \["nodes"\]/);
    expect(verdict([seen('control-plane', etcd(refused))])).toMatchObject({ next: 'Find one.' });
  });

  it('is told as what is recovered, with what is not known yet and what is well', () => {
    const layers: LayerAssessment[] = [
      seen('control-plane', etcd(planned('restore'))),
      { layer: 'nodes', kind: 'later' },
    ];
    expect(proceeding(layers).reason).toBe('to recover: control plane, nodes (not assessed yet)');
    expect(proceeding([seen('nodes', nodes(well)), seen('data', claim('a', planned('a')))]).reason).toMatch(
      /; healthy: nodes$/,
    );
  });
});

it('a claim that cannot be recovered keeps no other from it, and is named', () => {
  const { work, draft } = proceeding([seen('data', claim('a', planned('a')), claim('b', refused), claim('c', well))]);
  expect(work.layers).toMatchObject([
    {
      layer: 'data',
      parts: [{ planHash: 'a' }],
      left: [{ workflowId: 'volume-rebind/prod/shop/b', code: 'no-snapshot' }],
    },
  ]);
  expect(draft.warnings).toContainEqual(
    expect.stringMatching(
      /^volume-rebind\/prod\/shop\/b cannot be recovered.*no-snapshot: no snapshot at all.*`partial`/,
    ),
  );
  expect(draft.warnings).toContain('volume-rebind/prod/shop/a: a warns');
});

it('each recovery is started with its own plan and time, and in the namespaces that were asked for', () => {
  const { work } = proceeding([seen('nodes', nodes(well)), seen('data', claim('a', planned('a', 90)))], {
    namespaces: ['shop'],
  });
  expect(work).toEqual({
    ...{ cluster: 'prod', namespaces: ['shop'], well: ['nodes'], approval: 'policy', checkedNamespaces: [] },
    layers: [{ layer: 'data', parts: [{ part: claim('a', well).part, planHash: 'a', expectedSeconds: 90 }], left: [] }],
  });
});

it('a layer of which nothing can be recovered stops none that can, and is told with what to do', () => {
  const { work } = proceeding([seen('nodes', nodes(refused)), seen('data', claim('a', planned('a')))]);
  expect(work.layers[0]).toEqual({
    ...{ layer: 'nodes', parts: [] },
    left: [{ part: nodes(refused).part, workflowId: 'node-replacement/prod', code: 'no-snapshot', next: 'Find one.' }],
  });
});

it('nodes that cannot be recovered stop what stands on them until a person says otherwise, and the plan says so', () => {
  const { draft } = proceeding([seen('nodes', nodes(refused)), seen('data', claim('a', planned('a')))]);
  expect(draft.warnings.join()).toMatch(/node-replacement\/prod cannot be recovered.*stop there and ask whether/);
});

it('the checks of the inventory follow where everything was restarted, and only there', () => {
  const settings = { ...runSettings, checkedNamespaces: ['bank', 'shop'] };
  const admitted = { cluster: 'prod', dryRun: false, approval: 'automatic' } as const;
  const checked = (layer: LayerAssessment, namespaces?: readonly string[]) => {
    const input = { ...admitted, ...(namespaces !== undefined && { namespaces }) };
    const found = decide({ input, settings }, { layers: [layer] });
    return found.kind === 'proceed' ? [found.work.checkedNamespaces, found.draft.summary.includes('data checks')] : [];
  };
  expect(checked(seen('control-plane', etcd(planned('restore'))))).toEqual([['bank', 'shop'], true]);
  expect(checked(seen('nodes', nodes(planned('replace'))), ['shop'])).toEqual([['shop'], true]);
  expect(checked(seen('data', claim('a', planned('a'))))).toEqual([[], false]);
});

it('a layer by itself is a plan with a line for each recovery; its hash is that of their plans', () => {
  const parts = [claim('a', planned('a', 60)), claim('b', planned('b', 90, 'data is there')), claim('c', refused)];
  const plan = planOfLayer('data', parts);
  expect(plan).toMatchObject({ recoveryTimeSeconds: 90, recoveryPoint: { seconds: 900 } });
  expect(plan.steps.map(({ id }) => id)).toEqual(['volume-rebind/prod/shop/a', 'volume-rebind/prod/shop/b']);
  expect(plan.warnings.join()).toContain('shop/c cannot be recovered');
  expect(planOfLayer('data', parts.toSpliced(2)).hash).toBe(plan.hash);
  expect(planOfLayer('data', [claim('a', planned('other')), ...parts.slice(1)]).hash).not.toBe(plan.hash);
});

it('where nothing that is lost can be recovered, the whole is refused and names each', () => {
  const found = verdict([seen('nodes', nodes(well)), seen('data', claim('a', refused), claim('b', refused))]);
  expect(found).toMatchObject({ kind: 'refuse', code: 'no-snapshot' });
  expect('message' in found && found.message).toMatch(/shop\/a: no snapshot.*shop\/b: no snapshot/);
});

it('the plan loses what the worst of its recoveries loses', () => {
  const { draft } = proceeding([seen('data', claim('a', planned('a', 60)), claim('b', planned('b', 90)))]);
  expect(draft.recoveryPoint).toMatchObject({ seconds: 900 });
  expect(draft.recoveryPoint.losses).toContain('volume-rebind/prod/shop/a: snapshot of a');
});

it('the plan loses an unknown amount where one of its recoveries does', () => {
  const unknown = planned('b');
  if (unknown.kind !== 'planned') throw new Error(unknown.kind);
  const recoveryPoint = { seconds: null, basis: 'no date', losses: ['the order of today'] };
  const parts = [claim('a', planned('a')), claim('b', { ...unknown, plan: { ...unknown.plan, recoveryPoint } })];
  const { draft } = proceeding([seen('data', ...parts)]);
  expect(draft.recoveryPoint).toEqual({
    seconds: null,
    basis: expect.stringContaining('cannot estimate'),
    losses: [
      'volume-rebind/prod/shop/a: snapshot of a',
      'volume-rebind/prod/shop/b: no date',
      'volume-rebind/prod/shop/b: the order of today',
    ],
  });
});

describe('who agrees', () => {
  const one = [seen('data', claim('a', planned('a')))];
  const doubtful = [seen('data', claim('a', planned('a', 60, 'data is there')))];
  it.each([
    ['the policy, where nothing asks for a person', one, {}, 'policy'],
    ['a person to the whole, where the policy wants one', one, { approval: 'required' }, 'whole'],
    ['a person to the whole, where the plan of a part wants one', doubtful, {}, 'whole'],
    ['a person to each layer, where that is asked for', one, { approveEach: true }, 'each'],
  ] as const)('%s', (_who, layers, input, approval) => {
    const { work, draft } = proceeding(layers, input);
    expect(work.approval).toBe(approval);
    expect(draft.approvalBecause).toBe(layers === doubtful ? 'volume-rebind/prod/shop/a: data is there' : undefined);
    expect(draft.approvedByStep).toBe(approval === 'each' ? true : undefined);
  });
});

it.each([
  [1, 28],
  [100, 97],
])('the first estimate for %i volumes is %i s', (count, seconds) => {
  const parts = Array.from({ length: count }, (_, index) => claim(`data-${index}`, planned(String(index), 28)));
  const { work } = proceeding([seen('data', ...parts)]);
  expect(recoverLayer('data', { work })).toMatchObject([{ expectedSeconds: seconds }]);
});
