/** One RunAction for each policy. Verification uses the restore points that each cluster lists afterwards. */

import type { ActionState, KastenPoint } from '../../../../activities/kasten/contract.ts';
import type { Judgement } from '../../../../contracts/recovery/result.ts';
import type { Check, ScenarioContext, Step } from '../../../engine/scenario.ts';
import { isUsablePoint } from '../../../shared/restore-points/kasten-points.ts';
import { listKastenPoints } from '../../../shared/restore-points/proxies.ts';
import type { BackupStepState, KastenPlanData, KastenRun } from '../model.ts';
import { limits, startKastenRun, watchKastenRun } from '../proxies.ts';
import { check } from '../safeguards.ts';

export function kastenSteps(
  { runs, ttlHours }: KastenPlanData,
  memory: BackupStepState,
  { recoveryId, workflowId }: ScenarioContext,
): readonly Step[] {
  return runs.map(({ cluster, policy: fullName, digest, actions }, index) => ({
    id: index === 0 ? 'kasten-backup' : 'kasten-import',
    title: `Run the K10 policy (${actions.join(', ')})`,
    target: `policy ${fullName} in ${cluster}`,
    ...{ effect: 'create', expectedSeconds: 120, skippable: index > 0, undo: null },
    run: async () => {
      const [namespace = '', policy = ''] = fullName.split('/');
      const action = { cluster, namespace, name: `rekindle-${recoveryId}-${index + 1}` };
      const startedAt = await startKastenRun({ ...action, policy, digest, ttlHours, recoveryId, workflowId });
      memory.startedAt ??= startedAt;
      const ended = await watchKastenRun({ ...action, limitSeconds: limits.backup });
      memory.runs = { ...memory.runs, [index]: ended };
      return `RunAction ${action.name} is ${ended.state}`;
    },
  }));
}

export function kastenChecks({ runs, namespaces }: KastenPlanData, memory: BackupStepState): readonly Check[] {
  return runs.map((run, index) =>
    check(`${run.actions.join(' and ')} by K10 in ${run.cluster}`, 'RunAction; LIST restorepointcontents', async () => {
      const { points } = await listKastenPoints({ cluster: run.cluster });
      const recent = points.filter(({ takenAt }) => secondOf(takenAt) >= secondOf(memory.startedAt));
      return checkKastenRun(run, memory.runs?.[index], namespaces, recent);
    }),
  );
}

const secondOf = (time: string | null | undefined) => Math.floor(Date.parse(time ?? '') / 1000);

/**
 * `recent` are the restore points created since the run began. `Complete` is not enough, because the policy may select
 * other namespaces.
 */
export function checkKastenRun(
  { policy, actions }: KastenRun,
  action: ActionState | undefined,
  namespaces: readonly string[],
  recent: readonly KastenPoint[],
): Judgement {
  const next = "Check the run in the K10 dashboard, and compare the policy's selector with the inventory.";
  if (!action?.ended) return { outcome: 'unknown', detail: 'the RunAction was not observed to finish', next };
  const isOfRun = (point: KastenPoint) =>
    actions.includes('import')
      ? point.imported
      : point.policy === policy && !point.imported && (point.exported || !actions.includes('export'));
  const made = recent.filter((point) => isUsablePoint(point) && isOfRun(point) && namespaces.includes(point.namespace));
  const lacking = namespaces.filter((name) => !made.some(({ namespace }) => namespace === name));
  const faults = [
    ...(action.state === 'Complete' ? [] : [`the RunAction is ${action.state}`]),
    ...action.problems,
    ...(lacking.length === 0 ? [] : [`no usable new restore point of ${lacking.slice(0, 20).join(', ')}`]),
  ];
  if (faults.length > 0) return { outcome: 'disproved', detail: faults.join('; '), next };
  if (made.length === 0) return { outcome: 'unknown', detail: 'no namespace is configured for this policy', next };
  return {
    outcome: 'proved',
    detail: `restore points ${made
      .slice(0, 20)
      .map(({ content }) => content)
      .join(', ')}; their content was not read`,
  };
}
