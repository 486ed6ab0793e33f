import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { AxeResults } from 'axe-core';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { pingReport } from './models/testing/ping-report.js';
import {
  type OpenedPage,
  PAGE_PATH,
  connectBrowser,
  externalRequests,
  openPage,
  openTrace,
} from './testing/chromium.nodejs.js';

const AXE_SOURCE = readFileSync(
  createRequire(import.meta.url).resolve('axe-core/axe.min.js'),
  'utf8',
);
const MARKUP = '</script><img src=x onerror="window.hit=1">';
const REPORT = JSON.stringify(pingReport({ server: `s${MARKUP}`, type: `m${MARKUP}` }));

describe.skipIf(PAGE_PATH === undefined)('node models in Chromium (npm run test:page)', () => {
  let browser: Browser;
  let openedPage: OpenedPage;
  let page: Page;

  beforeAll(async () => {
    browser = await connectBrowser();
    openedPage = await openPage(browser, '', {}, [AXE_SOURCE]);
    page = openedPage.page;
  });
  afterAll(async () => browser.close());

  it('explains why it cannot show a truncated report', async () => {
    await openTrace(page, 'saved.json', REPORT.slice(0, -9));
    expect(await page.getByRole('alert').innerText()).toContain('saved.json: it is not valid JSON');
  });

  it('explains a stuck state at the end of its run', async () => {
    const { page: ownPage } = await openPage(browser, '');
    const report = pingReport({ kinds: ['step'] });
    const stuck = { statement: 'No run reaches the goal.', hint: 'Mark the bound.' };
    const violation = { ...report.violation, stuck };
    await openTrace(ownPage, 'stuck.json', JSON.stringify({ ...report, violation }));
    await ownPage.getByRole('heading', { name: 'Silent is out of reach after 1 step' }).waitFor();
    const explanation = ownPage.getByText(`${stuck.statement} ${stuck.hint}`);
    await explanation.waitFor();
    await ownPage.keyboard.press('Home');
    await explanation.waitFor({ state: 'detached' });
    await ownPage.close();
  });

  it('opens a counterexample at its violation, steps through it, and shows markup as text', async () => {
    await openTrace(page, 'saved.json', REPORT);
    await page.getByRole('heading', { name: 'Silent is violated after 2 steps' }).waitFor();
    await page.getByRole('heading', { name: 'Step 2: Silent is violated' }).waitFor();
    await page.keyboard.press('Home');
    await page.getByRole('button', { name: 'Step ▶' }).click();
    await page.keyboard.press('ArrowRight');
    await page.getByRole('heading', { name: 'Step 2: Silent is violated' }).waitFor();
    const changes = page.getByRole('region', { name: 'Step details' });
    expect(await changes.getByRole('cell').allInnerTexts()).toEqual([
      `s${MARKUP}.seen.count`,
      '0',
      '1',
    ]);
    for (const view of ['.model-cluster', '.timeline'])
      for (const text of [`s${MARKUP}`, `m${MARKUP}`])
        expect(await page.locator(view).textContent()).toContain(text);
    expect(await page.locator('img, #page script').count()).toBe(0);
  });

  it.each([
    [1280, 'light'],
    [390, 'dark'],
  ] as const)('is accessible and fits a width of %i (%s)', async (width, colorScheme) => {
    await page.setViewportSize({ width, height: 720 });
    await page.emulateMedia({ colorScheme });
    const { violations } = await page.evaluate<AxeResults>(
      "axe.run(document, { resultTypes: ['violations'] })",
    );
    expect(violations.map(({ id, nodes }) => `${id}: ${nodes[0]!.html}`)).toEqual([]);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(width);
  });

  it('switches to a witness, and then to a lesson', async () => {
    await page.getByLabel('Run to show').selectOption({ label: 'Witness: CanPing' });
    await page.getByRole('heading', { name: 'CanPing is satisfied after 1 step' }).waitFor();
    await page.getByRole('heading', { name: 'Initial state' }).waitFor();
    await page.getByLabel('Lesson', { exact: true }).selectOption('2');
    await page.locator('.model-run').waitFor({ state: 'detached' });
    expect([openedPage.errors, externalRequests(openedPage.requests)]).toEqual([[], []]);
  });
});
