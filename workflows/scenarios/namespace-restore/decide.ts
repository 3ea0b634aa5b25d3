import type { ApplicationPlan, RestoreSurvey } from '../../../activities/restore/core/contract.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import type { Verdict } from '../../../contracts/recovery/plan.ts';
import { plural } from '../../../lib/text.ts';
import { flags } from '../../engine/flags.ts';
import { refuse } from '../../engine/scenario.ts';
import { listSecretApprovals, listSecretWarnings } from '../../shared/secrets/describe.ts';
import { checkStagingPermissions } from '../../shared/volumes/stage-copy.ts';
import { describeAsOfChoice, findAsOfRefusal } from './as-of.ts';
import type { RestoringInput } from './assess.ts';
import {
  describeMismatch,
  listMismatchProblems,
  planClaimData,
  type Restart,
  refuseAwaitedClaims,
  refuseMismatch,
} from './claim-data/plan.ts';
import {
  describeCarriedIdentity,
  describeSkippedBackups,
  draftPlan,
  extendDraft,
  getDataTime,
  planVolumes,
} from './draft.ts';
import { withEarlierState } from './earlier-state.ts';
import { listRestartApprovals } from './finish-steps.ts';
import { adviseAllowing, describeHeldBack } from './held-back.ts';
import { listIgnoredOptions } from './ignored-options.ts';
import type { RestoreFacts, RestorePlanData } from './model.ts';
import { listGitOpsWarnings } from './pause-gitops.ts';
import { describePruned } from './rollback-steps.ts';
import { listRolloutApprovals, listRolloutWarnings } from './rollout-steps.ts';
import { planWaves, prependCrdWave, separateClusterScoped, separateVolumes, splitBetweenEngines } from './waves.ts';

/** Plans which objects are restored, and in which order. Pure. */
export function decide(
  admitted: Admitted<RestoringInput>,
  facts: RestoreFacts,
  now: number,
  restart: Restart = { slug: 'namespace-restore', input: admitted.input },
): Verdict<RestorePlanData> {
  return withEarlierState(planRestore(admitted, facts, now, restart), facts, restart);
}

