import { mergeNextActions, mergeUndo } from '../../../contracts/recovery/advice.ts';
import type { Claim, Evidence, Finding } from '../../../contracts/recovery/result.ts';
import { type Check, listNoteChecks, type ScenarioContext } from '../../engine/scenario.ts';
import { runConfiguredChecks } from '../../shared/database-checks/check-recovered.ts';
import { startOf } from './children.ts';
import type { Layer } from './contract.ts';
import type { ChildOutcome, ClusterPlanData, ClusterStepState } from './model.ts';
import { layerNames } from './model.ts';

/** The kind of check for each layer. */
const claims: Readonly<Record<Layer, Claim>> = {
  'control-plane': 'restored',
  nodes: 'ready',
  data: 'bound',
  applications: 'restored',
};

/** One check for each child recovery, based on its result. Its own report has the details. */
export function checks(work: ClusterPlanData, memory: ClusterStepState, context: ScenarioContext): readonly Check[] {
  const { layers, well } = work;
  const planned = new Set(layers.flatMap(({ parts }) => parts ?? []).map(({ part }) => startOf(part).workflowId));
  // The summary of the result is that of the plan, which lacks these.
  const isLate = (workflowId: string, { layer, status }: ChildOutcome): boolean =>
    status === 'recovered' &&
    !planned.has(workflowId) &&
    layers.some((one) => one.layer === layer && one.parts !== null);
  const ended = Object.entries(memory.ended).map(([workflowId, one]) =>
    check(claims[one.layer], workflowId, () => ({
      ...outcomeOf(one),
      notes: [
        ...(isLate(workflowId, one) ? [`Also recovered, by ${workflowId}: ${one.detail}`] : []),
        ...(one.notes ?? []),
      ],
      ...mergeNextActions([one]),
    })),
  );
  const silent = layers
    .filter(({ layer }) => !Object.values(memory.ended).some((one) => one.layer === layer))
    .map(({ layer }) =>
      check(claims[layer], layerNames[layer], () =>
        memory.through.includes(layer)
          ? { outcome: 'proved', detail: 'nothing was lost when the layer was assessed' }
          : { outcome: 'unknown', detail: 'the layer was skipped', next: 'Re-run the recovery.' },
      ),
    );
  const fine = well.map((layer) =>
    check(claims[layer], layerNames[layer], () => ({
      outcome: 'proved',
      detail: 'nothing was lost at planning time',
    })),
  );
  return [...fine, ...ended, ...silent, ...namedData(work, memory, context), ...listUndoChecks(memory)];
}

/** A cancel does not roll back the children that have finished. */
function listUndoChecks({ ended }: ClusterStepState): Check[] {
  return listNoteChecks([], mergeUndo(Object.values(ended))).map((one) => ({ ...one, runsAfterCancel: true }));
}

/** Runs the configured data checks that no child has run. This data was not lost, but its workloads were restarted. */
function namedData(
  { cluster, checkedNamespaces: namespaces }: ClusterPlanData,
  { ended }: ClusterStepState,
  { recoveryId, settings }: ScenarioContext,
): readonly Check[] {
  const { region, artefactBucket: bucket } = settings;
  if (namespaces.length === 0) return [];
  const parts = Object.values(ended).filter(({ status }) => status === 'recovered' || status === 'partial');
  const checked = {
    claims: parts.flatMap(({ claim }) => claim ?? []),
    namespaces: parts.flatMap((one) => one.namespaces ?? []),
  };
  const about = { claim: 'consistent', target: `data of ${cluster}`, source: 'the configured data checks' } as const;
  const data = { cluster, recoveryId, namespaces, checked, baselines: { region, bucket } };
  return [{ ...about, run: async () => ({ ...about, ...(await runConfiguredChecks(data, settings)) }) }];
}

function check(claim: Claim, target: string, judge: () => Finding): Check {
  return { claim, target, run: async () => ({ claim, target, source: 'child recovery', ...judge() }) };
}

function outcomeOf({ status, detail, next }: ChildOutcome): Pick<Evidence, 'outcome' | 'detail' | 'next'> {
  if (status === 'recovered' || status === 'nothing-to-do')
    return { outcome: 'proved', detail: `${status}: ${detail}` };
  return { outcome: 'disproved', detail: `${status}: ${detail}`, ...(next !== undefined && { next }) };
}
