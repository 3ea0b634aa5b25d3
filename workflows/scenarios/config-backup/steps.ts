import { plural } from '../../../lib/text.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import type { ConfigPlanData, ConfigStepState } from './model.ts';
import { applyConfig, pruneConfigArchives, saveConfig } from './proxies.ts';

function getPlace(
  { cluster, region, bucket }: ConfigPlanData,
  { recoveryId, workflowId }: ScenarioContext,
): Parameters<typeof pruneConfigArchives>[0] {
  return { cluster, region, bucket, recoveryId, workflowId };
}

export function saveArchive(work: ConfigPlanData, memory: ConfigStepState, context: ScenarioContext): Step {
  const { bucket, restore } = work;
  return {
    id: 'save-configuration',
    label: 'Save the configuration',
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
      const saved = await saveConfig({
        ...getPlace(work, context),
        part: restore === null ? 'backup' : 'before-restore',
      });
      memory.saved = saved;
      const { diff } = saved;
      const description = diff === null ? 'the first archive' : diffLine(diff);
      return `s3://${bucket}/${saved.key}: ${saved.bytes} bytes, digest ${saved.digest.slice(0, 16)}; ${description}`;
    },
  };
}

export function pruneArchives(work: ConfigPlanData, context: ScenarioContext): Step {
  return {
    id: 'prune',
    label: 'Delete expired backups',
    title: 'Delete the oldest archives beyond `keepCount`',
    target: `s3://${work.bucket}`,
    effect: 'delete',
    expectedSeconds: 2,
    skippable: true,
    undo: null,
    run: () => pruneConfigArchives(getPlace(work, context)),
  };
}

export function applyArchive(
  work: ConfigPlanData,
  restore: NonNullable<ConfigPlanData['restore']>,
  context: ScenarioContext,
): Step {
  return {
    id: 'apply-configuration',
    label: 'Overwrite the objects',
    title: 'Overwrite objects from the archive with a forced server-side apply',
    target: `${plural(restore.changes, 'object')} in ${work.cluster}`,
    effect: 'change',
    expectedSeconds: 2 + Math.ceil(restore.changes / 20),
    downtime: { none: 'No workload is stopped', beforeEstimate: 'The restore takes' },
    skippable: false,
    pointOfNoReturn: 'objects are overwritten; to revert, restore the before-restore archive',
    undo: null,
    run: async () => {
      const { archive, kinds, content: approved } = restore;
      const { counts } = await applyConfig({ ...getPlace(work, context), archive, kinds, approved });
      return `${counts.create} created, ${counts.change} changed, ${counts.same} unchanged, ${counts.refused} rejected`;
    },
  };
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
