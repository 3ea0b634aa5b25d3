import { beforeEach, describe, expect, it } from 'vitest';
import { createAutoscalingActivities } from '../../../../../activities/kubernetes/node-groups/activities.ts';
import type { PlannedNode } from '../../../../../activities/kubernetes/node-groups/contract.ts';
import { memberStates } from '../../../../../contracts/aws-states.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';
import { FakeFleet } from '../../../../worlds/nodes/fake-fleet.ts';

const group = 'workers-a';
const held = { cluster: 'prod', region: 'us-east-1', recoveryId: 'run', workflowId: 'node-replacement/prod' };
let fleet: FakeFleet;
let pace: TestPace;

beforeEach(() => {
  fleet = new FakeFleet({ nodes: 3, dead: 1, groups: [group] });
  pace = new TestPace();
});

function activities() {
  return createAutoscalingActivities({
    clusters: { cluster: () => fleet.kubernetes },
    regions: { region: () => fleet.region },
    groupsOf: () => [group],
    pace,
  });
}

function planned(): PlannedNode {
  const [instanceId = ''] = fleet.dead;
  return { node: fleet.nodeOf(instanceId), nodeUid: 'uid', instanceId, group, zone: 'us-east-1a' };
}

const hold = (desired: number) =>
  activities().holdGroups({ ...held, groups: [{ name: group, min: 1, max: 3, desired }] });
const retire = () => activities().retireMachines({ ...held, nodes: [planned()], as: 'dead', limitSeconds: 60 });

describe('a dead member', () => {
  it.each(Object.entries(memberStates))(
    'that is %s is told as its row says',
    async (lifecycle, { counted, handling }) => {
      const [id = ''] = fleet.dead;
      fleet.region.move(id, lifecycle, 3);
      const view = await activities().readGroups({ ...held, groups: null, instanceIds: [] });
      expect(view.groups[0]?.memberIds.includes(id)).toBe(counted);
      expect(view.groups[0]?.endingIds).toEqual(handling === 'ending' ? [id] : []);
      expect(view.groups[0]?.leftAlone).toEqual(handling === 'leave-alone' ? [{ instanceId: id, lifecycle }] : []);
    },
  );

  it.each(['Standby', 'EnteringStandby', 'ReplacingRootVolume', 'Warmed:Running', 'a state of tomorrow'])(
    'that is %s by the time it is to be ended stops the run, with nothing ended',
    async (lifecycle) => {
      await hold(3);
      fleet.region.move(planned().instanceId, lifecycle, 3);
      await expect(retire()).rejects.toMatchObject({ code: 'drifted', message: expect.stringContaining(lifecycle) });
      expect([fleet.region.ended, fleet.region.scaledIn]).toEqual([[], []]);
    },
  );

  it('that its group retains after an abandoned hook is named, and not waited for', async () => {
    await hold(3);
    fleet.region.move(planned().instanceId, 'Terminating:Retained', 3);
    fleet.region.edit(planned().instanceId, { state: 'running', checks: 'impaired' });
    expect(await retire()).toContain('Terminating:Retained');
    expect(fleet.region.ended).toEqual([]);
  });
});

it('a group with an instance in Standby is released at its former size: nothing is launched for it', async () => {
  const [id = ''] = fleet.dead;
  fleet.region.move(id, 'Standby', 2);
  await hold(2);
  const groups = [{ name: group, desired: null, formerMembers: fleet.instances }];
  await activities().releaseGroups({ ...held, groups, dead: [] });
  expect(fleet.region.table.get(group)).toMatchObject({ desired: 2, max: 3 });
  expect(fleet.region.table.get(group)?.members).toHaveLength(3);
  expect([fleet.region.ended, fleet.region.scaledIn]).toEqual([[], []]);
});
