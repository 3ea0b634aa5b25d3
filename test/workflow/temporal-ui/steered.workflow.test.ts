import { randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, inject, it } from 'vitest';
import { KeyRing } from '../../../config/keys/key-ring.ts';
import { reportQuery } from '../../../contracts/recovery/messages.ts';
import { workflowId, workflowType } from '../../../workflows/scenarios/config-backup/contract.ts';
import { openBrowser } from '../../worlds/browser.ts';
import { awaitsApproval, progressUntil } from '../../worlds/recovery-in-namespace.ts';
import { ConfigWorld } from '../config-backup/config-world.ts';

/** Where the pictures of docs/temporal-ui.md are written; without it nowhere. */
const pictures = process.env.REKINDLE_TEST_PICTURES;
const id = workflowId({ cluster: 'prod' });
let world: ConfigWorld;
let browser: Browser;

beforeAll(async () => {
  const keys = new KeyRing([{ id: 'k', bytes: randomBytes(32) }]);
  [world, browser] = await Promise.all([ConfigWorld.open(inject('temporalAddress'), keys), openBrowser()]);
});
afterAll(async () => {
  await browser?.close();
  await world?.close();
});

/** Small enough for a repository, and sharp enough to read. */
async function picture(page: Page, name: string): Promise<void> {
  if (pictures === undefined) return;
  const session = await page.context().newCDPSession(page);
  const { data } = await session.send('Page.captureScreenshot', { format: 'webp', quality: 55 });
  mkdirSync(pictures, { recursive: true });
  writeFileSync(join(pictures, `${name}.webp`), Buffer.from(data, 'base64'));
}

/** Into the editor that is open; forms that are closed have some as well. */
async function write(page: Page, value: object): Promise<void> {
  await page
    .locator('.cm-content[contenteditable="true"]')
    .filter({ visible: true })
    .last()
    .fill(JSON.stringify(value, null, 2));
}

it('a recovery is started, approved and followed in the Temporal UI alone, as its page in the documentation says', async () => {
  const page = await browser.newPage({ viewport: { width: 1200, height: 860 } });
  page.setDefaultTimeout(60_000);
  const workflows = `${inject('temporalUi')}/namespaces/default/workflows`;
  try {
    await world.withWorker(async () => {
      await page.goto(`${workflows}/start-workflow`);
      await page.getByLabel('Workflow ID').fill(id);
      await page.getByLabel('Task Queue').fill(world.taskQueue);
      await page.getByLabel('Workflow Type').fill(workflowType);
      await write(page, { cluster: 'prod', approval: 'required', reason: 'before the upgrade' });
      await picture(page, 'start');
      await page.getByTestId('start-workflow-button').click();
      const handle = world.client.workflow.getHandle(id);
      await progressUntil(handle, 'the question for an approval', awaitsApproval);

      const run = `${workflows}/${encodeURIComponent(id)}/${(await handle.describe()).runId}`;
      await page.goto(`${run}/user-metadata`);
      const details = page.frameLocator('iframe[title="output"]');
      await details.getByText('awaiting-approval').waitFor();
      await picture(page, 'plan');
      const approval = JSON.parse((await details.locator('code', { hasText: '"planHash"' }).textContent()) ?? '');

      // The page has each of these twice, for narrow windows and for wide ones.
      const shown = (text: string) => page.getByText(text, { exact: true }).filter({ visible: true }).first();
      await shown('More Actions').click();
      await shown('Send an Update').click();
      await page.getByTestId('update-select-button').filter({ visible: true }).first().click();
      await page.getByRole('option', { name: 'approve' }).first().click();
      await write(page, { ...approval, actor: 'jo@example.com' });
      await picture(page, 'approve');
      await page.getByRole('button', { name: 'Submit' }).filter({ visible: true }).first().click();

      expect(await handle.result()).toMatchObject({ status: 'recovered' });
      await page.goto(`${run}/user-metadata`);
      await details.getByText('Backed up').first().waitFor();
      await picture(page, 'recovered');
      expect(await handle.query(reportQuery)).toMatchObject({
        decisions: [{ actor: 'jo@example.com', actorProof: 'claimed' }],
      });
    });
  } catch (error) {
    await picture(page, 'failed');
    throw error;
  }
});
