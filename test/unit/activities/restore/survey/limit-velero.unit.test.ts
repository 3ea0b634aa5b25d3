import { describe, expect, it } from 'vitest';
import { limitVelero } from '../../../../../activities/restore/survey/limit-velero.ts';
import { SavedShop } from '../../../../worlds/restores/survey-stages.ts';

describe('limitVelero', () => {
  it('never includes a kind that the plan excludes', async () => {
    const shop = new SavedShop();
    shop.saveConfigMap('web');
    const { selection, changes } = await shop.planStages();
    const limits = limitVelero(
      { ...selection, includedResources: ['configmaps', 'pods'] },
      { ...changes, excludedResources: ['pods'] },
    );
    expect(limits).toMatchObject({ includedResources: ['configmaps'], excludedResources: ['pods'] });
  });

  it('passes the selector on, and adds no rules to an ordinary restore', async () => {
    const shop = new SavedShop();
    shop.saveConfigMap('web', undefined, { app: 'web' });
    const { selection, changes } = await shop.planStages({ selector: 'app=web' });
    expect(limitVelero(selection, changes)).toEqual({
      excludedResources: changes.excludedResources,
      includedResources: null,
      labelSelector: { matchExpressions: [{ key: 'app', operator: 'In', values: ['web'] }] },
    });
  });
});
