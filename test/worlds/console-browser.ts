/** Opens the console in Chromium, and checks what every page must satisfy. */
import { join } from 'node:path';
import axe from 'axe-core';
import type { Browser, Page } from 'playwright-core';

export interface Screen {
  readonly width: 390 | 1_280;
  readonly colorScheme: 'light' | 'dark';
}

export const screens: readonly Screen[] = [
  { width: 390, colorScheme: 'light' },
  { width: 390, colorScheme: 'dark' },
  { width: 1_280, colorScheme: 'light' },
  { width: 1_280, colorScheme: 'dark' },
];

export interface ConsoleTab {
  readonly page: Page;
  /** Opens a path of the console. */
  open(path: string): Promise<void>;
  /** Serious and critical axe-core violations, horizontal scrolling, and script or CSP errors since the last call. */
  findProblems(): Promise<string[]>;
  /** Saves `<name>-<width>-<scheme>.png` in REKINDLE_TEST_PICTURES, if that is set. */
  screenshot(name: string, fullPage?: boolean): Promise<void>;
  close(): Promise<void>;
}

/** Logs in to the console at `url`. The viewport is 844 px high. */
export async function openConsole(
  browser: Browser,
  url: string,
  {
    width,
    colorScheme,
    token = 'admin',
    javaScriptEnabled = true,
  }: Screen & { token?: string; javaScriptEnabled?: boolean },
): Promise<ConsoleTab> {
  const context = await browser.newContext({ viewport: { width, height: 844 }, colorScheme, javaScriptEnabled });
  const login = await context.request.post(`${url}/login`, { form: { token }, maxRedirects: 0 });
  if (login.status() !== 303) throw new Error(`the login returned ${login.status()}`);
  const page = await context.newPage();
  const errors: string[] = [];
  page.on('console', (message) => message.type() === 'error' && errors.push(message.text()));
  page.on('pageerror', (error) => errors.push(error.message));
  return {
    page,
    open: async (path) => void (await page.goto(`${url}${path}`)),
    async findProblems() {
      // Evaluated through the debugging protocol, so the page's CSP stays in force.
      await page.evaluate(axe.source);
      const { violations } = await page.evaluate<axe.AxeResults>(
        `axe.run({ resultTypes: ['violations'], preload: false })`,
      );
      const overflow = await page.evaluate<number>('document.documentElement.scrollWidth - innerWidth');
      return [
        ...violations
          .filter(({ impact }) => impact === 'serious' || impact === 'critical')
          .map(({ id, nodes }) => `${id}: ${nodes[0]?.html} ${nodes[0]?.failureSummary}`),
        ...(overflow > 0 ? [`scrolls horizontally by ${overflow} px`] : []),
        ...errors.splice(0),
      ];
    },
    async screenshot(name, fullPage = false) {
      const folder = process.env.REKINDLE_TEST_PICTURES;
      if (folder) await page.screenshot({ path: join(folder, `${name}-${width}-${colorScheme}.png`), fullPage });
    },
    close: () => context.close(),
  };
}
