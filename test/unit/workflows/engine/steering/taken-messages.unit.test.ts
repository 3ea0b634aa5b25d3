import { expect, it } from 'vitest';
import { ReplayGuard } from '../../../../../workflows/engine/steering/answers.ts';

const singleUse = { recoveryId: 'r-1', message: 'pause', id: 'm-1' };

it.each<[string, string, object, RegExp | null]>([
  ['as it was meant', 'pause', { singleUse }, null],
  ['under another name', 'cancel', { singleUse }, /for pause, not for cancel/],
  ['to a later recovery', 'pause', { singleUse: { ...singleUse, recoveryId: 'r-0' } }, /another recovery/],
  ['without a mark, from an earlier version', 'cancel', {}, null],
])('a message that is sent %s', (_how, name, message, objection) => {
  const said = new ReplayGuard('r-1', []).objection(name, message);
  if (objection === null) expect(said).toBeNull();
  else expect(said).toMatch(objection);
});

it('a message is taken once, also after the recovery continued as new, and others are taken all the same', () => {
  const ids: string[] = [];
  new ReplayGuard('r-1', ids).take({ singleUse });
  const continued = new ReplayGuard('r-1', JSON.parse(JSON.stringify(ids)));
  expect(continued.objection('pause', { singleUse })).toMatch(/already used/);
  expect(continued.objection('pause', { singleUse: { ...singleUse, id: 'm-2' } })).toBeNull();
});
