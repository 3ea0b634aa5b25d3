import { describe, expect, it } from 'vitest';
import { parseSelector, selects } from '../../../../../activities/kubernetes/api/label-selector.ts';

const fits = (text: string, labels: Readonly<Record<string, string>> | undefined) => {
  const selector = parseSelector(text);
  if (selector === null) throw new Error(`${text} cannot be read`);
  return selects(selector, labels);
};

describe('a label selector', () => {
  it.each<[string, Readonly<Record<string, string>>, Readonly<Record<string, string>>]>([
    ['tier=db', { tier: 'db' }, { tier: 'web' }],
    ['tier = db', { tier: 'db' }, {}],
    ['app.kubernetes.io/tier==x', { 'app.kubernetes.io/tier': 'x' }, { tier: 'x' }],
    ['tier=', { tier: '' }, { tier: 'db' }],
    ['tier!=db', {}, { tier: 'db' }],
    ['tier in (a, b)', { tier: 'b' }, { tier: 'c' }],
    ['tier in (a, b)', { tier: 'a' }, {}],
    ['tier notin (a,b)', { tier: 'c' }, { tier: 'b' }],
    ['tier notin (a,b)', {}, { tier: 'a' }],
    ['tier', { tier: '' }, { app: 'x' }],
    ['!tier', { app: 'x' }, { tier: 'db' }],
    ['! tier', {}, { tier: '' }],
    ['tier in (a, b),app', { tier: 'b', app: 'x' }, { tier: 'b' }],
    ['tier=db, app!=x', { tier: 'db' }, { tier: 'db', app: 'x' }],
  ])('%s takes %j and not %j', (text, taken, other) => {
    expect([fits(text, taken), fits(text, other)]).toEqual([true, false]);
  });

  it.each([
    'a b',
    'tier in a',
    'tier in (a',
    'tier into (a)',
    '',
    '=x',
    'tier=a b',
    '-tier',
    'tier=-a',
    'a,,b',
    'tier=a;b',
    '!tier=a',
  ])('"%s" is none', (text) => {
    expect(parseSelector(text)).toBeNull();
  });

  it('of Kubernetes wants all its labels, and all its expressions', () => {
    const selector = {
      matchLabels: { tier: 'db', app: 'x' },
      matchExpressions: [{ key: 'new', operator: 'Exists' }],
    } as const;
    expect(selects(selector, { tier: 'db', app: 'x', new: '' })).toBe(true);
    expect(selects(selector, { tier: 'db', app: 'x' })).toBe(false);
    expect(selects(selector, { tier: 'db', new: '' })).toBe(false);
    expect(selects({}, undefined)).toBe(true);
  });
});
