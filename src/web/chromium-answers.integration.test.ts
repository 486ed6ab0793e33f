// What must be in view beside an answer: its question, what went wrong, and the proof so far.

import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runOfLesson } from './lessons/lesson.js';
import { LESSONS } from './lessons/lessons.js';
import { LESSON_OUTCOMES } from './lessons/testing/outcomes.js';
import { writeLink } from './run/link.js';
import { PAGE_PATH, connectBrowser, openPage, pageUrl } from './testing/chromium.nodejs.js';

/** Returns the texts of the matching elements whose middle is in the window and not covered. */
const textsInView = (page: Page, selector: string): Promise<string[]> =>
  page.locator(selector).evaluateAll((elements) =>
    elements.flatMap((element) => {
      const { x, y, width, height } = element.getBoundingClientRect();
      const topmost = document.elementFromPoint(x + width / 2, y + height / 2);
      return element.contains(topmost) ? element.textContent.trim() : [];
    }),
  );

describe.skipIf(PAGE_PATH === undefined)('answers in Chromium (npm run test:page)', () => {
  let browser: Browser;

  beforeAll(async () => {
    browser = await connectBrowser();
  });
  afterAll(async () => browser.close());

  it.each([
    [1366, 768, '&present'],
    [390, 844, ''],
  ])(
    'shows each answer with its question and its failure (%i x %i %s)',
    async (width, height, flag) => {
      const { page } = await openPage(browser, '', { viewport: { width, height } });
      for (const [lesson, run, , firstViolation] of LESSON_OUTCOMES) {
        const lessonRun = LESSONS[lesson - 1]!.runs[run - 1]!;
        const { question, questionStep, answerOptions } = { ...LESSONS[lesson - 1]!, ...lessonRun };
        await page.goto(pageUrl(writeLink(runOfLesson(lessonRun), questionStep, lesson) + flag));
        await page.getByText(question).waitFor();
        await page.keyboard.press(`${answerOptions.findIndex(({ actions }) => !actions) + 1}`);
        await page.locator('.feedback').waitFor();
        expect(await textsInView(page, '.question')).toEqual([question]);
        await page.keyboard.press('End');
        await page.keyboard.press('PageDown');
        await page.locator('.told-answer').waitFor();
        expect(await textsInView(page, '.question')).toEqual([question]);
        const failures = await textsInView(page, '.broken .sentence');
        expect(failures.length > 0, `${lesson}.${run}`).toBe(firstViolation !== null);
      }
      await page.context().close();
    },
  );

  it('keeps the links of the proof that have been answered', async () => {
    const { page } = await openPage(browser, 'lesson=18&at=12&present');
    const goal = 'At most one value is chosen.';
    const claims = LESSONS[17]!.runs.map(({ proofLink }) => proofLink!.claim);
    const links = () => textsInView(page, '.checks .sentence');
    expect(await links()).toEqual([goal]);
    await page.getByRole('button', { name: 'Induction' }).click();
    expect(await links()).toEqual([...claims.slice(0, 4), goal]);
    await page.getByRole('button', { name: 'Only y' }).click();
    expect(await links()).toEqual([...claims.slice(0, 4), `${claims[4]} Agreement`]);
    await page.context().close();
  });

  it('shows the proof so far beside the last question on a phone', async () => {
    const viewport = { width: 390, height: 844 };
    const { page } = await openPage(browser, 'lesson=18&at=12', { viewport });
    await page.getByRole('button', { name: 'Induction' }).click();
    const claims = LESSONS[17]!.runs.slice(0, 4).map(({ proofLink }) => proofLink!.claim);
    expect(await textsInView(page, '.checks .sentence')).toEqual(expect.arrayContaining(claims));
    await page.context().close();
  });
});