function planRestore(
  { input, settings }: Admitted<RestoringInput>,
  facts: RestoreFacts,
  now: number,
  restart: Restart,
): Verdict<RestorePlanData> {
  const refusal = findRefusal(input, facts);
  if (refusal !== null) return refusal;
  const { velero, survey } = facts;
  if (survey === null) return refuse('backup-not-usable', 'the backup could not be read');
  if (survey.awaitedClaims !== undefined) return refuseAwaitedClaims(restart, survey);
  if (survey.fileObstacles !== undefined) return refuse('files-not-restorable', survey.fileObstacles.join('; '));
  if (facts.missingRights?.length)
    return refuse(
      'precondition-unmet',
      `verifyFiles: ${checkStagingPermissions(facts.missingRights).detail}`,
      'Apply deploy/rbac/claim-staging.yaml to the cluster, or re-run without `verifyFiles`.',
    );
  const claimPlan = planClaimData(input.cluster, survey, facts);
  if (claimPlan.obstacles.length > 0) {
    const next = 'Nothing was changed. Follow the advice for each PVC, then re-run the restore.';
    return refuse('precondition-unmet', claimPlan.obstacles.join('; '), next);
  }
  // A named backup would restore its own snapshots.
  const mismatchedClaims = listMismatchProblems(restart, survey.claimData, () =>
    survey.claimData?.needsLatest ? 'latest' : survey.backup.name,
  );
  const choice = describeAsOfChoice(input, facts, survey, now);
  const skipped = describeSkippedBackups(facts);
  const { counts, heldBack, createOnlyResources } = survey;
  const held =
    heldBack === undefined ? '' : `. ${describeHeldBack(heldBack)}. ${adviseAllowing(input.cluster, heldBack)}`;
  const changes = counts.create + counts.update + counts.recreate;
  const all = Object.values(counts).reduce((sum, one) => sum + one, 0);
  // Velero treats an empty list of kinds as all kinds.
  const withoutKinds = survey.includedResources?.length === 0;
  // Objects that cannot be restored must not be reported as "nothing to restore".
  const beyond = counts.conflict + counts.unserved;
  if (beyond > 0 && (changes === 0 || withoutKinds)) {
    const message = `cannot restore ${plural(beyond, 'missing or changed object')} from backup ${survey.backup.name}: ${listSamples(survey)}`;
    return refuse('nothing-restorable', message);
  }
  if (all === counts.leave || withoutKinds) {
    return refuse(
      'nothing-selected',
      `backup ${survey.backup.name} contains no restorable object that matches the selection${held}`,
    );
  }
  const application = pickApplicationPlan(survey);
  if (changes === 0 && claimPlan.work === undefined && Object.keys(application).length === 0) {
    if (mismatchedClaims.length > 0) return refuseMismatch(mismatchedClaims);
    const unmet = survey.requirements?.filter(({ isUnmet }) => isUnmet) ?? [];
    if (unmet.length > 0) {
      const message = `no restorable object in backup ${survey.backup.name} is missing, but ${unmet.map(({ detail }) => detail).join('; ')}`;
      return refuse('nothing-restorable', message, [...new Set(unmet.map(({ next }) => next))].join('\n'));
    }
    if (survey.missingPods !== undefined) {
      const { missing, next } = survey.missingPods;
      const message = `no object in backup ${survey.backup.name} is missing, but the application is not running: ${missing.join('; ')}`;
      return { ...refuse('nothing-restorable', message), next };
    }
    // A newer backup may have objects that this one lacks.
    if (facts.unreadable !== undefined) {
      const next = 'Nothing was changed. Fix the listed problem, or choose a source with `tool` or a backup name.';
      return refuse(
        'backup-not-usable',
        [`nothing in backup ${survey.backup.name} is missing`, ...skipped].join('; '),
        next,
      );
    }
    const differing =
      counts.keep === 0
        ? ''
        : `; ${plural(counts.keep, 'object differs', 'objects differ')} from it: ${listSamples(survey)}`;
    const message = `${plural(counts.same, 'object matches', 'objects match')} backup ${survey.backup.name}${differing}${held}`;
    const notes = [
      ...choice.warnings,
      ...skipped,
      ...(survey.claimData?.warnings ?? []),
      ...(survey.requirements ?? []).map(({ detail, next }) => `${detail}. ${next.replace(/\.$/, '')}`),
      ...listIgnoredOptions(input, survey),
    ];
    return { kind: 'nothing-to-do', code: 'nothing-to-restore', message: [message, ...notes].join('. ') };
  }
  const wholeBackup = input.namespaces === undefined;
  const existing = input.existing ?? 'keep';
  const priorities = changes === 0 ? [] : planWaves(survey.namespaces, velero, { wholeBackup, changes });
  const byVelero = prependCrdWave(
    separateVolumes(priorities, {
      existing,
      includedResources: survey.includedResources,
      newClaims: survey.claimsWithData > 0 || survey.claims.some(({ code }) => code === 'no-data'),
    }),
    survey.definitions,
  );
  const { waves, direct } = splitBetweenEngines({
    engines: survey.engines,
    waves: byVelero,
    namespaces: wholeBackup ? null : survey.namespaces.flatMap((one) => (one.changes > 0 ? one.from : [])),
    existing,
    onCancel: input.onCancel ?? 'take-back',
    volumes: planVolumes(input.cluster, survey, facts),
  });
  const separate = (some: RestorePlanData['waves']) =>
    separateClusterScoped(some, createOnlyResources ?? [], survey.includedResources);
  // Saved objects are encrypted, as checkpoints are. Velero starts a workload that it updates, and so does a recreation.
  const isDirectUpdate = counts.recreate === 0 && waves.length + (direct?.later.length ?? 0) === 0;
  const isEachPvcHeld = facts.replacedClaims?.every(({ consumers }) => consumers.length > 0);
  const canRevertObjects = claimPlan.work?.startsLast && settings.checkpoints && isDirectUpdate && isEachPvcHeld;
  const savesForUndo =
    survey.claimData?.revertsObjects && counts.update > 0 && settings.checkpoints && flags.savesObjectsForUndo.isOn();
  const work: RestorePlanData = {
    cluster: input.cluster,
    region: settings.region,
    artefactBucket: settings.artefactBucket,
    veleroNamespace: velero.veleroNamespace,
    backup: survey.backup.name,
    waves: separate(waves),
    ...(direct !== undefined && { direct: { ...direct, later: separate(direct.later) } }),
    ...(createOnlyResources !== undefined && { createOnlyResources }),
    ...(heldBack !== undefined && { heldBack }),
    includedResources: survey.includedResources,
    excludedResources: survey.excludedResources,
    labelSelector: survey.labelSelector,
    namespaceMapping: input.namespaceMapping ?? {},
    existing,
    modifiers: [...(survey.releaseRules ?? []), ...(input.modifiers ?? [])] as RestorePlanData['modifiers'],
    ...planNodePorts(input, survey),
    ...(survey.restoreStatus !== undefined && { restoreStatus: survey.restoreStatus }),
    list: survey.list,
    ...(survey.expectations !== undefined && { expectations: survey.expectations }),
    ...(survey.failingBefore !== undefined && { failingBefore: survey.failingBefore }),
    ...(survey.hooks !== undefined && { hooks: survey.hooks }),
    ...(survey.skippedHooks !== undefined && { skippedHooks: survey.skippedHooks }),
    ...(survey.configReaders !== undefined && { configReaders: survey.configReaders }),
    ...application,
    ...(survey.neutralisedCopy !== undefined && { neutralisedCopy: survey.neutralisedCopy }),
    ...(survey.requirements !== undefined && { requirements: survey.requirements }),
    ...(survey.veleroExclusions !== undefined && { veleroExclusions: survey.veleroExclusions }),
    ...(survey.files !== undefined && { files: survey.files }),
    recreated: counts.recreate,
    ...(canRevertObjects && { savesUpdated: true }),
    ...(savesForUndo && !canRevertObjects && { savesForUndo: true }),
    webhooks: survey.webhooks,
    ...(survey.gitOps?.reconcilers.length && { reconcilers: survey.gitOps.reconcilers }),
    targets: wholeBackup ? null : survey.namespaces.map(({ name }) => name),
    ...(survey.content !== undefined && { content: survey.content }),
    claimsWithData: survey.claimsWithData,
    ...(survey.databases && { databases: survey.databases }),
    ...(survey.replayedPvcs && { replayedPvcs: survey.replayedPvcs }),
    ...(survey.claimData?.binnedSnapshots && { binnedSnapshots: survey.claimData.binnedSnapshots }),
    ...(claimPlan.work !== undefined && { claimData: claimPlan.work }),
    ...(settings.hasOffsiteCopies && survey.claimData?.abandonsData && { marksCopies: true }),
    ...(mismatchedClaims.length > 0 && { mismatchedClaims }),
    dataFrom: claimPlan.isAllRetained ? 'now' : (getDataTime(survey) ?? 'unknown'),
    ...(survey.claimData?.otherSnapshots && { hasOtherSnapshots: true }),
    expected: survey.expected,
    emptyClaims: survey.claims.filter(({ code }) => code === 'no-data').map(({ claim }) => claim),
    backupErrors: survey.backupErrors,
  };
  return {
    kind: 'proceed',
    reason: `objects that are missing or differ from backup ${survey.backup.name}: ${changes} of ${all}`,
    work,
    draft: extendDraft(
      draftPlan(work, survey, facts, now),
      [
        ...claimPlan.approvalReasons,
        ...listSecretApprovals(work.secrets),
        ...listRolloutApprovals(work),
        ...choice.approvalReasons,
        ...skipped,
        ...listRestartApprovals(survey),
        ...describePruned(work),
        ...describeCarriedIdentity(survey),
        ...(survey.requirements ?? []).flatMap(({ needsApproval, detail }) => (needsApproval ? detail : [])),
      ],
      [
        ...choice.warnings,
        ...skipped,
        ...mismatchedClaims.map(describeMismatch),
        ...claimPlan.warnings,
        ...listSecretWarnings(work.secrets),
        ...listRolloutWarnings(work),
        ...listGitOpsWarnings(survey),
        ...listIgnoredOptions(input, survey, work),
      ],
    ),
  };
}

