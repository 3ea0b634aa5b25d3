/** Reports and their index as a browser shows them, from a file and in the console: on a phone and on a desk, by day and by night. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { fromMarkdown } from '../../client/reports/html/from-markdown.ts';
import { indexPage } from '../../client/reports/html/index-page.ts';
import { page as wholePage } from '../../client/reports/html/page.ts';
import { reportPage } from '../../client/reports/html/report-page.ts';
import { renderRunbook } from '../../client/runbook/runbook.ts';
import { loadInventory } from '../../config/load.ts';
import type { DrillReport } from '../../contracts/recovery/drill.ts';
import { reportOf } from '../unit/client/reports/html/report-of.ts';
import { served } from '../unit/server/api/served.ts';
import { openBrowser } from '../worlds/browser.ts';

/** Where pictures of the pages are kept. */
const pictures = process.env.REKINDLE_TEST_PICTURES ?? 'screenshots';
const folder = mkdtempSync(join(tmpdir(), 'rekindle-pages-'));
let browser: Browser;

/** Five years of drills, and names as long as Kubernetes has them. */
const longest = `claim ${'production-of-the-eastern-region/'.padEnd(63, 'x')}${'data-postgresql-primary-'.padEnd(253, 'y')}`;
const drill: DrillReport = {
  ...{
    source: 'prod',
    cluster: 'dr',
    backup: 'nightly',
    declaredAt: null,
    phases: [],
    recoveryPointBasis: 'newest row',
  },
  ...{ recoveryTimeSeconds: 1_000, recoveryPointSeconds: 60 },
  isolation: [{ question: 'other nodes', outcome: 'proved', detail: longest }],
  cleanup: [{ question: 'no namespace', outcome: 'disproved', detail: longest }],
  previous: Array.from({ length: 20 }, (_unused, index) => ({
    ...{
      recoveryId: `${index}`,
      startedAt: new Date(Date.UTC(2026, -3 * index, 5)).toISOString(),
      status: 'recovered',
    },
    ...{ recoveryTimeSeconds: 900 + 10 * index, recoveryPointSeconds: 60, phases: [], problems: [] },
  })),
  problems: [],
};
const report = reportOf({ drill, target: longest });
const listed = {
  ...{ startedAt: new Date(report.startedAt), closedAt: new Date(report.endedAt ?? 0), result: 'partial' },
  ...{ status: 'completed', scenario: 'recovery-drill', target: longest },
  ...{ workflowId: 'recovery-drill/prod/dr', runId: report.runId },
};
const inventory = loadInventory('config/rekindle.example.yaml');
const runbook = renderRunbook({ inventory, cluster: 'prod', inventorySha256: 'a'.repeat(64), now: 0 });
const pages = {
  runbook: wholePage('Runbook', fromMarkdown(runbook ?? '')),
  report: reportPage(report),
  index: indexPage({ cluster: 'prod', madeAt: '2026-10-05T09:00:00Z', cutAt: null }, [
    { listed: listed as never, report, page: 'report.html' },
  ]),
};

const { server } = served({ recoveries: { list: async () => [listed], report: async () => report } });
let consoleUrl: string;

async function open(page: Page, name: keyof typeof pages | 'console'): Promise<void> {
  if (name !== 'console') {
    await page.goto(pathToFileURL(join(folder, `${name}.html`)).href);
    return;
  }
  await page.goto(`${consoleUrl}/login?next=/reports`);
  await page.getByLabel('API token').fill('viewer');
  await page.getByRole('button', { name: 'Log in' }).click();
  await page.getByRole('heading', { name: 'Recoveries of prod' }).waitFor();
}

/** In the page: what cannot be read whole, and what is not there. Nothing is measured of what is for screen readers alone. */
const look = `(() => {
  const boxOf = (element) => element.getBoundingClientRect();
  const shown = (element) => boxOf(element).width > 1 && boxOf(element).height > 1;
  const told = (element) => element.textContent.trim().slice(0, 80);
  const leaves = (text) => {
    const [own, frame] = [boxOf(text), boxOf(text.ownerSVGElement)];
    return own.left < frame.left - 1 || own.right > frame.right + 1 || own.bottom > frame.bottom + 1;
  };
  const clips = (element) => getComputedStyle(element).overflowX !== 'visible' && element.scrollWidth > element.clientWidth + 1;
  return {
    cut: [
      ...[...document.querySelectorAll('svg text')].filter(leaves),
      ...[...document.querySelectorAll('main *:not(svg, svg *)')].filter((element) => shown(element) && clips(element)),
    ].map(told),
    beyond: Math.max(0, document.documentElement.scrollWidth - innerWidth),
    missing: [...document.querySelectorAll('main svg')].filter((picture) => !shown(picture) || picture.querySelector('rect') === null).length,
    pictures: document.querySelectorAll('svg[role=img]').length,
    ground: getComputedStyle(document.body).backgroundColor,
  };
})()`;

beforeAll(async () => {
  browser = await openBrowser();
  consoleUrl = await server.listen({ host: '127.0.0.1', port: 0 });
  for (const [name, text] of Object.entries(pages)) writeFileSync(join(folder, `${name}.html`), text);
});
afterAll(async () => {
  await browser?.close();
  server.server.closeAllConnections();
  await server.close();
  rmSync(folder, { recursive: true });
});

it.each([
  ['report', 3],
  ['index', 2],
  ['console', 2],
  ['runbook', 0],
] as const)('the %s has its pictures, runs nothing, and no text of it is cut off', async (name, count) => {
  for (const colorScheme of ['light', 'dark'] as const) {
    for (const [device, width] of [
      ['phone', 390],
      ['desk', 1_280],
    ] as const) {
      const page = await browser.newPage({ viewport: { width, height: 844 }, colorScheme });
      const errors: string[] = [];
      page.on('console', (message) => message.type() === 'error' && errors.push(message.text()));
      page.on('pageerror', (error) => errors.push(error.message));
      await open(page, name);
      const ground = colorScheme === 'light' ? 'rgb(255, 255, 255)' : 'rgb(20, 23, 27)';
      await page.screenshot({
        path: join(pictures, `${name}-${device}-${colorScheme}.png`),
        fullPage: name !== 'runbook',
      });
      expect(await page.evaluate(look), `${device}, ${colorScheme}`).toEqual({
        cut: [],
        beyond: 0,
        missing: 0,
        pictures: count,
        ground,
      });
      expect(errors).toEqual([]);
      await page.close();
    }
  }
});
