/** Frees the pods and volumes of instances that are already terminated. They need not wait for a launch, and their Nodes may be gone. */
import { deletions } from '../../../contracts/recovery/plan.ts';
import type { Evidence } from '../../../contracts/recovery/result.ts';
import { formatList } from '../../../lib/text.ts';
import type { Check, ScenarioContext, Step } from '../../engine/scenario.ts';
import type { ReplacementPlanData } from './model.ts';
import { clearNodes, fenceNodes, limits, readNodes, unfenceNodes } from './proxies.ts';
import { identityOf } from './wave-steps.ts';

export function createReleaseSteps(work: ReplacementPlanData, context: ScenarioContext): readonly Step[] {
  if (work.terminated === undefined) return [];
  const input = { ...identityOf(work, context), nodes: work.terminated };
  return [
    {
      id: 'release-terminated',
      label: 'Delete stale pods and attachments',
      deletes: deletions.podsOfDeadNodes,
      title: 'Force-delete the pods and VolumeAttachments that remain on terminated instances',
      target: formatList(work.terminated.map(({ node }) => node)),
      effect: 'delete',
      expectedSeconds: 10,
      // A detach may need a CSI controller that can start only on the new nodes.
      ...(work.waves.some(({ kind }) => kind === 'dead') && { concurrent: true }),
      skippable: true,
      undo: {
        kind: 'put-back',
        title: 'Remove the out-of-service taint',
        run: () => unfenceNodes({ cluster: work.cluster, recoveryId: context.recoveryId }),
      },
      run: async () => {
        await fenceNodes(input);
        const patienceSeconds = work.stuckPodSeconds;
        return clearNodes({ ...input, which: 'all', patienceSeconds, limitSeconds: patienceSeconds + limits.empty });
      },
    },
  ];
}

export function createReleaseChecks({ cluster, terminated }: ReplacementPlanData): readonly Check[] {
  if (terminated === undefined) return [];
  const about = { claim: 'ready', target: 'terminated instances', source: 'GET nodes, volumeattachments' } as const;
  const run = async (): Promise<Evidence> => {
    const { deleted = [] } = await readNodes({ cluster, named: [] });
    const left = deleted.filter(({ instanceId }) => terminated.some((one) => one.instanceId === instanceId));
    return left.length === 0
      ? { ...about, outcome: 'proved', detail: 'no VolumeAttachment remains on their deleted Nodes' }
      : {
          ...about,
          outcome: 'disproved',
          detail: `VolumeAttachments remain on ${formatList(left.map(({ node }) => node))}`,
        };
  };
  return [{ ...about, run }];
}
