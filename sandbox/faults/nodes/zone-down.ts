import { openCluster } from '../../seed/cluster-access.ts';
import type { Fault, FaultParameters } from '../fault.ts';
import { listed } from './chosen-instances.ts';

export const fault: Fault = {
  name: 'zone-down',
  summary: "makes a zone's instances and volumes unreachable; they still exist, and EC2 omits them or fails",
  parameters: [
    { name: 'cluster', summary: 'the cluster whose instances are listed', default: 'prod' },
    { name: 'zone', summary: 'the zone that goes down, for all clusters', default: 'us-east-1a' },
    { name: 'snapshots', summary: 'new snapshots of its volumes: fail, hang or complete', default: 'fail' },
    { name: 'lists', summary: 'DescribeInstances without ids: omit or fail', default: 'omit' },
    { name: 'announced', summary: 'whether EC2 reports the zone as impaired: true or false', default: 'true' },
  ],

  async break(sandbox, parameters) {
    const { cluster, zone = '' } = parameters;
    const { front, cloud, awsName } = await openCluster(sandbox.context, cluster);
    await front.setZoneOutage(zone, {
      snapshots: getChoice(parameters, 'snapshots', ['fail', 'hang', 'complete']),
      lists: getChoice(parameters, 'lists', ['omit', 'fail']),
      announced: getChoice(parameters, 'announced', ['true', 'false']) === 'true',
    });
    const instances = (await cloud.instances(awsName)).filter((one) => one.zone === zone && one.state === 'running');
    return `zone ${zone} is down; unreachable: ${listed(instances)}`;
  },

  async heal(sandbox, { cluster }) {
    const { front } = await openCluster(sandbox.context, cluster);
    const zones = Object.keys((await front.faults()).standing.zonesDown);
    for (const zone of zones) await front.setZoneOutage(zone, null);
    return `reachable again: ${zones.join(', ') || 'no zone was down'}`;
  },
};

function getChoice<const Choice extends string>(
  parameters: FaultParameters,
  name: string,
  choices: readonly Choice[],
): Choice {
  const choice = choices.find((one) => one === parameters[name]);
  if (choice === undefined) throw new Error(`--${name} must be one of ${choices.join(', ')}: ${parameters[name]}`);
  return choice;
}