function pickApplicationPlan(survey: RestoreSurvey): ApplicationPlan {
  const { dependencies, dependents, pruned, helmRollbacks, restoresManagers, peerVolumes } = survey;
  const { secrets, rollouts, awaitedPvcs, completedJobs } = survey;
  return {
    ...(secrets && { secrets }),
    ...(rollouts && { rollouts }),
    ...(completedJobs && { completedJobs }),
    ...(awaitedPvcs && { awaitedPvcs }),
    ...(dependencies && { dependencies }),
    ...(dependents && { dependents }),
    ...(pruned && { pruned }),
    ...(helmRollbacks && { helmRollbacks }),
    ...(restoresManagers && { restoresManagers }),
    ...(peerVolumes && { peerVolumes }),
  };
}

/** The first condition that prevents the whole restore, or null. */
function findRefusal(input: RestoringInput, facts: RestoreFacts) {
  const { cluster, backup = 'latest', namespaces } = input;
  const { health, found, survey } = facts;
  // An unhealthy Velero is acceptable only if no object needs it.
  const { velero = null } = survey?.engines ?? {};
  if (health.kind === 'ill' && velero !== 0)
    return refuse(health.code, `${health.message}${explainVeleroNeed(survey)}`);
  const tooLate = findAsOfRefusal(input, facts);
  if (tooLate !== null) return tooLate;
  const chosen = found.backup;
  if (chosen === null) {
    const wanted =
      backup === 'latest'
        ? `completed backup${namespaces === undefined ? '' : ` with ${namespaces.join(', ')}`}`
        : `backup ${backup}`;
    const others =
      found.others.length === 0 ? 'no other backups were found' : `other backups: ${found.others.join('; ')}`;
    return refuse('no-backup', `${cluster} has no ${wanted}; ${others}`);
  }
  if (
    chosen.standing !== 'ended' ||
    chosen.phase === 'Deleting' ||
    chosen.phase === 'FailedValidation' ||
    chosen.phase === 'Failed'
  ) {
    return refuse(
      'backup-not-usable',
      `backup ${chosen.name} is ${chosen.phase || 'New'}${chosen.failureReason === null ? '' : `: ${chosen.failureReason}`}`,
    );
  }
  return refuseIfTerminating(survey?.namespaces ?? []);
}

