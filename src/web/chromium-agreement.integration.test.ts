import { readFileSync } from 'node:fs';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  PAGE_PATH,
  connectBrowser,
  openPage,
  openTrace,
  saveScreenshot,
} from './testing/chromium.nodejs.js';

const click = (page: Page, name: string): Promise<void> =>
  page.getByRole('button', { name, exact: true }).click();

const waitForText = (page: Page, selector: string, hasText: string | RegExp): Promise<void> =>
  page.locator(selector, { hasText }).first().waitFor();

describe.skipIf(PAGE_PATH === undefined)('views agree with their text (npm run test:page)', () => {
  let browser: Browser;

  beforeAll(async () => {
    browser = await connectBrowser();
  });
  afterAll(async () => browser.close());

  async function openFile(path: string): Promise<Page> {
    const { page } = await openPage(browser);
    const content = readFileSync(new URL(`../../${path}`, import.meta.url));
    await openTrace(page, path.split('/').at(-1)!, content);
    return page;
  }

  async function answer(hash: string, label: string, step: number): Promise<Page> {
    const { page } = await openPage(browser, hash);
    await click(page, label);
    await page.keyboard.press('Home');
    for (let count = 0; count < step; count++) await page.keyboard.press('ArrowRight');
    await waitForText(page, '.count', new RegExp(`\\b${step}/`));
    return page;
  }

  it('ends an impact with the decided and the chosen value in red', async () => {
    const page = await openFile('traces/rejected/rule-decision-has-quorum-broken.ndjson');
    await click(page, 'Show impact');
    await page.keyboard.press('End');
    await waitForText(page, '.checks .broken', 'are both decided');
    await saveScreenshot(page, 'impact');
    expect(await page.locator('.checks .broken').last().innerText()).toMatch(/x and A are/);
  });

  it.each([
    ['configuration-late', 18],
    ['rule-read-is-fresh-broken', 16],
  ])('opens %s at its line %i, which belongs to no slot', async (name, line) => {
    const page = await openFile(`traces/rejected/${name}.ndjson`);
    await waitForText(page, '.model-changes h2', `line ${line}:`);
    expect(await page.locator('.model-changes').innerText()).toMatch(/Violates[^]*Cites/i);
    expect(await page.locator('.step', { hasText: 'violates' }).innerText()).toContain(
      `line ${line}`,
    );
    expect(await page.locator('.verdict.good').count()).toBe(0);
    await saveScreenshot(page, name);
  });

  it('keeps r2 empty in lesson 16 after the right answer', async () => {
    const page = await answer('lesson=16&at=8', 'Slot 1 is trimmed', 7);
    expect(await page.locator('.learners').innerText()).toMatch(
      /r1[^]*x1[^]*r2.*executed: nothing/,
    );
  });

  it("shows a2's vote for v1 in lesson 14", async () => {
    const page = await answer('lesson=14&at=11', 'No', 13);
    await saveScreenshot(page, 'lesson-14-vote');
    expect(await page.locator('.field [data-key=a2]').innerText()).toMatch(/v1.* in ballot 1/);
  });

  it('says how to open a log file that needs a map', async () => {
    const page = await openFile('docs/examples/mon.a.log');
    expect(await page.getByRole('alert').innerText()).toMatch(/not a trace[^]*"paxcheck web"/);
  });
});
