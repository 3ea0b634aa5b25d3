/** The AWS-like timing of `npm run bench -- rto`. docs/benchmarks.md gives the source of each value. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { FaultKind, type FrontAdmin } from '../../../sandbox/aws/admin-client.ts';

/** Seconds. */
export const waits = {
  apiCall: 0.1,
  s3Call: 0.03,
  temporalCall: 0.05,
  createVolume: 4,
  attach: 4,
  detach: 4,
  launch: 60,
  terminate: 30,
  startApplication: 10,
} as const;

/** EC2 has one token bucket for each action. */
const buckets = {
  'Describe*': { size: 100, refillPerSecond: 20 },
  'List*': { size: 100, refillPerSecond: 20 },
  'Create*': { size: 100, refillPerSecond: 5 },
} as const;

/** Latency and throttling spare the sandbox's controllers, which poll EC2 in place of a kernel and a batching driver. */
export async function applyAwsTiming(front: FrontAdmin): Promise<void> {
  await front.setTiming({
    volumeCreating: waits.createVolume * 1000,
    attaching: waits.attach * 1000,
    detaching: waits.detach * 1000,
    instancePending: waits.launch * 1000,
    instanceShuttingDown: waits.terminate * 1000,
  });
  for (const userAgent of ['rekindle', 'aws-cli']) {
    for (const service of ['ec2', 'autoscaling', 'sts', 'servicequotas'])
      await front.delay({ userAgent, service }, waits.apiCall * 1000);
    await front.delay({ userAgent, service: 's3' }, waits.s3Call * 1000);
    for (const [action, bucket] of Object.entries(buckets))
      await front.addFault({ kind: FaultKind.throttle, userAgent, service: 'ec2', action, bucket });
  }
}

/** A loopback proxy that adds half of the round trip to Temporal in each direction. Returns its address. It ends with the process. */
export async function delayTemporal(port: number): Promise<string> {
  // Timers of equal length fire in the order in which they were set.
  const later = (action: () => void) => void setTimeout(action, (waits.temporalCall * 1000) / 2);
  const forward = (from: Socket, to: Socket) =>
    from
      .setNoDelay()
      .on('data', (data) => later(() => to.write(data)))
      .on('close', () => later(() => to.destroy()))
      .on('error', () => {});
  const server = createServer((client) => {
    const upstream = connect(port, '127.0.0.1');
    forward(client, upstream);
    forward(upstream, client);
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

export interface Needs {
  /** EBS volumes to create. */
  readonly volumes: number;
  /** Seconds until the necessary instances can be Ready; 0 if none is needed. */
  readonly launchSeconds: number;
}

/** The critical path in seconds: volumes and instances in parallel, then one attachment and the start of the application. */
export function computeFloor({ volumes, launchSeconds }: Needs): number {
  const { size, refillPerSecond } = buckets['Create*'];
  const creation = volumes === 0 ? 0 : Math.max(0, volumes - size) / refillPerSecond + waits.createVolume;
  return waits.apiCall + Math.max(creation, launchSeconds) + waits.attach + waits.startApplication;
}
