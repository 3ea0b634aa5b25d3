/** Which objects of the backup are restored, held back or left out, and with which rules. */

import { builtInOperators } from '../../../contracts/operators/table.ts';
import { ownValue } from '../../../lib/objects.ts';
import { listSkippedRecords, readReleases } from '../application/helm-releases.ts';
import type { RestoreSurvey, SurveyInput } from '../core/contract.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import { isClusterIdentity, isFromOtherCluster, isNamed } from '../plan/cluster-identity.ts';
import { findMissingCrds } from '../plan/definitions.ts';
import { findDependents, isHeldBack, writesArchive } from '../plan/held-back.ts';
import { listCopiedNamespaces, neutraliseCopy } from '../plan/namespace-copy.ts';
import { databaseResource, planOperators } from '../plan/operators.ts';
import { resolveResourceNames, resolveSelection, statusKinds } from '../plan/resolve-selection.ts';
import { mergeRules, releaseHolds } from '../transform/patches.ts';
import { readSinceBackup } from '../volumes/deleted-database.ts';
import type { Source } from './source.ts';

type Operators = Awaited<ReturnType<typeof planOperators>>;

export interface Selection extends ReturnType<typeof resolveSelection>, CopyRules {
  /** The request, with the restore's own rules before its modifiers. */
  readonly input: SurveyInput;
  readonly ownRules: SurveyInput['modifiers'];
  readonly neutralisedCopy: ReturnType<typeof neutraliseCopy>['summary'];
  /** The chosen objects that are not held back. */
  readonly restored: readonly SavedObject[];
  /** The CRDs that those need, and that the cluster lacks. */
  readonly definitions: readonly SavedObject[];
  /** The chosen objects and those CRDs. */
  readonly selected: readonly SavedObject[];
  /** With the reasons. */
  readonly leftOut: ReadonlyMap<SavedObject, string>;
  readonly isOtherCluster: boolean;
  /** The objects that identify the source cluster. */
  readonly identity: ReadonlySet<SavedObject>;
  readonly releases: Awaited<ReturnType<typeof readReleases>>;
  readonly operators: Operators;
  /** The PVs of database members that their operator clones instead. */
  readonly rebuiltVolumes: readonly string[];
  readonly restoreStatus: RestoreSurvey['restoreStatus'];
  readonly finishedKinds: ReadonlySet<string>;
}

export async function selectObjects(source: Source, request: SurveyInput): Promise<Selection> {
  const { saved, live, methods, crossing, isOwnBackup } = source;
  const resolved = resolveSelection(request, saved, live);
  const { chosen } = resolved;
  const copies = await findCopyRules(source, request);
  const operators = await selectDatabases(source, request, chosen, copies);
  const { ownRules, neutralisedCopy } = buildOwnRules(request.cluster, crossing ? [] : chosen, operators, copies);
  const input = { ...request, modifiers: [...ownRules, ...request.modifiers] };
  const withStatus =
    operators.withStatus.size === 0 ? input.restoreStatus : [...(input.restoreStatus ?? []), ...operators.withStatus];
  const restoreStatus = withStatus && statusKinds(withStatus, live, saved);
  const finishedKinds = resolveResourceNames('includeFinished', input.includeFinished ?? [], live, saved);

  const isOtherCluster = !isOwnBackup || (await isFromOtherCluster(saved, live));
  const identity = new Set(isOtherCluster ? chosen.filter(isClusterIdentity) : []);
  const releases = await readReleases(saved, input, live);
  const leftOut = new Map([
    ...(crossing?.leftOut ?? []),
    ...operators.leftOut,
    ...listSkippedRecords(releases, copies.neutralised),
  ]);
  for (const one of identity) if (!isNamed(one, input)) leftOut.set(one, 'it belongs to the source cluster');

  const restored = chosen.filter((one) => !copies.holdsBack(one));
  const definitions = await findMissingCrds(restored, saved, live);
  return {
    ...resolved,
    ...copies,
    input,
    ownRules,
    neutralisedCopy,
    restored,
    definitions,
    selected: [...new Set([...chosen, ...definitions])],
    leftOut,
    isOtherCluster,
    identity,
    releases,
    operators,
    rebuiltVolumes: [...operators.leftOut.keys()].flatMap(({ resource, name }) =>
      resource === 'persistentvolumes' && methods.get(name) === 'native-snapshot' ? name : [],
    ),
    restoreStatus,
    finishedKinds,
  };
}

/** How a namespace is restored while its original still runs, here or in another cluster. */
interface CopyRules {
  readonly rows: typeof builtInOperators;
  /** The namespaces whose original exists in this cluster. */
  readonly duplicated: readonly string[];
  readonly neutralised: readonly string[];
  isCopy(namespace: string | null): boolean;
  holdsBack(object: SavedObject): boolean;
}

async function findCopyRules({ deps, live, crossing }: Source, request: SurveyInput): Promise<CopyRules> {
  const rows = deps.operatorsOf?.(request.cluster) ?? builtInOperators;
  const allowed = deps.allowedCustomResources?.(request.cluster) ?? [];
  const duplicated = crossing === undefined ? await listCopiedNamespaces(request.namespaceMapping, live) : [];
  const neutralised = request.neutralise === false ? [] : duplicated;
  const isCopy = (namespace: string | null): boolean =>
    request.holdBack === true || duplicated.includes(namespace ?? '');
  const holdsBack = ({ resource, namespace }: SavedObject): boolean => {
    // It is restored without its archive. An unpromoted restore leaves that to the promotion, which keeps the archive.
    if (resource === databaseResource && (crossing?.isDrill || !request.holdBack))
      return live.kind(resource) === null && isCopy(namespace);
    if (isCopy(namespace) && writesArchive(resource, rows)) return true;
    return (request.holdBack ?? neutralised.includes(namespace ?? '')) && isHeldBack(resource, allowed);
  };
  return { rows, duplicated, neutralised, isCopy, holdsBack };
}

function selectDatabases(
  { deps, saved, live, methods, summary, isOwnBackup }: Source,
  request: SurveyInput,
  selected: readonly SavedObject[],
  { rows, isCopy, holdsBack }: CopyRules,
): Promise<Operators> {
  const getPlace = (namespace: string): 'copy' | 'same' | 'moved' => {
    if (isCopy(namespace)) return 'copy';
    return isOwnBackup && (ownValue(request.namespaceMapping, namespace) ?? namespace) === namespace ? 'same' : 'moved';
  };
  return planOperators(request, {
    rows,
    saved,
    selected,
    live,
    methods,
    getPlace,
    holdsBack,
    readSinceBackup: (database) => readSinceBackup(deps, request, database, summary.startedAt),
  });
}

/** `held` is empty for a restore into another cluster, which has the rules for holds in its modifiers. */
function buildOwnRules(
  cluster: string,
  held: readonly SavedObject[],
  { patches }: Operators,
  { neutralised, holdsBack, rows }: CopyRules,
): Pick<Selection, 'ownRules' | 'neutralisedCopy'> {
  const released = releaseHolds(held);
  const inCopy = released.objects.filter(({ namespace }) => neutralised.includes(namespace ?? ''));
  const copy = neutraliseCopy(cluster, inCopy, findDependents(inCopy, holdsBack, rows));
  return {
    ownRules: [...mergeRules(patches), ...mergeRules(released.patches), ...copy.rules],
    neutralisedCopy: copy.summary,
  };
}
