/** Each rebind places its pods as if it were alone. This corrects their plans, so that the pods count each other. */

import { formatList } from '../../../lib/text.ts';
import { runLimited } from '../../engine/concurrency.ts';
import { flags } from '../../engine/flags.ts';
import { addWarnings } from '../../engine/preview-plan.ts';
import { tryRead } from '../../engine/retries.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { addNodesAdvice } from '../../shared/volumes/placement.ts';
import { placeVolumes } from '../../shared/volumes/proxies.ts';
import { maxConcurrentPreviews, previewChild } from './children.ts';
import type { ChildPreview } from './model.ts';

/** Critical namespaces get room first. */
export async function placeTogether(
  previews: readonly ChildPreview[],
  context: ScenarioContext,
): Promise<readonly ChildPreview[]> {
  const placed = previews
    .toSorted((one, other) => one.part.rank - other.part.rank)
    .flatMap((preview) => {
      const { volumes = [] } = preview.foreseen.kind === 'planned' ? preview.foreseen : {};
      return volumes.map((volume) => ({ preview, volume }));
    });
  const [first, second] = placed;
  if (first === undefined || second === undefined || !flags.placesVolumesTogether.isOn()) return previews;
  const { cluster } = first.preview.part.input;
  const read = await tryRead(() => placeVolumes({ cluster, volumes: placed.map(({ volume }) => volume) }));
  const corrected = new Map<ChildPreview, ChildPreview>();
  if (read.kind === 'silence') {
    const warning = `it is unknown whether the pods of all lost volumes have room together (${read.because})`;
    corrected.set(first.preview, warn(first.preview, warning));
  } else {
    await runLimited([...placed.entries()], maxConcurrentPreviews, async ([index, { preview }]) => {
      const { zone, reasons } = read.answer[index] ?? {};
      if (zone !== undefined) corrected.set(preview, await moveTo(zone, preview, context));
      if (reasons !== undefined) corrected.set(preview, warn(preview, describeNoRoom(reasons)));
    });
  }
  return previews.map((preview) => corrected.get(preview) ?? preview);
}

async function moveTo(zone: string, preview: ChildPreview, context: ScenarioContext): Promise<ChildPreview> {
  if (preview.part.slug !== 'volume-rebind') return preview;
  const part = { ...preview.part, input: { ...preview.part.input, zone } };
  const foreseen = await previewChild(part, context);
  if (foreseen.kind === 'planned')
    return warn({ part, foreseen }, `zone ${zone} was chosen so that the pods of all lost volumes can run`);
  return warn(preview, describeNoRoom([`the volume cannot be created in ${zone}: ${foreseen.message}`]));
}

function describeNoRoom(reasons: readonly string[]): string {
  return `its pods stay Pending, because no node can run them together with those of the other lost volumes (${formatList(reasons, 3)}). ${addNodesAdvice}`;
}

function warn({ part, foreseen }: ChildPreview, warning: string): ChildPreview {
  return { part, foreseen: addWarnings(foreseen, [warning]) };
}
