import { randomBytes } from 'node:crypto';
import { DeleteLifecycleHookCommand, EnterStandbyCommand, ResumeProcessesCommand } from '@aws-sdk/client-auto-scaling';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { decideUpdate, progressQuery } from '../../../contracts/recovery/messages.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { isReady } from '../../../sandbox/controllers/nodes/decide-node.ts';
import {
  partitionedFile,
  readPartitioned,
  writePartitioned,
} from '../../../sandbox/controllers/nodes/partitioned-instances.ts';
import { withAutoScaling } from '../../../sandbox/faults/nodes/auto-scaling-client.ts';
import { fault as launchSuspended } from '../../../sandbox/faults/nodes/launch-suspended.ts';
import { fault as hookStuck } from '../../../sandbox/faults/nodes/lifecycle-hook-stuck.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import {
  type NodeReplacementInput,
  workflowId,
  workflowType,
} from '../../../workflows/scenarios/node-replacement/contract.ts';
import { wronglyEnded } from '../../worlds/nodes/ended-machines.ts';
import { type NodeWorld, nodeWorld, replacedProblems, settingsProblems } from '../../worlds/nodes/node-world.ts';
import {
  awaitsApproval,
  openRecoveryGround,
  progressAtRest,
  type RecoveryGround,
  resultOf,
} from '../../worlds/recovery-in-namespace.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
const mark = randomBytes(2).toString('hex');
const file = partitionedFile(sandbox.dir, 'prod');
let access: ClusterAccess;
let ground: RecoveryGround;
let twoZones: NodeWorld;
let hooked: NodeWorld;
let mending: NodeWorld;
let suspended: NodeWorld;
let cutOff: NodeWorld;
let hanging: NodeWorld;
let cutOffInstance: string;

// All are broken at once, so that one grace period of Kubernetes is waited for, not one for each.
beforeAll(async () => {
  access = await openCluster(sandbox.context);
  [twoZones, hooked, mending, suspended, cutOff, hanging, ground] = await Promise.all([
    nodeWorld(sandbox, access, `nodes-zones-${mark}`, { nodes: 4, zones: ['b', 'c'] }),
    nodeWorld(sandbox, access, `nodes-hook-${mark}`, { nodes: 3, zones: ['b'] }),
    nodeWorld(sandbox, access, `nodes-mends-${mark}`, { zones: ['c'] }),
    nodeWorld(sandbox, access, `nodes-suspended-${mark}`, { zones: ['c'] }),
    nodeWorld(sandbox, access, `nodes-cut-${mark}`, { zones: ['b'] }),
    nodeWorld(sandbox, access, `nodes-hanging-${mark}`, { nodes: 3, zones: ['b'] }),
    openRecoveryGround(sandbox, `nodes-${mark}`),
  ]);
  cutOffInstance = cutOff.instances[0] ?? '';
  writePartitioned(file, [...readPartitioned(file), cutOffInstance]);
  const cutOffNotReady = async () => (await cutOff.nodes()).filter(isReady).length === 1;
  await access.front.endInstance(hanging.instances[1] ?? '', 'stopping');
  await Promise.all([
    hanging.kill(1),
    twoZones.kill(2),
    hooked.kill(2),
    mending.kill(1),
    suspended.kill(1),
    waitFor('the node NotReady', cutOffNotReady, { timeoutMs: 120_000, intervalMs: 500 }),
  ]);
});

afterAll(async () => {
  await ground?.close();
  writePartitioned(
    file,
    [...readPartitioned(file)].filter((id) => id !== cutOffInstance),
  );
  await Promise.all([twoZones, hooked, mending, suspended, cutOff, hanging].map((world) => world?.remove()));
});

function start(world: NodeWorld, input: Partial<NodeReplacementInput> = {}) {
  return ground.start(workflowType, workflowId(world.input), { ...world.input, ...input });
}

function reportReadiness(name: string, ready: object) {
  const status = { conditions: [{ type: 'Ready', ...ready }] };
  return access.api.patch(resources.nodes, { name }, { status }, { subresource: 'status', type: 'strategic' });
}

async function withoutCapacity(zone: string, work: () => Promise<void>): Promise<void> {
  const { standing } = await access.front.faults();
  await access.front.setStandingFaults({ zonesWithoutCapacity: { ...standing.zonesWithoutCapacity, [zone]: [] } });
  try {
    await work();
  } finally {
    await access.front.setStandingFaults({ zonesWithoutCapacity: standing.zonesWithoutCapacity });
  }
}

