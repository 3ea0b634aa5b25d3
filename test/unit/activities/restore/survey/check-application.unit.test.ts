import { describe, expect, it } from 'vitest';
import {
  checkApplication,
  listUsers,
  sortRequirements,
} from '../../../../../activities/restore/survey/check-application.ts';
import { SavedShop } from '../../../../worlds/restores/survey-stages.ts';

describe('checkApplication', () => {
  it('names a cluster-scoped object that a restored workload needs and nothing provides', async () => {
    const shop = new SavedShop();
    const priorityClass = { apiVersion: 'scheduling.k8s.io/v1', kind: 'PriorityClass', namespaced: false };
    shop.cluster.add({ ...priorityClass, plural: 'priorityclasses' }, { metadata: { name: 'other' } });
    shop.saveDeployment({ priorityClassName: 'critical' });
    const { source, selection, changes, namespaces } = await shop.planStages();
    const { requirements } = await checkApplication(source, selection, changes, namespaces.states);
    expect(requirements).toMatchObject([{ detail: expect.stringContaining('critical') }]);
  });
});

describe('listUsers', () => {
  it.each([
    [false, ['missing']],
    [true, ['equal', 'missing']],
  ])('counts the needs of existing objects only in another cluster: %s', async (isOtherCluster, names) => {
    const shop = new SavedShop();
    shop.saveConfigMap('equal', 'saved');
    shop.saveConfigMap('missing');
    const { changes } = await shop.planStages();
    expect(
      listUsers(changes, isOtherCluster)
        .map(({ name }) => name)
        .sort(),
    ).toEqual(names);
  });
});

describe('sortRequirements', () => {
  it('puts those that need approval first, and then the unmet ones', () => {
    const note = { detail: 'note', next: '', isUnmet: false };
    const all = [note, { ...note, detail: 'unmet', isUnmet: true }, { ...note, detail: 'asks', needsApproval: true }];
    expect(sortRequirements(all).map(({ detail }) => detail)).toEqual(['asks', 'unmet', 'note']);
  });
});
