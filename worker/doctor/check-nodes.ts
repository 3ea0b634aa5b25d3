import type { AutoScalingRegion } from '../../activities/aws/autoscaling/port.ts';
import type { EksApi } from '../../activities/aws/eks/port.ts';
import { type QuotaRegion, standardVcpus } from '../../activities/aws/quotas/port.ts';
import { quote } from '../../lib/shell-quote.ts';
import { plural } from '../../lib/text.ts';
import { type Finding, fail, ok, runCheck, warn } from './finding.ts';

export interface ClusterGroups {
  /** The name in the tag `kubernetes.io/cluster/<name>`. */
  readonly awsName: string;
  readonly inventoryGroups: readonly string[];
  /** Null for a cluster without `eks.name`. */
  readonly eks: Pick<EksApi, 'listNodeGroups'> | null;
}

/**
 * Checks that the groups exist, can be read, and have the tag that the IAM policy requires. Auto Scaling has no dry run, so the
 * permission to change a group cannot be tested.
 */
export function checkAutoScalingGroups(
  cluster: string,
  { awsName, inventoryGroups, eks }: ClusterGroups,
  region: AutoScalingRegion,
): Promise<readonly Finding[]> {
  const check = `cluster ${cluster}: Auto Scaling groups`;
  const mend = 'Attach deploy/iam/orchestrator.json to the role of the cluster.';
  return runCheck(check, mend, async (signal) => {
    const managed = (await eks?.listNodeGroups())?.flatMap(({ autoScalingGroups }) => autoScalingGroups) ?? [];
    const names = [...new Set([...inventoryGroups, ...managed])];
    if (names.length === 0) {
      if (eks !== null) return [ok(check, 'none configured, and the cluster has no managed node group')];
      const fix = `To replace nodes in Auto Scaling groups, list the groups in clusters.${cluster}.autoScalingGroups.`;
      return [warn(check, 'none configured', fix)];
    }
    const groups = await region.groups(names, signal);
    const unknown = names.filter((name) => !groups.some((group) => group.name === name));
    if (unknown.length > 0) {
      return [fail(check, `not found: ${unknown.join(', ')}`, `Correct clusters.${cluster}.autoScalingGroups.`)];
    }
    const tag = `kubernetes.io/cluster/${awsName}`;
    const untagged = groups.filter(({ tags }) => tags[tag] !== 'owned').map(({ name }) => name);
    if (untagged.length > 0) {
      const tags = untagged.map((name) =>
        quote(`ResourceId=${name},ResourceType=auto-scaling-group,Key=${tag},Value=owned,PropagateAtLaunch=true`),
      );
      const found = `${untagged.join(', ')}: no tag ${tag}=owned, so deploy/iam denies every change`;
      const fix = `If AWS knows the cluster by another name, set clusters.${cluster}.eks.name. Otherwise: aws autoscaling create-or-update-tags --region ${region.region} --tags ${tags.join(' ')}`;
      return [fail(check, found, fix)];
    }
    const members = groups.flatMap((group) => group.members.map(({ instanceId }) => instanceId));
    await Promise.all([
      region.machines(members, signal),
      ...groups.flatMap(({ name }) => [
        region.failures(name, signal),
        region.launchHooks(name, signal),
        region.refresh(name, signal),
      ]),
    ]);
    const stopped = groups.filter(({ suspended }) => suspended.includes('Launch') || suspended.includes('Terminate'));
    const found = `${plural(groups.length, 'group')} with ${plural(members.length, 'instance')}; activities, lifecycle hooks and instance refreshes can be read`;
    if (stopped.length === 0) return [ok(check, found)];
    const summary = stopped.map(({ name, suspended }) => `${name} (${suspended.join(', ')})`).join('; ');
    return [
      warn(
        check,
        `${found}; suspended: ${summary}`,
        'Resume the Launch and Terminate processes. node-replacement requires them.',
      ),
    ];
  });
}

/** Without the quota, a plan cannot warn that its launches exceed it. The recovery still runs. */
export function checkVcpuQuota(cluster: string, region: QuotaRegion): Promise<readonly Finding[]> {
  const check = `cluster ${cluster}: vCPU quota`;
  return runCheck(check, 'Check network access to the Service Quotas endpoint.', async (signal) => {
    try {
      return [ok(check, `${standardVcpus} can be read: ${await region.standardVcpus(signal)}`)];
    } catch (error) {
      const found = `not read: ${error instanceof Error ? error.message : String(error)}`;
      return [warn(check, found, 'Grant ReadVcpuQuota of deploy/iam/orchestrator.json to the role of the worker.')];
    }
  });
}
