import { readFileSync } from 'node:fs';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { PAGE_PATH, connectBrowser, openPage, openTrace } from './testing/chromium.nodejs.js';

const button = (page: Page, name: string | RegExp) =>
  page.getByRole('button', { name, exact: true });
const currentView = (page: Page) => page.locator('.views [aria-pressed=true]').innerText();

describe.skipIf(PAGE_PATH === undefined)('the cluster in Chromium (npm run test:page)', () => {
  let browser: Browser;

  beforeAll(async () => {
    browser = await connectBrowser();
  });
  afterAll(async () => browser.close());

  it('introduces the cluster, the table and the timeline one at a time', async () => {
    const { page } = await openPage(browser);
    const parts: number[][] = [];
    for (const lesson of [1, 2, 3]) {
      await page.locator('.lesson-picker select').selectOption({ index: lesson - 1 });
      await page.locator('#lesson-title .dim', { hasText: String(lesson) }).waitFor();
      parts.push(
        await Promise.all(
          ['.cluster', '.ballots', '.timeline'].map((part) => page.locator(part).count()),
        ),
      );
    }
    expect(parts).toEqual([
      [1, 0, 0],
      [1, 1, 0],
      [0, 1, 1],
    ]);
    await page.context().close();
  });

  it('sends, delivers, drops, duplicates and restarts by clicks and by keys', async () => {
    const { page, errors } = await openPage(browser, 'cluster=3,2,3,2');
    const act = async (item: RegExp, action: string) => {
      await button(page, item).click();
      await button(page, action).click();
    };
    await act(/^p1 ballot/, 'Send prepare(1)');
    await act(/from p1 to a2, in flight/, 'Drop');
    await act(/from p1 to a3, in flight/, 'Duplicate: deliver twice');
    await act(/^a3 promise/, 'Restart');
    await button(page, /^p2 ballot/).click();
    await page.keyboard.press('Escape');
    await page.locator('.action-menu').waitFor({ state: 'detached' });
    await button(page, /from p1 to a1, in flight/).focus();
    await page.keyboard.press('Enter');
    await button(page, 'Deliver').waitFor();
    await page.keyboard.press('Enter');
    await page.waitForURL(
      /run=prepare1,lose:prepare1~a2,prepare1~a3,prepare1~a3,crash~a3,prepare1~a1/,
    );
    expect(await page.evaluate(() => document.activeElement!.closest('.cluster') !== null)).toBe(
      true,
    );
    expect(errors).toEqual([]);
    await page.context().close();
  });

  it.each([
    ['no-preference', 3],
    ['reduce', 0],
  ] as const)('moves messages unless motion is reduced (%s)', async (reducedMotion, moves) => {
    const countMoves = 'window.moves = 0; Element.prototype.animate = () => window.moves++;';
    const { page } = await openPage(browser, 'lesson=1', { reducedMotion }, [countMoves]);
    await button(page, 'Step ▶').click();
    await page.locator('.message').first().waitFor();
    expect(await page.evaluate('window.moves')).toBe(moves);
    await page.context().close();
  });

  it("names the cause only after the answer, and conceals lesson 9's promise", async () => {
    const { page } = await openPage(browser, 'lesson=9&at=10');
    expect(await page.locator('[data-key=a2]').innerText()).toContain('promise: ?');
    await page.keyboard.press('End');
    await page.locator('.verdict.bad').waitFor();
    expect(await page.locator('.verdict-box .cause, .node.faulty').count()).toBe(0);
    await button(page, 'Show answer').click();
    expect(await page.locator('.verdict-box .cause').innerText()).toMatch(/^Cause, step 11: a2 /);
    await page.context().close();
  });

  it('shows the whole summary of an unsafe trace on a phone, and no tick', async () => {
    const { page } = await openPage(browser, '', { viewport: { width: 390, height: 800 } });
    const trace = new URL('../../traces/rejected/mutant-A1.ndjson', import.meta.url);
    await openTrace(page, 'a1.ndjson', readFileSync(trace));
    await button(page, 'Report').waitFor();
    expect(await currentView(page)).toBe('Timeline');
    expect(
      await page.locator('.words').evaluate((words) => words.scrollHeight - words.clientHeight),
    ).toBeLessThan(2);
    expect(await page.locator('.verdict').innerText()).toMatch(/^\S+ is chosen\.$/);
    await button(page, 'Cluster').click();
    expect(await page.locator('.node.faulty').count()).toBe(1);
    await page.context().close();
  });
});
