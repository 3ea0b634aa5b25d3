import { expect, it } from 'vitest';
import type { KubernetesObject } from '../../../../../activities/kubernetes/api/port.ts';
import { accountPatch } from '../../../../../activities/restore/apply/apply-object.ts';

const account = (metadata: object = {}, fields: object = {}): KubernetesObject => ({
  metadata: { name: 'default', namespace: 'shop', ...metadata },
  ...fields,
});

it('the account that the cluster made by itself gets what the saved one had beside, and keeps what it has', () => {
  const found = account({ annotations: { team: 'new' } }, { imagePullSecrets: [{ name: 'own' }] });
  const wanted = account({ annotations: { team: 'old', role: 'shop' } }, { imagePullSecrets: [{ name: 'registry' }] });
  expect(accountPatch(found, wanted)).toEqual({
    imagePullSecrets: [{ name: 'own' }, { name: 'registry' }],
    metadata: { labels: {}, annotations: { role: 'shop' } },
  });
});

it('marks of restores alone are no reason to change it', () => {
  const labels = { 'velero.io/restore-name': 'rekindle-1' };
  const annotations = { 'rekindle.io/recovery': 'r-1' };
  expect(accountPatch(account(), account({ labels, annotations }))).toBeNull();
});
