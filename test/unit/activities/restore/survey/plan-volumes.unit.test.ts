import { describe, expect, it } from 'vitest';
import { planVolumes } from '../../../../../activities/restore/survey/plan-volumes.ts';
import { selectObjects } from '../../../../../activities/restore/survey/select-objects.ts';
import { SavedShop } from '../../../../worlds/restores/survey-stages.ts';

describe('planVolumes', () => {
  async function listMethods(method: string) {
    const shop = new SavedShop();
    shop.savePvc(method);
    const { source, request } = await shop.open();
    const { claims } = await planVolumes(source, await selectObjects(source, request), {});
    return claims.listMethods();
  }

  it('takes the source of each PV from the backup', async () => {
    expect((await listMethods('NativeSnapshot')).get('pv-data')).toBe('native-snapshot');
    expect((await listMethods('')).get('pv-data')).toBe('none');
  });
});
