import { expect, it } from 'vitest';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';
import { readOnlyContext } from '../../../../../workflows/engine/scenario.ts';
import { previewChild, unlistedRank } from '../../../../../workflows/scenarios/cluster-recovery/children.ts';
import { placeTogether } from '../../../../../workflows/scenarios/cluster-recovery/placement.ts';
import { splitIntoWaves } from '../../../../../workflows/scenarios/cluster-recovery/run-batch.ts';
import { withActivities } from '../../../../adapters/workflow-context.ts';
import { LookedAt } from '../../services/readiness/looked-at.ts';

it('starts the volumes of critical namespaces first, in waves of their own', () => {
  const create = (count, rank) => Array.from({ length: count }, () => ({ part: { rank } }));
  const waves = splitIntoWaves([...create(2, 1), ...create(3, 2), ...create(130, unlistedRank)]);
  expect(waves.map((wave) => [wave.length, wave[0].part.rank])).toEqual([
    [5, 1],
    [100, unlistedRank],
    [30, unlistedRank],
  ]);
});

/** The PVC of `shop` is critical, and that of `blog` is not. */
function place(placeVolumes) {
  const world = new LookedAt(['blog', 'shop']);
  world.ec2.addSnapshot({ volumeId: 'vol-00000000000000001' });
  world.answers.placeVolumes = placeVolumes;
  const context = {
    ...readOnlyContext,
    recoveryId: '01234567-89ab-7cde-8f01-23456789abcd',
    workflowId: 'test',
    report() {},
  };
  const preview = async ([namespace, rank]) => {
    const part = { slug: 'volume-rebind', rank, input: { cluster: 'prod', namespace, pvc: 'data' } };
    return { part, foreseen: await previewChild(part, context) };
  };
  return withActivities(world, async () =>
    placeTogether(await Promise.all(Object.entries({ blog: unlistedRank, shop: 1 }).map(preview)), context),
  );
}

it('plans a volume again in the zone that is left after those of critical namespaces', async () => {
  const [blog, shop] = await place(async ({ volumes }) =>
    volumes.map((_, index) => (index === 0 ? {} : { zone: 'us-east-1c' })),
  );
  expect(shop.part.input.zone).toBeUndefined();
  expect(blog.part.input.zone).toBe('us-east-1c');
  expect(blog.foreseen.volumes).toMatchObject([{ zone: 'us-east-1c' }]);
});

it('warns of pods that have no room, and of a placement that could not be read', async () => {
  const [blog] = await place(async () => [{}, { reasons: ['insufficient memory'] }]);
  expect(blog.foreseen.plan.warnings[0]).toMatch(/stay Pending.*insufficient memory/);
  const [, shop] = await place(() => Promise.reject(new RekindleError('forbidden', 'no pods')));
  expect(shop.foreseen.plan.warnings[0]).toMatch(/unknown whether/);
});
