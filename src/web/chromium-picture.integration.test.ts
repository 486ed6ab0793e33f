import { readFileSync } from 'node:fs';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { PAGE_PATH, connectBrowser, openPage, openTrace } from './testing/chromium.nodejs.js';

const button = (page: Page, name: string | RegExp) =>
  page.getByRole('button', { name, exact: true });
const MOVING = { reducedMotion: 'no-preference' } as const;

async function act(page: Page, item: RegExp, action: string): Promise<void> {
  await button(page, item).first().click();
  await button(page, action).click();
}

const waitForStep = (page: Page, step: string) =>
  page.locator('.count').getByText(step, { exact: true }).waitFor();

describe.skipIf(PAGE_PATH === undefined)('the picture in Chromium (npm run test:page)', () => {
  let browser: Browser;

  beforeAll(async () => {
    browser = await connectBrowser();
  });
  afterAll(async () => browser.close());

  it('sends, delivers, drops, duplicates, crashes and restarts by clicks and by keys', async () => {
    const { page, errors } = await openPage(browser, 'cluster=3,2,3,2');
    await act(page, /^p1 ballot/, 'Send prepare(1)');
    await act(page, /from p1 to a2, in flight/, 'Drop');
    await act(page, /from p1 to a3, in flight/, 'Duplicate');
    await act(page, /from p1 to a3, in flight/, 'Deliver');
    await act(page, /^a3 promise: 1/, 'Crash');
    await act(page, /^a3 down/, 'Restart');
    await button(page, /^p1 ballot/).click();
    await page.getByText('still needs promises from a quorum').waitFor();
    await page.keyboard.press('Escape');
    await page.locator('.action-menu').waitFor({ state: 'detached' });
    await button(page, /from p1 to a1, in flight/).press('Enter');
    await button(page, 'Deliver').waitFor();
    await page.keyboard.press('Enter');
    await page.waitForURL(
      /run=prepare1,lose:prepare1~a2,copy:prepare1~a3,prepare1~a3,down~a3,crash~a3,prepare1~a1/,
    );
    expect(await page.locator(':focus').getAttribute('data-key')).toBe('a1');
    await page.reload();
    await waitForStep(page, '7/7');
    expect([await page.locator('.notice').count(), errors]).toEqual([0, []]);
    await page.context().close();
  });

  it('opens a menu at its message, and closes it at a click elsewhere', async () => {
    const { page } = await openPage(browser, 'cluster=3,2,3,2&run=prepare1');
    const message = button(page, /from p1 to a3/);
    await message.click();
    const [at, menu] = [
      (await message.boundingBox())!,
      (await page.locator('.action-menu').boundingBox())!,
    ];
    expect(
      Math.min(Math.abs(menu.y - at.y - at.height), Math.abs(at.y - menu.y - menu.height)),
    ).toBeLessThan(5);
    expect(menu.x < at.x + at.width && at.x < menu.x + menu.width).toBe(true);
    await page.locator('.field').click({ position: { x: 5, y: 5 } });
    await page.locator('.action-menu').waitFor({ state: 'detached' });
    await page.context().close();
  });

  it('moves a request, then shows the vote, and then moves the reply', async () => {
    const { page } = await openPage(browser, 'lesson=5&at=4', MOVING);
    await page.locator('.pill').first().waitFor();
    const frames = await page.evaluate(async () => {
      const seen: { state: string; top: number }[] = [];
      const count = (selector: string) => document.querySelectorAll(selector).length;
      document.querySelector<HTMLElement>('.controls .main')!.click();
      while (count('.delivered') === 0) {
        await new Promise((resolve) => requestAnimationFrame(resolve));
        const message = document.querySelector('.arriving, .upwards')!;
        const direction = message.matches('.upwards') ? 'up' : 'down';
        const state = `${direction}, ${count('.vote')} cast, ${count('.received')} known`;
        seen.push({ state, top: message.getBoundingClientRect().top });
      }
      return seen;
    });
    const states = [...new Set(frames.map(({ state }) => state))];
    expect(states).toEqual(['down, 0 cast, 0 known', 'up, 1 cast, 0 known', 'up, 1 cast, 1 known']);
    const distances = states.map((state) => {
      const tops = frames.filter((frame) => frame.state === state).map(({ top }) => top);
      return tops.at(-1)! - tops[0]!;
    });
    expect(distances.map((distance) => Math.sign(distance))).toEqual([1, -1, 0]);
    await page.context().close();
  });

  it('neither moves nor plays by itself if motion is reduced', async () => {
    const { page } = await openPage(browser, 'lesson=1');
    await button(page, 'Play').waitFor();
    await button(page, 'Step ▶').click();
    await page.locator('.envelope').first().waitFor();
    expect(await page.evaluate(() => document.getAnimations().length)).toBe(0);
    await page.context().close();
  });

  it('plays lesson 1 to its question, and then shows x chosen before p1 knows', async () => {
    const { page } = await openPage(browser, '', MOVING);
    await button(page, 'After two').click();
    await page.locator('.remark', { hasText: 'x is chosen' }).waitFor();
    await page.waitForTimeout(1000);
    expect(await page.locator('.received').count()).toBe(1);
    await button(page, 'Show summary').click();
    await button(page, /^p1 .*votes: 2/).waitFor();
    await page.context().close();
  });

  it('lets the cluster run by itself, around an acceptor that is down', async () => {
    const { page } = await openPage(browser, 'cluster=3,1,1,2&run=down~a1,down~a2,prepare1');
    await button(page, 'Play').click();
    await waitForStep(page, '4/4');
    await act(page, /^a2 down/, 'Restart');
    await page.locator('.remark', { hasText: 'x is chosen' }).waitFor();
    await button(page, /^a1 down, promise: none/).waitFor();
    await page.context().close();
  });

  it('turns SafeAt red before Agreement, each with its step', async () => {
    const { page } = await openPage(browser, 'lesson=5&at=9');
    const broken = () => page.locator('.checks .broken .reason').allInnerTexts();
    expect(await page.locator('.checks .sentence').allInnerTexts()).toEqual([
      'At most one value is chosen.',
    ]);
    await button(page, 'y').click();
    expect(await broken()).toEqual([
      expect.stringMatching(/^SafeAt broke in step 10: y in ballot 2/),
    ]);
    await page.keyboard.press('End');
    expect((await broken())[1]).toMatch(/^Agreement broke in step 12/);
    await button(page, 'broke in step 10').click();
    await waitForStep(page, '10/12');
    await page.context().close();
  });

  it("names the cause only after the answer, and conceals lesson 9's promise", async () => {
    const { page } = await openPage(browser, 'lesson=9&at=10');
    expect(await page.locator('[data-key=a2] .badge').innerText()).toBe('?');
    await page.keyboard.press('End');
    await page.locator('tr.harmful').first().waitFor();
    expect(await page.locator('.cause, .faulty').count()).toBe(0);
    await button(page, 'Show answer').click();
    expect(await page.locator('.cause').innerText()).toMatch(/^Cause, step 11: a2 /);
    await page.context().close();
  });

  it('shows the whole summary of an unsafe partial trace on a phone, and no tick', async () => {
    const { page } = await openPage(browser, '', { viewport: { width: 390, height: 800 } });
    const trace = new URL('../../traces/rejected/mutant-A1.ndjson', import.meta.url);
    // A trace that may omit events keeps its timeline and cards.
    const partial = readFileSync(trace, 'utf8').replace(/"complete":\[[^\]]*\]/, '"complete":[]');
    await openTrace(page, 'a1.ndjson', partial);
    await button(page, 'Report').waitFor();
    await page.locator('.timeline').waitFor();
    expect(
      await page.locator('.words').evaluate((words) => words.scrollHeight - words.clientHeight),
    ).toBeLessThan(2);
    expect(await page.locator('.verdict').innerText()).toMatch(/^\S+ is chosen\.$/);
    await button(page, 'Timeline').click();
    expect(await page.locator('.node.faulty').count()).toBe(1);
    await page.context().close();
  });
});
