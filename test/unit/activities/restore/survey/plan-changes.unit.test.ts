import { describe, expect, it } from 'vitest';
import { SavedShop } from '../../../../worlds/restores/survey-stages.ts';

describe('planChanges', () => {
  it.each([
    ['keep', 'keep', ['missing']],
    ['update', 'update', ['changed', 'missing']],
  ] as const)('with `existing: %s` gives each object its action', async (existing, ofChanged, changed) => {
    const shop = new SavedShop();
    shop.saveConfigMap('missing');
    shop.saveConfigMap('equal', 'saved');
    shop.saveConfigMap('changed', 'edited');
    const { changes } = await shop.planStages({ existing });
    const actions = Object.fromEntries(changes.objects.map(({ name, action }) => [name, action]));
    expect(actions).toEqual({ missing: 'create', equal: 'same', changed: ofChanged });
    expect(changes.changed.map(({ name }) => name).sort()).toEqual(changed);
  });

  it('leaves a deleted PV to Velero, unless Rekindle must create the volumes', async () => {
    const shop = new SavedShop();
    shop.savePvc();
    expect((await shop.planStages()).changes).toMatchObject({ ownVolumes: false, veleroRestoresVolumes: true });
    expect((await shop.planStages({ ownVolumes: true })).changes.ownVolumes).toBe(true);
  });
});
