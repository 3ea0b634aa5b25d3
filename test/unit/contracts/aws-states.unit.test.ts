import { InstanceRefreshStatus, LifecycleState } from '@aws-sdk/client-auto-scaling';
import {
  InstanceStateName,
  SnapshotState,
  SummaryStatus,
  VolumeAttachmentState,
  VolumeState,
} from '@aws-sdk/client-ec2';
import { describe, expect, it } from 'vitest';
import { activeRefreshOf, checksOf, machineOf } from '../../../activities/aws/autoscaling/translate.ts';
import { classifyVolumePoll } from '../../../activities/aws/ec2/creation-request.ts';
import {
  attachmentStates,
  instanceStates,
  memberState,
  memberStates,
  snapshotStates,
  volumeStates,
} from '../../../contracts/aws-states.ts';

describe('every state that AWS gives has a row that says what we do about it:', () => {
  it.each([
    ['members of Auto Scaling groups', memberStates, LifecycleState],
    ['instances', instanceStates, InstanceStateName],
    ['volumes', volumeStates, VolumeState],
    ['attachments of volumes', attachmentStates, VolumeAttachmentState],
    ['snapshots', snapshotStates, SnapshotState],
  ])('%s', (_what, table, enumeration) => {
    expect(Object.keys(table).sort()).toEqual(Object.values<string>(enumeration).sort());
  });

  it('status checks: only two that are ok speak for an instance, and one that is impaired speaks against it', () => {
    const told = Object.values(SummaryStatus).map((Status) => [
      Status,
      checksOf({ SystemStatus: { Status }, InstanceStatus: { Status: 'ok' } }),
    ]);
    expect(Object.fromEntries(told)).toEqual({
      ok: 'ok',
      impaired: 'impaired',
      initializing: 'initializing',
      'insufficient-data': 'unknown',
      'not-applicable': 'unknown',
    });
  });

  it('instance refreshes: whatever is not over may still replace instances', () => {
    const active = Object.values(InstanceRefreshStatus).filter(
      (Status) => activeRefreshOf([{ Status, InstanceRefreshId: 'r' }]) === 'r',
    );
    expect(active.sort()).toEqual(['Baking', 'Cancelling', 'InProgress', 'Pending', 'RollbackInProgress']);
  });
});

describe('a member of a group', () => {
  it('is never both counted and on its way out, and one that is left alone says what a person can do', () => {
    for (const [lifecycle, { counted, handling, ...rest }] of Object.entries(memberStates)) {
      if (handling === 'ending') expect(counted, lifecycle).toBe(false);
      expect('next' in rest, lifecycle).toBe(handling === 'leave-alone');
    }
  });

  it.each(['Hibernating', 'toString', ''])('in the unknown state "%s" is counted, and left alone', (lifecycle) => {
    expect(memberState(lifecycle)).toMatchObject({ counted: true, handling: 'leave-alone' });
  });
});

it('an instance in a state that EC2 added is unknown, and proves nothing', () => {
  expect(machineOf({ State: { Name: 'resting' as 'running' } }, undefined).state).toBe('unknown');
});

it('a volume that is made is waited for, taken or given up as its row says', () => {
  const ends = { wait: 'wait', usable: 'available' } as const;
  for (const [state, use] of Object.entries(volumeStates)) {
    const settlement = classifyVolumePoll({
      state: state as keyof typeof volumeStates,
      seenBefore: true,
      missingForMs: 0,
    });
    expect(settlement, state).toBe(use === 'lost' ? state : ends[use]);
  }
});
