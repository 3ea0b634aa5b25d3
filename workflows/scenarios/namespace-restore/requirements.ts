/** The parts of an application outside its namespaces: the steps that restore them, and what stays missing. */

import type { NamedList, Requirement } from '../../../activities/restore/core/contract.ts';
import { formatList } from '../../../lib/text.ts';
import { stopWhenCancelled } from '../../engine/execute.ts';
import { failure, failureFacts } from '../../engine/failure.ts';
import type { Check, ScenarioContext, Step } from '../../engine/scenario.ts';
import { listNoteChecks } from '../../engine/scenario.ts';
import { applyObjects, limits, takeBackCreated, waitForBackends } from '../../shared/velero/proxies.ts';
import { buildListInput, directInput } from './direct-steps.ts';
import { listWithRest } from './held-back.ts';
import type { RestorePlanData, RestoreStepState } from './model.ts';
import { locateList } from './model.ts';
import { dependentsName, directName } from './restore-object.ts';

const phases = {
  dependencies: {
    label: 'Restore the dependencies',
    title: 'Restore the permissions, classes and other objects outside the namespaces',
    undo: 'Delete the created ones, unless restored objects remain',
    getRestoreName: directName,
  },
  dependents: {
    label: 'Restore the dependent objects',
    title: 'Restore the webhooks, APIServices and custom resources outside the namespaces',
    undo: 'Delete the created ones',
    getRestoreName: dependentsName,
  },
} as const;
type Phase = keyof typeof phases;

export function listRequirementWarnings({ dependencies, dependents, requirements = [] }: RestorePlanData): string[] {
  const list = ({ names, list: { objects } }: NamedList): string => listWithRest(names, objects);
  return [
    ...(dependencies
      ? [`Restored outside the selected namespaces, with any permissions that they grant: ${list(dependencies)}`]
      : []),
    ...(dependents
      ? [
          `Restored outside the selected namespaces, after the workloads: ${list(dependents)}. A webhook can affect the whole cluster, and does not see pods that were created before it`,
        ]
      : []),
    ...requirements.map(({ detail, next }) => `${detail}. ${next}`),
  ];
}

/** Always with the direct engine, because a Velero Restore selects whole kinds. */
export function listOutsideSteps(
  phase: Phase,
  work: RestorePlanData,
  memory: RestoreStepState,
  context: ScenarioContext,
): Step[] {
  const parts = work[phase];
  if (parts === undefined) return [];
  const own = { ...work, list: parts.list };
  const restoreName = phases[phase].getRestoreName(context.recoveryId);
  const undo = async (): Promise<string | { left: string }> => {
    // Objects that stay may need their dependencies.
    if (phase === 'dependencies' && (memory.restores.length > 0 || memory.applied?.left))
      return { left: formatList(parts.names) };
    const applied = [memory[phase]?.list ?? []].flat();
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
    const count = parts.list.objects;
    const options = { restoreName, modifiers: work.modifiers, existing: 'keep', keepNodePorts: false } as const;
    for (;;) {
      const part = await applyObjects({ ...directInput(own, { priorities: [] }, context), ...options, from: 0, count });
      memory[phase] = { list: part.list, failed: part.failed + count - part.done };
      stopWhenCancelled();
      // A worker that shuts down returns an unfinished batch.
      if (part.done === count)
        return `${part.created + part.changed} restored${part.failed === 0 ? '' : `, ${part.failed} rejected`}`;
    }
  };
  return [
    {
      id: `restore-${phase}`,
      label: phases[phase].label,
      title: phases[phase].title,
      target: `${formatList(parts.names, 3)} in ${work.cluster}`,
      effect: 'create',
      expectedSeconds: 2,
      skippable: true,
      undo: { kind: 'revert', title: phases[phase].undo, run: undo },
      run,
    },
  ];
}

/** A webhook without a backend would reject requests in the whole cluster, including those that create its own pods. */
export function listBackendSteps({ cluster, dependents }: RestorePlanData): Step[] {
  const services = dependents?.backends ?? [];
  if (services.length === 0) return [];
  const run = (): Promise<string> =>
    waitForBackends({ cluster, services, limitSeconds: limits.webhookHold }).catch((error: unknown) => {
      const { code, message } = failureFacts(error);
      if (code !== 'not-yet') throw error;
      throw failure(
        code,
        message,
        'Repair its pods, then decide `retry`. If they need their webhook configuration to start, decide `skip` to create it now.',
      );
    });
  return [
    {
      id: 'wait-for-backends',
      title: 'Wait for the backends of the webhooks and APIServices',
      target: `Service ${formatList(services.map(({ namespace, name }) => `${namespace}/${name}`))}`,
      effect: 'read',
      expectedSeconds: 30,
      skippable: true,
      undo: null,
      run,
    },
  ];
}

function describeUnrestored(
  parts: NamedList | undefined,
  applied: RestoreStepState[Phase],
): Omit<Requirement, 'isUnmet'>[] {
  if (parts === undefined || applied?.failed === 0) return [];
  const cause = applied === undefined ? 'an operator skipped' : `the API server rejected ${applied.failed} of`;
  const reasons = applied?.list ? ` The reasons are in ${locateList(applied.list)}.` : '';
  return [
    {
      detail: `${cause} these objects: ${formatList(parts.names)}`,
      next: `Create them manually, or fix the cause and re-run the restore.${reasons}`,
    },
  ];
}

export function listRequirementChecks(
  { cluster, dependencies, dependents, requirements = [] }: RestorePlanData,
  memory: RestoreStepState,
): Check[] {
  const about = {
    claim: 'ready',
    target: `dependencies in ${cluster}`,
    source: 'the backup; the inventory; ECR, IAM and EKS',
  } as const;
  const unmet = [
    ...describeUnrestored(dependencies, memory.dependencies),
    ...describeUnrestored(dependents, memory.dependents),
    ...requirements.filter(({ isUnmet }) => isUnmet),
  ];
  return [
    ...unmet.map(
      ({ detail, next }): Check => ({ ...about, run: async () => ({ ...about, outcome: 'disproved', detail, next }) }),
    ),
    ...listNoteChecks(requirements.flatMap(({ isUnmet, detail, next }) => (isUnmet ? [] : `${detail}. ${next}`))),
  ];
}
