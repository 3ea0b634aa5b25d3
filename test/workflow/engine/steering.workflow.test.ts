import { describe, expect, inject, it } from 'vitest';
import {
  approveUpdate,
  cancelUpdate,
  decideUpdate,
  pauseUpdate,
  reassessSignal,
  reportQuery,
  resumeUpdate,
} from '../../../contracts/recovery/messages.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { barrier, fail, type LadderHandle, LadderWorld, progressUntil, withLadder } from './ladder-run.ts';

const address = inject('temporalAddress');

describe('pause', () => {
  it('lets the running step finish and holds the next one until the resume', async () => {
    const world = new LadderWorld();
    const gate = barrier();
    world.onClimb = (rung) => (rung === 'one' ? gate.wait() : undefined);
    await withLadder(address, world, async (start) => {
      const handle = await start();
      await gate.arrived;
      await handle.executeUpdate(pauseUpdate, { args: [{ actor: 'jo' }] });
      gate.open();
      await progressUntil(handle, ({ standstill }) => standstill === 'paused');
      expect(world.calls).toEqual(['climb one']);
      await handle.executeUpdate(resumeUpdate, { args: [{ actor: 'jo' }] });
      expect((await handle.result()).status).toBe('recovered');
    });
  });

  it('needs an actor', async () => {
    const world = new LadderWorld();
    const gate = barrier();
    world.onClimb = () => gate.wait();
    await withLadder(address, world, async (start) => {
      const handle = await start();
      await gate.arrived;
      await expect(handle.executeUpdate(pauseUpdate, { args: [{ actor: '' }] })).rejects.toThrow();
      gate.open();
      await handle.result();
    });
  });
});

describe('a login that expires before verification', () => {
  it.each([
    ['unauthenticated', 'retry', 'recovered'],
    ['kubeconfig-unusable', 'skip', 'partial'],
  ] as const)('waits for an operator (%s); %s ends %s', async (code, decision, status) => {
    const world = new LadderWorld();
    const { evidence } = world;
    world.evidence = () => {
      throw fail(code, 'log in again');
    };
    await withLadder(address, world, async (start) => {
      const handle = await start();
      const { operatorRequest } = await progressUntil(handle, ({ standstill }) => standstill === 'needs-operator');
      expect(operatorRequest).toMatchObject({ stepId: 'verify', code, allowed: ['retry', 'skip'] });
      world.evidence = evidence;
      await handle.executeUpdate(decideUpdate, { args: [{ actor: 'jo', stepId: 'verify', decision }] });
      expect((await handle.result()).status).toBe(status);
    });
    expect(world.calls).toEqual(['climb one', 'climb two', 'climb three']);
  });
});

