/** Stand-ins for upstream images: the real programs on a Debian base, under the names that their users expect. */
import { dirname, join } from 'node:path';
import { parse } from 'yaml';
import { partVersions } from '../../../sandbox/parts/catalogue.ts';
import type { Image } from './image-archive.ts';
import { labSource, partPath } from './layout.ts';

export const toolsImage = 'localhost/tools:1';
export const ebsCsiImage = `localhost/aws-ebs-csi-driver:${partVersions['ebs-csi-driver']}`;
export const postgresImage = 'localhost/postgres:15';
export const etcdImageTag = `${partVersions.etcd}-0`;

async function postgres(tag: string): Promise<Image> {
  const entrypoint = { '/usr/local/bin/docker-entrypoint.sh': labSource('postgres-entrypoint.sh') };
  return {
    tag,
    layers: [await partPath('debian-base'), await partPath('debian-postgresql'), entrypoint],
    config: {
      Env: [
        'PATH=/usr/lib/postgresql/15/bin:/usr/local/bin:/usr/bin',
        'PGDATA=/var/lib/postgresql/data',
        'LANG=C.UTF-8',
      ],
      Entrypoint: ['docker-entrypoint.sh'],
      Cmd: ['postgres'],
      StopSignal: 'SIGINT',
    },
  };
}

export async function listClusterImages(): Promise<Image[]> {
  const [base, tools] = [await partPath('debian-base'), await partPath('debian-tools')];
  // Without this file, nft lists protocols by number. kube-proxy's hourly full sync then deletes every Service's rules as stale.
  const protocols = { '/etc/protocols': await partPath('debian-host', 'etc', 'protocols') };
  const kubernetes = async (program: string): Promise<Image> => ({
    tag: `registry.k8s.io/${program}:v${partVersions.kubeadm}`,
    layers: [base, tools, protocols, { [`/usr/local/bin/${program}`]: await partPath('kubeadm', 'bin', program) }],
  });
  const programs = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kube-proxy'];
  const sleep = { Entrypoint: ['/bin/sleep', 'infinity'] };
  return [
    ...(await Promise.all(programs.map(kubernetes))),
    { tag: `registry.k8s.io/etcd:${etcdImageTag}`, layers: [base, { '/usr/local/bin/etcd': await partPath('etcd') }] },
    { tag: 'registry.k8s.io/pause:3.10.1', layers: [base], config: sleep },
    { tag: toolsImage, layers: [base, tools], config: sleep },
    { tag: ebsCsiImage, layers: [base, tools, { '/usr/bin': await partPath('ebs-csi-driver', 'bin') }] },
    await postgres(postgresImage),
  ];
}

/** For the services of `docker-compose.yml` outside its `monitoring` profile, except the Temporal UI. */
export async function listComposeImages(composeFile: string): Promise<Image[]> {
  const { services } = parse(composeFile, { merge: true }) as { services: Record<string, { image: string }> };
  const tagOf = (service: string): string => services[service]?.image ?? service;
  const built = dirname(await partPath('temporal-server'));
  const layers = [
    await partPath('debian-base'),
    await partPath('debian-tools'),
    {
      '/usr/local/bin/temporal': await partPath('temporal'),
      '/usr/local/bin/temporal-server': join(built, 'server'),
      '/usr/local/bin/temporal-sql-tool': join(built, 'sql'),
      '/etc/passwd': labSource('temporal-passwd'),
      '/etc/temporal': await partPath('temporal-server-files'),
      '/etc/temporal/entrypoint.sh': labSource('temporal-entrypoint.sh'),
    },
  ];
  const config = { WorkingDir: '/etc/temporal', Cmd: ['/etc/temporal/entrypoint.sh'] };
  return [
    await postgres(tagOf('postgresql')),
    { tag: tagOf('schema'), layers, config },
    { tag: tagOf('temporal'), layers, config },
  ];
}
