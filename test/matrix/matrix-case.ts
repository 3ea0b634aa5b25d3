import { createHash } from 'node:crypto';
import type { ScenarioMatrix, Situation } from './scenario-matrix.ts';
import { type CrashPoint, crashPoints, type FreezePoint, freezePoints } from './worker/crash-order.ts';

/** One recovery in whose course the worker dies or freezes once. */
export interface MatrixCase {
  readonly matrix: ScenarioMatrix;
  readonly situation: string;
  readonly activity: string;
  readonly call: number;
  readonly point: CrashPoint | FreezePoint;
  /** Of the point `writing`. */
  readonly write?: string;
}

/** Each may be a list with commas. */
export interface CaseFilter {
  readonly scenario?: string;
  readonly activity?: string;
  readonly point?: string;
  readonly situation?: string;
}

export function describeCase({ matrix, situation, activity, call, point, write }: MatrixCase): string {
  const nth = call === 1 ? '' : ` (call ${call})`;
  const which = write === undefined ? '' : ` ${write}`;
  return `${matrix.slug}: ${situation}: ${point} ${activity}${nth}${which}`;
}

/** What the sandbox must have beyond the usual for it. */
export function extrasOf({ matrix, situation }: Pick<MatrixCase, 'matrix' | 'situation'>): readonly string[] {
  return matrix.situations[situation]?.extras ?? matrix.extras ?? [];
}

export function kept(wanted: string | undefined, value: string): boolean {
  return wanted === undefined || wanted.split(',').includes(value);
}

/** Any activity that is not named as a read gets freeze cases. One that turns out to change nothing is reported as skipped. */
function listFreezePoints(activity: string, situation: Situation | undefined): readonly FreezePoint[] {
  if (/^(read|find|list)[A-Z]/.test(activity)) return [];
  const isCancellable = situation?.cancelledIn === undefined && situation?.struckWorkflowId === undefined;
  return isCancellable ? freezePoints : ['frozen'];
}

/** Every case of the matrices that the filter leaves, in the order of the entries. */
export function matrixCases(matrices: readonly ScenarioMatrix[], filter: CaseFilter = {}): MatrixCase[] {
  return matrices
    .filter(({ slug }) => kept(filter.scenario, slug))
    .flatMap((matrix) =>
      Object.entries(matrix.entries).flatMap(([activity, entries]) =>
        entries.flatMap(({ situation, call = 1, points = crashPoints, writes = [] }) => [
          ...points.map((point): MatrixCase => ({ matrix, situation, activity, call, point })),
          ...writes.map((write): MatrixCase => ({ matrix, situation, activity, call, point: 'writing', write })),
          ...listFreezePoints(activity, matrix.situations[situation]).map(
            (point): MatrixCase => ({ matrix, situation, activity, call, point }),
          ),
        ]),
      ),
    )
    .filter(
      ({ activity, point, situation }) =>
        kept(filter.activity, activity) && kept(filter.point, point) && kept(filter.situation, situation),
    );
}

/** Up to `count` cases of one matrix, so that they need one sandbox. They keep their order, on which some matrices depend. */
export function sampleOf(cases: readonly MatrixCase[], count: number, seed: string): MatrixCase[] {
  const shuffled = cases
    .map((one) => ({
      one,
      rank: createHash('sha256')
        .update(`${seed} ${describeCase(one)}`)
        .digest()
        .readUInt32BE(),
    }))
    .sort((left, right) => left.rank - right.rank)
    .map(({ one }) => one);
  const chosen = shuffled.filter(({ matrix }) => matrix === shuffled[0]?.matrix).slice(0, count);
  return cases.filter((one) => chosen.includes(one));
}
