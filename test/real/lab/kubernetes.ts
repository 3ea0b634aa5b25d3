/** The kubeadm cluster on the three hosts, with the EBS CSI driver. */
import { copyFileSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DescribeInstancesCommand } from '@aws-sdk/client-ec2';
import type { V1Container, V1DaemonSet, V1Deployment } from '@kubernetes/client-node';
import { parse } from 'yaml';
import { homeRegion } from '../../../sandbox/aws/account.ts';
import { partVersions } from '../../../sandbox/parts/catalogue.ts';
import { ensureProcess, nodeProgram } from '../../../sandbox/processes/detached-process.ts';
import { hostInstanceFact } from '../../../sandbox/topology.ts';
import { ec2 } from './ec2-hardware.ts';
import { type Host, hosts } from './host.ts';
import { ebsCsiImage, etcdImageTag } from './images.ts';
import { apiEndpoint, awsEnvironment, cluster, lab, labSource, partPath, report } from './layout.ts';
import { type RunOptions, run } from './run.ts';

export interface LabCluster {
  readonly name: string;
  readonly hosts: readonly [Host, ...Host[]];
  readonly endpoint: string;
  readonly kubeconfig: string;
}

export const adminKubeconfig: string = lab.path('admin.conf');
export const production: LabCluster = { name: cluster, hosts, endpoint: apiEndpoint, kubeconfig: adminKubeconfig };

export async function kubectl(
  args: readonly string[],
  options: RunOptions = {},
  { kubeconfig } = production,
): Promise<string> {
  const client = [await partPath('kubeadm', 'bin/kubectl'), '--cache-dir', lab.path('kubectl-cache')];
  return run([...client, '--kubeconfig', kubeconfig, ...args], options);
}

/** Server-side, because large CRDs exceed the annotation of a client-side apply. Objects may name their own namespace. */
export async function apply(namespace: string | null, items: readonly object[], target = production): Promise<void> {
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
  await kubectl(
    ['apply', '--server-side', ...(namespace === null ? [] : ['-n', namespace]), '-f', '-'],
    { input },
    target,
  );
}

export async function importImages(host: Host, archive: string): Promise<void> {
  await host.exec(['ctr', '--namespace=k8s.io', 'images', 'import', `/share/${archive}`]);
}

const kubeadmApi = 'kubeadm.k8s.io/v1beta4';
const kubeadmConfig = '/etc/kubeadm.yaml';

/** There is no cloud controller, so the kubelet registers the provider id and the labels itself. */
async function describeNode(host: Host): Promise<object> {
  const InstanceIds = [lab.state.fact(hostInstanceFact(host.name)) ?? ''];
  const instance = (await ec2.send(new DescribeInstancesCommand({ InstanceIds }))).Reservations?.[0]?.Instances?.[0];
  const zone = instance?.Placement?.AvailabilityZone;
  const labels = [
    `topology.kubernetes.io/region=${homeRegion}`,
    `topology.kubernetes.io/zone=${zone}`,
    `node.kubernetes.io/instance-type=${instance?.InstanceType}`,
  ];
  const kubeletExtraArgs = [
    { name: 'node-ip', value: host.address },
    { name: 'provider-id', value: `aws:///${zone}/${instance?.InstanceId}` },
    { name: 'node-labels', value: labels.join(',') },
  ];
  return { name: host.name, taints: [], imagePullPolicy: 'Never', kubeletExtraArgs };
}

const describeCluster = ({ name, endpoint }: LabCluster): readonly object[] => [
  {
    apiVersion: kubeadmApi,
    kind: 'ClusterConfiguration',
    clusterName: name,
    kubernetesVersion: `v${partVersions.kubeadm}`,
    controlPlaneEndpoint: endpoint,
    networking: { podSubnet: '10.244.0.0/16' },
    etcd: { local: { imageTag: etcdImageTag } },
    dns: { disabled: true },
  },
  {
    apiVersion: 'kubelet.config.k8s.io/v1beta1',
    kind: 'KubeletConfiguration',
    // No image could be pulled again, and the machine's disk, swap and cgroup version are not the hosts' concern.
    imageGCHighThresholdPercent: 100,
    evictionHard: { 'nodefs.available': '0%', 'imagefs.available': '0%', 'nodefs.inodesFree': '0%' },
    failSwapOn: false,
  },
  {
    apiVersion: 'kubeproxy.config.k8s.io/v1alpha1',
    kind: 'KubeProxyConfiguration',
    mode: 'nftables',
    // Any other value would set the machine's nf_conntrack_max.
    conntrack: { maxPerCore: 0 },
  },
];

async function prepareNode(host: Host): Promise<void> {
  await importImages(host, 'cluster-images.tar');
  if (existsSync(lab.path('share', 'rekindle.tar'))) await importImages(host, 'rekindle.tar');
  const ipam = { type: 'host-local', subnet: host.podSubnet, routes: [{ dst: '10.0.0.0/8' }] };
  const plugins = [{ type: 'bridge', bridge: 'cni0', isGateway: true, ipam }];
  await host.writeFile('/etc/cni/net.d/pods.conflist', JSON.stringify({ cniVersion: '1.0.0', name: 'pods', plugins }));
  await host.exec(['systemctl', 'enable', 'kubelet']);
}

