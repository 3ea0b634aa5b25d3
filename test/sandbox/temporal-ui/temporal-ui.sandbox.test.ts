import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Browser, Frame, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import type { Plan } from '../../../contracts/recovery/plan.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { readOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import { frontOf, longestHeader } from '../../../sandbox/temporal/ui-front.ts';
import { codecTokenFile } from '../../../sandbox/temporal/ui-part.ts';
import { type CodecServer, startCodecServer } from '../../../server/codec/server.ts';
import { workflowId, workflowType } from '../../../workflows/scenarios/config-backup/contract.ts';
import { openBrowser } from '../../worlds/browser.ts';
import {
  awaitsApproval,
  openRecoveryGround,
  progressAtRest,
  progressUntil,
  type RecoveryGround,
  type StartedRecovery,
} from '../../worlds/recovery-in-namespace.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
const namespace = `ui-${randomBytes(2).toString('hex')}`;
const input = { cluster: 'prod', approval: 'required' } as const;
/** A small laptop. */
const viewport = { width: 1280, height: 800 };
let ground: RecoveryGround;
let browser: Browser;
let recovery: StartedRecovery;
let plan: Plan | null;

beforeAll(async () => {
  [ground, browser] = await Promise.all([openRecoveryGround(sandbox, namespace), openBrowser()]);
  recovery = await ground.start(workflowType, workflowId(input), input);
  ({ plan } = await progressAtRest(recovery, 'the question for an approval', awaitsApproval));
});

afterAll(async () => {
  await browser?.close();
  await recovery?.terminate('the test is over').catch(() => {});
  await ground?.close();
});

/** The page that a recovery writes about itself, once it can be read. */
async function currentDetails(page: Page, ui: string): Promise<Frame> {
  const run = `${encodeURIComponent(recovery.workflowId)}/${recovery.firstExecutionRunId}`;
  await page.goto(`${ui}/namespaces/${namespace}/workflows/${run}/user-metadata`);
  const shown = page.frameLocator('iframe[title="output"]').getByText('awaiting-approval');
  await shown.waitFor({ timeout: 60_000 });
  const frame = page.frames().find((one) => one.url().includes('/render'));
  if (frame === undefined) throw new Error('the details have no frame');
  return frame;
}

it('the Temporal UI of the sandbox shows a recovery at once, with all that a person needs to approve it there', async () => {
  const page = await browser.newPage({ viewport });
  const details = await currentDetails(page, sandbox.temporalUiUrl);
  const approval = JSON.parse((await details.locator('code', { hasText: '"planHash"' }).textContent()) ?? '');
  expect(approval).toMatchObject({ planHash: plan?.hash, recoveryId: recovery.firstExecutionRunId });
  // A plan hash cannot wrap, and the pane of Temporal UI 2.49 is narrower. It must scroll into view, and all else must fit.
  const clipped = await details.locator('html').evaluate((html, hash) => {
    html.scrollLeft = html.scrollWidth;
    const pixels = html.scrollWidth - html.scrollLeft - html.ownerDocument.defaultView.innerWidth;
    html.scrollLeft = 0;
    for (const code of html.querySelectorAll('code')) code.textContent = code.textContent.replace(hash, 'HASH');
    return pixels;
  }, plan?.hash);
  expect(clipped).toBeLessThanOrEqual(1);
  const wide = await details
    .locator('html, pre, code, table')
    .evaluateAll((all) =>
      all
        .filter((one) => one.scrollWidth > one.ownerDocument.defaultView.innerWidth)
        .map((one) => `${one.tagName} is ${one.scrollWidth} of ${one.ownerDocument.defaultView.innerWidth} px wide`),
    );
  const cells = await details.locator('th:first-child, td:first-child').evaluateAll((all) =>
    all.map((cell) => {
      const text = cell.ownerDocument.createRange();
      text.selectNodeContents(cell);
      const { left, height } = text.getBoundingClientRect();
      return { left: Math.round(left), lines: Math.round(height / 18) };
    }),
  );
  // Nothing is cut off, and the first column stands in one line under its heading.
  expect(wide).toEqual([]);
  expect(cells.length).toBeGreaterThan(2);
  expect(new Set(cells.map((cell) => JSON.stringify(cell))).size).toBe(1);
  await page.close();
});

it('with the settings of docker-compose.yml, logging in at the codec server is all that is left', async () => {
  const { services } = parse(readFileSync(new URL('../../../docker-compose.yml', import.meta.url), 'utf8'));
  const { environment, ports } = services.ui;
  const option = (name: string) =>
    services['codec-server'].command.find((one: string) => one.startsWith(`--${name}=`))?.split('=')[1];
  // Which address is whose, before both get free ports here.
  expect(new URL(environment.TEMPORAL_CODEC_ENDPOINT).port).toBe(option('port'));
  expect(new URL(option('ui-origin')).host).toBe(ports[0].split(':').slice(0, 2).join(':'));

  let codec: CodecServer | undefined;
  const front = frontOf({
    ui: `http://127.0.0.1:${sandbox.context.state.knownPort('temporal-ui-server')}`,
    codec: () => ({
      Endpoint: codec?.url ?? '',
      IncludeCredentials: environment.TEMPORAL_CODEC_INCLUDE_CREDENTIALS === 'true',
    }),
    login: async () => null,
  });
  const server: Server = createServer({ maxHeaderSize: longestHeader }, front).listen(0, '127.0.0.1');
  await new Promise((resolve) => server.once('listening', resolve));
  const ui = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const tokenFile = codecTokenFile(sandbox.context);
  codec = await startCodecServer({ keyFile: sandbox.codecKeysPath, tokenFile, port: 0, uiOrigins: [ui] });
  const context = await browser.newContext({ viewport });
  try {
    const page = await context.newPage();
    await page.goto(codec.url);
    await page.getByLabel('Token').fill(readFileSync(tokenFile, 'utf8'));
    await page.getByRole('button', { name: 'Log in' }).click();
    await page.getByText('You are logged in').waitFor();
    await currentDetails(page, ui);
  } finally {
    await context.close();
    await codec.close();
    server.closeAllConnections();
    server.close();
  }
});

