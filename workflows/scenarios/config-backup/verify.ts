import type { Evidence } from '../../../contracts/recovery/result.ts';
import { plural } from '../../../lib/text.ts';
import { type Check, listNoteChecks, type ScenarioContext } from '../../engine/scenario.ts';
import type { ConfigPlanData, ConfigStepState } from './model.ts';
import { getRejectedObject } from './model.ts';
import { checkConfigArchive, planConfigRestore } from './proxies.ts';

/**
 * Checks that the new archive is stored and decrypts, and after a restore that a server-side dry run finds no
 * difference.
 */
export function checks(work: ConfigPlanData, memory: ConfigStepState, context: ScenarioContext): readonly Check[] {
  const { restore } = work;
  return [
    checkArchive(work, memory, context),
    ...(restore === null
      ? []
      : [checkApplied(work, restore, context), ...reportRejected(restore), ...offerUndo(work, restore, memory)]),
  ];
}

function placeOf({ cluster, region, bucket }: ConfigPlanData, { recoveryId, workflowId }: ScenarioContext) {
  return { cluster, region, bucket, recoveryId, workflowId };
}

function checkArchive(work: ConfigPlanData, { saved }: ConfigStepState, context: ScenarioContext): Check {
  const about = {
    claim: 'consistent',
    target: `s3://${work.bucket}/${saved?.key ?? ''}`,
    source: 'S3 GetObject, age',
  } as const;
  return {
    ...about,
    run: async (): Promise<Evidence> => {
      const {
        stored: same,
        content,
        detail,
      } = await checkConfigArchive({ ...placeOf(work, context), archive: saved?.key ?? '' });
      return { ...about, outcome: same && content !== false ? 'proved' : 'disproved', detail };
    },
  };
}

type Restore = NonNullable<ConfigPlanData['restore']>;

function checkApplied(work: ConfigPlanData, { archive, kinds, content }: Restore, context: ScenarioContext): Check {
  const about = {
    claim: 'restored',
    target: `configuration of ${work.cluster}`,
    source: 'PATCH ?dryRun=All of every object',
  } as const;
  return {
    ...about,
    run: async (): Promise<Evidence> => {
      const { counts, samples } = await planConfigRestore({
        ...placeOf(work, context),
        archive,
        kinds,
        approved: content,
      });
      const open = counts.create + counts.change;
      const detail = `${plural(counts.same, 'object matches', 'objects match')} ${archive}${open === 0 ? '' : `; still different: ${samples.slice(0, 5).join(', ')}`}`;
      return { ...about, outcome: open === 0 ? 'proved' : 'disproved', detail };
    },
  };
}

/** It reverts the overwritten objects. Like every restore, it deletes nothing. */
function offerUndo({ cluster }: ConfigPlanData, { kinds }: Restore, { saved }: ConfigStepState): Check[] {
  if (!saved) return [];
  const input = { cluster, restore: { archive: saved.key, ...(kinds && { kinds }) }, approval: 'required' };
  return listNoteChecks([], { undo: [{ scenario: 'config-backup', input }] });
}

function reportRejected({ refused: lines }: Restore): Check[] {
  return lines.map((line) => ({
    claim: 'restored',
    target: getRejectedObject(line),
    run: async () => ({
      claim: 'restored',
      target: getRejectedObject(line),
      outcome: 'disproved',
      detail: line,
      source: 'PATCH ?dryRun=All',
      next: 'If a field is immutable, delete the object manually. If its namespace is missing, create it. Then re-run.',
    }),
  }));
}
