/** The latest backup may have been taken after the loss. This names what earlier ones have, and never restores it unasked. */

import type { Disappearance, SearchEarlierInput } from '../../../activities/restore/changes/contract.ts';
import type { MismatchedClaim } from '../../../activities/restore/core/contract.ts';
import type { Advice } from '../../../contracts/recovery/advice.ts';
import { adviseRecovery, mergeNextActions } from '../../../contracts/recovery/advice.ts';
import type { Verdict } from '../../../contracts/recovery/plan.ts';
import { searchBounds } from '../../../contracts/restore-points/changes.ts';
import type { RestoreSelection } from '../../../contracts/restore-selection.ts';
import { formatList, formatTime } from '../../../lib/text.ts';
import { tryRead } from '../../engine/retries.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { refuse } from '../../engine/scenario.ts';
import { findInEarlierBackups } from '../../shared/velero/proxies.ts';
import type { MismatchProblem } from './claim-data/model.ts';
import type { Restart } from './claim-data/plan.ts';
import { listMismatchProblems, omitRunFields } from './claim-data/plan.ts';
import { extendDraft } from './draft.ts';
import type { RestoreFacts, RestorePlanData } from './model.ts';

type Place = Pick<SearchEarlierInput, 'cluster' | 'veleroNamespace' | 'store'>;

/** Searches only if the backup has nothing to restore, lacks what a workload needs, or has a volume that may have been recreated. */
export async function findEarlierState(
  place: Place,
  { namespaces, resources, selector, namespaceMapping = {} }: RestoreSelection,
  { found: { earlier = [] }, survey }: Pick<RestoreFacts, 'found' | 'survey'>,
  { recoveryId, workflowId, isPreview, isPart }: ScenarioContext,
): Promise<Pick<RestoreFacts, 'earlierState'>> {
  const oldest = earlier.at(-1);
  if (survey?.gaps === undefined || oldest === undefined) return {};
  const { gaps, counts, backup, content, claimData } = survey;
  const changes = counts.create + counts.update + counts.recreate + (claimData?.reserved.count ?? 0);
  // A parent and readiness plan every namespace, also the intact ones.
  if (changes === 0 && (isPreview || isPart)) return {};
  const wantsAny = changes === 0 || survey.emptyNamespaces.length > 0;
  const blankPvcs = gaps.blankPvcs.filter(({ createdAt }) => Date.parse(createdAt) >= Date.parse(oldest.startedAt));
  if (!wantsAny && gaps.needed.length + blankPvcs.length === 0) return {};
  const read = await tryRead(() =>
    findInEarlierBackups({
      ...place,
      recoveryId,
      workflowId,
      latest: { name: backup.name, startedAt: backup.startedAt ?? '' },
      content,
      earlier,
      namespaces: namespaces ?? null,
      resources: resources ?? null,
      selector: selector ?? null,
      namespaceMapping,
      gaps: { ...gaps, blankPvcs },
      wantsAny,
    }),
  );
  return { earlierState: read.kind === 'answer' ? read.answer : { disappearances: [], unread: [read.because] } };
}

