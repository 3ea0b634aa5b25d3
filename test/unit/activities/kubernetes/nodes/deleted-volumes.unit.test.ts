import { expect, it } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { createNodeActivities } from '../../../../../activities/kubernetes/nodes/activities.ts';
import { createStuckVolume } from '../../../../worlds/stuck-volume.ts';

function setUp(options) {
  const { port, ec2, pace, holder } = createStuckVolume(options);
  // The role of an earlier release may not read PVs.
  port.brokenLists.add(kinds.volume.plural);
  const regions = { region: () => ({ machines: async () => [{ instanceId: 'i-1', state: 'terminated' }] }) };
  const activities = createNodeActivities({ clusters: port.clusters, regions, ec2Of: () => ec2, pace });
  const nodes = [{ node: 'node-1', nodeUid: 'deleted', instanceId: 'i-1' }];
  return {
    port,
    clear: () => activities.clearNodes({ ...holder, nodes, which: 'all', patienceSeconds: 90, limitSeconds: 120 }),
    read: () => activities.readNodes({ cluster: 'prod', named: [] }),
  };
}

it.each([true, false])(
  'a dead node is clear despite the attachment of a deleted volume (may patch: %s)',
  async (mayPatch) => {
    const { port, clear, read } = setUp({ mayPatch });
    expect(await clear()).toContain('deleted volume of PV pv');
    expect(await port.list(kinds.attachment)).toHaveLength(mayPatch ? 0 : 1);
    expect((await read()).deleted).toBeUndefined();
  },
);

it('a dead node is not clear while the driver fails to detach a volume that exists', async () => {
  const { clear, read } = setUp({ deletedId: 'vol-09' });
  await expect(clear()).rejects.toThrow('UnauthorizedOperation');
  expect((await read()).deleted).toHaveLength(1);
});
