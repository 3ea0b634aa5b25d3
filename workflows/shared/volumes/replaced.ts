/** Records the replaced volumes for `rekindle undo` and `rekindle cleanup`. */

import { mergeUndo, type NextAction } from '../../../contracts/recovery/advice.ts';
import type { ReplacedVolume } from '../../../contracts/recovery/report.ts';
import type { Remarks } from '../../../contracts/recovery/result.ts';
import { groupBy } from '../../../lib/objects.ts';
import { formatList } from '../../../lib/text.ts';
import { tryRead } from '../../engine/retries.ts';
import type { Check, ReportAddition, ScenarioContext } from '../../engine/scenario.ts';
import type { VolumeStepState } from './machine.ts';
import { recordReplacedVolumes } from './proxies.ts';

interface Options {
  /** The old volumes are in this evacuated zone. */
  readonly zone?: string;
  /** Whether the new volume of this `namespace/name` may lack data of the old one. Default: yes. */
  hasLostData?(key: string): boolean;
}

/** It checks nothing, and cannot change the result's status. */
export function listReplacementChecks(
  cluster: string,
  memory: VolumeStepState,
  { recoveryId, workflowId, settings }: ScenarioContext,
  { zone, hasLostData = () => true }: Options = {},
): Check[] {
  const pvcs = Object.entries(memory.newVolumes ?? {}).flatMap(([key, { committed }]) => {
    const [namespace = '', pvc = ''] = key.split('/');
    return committed ? { namespace, pvc, oldVolumeId: committed.oldVolumeId, oldPvName: committed.oldPvName } : [];
  });
  const record = async (): Promise<Remarks> => {
    const input = { cluster, recoveryId, workflowId, region: settings.region, pvcs, isZoneFenced: zone !== undefined };
    const read = await tryRead(() => recordReplacedVolumes(input));
    if (read.kind === 'silence')
      return {
        notes: [
          `The old volumes could not be recorded, so \`rekindle undo\` and \`rekindle cleanup\` will not find them: ${read.because}`,
        ],
      };
    memory.replacedVolumes = read.answer;
    const sets = groupBy(read.answer, (one) => memory.newVolumes?.[getKey(one)]?.committed?.set ?? '');
    const lossy = [...sets.values()].filter((set) => set.some((one) => hasLostData(getKey(one))));
    return offerUndo(cluster, lossy, zone);
  };
  const about = { claim: 'restored', target: '', source: 'none' } as const;
  const run: Check['run'] = async () => ({ ...about, ...(await record()) });
  return pvcs.length === 0 ? [] : [{ ...about, runsAfterCancel: true, run }];
}

function getKey({ namespace, pvc }: ReplacedVolume): string {
  return `${namespace}/${pvc}`;
}

function canReturn({ oldVolumeId }: ReplacedVolume): boolean {
  return oldVolumeId?.startsWith('vol-') === true;
}

/** Offers only whole sets, so that no pod starts on volumes of different times. */
function offerUndo(cluster: string, sets: readonly (readonly ReplacedVolume[])[], zone: string | undefined): Remarks {
  const whole = sets.filter((set) => set.every(canReturn));
  const undo = whole.flat().map(
    ({ namespace, pvc, oldVolumeId }): NextAction => ({
      scenario: 'volume-rebind',
      input: { cluster, namespace, pvc, volumeId: oldVolumeId, force: true, approval: 'required' },
    }),
  );
  if (zone !== undefined && undo.length > 0)
    undo.unshift({ scenario: 'zone-evacuation', input: { cluster, zone, end: true, approval: 'required' } });
  const notes = sets.filter((set) => set.some(canReturn) && !set.every(canReturn)).map(describeIncompleteSet);
  return { ...mergeUndo([{ undo }]), notes };
}

function describeIncompleteSet(set: readonly ReplacedVolume[]): string {
  const missing = set.filter((one) => !canReturn(one)).map(getKey);
  const kept = set.filter(canReturn).map((one) => `${one.oldVolumeId} of PVC ${getKey(one)}`);
  return `PVC ${formatList(missing)} has no old EBS volume, so an undo cannot return the volumes that belong with it. They are kept: ${formatList(kept)}`;
}

export function reportReplacements({ replacedVolumes }: VolumeStepState): ReportAddition {
  return replacedVolumes === undefined ? {} : { replacedVolumes };
}