describe('dead nodes', () => {
  it('are replaced in waves by the other zone when theirs has no capacity, beyond the former maximum for that time', async () => {
    const before = await twoZones.read();
    await withoutCapacity('us-east-1c', async () => {
      const handle = await start(twoZones, { maxParallel: 1 });
      expect(await resultOf(handle)).toMatchObject({ status: 'recovered' });
      const progress = await progressAtRest(handle, 'the end', ({ result }) => result !== null);
      expect(progress.steps.filter(({ id }) => id.startsWith('retire-'))).toHaveLength(2);
      // With capacity in that zone again the group, which goes on by itself now, would balance its zones.
      expect(await replacedProblems(twoZones, before, twoZones.instances.slice(0, 2))).toEqual([]);
    });
  });

  it('wait for an operator when a lifecycle hook holds their replacements, and are replaced after it; one in Standby stays', async () => {
    const [dead = '', standby = ''] = hooked.instances;
    await withAutoScaling(sandbox, (client) =>
      client.send(
        new EnterStandbyCommand({
          AutoScalingGroupName: hooked.group,
          InstanceIds: [standby],
          ShouldDecrementDesiredCapacity: true,
        }),
      ),
    );
    // A pod that waits for a node may need the replacement.
    const waiting = { namespace: 'default', name: `waiting-${hooked.group}` };
    const spec = { nodeSelector: { pool: 'absent' }, containers: [{ name: 'app', image: 'registry.example/app:1' }] };
    await access.api.create(resources.pods, { metadata: waiting, spec });
    onTestFinished(() => access.api.delete(resources.pods, waiting));
    const before = await hooked.read();
    const mark = await access.front.journalMark();
    await hookStuck.break(sandbox, { group: hooked.group, seconds: '3600' });
    const handle = await start(hooked, { joinTimeoutSeconds: 20 });
    const parked = await progressAtRest(handle, 'the operator', ({ operatorRequest }) => operatorRequest !== null);
    expect(parked.operatorRequest).toMatchObject({ stepId: 'launch-1', code: 'lifecycle-hook-waiting' });
    const members = (await hooked.read()).Instances?.map(({ InstanceId }) => InstanceId);
    expect(members).toEqual(expect.arrayContaining([...hooked.instances]));

    await withAutoScaling(sandbox, (client) =>
      client.send(
        new DeleteLifecycleHookCommand({
          AutoScalingGroupName: hooked.group,
          LifecycleHookName: 'stuck-configuration',
        }),
      ),
    );
    await handle.executeUpdate(decideUpdate, { args: [{ actor: 'test', stepId: 'launch-1', decision: 'retry' }] });
    expect(await resultOf(handle)).toMatchObject({ status: 'recovered' });
    expect(await replacedProblems(hooked, before, [dead, standby])).toEqual([]);
    expect(await wronglyEnded(access, hooked.group, mark, [dead])).toEqual([]);
    const { Instances = [] } = await hooked.read();
    expect(Instances.find(({ InstanceId }) => InstanceId === standby)?.LifecycleState).toBe('Standby');
  });

  it('are replaced once beside a group that repairs itself, where AWS throttles and loses its replies', async () => {
    await withAutoScaling(sandbox, (client) =>
      client.send(
        new ResumeProcessesCommand({ AutoScalingGroupName: mending.group, ScalingProcesses: ['ReplaceUnhealthy'] }),
      ),
    );
    const before = await mending.read();
    const after = await access.front.journalMark();
    const target = { service: 'autoscaling', userAgent: ground.temporal.namespace };
    const rules = [await access.front.throttle({ ...target, action: 'Describe*', remaining: 8 })];
    for (const action of ['CreateOrUpdateTags', 'UpdateAutoScalingGroup', 'TerminateInstanceInAutoScalingGroup']) {
      rules.push(await access.front.loseReply({ ...target, action, remaining: 1 }));
    }
    const handle = await start(mending);
    const result = await resultOf(handle);
    // On a busy machine, the group's replacement can be Ready before the throttled assessment ends.
    const { startedAt, timeline } = await handle.query(progressQuery);
    const assessedAt = timeline.find(({ what }) => /^(Plan|Nothing to do)/.test(what))?.at ?? startedAt;
    const readyInTime = (await mending.nodes()).filter(({ status }) =>
      status?.conditions?.some(
        ({ type, status, lastTransitionTime = Number.NaN }) =>
          type === 'Ready' && status === 'True' && new Date(lastTransitionTime).getTime() <= assessedAt,
      ),
    );
    const isRepaired = readyInTime.length === mending.instances.length;
    expect(isRepaired ? ['recovered', 'nothing-to-do'] : ['recovered'], JSON.stringify(result)).toContain(
      result.status,
    );
    // The group may have been the first to end the instance: then the reply to our own end of it was never lost.
    const unused = (await access.front.faults()).rules.map(({ id }) => id);
    expect(unused).not.toContain(rules[0]?.id);
    for (const { id } of rules) await access.front.removeFault(id);
    const dead = mending.instances.slice(0, 1);
    expect(await replacedProblems(mending, before, dead)).toEqual([]);
    expect(await wronglyEnded(access, mending.group, after, dead)).toEqual([]);
    const calls = await access.front.journal({ userAgent: ground.temporal.namespace, after });
    expect(calls.flatMap(({ denied }) => denied ?? [])).toEqual([]);
  });

  it('are replaced beside an instance that has been stopping for an hour, which is left alone and named', async () => {
    const [dead = '', stuck = ''] = hanging.instances;
    await expect.poll(async () => (await hanging.nodes()).filter(isReady), { timeout: 170_000 }).toHaveLength(1);
    await reportReadiness(hanging.nodeOf(stuck), { lastTransitionTime: new Date(Date.now() - 3_600_000) });
    const after = await access.front.journalMark();
    const handle = await start(hanging);
    expect(await resultOf(handle)).toMatchObject({ status: 'recovered' });
    const { plan } = await handle.query(progressQuery);
    expect(plan?.warnings.join()).toMatch(
      new RegExp(`not replaced: .*${stuck}, stopping, NotReady since .*force the stop`),
    );
    expect(await wronglyEnded(access, hanging.group, after, [dead])).toEqual([]);
    expect((await hanging.nodes()).filter(isReady)).toHaveLength(2);
  });

  it('are terminated without a resize if the Launch process is suspended, which stays so', async () => {
    await launchSuspended.break(sandbox, { group: suspended.group, processes: 'Launch' });
    const before = await suspended.read();
    expect(await resultOf(await start(suspended))).toMatchObject({
      status: 'partial',
      problems: [{ message: expect.stringContaining('Launch process is suspended') }],
    });
    expect(settingsProblems(before, await suspended.read(), await suspended.nodes())).toEqual([]);
    expect(await suspended.nodes()).toHaveLength(1);
  });
});