/** Adds what disappeared and the recoveries that bring it back. Only an operator can tell whether a recreated volume is wanted. Pure. */
export function withEarlierState(
  verdict: Verdict<RestorePlanData>,
  { earlierState, found }: RestoreFacts,
  restart: Restart,
): Verdict<RestorePlanData> {
  if (earlierState === undefined) return verdict;
  const { disappearances, unread, gaveUpAt } = earlierState;
  const listVolumes = (hasIntactPeer: boolean): MismatchProblem[] =>
    disappearances.flatMap((one) =>
      describeVolumes({ ...one, pvcs: one.pvcs.filter((pvc) => pvc.hasIntactPeer === hasIntactPeer) }, restart),
    );
  const volumes = listVolumes(false);
  const deleted = disappearances.filter(({ objectCount }) => objectCount > 0);
  const isNeeded = ({ objects }: Disappearance): number => Number(objects[0]?.neededBy !== undefined);
  const findings = [
    ...volumes,
    ...deleted.sort((one, other) => isNeeded(other) - isNeeded(one)).map((one) => describeObjects(one, restart)),
  ];
  const { earlier = [] } = found;
  const isBounded = earlier.length === searchBounds.backups || gaveUpAt?.name !== earlier.at(-1)?.name;
  const notes = [
    ...findings.map(({ detail, next }) => `${detail}. ${next}`),
    ...listVolumes(true).map(
      ({ detail, next }) => `${detail}. It may be a rebuilt replica, which needs no restore. ${next}`,
    ),
    ...(unread.length === 0 ? [] : [`Earlier backups may have more, and could not be read: ${formatList(unread)}`]),
    ...(gaveUpAt && isBounded
      ? [
          `Backups from before ${formatTime(gaveUpAt.startedAt)} were not searched for deleted objects and earlier volumes`,
        ]
      : []),
  ];
  if (notes.length === 0) return verdict;
  const doubts = volumes.map(({ detail }) => detail);
  if (verdict.kind === 'proceed') {
    const work = {
      ...verdict.work,
      ...(volumes.length > 0 && { recreatedPvcs: volumes.map(({ target }) => target) }),
      remarks: { notes, ...mergeNextActions(findings) },
    };
    return { ...verdict, work, draft: extendDraft(verdict.draft, doubts, notes) };
  }
  if (verdict.kind === 'refuse' || volumes.length === 0)
    return { ...verdict, notes, ...mergeNextActions([...findings, verdict]) };
  const next = [...new Set(volumes.map((one) => one.next))].join('\n');
  return {
    ...refuse('claim-perhaps-emptied', doubts.join('; '), next),
    notes: notes.slice(volumes.length),
    ...mergeNextActions(findings),
  };
}

interface Finding extends Advice {
  readonly detail: string;
}

function describeVolumes({ backup, pvcs }: Disappearance, restart: Restart): MismatchProblem[] {
  const mismatched = pvcs.map(
    ({ claim, createdAt, isEbsSnapshot }): MismatchedClaim => ({
      claim,
      detail: `PVC ${claim} was recreated with an empty volume at ${formatTime(createdAt)}, and the latest backup has that volume. Backup ${backup.name} (${formatTime(backup.startedAt)}) has the previous one`,
      remedy: isEbsSnapshot ? 'replace' : 'rebind',
    }),
  );
  if (pvcs.length === 0) return [];
  // Another tool may have taken snapshots between that backup and the loss.
  const snapshotsUntil = new Date(Math.min(...pvcs.map(({ createdAt }) => Date.parse(createdAt))) - 1).toISOString();
  const input = { ...restart.input, snapshotsUntil };
  return listMismatchProblems(
    { ...restart, input },
    { mismatched, mismatchedCount: mismatched.length },
    () => backup.name,
  );
}

/** The advised restore only creates missing objects. A PVC's data may need any kind, such as its pod. */
function describeObjects(
  { backup, missingAt, objects, objectCount, resources }: Disappearance,
  { slug, input }: Restart,
): Finding {
  const names = objects.map(({ name, neededBy }) => (neededBy ? `${name} (needed by ${neededBy})` : name));
  const more = objectCount > names.length ? ` and ${objectCount - names.length} more` : '';
  const {
    existing: _existing,
    prune: _prune,
    replaceVolumes: _replaced,
    volumeSource: _source,
    ...selection
  } = omitRunFields(input);
  const kinds = resources.includes('persistentvolumeclaims') ? { snapshotsUntil: missingAt } : { resources };
  return {
    detail: `Deleted between ${formatTime(backup.startedAt)} and ${formatTime(missingAt)}: ${names.join(', ')}${more}`,
    ...adviseRecovery(
      slug,
      { cluster: input.cluster, ...selection, ...kinds, backup: backup.name },
      (command) => `To restore from the earlier backup ${backup.name}, run: ${command}`,
    ),
  };
}