describe('a step out of retries', () => {
  it('waits for an operator and goes on after retry', async () => {
    const world = new LadderWorld();
    world.onClimb = (rung) => {
      if (rung === 'two') throw fail('forbidden', 'may not climb');
    };
    await withLadder(address, world, async (start) => {
      const handle = await start();
      const parked = await progressUntil(handle, ({ standstill }) => standstill === 'needs-operator');
      expect(parked.operatorRequest).toMatchObject({ stepId: 'two', code: 'forbidden', allowed: ['retry', 'abort'] });
      world.onClimb = () => {};
      await handle.executeUpdate(decideUpdate, { args: [{ actor: 'jo', stepId: 'two', decision: 'retry' }] });
      expect((await handle.result()).status).toBe('recovered');
    });
  });

  it('rejects a skip of a step that must not be skipped, and a decision for another step', async () => {
    const world = new LadderWorld();
    world.onClimb = () => {
      throw fail('forbidden', 'may not climb');
    };
    await withLadder(address, world, async (start) => {
      const handle = await start();
      await progressUntil(handle, ({ standstill }) => standstill === 'needs-operator');
      const skip = { actor: 'jo', stepId: 'one', decision: 'skip' } as const;
      await expect(handle.executeUpdate(decideUpdate, { args: [skip] })).rejects.toThrow();
      const ofAnother = { ...skip, decision: 'retry', recoveryId: 'another' } as const;
      await expect(handle.executeUpdate(decideUpdate, { args: [ofAnother] })).rejects.toThrow();
      const other = { actor: 'jo', stepId: 'two', decision: 'retry' } as const;
      await expect(handle.executeUpdate(decideUpdate, { args: [other] })).rejects.toThrow();
      await handle.executeUpdate(decideUpdate, { args: [{ ...skip, decision: 'abort' }] });
      expect(await handle.result()).toMatchObject({ status: 'cancelled' });
    });
  });

  it('is partial after a skip, and names the skipped step', async () => {
    const world = new LadderWorld();
    world.onClimb = (rung) => {
      if (rung === 'optional') throw fail('forbidden', 'may not climb');
    };
    await withLadder(address, world, async (start) => {
      const handle = await start({ rungs: ['one', 'optional', 'two'] });
      await progressUntil(handle, ({ standstill }) => standstill === 'needs-operator');
      await handle.executeUpdate(decideUpdate, { args: [{ actor: 'jo', stepId: 'optional', decision: 'skip' }] });
      expect(await handle.result()).toMatchObject({ status: 'partial', problems: [{ target: 'optional' }] });
      expect(world.calls.at(-1)).toBe('climb two');
    });
  });

  it('undoes in reverse order after abort', async () => {
    const world = new LadderWorld();
    world.onClimb = (rung) => {
      if (rung === 'three') throw fail('forbidden', 'may not climb');
    };
    await withLadder(address, world, async (start) => {
      const handle = await start();
      await progressUntil(handle, ({ standstill }) => standstill === 'needs-operator');
      await handle.executeUpdate(decideUpdate, { args: [{ actor: 'jo', stepId: 'three', decision: 'abort' }] });
      const result = await handle.result();
      expect(result).toMatchObject({ status: 'cancelled', left: [] });
      expect(world.calls.slice(-3)).toEqual(['descend three', 'descend two', 'descend one']);
      expect(world.standing.size).toBe(0);
    });
  });
});

describe('cancel', () => {
  it.each(['update', 'native'] as const)('by %s settles the running step first, then undoes', async (way) => {
    const world = new LadderWorld();
    const gate = barrier();
    world.onClimb = (rung) => (rung === 'two' ? gate.wait() : undefined);
    await withLadder(address, world, async (start) => {
      const handle = await start();
      await gate.arrived;
      if (way === 'update')
        await handle.executeUpdate(cancelUpdate, { args: [{ actor: 'jo', comment: 'wrong claim' }] });
      else await handle.cancel();
      gate.open();
      const result = await handle.result();
      expect(result).toMatchObject({ status: 'cancelled', left: [] });
      expect(world.calls).toEqual(['climb one', 'climb two', 'descend two', 'descend one']);
      expect(world.leases.size).toBe(0);
      if (way === 'update') expect(result).toMatchObject({ reason: 'cancelled by jo: wrong claim' });
    });
  });

  it('during the last check is named in the result', async () => {
    const world = new LadderWorld();
    const [gate, { evidence }] = [barrier(), world];
    world.evidence = () => gate.wait().then(evidence);
    await withLadder(address, world, async (start) => {
      const handle = await start();
      await gate.arrived;
      await handle.executeUpdate(cancelUpdate, { args: [{ actor: 'jo' }] });
      gate.open();
      expect(await handle.result()).toMatchObject({
        status: 'recovered',
        notes: [expect.stringContaining('nothing was rolled back')],
      });
    });
  });

  it('reverts nothing past the point of no return, but still puts back what was suspended', async () => {
    const world = new LadderWorld();
    const gate = barrier();
    world.onClimb = (rung) => (rung === 'three' ? gate.wait() : undefined);
    await withLadder(address, world, async (start) => {
      const handle = await start({ suspend: 'one', noReturnAt: 'three' });
      await gate.arrived;
      await handle.executeUpdate(cancelUpdate, { args: [{ actor: 'jo' }] });
      gate.open();
      const result = await handle.result();
      expect(world.calls.slice(3)).toEqual(['descend one']);
      expect(result).toMatchObject({
        status: 'cancelled',
        undone: ['Descend one: descended one'],
        left: ['Descend three: skipped, the ladder is burnt', 'Descend two: skipped, the ladder is burnt'],
      });
    });
  });

  it('names an undo that failed as left, and runs the others', async () => {
    const world = new LadderWorld();
    const gate = barrier();
    world.onClimb = (rung) => (rung === 'three' ? gate.wait() : undefined);
    world.onDescend = (rung) => {
      if (rung === 'two') throw fail('forbidden', 'stuck');
    };
    await withLadder(address, world, async (start) => {
      const handle = await start();
      await gate.arrived;
      await handle.executeUpdate(cancelUpdate, { args: [{ actor: 'jo' }] });
      gate.open();
      const result = await handle.result();
      expect(result).toMatchObject({ left: ['Descend two: failed with forbidden: stuck'] });
      expect(world.calls.at(-1)).toBe('descend one');
      expect((await handle.query(reportQuery)).problems[0]).toMatchObject({ code: 'forbidden' });
    });
  });

  it('while an operator is awaited ends in the same declared state', async () => {
    const world = new LadderWorld();
    world.onClimb = (rung) => {
      if (rung === 'two') throw fail('forbidden', 'may not climb');
    };
    await withLadder(address, world, async (start) => {
      const handle = await start();
      await progressUntil(handle, ({ standstill }) => standstill === 'needs-operator');
      await handle.cancel();
      expect((await handle.result()).status).toBe('cancelled');
      expect(world.standing.size).toBe(0);
    });
  });
});

