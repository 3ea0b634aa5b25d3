import {
  AutoScalingClient,
  CompleteLifecycleActionCommand,
  CreateOrUpdateTagsCommand,
  DeleteTagsCommand,
  DescribeInstanceRefreshesCommand,
  DescribeLifecycleHooksCommand,
  DescribeScalingActivitiesCommand,
  paginateDescribeAutoScalingGroups,
  ResumeProcessesCommand,
  SuspendProcessesCommand,
  TerminateInstanceInAutoScalingGroupCommand,
  UpdateAutoScalingGroupCommand,
} from '@aws-sdk/client-auto-scaling';
import {
  CreateTagsCommand,
  DescribeInstancesCommand,
  EC2Client,
  type Instance,
  type InstanceStatus,
  paginateDescribeInstanceStatus,
  paginateDescribeInstances,
  StartInstancesCommand,
  StopInstancesCommand,
} from '@aws-sdk/client-ec2';
import { abortOptions, withMiddleware } from '../core/client.ts';
import { clientsByAccess, type RoleResolver } from '../core/cluster-scope.ts';
import { roleConnection } from '../core/connection.ts';
import type { AwsAccess } from '../core/port.ts';
import { awsErrorCodes, awsErrorName, translateAwsError } from '../core/translate.ts';
import type { Machine } from './contract.ts';
import type { AutoScalingRegion, AutoScalingRegions, Group, GroupSize } from './port.ts';
import { activeRefreshOf, autoScalingErrorCodes, failuresOf, groupOf, machineOf } from './translate.ts';

/** AWS limits on values per request. */
const groupsPerCall = 50;
const filterValues = 200;
const statusesPerCall = 100;

export function awsAutoScalingRegions(getRole: RoleResolver = () => null): AutoScalingRegions & { close(): void } {
  return clientsByAccess(getRole, (access) => new AwsRegion(access));
}

class AwsRegion implements AutoScalingRegion {
  readonly region: string;
  readonly #scaling: AutoScalingClient;
  /** For non-idempotent calls that decrement the desired capacity. */
  readonly #counting: AutoScalingClient;
  readonly #ec2: EC2Client;

  constructor(access: AwsAccess) {
    this.region = access.region;
    this.#scaling = withMiddleware(new AutoScalingClient(roleConnection('autoscaling', access)));
    this.#counting = withMiddleware(new AutoScalingClient(roleConnection('autoscaling', access, 'throttled-only')));
    this.#ec2 = withMiddleware(new EC2Client(roleConnection('ec2', access)));
  }

  close(): void {
    this.#scaling.destroy();
    this.#counting.destroy();
    this.#ec2.destroy();
  }

