/** What a restore over existing objects needs in addition to updating them: deletions, field managers and Helm's history. */

import { formatList, plural } from '../../../lib/text.ts';
import type { Check, ScenarioContext, Step } from '../../engine/scenario.ts';
import {
  putBackReplaced,
  recordHelmRollback,
  removeReplaced,
  restoreFieldManagers,
} from '../../shared/velero/proxies.ts';
import { saveObjects } from '../../shared/velero/save-objects.ts';
import { buildListInput, directInput } from './direct-steps.ts';
import { listWithRest } from './held-back.ts';
import { locateList, type RestorePlanData, type RestoreStepState } from './model.ts';

/** A reason for an approval. Pure. */
export function describePruned({ pruned }: RestorePlanData): string[] {
  if (pruned === undefined) return [];
  return [
    `\`prune\` deletes these objects, which were created after the backup: ${listWithRest(pruned.names, pruned.list.objects)}`,
  ];
}

export function listRollbackWarnings({ helmRollbacks = [] }: RestorePlanData): string[] {
  return helmRollbacks.map(
    ({ namespace, name, revision, lastRevision }) =>
      `Helm release ${namespace}/${name} gets revision ${lastRevision + 1}, a rollback to revision ${revision}. No Helm hook runs`,
  );
}

const deletions = {
  replaced: {
    field: 'saved',
    save: 'Save the current definitions of the objects to recreate',
    remove: 'Delete the objects whose immutable fields differ, to recreate them',
  },
  pruned: {
    field: 'savedPruned',
    save: 'Save the definitions of the objects created after the backup',
    remove: 'Delete the objects created after the backup',
  },
} as const;

export function listDeletionSteps(work: RestorePlanData, memory: RestoreStepState, context: ScenarioContext): Step[] {
  const { pruned, recreated } = work;
  return [
    ...(pruned
      ? createDeletionSteps('pruned', pruned.list.objects, { ...work, list: pruned.list }, memory, context)
      : []),
    ...(recreated > 0 ? createDeletionSteps('replaced', recreated, work, memory, context) : []),
  ];
}

function createDeletionSteps(
  purpose: keyof typeof deletions,
  count: number,
  work: RestorePlanData,
  memory: RestoreStepState,
  context: ScenarioContext,
): readonly Step[] {
  const { field, save, remove } = deletions[purpose];
  const target = `${plural(count, 'object')} in ${work.cluster}`;
  return [
    {
      id: `save-${purpose}`,
      title: save,
      target,
      effect: 'create',
      expectedSeconds: 2,
      skippable: false,
      undo: null,
      run: async () => {
        const saved = await saveObjects(buildListInput(work, context), context);
        memory[field] = saved;
        return `${plural(saved.objects, 'object')} saved, encrypted, in ${locateList(saved)}`;
      },
    },
    {
      id: `remove-${purpose}`,
      title: remove,
      target,
      effect: 'delete',
      undoRecreates: true,
      expectedSeconds: 5,
      skippable: false,
      undo: {
        kind: 'revert',
        title: 'Recreate the deleted objects from their saved definitions',
        run: async () => {
          const saved = memory[field] ?? null;
          const { detail, left } = await putBackReplaced({ ...buildListInput(work, context), saved });
          if (left.length === 0) return detail;
          const where = saved === null ? '' : `; their definitions: ${locateList(saved)}`;
          return { left: `${detail}; not recreated: ${left.slice(0, 10).join(', ')}${where}` };
        },
      },
      run: async () => {
        const saved = memory[field];
        if (!saved) return 'no definitions were saved, so nothing was deleted';
        return removeReplaced({ ...buildListInput(work, context), saved });
      },
    },
  ];
}

export function createSaveUpdatedStep(work: RestorePlanData, memory: RestoreStepState, context: ScenarioContext): Step {
  return {
    id: 'save-updated',
    label: 'Save the current objects',
    title: 'Save the current definitions of the objects to overwrite',
    target: `the changed objects in ${work.cluster}`,
    effect: 'create',
    expectedSeconds: 1,
    skippable: false,
    undo: null,
    run: async () => {
      memory.savedUpdated = await saveObjects({ ...buildListInput(work, context), action: 'update' }, context);
      return `${plural(memory.savedUpdated.objects, 'object')} saved, encrypted, in ${locateList(memory.savedUpdated)}`;
    },
  };
}

/** It is not undone, because a cancel does not revert the updated objects either. */
export function listHelmSteps(work: RestorePlanData, memory: RestoreStepState, context: ScenarioContext): Step[] {
  const { helmRollbacks: releases } = work;
  if (releases === undefined) return [];
  const run = async (): Promise<string> => {
    memory.helmRollbacks ??= 0;
    for (const release of releases.slice(memory.helmRollbacks)) {
      context.report(await recordHelmRollback({ ...directInput(work, { priorities: [] }, context), release }));
      memory.helmRollbacks += 1;
    }
    return `${plural(releases.length, 'revision')} added`;
  };
  return [
    {
      id: 'record-helm-rollback',
      title: "Record the rollback in Helm's history",
      target: `Helm release ${formatList(releases.map(({ namespace, name }) => `${namespace}/${name}`))}`,
      effect: 'change',
      expectedSeconds: releases.length,
      skippable: true,
      undo: null,
      run,
    },
  ];
}

/** A failed check for each release whose step was skipped. */
export function listHelmChecks({ helmRollbacks = [] }: RestorePlanData, memory: RestoreStepState): Check[] {
  return helmRollbacks.slice(memory.helmRollbacks ?? 0).map(({ namespace, name, revision }) => {
    const about = { claim: 'restored', target: `Helm release ${namespace}/${name}`, source: 'the steps' } as const;
    const next = `Run \`helm rollback ${name} ${revision} -n ${namespace}\`.`;
    return {
      ...about,
      run: async () => ({ ...about, outcome: 'disproved', detail: 'its history lacks the rollback', next }),
    };
  });
}

/** It follows the restarts, which read the time of each revert from the managers. */
export function listManagerSteps(work: RestorePlanData, context: ScenarioContext): Step[] {
  if (!work.restoresManagers) return [];
  const run = async (): Promise<string> => {
    let restored = 0;
    for (const list of [work, work.dependencies, work.dependents].flatMap((one) => one?.list ?? []))
      restored += await restoreFieldManagers(directInput({ ...work, list }, { priorities: [] }, context));
    return `restored for ${plural(restored, 'object')}`;
  };
  return [
    {
      id: 'restore-field-managers',
      label: 'Restore the field managers',
      title: 'Restore the field managers, for the next server-side apply',
      target: `the updated objects in ${work.cluster}`,
      effect: 'change',
      expectedSeconds: 2,
      skippable: true,
      undo: null,
      run,
    },
  ];
}
