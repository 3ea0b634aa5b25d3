/**
 * Makes the hosts follow the emulated EC2: a host has power while its instance is running, and an attached EBS volume is a loop
 * device in the host's /dev, named as on a Nitro instance. The image file is in the volume's directory, which the AWS front copies
 * for a snapshot.
 */
import {
  closeSync,
  existsSync,
  fstatSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  renameSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { DescribeVolumesCommand, EC2Client } from '@aws-sdk/client-ec2';
import { homeRegion } from '../../../sandbox/aws/account.ts';
import { frozen } from '../../../sandbox/aws/frozen-processes.ts';
import { type HostCloud, hostInstances } from '../../../sandbox/aws/host-instances.ts';
import { sandboxCredentials } from '../../../sandbox/environment-file.ts';
import { hosts as controlPlane, drillHost, type Host } from './host.ts';
import { awsEndpoint, lab, report } from './layout.ts';
import { run } from './run.ts';

export const cloud: HostCloud = { endpoint: awsEndpoint, credentials: sandboxCredentials };
/** With an administrator's permissions. */
export const ec2 = new EC2Client({ ...cloud, region: homeRegion });

interface Disk {
  readonly host: Host;
  readonly loop: string;
  readonly imageFd: number;
  readonly loopFd: number;
  /** The device node and its link, as the lab sees them. */
  readonly files: readonly string[];
}

const hosts = [...controlPlane, drillHost];

/** By volume id. */
const disks = new Map<string, Disk>();

function imageOf(volumeId: string): string {
  return lab.path('volumes', volumeId, 'disk.img');
}

async function plug(volumeId: string, bytes: number, host: Host): Promise<void> {
  const imageFd = openSync(imageOf(volumeId), 'a');
  ftruncateSync(imageFd, bytes);
  const loop = await run(['losetup', '--find', '--show', imageOf(volumeId)]);
  // Detaching an open loop device only marks it: the kernel releases it with its last user, however the run ends.
  const loopFd = openSync(loop, 'r');
  await run(['losetup', '--detach', loop]);
  const device = `/dev/nvme${loop.replace('/dev/loop', '')}n1`;
  const link = host.path(`/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_${volumeId.replace('-', '')}`);
  await run(['cp', '--archive', loop, host.path(device)]);
  mkdirSync(host.path('/dev/disk/by-id'), { recursive: true });
  symlinkSync(device, link);
  disks.set(volumeId, { host, loop, imageFd, loopFd, files: [host.path(device), link] });
}

async function resize(disk: Disk, bytes: number): Promise<void> {
  ftruncateSync(disk.imageFd, bytes);
  await run(['losetup', '--set-capacity', disk.loop]);
}

/** The volume keeps what reached the device. What is still in the host's page cache is lost, and further I/O fails. */
async function unplug(volumeId: string, disk: Disk): Promise<void> {
  const image = imageOf(volumeId);
  try {
    await run(['cp', '--sparse=always', image, `${image}.detached`]);
    renameSync(`${image}.detached`, image);
  } catch (error) {
    // The volume may have been deleted.
    if (existsSync(image)) throw error;
  }
  await resize(disk, 0);
  for (const file of disk.files) rmSync(file, { force: true });
  for (const fd of [disk.imageFd, disk.loopFd]) closeSync(fd);
  disks.delete(volumeId);
}

async function cutPower(host: Host, pid: number): Promise<void> {
  await frozen(pid, async () => {
    for (const [volumeId, disk] of disks) if (disk.host === host) await unplug(volumeId, disk);
    process.kill(pid, 'SIGKILL');
  });
  await host.powerOff();
}

async function reconcile(): Promise<void> {
  const instances = await hostInstances(cloud);
  for (const host of hosts) {
    const [running, { pid }] = [instances.get(host.name)?.state === 'running', host];
    if (running && pid === undefined) await host.powerOn();
    if (!running && pid !== undefined) await cutPower(host, pid);
  }
  const { Volumes = [] } = await ec2.send(new DescribeVolumesCommand({}));
  const wanted = new Map<string, { host: Host; bytes: number }>();
  for (const { VolumeId = '', Size = 0, Attachments = [] } of Volumes) {
    const instanceId = Attachments.find(({ State }) => State === 'attached')?.InstanceId;
    const host = hosts.find(({ name, pid }) => pid !== undefined && instances.get(name)?.id === instanceId);
    // Root volumes have no directory.
    if (host && existsSync(lab.path('volumes', VolumeId))) wanted.set(VolumeId, { host, bytes: Size * 1024 ** 3 });
  }
  for (const [volumeId, disk] of disks) if (wanted.get(volumeId)?.host !== disk.host) await unplug(volumeId, disk);
  for (const [volumeId, { host, bytes }] of wanted) {
    const disk = disks.get(volumeId);
    if (disk === undefined) await plug(volumeId, bytes, host);
    else if (fstatSync(disk.imageFd).size < bytes) await resize(disk, bytes);
  }
}

/** Runs until the process exits. */
export async function followEc2(): Promise<never> {
  for (;;) {
    await reconcile().catch((error: unknown) => report(`hosts and disks do not match EC2 yet: ${error}`));
    await sleep(500);
  }
}
