import { generateKeyPairSync, randomBytes, randomUUID } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client, Connection, type WorkflowHandle } from '@temporalio/client';
import { type ActivityInterceptorsFactory, NativeConnection, Worker, type WorkflowBundle } from '@temporalio/worker';
import { ActorSigner } from '../../../client/recoveries/actor-signer.ts';
import { readEnvironment } from '../../../config/environment/environment.ts';
import { loadSettings, type Settings } from '../../../config/settings.ts';
import { localHeartbeat, minHeartbeatIntervalMs, resolveHeartbeat } from '../../../contracts/heartbeat.ts';
import { progressQuery } from '../../../contracts/recovery/messages.ts';
import type { Progress } from '../../../contracts/recovery/progress.ts';
import { createDataConverter } from '../../../temporal/data-converter.ts';
import { heartbeatInterceptor } from '../../../worker/interceptors/heartbeat.ts';
import { type Ran, runRekindle } from '../../sandbox/cli/run-rekindle.ts';
import { bundledWorkflows } from '../../worlds/bundled-workflows.ts';
import { LadderWorld } from '../engine/ladder-run.ts';

const bundles = new Map<string, Promise<WorkflowBundle>>();

interface WorkerChoices {
  /** A module of this folder. Default: `workflows.ts`. */
  readonly workflows?: string;
  /** These replace or add to the activities of the ladder. */
  readonly activities?: object;
  readonly create?: typeof Worker.create;
  readonly interceptors?: readonly ActivityInterceptorsFactory[];
}

/** The command line against a real Temporal with encrypted payloads; its worker comes and goes as the test says. */
export class CliWorld {
  readonly ladder = new LadderWorld();
  readonly namespace = `n-${randomBytes(3).toString('hex')}`;
  readonly workflowId: string;
  /** Of this world alone where a test lists recoveries: other files recover `prod` on the same Temporal, with workers that are gone. */
  readonly cluster: string;
  readonly input = JSON.stringify({ namespace: this.namespace, pvc: 'data-db-0' });
  readonly client: Client;
  readonly taskQueue = `cli-${randomUUID()}`;
  readonly #folder: string;
  readonly #connection: Connection;
  readonly #native: NativeConnection;
  /** What a command finds this world by. */
  readonly environment: Readonly<Record<string, string>>;
  #stop: (() => Promise<void>) | null = null;

  private constructor(
    folder: string,
    address: string,
    cluster: string,
    connection: Connection,
    native: NativeConnection,
  ) {
    this.#folder = folder;
    this.cluster = cluster;
    this.workflowId = `volume-rebind/${cluster}/${this.namespace}/data-db-0`;
    this.#connection = connection;
    this.#native = native;
    this.client = new Client({ connection, dataConverter: createDataConverter(join(folder, 'keys.json'), 'client') });
    this.environment = {
      REKINDLE_CONFIG: join(folder, 'rekindle.yaml'),
      REKINDLE_CODEC_KEYS: join(folder, 'keys.json'),
      TEMPORAL_ADDRESS: address,
      TEMPORAL_NAMESPACE: 'default',
    };
  }

  static async open(address: string, cluster = 'prod'): Promise<CliWorld> {
    const folder = await mkdtemp(join(tmpdir(), 'rekindle-cli-'));
    const keys = { keys: [{ id: 'k1', key: randomBytes(32).toString('base64') }] };
    await writeFile(join(folder, 'keys.json'), JSON.stringify(keys), { mode: 0o600 });
    const { privateKey } = generateKeyPairSync('ed25519');
    const pem = privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
    await writeFile(join(folder, 'actor.pem'), pem, { mode: 0o600 });
    const connection = await Connection.connect({ address });
    const world = new CliWorld(folder, address, cluster, connection, await NativeConnection.connect({ address }));
    const { publicKey } = new ActorSigner(pem);
    world.ladder.actorKeys = [publicKey];
    await writeFile(
      join(folder, 'rekindle.yaml'),
      `{version: 1, temporal: {taskQueue: ${world.taskQueue}, heartbeatTimeoutSeconds: 2.7}, server: {actorKeys: ['${publicKey}']},
        clusters: {${cluster}: {kind: eks, context: c, region: us-east-1, buckets: {artefacts: abc}}}}`,
    );
    return world;
  }

  async close(): Promise<void> {
    await this.stopWorker();
    await this.client.workflow
      .getHandle(this.workflowId)
      .terminate()
      .catch(() => {});
    await this.#native.close();
    await this.#connection.close();
    await rm(this.#folder, { recursive: true });
  }

  /** `taskQueue`: default is that of the inventory, which everything else uses. */
  async startWorker(
    taskQueue: string = this.taskQueue,
    {
      workflows = 'workflows.ts',
      activities,
      interceptors = [],
      create = (options) => Worker.create(options),
    }: WorkerChoices = {},
  ): Promise<void> {
    const bundle = bundles.get(workflows) ?? bundledWorkflows(new URL(workflows, import.meta.url));
    bundles.set(workflows, bundle);
    const worker = await create({
      connection: this.#native,
      taskQueue,
      workflowBundle: await bundle,
      activities: { ...this.ladder.activities(), ...activities },
      interceptors: { activity: [heartbeatInterceptor(resolveHeartbeat(localHeartbeat)), ...interceptors] },
      maxHeartbeatThrottleInterval: minHeartbeatIntervalMs,
      dataConverter: createDataConverter(join(this.#folder, 'keys.json'), 'worker'),
      stickyQueueScheduleToStartTimeout: '1 second',
    });
    const running = worker.run();
    this.#stop = async () => {
      worker.shutdown();
      await running;
    };
  }

  async stopWorker(): Promise<void> {
    await this.#stop?.();
    this.#stop = null;
  }

  /** The key by which a server vouches for who acts. */
  get actorKeyFile(): string {
    return join(this.#folder, 'actor.pem');
  }

  /** As a command reads them. */
  settings(): Settings {
    return loadSettings(readEnvironment(this.environment));
  }

  rekindle(...args: string[]): Promise<Ran> {
    return this.rekindleWith({}, ...args);
  }

  rekindleWith(environment: Readonly<Record<string, string>>, ...args: string[]): Promise<Ran> {
    return runRekindle({ ...this.environment, ...environment }, ...args);
  }

  start(...args: string[]): Promise<Ran> {
    return this.rekindle('start', 'volume-rebind', '--cluster', this.cluster, '--input', this.input, ...args);
  }

  get handle(): WorkflowHandle {
    return this.client.workflow.getHandle(this.workflowId);
  }

  /** Polls until the recovery is there and fits; the test's own time limit bounds it. */
  async until(fits: (progress: Progress) => boolean): Promise<Progress> {
    for (;;) {
      const progress = await this.handle.query(progressQuery).catch(() => null);
      if (progress !== null && fits(progress)) return progress;
      await new Promise((resolve) => setTimeout(resolve, 200));
    }
  }

  untilAsked(otherThan = ''): Promise<Progress> {
    return this.until(({ standstill, plan }) => standstill === 'awaiting-approval' && plan?.hash !== otherThan);
  }
}