  groups(names: readonly string[], signal?: AbortSignal): Promise<readonly Group[]> {
    return this.#call('Auto Scaling DescribeAutoScalingGroups', names.join(', '), false, async () => {
      const found: Group[] = [];
      for (const chunk of chunks(names, groupsPerCall)) {
        const pages = paginateDescribeAutoScalingGroups(
          { client: this.#scaling, pageSize: groupsPerCall },
          { AutoScalingGroupNames: [...chunk] },
          abortOptions(signal),
        );
        for await (const page of pages) found.push(...(page.AutoScalingGroups ?? []).map(groupOf));
      }
      return found;
    });
  }

  machines(instanceIds: readonly string[], signal?: AbortSignal): Promise<readonly Machine[]> {
    return this.#call('EC2 DescribeInstances', `${instanceIds.length} instances`, false, async () => {
      const instances: Instance[] = [];
      // Use a filter: a request by ID fails entirely if one ID no longer exists.
      for (const chunk of chunks(instanceIds, filterValues)) {
        const pages = paginateDescribeInstances(
          { client: this.#ec2 },
          { Filters: [{ Name: 'instance-id', Values: [...chunk] }], IncludeManagedResources: true },
          abortOptions(signal),
        );
        for await (const page of pages)
          instances.push(...(page.Reservations ?? []).flatMap(({ Instances = [] }) => Instances));
      }
      const listed = new Set(instances.map(({ InstanceId }) => InstanceId));
      const notFound = new Set<string>();
      const omitted = instanceIds.filter((id) => !listed.has(id));
      for (const chunk of chunks(omitted, statusesPerCall)) {
        instances.push(...(await this.#describeById(chunk, notFound, signal)));
      }
      const running = instances
        .filter(({ State }) => State?.Name === 'running')
        .map(({ InstanceId = '' }) => InstanceId);
      const statuses = new Map<string, InstanceStatus>();
      for (const chunk of chunks(running, statusesPerCall)) {
        const pages = paginateDescribeInstanceStatus(
          { client: this.#ec2 },
          {
            IncludeAllInstances: true,
            IncludeManagedResources: true,
            Filters: [{ Name: 'instance-state-name', Values: ['running'] }],
            InstanceIds: [...chunk],
          },
          abortOptions(signal),
        );
        for await (const page of pages)
          for (const status of page.InstanceStatuses ?? []) statuses.set(status.InstanceId ?? '', status);
      }
      const byId = new Map(instances.map((instance) => [instance.InstanceId ?? '', instance]));
      return instanceIds.map((instanceId): Machine => {
        const instance = byId.get(instanceId);
        if (instance !== undefined) return machineOf(instance, statuses.get(instanceId));
        const state = notFound.has(instanceId) ? 'missing' : 'unknown';
        return { instanceId, state, zone: '', group: null, checks: 'unknown', fencedBy: null };
      });
    });
  }

  /**
   * A filtered list omits instances during a zone outage, so absence from it proves nothing. Adds to `notFound` the IDs that EC2 says do
   * not exist. An ID that is neither returned nor added is unknown.
   */
  async #describeById(ids: readonly string[], notFound: Set<string>, signal?: AbortSignal): Promise<Instance[]> {
    if (ids.length === 0) return [];
    try {
      const command = new DescribeInstancesCommand({ InstanceIds: [...ids], IncludeManagedResources: true });
      const { Reservations = [] } = await this.#ec2.send(command, abortOptions(signal));
      return Reservations.flatMap(({ Instances = [] }) => Instances);
    } catch (error) {
      const name = awsErrorName(error);
      // EC2 fails a query for instances in an impaired zone. That must not block the recovery of the other zones.
      if (awsErrorCodes[name] === 'unavailable') return [];
      if (name !== 'InvalidInstanceID.NotFound' && name !== 'InvalidInstanceID.Malformed') throw error;
      const words = new Set(String((error as Error).message).split(/[^\w-]+/));
      const named = ids.length === 1 ? ids : ids.filter((id) => words.has(id));
      if (name === 'InvalidInstanceID.NotFound') for (const id of named) notFound.add(id);
      const rest = ids.filter((id) => !named.includes(id));
      const found: Instance[] = [];
      for (const chunk of chunks(rest, named.length === 0 ? 1 : statusesPerCall)) {
        found.push(...(await this.#describeById(chunk, notFound, signal)));
      }
      return found;
    }
  }

  failures(group: string, signal?: AbortSignal) {
    return this.#call('Auto Scaling DescribeScalingActivities', group, false, async () => {
      const answer = await this.#scaling.send(
        new DescribeScalingActivitiesCommand({ AutoScalingGroupName: group, MaxRecords: 20 }),
        abortOptions(signal),
      );
      return failuresOf(answer.Activities ?? []);
    });
  }

  launchHooks(group: string, signal?: AbortSignal) {
    return this.#call('Auto Scaling DescribeLifecycleHooks', group, false, async () => {
      const answer = await this.#scaling.send(
        new DescribeLifecycleHooksCommand({ AutoScalingGroupName: group }),
        abortOptions(signal),
      );
      return (answer.LifecycleHooks ?? [])
        .filter(({ LifecycleTransition }) => LifecycleTransition === 'autoscaling:EC2_INSTANCE_LAUNCHING')
        .map(({ LifecycleHookName = '' }) => LifecycleHookName);
    });
  }

  refresh(group: string, signal?: AbortSignal) {
    return this.#call('Auto Scaling DescribeInstanceRefreshes', group, false, async () => {
      const answer = await this.#scaling.send(
        new DescribeInstanceRefreshesCommand({ AutoScalingGroupName: group, MaxRecords: 5 }),
        abortOptions(signal),
      );
      return activeRefreshOf(answer.InstanceRefreshes ?? []);
    });
  }

  tag(groups: readonly { readonly name: string; readonly tags: Readonly<Record<string, string>> }[]) {
    return this.#call('Auto Scaling CreateOrUpdateTags', namesOf(groups), true, async () => {
      // AWS takes 25 tags per call. One call per group never leaves a group with only some of its tags.
      for (const { name, tags } of groups) {
        const Tags = Object.entries(tags).map(([Key, Value]) => ({
          ...tagOf(name, Key),
          Value,
          PropagateAtLaunch: false,
        }));
        await this.#scaling.send(new CreateOrUpdateTagsCommand({ Tags }));
      }
    });
  }

  untag(groups: readonly { readonly name: string; readonly keys: readonly string[] }[]) {
    return this.#call('Auto Scaling DeleteTags', namesOf(groups), true, async () => {
      for (const { name, keys } of groups)
        await this.#scaling.send(new DeleteTagsCommand({ Tags: keys.map((key) => tagOf(name, key)) }));
    });
  }

  suspend(group: string, processes: readonly string[]) {
    return this.#call('Auto Scaling SuspendProcesses', group, true, async () => {
      await this.#scaling.send(
        new SuspendProcessesCommand({ AutoScalingGroupName: group, ScalingProcesses: [...processes] }),
      );
    });
  }

  resume(group: string, processes: readonly string[]) {
    return this.#call('Auto Scaling ResumeProcesses', group, true, async () => {
      await this.#scaling.send(
        new ResumeProcessesCommand({ AutoScalingGroupName: group, ScalingProcesses: [...processes] }),
      );
    });
  }

  resize(group: string, { min, max, desired }: Partial<GroupSize>) {
    return this.#call('Auto Scaling UpdateAutoScalingGroup', group, true, async () => {
      await this.#scaling.send(
        new UpdateAutoScalingGroupCommand({
          AutoScalingGroupName: group,
          MinSize: min,
          MaxSize: max,
          DesiredCapacity: desired,
        }),
      );
    });
  }

  terminateAndShrink(group: string, instanceIds: readonly string[]) {
    return this.#terminate(group, instanceIds, true);
  }

  terminateMembers(group: string, instanceIds: readonly string[]) {
    return this.#terminate(group, instanceIds, false);
  }

  #terminate(group: string, instanceIds: readonly string[], shrinks: boolean) {
    return this.#call('Auto Scaling TerminateInstanceInAutoScalingGroup', group, true, async () => {
      await this.#counting.send(
        new TerminateInstanceInAutoScalingGroupCommand({
          AutoScalingGroupName: group,
          InstanceIds: [...instanceIds],
          ShouldDecrementDesiredCapacity: shrinks,
        }),
      );
    });
  }

  completeHook(group: string, hook: string, instanceId: string) {
    return this.#call('Auto Scaling CompleteLifecycleAction', instanceId, true, async () => {
      const request = {
        AutoScalingGroupName: group,
        LifecycleHookName: hook,
        InstanceId: instanceId,
        LifecycleActionResult: 'CONTINUE',
      };
      await this.#scaling.send(new CompleteLifecycleActionCommand(request)).catch((error: unknown) => {
        if (awsErrorName(error) !== 'ValidationError') throw error;
      });
    });
  }

  tagMachines(instanceIds: readonly string[], tags: Readonly<Record<string, string>>) {
    return this.#call('EC2 CreateTags', instanceIds.join(', '), true, async () => {
      const Tags = Object.entries(tags).map(([Key, Value]) => ({ Key, Value }));
      await this.#ec2.send(new CreateTagsCommand({ Resources: [...instanceIds], Tags }));
    });
  }

  stopMachines(instanceIds: readonly string[], hard: boolean) {
    return this.#call('EC2 StopInstances', instanceIds.join(', '), true, async () => {
      await this.#ec2.send(new StopInstancesCommand({ InstanceIds: [...instanceIds], Force: hard }));
    });
  }

  startMachines(instanceIds: readonly string[]) {
    return this.#call('EC2 StartInstances', instanceIds.join(', '), true, async () => {
      await this.#ec2.send(new StartInstancesCommand({ InstanceIds: [...instanceIds] }));
    });
  }

  async #call<Answer>(operation: string, target: string, effect: boolean, run: () => Promise<Answer>): Promise<Answer> {
    try {
      return await run();
    } catch (error) {
      throw translateAwsError(error, { operation, target, region: this.region, effect }, autoScalingErrorCodes);
    }
  }
}

function tagOf(group: string, key: string) {
  return { ResourceType: 'auto-scaling-group', ResourceId: group, Key: key } as const;
}

function namesOf(groups: readonly { readonly name: string }[]): string {
  return groups.map(({ name }) => name).join(', ');
}

function chunks<T>(all: readonly T[], size: number): readonly (readonly T[])[] {
  return Array.from({ length: Math.ceil(all.length / size) }, (_, index) =>
    all.slice(index * size, (index + 1) * size),
  );
}
