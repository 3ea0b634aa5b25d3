import { randomUUID } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client, Connection } from '@temporalio/client';
import type { DataConverter, Payload } from '@temporalio/common';
import { NativeConnection, Worker } from '@temporalio/worker';
import { afterAll, beforeAll, describe, expect, inject, it } from 'vitest';
import { readKeyFile } from '../../../config/keys/key-file.ts';
import { EncryptionCodec } from '../../../temporal/codec/encryption-codec.ts';
import { failureConverterPath } from '../../../temporal/data-converter.ts';
import { createOrchestrator, type Orchestrator } from '../../../worker/orchestrator.ts';
import { bundledWorkflows } from '../../worlds/bundled-workflows.ts';
import { keyedSettings } from './keyed-settings.ts';
import type { commands, listens } from './listens.ts';
import { type Approving, approve, tell } from './listens-messages.ts';
import { MemoryLog } from './memory-log.ts';

const address = inject('temporalAddress');
const taskQueue = `authenticity-${randomUUID()}`;
const acted: string[] = [];
let workflowBundle: { code: string };
let folder: string;
let connection: Connection;
let orchestrator: Orchestrator;
let running: Promise<void>;
/** Has the codec keys. */
let ours: Client;
/** May write to the namespace, and has no key. */
let stranger: Client;
/** Called while the activity runs. */
let whileActing: () => Promise<unknown> = async () => {};

beforeAll(async () => {
  workflowBundle = await bundledWorkflows(new URL('./listens.ts', import.meta.url));
  folder = await mkdtemp(join(tmpdir(), 'rekindle-authenticity-'));
  orchestrator = await createOrchestrator({
    settings: await keyedSettings(folder, { address, taskQueue }),
    logger: new MemoryLog().logger,
    activities: () => ({
      act: async (argument: string) => {
        acted.push(argument);
        await whileActing();
        return 'ours';
      },
    }),
    workflowBundle,
  });
  running = orchestrator.run();
  ours = orchestrator.temporal.client;
  connection = await Connection.connect({ address });
  stranger = new Client({ connection });
});
afterAll(async () => {
  orchestrator?.shutdown();
  await running;
  await connection?.close();
  await rm(folder, { recursive: true });
});

const start = (client: Client, input: string) =>
  client.workflow.start<typeof listens>('listens', { taskQueue, workflowId: `listens/${randomUUID()}`, args: [input] });

/** Has a worker and a workflow of their own ask our worker for an activity; the code of its failure. */
async function runAsStranger(
  workflowId: string,
  args: Parameters<typeof commands>,
  dataConverter: DataConverter = { failureConverterPath },
): Promise<string | null | undefined> {
  const native = await NativeConnection.connect({ address });
  const theirQueue = `stranger-${randomUUID()}`;
  const worker = await Worker.create({
    connection: native,
    taskQueue: theirQueue,
    workflowBundle,
    dataConverter,
  });
  const handle = await stranger.workflow.start<typeof commands>('commands', {
    taskQueue: theirQueue,
    workflowId,
    args,
  });
  const failed = async () => {
    const { events } = await handle.fetchHistory();
    const event = events?.find((one) => one.activityTaskFailedEventAttributes);
    return event?.activityTaskFailedEventAttributes?.failure?.applicationFailureInfo?.type;
  };
  try {
    return await worker.runUntil(async () => {
      await expect.poll(failed).toBeDefined();
      const type = await failed();
      await handle.terminate();
      return type;
    });
  } finally {
    await native.close();
  }
}

describe('with codec keys, somebody who may write to Temporal and has none', () => {
  it('may give the input of a scenario, which is admitted, and neither tells nor approves anything', async () => {
    const { workflowId } = await start(stranger, 'by hand');
    const theirs = stranger.workflow.getHandle(workflowId);
    await theirs.signal(tell, 'forged');
    await expect(theirs.executeUpdate(approve, { args: [{ actor: 'mallory' }] })).rejects.toThrow();
    const handle = ours.workflow.getHandle<typeof listens>(workflowId);
    await handle.signal(tell, 'ours');
    expect(await handle.executeUpdate(approve, { args: [{ actor: 'jo' }] })).toBe('approved by jo');
    expect(await handle.result()).toEqual(['by hand', 'ours']);
  });

  it('has what the codec server encrypted for the Temporal UI only approve the recovery that the approval names', async () => {
    const codec = new EncryptionCodec(readKeyFile(join(folder, 'keys.json')), 'codec-server');
    const forUi = { encode: (payloads: Payload[]) => codec.encode(payloads), decode: codec.decode.bind(codec) };
    const ui = new Client({ connection, dataConverter: { failureConverterPath, payloadCodecs: [forUi] } });
    const { workflowId, firstExecutionRunId: recoveryId } = await start(ui, 'from the UI');
    await ui.workflow.getHandle(workflowId).signal(tell, 'moved here');
    const byUi = (approval: Approving) =>
      ui.workflow.getHandle(workflowId).executeUpdate(approve, { args: [approval] });
    await expect(byUi({ actor: 'jo' })).rejects.toThrow();
    await expect(byUi({ actor: 'jo', recoveryId: 'an earlier one' })).rejects.toThrow();
    expect(await byUi({ actor: 'jo', recoveryId })).toBe('approved by jo');
    expect(await ours.workflow.getHandle(workflowId).result()).toEqual(['from the UI']);
  });

  it('has no activity run, by a worker and a workflow of their own', async () => {
    const failure = await runAsStranger(`commands/${randomUUID()}`, [{ taskQueue, argument: 'forged' }]);
    expect(failure).toBe('codec-payload-foreign');
    expect(acted).not.toContain('forged');
  });

  it('does not have an activity repeated with what an earlier run of the same workflow gave it', async () => {
    const workflowId = `commands/${randomUUID()}`;
    const args: Parameters<typeof commands> = [{ taskQueue, argument: workflowId }];
    const first = await ours.workflow.start<typeof commands>('commands', { taskQueue, workflowId, args });
    await first.result();
    const { events } = await first.fetchHistory();
    const scheduled = events?.find((event) => event.activityTaskScheduledEventAttributes);
    const recorded = scheduled?.activityTaskScheduledEventAttributes?.input?.payloads ?? [];
    expect(recorded).toHaveLength(2);
    // Whatever their workflow says, the recorded payloads are sent.
    const replaying = { encode: async () => recorded, decode: async (payloads: Payload[]) => payloads };
    const failure = await runAsStranger(workflowId, args, { failureConverterPath, payloadCodecs: [replaying] });
    expect(failure).toBe('codec-payload-foreign');
    expect(acted.filter((argument) => argument === workflowId)).toHaveLength(1);
  });

  it('does not answer for an activity', async () => {
    const workflowId = `commands/${randomUUID()}`;
    whileActing = () => stranger.activity.complete({ workflowId, activityId: '1' }, 'forged');
    const failure = await ours.workflow
      .execute<typeof commands>('commands', { taskQueue, workflowId, args: [{ taskQueue, argument: 'ours' }] })
      .catch((error: unknown) => error);
    expect(acted).toContain('ours');
    expect(failure).toMatchObject({ cause: { type: 'codec-payload-foreign' } });
  });
});
