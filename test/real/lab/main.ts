/** Runs inside the lab's namespaces: starts Temporal, AWS, the hosts and the cluster, then runs the command of its arguments. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { ensureHostInstances } from '../../../sandbox/aws/host-instances.ts';
import { awsFrontPart, motoPart } from '../../../sandbox/aws/parts.ts';
import { seedAws } from '../../../sandbox/aws/seed.ts';
import { ensureSecrets } from '../../../sandbox/files.ts';
import { temporalPart } from '../../../sandbox/temporal/temporal-part.ts';
import { hostInstanceFact } from '../../../sandbox/topology.ts';
import { cloud, followEc2 } from './ec2-hardware.ts';
import { hosts, prepareHosts } from './host.ts';
import { writeImageArchive } from './image-archive.ts';
import { listClusterImages } from './images.ts';
import { createCluster, installEbsCsiDriver } from './kubernetes.ts';
import { awsEndpoint, cluster, gateway, lab, report, temporalAddress } from './layout.ts';
import { configureRekindle } from './rekindle.ts';

/** The sandbox's servers listen on the loopback only; the hosts reach them on the bridge. */
async function expose(address: string, portName: string): Promise<void> {
  const server = createServer({ noDelay: true, allowHalfOpen: true }, (client) => {
    const backend = connect({ host: '127.0.0.1', port: lab.state.knownPort(portName), noDelay: true });
    pipeline(client, backend, client, () => {});
  });
  await once(server.listen(Number(address.split(':').at(-1)), gateway), 'listening');
}

async function startTemporal(): Promise<void> {
  await temporalPart.start(lab);
  await expose(temporalAddress, 'temporal');
}

async function startAws(): Promise<void> {
  await motoPart.start(lab);
  await awsFrontPart.start(lab);
  await expose(awsEndpoint, 'aws-front');
  await seedAws({ ...cloud, cluster, addressBlock: 0, instancesPerGroup: 0, veleroBucket: 'rekindle-velero' });
  const names = hosts.map(({ name }) => name);
  for (const [host, id] of Object.entries(await ensureHostInstances(cloud, names)))
    lab.state.setFact(hostInstanceFact(host), id);
}

await prepareHosts();
ensureSecrets(lab);
await Promise.all([
  startTemporal(),
  startAws(),
  writeImageArchive(lab.path('share', 'cluster-images.tar'), await listClusterImages()),
]);
await Promise.all(hosts.map((host) => host.powerOn()));
report('three hosts booted');
await createCluster();
report('kubeadm cluster is ready');
void followEc2();
await Promise.all([installEbsCsiDriver(), configureRekindle()]);
report('EBS CSI driver is ready');

const [command = '', ...args] = process.argv.slice(2);
const [code] = (await once(spawn(command, args, { stdio: 'inherit' }), 'exit')) as [number | null];
process.exit(code ?? 1);
