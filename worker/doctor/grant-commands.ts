/** The commands with which an administrator grants Kubernetes permissions in one cluster. */
import { resolve } from 'node:path';
import type { AccessEntry, EksApi, EksCluster } from '../../activities/aws/eks/port.ts';
import { findServerContext } from '../../activities/kubernetes/client/client.ts';
import { readEnvironment } from '../../config/environment/environment.ts';
import type { Cluster } from '../../config/schema.ts';
import { allGroups, type Feature, getGroup } from '../../contracts/features.ts';
import { quote, quoteAll } from '../../lib/shell-quote.ts';

/** `rekindle`, with the inventory unless that is the default one. */
export function getCliCommand(): string {
  const { inventoryPath } = readEnvironment();
  return inventoryPath === resolve('rekindle.yaml') ? 'rekindle' : `REKINDLE_CONFIG=${quote(inventoryPath)} rekindle`;
}

export interface Kubectl {
  /** Creates the context, if the kubeconfig has none for the cluster. */
  readonly prepare: readonly string[];
  /** Names its context, so that pasting it cannot change another cluster. */
  readonly command: string;
}

/**
 * For an administrator. The kubeconfig that an inventory names holds the worker's identity, so it is not used.
 * @param eks - null for a cluster without `eks.name`, or if EKS did not describe it
 */
export function findKubectl(
  { context, region }: Pick<Cluster, 'context' | 'region'>,
  eks: Pick<EksCluster, 'arn' | 'endpoint'> | null,
): Kubectl & { readonly context: string } {
  const known = (eks?.endpoint && findServerContext(eks.endpoint)) || context;
  if (known !== undefined || eks === null) return buildKubectl(known ?? 'CONTEXT', []);
  const name = eks.arn.slice(eks.arn.indexOf('/') + 1);
  return buildKubectl(eks.arn, [`aws eks update-kubeconfig --region ${region} --name ${quote(name)}`]);
}

function buildKubectl(context: string, prepare: readonly string[]): Kubectl & { readonly context: string } {
  return { prepare, context, command: `kubectl --context ${quote(context)}` };
}

/** Null if the principal has none. */
export async function findAccessEntry(api: EksApi, principal: string): Promise<AccessEntry | null> {
  // The ARN of a role session has no path. Role names are unique within an account.
  const withoutPath = (arn: string): string => arn.replace(/:role\/.*\//, ':role/');
  const arn = (await api.listAccessEntries()).find((entry) => withoutPath(entry) === withoutPath(principal));
  return arn === undefined ? null : api.getAccessEntry(arn);
}

/** Gives the entry every group of Rekindle. An update replaces the groups, so it repeats the existing ones. */
export function getAccessEntryCommand(
  action: 'create' | 'update',
  { name, region }: { readonly name: string; readonly region: string },
  { principalArn, kubernetesGroups }: AccessEntry,
): string {
  const target = `--region ${region} --cluster-name ${quote(name)} --principal-arn ${quote(principalArn)}`;
  const groups = quoteAll([...new Set([...kubernetesGroups, ...allGroups])]);
  return `aws eks ${action}-access-entry ${target} --kubernetes-groups ${groups}`;
}

export interface GrantTarget {
  /** `rekindle rbac` with the options that select the cluster. */
  readonly rbac: string;
  readonly kubectl: Kubectl;
  readonly eks: { readonly name: string; readonly region: string };
  /** Null if the groups come from elsewhere, such as a certificate or aws-auth. */
  readonly entry: AccessEntry | null;
}

/** One line for a shell. */
export function getGrantCommand({ rbac, kubectl, eks, entry }: GrantTarget, missing: readonly Feature[]): string {
  const groups = missing.map(getGroup);
  const lacksGroup = entry !== null && groups.some((group) => !entry.kubernetesGroups.includes(group));
  const command = [
    ...(lacksGroup ? [getAccessEntryCommand('update', eks, entry)] : []),
    ...kubectl.prepare,
    `${rbac} --features ${missing.join(',')} | ${kubectl.command} apply -f -`,
  ].join(' && ');
  return entry === null ? `${command} # The worker must be in ${groups.join(' and ')}` : command;
}
