/** Records the replaced volumes for `rekindle cleanup`, and says how to get their data back. */

import { mergeUndo, type NextAction } from '../../../contracts/recovery/advice.ts';
import type { Remarks } from '../../../contracts/recovery/result.ts';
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

const mixedDataNote =
  'Before an undo, scale the workloads to 0 until all its commands have run, so that no pod starts on a mix of old and new data';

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
        notes: [`The old volumes could not be recorded, so \`rekindle cleanup\` will not find them: ${read.because}`],
      };
    memory.replacedVolumes = read.answer;
    const kept = read.answer.filter(
      ({ namespace, pvc, oldVolumeId }) => oldVolumeId?.startsWith('vol-') && hasLostData(`${namespace}/${pvc}`),
    );
    const undo = kept.map(
      ({ namespace, pvc, oldVolumeId }): NextAction => ({
        scenario: 'volume-rebind',
        input: { cluster, namespace, pvc, volumeId: oldVolumeId, force: true, approval: 'required' },
      }),
    );
    if (zone !== undefined && undo.length > 0)
      undo.unshift({ scenario: 'zone-evacuation', input: { cluster, zone, end: true, approval: 'required' } });
    const sets = new Set(kept.map(({ namespace, pvc }) => memory.newVolumes?.[`${namespace}/${pvc}`]?.committed?.set));
    return { ...mergeUndo([{ undo }]), ...(sets.size < kept.length && { notes: [mixedDataNote] }) };
  };
  const about = { claim: 'restored', target: '', source: 'none' } as const;
  return pvcs.length === 0 ? [] : [{ ...about, run: async () => ({ ...about, ...(await record()) }) }];
}

export function reportReplacements({ replacedVolumes }: VolumeStepState): ReportAddition {
  return replacedVolumes === undefined ? {} : { replacedVolumes };
}
