/** Plans the copies, or says why nothing can be tested. Pure. */
import type { Admitted } from '../../../contracts/recovery/input.ts';
import type { PlanDraft, Verdict } from '../../../contracts/recovery/plan.ts';
import { warnOfFutureAsOf } from '../../../contracts/restore-points/as-of.ts';
import { duration, formatList, formatTime, plural } from '../../../lib/text.ts';
import { refuse } from '../../engine/scenario.ts';
import type { RestoreTestInput } from './contract.ts';
import type { PlannedCopy, TestFacts, TestPlanData } from './model.ts';

/** Each needs memory on a node, and its volumes are billed. */
const maxCopies = 10;

export function listPvcs({ subject }: PlannedCopy): string[] {
  return subject.volumes.map(({ pvc }) => pvc);
}

export function sumSizeGiB(copies: readonly PlannedCopy[]): number {
  return copies.flatMap(({ snapshots }) => snapshots).reduce((sum, { sizeGiB }) => sum + sizeGiB, 0);
}

export function decide({ input }: Admitted<RestoreTestInput>, facts: TestFacts, now: number): Verdict<TestPlanData> {
  const { cluster, namespace, keepSeconds = null } = input;
  const { veleroNamespace, copies, untested } = facts;
  const refusal = findRefusal(input, facts);
  if (refusal !== null) return refusal;
  const work = {
    cluster,
    namespace,
    keepSeconds,
    veleroNamespace,
    copies,
    untested,
    isOfNewest: input.asOf === undefined,
  };
  const warnings = [...(input.asOf === undefined ? [] : warnOfFutureAsOf(input.asOf, now)), ...facts.warnings];
  return { kind: 'proceed', reason: 'a restore test was requested', work, draft: draftPlan(work, warnings, now) };
}

function findRefusal(
  { cluster, namespace, pvc }: RestoreTestInput,
  { missingPermissions, copies, untested, earliestAt }: TestFacts,
): Verdict<never> | null {
  if (missingPermissions.length > 0) {
    const next = `Apply the output of \`rekindle rbac -c ${cluster} --features restore-test\`, then re-run.`;
    return refuse('precondition-unmet', `the worker may not ${missingPermissions.join(', ')}`, next);
  }
  if (copies.length > maxCopies) {
    const message = `${namespace} has ${copies.length} pods with PVCs, and one test takes at most ${maxCopies}`;
    return refuse('precondition-unmet', message, 'Re-run with `pvc` for each pod.');
  }
  if (copies.length > 0) return null;
  if (untested.length === 0) {
    const message = `namespace ${namespace} has no PVC ${pvc ?? 'that needs a backup'}`;
    return refuse('claim-unknown', message, `List its PVCs with \`kubectl -n ${namespace} get pvc\`.`);
  }
  const message = untested
    .slice(0, 5)
    .map((one) => describeUntested(namespace, one))
    .join('; ');
  if (earliestAt === null)
    return refuse('no-snapshot', message, 'Take an EBS snapshot and re-run. Test other kinds of backup with a drill.');
  const asOf = new Date(earliestAt).toISOString();
  const next = `To test the oldest snapshots, re-run with asOf ${asOf}.`;
  return { ...refuse('as-of-too-early', message, next), alternatives: [{ asOf }] };
}

function describeUntested(namespace: string, { pvc, why }: TestFacts['untested'][number]): string {
  return `PVC ${namespace}/${pvc} is not tested: ${why}`;
}

function draftPlan(
  { namespace, copies, untested, keepSeconds }: TestPlanData,
  warnings: readonly string[],
  now: number,
): PlanDraft {
  const [oldest = ''] = copies.map(({ dataFrom }) => dataFrom).sort();
  const volumes = plural(copies.flatMap(listPvcs).length, 'gp3 volume');
  const until =
    keepSeconds === null ? 'while the test runs' : `until the copy is deleted, ${duration(keepSeconds)} after the test`;
  return {
    summary: `Test the restore of PVC ${formatList(copies.flatMap(listPvcs))} of ${namespace}, from ${formatTime(oldest)}`,
    items: copies.map(describeCopy),
    recoveryPoint: {
      seconds: Math.max(0, Math.round((now - Date.parse(oldest)) / 1000)),
      basis: `the tested data is from ${formatTime(oldest)}`,
      ifLostNow: true,
    },
    preconditions: [],
    warnings: [
      `AWS bills ${sumSizeGiB(copies)} GiB in ${volumes} ${until}, and any node that an autoscaler adds`,
      ...(keepSeconds === null ? [] : ['Anyone who may exec into the copy can read its data without a password']),
      ...untested.map((one) => describeUntested(namespace, one)),
      ...warnings,
    ],
  };
}

function describeCopy({ subject: { database, volumes }, snapshots }: PlannedCopy): string {
  const sources = volumes.map(({ pvc }, index) => `${pvc} from ${snapshots[index]?.snapshotId}`).join(', ');
  return `${sources}: ${database === null ? 'read the files' : `start ${database.image}`}`;
}
