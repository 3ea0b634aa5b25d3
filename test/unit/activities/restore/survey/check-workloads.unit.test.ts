import { describe, expect, it } from 'vitest';
import { checkWorkloads } from '../../../../../activities/restore/survey/check-workloads.ts';
import { SavedShop } from '../../../../worlds/restores/survey-stages.ts';

describe('checkWorkloads', () => {
  async function check(shop: SavedShop) {
    const { source, selection, volumes, changes, namespaces } = await shop.planStages();
    return checkWorkloads(source, selection.input, volumes, changes, namespaces);
  }

  it('expects each restored workload and PVC to work afterwards', async () => {
    const shop = new SavedShop();
    shop.saveDeployment();
    shop.savePvc();
    expect(await check(shop)).toMatchObject({ expected: { workloads: 1, claims: 1 }, webhooks: [] });
  });

  it('expects no pod of a ConfigMap', async () => {
    const shop = new SavedShop();
    shop.saveConfigMap('web');
    expect(await check(shop)).toEqual({ expected: { workloads: 0, claims: 0 }, webhooks: [] });
  });
});
