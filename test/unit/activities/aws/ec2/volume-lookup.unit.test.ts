import { expect, it, onTestFinished, vi } from 'vitest';
import { VolumeLookup } from '../../../../../activities/aws/ec2/volume-lookup.ts';

const ids = Array.from({ length: 1_000 }, (_, index) => `vol-${index}`);
const notFound = { notFound: 'does not exist' };

/** `listed` and `hidden` volumes exist, but a filter returns only the former. */
function open({ listed = new Set(), hidden = new Set(), tokens = { left: Number.POSITIVE_INFINITY } } = {}) {
  const get = vi.fn(async (volumeId) => {
    tokens.left -= 1;
    if (tokens.left < 0) throw new Error('throttled');
    return listed.has(volumeId) || hidden.has(volumeId) ? { volumeId } : notFound;
  });
  const list = async (some) => some.filter((id) => listed.has(id)).map((volumeId) => ({ volumeId }));
  const lookup = new VolumeLookup({ get, list });
  return { lookup, get, findAll: () => Promise.all(ids.map((id) => lookup.find(id))) };
}

it('continues after throttling, and confirms each deleted volume once', async () => {
  const tokens = { left: 600 };
  const { get, findAll } = open({ tokens });
  await expect(findAll()).rejects.toThrow('throttled');
  tokens.left = 410;
  expect(await findAll()).toEqual(ids.map(() => notFound));
  get.mockClear();
  expect(await findAll()).toEqual(ids.map(() => notFound));
  // The first caller does not wait for the others.
  expect(get.mock.calls).toEqual([['vol-0']]);
});

it('sees a volume that has left the Recycle Bin, also when a later list omits it', async () => {
  const [listed, hidden] = [new Set(), new Set()];
  const { findAll } = open({ listed, hidden });
  await findAll();
  listed.add('vol-7');
  expect((await findAll())[7]).toEqual({ volumeId: 'vol-7' });
  listed.clear();
  hidden.add('vol-7');
  expect((await findAll())[7]).toEqual({ volumeId: 'vol-7' });
});

it('always queries a single volume, and all of them after an hour', async () => {
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());
  const hidden = new Set();
  const { lookup, findAll } = open({ hidden });
  await findAll();
  hidden.add('vol-7').add('vol-8');
  expect(await lookup.find('vol-7')).toEqual({ volumeId: 'vol-7' });
  vi.advanceTimersByTime(3_600_000);
  expect((await findAll())[8]).toEqual({ volumeId: 'vol-8' });
});