it('with codec keys, the UI starts, pauses, approves, resumes and retries a recovery, and shows why a message is refused', async ({
  onTestFinished,
}) => {
  const access = await openCluster(sandbox.context);
  const { table, claims } = await deployDatabase(access, { namespace });
  onTestFinished(() => access.api.delete(resources.namespaces, { name: namespace }));
  const target = { namespace, pvc: 'data-db-0' };
  await sandbox.break('volume-deleted', target);
  const page = await browser.newPage({ viewport });
  page.setDefaultTimeout(60_000);
  const recovery = ground.temporal.client.workflow.getHandle(`volume-rebind/prod/${namespace}/${target.pvc}`);
  await page.goto(`${sandbox.temporalUiUrl}/namespaces/${namespace}/workflows/start-workflow`);
  await page.getByLabel('Workflow ID').fill(recovery.workflowId);
  await page.getByLabel('Task Queue').fill('rekindle');
  await page.getByLabel('Workflow Type').fill('volume-rebind');
  await page
    .locator('.cm-content[contenteditable="true"]')
    .filter({ visible: true })
    .last()
    .fill(JSON.stringify({ ...input, ...target }, null, 2));
  await page.getByTestId('start-workflow-button').click();
  await progressUntil(recovery, 'the question for an approval', awaitsApproval);
  const run = `${encodeURIComponent(recovery.workflowId)}/${(await recovery.describe()).runId}`;
  // Loading the page is most of this test's time, so a message is sent from the page that offered it.
  let isFresh = false;
  const open = () => page.goto(`${sandbox.temporalUiUrl}/namespaces/${namespace}/workflows/${run}/user-metadata`);
  const copy = async (update: string) => {
    await open();
    isFresh = true;
    const offered = page.frameLocator('iframe[title="output"]').locator('code', { hasText: `"message": "${update}"` });
    return { ...JSON.parse(await offered.textContent()), actor: 'jo@example.com' };
  };
  // The page has each element twice, for narrow and for wide windows.
  const visible = (locator) => locator.filter({ visible: true }).first();
  const send = async (update: string, message: object, refusal?: RegExp) => {
    if (!isFresh) await open();
    isFresh = false;
    await visible(page.getByText('More Actions', { exact: true })).click();
    await visible(page.getByText('Send an Update', { exact: true })).click();
    await visible(page.getByTestId('update-select-button')).click();
    await page.getByRole('option', { name: update }).first().click();
    await page
      .locator('.cm-content[contenteditable="true"]')
      .filter({ visible: true })
      .last()
      // The editor would otherwise reformat it on the click, which moves the button.
      .fill(JSON.stringify(message, null, 2));
    const answered = page.waitForResponse(new RegExp(`/update/${update}`));
    await visible(page.getByRole('button', { name: 'Submit' })).click();
    const { outcome } = await (await answered).json();
    if (refusal === undefined) expect(outcome).toHaveProperty('success');
    else await visible(page.getByText(refusal)).waitFor();
  };
  const waitUntil = (standstill: string) =>
    progressAtRest(recovery, standstill, (progress) => progress.standstill === standstill);

  const pause = await copy('pause');
  await send('pause', { actor: 'jo@example.com' }, /paste the JSON that User Metadata shows/);
  await send('resume', pause, /this message is for pause, not for resume/);
  await send('pause', pause);
  await send('approve', await copy('approve'));
  await waitUntil('paused');
  await send('pause', pause, /this message was already used/);
  await access.front.failNextVolumesOf(claims[0].snapshot, 3);
  await send('resume', await copy('resume'));
  await waitUntil('needs-operator');
  await send('decide', await copy('decide'));

  expect(await recovery.result()).toMatchObject({ status: 'recovered' });
  expect(await readOrders(podDatabase(sandbox.context, { cluster: 'prod', namespace, name: 'db-0' }))).toEqual(table);
  await page.close();
  // Each wait has its own limit. Together they take 3 min beside a build.
}, 900_000);

it('the name of a scenario works as its workflow type, and an unknown type does not block its target', async () => {
  await recovery.terminate('its target is needed');
  const start = (type: string) =>
    ground.temporal.client.workflow.start(type, {
      ...{ workflowId: workflowId(input), taskQueue: 'rekindle' },
      args: [{ cluster: 'prod', dryRun: true }],
    });
  const misspelt = await start('config-bakup');
  await expect(misspelt.result()).rejects.toMatchObject({ cause: { message: expect.stringContaining('use one of') } });
  expect(await (await start('config-backup')).result()).toMatchObject({ status: 'planned' });
});
