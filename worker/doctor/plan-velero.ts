/** The values, the role and the commands that install Velero in an EKS cluster, without static keys. Pure. */
import { join } from 'node:path';
import type { EksCluster } from '../../activities/aws/eks/port.ts';
import { getStackBucket, getStackName, getVeleroName, type VeleroRole } from '../../config/stack.ts';
import { getVeleroInstallCommand, renderVeleroValues, type VeleroIdentity } from '../../config/velero-chart.ts';
import { autoModeDriver } from '../../contracts/ebs-driver.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { quote } from '../../lib/shell-quote.ts';
import type { ProtectionFacts } from './discover-protection.ts';

export interface VeleroRequest {
  /** The cluster's name in the inventory. */
  readonly name: string;
  readonly region: string;
  readonly eksName: string;
  readonly cluster: Pick<EksCluster, 'arn' | 'autoMode' | 'oidcIssuer'>;
  /** The administrator's kubeconfig context. */
  readonly context: string;
  readonly folder: string;
  /** Default: the one that the cluster is set up for. */
  readonly identity?: VeleroIdentity | undefined;
  readonly facts: ProtectionFacts;
}

export interface VeleroPlan {
  readonly bucket: string;
  readonly role: VeleroRole;
  readonly roleArn: string;
  /** Contents by path. */
  readonly files: Readonly<Record<string, string>>;
  /** They need the stack, and Velero's namespace. */
  readonly commands: readonly string[];
  readonly notes: readonly string[];
}

export function planVelero(request: VeleroRequest): VeleroPlan {
  const { name, region, eksName, cluster, facts } = request;
  const [, partition, , , account = ''] = cluster.arn.split(':');
  const roleName = getVeleroName(getStackName(name, region));
  const roleArn = `arn:${partition}:iam::${account}:role/${roleName}`;
  const bucket = getVeleroName(getStackBucket(name, region, account));
  const byIrsa = (request.identity ?? chooseIdentity(request)) === 'irsa';
  // The AWS plugin skips the volumes of Auto Mode. CSI snapshots then replace it for every driver.
  const byCsi = cluster.autoMode || facts.ebsDrivers.includes(autoModeDriver);
  const drivers = [...new Set([autoModeDriver, ...facts.ebsDrivers])];
  const csiDrivers = byCsi ? drivers.filter((driver) => !facts.driversWithClass.includes(driver)) : null;
  const file = join(request.folder, `rekindle-${name}-velero.yaml`);
  const values = renderVeleroValues({ eksName, region, bucket, irsaRoleArn: byIrsa ? roleArn : null, csiDrivers });
  return {
    bucket,
    role: { name: roleName, oidcProvider: byIrsa ? getOidcProvider(request) : null },
    roleArn,
    files: { [file]: values },
    commands: [
      ...(byIrsa ? listIrsaCommands(request) : listPodIdentityCommands(request)),
      ...(byCsi && !facts.hasSnapshotApi ? [getAddonCommand(request, 'snapshot-controller')] : []),
      getVeleroInstallCommand(request.context, file),
    ],
    notes: [
      `Velero is missing. The commands install it with ${byIrsa ? 'IRSA' : 'Pod Identity'}${byCsi ? ', and CSI snapshots for Auto Mode' : ''}.`,
    ],
  };
}

/** Auto Mode has the agent built in. */
function hasPodIdentity({ cluster, facts }: VeleroRequest): boolean {
  return cluster.autoMode || facts.hasPodIdentityAgent;
}

function chooseIdentity(request: VeleroRequest): VeleroIdentity {
  return !hasPodIdentity(request) && request.facts.usesIrsa ? 'irsa' : 'pod-identity';
}

function getOidcProvider({ eksName, cluster }: VeleroRequest): string {
  if (cluster.oidcIssuer !== undefined) return cluster.oidcIssuer.replace('https://', '');
  throw new RekindleError('precondition-unmet', `EKS cluster ${eksName} has no OIDC issuer, which IRSA needs`, {
    advice: 'Pass --velero-identity pod-identity.',
  });
}

function listPodIdentityCommands(request: VeleroRequest): string[] {
  return hasPodIdentity(request) ? [] : [getAddonCommand(request, 'eks-pod-identity-agent')];
}

function listIrsaCommands({ region, eksName, facts }: VeleroRequest): string[] {
  if (facts.usesIrsa) return [];
  return [`eksctl utils associate-iam-oidc-provider --region ${region} --cluster ${quote(eksName)} --approve`];
}

/** Not part of the stack, whose deletion would remove an add-on that other workloads use by then. */
function getAddonCommand({ region, eksName }: VeleroRequest, addon: string): string {
  const target = `--region ${region} --cluster-name ${quote(eksName)} --addon-name ${addon}`;
  return `aws eks create-addon ${target} && aws eks wait addon-active ${target}`;
}