async function configure(host: Host, documents: readonly object[]): Promise<void> {
  await host.writeFile(kubeadmConfig, documents.map((document) => JSON.stringify(document)).join('\n---\n'));
}

function kubeadm(host: Host, ...args: string[]): Promise<string> {
  return host.exec(['kubeadm', ...args, '--config', kubeadmConfig]);
}

async function startBalancer(first: Host): Promise<void> {
  await kubeadm(first, 'init', 'phase', 'certs', 'ca');
  copyFileSync(first.path('/etc/kubernetes/pki/ca.crt'), lab.path('ca.crt'));
  const balancer = [apiEndpoint, lab.path('ca.crt'), ...hosts.map(({ address }) => `${address}:6443`)];
  await ensureProcess(lab, {
    name: 'balancer',
    ...nodeProgram(labSource('../../../sandbox/hosts/balancer-main.ts'), balancer),
  });
}

export async function createCluster(target = production): Promise<void> {
  await Promise.all(target.hosts.map(prepareNode));
  report('images imported');
  const [first, ...others] = target.hosts;
  const token = await first.exec(['kubeadm', 'token', 'generate']);
  const certificateKey = await first.exec(['kubeadm', 'certs', 'certificate-key']);
  await configure(first, [
    {
      apiVersion: kubeadmApi,
      kind: 'InitConfiguration',
      bootstrapTokens: [{ token }],
      certificateKey,
      localAPIEndpoint: { advertiseAddress: first.address },
      nodeRegistration: await describeNode(first),
    },
    ...describeCluster(target),
  ]);
  if (others.length > 0) await startBalancer(first);
  await kubeadm(first, 'init', '--upload-certs');
  copyFileSync(first.path('/etc/kubernetes/admin.conf'), target.kubeconfig);
  for (const host of others) {
    await configure(host, [
      {
        apiVersion: kubeadmApi,
        kind: 'JoinConfiguration',
        discovery: { bootstrapToken: { apiServerEndpoint: apiEndpoint, token, unsafeSkipCAVerification: true } },
        controlPlane: { localAPIEndpoint: { advertiseAddress: host.address }, certificateKey },
        nodeRegistration: await describeNode(host),
      },
    ]);
    await kubeadm(host, 'join');
  }
  await kubectl(['wait', '--for=condition=Ready', 'nodes', '--all', '--timeout=3m'], {}, target);
}

/** Writes a kubeconfig with the permissions of these files of `deploy/rbac`, and no others. */
export async function createWorkerKubeconfig(
  file: string,
  features: readonly string[],
  target = production,
): Promise<void> {
  for (const feature of features)
    await kubectl(['apply', '-f', labSource(`../../../deploy/rbac/${feature}.yaml`)], {}, target);
  const groups = features.map((feature) => `--org=rekindle:${feature}`);
  const kubeconfig = await kubeadm(target.hosts[0], 'kubeconfig', 'user', '--client-name=rekindle', ...groups);
  writeFileSync(file, kubeconfig, { mode: 0o600 });
}

/** By container of the driver's manifests. The snapshotter and the liveness probe are not built. */
const csiPrograms: Readonly<Record<string, string>> = {
  'ebs-plugin': 'aws-ebs-csi-driver',
  'csi-provisioner': 'csi-provisioner',
  'csi-attacher': 'csi-attacher',
  'csi-resizer': 'csi-resizer',
  'node-driver-registrar': 'csi-node-driver-registrar',
};

function adaptCsiContainer(
  { livenessProbe: _, readinessProbe: __, ...container }: V1Container,
  cluster: string,
): V1Container[] {
  const program = csiPrograms[container.name];
  if (program === undefined) return [];
  const adapted = { ...container, image: ebsCsiImage, command: [program] };
  if (container.name !== 'ebs-plugin') return [adapted];
  const { args = [], env = [] } = container;
  const tagging = args[0] === 'controller' ? [`--k8s-tag-cluster-id=${cluster}`] : [];
  const aws = Object.entries(awsEnvironment).map(([name, value]) => ({ name, value }));
  return [
    {
      ...adapted,
      args: [...args, '--metadata-sources=kubernetes', ...tagging],
      env: [...env.filter(({ name }) => !(name in awsEnvironment)), ...aws],
    },
  ];
}

/** From the driver's own manifests. */
export async function installEbsCsiDriver(target = production): Promise<void> {
  const dir = await partPath('ebs-csi-driver', 'manifests');
  const files = readdirSync(dir).filter((file) => !['kustomization.yaml', 'node-windows.yaml'].includes(file));
  const objects = files.map(
    (file) =>
      parse(readFileSync(join(dir, file), 'utf8')) as (V1Deployment | V1DaemonSet) & {
        subjects?: { namespace?: string }[];
      },
  );
  for (const object of objects) {
    const pod = object.spec?.template?.spec;
    if (pod) pod.containers = pod.containers.flatMap((one) => adaptCsiContainer(one, target.name));
    for (const subject of object.subjects ?? []) subject.namespace = 'kube-system';
  }
  await apply('kube-system', objects, target);
  for (const workload of ['deployment/ebs-csi-controller', 'daemonset/ebs-csi-node'])
    await kubectl(['-n', 'kube-system', 'rollout', 'status', workload, '--timeout=3m'], {}, target);
}
