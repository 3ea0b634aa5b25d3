import { expect, it } from 'vitest';
import { listRelevantErrors } from '../../../../../activities/restore/plan/backup-errors.ts';

const item = (kind: string, namespace: string | null, name: string) => ({ type: `v1/${kind}`, namespace, name });
const object = { kind: 'PersistentVolumeClaim', metadata: { name: 'data' }, spec: { volumeName: 'pv-shop' } };
const saved = [{ resource: 'persistentvolumeclaims', namespace: 'shop', name: 'data', object }];
const listed = [
  ...['shop', 'playground'].map((namespace) => item('PersistentVolumeClaim', namespace, 'data')),
  ...['pv-shop', 'pv-playground'].map((name) => item('PersistentVolume', null, name)),
  item('Pod', 'shop', 'db-0'),
];

it.each([
  ['in the namespace', 'shop', 'a hook failed', ['shop']],
  ['in another namespace', 'playground', 'a hook failed', []],
  ["about another namespace's PVC of the same name", null, 'name: /data message: /Error backing up item', []],
  ['about its pod', null, 'name: /db-0 message: /Error backing up item', ['shop']],
  ['about its PV', null, 'name: /pv-shop message: /Error backing up item', [null]],
  ['about another PV', null, 'name: /pv-playground message: /Error backing up item', []],
  ['that names no object', null, 'error listing resources', [null]],
])('an error %s concerns a restore of shop only if it may be about shop', (_title, namespace, text, owners) => {
  const errors = [{ scope: namespace === null ? 'velero' : 'namespace', namespace, text }] as const;
  const relevant = listRelevantErrors(errors, { listed, saved, selected: saved, namespaces: ['shop'] });
  expect(relevant.map((error) => error.namespace)).toEqual(owners);
});
