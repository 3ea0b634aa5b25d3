import { randomBytes, randomUUID } from 'node:crypto';
import { describe, expect, inject, it } from 'vitest';
import { checkpointLifeMs, createCheckpointActivities } from '../../../activities/storage/checkpoints/activities.ts';
import type { CheckpointActivities } from '../../../activities/storage/checkpoints/contract.ts';
import { sha256Of } from '../../../activities/storage/reports/definitions-document.ts';
import { KeyRing } from '../../../config/keys/key-ring.ts';
import { approveUpdate, decideUpdate } from '../../../contracts/recovery/messages.ts';
import { FakeS3Region } from '../../adapters/fake-s3.ts';
import { TestPace } from '../../adapters/test-pace.ts';
import type { LadderInput } from './ladder.ts';
import { barrier, fail, type LadderHandle, LadderWorld, progressUntil, withLadder } from './ladder-run.ts';

const address = inject('temporalAddress');
const ring = new KeyRing([{ id: 'one', bytes: randomBytes(32) }]);
const superseded = { cause: { type: 'run-superseded' } };

/** All its runs share one checkpoint and know nothing of each other, as runs of one workflow id on different servers do. */
class CheckpointedWorld extends LadderWorld {
  readonly bucket = new FakeS3Region();
  readonly pace = new TestPace();
  known = false;
  broken: keyof CheckpointActivities | null = null;
  readonly #workflowId = randomUUID();
  readonly #real = createCheckpointActivities({
    ...{ regions: this.bucket.regions, keys: () => ring, installation: 'default', pace: this.pace },
    knownToTemporal: async () => this.known,
  });
  override checkpoints: CheckpointActivities = {
    findLostRun: (place) => this.#real.findLostRun(this.#shared('findLostRun', place)),
    saveCheckpoint: (input) => this.#real.saveCheckpoint(this.#shared('saveCheckpoint', input)),
  };

  #shared<Input>(activity: keyof CheckpointActivities, input: Input): Input {
    if (this.broken === activity) throw fail('forbidden', 'the bucket says no');
    return { ...input, workflowId: this.#workflowId };
  }
}

interface Scene {
  readonly world: CheckpointedWorld;
  readonly lost: LadderHandle;
  start(input?: Partial<LadderInput>): Promise<LadderHandle>;
  /** Lets the lost run go on. */
  wake(): void;
}

/** A first run hangs on the second of three rungs; `calls` has only what happens after that. */
function afterLoss(body: (scene: Scene) => Promise<void>, input: Partial<LadderInput> = {}): Promise<void> {
  const world = new CheckpointedWorld();
  const hung = barrier();
  world.onClimb = (rung) => (rung === 'two' ? hung.wait() : undefined);
  return withLadder(address, world, async (start) => {
    const lost = await start(input);
    await hung.arrived;
    world.onClimb = () => {};
    world.calls.length = 0;
    await body({ world, lost, start, wake: hung.open }).finally(hung.open);
  });
}

async function askedPlan(handle: LadderHandle) {
  return (await progressUntil(handle, ({ standstill }) => standstill === 'awaiting-approval')).plan;
}

async function answer(handle: LadderHandle, decision: 'approve' | 'reject' = 'approve') {
  const planHash = (await askedPlan(handle))?.hash ?? '';
  await handle.executeUpdate(approveUpdate, { args: [{ actor: 'jo', planHash, decision }] });
  return handle;
}

async function decide(handle: LadderHandle, decision: 'skip' | 'abort') {
  const { operatorRequest } = await progressUntil(handle, ({ standstill }) => standstill === 'needs-operator');
  await handle.executeUpdate(decideUpdate, {
    args: [{ actor: 'jo', stepId: operatorRequest?.stepId ?? '', decision }],
  });
}

const checkpointIdIn = (said: unknown) => /discardCheckpoint\W+(\w{12})/.exec(JSON.stringify(said))?.[1] ?? '';

