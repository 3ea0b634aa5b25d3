import { expect, it } from 'vitest';
import { checks } from '../../../../../workflows/scenarios/config-backup/verify.ts';

it('reports a rejected object under its whole name, which may contain a colon', async () => {
  const restore = { kinds: [], refused: ['ClusterRole system:reader: forbidden: cannot escalate'] };
  const check = checks({ cluster: 'prod', restore }, { saved: null }, {}).at(-1);
  expect(await check.run()).toMatchObject({ outcome: 'disproved', target: 'ClusterRole system:reader' });
});
