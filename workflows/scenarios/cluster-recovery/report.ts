import type { ReportLayer, ReportPoint } from '../../../contracts/recovery/report.ts';
import type { ReportAddition } from '../../engine/scenario.ts';
import type { Layer } from './contract.ts';
import type { ChildOutcome, ClusterPlanData, ClusterStepState } from './model.ts';

/** The times of each layer and the data loss of each PVC and namespace, from the children's results. */
export function reportOf(
  { layers, well }: ClusterPlanData,
  memory: ClusterStepState,
  startedAt: number,
): ReportAddition {
  const points = pointsOf(memory);
  const open = layers.some(({ layer }) => !memory.through.includes(layer));
  return {
    timeline: memory.timeline,
    layers: [
      ...well.map((layer): ReportLayer => ({ layer, outcome: 'well', ...untimed, recoveries: [] })),
      ...layers.map(({ layer }) => layerOf(layer, memory, startedAt)),
    ],
    recoveryPoints: points,
    ...(!open && points.length > 0 && { recoveryPoint: worstOf(points) }),
  };
}

const untimed = { recoveryTimeSeconds: null, ownSeconds: null } as const;

function layerOf(layer: Layer, { ended, through, times }: ClusterStepState, startedAt: number): ReportLayer {
  const own = Object.entries(ended).filter(([, one]) => one.layer === layer);
  const back = own.filter(([, { status }]) => status === 'recovered');
  const done = own.every(([, { status }]) => status === 'recovered' || status === 'nothing-to-do');
  const outcome = !through.includes(layer) ? 'open' : !done ? 'partial' : back.length > 0 ? 'recovered' : 'well';
  const time = times[layer];
  const proved = outcome === 'well' || time === undefined ? null : time.provedAt;
  return {
    layer,
    outcome,
    recoveryTimeSeconds: proved === null ? null : (proved - startedAt) / 1000,
    ownSeconds: proved === null || time === undefined ? null : (proved - time.startedAt) / 1000,
    recoveries: own.map(([workflowId, { status, seconds }]) => ({ workflowId, status, recoveryTimeSeconds: seconds })),
  };
}

/** The control plane, then PVCs, then namespaces. A namespace has the largest data loss of its contents. */
function pointsOf({ ended }: ClusterStepState): readonly ReportPoint[] {
  const parts = Object.values(ended).filter(({ status }) => status !== 'nothing-to-do');
  const ground = parts
    .filter(({ layer }) => layer === 'control-plane')
    .map((one): ReportPoint => ({ of: 'control plane', name: 'etcd', ...pointOf(one) }));
  const claims = parts.flatMap((one): readonly ReportPoint[] =>
    one.claim === undefined ? [] : [{ of: 'claim', name: one.claim, ...pointOf(one) }],
  );
  const zones = parts.flatMap((one): readonly ReportPoint[] =>
    one.zone === undefined ? [] : [{ of: 'claim', name: `PVCs of ${one.zone}`, ...pointOf(one) }],
  );
  const restored = parts.flatMap((one) =>
    (one.namespaces ?? []).map((name): ReportPoint => ({ of: 'namespace', name, ...pointOf(one) })),
  );
  const names = [...claims.map(({ name }) => name.slice(0, name.indexOf('/'))), ...restored.map(({ name }) => name)];
  const namespaces = [...new Set(names)].sort().map((name): ReportPoint => {
    const inside = claims.filter((claim) => claim.name.startsWith(`${name}/`));
    return { of: 'namespace', name, ...worstOf([...inside, ...restored.filter((one) => one.name === name)]) };
  });
  return [...ground, ...zones, ...claims, ...namespaces];
}

function pointOf({ status, detail, recoveryPoint }: ChildOutcome): Pick<ReportPoint, 'seconds' | 'basis'> {
  if (status !== 'recovered' && status !== 'partial') return { seconds: null, basis: `not recovered: ${detail}` };
  return recoveryPoint ?? { seconds: null, basis: 'not reported by its recovery' };
}

/** If any value is unknown, the result is unknown. */
function worstOf(points: readonly ReportPoint[]): Pick<ReportPoint, 'seconds' | 'basis'> {
  const [first, ...others] = points;
  if (first === undefined) return { seconds: null, basis: 'nothing was recovered' };
  const worst = others.reduce((sofar, one) => {
    if (sofar.seconds === null || one.seconds === null) return sofar.seconds === null ? sofar : one;
    return one.seconds > sofar.seconds ? one : sofar;
  }, first);
  return { seconds: worst.seconds, basis: points.length === 1 ? worst.basis : `${worst.name}: ${worst.basis}` };
}
