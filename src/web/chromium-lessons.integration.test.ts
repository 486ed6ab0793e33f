import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { LESSONS } from './lessons/lessons.js';
import { ANSWER_KEY } from './lessons/testing/answers.js';
import { PAGE_PATH, connectBrowser, openPage } from './testing/chromium.nodejs.js';

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const textOf = (page: Page, selector: string): Promise<string> =>
  page.locator(selector).innerText();

describe.skipIf(PAGE_PATH === undefined)('lessons in Chromium (npm run test:page)', () => {
  let browser: Browser;

  beforeAll(async () => {
    browser = await connectBrowser();
  });
  afterAll(async () => browser.close());

  it('a student finishes every lesson through its correct answer, on a narrow screen', async () => {
    const { page, errors } = await openPage(browser, '', { viewport: { width: 390, height: 664 } });
    for (const [lesson, run, answer, review, onward] of ANSWER_KEY) {
      const { title, runs } = LESSONS[lesson - 1]!;
      expect(await textOf(page, 'h1')).toBe(title);
      const { openingStep = 0, questionStep } = runs[run - 1]!;
      for (let step = openingStep; step < questionStep; step++)
        await page.keyboard.press('ArrowRight');
      await button(page, answer).click();
      expect(await textOf(page, '.feedback')).toMatch(/^✓ Correct\. \w/);
      expect(await page.locator('.task .runs button').allInnerTexts()).toEqual([review, onward]);
      const isLast = lesson === LESSONS.length && run === runs.length;
      expect((await textOf(page, '.feedback')).includes('last lesson')).toBe(isLast);
      await button(page, review).press('Enter');
      await page.locator('.told-answer').waitFor();
      await page.keyboard.press('End');
      expect(await textOf(page, ':focus')).toBe(`${onward} ▶`);
      expect((await textOf(page, '.now-line')).includes('last lesson')).toBe(isLast);
      await page.keyboard.press('Enter');
    }
    expect(await page.getByLabel('Bug to add').inputValue()).toBe('P12');
    expect(errors).toEqual([]);
  });

  it('a link of the proof leads to the lesson that breaks it, and back', async () => {
    const { page } = await openPage(browser, 'lesson=18&present');
    await button(page, 'Order').click();
    await button(page, 'Yes').click();
    expect(await page.locator('.proof-link').count()).toBe(0);
    await button(page, 'Back to the question').click();
    await button(page, 'No').click();
    expect(await textOf(page, '.checks .name')).toBe('PromiseKept');
    await page.getByRole('link', { name: 'Lesson 6 breaks PromiseKept.' }).click();
    await page.waitForURL(/#lesson=6&present$/);
    await page.goBack();
    await page.getByRole('button', { name: 'Order', pressed: true }).waitFor();
    await button(page, 'No').click();
    expect(await textOf(page, '.checks .name')).toBe('PromiseKept');
  });

  it('stepping back from a question restores the introduction', async () => {
    const { page } = await openPage(browser, 'lesson=12&at=4');
    await page.keyboard.press('ArrowLeft');
    await page.getByText(LESSONS[11]!.introduction).waitFor();
  });

  it('by keyboard, a wrong answer shows its broken rule and can be corrected', async () => {
    const { page } = await openPage(browser, 'lesson=5&at=9');
    const failures = page.locator('.algorithm [aria-current] .failed');
    await button(page, 'Algorithm').press('Enter');
    await page.locator('summary', { hasText: 'Storage' }).press('Space');
    await page.getByText('restart-remembers').waitFor();
    expect(await page.locator('.failed, .departure').count()).toBe(0);
    await page.keyboard.press('1');
    expect(await textOf(page, '.feedback')).toMatch(/^✗ Not quite\. \w/);
    expect(await failures.locator('code').allInnerTexts()).toEqual([
      'accept-takes-highest-vote',
      'SafeAt',
    ]);
    await button(page, 'Back to the question').press('Enter');
    await page.keyboard.press('2');
    expect(await textOf(page, '.algorithm [aria-current]')).toMatch(/^Phase 2a/);
    expect(await failures.count()).toBe(0);
    await button(page, 'Next lesson').press('Enter');
    expect(await textOf(page, 'h1')).toBe(LESSONS[5]!.title);
  });
});
