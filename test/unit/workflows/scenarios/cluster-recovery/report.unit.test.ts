import { expect, it } from 'vitest';
import type { Report } from '../../../../../contracts/recovery/report.ts';
import { layerSections } from '../../../../../workflows/engine/render/report.ts';
import type {
  ChildOutcome,
  ClusterPlanData,
  ClusterStepState,
} from '../../../../../workflows/scenarios/cluster-recovery/model.ts';
import { reportOf } from '../../../../../workflows/scenarios/cluster-recovery/report.ts';

const layer = (name: ClusterPlanData['layers'][number]['layer']) => ({ layer: name, parts: [], left: [] });
const work: ClusterPlanData = {
  cluster: 'prod',
  namespaces: null,
  layers: [layer('control-plane'), layer('data'), layer('applications')],
  well: ['nodes'],
  approval: 'policy',
  checkedNamespaces: [],
};
const back = (of: ChildOutcome['layer'], seconds: number | null, more: Partial<ChildOutcome> = {}): ChildOutcome => ({
  layer: of,
  status: 'recovered',
  detail: 'as it was',
  seconds: 10,
  recoveryPoint: { seconds, basis: `${seconds} s ago` },
  ...more,
});
const memory: ClusterStepState = {
  ended: {
    etcd: back('control-plane', 60),
    a: back('data', 300, { claim: 'shop/a' }),
    b: back('data', 900, { claim: 'shop/b' }),
    c: back('data', null, { claim: 'bank/c', status: 'refused', detail: 'no-snapshot', recoveryPoint: null }),
    restore: back('applications', 1_200, { namespaces: ['web', 'shop'] }),
  },
  through: ['control-plane', 'data', 'applications'],
  times: {
    'control-plane': { startedAt: 2_000, provedAt: 21_000 },
    data: { startedAt: 21_000, provedAt: 31_000 },
    applications: { startedAt: 31_000, provedAt: 61_000 },
  },
  timeline: [{ at: 5, what: 'etcd: stopped', actor: null }],
};

it('each layer has the time until it was back, and its own', () => {
  const { layers, timeline } = reportOf(work, memory, 1_000);
  expect(layers?.map((one) => [one.layer, one.outcome, one.recoveryTimeSeconds, one.ownSeconds])).toEqual([
    ['nodes', 'well', null, null],
    ['control-plane', 'recovered', 20, 19],
    ['data', 'partial', 30, 10],
    ['applications', 'recovered', 60, 30],
  ]);
  expect(timeline).toEqual(memory.timeline);
});

it('a namespace is as old as the oldest of what came back in it; what did not come back is no figure', () => {
  const { recoveryPoints, recoveryPoint } = reportOf(work, memory, 0);
  expect(recoveryPoints?.map((one) => [one.of, one.name, one.seconds])).toEqual([
    ['control plane', 'etcd', 60],
    ['claim', 'shop/a', 300],
    ['claim', 'shop/b', 900],
    ['claim', 'bank/c', null],
    ['namespace', 'bank', null],
    ['namespace', 'shop', 1_200],
    ['namespace', 'web', 1_200],
  ]);
  expect(recoveryPoint).toMatchObject({ seconds: null, basis: expect.stringContaining('not recovered: no-snapshot') });
});

it('a layer that nobody came to is open, and leaves the loss of the whole to the plan', () => {
  const { layers, ...rest } = reportOf(work, { ...memory, through: ['control-plane'], ended: {} }, 0);
  expect(layers?.map(({ outcome }) => outcome)).toEqual(['well', 'well', 'open', 'open']);
  expect(rest).not.toHaveProperty('recoveryPoint');
});

it('the report says in words when each layer was back, and what each claim lost', () => {
  const text = layerSections({ ...reportOf(work, memory, 1_000) } as Report).join('\n');
  expect(text).toMatch(/\| control-plane \| recovered \| 20 s \| 19 s \| etcd: recovered \|/);
  expect(text).toMatch(/\| PVC \| shop\/a \| 5 min \| 300 s ago \|/);
  expect(text).toMatch(/\| PVC \| bank\/c \| unknown \| not recovered: no-snapshot \|/);
  expect(layerSections({} as Report)).toEqual([]);
});

it('a layer whose parts had nothing to do was well, and lost nothing', () => {
  const ended = { etcd: back('control-plane', 60, { status: 'nothing-to-do' }) };
  const report = reportOf(work, { ...memory, ended }, 0);
  expect(report.layers?.[1]).toMatchObject({ outcome: 'well', recoveryTimeSeconds: null });
  expect(report.recoveryPoints).toEqual([]);
  expect(report).not.toHaveProperty('recoveryPoint');
});

it('each namespace counts only its own claims and restores; the whole has no figure while a layer is open', () => {
  const ended = {
    a: back('data', 900, { claim: 'shop/a', status: 'partial' }),
    shop: back('applications', 300, { namespaces: ['shop'] }),
    web: back('applications', 1_200, { namespaces: ['web'] }),
  };
  const report = reportOf(work, { ...memory, ended, through: ['data'] }, 0);
  expect(report.recoveryPoints?.slice(1)).toMatchObject([
    { name: 'shop', seconds: 900, basis: 'shop/a: 900 s ago' },
    { name: 'web', basis: '1200 s ago' },
  ]);
  expect(report).not.toHaveProperty('recoveryPoint');
});
