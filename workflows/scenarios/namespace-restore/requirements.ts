/** What the restored objects need from outside their namespaces: the step that restores cluster-scoped objects, and what stays missing. */

import { formatList } from '../../../lib/text.ts';
import { stopWhenCancelled } from '../../engine/execute.ts';
import type { Check, ScenarioContext, Step } from '../../engine/scenario.ts';
import { listNoteChecks } from '../../engine/scenario.ts';
import { applyObjects, takeBackCreated } from '../../shared/velero/proxies.ts';
import { buildListInput, directInput } from './direct-steps.ts';
import type { RestorePlanData, RestoreStepState } from './model.ts';
import { locateList } from './model.ts';
import { directName } from './restore-object.ts';

export function listRequirementWarnings({ dependencies, requirements = [] }: RestorePlanData): string[] {
  const needed =
    dependencies && `Missing cluster-scoped objects are restored too: ${formatList(dependencies.names, 20)}`;
  return [...(needed === undefined ? [] : [needed]), ...requirements.map(({ detail, next }) => `${detail}. ${next}`)];
}

/** Always with the direct engine, because a Velero Restore selects whole kinds. */
export function listDependencySteps(work: RestorePlanData, memory: RestoreStepState, context: ScenarioContext): Step[] {
  const { dependencies, cluster } = work;
  if (dependencies === undefined) return [];
  const own = { ...work, list: dependencies.list };
  const restoreName = directName(context.recoveryId);
  const undo = async () => {
    // Objects that stay may need them.
    if (memory.restores.length > 0 || memory.applied?.left) return { left: formatList(dependencies.names) };
    const applied = memory.dependencies?.list ? [memory.dependencies.list] : [];
    const way = work.direct?.onCancel ?? 'take-back';
    const { removed, left, samples } = await takeBackCreated({
      ...buildListInput(own, context),
      restoreName,
      way,
      applied,
    });
    return left === 0 ? `${removed} deleted` : { left: samples.join(', ') };
  };
  const run = async (): Promise<string> => {
    const count = dependencies.list.objects;
    const options = { restoreName, modifiers: work.modifiers, existing: 'keep', keepNodePorts: false } as const;
    for (;;) {
      const part = await applyObjects({ ...directInput(own, { priorities: [] }, context), ...options, from: 0, count });
      memory.dependencies = { list: part.list, failed: part.failed + count - part.done };
      stopWhenCancelled();
      // A worker that shuts down returns an unfinished batch.
      if (part.done === count) return `${part.created} created${part.failed === 0 ? '' : `, ${part.failed} rejected`}`;
    }
  };
  return [
    {
      id: 'restore-dependencies',
      title: 'Create the missing cluster-scoped objects that the selection refers to',
      target: `${formatList(dependencies.names, 3)} in ${cluster}`,
      ...{ effect: 'create', expectedSeconds: 2, skippable: true, run },
      undo: { kind: 'revert', title: 'Delete these cluster-scoped objects, unless restored objects remain', run: undo },
    },
  ];
}

export function listRequirementChecks(
  { cluster, dependencies, requirements = [] }: RestorePlanData,
  memory: RestoreStepState,
): Check[] {
  const { failed = 0, list = null } = memory.dependencies ?? {};
  const rejected = {
    detail: `the API server rejected ${failed} of these objects: ${formatList(dependencies?.names ?? [])}`,
    next: `Create them manually, or fix the cause and re-run the restore.${list === null ? '' : ` The reasons are in ${locateList(list)}.`}`,
  };
  const about = {
    claim: 'ready',
    target: `dependencies in ${cluster}`,
    source: 'the backup; the inventory; ECR, IAM and EKS',
  } as const;
  const unmet = [...(failed > 0 ? [rejected] : []), ...requirements.filter(({ isUnmet }) => isUnmet)];
  return [
    ...unmet.map(
      ({ detail, next }): Check => ({ ...about, run: async () => ({ ...about, outcome: 'disproved', detail, next }) }),
    ),
    ...listNoteChecks(requirements.flatMap(({ isUnmet, detail, next }) => (isUnmet ? [] : `${detail}. ${next}`))),
  ];
}
