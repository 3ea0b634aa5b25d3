import { expect, it } from 'vitest';
import { patchFor } from '../../../../../activities/restore/apply/apply-object.ts';

const annotations = { 'rekindle.io/neutralised': '{"spec":{"replicas":2}}' };
const stopped = { metadata: { name: 'web' }, spec: { replicas: 0 } };
const neutralised = { ...stopped, metadata: { name: 'web', annotations } };

it('an update records the neutralisation of an object that is already stopped', () => {
  expect(patchFor('deployments.apps', stopped, neutralised)).toEqual({ metadata: { annotations } });
});

it('an update removes a neutralisation that no longer applies', () => {
  const { metadata } = patchFor('deployments.apps', neutralised, stopped);
  expect(metadata.annotations).toEqual({ 'rekindle.io/neutralised': null });
});
