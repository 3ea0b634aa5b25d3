import { epoch, timeOf } from '../../contracts/restore-points/lineage.ts';
import type { Candidate } from '../../contracts/restore-points/select.ts';
import { listLater, rankRestorePoints } from '../../contracts/restore-points/select.ts';
import { isRefusal } from '../../errors/codes.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { ownValue } from '../../lib/objects.ts';
import { vendorMessage } from '../../lib/vendor-message.ts';
import type { KubernetesPort } from '../kubernetes/api/port.ts';
import { type Artifact, readRestorePointContents } from './artifacts.ts';
import type { ChosenPoint, KastenPoint, KastenSurveyInput, NeighbourPoint, SkippedPoint } from './contract.ts';
import { kastenKinds, profileKind } from './kinds.ts';
import { joinPointsWithContents, labels, resolveProfile } from './translate.ts';

/** Five backups, each as a snapshot and as an export. */
const maxCandidates = 10;

export interface Search {
  readonly cluster: KubernetesPort;
  readonly signal: AbortSignal;
  readonly input: Pick<KastenSurveyInput, 'backup' | 'profile' | 'namespaceMapping' | 'asOf'>;
  /** Finds the first restore point after `asOf` instead. */
  readonly isAfter?: boolean;
  /** Selects artifacts of a restore point. Throws a refusal if none match. */
  select(artifacts: readonly Artifact[]): readonly Artifact[];
}

export interface RestorePointChoice {
  readonly point: ChosenPoint;
  readonly artifacts: readonly Artifact[];
}

/** Returns the named or the newest usable restore point of a namespace, and the newer points that were skipped. */
export async function choosePoint(
  search: Search,
  namespace: string,
): Promise<{ chosen: RestorePointChoice | null; passedOver: SkippedPoint[]; neighbours: NeighbourPoint[] }> {
  const { cluster, signal, input } = search;
  // Trust only the content's label: anyone with write access to the namespace can create a RestorePoint that refers to
  // any content.
  const [listed, contents, profiles] = await Promise.all([
    cluster.list(kastenKinds.restorePoint, { namespace }, signal),
    cluster.list(kastenKinds.restorePointContent, { labelSelector: `${labels.namespace}=${namespace}` }, signal),
    cluster.list(profileKind, {}, signal),
  ]);
  const { points, skipped } = joinPointsWithContents(listed, contents);
  const latest = input.backup === 'latest';
  const wanted = points.filter(({ name, content }) => latest || [name, content].includes(input.backup));
  const passedOver = (latest ? skipped : []).map(
    (why): SkippedPoint => ({
      name: `of ${namespace}`,
      takenAt: null,
      code: 'backup-unreadable',
      why: vendorMessage(why),
    }),
  );
  const candidates = wanted.toSorted(exportFirst).map(toCandidate);
  const ordered = search.isAfter ? listLater(candidates, input.asOf) : rankRestorePoints({ candidates }, input);
  const listNeighbours = (chosen?: Candidate): NeighbourPoint[] => {
    const previous = chosen && ordered.find((one) => !one.isUndated && timeOf(one) < timeOf(chosen));
    return [listLater(candidates, input.asOf)[0], previous].flatMap((one) =>
      one ? { name: one.name, takenAt: one.takenAt } : [],
    );
  };
  for (const point of ordered.slice(0, maxCandidates)) {
    const marks = contents.find(({ metadata }) => metadata.name === point.content)?.metadata.labels ?? {};
    try {
      if (latest) assertEligibleAsLatest(marks);
      const named = marks[labels.importProfile] ?? marks[labels.exportProfile];
      const isLocal = !point.exported && named === undefined;
      if (isLocal && input.profile !== null)
        throw new RekindleError('nothing-selected', 'it is a local snapshot, but `profile` requires an export');
      const profile = isLocal ? null : resolveProfile(input.profile ?? named, profiles);
      return { chosen: await openRestorePoint(search, point, profile), passedOver, neighbours: listNeighbours(point) };
    } catch (error) {
      if (!(error instanceof RekindleError && isRefusal(error.code))) throw error;
      passedOver.push({ name: point.name, takenAt: point.takenAt, code: error.code, why: error.message });
    }
  }
  return { chosen: null, passedOver, neighbours: listNeighbours() };
}

/** Of one backup, prefers the export to the snapshot, which may have been lost in the same incident. */
function exportFirst(one: KastenPoint, other: KastenPoint): number {
  return Number(other.exported) - Number(one.exported) || one.name.localeCompare(other.name);
}

function toCandidate(point: KastenPoint): KastenPoint & Candidate {
  const { name: id, takenAt } = point;
  return { ...point, id, volume: null, backup: null, time: takenAt ?? epoch, isUndated: takenAt === null };
}

/** Imported and partial restore points are restored only by name. */
function assertEligibleAsLatest(marks: Readonly<Record<string, string>>): void {
  if (labels.importProfile in marks)
    throw new RekindleError('nothing-selected', 'it was imported from another cluster');
  if ((marks[labels.appType] ?? 'namespace') !== 'namespace')
    throw new RekindleError('nothing-selected', 'it does not cover the whole namespace');
}

async function openRestorePoint(
  { cluster, signal, input, select }: Search,
  { namespace: from, name, content, takenAt }: KastenPoint,
  profile: ChosenPoint['profile'],
): Promise<RestorePointChoice> {
  if (content === null)
    throw new RekindleError('backup-not-usable', `it has no RestorePointContent for namespace ${from}`);
  if (takenAt === null) throw new RekindleError('backup-not-usable', 'it has no timestamp');
  const { artifacts, digest } = await readRestorePointContents(cluster, content, signal);
  const target = ownValue(input.namespaceMapping, from) ?? from;
  return { point: { from, target, name, content, digest, takenAt, profile }, artifacts: select(artifacts) };
}
