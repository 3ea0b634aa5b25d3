import { plural } from '../../../lib/text.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import type { ConfigPlanData, ConfigStepState } from './model.ts';
import { applyConfig, pruneConfigArchives, saveConfig } from './proxies.ts';

/** Always saves the current configuration first. For a restore, that archive is the way to revert. */
export function steps(
  work: ConfigPlanData,
  memory: ConfigStepState,
  { recoveryId, workflowId }: ScenarioContext,
): readonly Step[] {
  const { cluster, region, bucket, restore } = work;
  const place = { cluster, region, bucket, recoveryId, workflowId };
  const save: Step = {
    id: 'save-configuration',
    title:
      restore === null
        ? 'Save the configuration to an encrypted archive'
        : 'Save the current configuration to an encrypted archive',
    target: `s3://${bucket}`,
    effect: 'create',
    expectedSeconds: 5,
    skippable: false,
    undo: null,
    run: async () => {
      const saved = await saveConfig({ ...place, part: restore === null ? 'backup' : 'before-restore' });
      memory.saved = saved;
      const { diff } = saved;
      const description = diff === null ? 'the first archive' : diffLine(diff);
      return `s3://${bucket}/${saved.key}: ${saved.bytes} bytes, digest ${saved.digest.slice(0, 16)}; ${description}`;
    },
  };
  const last: Step =
    restore === null
      ? {
          id: 'prune',
          title: 'Delete the oldest archives beyond `keepCount`',
          target: `s3://${bucket}`,
          effect: 'delete',
          expectedSeconds: 2,
          skippable: true,
          undo: null,
          run: () => pruneConfigArchives(place),
        }
      : {
          id: 'apply-configuration',
          title: 'Overwrite objects from the archive with a forced server-side apply',
          target: `${plural(restore.changes, 'object')} in ${cluster}`,
          effect: 'change',
          expectedSeconds: 2 + Math.ceil(restore.changes / 20),
          skippable: false,
          pointOfNoReturn: 'objects are overwritten; to revert, restore the before-restore archive',
          undo: null,
          run: async () => {
            const { archive, kinds, content: approved } = restore;
            const { counts } = await applyConfig({ ...place, archive, kinds, approved });
            return `${counts.create} created, ${counts.change} changed, ${counts.same} unchanged, ${counts.refused} rejected`;
          },
        };
  return [save, last];
}

function diffLine({
  added,
  removed,
  changed,
  samples,
}: NonNullable<NonNullable<ConfigStepState['saved']>['diff']>): string {
  if (added + removed + changed === 0) return 'unchanged since the last archive';
  return `since the last archive ${changed} changed, ${added} added, ${removed} removed: ${samples.join(', ')}`;
}
