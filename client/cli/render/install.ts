import { features, listFeatures } from '../../../contracts/features.ts';
import type { ClusterEntry } from '../../../worker/doctor/discover.ts';
import type { ClusterInstall } from '../../../worker/doctor/plan-install.ts';
import { findAccount } from '../init/existing-inventory.ts';
import { columns } from './format.ts';

/** What the files of `rekindle init` allow, once they are applied. */
export function renderGrants(name: string, { entry, operatorArns, veleroRoleArn }: ClusterInstall): string[] {
  const chosen = listFeatures(entry);
  const lines = [
    `In the cluster ${name}, the RBAC file lets the groups rekindle:<feature>:`,
    ...columns(chosen.map((feature) => [`  ${feature}`, features[feature].allows])),
  ];
  if (chosen.some((feature) => features[feature].escalates))
    lines.push('These permissions are enough to become cluster-admin. `--features` grants fewer.');
  if (operatorArns.length === 0) return lines;
  return [
    ...lines,
    '',
    `The stack creates ${entry.roleArn}, which is in those groups.`,
    `${operatorArns.join(', ')} may assume it. Whatever the features, it can:`,
    `  snapshot every EBS volume in ${entry.region}, create volumes from snapshots, and delete those volumes`,
    '  resize the cluster’s Auto Scaling groups, terminate their instances, and start a zonal shift',
    '  use the account’s KMS keys through EC2 and S3',
    `  write to the bucket ${entry.buckets.artefacts}`,
    ...(entry.buckets.velero === undefined
      ? []
      : [`  read the backups in ${entry.buckets.velero}, with their Secrets`]),
    ...(entry.policies?.backups?.default?.copies ?? []).map(
      ({ region }) => `  copy snapshots and backups to ${region}, and lock or delete those copies`,
    ),
    ...(veleroRoleArn === null ? [] : ['', ...renderVeleroGrants(veleroRoleArn, entry)]),
  ];
}

function renderVeleroGrants(roleArn: string, { region, buckets }: ClusterEntry): string[] {
  return [
    `It also creates ${roleArn} for Velero, which is cluster-admin. That role can:`,
    `  snapshot every EBS volume in ${region}, create volumes, and delete the snapshots of any Velero there`,
    '  use the account’s KMS keys through EC2 and S3',
    `  write to and delete from the bucket ${buckets.velero}`,
  ];
}

/** @param existing - the clusters that the inventory had before */
export function renderNextSteps(
  installs: readonly ClusterInstall[],
  existing: readonly ClusterEntry[],
  rekindle: string,
): string[] {
  const entries = [...existing, ...installs.map(({ entry }) => entry)];
  const hasSeveralAccounts = new Set(entries.flatMap((entry) => findAccount(entry) ?? [])).size > 1;
  const commands = [
    ...installs.flatMap((install) => [
      ...(hasSeveralAccounts ? [`# With the credentials of account ${findAccount(install.entry)}:`] : []),
      ...install.commands,
    ]),
    ...(hasSeveralAccounts ? ['# With credentials that may assume the role of every cluster:'] : []),
    `${rekindle} doctor`,
  ];
  const hasPolicy = installs.some(({ entry }) => entry.policies !== undefined);
  return [
    'Nothing was changed in AWS or a cluster. Run these commands as an administrator:',
    ...commands.map((command) => `  ${command}`),
    '',
    ...(hasPolicy ? [`The proposed backups start after \`${rekindle} schedules apply\`. See docs/protect.md.`] : []),
    'Recover with the commands that `doctor` lists, such as `rekindle recover cluster`. Each shows its plan and asks first.',
  ];
}