export function refuseIfTerminating(namespaces: RestoreSurvey['namespaces']) {
  const ending = namespaces.find(({ state }) => state === 'terminating');
  if (ending !== undefined) {
    return refuse(
      'namespace-terminating',
      `namespace ${ending.name} is stuck in Terminating: ${ending.held.join('; ') || 'the API server reports no reason'}`,
    );
  }
  return null;
}

function explainVeleroNeed(survey: RestoreSurvey | null): string {
  const { whole = null, kinds = [] } = survey?.engines ?? {};
  const why = whole ?? kinds.map((kind) => `${kind.resource}: ${kind.why}`).join('; ');
  return why === '' ? '' : `; this restore needs Velero (${why})`;
}

/**
 * Keeps the node ports if all are free, because external firewalls refer to them. Mapped or modified Services get new
 * ones. Pure.
 */
function planNodePorts(
  { modifiers = [], namespaceMapping = {} }: RestoringInput,
  { nodePorts: { services, taken } }: RestoreSurvey,
): Pick<RestorePlanData, 'keepNodePorts' | 'compareNodePorts'> {
  const same = services > 0 && modifiers.length === 0 && Object.keys(namespaceMapping).length === 0;
  return same ? { keepNodePorts: taken.length === 0, compareNodePorts: true } : {};
}

function listSamples({ samples }: RestoreSurvey): string {
  return [...samples.unserved, ...samples.conflict, ...samples.keep].slice(0, 3).join(', ');
}
