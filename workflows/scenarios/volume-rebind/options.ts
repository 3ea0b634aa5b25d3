/** An option that the operator gave is applied, refused, or named in the plan. Pure. */

import type { Verdict } from '../../../contracts/recovery/plan.ts';
import { formatStartCommand } from '../../../contracts/runbook.ts';
import type { VolumeRebindInput } from './contract.ts';
import { movesIntactVolume } from './ebs/move-zone.ts';
import type { RebindFacts, RebindPlanData } from './model.ts';
import { amendPlan } from './sources/offer.ts';

/** Every option that says how to restore. */
const options = ['snapshotId', 'volumeId', 'backup', 'prefer', 'zone', 'initializationRateMiBps'] as const;
type Option = (typeof options)[number];

export function formatCommand({
  cluster,
  ...input
}: Pick<VolumeRebindInput, 'cluster' | 'namespace' | 'pvc' | 'force' | 'asOf' | Option>): string {
  return formatStartCommand('volume-rebind', cluster, input);
}

/** The option that gives up the current data, for messages. */
export function nameOverride({ asOf }: Pick<VolumeRebindInput, 'asOf'>): string {
  return asOf === undefined ? 'force' : 'asOf';
}

export function checkOptions(
  verdict: Verdict<RebindPlanData>,
  input: VolumeRebindInput,
  facts: RebindFacts,
): Verdict<RebindPlanData> {
  if (verdict.kind === 'refuse') return verdict;
  const given = options.filter((name) => input[name] !== undefined);
  if (verdict.kind === 'nothing-to-do') {
    // A PVC that is bound to the named volume is as the operator asked.
    const isBound = input.volumeId !== undefined && input.volumeId === facts.ec2Volume?.volumeId;
    const ignored = given.filter((name) => !(isBound && name === 'volumeId'));
    return ignored.length === 0 ? verdict : refuseIgnored(verdict.message, ignored, input, facts);
  }
  const unused = given.flatMap((name) => {
    const reason = findUnusedReason(name, input, verdict.work);
    return reason === null ? [] : { name, message: `option ${name} (${input[name]}) has no effect: ${reason}` };
  });
  // These two decide which data the PVC gets and where its pod runs. `backup` has its own rule.
  const material = unused.filter(({ name }) => name === 'snapshotId' || name === 'zone');
  return amendPlan(verdict, {
    warnings: unused.map(({ message }) => message),
    doubts: material.map(({ message }) => message),
  });
}

function refuseIgnored(
  state: string,
  ignored: readonly Option[],
  input: VolumeRebindInput,
  facts: RebindFacts,
): Verdict<RebindPlanData> {
  const { cluster, namespace, pvc } = input;
  const values = Object.fromEntries(ignored.map((name) => [name, input[name]]));
  const { volume, zones } = facts.cluster;
  const zone = volume?.zone ?? facts.ec2Volume?.zone ?? null;
  const isStranded =
    zone !== null && zones.length > 0 && !zones.some((one) => one.zone === zone && one.fittingNodes > 0);
  const stranded = isStranded ? `; no node in its zone ${zone} can run the pod` : '';
  const effect = ignored.includes('volumeId')
    ? `To bind the PVC to ${input.volumeId} instead`
    : movesIntactVolume(input, facts)
      ? 'To stop the pods and move the volume with a fresh snapshot'
      : 'To replace the volume with a restored one, and lose everything written since that snapshot or backup';
  return {
    kind: 'refuse',
    code: 'option-needs-force',
    message: `${state}${stranded}. The volume is not lost, so ${ignored.join(' and ')} cannot be applied without force`,
    next: `${effect}, run: ${formatCommand({ cluster, namespace, pvc, ...values, force: true })}`,
  };
}

function findUnusedReason(name: Option, input: VolumeRebindInput, { source }: RebindPlanData): string | null {
  if (source.kind === 'ebs-volume') {
    const fix =
      input.volumeId === undefined ? 'add force to restore a snapshot instead' : 'omit volumeId to restore a snapshot';
    return name === 'volumeId' ? null : `the existing volume ${source.volumeId} is bound; ${fix}`;
  }
  if (name === 'prefer') return (input.snapshotId ?? input.backup) === undefined ? null : 'the source is named';
  const isEbsOnly = name === 'zone' || name === 'initializationRateMiBps';
  return isEbsOnly && source.kind !== 'ebs-snapshot'
    ? 'it applies only to EBS volumes that are restored from a snapshot'
    : null;
}
