import { describeObject, formatList } from '../../../../lib/text.ts';
import type { Check } from '../../../engine/scenario.ts';
import { listNoteChecks } from '../../../engine/scenario.ts';
import { readVeleroSettings } from '../../../shared/velero/proxies.ts';
import { adviseRestoring, describePending } from '../held-back.ts';
import type { CrossStepState, MovePlanData } from '../model.ts';
import { listHeldBack, surveyWriters } from '../proxies.ts';
import { reverseMove } from './plan.ts';

export function listMoveChecks(work: MovePlanData, { move: state = {} }: CrossStepState): readonly Check[] {
  const { cluster, fromCluster, namespaces, source } = work;
  const stopped = {
    claim: 'restored',
    target: `workloads of ${fromCluster}`,
    source: 'GET deployments, statefulsets',
  } as const;
  const data = { claim: 'consistent', target: `restored data of ${cluster}`, source: 'exec in the pods' } as const;
  const heldBack = {
    claim: 'restored',
    target: `custom resources in ${cluster}`,
    source: 'LIST of each kind',
  } as const;
  const paused = formatList(source.reconcilers.map(describeObject));
  return [
    {
      ...stopped,
      run: async () => {
        const running = (await surveyWriters({ cluster: fromCluster, namespaces })).workloads.filter(
          ({ isRunning }) => isRunning,
        );
        if (running.length === 0) return { ...stopped, outcome: 'proved', detail: 'all are stopped' };
        const next = `Scale them to 0, and pause whatever started them. ${cluster} lacks what they have written.`;
        return {
          ...stopped,
          outcome: 'disproved',
          detail: `running again: ${formatList(running.map(describeObject))}`,
          next,
        };
      },
    },
    { ...data, run: async () => ({ ...data, ...state.data }) },
    {
      ...heldBack,
      run: async () => {
        const { veleroNamespace } = await readVeleroSettings({ cluster });
        const pending = await listHeldBack({ cluster, veleroNamespace, fromCluster, namespaces });
        if (pending.length === 0) return heldBack;
        const next = pending.map((one) => adviseRestoring(cluster, one)).join('\n');
        return { ...heldBack, outcome: 'disproved', detail: pending.map(describePending).join('; '), next };
      },
    },
    ...listNoteChecks(
      [
        `Switch DNS to ${cluster}, and back it up now: its earlier backups lack the moved data. ${fromCluster} keeps its stopped workloads and its volumes`,
        ...(paused === '' ? [] : [`These stay paused in ${fromCluster} until you move back: ${paused}`]),
        ...(work.restoreInput.modifiers
          ? ['An undo keeps the changes of `modifiers`: add rules that reverse them']
          : []),
        ...(state.notes ?? []),
      ],
      { undo: [reverseMove(work)] },
    ),
  ];
}
