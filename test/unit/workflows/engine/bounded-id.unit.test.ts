import { expect, it } from 'vitest';
import { workflowId as restoreOf } from '../../../../workflows/scenarios/namespace-restore/contract.ts';
import { workflowId as rebindOf } from '../../../../workflows/scenarios/volume-rebind/contract.ts';
import { workflowId as lookAt } from '../../../../workflows/shared/restore-points/contract.ts';

const namespaces = Array.from({ length: 999 }, (_, index) => `namespace-${index}`);
const claim = (last: string) => `${'c'.repeat(252)}${last}`;

it.each([
  ['namespace-restore', (last: string) => restoreOf({ cluster: 'prod', namespaces: [...namespaces, `z${last}`] })],
  ['volume-rebind', (last: string) => rebindOf({ cluster: 'prod', namespace: 'shop', pvc: claim(last) })],
  ['backups', (last: string) => lookAt({ cluster: 'prod', namespace: 'shop', claim: claim(last) })],
])('the id of %s fits into Temporal for the longest input, and still names one target', (slug, idOf) => {
  expect(idOf('a')).toHaveLength(200);
  expect(idOf('a').startsWith(`${slug}/prod/`)).toBe(true);
  expect(idOf('a')).toBe(idOf('a'));
  expect(idOf('a')).not.toBe(idOf('b'));
});
