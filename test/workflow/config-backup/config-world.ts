import { randomUUID } from 'node:crypto';
import { Client, Connection } from '@temporalio/client';
import { NativeConnection, Worker, type WorkflowBundle } from '@temporalio/worker';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import { createConfigurationActivities } from '../../../activities/storage/config-archives/activities.ts';
import { ageFiles } from '../../../activities/storage/config-archives/client.ts';
import type { ConfigurationActivities } from '../../../activities/storage/config-archives/contract.ts';
import type { KeyRing } from '../../../config/keys/key-ring.ts';
import { failureInterceptor } from '../../../worker/interceptors/failure.ts';
import { FakeKubernetes } from '../../adapters/fake-kubernetes.ts';
import { FakeS3Region } from '../../adapters/fake-s3.ts';
import { bundledWorkflows } from '../../worlds/bundled-workflows.ts';
import { LadderWorld } from '../engine/ladder-run.ts';

/** The real `config-backup` on a real Temporal, of a cluster and a bucket in memory. */
export class ConfigWorld {
  readonly taskQueue = `config-${randomUUID()}`;
  readonly client: Client;
  readonly recipient: string;
  cluster = new FakeKubernetes();
  bucket = new FakeS3Region();
  readonly #identity: string;
  readonly #keys: KeyRing;
  readonly #bundle: WorkflowBundle;
  readonly #connection: Connection;
  readonly #native: NativeConnection;

  private constructor(
    keys: KeyRing,
    identity: string,
    recipient: string,
    bundle: WorkflowBundle,
    connection: Connection,
    native: NativeConnection,
  ) {
    this.#keys = keys;
    this.#identity = identity;
    this.recipient = recipient;
    this.#bundle = bundle;
    this.#connection = connection;
    this.#native = native;
    this.client = new Client({ connection });
  }

  static async open(address: string, keys: KeyRing): Promise<ConfigWorld> {
    const bundle = await bundledWorkflows(
      new URL('../../../workflows/scenarios/config-backup/workflow.ts', import.meta.url),
    );
    const identity = await generateIdentity();
    const recipient = await identityToRecipient(identity);
    const connection = await Connection.connect({ address });
    return new ConfigWorld(keys, identity, recipient, bundle, connection, await NativeConnection.connect({ address }));
  }

  async close(): Promise<void> {
    await this.#native.close();
    await this.#connection.close();
  }

  /** Runs a worker on our own activities, or what `change` makes of them. */
  async withWorker<T>(
    use: () => Promise<T>,
    change: (own: ConfigurationActivities) => Partial<ConfigurationActivities> = () => ({}),
  ): Promise<T> {
    const own = this.#activities();
    const { admitRecovery, acquireScopes, releaseScopes, saveReport } = new LadderWorld().activities();
    const worker = await Worker.create({
      connection: this.#native,
      taskQueue: this.taskQueue,
      workflowBundle: this.#bundle,
      activities: {
        admitRecovery: async (asked: { input: object }) =>
          admitRecovery({ input: { rungs: ['any'], ...asked.input } as never }),
        ...{ acquireScopes, releaseScopes, saveReport, ...own, ...change(own) },
      },
      interceptors: { activity: [failureInterceptor] },
    });
    return worker.runUntil(use);
  }

  #activities(): ConfigurationActivities {
    return createConfigurationActivities({
      clusters: this.cluster.clusters,
      stores: this.bucket.regions,
      age: ageFiles,
      recipients: () => [this.recipient],
      identities: () => [this.#identity],
      keepCount: () => 30,
      keys: () => this.#keys,
    });
  }
}
