/** All controllers of one cluster in one process. */

import { join } from 'node:path';
import type { SandboxContext } from '../context.ts';
import { getAdminCredentials } from '../environment-file.ts';
import { egressFolder } from '../network/pod-egress.ts';
import { runPodNetwork } from '../network/pod-network.ts';
import { ownerVariable } from '../processes/detached-process.ts';
import { waitFor } from '../processes/wait-for.ts';
import { awsClusterName, findCluster, isEks } from '../topology.ts';
import { Cloud } from './cloud.ts';
import { createView, runView, viewIsReady } from './cluster-view.ts';
import { createAttacher } from './csi/attacher.ts';
import { createProvisioner } from './csi/provisioner.ts';
import { createSnapshotController } from './csi/snapshot-controller.ts';
import { createSnapshotter } from './csi/snapshotter.ts';
import { createEbsDriver } from './drivers/ebs-driver.ts';
import { createRbdDriver } from './drivers/rbd-driver.ts';
import { runHostMachines } from './host-machines.ts';
import { DatabaseContainer } from './kubelet/database-container.ts';
import { createImagePuller } from './kubelet/image-pull.ts';
import { PodController } from './kubelet/pod-controller.ts';
import { createProcessPods } from './kubelet/process-pods.ts';
import { ShellPods } from './kubelet/shell-pods.ts';
import { createVolumesInUse } from './kubelet/volumes-in-use.ts';
import { KubernetesApi } from './kubernetes/kubernetes-api.ts';
import { runManagedDrains } from './nodes/managed-drain.ts';
import { NodeController } from './nodes/node-controller.ts';
import { partitionedFile } from './nodes/partitioned-instances.ts';
import { serverKinds } from './servers/server-kinds.ts';
import { userAgent } from './user-agent.ts';
import { podsDirectory, serverRoots, volumeRoots } from './volume-roots.ts';

export interface ControllersOptions {
  readonly context: SandboxContext;
  readonly cluster: string;
  readonly kubeconfig: string;
  readonly endpoint: string;
  readonly region: string;
  /** The directory of `postgres`, `initdb` and `psql`. */
  readonly postgresql: string;
  /** Called once everything has been read and the work has begun. */
  readonly onReady: () => void;
}

/** Runs until the process ends; what runs for pods outlives it. `signal` ends it earlier. */
export async function runControllers(
  options: ControllersOptions,
  signal: AbortSignal = new AbortController().signal,
): Promise<void> {
  const { context, cluster } = options;
  const { report } = context;
  const api = KubernetesApi.open(options.kubeconfig, cluster, userAgent);
  const credentials = getAdminCredentials(findCluster(context, cluster));
  const aws = { endpoint: options.endpoint, region: options.region, credentials };
  const cloud = new Cloud(aws);
  const awsName = awsClusterName(context, cluster);
  const roots = volumeRoots(context);
  const view = createView({
    cluster,
    api,
    report,
    drivers: [
      createEbsDriver({ cloud, cluster: awsName, directoryOf: (volumeId) => join(roots.ebs, volumeId) }),
      createRbdDriver(roots.ceph),
    ],
  });
  const nodes = new NodeController({ view, cloud, awsName, partitionedFile: partitionedFile(context.dir, cluster) });
  const databases = new DatabaseContainer({
    api,
    cluster,
    network: egressFolder(context.dir, cluster),
    roots: serverRoots(context),
    kinds: serverKinds({
      place: {
        binaries: options.postgresql,
        logs: context.path('logs'),
        templates: context.path('controllers', 'templates', cluster),
        environment: { [ownerVariable]: context.dir },
      },
      freePort: (owner) => context.state.port(owner),
      report,
    }),
  });
  void runPodNetwork(view, egressFolder(context.dir, cluster), signal);
  void runHostMachines(context, cluster, options.endpoint, signal);
  const following = runView(view, signal);
  await waitFor('the objects of the cluster', () => viewIsReady(view) || signal.aborted, { timeoutMs: 120_000 });
  if (signal.aborted) return;

  const living = new Set(view.pods.list().map((pod) => pod.metadata?.uid ?? ''));
  await databases.takeOver(living, roots.ceph);
  const machine = (node: string) => nodes.machine(node);
  const pods = new PodController({
    view,
    databases,
    shells: new ShellPods({
      view,
      podsDirectory: podsDirectory(context, cluster),
      postgresql: options.postgresql,
      environment: { [ownerVariable]: context.dir },
    }),
    machine,
    podsDirectory: podsDirectory(context, cluster),
    pullImage: createImagePuller({ endpoint: options.endpoint, credentials }),
  });
  const beforeDetach = (source: { handle: string; driver: string }, node: { name: string }) =>
    pods.release(source, node.name);
  const controllers = [
    pods,
    createProcessPods(context, view, machine),
    createVolumesInUse({ view, machine }),
    createProvisioner(view),
    createAttacher({ view, beforeDetach }),
    createSnapshotController(view),
    createSnapshotter(view),
  ];
  for (const store of [view.nodes, view.pods, view.claims, view.volumes, view.attachments]) store.announce();
  for (const store of [view.snapshots, view.snapshotContents]) store.announce();
  if (isEks(context)) void runManagedDrains(view, aws, awsName, signal);
  options.onReady();
  await Promise.all([nodes.run(signal), following]);
  for (const controller of controllers) controller.stop();
}
