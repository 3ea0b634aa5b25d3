import { expect, it } from 'vitest';
import { etcdOf } from './members-world.ts';
import { factsOf, verdict } from './restore-world.ts';

const snapshot = 's3://etcd/etcd/prod/snapshots/one.db';

it.each([
  ['snapshot', { snapshot }],
  ['fence', { fence: true }],
  ['fallback', { fallback: 'velero' }],
  ['backup', { fallback: 'velero', backup: 'daily' }],
] as const)('%s is a warning when only a member is replaced', (option, input) => {
  expect(verdict(factsOf({ etcd: etcdOf(['three']) }), input)).toMatchObject({
    work: { remedy: 'replace-members' },
    draft: { warnings: expect.arrayContaining([expect.stringContaining(`\`${option}\` has no effect`)]) },
  });
});
