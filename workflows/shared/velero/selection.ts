import type { OutcomeScope } from '../../../activities/kubernetes/outcome/contract.ts';
import type { ClaimDataOptions, RestoreSurvey, SurveyInput } from '../../../activities/restore/core/contract.ts';
import type { VeleroHealth } from '../../../activities/velero/api/contract.ts';
import { normalizeAsOf } from '../../../contracts/restore-points/as-of.ts';
import type { EngineChoice, RestoreSelection } from '../../../contracts/restore-selection.ts';
import { ownValue } from '../../../lib/objects.ts';

/** The options for a survey that the operator gave. */
export function pickDataOptions({
  backup = 'latest',
  volumeSource,
  initializationRateMiBps,
  replaceVolumes,
  changedSecrets,
  snapshotsUntil,
  asOf,
}: RestoreSelection & { readonly backup?: string }): ClaimDataOptions &
  Pick<SurveyInput, 'isLatest' | 'hasInitializationRate'> {
  return {
    ...(backup === 'latest' && { isLatest: true }),
    ...(volumeSource !== undefined && { volumeSource }),
    ...(initializationRateMiBps !== undefined && { hasInitializationRate: true }),
    ...(changedSecrets !== undefined && { changedSecrets }),
    ...(replaceVolumes !== undefined && { replaceVolumes }),
    ...(snapshotsUntil !== undefined && asOf === undefined && { snapshotsUntil: normalizeAsOf(snapshotsUntil) }),
    ...(asOf !== undefined && { asOf: normalizeAsOf(asOf) }),
  };
}

/** Everything that the selection covers in the target namespaces, whether or not the restore changes it. Pure. */
export function getRestoreOutcomeScope(
  { namespaces = [], namespaceMapping = {}, resources, selector }: RestoreSelection,
  survey: Pick<RestoreSurvey, 'namespaces' | 'includedResources' | 'failingBefore'> | null,
): OutcomeScope {
  // A namespace that does not exist and gets no object is not expected afterwards.
  const surveyed = survey?.namespaces.filter(({ state, changes }) => state !== 'absent' || changes > 0);
  const kinds = survey?.includedResources ?? resources;
  return {
    namespaces: surveyed?.map(({ name }) => name) ?? namespaces.map((name) => ownValue(namespaceMapping, name) ?? name),
    ...(kinds !== undefined && { resources: kinds }),
    ...(selector !== undefined && { selector }),
    ...(survey?.failingBefore !== undefined && { failingBefore: survey.failingBefore }),
  };
}

/** Matches third-party plugins that modify objects during a restore. */
const foreignAction = /^RestoreItemAction(V\d+)? (?!velero\.io\/)(.+)$/;

export const defaultEngine: EngineChoice = 'auto';

/** Chooses the engine. `auto` uses Velero if a third-party plugin would modify the restored objects. Pure. */
export function chooseEngineOptions(
  { engine = defaultEngine }: Pick<RestoreSelection, 'engine'>,
  { server }: Pick<VeleroHealth, 'server'>,
): Pick<SurveyInput, 'engine' | 'onlyVelero' | 'veleroVersion'> {
  const foreign = (server?.plugins ?? []).flatMap((plugin) => foreignAction.exec(plugin)?.[2] ?? []);
  const known = { engine, ...(server !== null && { veleroVersion: server.version }) };
  if (engine !== 'auto' || foreign.length === 0) return known;
  return { ...known, onlyVelero: `Velero's plugin ${foreign.join(', ')} changes what it restores` };
}
