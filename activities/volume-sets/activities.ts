import { catchFailure } from '../../errors/rekindle-error.ts';
import type { AutoScalingRegion } from '../aws/autoscaling/port.ts';
import type { Ec2Regions } from '../aws/ec2/port.ts';
import { TerminatedInstanceCleaner } from '../kubernetes/nodes/terminated-instances.ts';
import type { ClaimDependencies } from '../kubernetes/volumes/activities.ts';
import { activityRuntime } from '../runtime/activity-runtime.ts';
import { confirmAttempt } from '../runtime/attempt-fence.ts';
import { bindSet, commitSet } from './bind.ts';
import type { SetOutcomes, SetResult, SetsInput, VolumeSet, VolumeSetActivities } from './contract.ts';
import { createSet } from './create.ts';
import type { SetContext } from './each-set.ts';
import { runEachSet } from './each-set.ts';
import { FencedZone } from './fenced-zone.ts';
import { startSet, stopClients, stopSet } from './holds.ts';
import { readSet } from './read.ts';
import { recordReplacedVolumes } from './replaced.ts';
import { revertSet } from './revert.ts';
import { removeStuckPvs } from './stuck-pvs.ts';

export interface VolumeSetDependencies extends Pick<ClaimDependencies, 'clusters' | 'pace'> {
  readonly regions: Ec2Regions;
  /** EC2 in the cluster's region. Without it, pods and volumes on terminated instances are left to Kubernetes. */
  instancesOf?(cluster: string): AutoScalingRegion;
}

type Transition = (context: SetContext, set: VolumeSet) => Promise<SetResult>;

export function createVolumeSetActivities({
  clusters,
  regions,
  instancesOf,
  pace = activityRuntime,
}: VolumeSetDependencies): VolumeSetActivities {
  const open = ({ cluster, region, recoveryId, workflowId }: Omit<SetsInput, 'sets'>, own = pace): SetContext => {
    const port = clusters.cluster(cluster);
    return {
      port,
      ec2: regions.region(region),
      pace: own,
      holder: { cluster, recoveryId, workflowId },
      cleaner: instancesOf && new TerminatedInstanceCleaner(port, instancesOf(cluster), own),
    };
  };
  const run = (input: SetsInput, transition: Transition): Promise<SetOutcomes> => {
    // Temporal's answer arrives during the first reads. The first change gets any refusal.
    if (transition !== readSet) confirmAttempt().catch(() => {});
    return runEachSet(input, pace, (set, own) => transition(open({ ...input, ...set.owner }, own), set));
  };
  return {
    /** Safe to retry: reads only. */
    readVolumeSets: (input) => run(input, readSet),

    /** Safe to retry: finds its volumes by their tags, and its PVs by their annotation. */
    createVolumeSets: (input) => run(input, createSet),

    /** Safe to retry: a holder is added once, and only the first holder records the previous state. */
    async stopVolumeSets(input) {
      const zone = await FencedZone.read(open(input), input.sets);
      if (zone !== null) return zone.hold();
      return run(input, input.onlyClients ? stopClients : stopSet);
    },

    /** Safe to retry: finds the PVs and PVCs that it created. The input suffices to create them after a crash. */
    async bindVolumeSets(input) {
      const zone = await FencedZone.read(open(input), input.sets);
      if (zone === null) return run(input, bindSet);
      return zone.whileEmptied((prepare) => run(input, async (context, set) => bindSet(context, await prepare(set))));
    },

    /** Safe to retry: writes the same annotation again. */
    commitVolumeSets: (input) => run(input, commitSet),

    /** Safe to retry: skips the PVs that it has labelled or deleted. */
    async recordReplacedVolumes(input) {
      // The record matters more than a PV without a volume.
      await catchFailure(removeStuckPvs(open(input), input));
      return recordReplacedVolumes(open(input), input);
    },

    /** Safe to retry: does nothing unless this recovery is a holder. */
    startVolumeSets: (input) => run(input, startSet),

    /** Safe to retry: deletes only what this recovery created, and creates an original only if it is absent. */
    async revertVolumeSets(input) {
      const zone = await FencedZone.read(open(input), input.sets);
      return run(input, (context, set) => revertSet(context, set, zone));
    },
  };
}