describe('success', () => {
  it('puts back what was suspended before it verifies', async () => {
    const world = new LadderWorld();
    const seen: string[][] = [];
    world.evidence = () => {
      seen.push([...world.calls]);
      return { claim: 'ready', target: 'ladder', outcome: 'proved', detail: 'stands', source: 'eyes' };
    };
    await withLadder(address, world, async (start) => (await start({ suspend: 'one' })).result());
    expect(seen[0]?.at(-1)).toBe('descend one');
  });
});

it('four-eyes approval of a child recovery applies to the requester of its parent', async () => {
  const world = new LadderWorld();
  world.fourEyes = true;
  const account = (subject: string) => ({ issuer: 'https://dex.example.com', subject });
  await withLadder(address, world, async (start) => {
    const parent = await start({ childAt: 'two', requestedBy: 'jo', requesterAccount: account('1') });
    await progressUntil(parent, ({ standstill }) => standstill === 'awaiting-approval');
    const child: typeof parent = parent.client.getHandle(`${parent.workflowId}/child`);
    const { plan } = await progressUntil(child, ({ standstill }) => standstill === 'awaiting-approval');
    const approve = (handle: typeof parent, actor: string, subject: string) =>
      handle.executeUpdate(approveUpdate, {
        args: [{ actor, account: account(subject), planHash: plan?.hash ?? '', decision: 'approve' }],
      });
    for (const handle of [parent, child]) {
      await expect(approve(handle, 'renamed', '1')).rejects.toMatchObject({
        cause: { message: expect.stringContaining('another person') },
      });
    }
    await approve(parent, 'kim', '2');
    expect(await child.result()).toMatchObject({ status: 'recovered' });
    expect(await parent.result()).toMatchObject({ status: 'recovered' });
  });
});

describe('after a cancel, the recovery waits for no operator', () => {
  async function cancelAndWatch(world: LadderWorld, handle: LadderHandle, afterCancel = () => {}) {
    const rollback = barrier();
    world.onDescend = rollback.wait;
    await handle.executeUpdate(cancelUpdate, { args: [{ actor: 'jo' }] });
    afterCancel();
    await rollback.arrived;
    const progress = await progressUntil(handle, () => true);
    rollback.open();
    expect(await handle.result()).toMatchObject({ status: 'cancelled', left: [] });
    expect(progress).toMatchObject({ phase: 'undoing', standstill: null, operatorRequest: null });
    return progress.timeline.map(({ what }) => what).join('\n');
  }

  it('if a step was waiting for one', async () => {
    const world = new LadderWorld();
    world.onClimb = () => Promise.reject(fail('forbidden', 'no'));
    await withLadder(address, world, async (start) => {
      const handle = await start();
      await progressUntil(handle, ({ standstill }) => standstill === 'needs-operator');
      await cancelAndWatch(world, handle);
    });
  });

  it('if the running step then fails', async () => {
    const [world, step] = [new LadderWorld(), barrier()];
    world.onClimb = () => step.wait().then(() => Promise.reject(fail('forbidden', 'no')));
    await withLadder(address, world, async (start) => {
      const handle = await start();
      await step.arrived;
      const timeline = await cancelAndWatch(world, handle, step.open);
      expect(timeline).toContain('Climb one failed: no');
      expect(timeline).not.toContain('needs an operator');
    });
  });
});

