/** Warnings for options that were given and have no effect on the plan. Pure. */
import type { RestoreSurvey } from '../../../activities/restore/core/contract.ts';
import type { RestoringInput } from './assess.ts';
import type { NamespaceRestoreInput } from './contract.ts';
import type { KastenPlanData, RestorePlanData } from './model.ts';

/** Without `work` the restore changes nothing, and only options that match nothing in the backup are listed. */
export function listIgnoredOptions(input: RestoringInput, survey: RestoreSurvey, work?: RestorePlanData): string[] {
  const { emptyNamespaces, unusedOptions = [] } = survey;
  const unmatched = [
    ...warn(
      emptyNamespaces.length > 0,
      'namespaces',
      `the backup has no selected object in ${emptyNamespaces.join(', ')}`,
    ),
    ...unusedOptions,
  ];
  if (work === undefined) return unmatched;
  const isByVelero = work.direct === undefined && work.waves.length > 0;
  return [
    ...unmatched,
    ...warn(
      input.onCancel === 'take-back' && isByVelero,
      'onCancel',
      'Velero restores everything, and a cancel deletes nothing',
    ),
    ...warn(input.engine === 'direct' && isByVelero, 'engine', 'only Velero can restore these objects'),
    ...warn(input.verifyFiles === true && !work.files?.length, 'verifyFiles', 'no file-system backup is restored'),
    ...warn(
      input.holdBackCustomResources === true && work.heldBack === undefined,
      'holdBackCustomResources',
      'no selected custom resource needs to be held back',
    ),
    ...warn(
      input.changedSecrets === 'keep' && work.existing !== 'keep' && work.secrets === undefined,
      'changedSecrets',
      '`existing` reverts every selected Secret',
    ),
    ...warn(input.prune === true && work.pruned === undefined, 'prune', 'no object that it may delete was found'),
    ...warn(input.volumeSource !== undefined && survey.claimData === undefined, 'volumeSource', 'no PVC is selected'),
  ];
}

export function listIgnoredByKasten(input: NamespaceRestoreInput, { points }: KastenPlanData): string[] {
  const unmapped = Object.keys(input.namespaceMapping ?? {}).filter((name) => !input.namespaces?.includes(name));
  const isActiveCopy = input.neutralise === undefined && points.some(({ from, target }) => from !== target);
  return [
    ...warn(
      isActiveCopy,
      'neutralise',
      'K10 restores CronJobs, load balancers and Ingresses active, so disable them with `transforms` if the original runs',
    ),
    ...warn(unmapped.length > 0, 'namespaceMapping', `\`namespaces\` does not name ${unmapped.join(', ')}`),
    ...warn(
      input.profile !== undefined && points.every(({ profile }) => profile === null),
      'profile',
      'no restore point is an export',
    ),
    ...warn(
      input.volumeSource === 'newest',
      'volumeSource',
      'K10 restores its own copy and never binds a retained PV again',
    ),
  ];
}

function warn(isIgnored: boolean, option: string, reason: string): string[] {
  return isIgnored ? [`\`${option}\` has no effect: ${reason}`] : [];
}
