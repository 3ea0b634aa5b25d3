import { expect, it } from 'vitest';
import {
  awaitingApproval,
  backupsOf,
  fleetOf,
  hour,
  pointOf,
  readinessOf,
  runOf,
} from '../../unit/server/console/fleet.ts';
import { expectUsable, useConsole } from './console-pages.ts';

const openTab = useConsole();
const phone = { width: 390, colorScheme: 'light' } as const;

it.each([
  { clusters: 1, width: 390, colorScheme: 'dark' },
  { clusters: 50, width: 1_280, colorScheme: 'light' },
] as const)(
  'the overview of $clusters clusters is usable at $width px in $colorScheme mode',
  async ({ clusters, ...screen }) => {
    const tab = await openTab(fleetOf(clusters), screen);
    await expectUsable(tab, 'overview');
    expect(await tab.page.getByRole('article').count()).toBe(clusters);
  },
);

it('keeps markup in names as text, and fits the longest names on a phone', async () => {
  const name = `"><img src=x onerror=alert(1)><b id=injected>${'x'.repeat(253)}`;
  const { reasons } = readinessOf('prod', 3);
  const result = readinessOf('prod', 3, {
    reasons: reasons.map((one) => ({ ...one, targets: [name], detail: name, next: name })),
  });
  const tab = await openTab(
    {
      ...fleetOf(1, [
        runOf('etcd-restore/prod', hour, { ...awaitingApproval, target: name }),
        runOf('node-replacement/prod', hour, { target: name }),
      ]),
      storedReadiness: async () => ({ result, running: false, failure: { at: Date.now(), cause: name } }),
      backups: async () =>
        backupsOf([pointOf(hour, { name, because: name, claim: `shop/${name}` })], { unread: [name] }),
    },
    phone,
  );
  for (const page of ['overview', 'history', 'restore-points'] as const) {
    await expectUsable(tab, page, `markup-${page}`);
    expect(await tab.page.locator('img, #injected').count()).toBe(0);
    expect(await tab.page.locator('main').textContent()).toContain(name);
  }
});

it('leads from the menu to a dry run of a restore point without JavaScript', async () => {
  const { page, open, done } = await openTab(fleetOf(1), { ...phone, javaScriptEnabled: false });
  await open('/start');
  await page.getByText('More', { exact: true }).click();
  await page.getByRole('link', { name: 'Restore points' }).click();
  await page.getByRole('link', { name: 'shop/data' }).click();
  await page.getByRole('button', { name: 'Dry run' }).nth(1).click();
  await page.waitForURL(/\/recoveries\//);
  expect((done.at(-1) as unknown[])[4]).toMatchObject({ pvc: 'data', dryRun: true, approval: 'required' });
});

it('shows the result of a background check without a reload', async () => {
  let finish = () => {};
  const readiness = () =>
    new Promise<ReturnType<typeof readinessOf>>((resolve) => (finish = () => resolve(readinessOf('prod'))));
  const { page, open } = await openTab({ readiness }, phone);
  await page.clock.install();
  await open('/');
  await page.getByText('Not checked yet').waitFor();
  finish();
  await page.clock.fastForward(5_000);
  await page.getByRole('img', { name: 'Readiness score: 100 of 100' }).waitFor();
});
