import type { Activity, AutoScalingGroup, InstanceRefresh } from '@aws-sdk/client-auto-scaling';
import type { Instance, InstanceStatus } from '@aws-sdk/client-ec2';
import { instanceStates } from '../../../contracts/aws-states.ts';
import type { Code } from '../../../errors/codes.ts';
import { vendorMessage } from '../../../lib/vendor-message.ts';
import type { Machine, MachineState } from './contract.ts';
import { fenceTag, type Group, type ScalingFailure } from './port.ts';

export const autoScalingErrorCodes: Readonly<Record<string, Code>> = {
  ResourceContention: 'conflict',
  ResourceContentionFault: 'conflict',
  ScalingActivityInProgress: 'conflict',
  ScalingActivityInProgressFault: 'conflict',
  LimitExceeded: 'quota-exceeded',
  LimitExceededFault: 'quota-exceeded',
  ValidationError: 'rejected-by-api',
};

export function groupOf(group: AutoScalingGroup): Group {
  return {
    name: group.AutoScalingGroupName ?? '',
    min: group.MinSize ?? 0,
    max: group.MaxSize ?? 0,
    desired: group.DesiredCapacity ?? 0,
    zones: group.AvailabilityZones ?? [],
    members: (group.Instances ?? []).map((member) => ({
      instanceId: member.InstanceId ?? '',
      zone: member.AvailabilityZone ?? '',
      lifecycle: member.LifecycleState ?? 'unknown',
    })),
    suspended: (group.SuspendedProcesses ?? []).map(({ ProcessName = '' }) => ProcessName).sort(),
    tags: Object.fromEntries((group.Tags ?? []).map(({ Key = '', Value = '' }) => [Key, Value])),
    warmPool: group.WarmPoolConfiguration !== undefined,
  };
}

export function machineOf(instance: Instance, status: InstanceStatus | undefined): Machine {
  const state = instance.State?.Name ?? '';
  return {
    instanceId: instance.InstanceId ?? '',
    state: Object.hasOwn(instanceStates, state) ? (state as MachineState) : 'unknown',
    zone: instance.Placement?.AvailabilityZone ?? '',
    group: instance.Tags?.find(({ Key }) => Key === 'aws:autoscaling:groupName')?.Value ?? null,
    checks: checksOf(status),
    fencedBy: instance.Tags?.find(({ Key }) => Key === fenceTag)?.Value || null,
    ...(instance.LaunchTime && { launchedAt: instance.LaunchTime.getTime() }),
  };
}

/** Impaired when either check fails; healthy only when both are `ok`. */
export function checksOf(status: InstanceStatus | undefined): Machine['checks'] {
  const both = [status?.SystemStatus?.Status, status?.InstanceStatus?.Status];
  if (both.includes('impaired')) return 'impaired';
  if (both.every((one) => one === 'ok')) return 'ok';
  return both.includes('initializing') ? 'initializing' : 'unknown';
}

export function failuresOf(activities: readonly Activity[]): readonly ScalingFailure[] {
  return activities
    .filter(({ StatusCode }) => StatusCode === 'Failed')
    .map(({ StartTime, StatusMessage }) => ({
      at: StartTime?.getTime() ?? 0,
      message: vendorMessage(StatusMessage ?? 'no message'),
    }));
}

/** The ID of a refresh that may still replace instances. */
export function activeRefreshOf(refreshes: readonly InstanceRefresh[]): string | null {
  const over: ReadonlySet<string> = new Set([
    'Successful',
    'Failed',
    'Cancelled',
    'RollbackFailed',
    'RollbackSuccessful',
  ]);
  return refreshes.find(({ Status }) => !over.has(Status ?? ''))?.InstanceRefreshId ?? null;
}