describe('a stuck step', () => {
  const isAsking = ({ standstill }) => standstill === 'needs-operator';
  function getStuck(world: LadderWorld, stuckRung: string): void {
    world.onClimb = (rung) => {
      if (rung === stuckRung)
        throw new RekindleError('not-yet', 'a rung is missing', { advice: 'Add it.', isStuck: true });
    };
  }

  it('asks at once, and withdraws the question when the cause is gone', async () => {
    const world = new LadderWorld();
    getStuck(world, 'two');
    await withLadder(address, world, async (start) => {
      const handle = await start();
      const { operatorRequest } = await progressUntil(handle, isAsking);
      expect(operatorRequest).toMatchObject({
        stepId: 'two',
        next: expect.stringMatching(/^Add it\..*keeps watching/),
      });
      world.onClimb = () => {};
      expect((await handle.result()).status).toBe('recovered');
    });
  });

  it('asks again if the cause changes', async () => {
    const world = new LadderWorld();
    getStuck(world, 'two');
    await withLadder(address, world, async (start) => {
      const handle = await start();
      await progressUntil(handle, isAsking);
      world.onClimb = () => {
        throw fail('forbidden', 'locked');
      };
      await progressUntil(handle, ({ operatorRequest }) => operatorRequest?.code === 'forbidden');
      world.onClimb = () => {};
      await handle.executeUpdate(decideUpdate, { args: [{ actor: 'jo', stepId: 'two', decision: 'retry' }] });
      expect((await handle.result()).status).toBe('recovered');
    });
  });

  it.each([
    ['skip', 'climb three'],
    ['abort', 'descend one'],
  ] as const)('is not repeated after %s', async (decision, last) => {
    const world = new LadderWorld();
    getStuck(world, 'optional');
    await withLadder(address, world, async (start) => {
      const handle = await start({ rungs: ['one', 'optional', 'three'] });
      await progressUntil(handle, isAsking);
      await handle.executeUpdate(decideUpdate, { args: [{ actor: 'jo', stepId: 'optional', decision }] });
      await handle.result();
    });
    expect(world.calls.at(-1)).toBe(last);
  });
});

describe('a plan that awaits approval and is assessed again', () => {
  const isWaiting = ({ standstill }) => standstill === 'awaiting-approval';

  it('ends if the problem is gone', async () => {
    const world = new LadderWorld();
    await withLadder(address, world, async (start) => {
      const handle = await start({ approval: 'required' });
      await progressUntil(handle, isWaiting);
      world.facts = () => ({ broken: false, version: 1 });
      await handle.signal(reassessSignal, 'the alert has resolved');
      expect((await handle.result()).status).toBe('nothing-to-do');
    });
    expect(world.calls).toEqual([]);
  });

  it('still needs approval if the problem remains', async () => {
    const world = new LadderWorld();
    await withLadder(address, world, async (start) => {
      const handle = await start({ approval: 'required' });
      const first = await progressUntil(handle, isWaiting);
      world.facts = () => ({ broken: true, version: 2 });
      await handle.signal(reassessSignal, 'the alert has resolved');
      const { plan } = await progressUntil(handle, (now) => isWaiting(now) && now.plan.hash !== first.plan.hash);
      expect(world.calls).toEqual([]);
      await handle.executeUpdate(approveUpdate, { args: [{ actor: 'jo', planHash: plan.hash, decision: 'approve' }] });
      expect((await handle.result()).status).toBe('recovered');
    });
  });
});
