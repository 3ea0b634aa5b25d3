import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { PlannedObject } from '../../../../../activities/restore/core/contract.ts';
import { indexMessages, mentions } from '../../../../../activities/restore/verify/verify-objects.ts';
import type { RunMessage } from '../../../../../activities/velero/api/results.ts';

const planned = (name: string): PlannedObject => {
  return { resource: 'secrets', kind: 'Secret', from: 'shop', namespace: 'shop', name, action: 'create' };
};
const said = (text: string): RunMessage => ({ scope: 'namespace', namespace: 'shop', text });

it('of 10,000 refusals an object is given its own, ours before those of Velero', () => {
  const names = Array.from({ length: 5_000 }, (_, index) => `release.v${index}`);
  const ofVelero = names.map((name) => said(`error restoring secrets/shop/${name}: exceeded quota`));
  const ours = names.map((name) => ({ ...said('exceeded quota'), object: `Secret shop/${name}` }));
  const index = indexMessages([...ofVelero, ...ours]);
  expect(index(planned('release.v17'))).toEqual([ours[17], ofVelero[17]]);
  expect([index(planned('other')), index(planned('X')).length]).toEqual([[], ofVelero.length]);
});

it('misses no message that names an object, whatever its name', () => {
  const text = (maxLength: number) => fc.string({ unit: fc.constantFrom(...'ab1-.: X'), minLength: 1, maxLength });
  fc.assert(
    fc.property(text(3), fc.array(text(8).map(said), { minLength: 20 }), (name, messages) => {
      const naming = (all: readonly RunMessage[]) => all.filter((message) => mentions(message.text, name));
      expect(naming(indexMessages(messages)(planned(name)))).toEqual(naming(messages));
    }),
    { seed: 1 },
  );
});
