// The Lab's search, the challenges, the keys of a presentation, and the verdict on a small phone.

import { readFileSync } from 'node:fs';
import type { Browser, BrowserContextOptions, Locator, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { CHALLENGE_MUTANT_IDS } from './lessons/challenge.js';
import { runOfLesson } from './lessons/lesson.js';
import { LESSONS } from './lessons/lessons.js';
import { writeLink } from './run/link.js';
import {
  PAGE_PATH,
  connectBrowser,
  openPage,
  openTrace,
  pageUrl,
} from './testing/chromium.nodejs.js';

const EMPTY = 'cluster=3,2,3,2';

const button = (page: Page, name: string): Locator =>
  page.getByRole('button', { name, exact: true });
const waitForText = (page: Page, selector: string, text: string | RegExp): Promise<void> =>
  page.locator(selector).filter({ hasText: text }).waitFor();
const bugList = (page: Page, id: string): Locator =>
  page.locator(`.mutant select:has([value=${id}])`);

/** True if nothing covers the element's first or last line. */
const isInView = (locator: Locator): Promise<boolean> =>
  locator.evaluate((element) => {
    const { x, top, bottom } = element.getBoundingClientRect();
    return [top + 2, bottom - 2].every((y) =>
      element.contains(document.elementFromPoint(x + 9, y)),
    );
  });

describe.skipIf(PAGE_PATH === undefined)('search and keys in Chromium (npm run test:page)', () => {
  let browser: Browser;
  const pageErrors: (readonly string[])[] = [];

  beforeAll(async () => {
    browser = await connectBrowser();
  });
  afterEach(async () => {
    await Promise.all(browser.contexts().map((context) => context.close()));
    expect(pageErrors.splice(0).flat()).toEqual([]);
  });
  afterAll(async () => browser.close());

  async function open(hash: string, options?: BrowserContextOptions): Promise<Page> {
    const { page, errors } = await openPage(browser, hash, options);
    pageErrors.push(errors);
    await page.locator('.count').waitFor();
    return page;
  }

  async function openLab(hash: string): Promise<Page> {
    const page = await open(hash);
    await button(page, 'Lab').click();
    await page.locator('.config summary').click();
    return page;
  }

  it.each([
    ['removed', '&mutants=A2', 'The shortest run to', ''],
    ['added', '', 'No run leads to', 'A2'],
  ])('clears the search result when a bug is %s', async (_, mutants, result, bug) => {
    const page = await openLab(`cluster=3,2,2,2${mutants}`);
    await button(page, 'Search').click();
    await waitForText(page, '.outcome', result);
    await bugList(page, 'A2').selectOption(bug);
    await waitForText(page, '.outcome', 'The model checker tries every run');
    expect(await button(page, 'Show the run').count()).toBe(0);
  });

  // A5 and A13 exceed the same limit, which takes seconds to reach.
  it('finds a bug of a register that is too large to search', { timeout: 90_000 }, async () => {
    const page = await openLab(EMPTY);
    page.setDefaultTimeout(80_000);
    await page.getByLabel(/^Protocol/).selectOption('register');
    await bugList(page, 'C3').selectOption('C3');
    await button(page, 'Search').click();
    await waitForText(page, '.outcome', 'It tried only 2 ballots');
    await button(page, 'Show the run').click();
    await page.locator('.drawer').waitFor({ state: 'detached' });
    await page.keyboard.press('End');
    await waitForText(page, '.checks .latest', 'broke in step 13');
  });

  it.each(CHALLENGE_MUTANT_IDS)('sets the task of challenge %s after the first', async (id) => {
    const page = await open('cluster=3,2,2,2&mutants=P12');
    await page.getByLabel('Bug to add').selectOption(id);
    await page.waitForURL(new RegExp(`mutants=${id}(&|$)`));
    await waitForText(page, '.own', /This cluster has a bug.*The shortest run has \d+ steps/);
  });

  it('shows the verdict on every right answer at 390 x 720', async () => {
    const page = await open('lesson=1', { viewport: { width: 390, height: 720 } });
    const hiddenVerdicts: string[] = [];
    for (const [index, lesson] of LESSONS.entries())
      for (const run of lesson.runs) {
        await page.goto(pageUrl(writeLink(runOfLesson(run), run.questionStep, index + 1)));
        await waitForText(
          page,
          '.task:not(:has(.feedback)) .question',
          run.question ?? lesson.question,
        );
        await page.keyboard.press(
          `${run.answerOptions.findIndex(({ isCorrect }) => isCorrect) + 1}`,
        );
        if (!(await isInView(page.locator('.feedback'))))
          hiddenVerdicts.push(`${index + 1} ${run.label}`);
      }
    expect(hiddenVerdicts).toEqual([]);
  });

  it('presents on p after a lesson is chosen in the list', async () => {
    const page = await open('lesson=1');
    const list = page.getByLabel('Lesson', { exact: true });
    await list.focus();
    await list.selectOption('3');
    await page.keyboard.press('p');
    await page.waitForURL(/lesson=3.*&present/);
  });

  it('restores a blank screen on Page Down, without a step', async () => {
    const page = await open('lesson=1&at=1&present');
    await page.locator('html.present').waitFor();
    await page.keyboard.press('b');
    await page.locator('.count').waitFor({ state: 'hidden' });
    await page.keyboard.press('PageDown');
    await waitForText(page, '.count', /^1\//);
  });

  it.each(['n', 'End'])('stops at the question on %s while presenting', async (key) => {
    const page = await open('lesson=5&present');
    await page.keyboard.press(key);
    await page.locator('.answers').waitFor();
    await waitForText(page, '.count', new RegExp(`^${LESSONS[4]!.runs[0].questionStep}/`));
  });

  it('returns to the previous lesson on Page Up while presenting', async () => {
    const page = await open('lesson=2&present');
    await page.keyboard.press('PageUp');
    await waitForText(page, '.answered h1', LESSONS[0]!.title);
    await page.keyboard.press('PageDown');
    await waitForText(page, 'h1', LESSONS[1]!.title);
  });

  it('counts one leader in the singular', async () => {
    const page = await openLab('cluster=3,1,1,1');
    await waitForText(page, '.config summary', '1 leader, 1 ballot, 1 value,');
  });

  it('closes the report on Escape', async () => {
    const page = await open(EMPTY);
    const trace = new URL('../../traces/rejected/mutant-A2.ndjson', import.meta.url);
    await openTrace(page, 'run.ndjson', readFileSync(trace));
    await button(page, 'Report').click();
    await page.locator('.drawer .report').waitFor();
    await page.keyboard.press('Escape');
    await page.locator('.drawer').waitFor({ state: 'detached' });
  });
});
