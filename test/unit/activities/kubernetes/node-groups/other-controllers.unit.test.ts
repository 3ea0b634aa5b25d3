/** A replacement next to another controller, such as the cluster autoscaler, that resizes the same group. */
import { beforeEach, describe, expect, it, vi } from 'vitest';
import type { Group } from '../../../../../activities/aws/autoscaling/port.ts';
import { createAutoscalingActivities } from '../../../../../activities/kubernetes/node-groups/activities.ts';
import { holdTags } from '../../../../../activities/kubernetes/node-groups/group-hold.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';
import { FakeFleet } from '../../../../worlds/nodes/fake-fleet.ts';

const name = 'workers-a';
const held = { cluster: 'prod', region: 'us-east-1', recoveryId: 'run', workflowId: 'node-replacement/prod' };
let fleet: FakeFleet;
let dead: string;
let live: string;

const activities = () =>
  createAutoscalingActivities({
    clusters: { cluster: () => fleet.kubernetes },
    regions: { region: () => fleet.region },
    groupsOf: () => [name],
    pace: new TestPace(),
  });
const group = () => fleet.region.table.get(name) as Group;
const nodes = () => [{ node: fleet.nodeOf(dead), nodeUid: 'uid', instanceId: dead, group: name, zone: 'us-east-1a' }];
const raise = () => activities().raiseCapacity({ ...held, groups: [{ name, desired: 4 }] });
const wait = () => {
  const { workflowId: _workflowId, ...place } = held;
  const limits = { limitSeconds: 60, patienceSeconds: 60 };
  return activities().waitReplacements({ ...place, ...limits, groups: [{ name, ready: 3 }], deadIds: [dead] });
};
const retire = () => activities().retireMachines({ ...held, nodes: nodes(), as: 'dead', limitSeconds: 60 });
const release = (desired: number | null = null) =>
  activities().releaseGroups({ ...held, groups: [{ name, desired, formerMembers: fleet.instances }], dead: nodes() });

/** The new instances are still booting. */
async function scaleUp(count: number): Promise<void> {
  const { desired, max } = group();
  fleet.region.joining = false;
  await fleet.region.resize(name, { desired: desired + count, ...(desired + count > max && { max: 10 }) });
  fleet.region.joining = true;
}

beforeEach(async () => {
  fleet = new FakeFleet({ nodes: 3, dead: 1, groups: [name] });
  [dead = '', live = ''] = fleet.instances;
  await activities().holdGroups({ ...held, groups: [{ name, min: 1, max: 3, desired: 3 }] });
});

describe.each([0, 1, 2, 3])('a change after step %i of the replacement', (position) => {
  async function replace(change: () => Promise<unknown>): Promise<void> {
    for (const [index, step] of [raise, wait, retire, release].entries()) {
      if (index === position) await change();
      await step();
    }
    expect(fleet.region.scaledIn).toEqual([]);
    expect(group().tags).toEqual({});
  }

  it('is kept if it is a scale-up, and its booting instances are not terminated', async () => {
    await replace(() => scaleUp(2));
    expect(group()).toMatchObject({ min: 1, max: 10, desired: 5 });
    expect(fleet.region.ended).toEqual([dead]);
  });

  it('is kept if it is a scale-down', async () => {
    await replace(() => fleet.region.terminateAndShrink(name, [live]));
    expect(group()).toMatchObject({ min: 1, max: 3, desired: 2 });
    expect(fleet.region.ended.toSorted()).toEqual([dead, live]);
  });

  it('is kept if it sets the minimum and maximum size', async () => {
    await replace(() => fleet.region.resize(name, { min: 2, max: 7 }));
    expect(group()).toMatchObject({ min: 2, max: 7, desired: 3 });
  });
});

it('does not go below a minimum size that was raised to the surged capacity', async () => {
  await raise();
  await fleet.region.resize(name, { min: 4 });
  await retire();
  await release();
  expect(group()).toMatchObject({ min: 4, max: 4, desired: 4 });
  expect(fleet.region.ended).toEqual([dead]);
});

it('keeps the replacement when the autoscaler removes the dead node first', async () => {
  await raise();
  await fleet.region.terminateAndShrink(name, [dead]);
  await retire();
  expect(await release()).toBe(`${name}: min 1, max 3, desired 3`);
});

it('grows to the requested capacity without adding a scale-up on top', async () => {
  await scaleUp(1);
  await activities().raiseCapacity({ ...held, groups: [{ name, desired: 5 }], absolute: true });
  await release(5);
  expect([group().desired, fleet.region.ended]).toEqual([5, []]);
});

describe('a rollback while the replacement boots', () => {
  beforeEach(() => {
    fleet.region.joining = false;
  });

  it('terminates the replacement if nothing else can have launched it', async () => {
    await raise();
    const replacement = group().members.at(-1)?.instanceId;
    await release();
    expect(group()).toMatchObject({ max: 3, desired: 3 });
    expect(fleet.region.ended).toEqual([replacement]);
  });

  it('terminates only the dead instance after a scale-up', async () => {
    await raise();
    await scaleUp(2);
    expect(await release()).toContain("kept another controller's change of +2");
    expect([group().desired, fleet.region.ended, fleet.region.scaledIn]).toEqual([5, [dead], []]);
  });

  it('terminates nothing after a scale-up if EC2 omits the old instance', async () => {
    await raise();
    await scaleUp(2);
    fleet.region.edit(dead, { state: 'unknown' });
    expect(await release()).toContain('1 added by this recovery still running');
    expect([group().desired, fleet.region.ended, fleet.region.scaledIn]).toEqual([6, [], []]);
  });

  it('withdraws only its own share of the capacity that was not launched', async () => {
    fleet.region.launching = false;
    await raise();
    await scaleUp(2);
    await release();
    expect([group().desired, fleet.region.ended]).toEqual([5, []]);
  });

  it('keeps a scale-down', async () => {
    await raise();
    await fleet.region.terminateAndShrink(name, [live]);
    await release();
    expect([group().desired, fleet.region.ended]).toEqual([2, [live, dead]]);
  });
});

it.each([
  ['resize', 'before'],
  ['resize', 'after'],
  ['terminateAndShrink', 'before'],
  ['terminateAndShrink', 'after'],
] as const)('repeats no change when %s fails %s its effect', async (method, point) => {
  await scaleUp(2);
  const original = fleet.region[method].bind(fleet.region) as (...args: unknown[]) => Promise<void>;
  vi.spyOn(fleet.region, method).mockImplementationOnce(async (...args: unknown[]) => {
    if (point === 'after') await original(...args);
    throw new Error('connection lost');
  });
  for (const step of [raise, retire, release]) await step().catch(() => step());
  expect([group().desired, group().members.length, fleet.region.ended]).toEqual([5, 5, [dead]]);
});

it('finishes a hold in format version 1', async () => {
  await fleet.region.tag([{ name, tags: { [holdTags.former]: 'min=1 max=3 desired=3 suspended=AlarmNotification' } }]);
  await fleet.region.resize(name, { max: 4, desired: 4 });
  for (const step of [raise, wait, retire, release]) await step();
  expect(group()).toMatchObject({ max: 3, desired: 3, tags: {} });
  expect(fleet.region.ended).toEqual([dead]);
});

it('does not terminate an instance that EC2 omits', async () => {
  await raise();
  fleet.region.edit(dead, { state: 'unknown' });
  await expect(retire()).rejects.toMatchObject({ code: 'instance-state-unknown' });
  expect(fleet.region.ended).toEqual([]);
});
