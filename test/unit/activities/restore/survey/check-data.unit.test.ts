import { describe, expect, it } from 'vitest';
import { checkData } from '../../../../../activities/restore/survey/check-data.ts';
import { SavedShop } from '../../../../worlds/restores/survey-stages.ts';

describe('checkData', () => {
  async function check(method: string) {
    const shop = new SavedShop();
    shop.savePvc(method);
    const { source, selection, volumes, changes } = await shop.planStages();
    return checkData(source, selection, volumes, changes);
  }

  it('counts a PVC that has a snapshot', async () => {
    expect(await check('NativeSnapshot')).toMatchObject({ claims: [], claimsWithData: 1 });
  });

  it('reports a PVC that would come back empty', async () => {
    const { claims, claimsWithData } = await check('');
    expect(claims).toContainEqual(expect.objectContaining({ claim: 'shop/data', code: 'no-data' }));
    expect(claimsWithData).toBe(0);
  });
});
