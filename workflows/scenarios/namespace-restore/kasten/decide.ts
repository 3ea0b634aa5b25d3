import type { ChosenPoint, KastenPlan, KastenSurvey } from '../../../../activities/kasten/contract.ts';
import { isNarrowed } from '../../../../contracts/recovery/earlier-releases.ts';
import type { Admitted } from '../../../../contracts/recovery/input.ts';
import type { PlanDraft, Verdict } from '../../../../contracts/recovery/plan.ts';
import {
  refuseAsOf,
  selectAsOf,
  type TimedPoint,
  warnOfFutureAsOf,
} from '../../../../contracts/restore-points/as-of.ts';
import { formatTime, plural } from '../../../../lib/text.ts';
import { refuse } from '../../../engine/scenario.ts';
import { describeChosen, offerNextBackup } from '../../../shared/velero/as-of.ts';
import { describeSubject } from '../as-of.ts';
import { describeMismatch, listMismatchProblems, refuseMismatch } from '../claim-data/plan.ts';
import type { NamespaceRestoreInput } from '../contract.ts';
import { describeObjectActions, extendDraft } from '../draft.ts';
import { listIgnoredByKasten } from '../ignored-options.ts';
import type { KastenPlanData } from '../model.ts';
import { refuseIfTerminating } from '../refusals.ts';

/** Plans a K10 restore of the missing objects. Pure. */
export function decideKasten(
  { input, settings }: Admitted<NamespaceRestoreInput>,
  survey: KastenSurvey,
  now: number,
  veleroPoints: readonly TimedPoint[] = [],
): Verdict<KastenPlanData> {
  const { asOf } = input;
  const around = [...listKastenNeighbours(survey), ...veleroPoints];
  if (survey.kind === 'refused') {
    const selection = asOf === undefined || survey.code !== 'no-backup' ? null : selectAsOf(around, asOf);
    if (asOf === undefined || !selection?.next || selection.chosen || survey.passedOver.length > 0)
      return refuse(survey.code, survey.message);
    return refuseAsOf(selection, asOf, describeSubject(input));
  }
  if (survey.existingClaims?.length) {
    return refuse(
      'option-not-supported',
      `\`asOf\` selects ${describePoints(survey.points)}, but K10 cannot replace the data of existing PVC ${survey.existingClaims.slice(0, 5).join(', ')}`,
      'Use volume-rebind with `asOf` for each PVC, or restore a copy with `namespaceMapping`.',
    );
  }
  const { counts, samples, list, expected, namespaces } = survey;
  const refusal = refuseIfTerminating(namespaces);
  if (refusal !== null) return refusal;
  const source = describePoints(survey.points);
  if (counts.create === 0 && counts.unserved > 0) {
    return refuse(
      'nothing-restorable',
      `the cluster does not serve the kind of ${plural(counts.unserved, 'object')} in ${source}: ${samples.unserved.join(', ')}`,
    );
  }
  const { mismatched = [] } = survey;
  const mismatchedClaims = listMismatchProblems(
    { slug: 'namespace-restore', input },
    { mismatched, mismatchedCount: mismatched.length },
    (namespace) => survey.points.find(({ target }) => target === namespace)?.name ?? input.backup ?? 'latest',
  );
  if (counts.create === 0 && mismatchedClaims.length > 0) return refuseMismatch(mismatchedClaims);
  if (counts.create === 0) {
    const message = `no object in ${source} is missing (${counts.keep} found); contents were not compared`;
    return { kind: 'nothing-to-do', code: 'nothing-to-restore', message };
  }
  const points = survey.points.filter((point) =>
    namespaces.some(({ from, changes }) => from === point.from && changes > 0),
  );
  const work: KastenPlanData = {
    ...{ cluster: input.cluster, region: settings.region, artefactBucket: settings.artefactBucket },
    ...{ points, list, expected, unserved: counts.unserved },
    ...(isNarrowed(input) && { narrowed: true }),
    ...(mismatchedClaims.length > 0 && { mismatchedClaims }),
    transforms: input.transforms ?? [],
    targets: points.map(({ target }) => target),
    namespaceMapping: input.namespaceMapping ?? {},
    ...{ emptyClaims: [], claimsWithData: expected.claims, dataFrom: getOldestTime(points) },
  };
  return {
    kind: 'proceed',
    reason: `${plural(counts.create, 'object')} in ${source} missing from the cluster`,
    work,
    draft: extendDraft(
      draftPlan(work, survey, now),
      input.volumeSource === 'backup' || asOf !== undefined
        ? []
        : (survey.retained ?? []).slice(0, 5).map(describeRetained),
      [
        ...(asOf === undefined
          ? []
          : [
              describeChosen({ label: describePoints(points), dataAt: work.dataFrom }, around, asOf),
              ...offerNextBackup({ label: describePoints(points), dataAt: work.dataFrom }, around, asOf),
              'K10 records when its backup started, and takes its snapshots shortly afterwards: choose an `asOf` that leaves time for that',
              ...warnOfFutureAsOf(asOf, now),
            ]),
        ...mismatchedClaims.map(describeMismatch),
        ...listIgnoredByKasten(input, work),
      ],
    ),
  };
}

export function listKastenNeighbours({ neighbours = [] }: KastenSurvey): TimedPoint[] {
  return neighbours.map((point) => ({ label: describePoints([point]), dataAt: point.takenAt }));
}

function describeRetained({ claim, volumeName }: { readonly claim: string; readonly volumeName: string }): string {
  return `retained PV ${volumeName} has newer data of PVC ${claim}, and K10 does not use it. To keep that data, use \`tool: velero\`, or bind the PV with volume-rebind first`;
}

/** The time of the oldest restore point, which determines the data loss. */
export function getOldestTime(points: readonly ChosenPoint[]): string {
  return new Date(Math.min(...points.map(({ takenAt }) => Date.parse(takenAt)))).toISOString();
}

export function describePoints(points: readonly Pick<ChosenPoint, 'name'>[]): string {
  return `K10 restore point ${points.map(({ name }) => name).join(', ')}`;
}

function draftPlan(
  { cluster, points, dataFrom, transforms }: KastenPlanData,
  survey: KastenPlan,
  now: number,
): PlanDraft {
  return {
    summary: `Restore ${describePoints(points)} into ${cluster}: create ${plural(survey.counts.create, 'object')}`,
    recoveryPoint: {
      seconds: Math.max(0, Math.round((now - Date.parse(dataFrom)) / 1000)),
      basis: `${describePoints(points)} was taken at ${formatTime(dataFrom)} and contains no later changes`,
    },
    preconditions: [],
    warnings: [
      ...describeObjectActions(survey, { keep: 'already present, kept and not compared' }),
      ...points.map(({ name, profile }) =>
        profile === null
          ? `${name} is a snapshot in the cluster's own storage: the restore fails if that was lost too`
          : `${name} is an export, read through profile ${profile.namespace}/${profile.name}`,
      ),
      ...survey.namespaces
        .filter(({ state }) => state === 'absent')
        .map(
          ({ name }) =>
            `Namespace ${name} is created without labels: create it first if pod security or network policies depend on them`,
        ),
      ...transforms.map(
        ({ name, json }) => `Transform ${name}: ${json.map(({ op, path }) => `${op} ${path}`).join(', ')}`,
      ),
      'A cancel asks K10 to stop. The objects that it has created are left in place.',
    ],
  };
}
