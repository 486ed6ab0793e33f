import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { AxeResults } from 'axe-core';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { PAGE_PATH, connectBrowser, openPage, openTrace } from './testing/chromium.nodejs.js';
import { colocatedTrace } from './views/testing/colocated-trace.js';

const AXE_SOURCE = readFileSync(
  createRequire(import.meta.url).resolve('axe-core/axe.min.js'),
  'utf8',
);
const LONG_NAMES = colocatedTrace(
  [1, 2, 3].map((node) => `paxos-${node}.eu-west.example.com`),
  ['x', 'y'].map((value) => `${'long value '.repeat(30)}${value}`),
);

describe.skipIf(PAGE_PATH === undefined)('the picture of a trace (npm run test:page)', () => {
  let browser: Browser;

  beforeAll(async () => {
    browser = await connectBrowser();
  });
  afterAll(async () => browser.close());

  it('opens at the violation, steps by events, and offers the timeline', async () => {
    const { page, errors } = await openPage(browser);
    await openTrace(page, 'run.ndjson', colocatedTrace());
    await page.locator('.count', { hasText: '12/15' }).waitFor();
    expect(await page.locator('.field .faulty').getAttribute('data-key')).toBe('n3 (leader)');
    expect(await page.locator('.checks .broken').first().innerText()).toMatch(
      /accept-takes-highest-vote broke in step 12/,
    );
    await page.keyboard.press('ArrowLeft');
    await page.locator('.count', { hasText: '11/15' }).waitFor();
    expect(await page.locator('.checks .broken, .field .faulty').count()).toBe(0);
    await page.getByRole('button', { name: 'Timeline' }).click();
    expect(await page.locator('.step button[aria-current=step]').innerText()).toContain('n2');
    expect(errors).toEqual([]);
  });

  it.each([
    [1366, 768],
    [390, 844],
  ])('is accessible and fits long names and values in %i by %i', async (width, height) => {
    const { page } = await openPage(browser, '', { viewport: { width, height } }, [AXE_SOURCE]);
    await openTrace(page, 'run.ndjson', LONG_NAMES);
    await page.locator('.field .faulty').waitFor();
    const { violations } = await page.evaluate<AxeResults>(
      "axe.run(document, { resultTypes: ['violations'] })",
    );
    expect(violations.map(({ id, nodes }) => `${id}: ${nodes[0]!.html}`)).toEqual([]);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(width);
  });
});
