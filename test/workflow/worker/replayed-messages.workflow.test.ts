import { randomUUID } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client, Connection } from '@temporalio/client';
import type { Payload } from '@temporalio/common';
import { afterAll, beforeAll, expect, inject, it } from 'vitest';
import { Recoveries } from '../../../client/recoveries/recoveries.ts';
import { Steering } from '../../../client/recoveries/steering.ts';
import { pauseUpdate } from '../../../contracts/recovery/messages.ts';
import { failureConverterPath } from '../../../temporal/data-converter.ts';
import { createOrchestrator, type Orchestrator } from '../../../worker/orchestrator.ts';
import { bundledWorkflows } from '../../worlds/bundled-workflows.ts';
import type { climbLadder } from '../engine/ladder.ts';
import { barrier, LadderWorld, progressUntil } from '../engine/ladder-run.ts';
import { keyedSettings } from './keyed-settings.ts';
import { MemoryLog } from './memory-log.ts';

const address = inject('temporalAddress');
const taskQueue = `replayed-${randomUUID()}`;
const workflowId = `ladder/${randomUUID()}`;
const jo = { actor: 'jo' };
const world = new LadderWorld();
let folder: string;
let orchestrator: Orchestrator;
let running: Promise<void>;
/** Reads and writes the namespace, and has no key. */
let stranger: Connection;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'rekindle-replayed-'));
  orchestrator = await createOrchestrator({
    settings: await keyedSettings(folder, { address, taskQueue }),
    logger: new MemoryLog().logger,
    activities: () => world.activities(),
    workflowBundle: await bundledWorkflows(new URL('../engine/ladder.ts', import.meta.url)),
  });
  running = orchestrator.run();
  stranger = await Connection.connect({ address });
});

afterAll(async () => {
  orchestrator?.shutdown();
  await running;
  await stranger?.close();
  await rm(folder, { recursive: true });
});

/** A recovery whose first step waits until it is let go. */
async function start() {
  const gate = barrier();
  world.onClimb = (rung) => (rung === 'one' ? gate.wait() : undefined);
  const args: Parameters<typeof climbLadder> = [{ cluster: 'prod', rungs: ['one', 'two'] }];
  const { client } = orchestrator.temporal;
  const handle = await client.workflow.start<typeof climbLadder>('climbLadder', { taskQueue, workflowId, args });
  await gate.arrived;
  return { handle, open: gate.open };
}

/** The messages that the recovery took, as the stranger reads them: a refused one leaves no event. */
async function taken() {
  const { events } = await new Client({ connection: stranger }).workflow.getHandle(workflowId).fetchHistory();
  return (events ?? []).flatMap((event) => event.workflowExecutionUpdateAcceptedEventAttributes ?? []);
}

async function recorded(): Promise<Payload[]> {
  const payloads = (await taken()).at(-1)?.acceptedRequest?.input?.args?.payloads;
  if (!payloads?.length) throw new Error('no message was recorded');
  return payloads;
}

/** Sends those very bytes under that name; whether the recovery took them. */
async function sendAgain(name: string, payloads: Payload[]): Promise<boolean> {
  const before = (await taken()).length;
  const replaying = { encode: async () => payloads, decode: async (answer: Payload[]) => answer };
  const client = new Client({
    connection: stranger,
    dataConverter: { failureConverterPath, payloadCodecs: [replaying] },
  });
  const sent = client.workflow.getHandle(workflowId).executeUpdate(name, { args: ['anything'] });
  // The stranger can read neither the answer nor the refusal.
  await sent.catch(() => {});
  return (await taken()).length > before;
}

it('a message that somebody recorded acts neither again, nor as another, nor on a later recovery of the target', async () => {
  const { client } = orchestrator.temporal;
  const steering = new Steering(new Recoveries(client, { address, namespace: 'default', taskQueue }));
  const first = await start();
  await steering.pause(workflowId, jo);
  const pause = await recorded();
  await steering.resume(workflowId, jo);
  expect(await sendAgain('pause', pause)).toBe(false);
  expect(await sendAgain('cancel', pause)).toBe(false);

  // What carries no mark, as an earlier version sent it, does act: so it is the mark that stops the others.
  await first.handle.executeUpdate(pauseUpdate, { args: [jo] });
  const unmarked = await recorded();
  await steering.resume(workflowId, jo);
  expect(await sendAgain('pause', unmarked)).toBe(true);
  first.open();
  await progressUntil(first.handle, ({ standstill }) => standstill === 'paused');
  await steering.resume(workflowId, jo);
  expect(await first.handle.result()).toMatchObject({ status: 'recovered' });

  const second = await start();
  expect(await sendAgain('pause', pause)).toBe(false);
  second.open();
  expect(await second.handle.result()).toMatchObject({ status: 'recovered' });
});
