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
  /** Filters and reorders the restore points, which are given best first. Default: all of them. */
  arrange?(points: readonly KastenPoint[]): readonly KastenPoint[];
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
  wanted.sort(bestFirst);
  const ordered = search.arrange?.(wanted) ?? wanted;
  const isLater = ({ takenAt }: KastenPoint) => Date.parse(takenAt ?? '') > Date.parse(input.asOf ?? '');
  const listNeighbours = (chosen?: KastenPoint): NeighbourPoint[] => {
    const previous = ordered.find(({ takenAt }) => Date.parse(takenAt ?? '') < Date.parse(chosen?.takenAt ?? ''));
    return [ordered.findLast(isLater), previous].flatMap((one) =>
      one ? { name: one.name, takenAt: one.takenAt } : [],
    );
  };
  for (const point of ordered.filter((one) => !isLater(one)).slice(0, maxCandidates)) {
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

/** Prefers a backup's export to its snapshot, which may have been lost in the same incident. */
function bestFirst(one: KastenPoint, other: KastenPoint): number {
  const time = ({ takenAt }: KastenPoint) => (takenAt === null ? 0 : Date.parse(takenAt));
  return time(other) - time(one) || Number(other.exported) - Number(one.exported) || one.name.localeCompare(other.name);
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