describe('a run that finds the checkpoint of a lost one', () => {
  it('asks whatever the policy says, finishes the lost plan, and stops the lost run should it come back', () =>
    afterLoss(async ({ world, lost, start, wake }) => {
      const next = await answer(await start({ rungs: ['other'], approval: 'automatic' }));
      expect(await next.result()).toMatchObject({ status: 'recovered' });
      wake();
      await expect(lost.result()).rejects.toMatchObject(superseded);
      expect(world.calls).toEqual(['climb two', 'climb three']);
      expect(await (await start({ dryRun: true })).result()).toMatchObject({ summary: 'climb' });
    }));

  it('leaves it to the next after a rejection, a held scope and a dry run', () =>
    afterLoss(async ({ world, start }) => {
      const written = world.bucket.written.length;
      expect(await (await answer(await start(), 'reject')).result()).toMatchObject({ reason: 'approval-rejected' });
      world.heldBy = 'another';
      expect(await (await answer(await start())).result()).toMatchObject({ reason: 'scope-held' });
      expect(await (await start({ dryRun: true })).result()).toMatchObject({
        summary: expect.stringContaining('continue at two'),
      });
      expect([world.calls, world.bucket.written.length]).toEqual([[], written]);
    }));

  it('refuses when the other run moves while a person is asked', () =>
    afterLoss(async ({ lost, start, wake }) => {
      const next = await start();
      await askedPlan(next);
      wake();
      await lost.result();
      expect(await (await answer(next)).result()).toMatchObject({ reason: 'scope-held' });
    }));

  it.each([
    ['undoes the step that the lost run had begun, too', {}, ['descend two', 'descend one']],
    ['reverts nothing once the lost run had begun a point of no return', { noReturnAt: 'two' }, []],
  ])('aborted at once, %s', (_title, input, calls) =>
    afterLoss(async ({ world, start }) => {
      world.broken = 'saveCheckpoint';
      const next = await answer(await start());
      await decide(next, 'abort');
      expect(await next.result()).toMatchObject({ status: 'cancelled' });
      expect(world.calls).toEqual(calls);
    }, input),
  );

  it('discards only the checkpoint that is named, and then plans by its own input', () =>
    afterLoss(async ({ world, lost, start, wake }) => {
      const discardCheckpoint = checkpointIdIn(await askedPlan(await start({ discardCheckpoint: '0'.repeat(12) })));
      await (await start({ discardCheckpoint, rungs: ['other'] })).result();
      wake();
      await expect(lost.result()).rejects.toMatchObject(superseded);
      expect(world.calls).toEqual(['climb other']);
    }));

  it.each(['latest', 'plans'])(
    'refuses an object in %s/ that was sealed for another key, until it is discarded',
    (folder) =>
      afterLoss(async ({ world: { bucket }, start }) => {
        const stored = [...bucket.objects];
        const [path = ''] = stored.find(([key]) => key.includes(`/${folder}/`)) ?? [];
        bucket.place(path, stored.find(([key]) => key !== path)?.[1].body ?? '');
        const refusal = await (await start()).result();
        expect(refusal).toMatchObject({ reason: 'checkpoint-unusable' });
        expect(await (await start({ discardCheckpoint: checkpointIdIn(refusal) })).result()).toMatchObject({
          status: 'recovered',
        });
      }),
  );

  it('refuses the checkpoint of a newer release by name, and does not discard it', () =>
    afterLoss(async ({ world: { bucket, calls }, start }) => {
      const [path = ''] = [...bucket.objects].find(([key]) => key.includes('/latest/')) ?? [];
      const body = '{"version":3}';
      bucket.place(path, body);
      for (const input of [{}, { discardCheckpoint: sha256Of(body).slice(0, 12) }]) {
        expect(await (await start(input)).result()).toMatchObject({
          status: 'refused',
          reason: 'format-unsupported',
          message: expect.stringContaining(`s3://${path}: encrypted document format version 3`),
        });
      }
      expect(bucket.objects.get(path)?.body).toBe(body);
      expect(calls).toEqual([]);
    }));

  it.each<[string, (world: CheckpointedWorld) => unknown]>([
    ['Temporal knows that run', (world) => Object.assign(world, { known: true })],
    ['the checkpoint is a week old', ({ pace }) => pace.sleep(checkpointLifeMs)],
  ])('plans from the present state when %s', (_title, change) =>
    afterLoss(async ({ world, start }) => {
      await change(world);
      expect(await (await start({ dryRun: true })).result()).toMatchObject({ summary: 'climb' });
    }),
  );
});

it('a run that cannot read the checkpoints does nothing until a person has ruled a lost run out', () =>
  afterLoss(async ({ world, start }) => {
    world.broken = 'findLostRun';
    const next = await start({ rungs: ['other'], approval: 'automatic' });
    expect((await askedPlan(next))?.approvalBecause).toContain('checkpoints in the artefact bucket could not be read');
    expect(world.calls).toEqual([]);
    expect(await (await answer(next)).result()).toMatchObject({ status: 'recovered' });
  }));

it('begins no step whose checkpoint cannot be saved, until an operator gives checkpoints up', async () => {
  const world = new CheckpointedWorld();
  world.broken = 'saveCheckpoint';
  await withLadder(address, world, async (start) => {
    const handle = await start();
    await progressUntil(handle, ({ standstill }) => standstill === 'needs-operator');
    expect(world.calls).toEqual([]);
    await decide(handle, 'skip');
    expect(await handle.result()).toMatchObject({ status: 'recovered' });
  });
});
