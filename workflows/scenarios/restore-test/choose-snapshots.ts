/** Chooses the snapshots that a recovery of each pod would use. Pure. */
import type { TestSubject, UntestedPvc } from '../../../activities/restore-tests/contract.ts';
import { isAbandoned } from '../../../contracts/restore-points/lineage.ts';
import {
  type Candidate,
  describePassedOver,
  listNextPoints,
  type PvcHistory,
  selectRestorePoints,
  toleratedSkewMs,
} from '../../../contracts/restore-points/select.ts';
import { formatList, formatTime } from '../../../lib/text.ts';
import { type FoundPoint, type PointFacts, pathOf, toCandidate } from '../../shared/restore-points/found-point.ts';
import { pointsOf } from '../../shared/restore-points/points.ts';
import type { PlannedCopy } from './model.ts';

export interface ChosenSnapshots {
  /** Null if nothing of the pod can be tested. */
  readonly point: (Omit<PlannedCopy, 'snapshots'> & { readonly snapshotIds: string[] }) | null;
  readonly untested: readonly UntestedPvc[];
  readonly warnings: readonly string[];
  /** Set if a PVC has only snapshots from after `asOf`: the time of the first. */
  readonly earliestAt: string | null;
}

interface Selection {
  readonly namespace: string;
  readonly asOf: string | undefined;
}

export function chooseSnapshots(
  subjects: readonly TestSubject[],
  facts: PointFacts,
  selection: Selection,
): ChosenSnapshots[] {
  const points = pointsOf(facts, []).filter(({ kind, domain }) => kind === 'ebs-snapshot' && domain === 'region');
  return subjects.map((subject) => {
    const histories = subject.volumes.map(({ pvc }) => readHistory(`${selection.namespace}/${pvc}`, points, facts));
    return chooseForPod(subject, histories, facts, selection);
  });
}

/** A test never starts another PVC's data. Abandoned data is left to the selector, because it was the PVC's own at an earlier `asOf`. */
function readHistory(path: string, points: readonly FoundPoint[], facts: PointFacts): PvcHistory<Candidate> {
  const { abandoned = [], revived } = facts.standing.claims.find((claim) => pathOf(claim) === path)?.lineage ?? {};
  const candidates = points
    .filter(({ claim }) => claim === path)
    .map((point) => ({ ...toCandidate(point), backup: findBackup(point.name, facts) }))
    .flatMap((one) => (one.doubt === null || isAbandoned(one, abandoned) ? { ...one, doubt: null } : []));
  return { candidates, abandoned, revived };
}

function findBackup(snapshotId: string, { saved }: PointFacts): string | null {
  return Object.keys(saved).find((name) => saved[name]?.some(({ handle }) => handle === snapshotId)) ?? null;
}

function chooseForPod(
  subject: TestSubject,
  histories: readonly PvcHistory<Candidate>[],
  facts: PointFacts,
  { asOf }: Selection,
): ChosenSnapshots {
  const { choices, skewMs } = selectRestorePoints(histories, { asOf });
  const volumes = subject.volumes.map((volume, index) => ({
    volume,
    chosen: choices[index]?.chosen ?? null,
    next: listNextPoints(histories[index] ?? { candidates: [] }, asOf)[0],
  }));
  const lacking = volumes.filter(({ chosen }) => chosen === null);
  const needed = lacking.find(({ volume }) => subject.database?.check.claims.includes(volume.pvc));
  const tested = volumes.flatMap(({ volume, chosen }) => (chosen === null || needed ? [] : { volume, chosen }));
  const untested = (needed ? volumes : lacking).map(({ volume: { pvc }, chosen }) => ({
    pvc,
    why: chosen === null ? explainNoSnapshot(facts, asOf) : `its database also needs PVC ${needed?.volume.pvc}`,
  }));
  const earliestAt =
    lacking
      .flatMap(({ next }) => next?.time ?? [])
      .sort()
      .at(-1) ?? null;
  if (tested.length === 0) return { point: null, untested, warnings: [], earliestAt };

  const times = tested.map(({ chosen }) => Date.parse(chosen.time));
  const backups = facts.standing.backups.filter(({ name }) => tested.some(({ chosen }) => chosen.backup === name));
  const starts = backups.flatMap(({ startedAt }) => (startedAt ? Date.parse(startedAt) : []));
  const pvcs = formatList(tested.map(({ volume }) => volume.pvc));
  const skewed = `the snapshots of PVC ${pvcs} were not taken together, so their data may be inconsistent`;
  return {
    point: {
      subject: { ...subject, volumes: tested.map(({ volume }) => volume) },
      snapshotIds: tested.map(({ chosen }) => chosen.id),
      dataFrom: new Date(Math.min(...times, ...starts)).toISOString(),
      dataUntil: new Date(Math.max(...times)).toISOString(),
    },
    untested,
    warnings: [
      ...choices.flatMap(({ passedOver }) => describePassedOver(passedOver).warnings),
      ...((skewMs ?? Infinity) > toleratedSkewMs ? [skewed] : []),
    ],
    earliestAt,
  };
}

function explainNoSnapshot({ ebs }: PointFacts, asOf: string | undefined): string {
  if (ebs.kind === 'silence') return `its snapshots could not be listed (${ebs.because})`;
  return `it has no usable EBS snapshot${asOf === undefined ? '' : ` at or before ${formatTime(asOf)}`}`;
}
