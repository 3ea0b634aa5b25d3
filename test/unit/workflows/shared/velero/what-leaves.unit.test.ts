import { expect, it } from 'vitest';
import type { RestoreSurvey } from '../../../../../activities/restore/core/contract.ts';
import { listTerminating } from '../../../../../workflows/shared/velero/proxies.ts';

const survey = {
  namespaces: [
    { name: 'shop', state: 'terminating' },
    { name: 'blog', state: 'present' },
  ],
  claims: [
    { claim: 'shop/data', code: 'volume-released', detail: '', leaving: true },
    { claim: 'shop/kept', code: 'volume-released', detail: '' },
  ],
} as unknown as RestoreSurvey;

it('a namespace that ends is waited for, and longer the volume that is deleted with its claim; one that is kept is not', () => {
  expect(listTerminating(survey, 0)).toEqual(['shop', 'the former volume of shop/data']);
  expect(listTerminating(survey, 60)).toEqual(['the former volume of shop/data']);
  expect(listTerminating(survey, 480)).toEqual([]);
});
