/** Whether the cluster can create and attach EBS volumes. A new EKS cluster has no driver, and one in Auto Mode has no StorageClass for its own. */
import { kinds } from '../../activities/kubernetes/api/kinds.ts';
import type { PersistentVolume, StorageClass } from '../../activities/kubernetes/api/objects.ts';
import type { KubernetesPort } from '../../activities/kubernetes/api/port.ts';
import { getCsiDriver } from '../../activities/kubernetes/scheduler/occupancy.ts';
import { getAwsClusterName } from '../../config/aws-access.ts';
import type { Cluster } from '../../config/schema.ts';
import { autoModeDriver, ebsDriver, inTreeEbs, isEbsDriver } from '../../contracts/ebs-driver.ts';
import { quote } from '../../lib/shell-quote.ts';
import { formatList, plural } from '../../lib/text.ts';
import { type Finding, fail, nullIfForbidden, ok, runCheck, warn } from './finding.ts';
import type { Kubectl } from './grant-commands.ts';

export interface StorageSetup {
  /** The names of the CSIDriver objects. */
  readonly drivers: readonly string[];
  readonly classes: readonly StorageClass[];
  readonly pvs: readonly PersistentVolume[];
}

export interface StorageTarget {
  /** The name in the inventory. */
  readonly name: string;
  readonly cluster: Cluster;
  readonly kubectl: Kubectl;
}

export function checkEbsDriver(target: StorageTarget, port: KubernetesPort): Promise<readonly Finding[]> {
  const check = `cluster ${target.name}: EBS CSI driver`;
  return runCheck(check, 'Check the API server, then run `rekindle doctor` again.', async (signal) => {
    const setup = await readStorageSetup(port, signal).catch(nullIfForbidden);
    if (setup !== null) return evaluateStorageSetup(target, setup);
    const found = 'unknown: listing CSIDrivers, StorageClasses or PVs is forbidden';
    const fix = `Check that \`${target.kubectl.command} get csidrivers,storageclasses\` lists an EBS driver and a class for it.`;
    return [{ ...warn(check, found, fix), unknown: 'forbidden' }];
  });
}

async function readStorageSetup(port: KubernetesPort, signal: AbortSignal): Promise<StorageSetup> {
  const [drivers, classes, pvs] = await Promise.all([
    port.list(kinds.csiDriver, {}, signal),
    port.list<StorageClass>(kinds.storageClass, {}, signal),
    port.list<PersistentVolume>(kinds.volume, {}, signal),
  ]);
  return { drivers: drivers.map(({ metadata }) => metadata.name), classes, pvs };
}

/** The findings for the driver and the StorageClass. Pure. */
export function evaluateStorageSetup(target: StorageTarget, setup: StorageSetup): readonly Finding[] {
  return [evaluateDriver(target, setup), evaluateClasses(target, setup)];
}

/** The EBS classes of these drivers. The driver of Auto Mode does not serve the in-tree class `gp2`. */
export function listServedClasses(classes: readonly StorageClass[], drivers: readonly string[]): StorageClass[] {
  return classes.filter(({ provisioner }) => {
    const driver = provisioner === inTreeEbs ? ebsDriver : provisioner;
    return isEbsDriver(driver) && drivers.includes(driver);
  });
}

/** A cluster may keep its data elsewhere, so a missing driver fails only if a bound PV needs it. */
function evaluateDriver(target: StorageTarget, { drivers, pvs }: StorageSetup): Finding {
  const check = `cluster ${target.name}: EBS CSI driver`;
  const installed = drivers.filter(isEbsDriver);
  const needed = pvs.filter(({ status }) => status?.phase === 'Bound').map(getCsiDriver);
  const lacking = [ebsDriver, autoModeDriver].find((one) => needed.includes(one) && !installed.includes(one));
  if (lacking !== undefined) {
    const affected = plural(needed.filter((one) => one === lacking).length, 'PV');
    const fix = lacking === ebsDriver ? getDriverCommand(target) : 'Enable EKS Auto Mode for the cluster again.';
    return fail(check, `${lacking} is not installed, so ${affected} cannot be attached`, fix);
  }
  if (installed.length > 0) return ok(check, formatList(installed));
  return warn(check, `${ebsDriver} is not installed, so no pod can use an EBS volume`, getDriverCommand(target));
}

/** Without a driver, it assumes the one that the driver's fix installs. */
function evaluateClasses({ name, kubectl }: StorageTarget, { drivers, classes }: StorageSetup): Finding {
  const check = `cluster ${name}: EBS StorageClass`;
  const [driver = ebsDriver] = drivers.filter(isEbsDriver);
  const served = listServedClasses(classes, [driver, ...drivers]).map(({ metadata }) => metadata.name);
  if (served.length > 0) return ok(check, formatList(served));
  return warn(check, `no StorageClass uses ${driver}`, getClassCommand(kubectl, driver, classes));
}

/** On EKS, eksctl also creates the driver's IAM role. */
function getDriverCommand({ name, cluster, kubectl }: StorageTarget): string {
  if (cluster.kind !== 'eks') {
    const source = 'github.com/kubernetes-sigs/aws-ebs-csi-driver/deploy/kubernetes/overlays/stable/?ref=release-1.62';
    return `${kubectl.command} apply -k ${quote(source)} # The role of the nodes needs AmazonEBSCSIDriverPolicyV2`;
  }
  const create = `eksctl create addon --region ${cluster.region} --cluster ${quote(getAwsClusterName(name, cluster))} --wait`;
  // Not `&&`: the agent may be installed already.
  return `${create} --name eks-pod-identity-agent; ${create} --name aws-ebs-csi-driver --auto-apply-pod-identity-associations`;
}

/** The class does not become the default, which would change other PVCs. */
function getClassCommand(kubectl: Kubectl, provisioner: string, existing: readonly StorageClass[]): string {
  const taken = new Set(existing.map(({ metadata }) => metadata.name));
  let name = 'gp3';
  for (let count = 2; taken.has(name); count += 1) name = `gp3-${count}`;
  const storageClass = {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name },
    provisioner,
    volumeBindingMode: 'WaitForFirstConsumer',
    allowVolumeExpansion: true,
    parameters: { type: 'gp3', encrypted: 'true' },
  };
  const create = `echo ${quote(JSON.stringify(storageClass))} | ${kubectl.command} create -f -`;
  return [...kubectl.prepare, create].join(' && ');
}
