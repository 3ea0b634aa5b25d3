/** Tries the removal of a leftover without making it, and names the command that would allow a denied one. */

import { getDeployCommand, getStackName } from '../../config/stack.ts';
import { autoModeClusterTag } from '../../contracts/ebs-driver.ts';
import { quote } from '../../lib/shell-quote.ts';
import type { FindInput, Leftover } from './contract.ts';
import { catchRejection, listPvChanges, type RemovalContext } from './remove.ts';

/** Why the API server or EC2 would reject any part of the removal. */
export async function findDenial(context: RemovalContext, leftover: Leftover): Promise<string | undefined> {
  const denials = [await findEc2Denial(context, leftover), await findPvDenial(context, leftover)];
  return denials.filter((one) => one !== undefined).join('; ') || undefined;
}

async function findPvDenial(context: RemovalContext, leftover: Leftover): Promise<string | undefined> {
  for (const change of listPvChanges(context, leftover)) {
    const rejection = await catchRejection(context.port.dryRun(change));
    if (rejection === null || rejection.code === 'not-found') continue;
    const grant = `rekindle rbac -c ${context.place.cluster} --features cleanup | kubectl apply -f -`;
    return `${rejection.message}. Exempt the PV from the admission policy, or if RBAC denies it, run \`${grant}\``;
  }
  return undefined;
}

async function findEc2Denial(
  { ec2, place, storage }: RemovalContext,
  { kind, id }: Leftover,
): Promise<string | undefined> {
  const volume = kind === 'volume' ? storage.volumes.get(id) : undefined;
  if (volume === undefined && kind !== 'snapshot') return undefined;
  const rejection = await catchRejection(ec2.dryRunDeletion(volume ? 'volume' : 'snapshot', id));
  if (rejection?.code !== 'forbidden') return rejection?.message;
  const name = place.ownNames?.[0] ?? place.cluster;
  const key = `kubernetes.io/cluster/${name}`;
  if (volume === undefined || volume.tags[key] === 'owned' || volume.tags[autoModeClusterTag] === name)
    return adviseStackUpdate(place);
  const command = `aws ec2 create-tags --region ${place.region} --resources ${id} --tags ${quote(`Key=${key},Value=owned`)}`;
  return `IAM denies its deletion, and it lacks the cluster's tag. Run \`${command}\``;
}

function adviseStackUpdate({ cluster, region }: FindInput): string {
  const command = `${getDeployCommand(getStackName(cluster, region), region)} --parameter-overrides Cleanup=true`;
  return `IAM denies its deletion. Run \`${command}\`, or attach deploy/iam/cleanup.json to the cluster's role. If the role has that policy, an SCP or a permissions boundary denies it`;
}
