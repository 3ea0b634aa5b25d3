/** How to get the parts that only `npm run test:real` needs. */
import { cpSync } from 'node:fs';
import { basename, join } from 'node:path';
import { type PartName, partVersions } from './catalogue.ts';
import { condaEnvironment } from './conda-packages.ts';
import { createDebianBase, createDebianLayer } from './debian-layers.ts';
import { buildCommand, buildFromModule, moduleDirectory } from './go-build.ts';
import { cachedOnly, type Recipe } from './recipe.ts';

function debianLayer(name: PartName, packages: readonly string[]): Recipe {
  return cachedOnly(name, 'tree', async (dir, report, ensurePart) =>
    createDebianLayer(dir, (await ensurePart('debian-base', report)).path, packages, report),
  );
}

const ebsDriverModule = 'github.com/kubernetes-sigs/aws-ebs-csi-driver';
const csiSidecars = [
  'external-provisioner/v6/cmd/csi-provisioner',
  'external-attacher/v4/cmd/csi-attacher',
  'external-resizer/v2/cmd/csi-resizer',
  'node-driver-registrar/cmd/csi-node-driver-registrar',
];

/** The driver and its sidecars in `bin`, and the driver's own manifests in `manifests`. */
const ebsCsiDriver = cachedOnly('ebs-csi-driver', '.', async (dir, report) => {
  const build = (goPackage: string, program: string): Promise<void> =>
    buildFromModule('ebs-csi', goPackage, join(dir, 'bin', program), `${program}: building from source`, report);
  await build(`${ebsDriverModule}/cmd`, 'aws-ebs-csi-driver');
  for (const sidecar of csiSidecars) await build(`github.com/kubernetes-csi/${sidecar}`, basename(sidecar));
  const source = await moduleDirectory(ebsDriverModule, partVersions['ebs-csi-driver']);
  cpSync(join(source, 'deploy/kubernetes/base'), join(dir, 'manifests'), { recursive: true });
});

export const realHostRecipes = {
  kubeadm: condaEnvironment('kubeadm', ['kubernetes-server', 'kubernetes-node', 'kubernetes-client']),
  nodejs: condaEnvironment('nodejs', ['nodejs']),
  coredns: condaEnvironment('coredns', ['coredns']),
  crictl: cachedOnly('crictl', 'crictl', (dir, report) =>
    buildCommand('sigs.k8s.io/cri-tools/cmd/crictl', partVersions.crictl, dir, 'crictl: building from source', report),
  ),
  'ebs-csi-driver': ebsCsiDriver,
  'temporal-server-files': cachedOnly('temporal-server-files', 'files', async (dir) => {
    const source = await moduleDirectory('go.temporal.io/server', partVersions['temporal-server-files']);
    for (const path of ['config/docker.yaml', 'schema/postgresql'])
      cpSync(join(source, path), join(dir, 'files', path), { recursive: true });
  }),
  'debian-base': cachedOnly('debian-base', 'tree', (dir, report) =>
    createDebianBase(dir, partVersions['debian-base'], report),
  ),
  'debian-host': debianLayer('debian-host', [
    ...['systemd', 'dbus', 'iproute2', 'iptables', 'nftables', 'procps', 'ca-certificates'],
    ...['containerd', 'runc', 'containernetworking-plugins', 'docker.io', 'buildah'],
  ]),
  'debian-tools': debianLayer('debian-tools', ['nftables', 'xfsprogs', 'busybox-static', 'netcat-openbsd']),
  'debian-postgresql': debianLayer('debian-postgresql', ['postgresql']),
} as const satisfies Partial<Record<PartName, Recipe>>;