describe('a silent node whose instance passes its status checks', () => {
  it('is not terminated without an approval', async () => {
    const before = await cutOff.read();
    const after = await access.front.journalMark();

    const handle = await start(cutOff);
    const { plan } = await progressAtRest(handle, 'the request for approval', awaitsApproval);
    expect(plan?.approvalBecause).toContain('does not respond');
    await handle.cancel();
    expect(await resultOf(handle)).toMatchObject({ status: 'cancelled' });

    const changes = (await access.front.journal({ userAgent: ground.temporal.namespace, after })).filter(
      ({ service, action }) => service === 'autoscaling' && !action.startsWith('Describe'),
    );
    expect(changes).toEqual([]);
    expect(settingsProblems(before, await cutOff.read(), await cutOff.nodes())).toEqual([]);
  });
});

describe('nodes where none is dead', () => {
  it('are not called healthy while a kubelet reports that its network is down', async () => {
    const name = cutOff.nodeOf(cutOffInstance);
    const leases = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', plural: 'leases', namespaced: true };
    const spec = { renewTime: new Date().toISOString().replace('Z', '000Z') };
    await access.api.patch(leases, { namespace: 'kube-node-lease', name }, { spec });
    await reportReadiness(name, { status: 'False', reason: 'KubeletNotReady', message: 'cni plugin not initialized' });
    expect(await resultOf(await start(cutOff))).toMatchObject({
      reason: 'nodes-unhealthy',
      message: expect.stringContaining(`${name} reports: cni plugin not initialized`),
    });
  });

  it('are only added when more capacity is asked for, beyond the former maximum', async () => {
    const before = await twoZones.read();
    const wanted = (before.DesiredCapacity ?? 0) + 1;
    expect(await resultOf(await start(twoZones, { desiredCapacity: wanted }))).toMatchObject({ status: 'recovered' });
    const after = await twoZones.read();
    expect(after).toMatchObject({ MinSize: before.MinSize, MaxSize: wanted, DesiredCapacity: wanted });
    expect((await twoZones.nodes()).filter(isReady)).toHaveLength(wanted);
    expect((after.Tags ?? []).filter(({ Key }) => Key?.startsWith('rekindle.io/'))).toEqual([]);
  });
});
