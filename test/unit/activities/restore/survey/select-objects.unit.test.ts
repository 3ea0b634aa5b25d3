import { describe, expect, it } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { selectObjects } from '../../../../../activities/restore/survey/select-objects.ts';
import { SavedShop } from '../../../../worlds/restores/survey-stages.ts';

describe('selectObjects', () => {
  async function select(shop: SavedShop, options: Parameters<SavedShop['open']>[0] = {}) {
    const { source, request } = await shop.open(options);
    return selectObjects(source, request);
  }

  it('takes only the objects that match the selector', async () => {
    const shop = new SavedShop();
    shop.saveConfigMap('web', undefined, { app: 'web' });
    shop.saveConfigMap('batch', undefined, { app: 'batch' });
    const { selected, isOtherCluster } = await select(shop, { selector: 'app=web' });
    expect(selected.map(({ name }) => name)).toEqual(['web']);
    expect(isOtherCluster).toBe(false);
  });

  it.each([
    [true, ['shop']],
    [false, []],
  ])('treats a mapped namespace as a copy only if its original exists: %s', async (exists, duplicated) => {
    const shop = new SavedShop();
    shop.save(kinds.namespace, { metadata: { name: 'shop' } }, exists ? {} : null);
    shop.saveConfigMap('web');
    const selection = await select(shop, { namespaceMapping: { shop: 'copy' } });
    expect(selection).toMatchObject({ duplicated, neutralised: duplicated });
  });
});
