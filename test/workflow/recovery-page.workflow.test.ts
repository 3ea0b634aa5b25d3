/** The console's recovery page in Chromium, with plans from the scenarios' own code. */
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { slugs } from '../../contracts/catalogue.ts';
import type { Plan } from '../../contracts/recovery/plan.ts';
import type { ChildProgress, Progress } from '../../contracts/recovery/progress.ts';
import { recoveryPath } from '../../server/console/frame.ts';
import { bundleWithProbe, replayProbed } from '../replay/probed-replay.ts';
import { readReleaseRuns } from '../replay/release-histories.ts';
import { progressOf, stepOf } from '../unit/client/progress-of.ts';
import { served } from '../unit/server/api/served.ts';
import { openBrowser } from '../worlds/browser.ts';
import { openConsole, screens } from '../worlds/console-browser.ts';
import {
  listStoredReports,
  planLostControlPlane,
  planLostNodesAndVolumes,
  planNodeReplacement,
  planZoneEvacuation,
} from '../worlds/real-plans.ts';

const phone = { width: 390, colorScheme: 'light' } as const;
const markup = '<img src=x onerror=alert(1)><b>bold</b>';
const longName = 'data-postgresql-primary-'.padEnd(253, 'w');

const runs = new Map<string, Progress>();
const api = served({ burst: 100_000, recoveries: { progress: async (id: string) => runs.get(id) } });
/** The plans of the current code, by scenario. */
const plans = new Map<string, Plan>();
const getPlan = (slug: string) => plans.get(slug) ?? expect.unreachable(`there is no plan for ${slug}`);
let browser: Browser;
let url: string;

beforeAll(async () => {
  const dryRuns = readReleaseRuns('8235c086').filter(({ name }) => name.endsWith('-dry-run'));
  const replay = async () =>
    replayProbed(
      await bundleWithProbe(),
      dryRuns.map((run) => ({ ...run, upgradeAt: 'start' })),
    );
  const [results, opened] = await Promise.all([replay(), openBrowser()]);
  for (const { report } of results) if (report?.plan) plans.set(report.slug, report.plan);
  // Newer than the recorded release.
  plans.set('zone-evacuation', planZoneEvacuation(['data-orders-0', 'data-ledger-0', 'data-search-0']));
  browser = opened;
  url = await api.server.listen({ host: '127.0.0.1', port: 0 });
}, 600_000);

afterAll(async () => {
  await browser?.close();
  await api.server.close();
});

/** Registers a run under a new workflow id, and returns the path of its page. */
function add(progress: Progress): string {
  const workflowId = `${progress.slug}/prod/${runs.size}`;
  runs.set(workflowId, { ...progress, workflowId });
  return recoveryPath(workflowId);
}

function awaitApproval(slug: string, plan: Plan, target = 'cluster prod'): Progress {
  const steps = plan.steps.map(({ id, title, target }) => stepOf(id, { title, target }));
  const state = { phase: 'awaiting-approval', standstill: 'awaiting-approval', elapsedSeconds: 366 } as const;
  return progressOf({ slug, target, plan, steps, ...state });
}

function runClusterRecovery(): Progress {
  const plan = planLostNodesAndVolumes(planNodeReplacement(3), getPlan('volume-rebind'), ['orders', 'ledger', 'cache']);
  const startedAt = Date.UTC(2026, 11, 27, 3, 12);
  const child = (workflowId: string, over: Partial<ChildProgress>): ChildProgress => ({
    ...{
      workflowId,
      stepId: 'data',
      status: 'running',
      startedAt,
      endedAt: null,
      elapsedSeconds: 74,
      etaSeconds: null,
    },
    ...over,
  });
  const times = [
    { state: 'done', startedAt: startedAt + 100_000, endedAt: startedAt + 292_000 },
    { state: 'running', startedAt: startedAt + 292_000 },
  ] as const;
  return progressOf({
    ...{ slug: 'cluster-recovery', target: 'cluster prod', plan, startedAt, elapsedSeconds: 366, etaSeconds: 48 },
    steps: plan.steps.map(({ id, title, target }, index) => stepOf(id, { title, target, ...times[index] })),
    timeline: [{ at: startedAt + 98_000, what: `Approved plan ${plan.hash.slice(0, 12)}`, actor: 'kim' }],
    children: [
      child('node-replacement/prod', { stepId: 'nodes', status: 'recovered', elapsedSeconds: 192 }),
      child('volume-rebind/prod/shop/cache', { status: 'recovered', elapsedSeconds: 51 }),
      child('volume-rebind/prod/shop/orders', {
        ...{ phase: 'executing', etaSeconds: 48, currentStep: 'Create the EBS volume from the snapshot' },
        waitingFor: ['vol-0c1d2e3f4a5b6c7d8 is creating'],
      }),
      child('volume-rebind/prod/shop/ledger', { phase: 'verifying', currentStep: 'Verify' }),
    ],
  });
}

/** The bottom edges of the six answers and the two buttons, in pixels from the top of the screen. */
function listBottomEdges(page: Page): Promise<number[]> {
  return page.evaluate(
    `[...document.querySelectorAll('.ask .row, .ask button')].map((element) => element.getBoundingClientRect().bottom)`,
  );
}

