/** One backup that the real Velero takes of a cluster with controllers, and two empty API servers to restore it into. */
import { CreateBucketCommand } from '@aws-sdk/client-s3';
import { buckets } from '../../sandbox/aws/account.ts';
import { awsFrontPart, motoPart } from '../../sandbox/aws/parts.ts';
import type { SandboxContext } from '../../sandbox/context.ts';
import { controlPlanePart } from '../../sandbox/hosts/control-plane-part.ts';
import { linkParts } from '../../sandbox/parts/binaries-directory.ts';
import { stopProcess } from '../../sandbox/processes/detached-process.ts';
import { temporarySandbox } from '../../sandbox/temporary-sandbox.ts';
import { findCluster } from '../../sandbox/topology.ts';
import { installVelero, placePlugin, startVeleroServer, veleroPartName } from '../../sandbox/velero/velero-part.ts';
import { takeBackup, veleroNamespace } from '../worlds/restores/restore-world.ts';
import { sandboxS3 } from '../worlds/sandbox-s3.ts';
import { type ApiServer, emptyServer, sourceServer } from './api-servers.ts';

export interface ConformanceGround {
  readonly context: SandboxContext;
  /** With controllers, and what is backed up. */
  readonly source: ApiServer;
  /** Where Velero restores. */
  readonly byVelero: ApiServer;
  /** Where we restore. */
  readonly byEngine: ApiServer;
  /** Takes a backup of everything in the source, and ends the Velero there. */
  backUp(name: string): Promise<void>;
  /** Starts the Velero that restores. */
  startVelero(): Promise<void>;
  close(): Promise<void>;
}

const cluster = 'prod';

export async function openConformanceGround(report: (line: string) => void = () => {}): Promise<ConformanceGround> {
  const { sandbox, remove } = temporarySandbox('conformance', report, undefined);
  const { context } = sandbox;
  const aws = async () => {
    await motoPart.start(context);
    await awsFrontPart.start(context);
    await makeBuckets(context);
  };
  const clusters = async () => {
    await controlPlanePart({ name: cluster }).start(context);
    return Promise.all([sourceServer(context), emptyServer(context, 'velero'), emptyServer(context, 'engine')]);
  };
  try {
    const [[source, byVelero, byEngine]] = await Promise.all([clusters(), aws()]);
    await linkParts(context, ['velero']);
    await placePlugin(context, cluster, true);
    return {
      ...{ context, source, byVelero, byEngine, close: remove },
      async backUp(name) {
        await installVelero(context, cluster, source.kubeconfig);
        await startVeleroServer(context, cluster, source);
        await takeBackup(
          source.port,
          name,
          ['*'],
          {
            includeClusterResources: true,
            excludedNamespaces: [veleroNamespace],
            snapshotVolumes: false,
          },
          600,
        );
        await stopProcess(context, veleroPartName(cluster));
      },
      async startVelero() {
        await installVelero(context, cluster, byVelero.kubeconfig);
        await startVeleroServer(context, cluster, byVelero);
      },
    };
  } catch (error) {
    await remove();
    throw error;
  }
}

async function makeBuckets(context: SandboxContext): Promise<void> {
  const client = sandboxS3(`http://127.0.0.1:${context.state.knownPort('aws-front')}`);
  for (const Bucket of [findCluster(context, cluster).veleroBucket, buckets.artefacts.name]) {
    await client.send(new CreateBucketCommand({ Bucket }));
  }
  client.destroy();
}
