import { describe, it } from 'vitest';
import { fleetOf } from '../../unit/server/console/fleet.ts';
import { screens } from '../../worlds/console-browser.ts';
import { expectUsable, type PageName, pagePaths, useConsole } from './console-pages.ts';

const openTab = useConsole();

describe.each([1, 50])('with %i clusters', (count) => {
  it.each(screens)('every page is usable at $width px in $colorScheme mode', { timeout: 300_000 }, async (screen) => {
    const tab = await openTab(fleetOf(count), screen);
    for (const name of Object.keys(pagePaths) as PageName[]) await expectUsable(tab, name, `${name}-${count}`);
  });
});