it('the summary and both buttons fit the first phone screen, for every scenario', async () => {
  const longNames = Array.from({ length: 40 }, (_, index) => `${index}${longName}`);
  const manyNodes = planNodeReplacement(60);
  const long = longNames.join(' ');
  const volume = getPlan('volume-rebind');
  const cases = [
    ...slugs
      .filter((slug) => !['cleanup', 'undo', 'restore-test'].includes(slug))
      .map((slug) => awaitApproval(slug, getPlan(slug))),
    ...listStoredReports().map(({ slug, plan, target }) => awaitApproval(slug, plan as Plan, target)),
    awaitApproval('node-replacement', manyNodes),
    awaitApproval('zone-evacuation', planZoneEvacuation(longNames)),
    awaitApproval('cluster-recovery', planLostControlPlane(getPlan('etcd-restore'))),
    awaitApproval('cluster-recovery', planLostNodesAndVolumes(manyNodes, volume, longNames), long),
    awaitApproval(
      'volume-rebind',
      {
        ...{ ...volume, problem: long, summary: long, recoveryPoint: { seconds: null, basis: long }, warnings: [long] },
        steps: volume.steps.map((step) => ({ ...step, target: long })),
        unplanned: [{ stepId: 'any', name: long }],
      },
      long,
    ),
  ];
  const tab = await openConsole(browser, url, phone);
  for (const [index, progress] of cases.entries()) {
    await tab.open(add(progress));
    await tab.screenshot(`fold-${index}-${progress.slug}`);
    const edges = await listBottomEdges(tab.page);
    expect(edges, progress.slug).toHaveLength(8);
    expect(Math.min(...edges), progress.slug).toBeGreaterThan(0);
    expect(Math.max(...edges), progress.slug).toBeLessThanOrEqual(844);
  }
  expect(await tab.findProblems()).toEqual([]);
  await tab.close();
});

it.each(screens)('approval and timeline are accessible at $width px, $colorScheme', async (screen) => {
  const tab = await openConsole(browser, url, screen);
  await tab.open(add(awaitApproval('cluster-recovery', planLostControlPlane(getPlan('etcd-restore')))));
  await tab.screenshot('approval');
  await tab.page.evaluate(`for (const details of document.querySelectorAll('main details')) details.open = true`);
  expect(await tab.findProblems()).toEqual([]);

  await tab.open(add(runClusterRecovery()));
  await tab.screenshot('timeline');
  expect(await tab.page.locator('.run-status').textContent()).toMatch(/Elapsed\s*6 min 06 s\s*Remaining\s*About 48 s/);
  expect(await tab.page.locator('.run-steps > .running .run-children > li').allInnerTexts()).toEqual([
    expect.stringMatching(/cache.*Recovered/s),
    expect.stringMatching(/orders.*1 min 14 s elapsed, about 48 s remaining.*Create the EBS.*Waiting for: vol-/s),
    expect.stringMatching(/ledger.*remaining time unknown/s),
  ]);
  expect(await tab.findProblems()).toEqual([]);
  await tab.close();
});

it('without JavaScript, every deletion can be read and the plan approved, and no reload discards the comment', async () => {
  const pvcs = Array.from({ length: 40 }, (_, index) => `data-${index}`);
  const plan = planLostNodesAndVolumes(planNodeReplacement(3), getPlan('volume-rebind'), pvcs);
  const { page, open, close } = await openConsole(browser, url, { ...phone, javaScriptEnabled: false });
  await open(add(awaitApproval('cluster-recovery', plan)));
  expect(await page.content()).not.toContain('http-equiv="refresh"');
  await page.locator('#plan-deletions').getByText('Show all 43').click();
  expect(await page.locator('#plan-deletions li:visible').count()).toBe(43);
  await page.locator('.ask').getByLabel('Comment').fill('go');
  await page.getByRole('button', { name: 'Approve' }).click();
  await expect
    .poll(() => api.done)
    .toContainEqual(['approve', expect.anything(), expect.objectContaining({ comment: 'go', planHash: plan.hash })]);
  await close();
});

it('a refresh keeps a half-typed comment, also when the recovery changes, and markup stays text', async () => {
  const plan = { ...getPlan('volume-rebind'), problem: markup, summary: markup, warnings: [markup] };
  const child = { workflowId: markup, stepId: null, status: 'running', startedAt: 0, endedAt: null };
  const { page, open, close } = await openConsole(browser, url, phone);
  await open(add(awaitApproval('volume-rebind', plan, markup)));
  const comment = page.locator('.ask').getByLabel('Comment');
  await comment.fill('half typ');
  const [workflowId, asked] = [...runs].at(-1) ?? expect.unreachable();
  runs.set(workflowId, {
    ...{ ...asked, phase: 'executing', standstill: null, elapsedSeconds: 420 },
    timeline: [{ at: 0, actor: markup, what: `Approved: ${markup}` }],
    children: [{ ...child, elapsedSeconds: 1, etaSeconds: null, currentStep: markup, waitingFor: [markup] }],
  });
  await page.getByText('This recovery has changed').waitFor();
  expect(await page.locator('.run-status').textContent()).toContain('7 min');
  expect(await comment.inputValue()).toBe('half typ');
  expect((await page.locator('main').textContent())?.split(markup)).toHaveLength(10);
  expect(await page.locator('main img, main b:text-is("bold")').count()).toBe(0);
  await close();
});
