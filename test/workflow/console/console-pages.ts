import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, onTestFinished } from 'vitest';
import { served } from '../../unit/server/api/served.ts';
import { openBrowser } from '../../worlds/browser.ts';
import { type ConsoleTab, openConsole } from '../../worlds/console-browser.ts';

export const pagePaths = {
  overview: '/',
  history: '/history',
  'restore-points': '/restore-points?cluster=prod&namespace=shop',
  'restore-points-pvc': '/restore-points?cluster=prod&namespace=shop&pvc=data',
  'restore-points-empty': '/restore-points',
  readiness: '/readiness',
  start: '/start',
  form: '/start/volume-rebind',
  login: '/login',
} as const;

export type PageName = keyof typeof pagePaths;

/** Starts one browser for the file. The returned function serves a console for the current test and logs in. */
export function useConsole() {
  let browser: Browser;
  beforeAll(async () => {
    browser = await openBrowser();
  });
  afterAll(() => browser?.close());
  return async (over: Parameters<typeof served>[0], screen: Parameters<typeof openConsole>[2]) => {
    const { server, done } = served(over);
    const tab = await openConsole(browser, await server.listen({ host: '127.0.0.1', port: 0 }), screen);
    onTestFinished(async () => {
      await tab.close();
      server.server.closeAllConnections();
      await server.close();
    });
    return { ...tab, done };
  };
}

/** The page loads, is accessible, does not scroll horizontally, and its navigation is one row. */
export async function expectUsable(tab: ConsoleTab, name: PageName, picture: string = name): Promise<void> {
  await tab.open(pagePaths[name]);
  await tab.screenshot(picture);
  expect(await tab.findProblems(), name).toEqual([]);
  expect((await tab.page.locator('header').boundingBox())?.height, name).toBe(48);
}
