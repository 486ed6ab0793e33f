// A reload, Back and Forward restore the screen, and an error leaves a way to go on.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { temporaryFolder } from '../testing/temporary-folder.js';
import { PAGE_PATH, connectBrowser, openPage, openTrace } from './testing/chromium.nodejs.js';

const TRACE = readFileSync('traces/rejected/mutant-A2.ndjson');

const click = (page: Page, name: string): Promise<void> =>
  page.getByRole('button', { name, exact: true }).first().click();

/** Checks that the screen's text is the same after the actions. */
async function expectSameAfter(page: Page, ...actions: (() => Promise<unknown>)[]): Promise<void> {
  const read = (): Promise<string> => page.locator('#page').innerText();
  const before = await read();
  for (const action of actions) await action();
  await expect.poll(read, { timeout: 10_000 }).toBe(before);
}

const expectSameAfterReload = (page: Page): Promise<void> =>
  expectSameAfter(page, () => page.reload());

function writePageWith(file: string, trace: Buffer): void {
  const given = JSON.stringify([{ name: 'run.ndjson', base64: trace.toString('base64') }]);
  writeFileSync(
    file,
    readFileSync(PAGE_PATH!, 'utf8').replace(
      '<script id="code">',
      `<script type="application/json" id="given">${given}</script>$&`,
    ),
  );
}

describe.skipIf(PAGE_PATH === undefined)('history in Chromium (npm run test:page)', () => {
  let browser: Browser;
  const open = async (hash: string): Promise<Page> => (await openPage(browser, hash)).page;
  async function openWithTrace(): Promise<Page> {
    const page = await open('lesson=1&at=4');
    await openTrace(page, 'run.ndjson', TRACE);
    await page.waitForURL(/#file=/);
    return page;
  }

  beforeAll(async () => {
    browser = await connectBrowser();
  });
  afterEach(() => Promise.all(browser.contexts().map((context) => context.close())));
  afterAll(async () => browser.close());

  it('keeps an answer in a reload and in a link', async () => {
    const page = await open('lesson=1&at=4');
    await click(page, 'After two');
    await expectSameAfterReload(page);
    const copy = await open(new URL(page.url()).hash.slice(1));
    await copy.getByText('✓ Correct.').waitFor();
  });

  it.each(['Timeline', 'Algorithm'])("keeps a lesson's view %s in a reload", async (view) => {
    const page = await open('lesson=1&at=4');
    await click(page, view);
    await page.getByRole('button', { name: view, pressed: true }).waitFor();
    await expectSameAfterReload(page);
  });

  it('keeps the repaired run in a reload', async () => {
    const page = await open('lesson=12&at=4');
    for (const name of ['Reject it', 'Show summary', 'Fix the bug']) await click(page, name);
    await page.getByText('this is the repaired run').waitFor();
    await expectSameAfterReload(page);
  });

  it("returns from a proof's link to the answered step", async () => {
    const page = await open('lesson=18&at=12');
    await click(page, 'Yes');
    await expectSameAfter(
      page,
      () => page.locator('.proof-link a').click(),
      () => page.goBack(),
    );
  });

  it('undoes "Next lesson", the list and "Playground" with Back, and redoes them', async () => {
    const page = await open('lesson=1&at=4');
    await click(page, 'After two');
    const back = (): Promise<unknown> => page.goBack();
    await expectSameAfter(page, () => click(page, 'Next lesson'), back);
    await expectSameAfter(
      page,
      () => page.getByLabel('Lesson', { exact: true }).selectOption('5'),
      back,
    );
    await expectSameAfter(page, () => click(page, 'Playground'), back);
    await page.goForward();
    await page.getByRole('heading', { name: 'Playground' }).waitFor();
  });

  it('keeps an answer after a step back and a step forward', async () => {
    const page = await open('lesson=5&at=9');
    await click(page, 'x');
    await expectSameAfter(
      page,
      () => page.keyboard.press('ArrowLeft'),
      () => page.keyboard.press('ArrowRight'),
    );
  });

  it("keeps the Playground's steps in a page with an embedded trace", async () => {
    const file = join(temporaryFolder(), 'page.html');
    writePageWith(file, TRACE);
    const page = await open('');
    await page.goto(pathToFileURL(file).href);
    await page.waitForURL(/#file=given/);
    await click(page, 'Playground');
    for (let step = 0; step < 4; step++) await page.keyboard.press('ArrowRight');
    await page.waitForURL(/run=([^,]+,){3}/);
    await expectSameAfterReload(page);
    await page.goBack();
    await page.getByRole('button', { name: 'Show impact' }).waitFor();
  });

  it('keeps an opened trace and its impact, and says that a link lacks them', async () => {
    const page = await openWithTrace();
    await page.keyboard.press('ArrowLeft');
    await expectSameAfterReload(page);
    await expectSameAfter(
      page,
      () => click(page, 'Show impact'),
      () => expectSameAfterReload(page),
      () => page.goBack(),
    );
    const copy = await open(new URL(page.url()).hash.slice(1));
    await copy.getByText('Open the file again').waitFor();
  });

  it('shows the new trace, not the old impact, after the page is regenerated', async () => {
    const file = join(temporaryFolder(), 'page.html');
    writePageWith(file, TRACE);
    const page = await open('');
    await page.goto(pathToFileURL(file).href);
    await click(page, 'Show impact');
    await page.waitForURL(/continued/);
    writePageWith(file, readFileSync('traces/rejected/rule-decision-has-quorum-broken.ndjson'));
    await page.reload();
    await page.getByRole('heading', { name: 'decision-has-quorum' }).first().waitFor();
    expect(page.url()).not.toContain('continued');
  });

  it('copies the current link while the history is throttled, and writes it later', async () => {
    const page = await open('lesson=1&at=4');
    await click(page, 'Lab');
    await page.evaluate(() => {
      history.replaceState = () => undefined;
      navigator.clipboard.writeText = () => Promise.reject(new Error('show the link instead'));
    });
    await page.keyboard.press('ArrowLeft');
    await click(page, 'Copy link to this step');
    await page.getByText(/#lesson=1.*at=3/).waitFor();
    await page.evaluate(() => Reflect.deleteProperty(history, 'replaceState'));
    await page.waitForURL(/at=3/);
  });

  it('keeps the displayed trace when a large file is rejected', async () => {
    const page = await openWithTrace();
    await page.evaluate(() => {
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File([new Uint8Array(3 * 2 ** 20)], 'zeros.bin'));
      dispatchEvent(new DragEvent('drop', { dataTransfer }));
    });
    await page.locator('.notice[role=alert]').getByRole('button').click();
    await expectSameAfterReload(page);
  });

  it('keeps a continued run whose file is missing', async () => {
    const page = await openWithTrace();
    await click(page, 'Show impact');
    await page.waitForURL(/continued/);
    await expectSameAfter(
      page,
      () => page.evaluate(() => sessionStorage.clear()),
      () => page.reload(),
      () => page.locator('.notice[role=alert]').getByRole('button').click(),
    );
  });

  it('moves through the lesson list by keyboard, and then presents', async () => {
    const page = await open('lesson=1&at=4');
    await page.getByLabel('Lesson', { exact: true }).focus();
    for (const key of ['ArrowDown', 'ArrowDown', 'p']) await page.keyboard.press(key);
    await page.waitForURL(/#lesson=3.*&present/);
  });

  it('keeps the timeline and the open report in a reload', async () => {
    const page = await openWithTrace();
    for (const name of ['Timeline', 'Report']) await click(page, name);
    await expectSameAfterReload(page);
    await page.locator('.board.with-timeline').waitFor();
    await page.getByRole('button', { name: 'Report', expanded: true }).waitFor();
  });

  it('keeps a second branch in a reload', async () => {
    const page = await open('cluster=3,2,3,2&run=prepare2&at=0');
    await page.keyboard.press('1');
    await page.getByText('Branch 2 of 2').waitFor();
    await expectSameAfterReload(page);
  });

  it.each([
    ['rendering', 'JSON', 'stringify', 'ArrowLeft'],
    ['a command', 'Math', 'min', 'Home'],
  ])('offers the last step after an error in %s', async (_, owner, method, key) => {
    const page = await open('lesson=5&at=9');
    await page.locator('.question').waitFor();
    await expectSameAfter(
      page,
      () =>
        page.evaluate(
          ([ownerName, name]) => {
            const target = Reflect.get(globalThis, ownerName) as Record<string, unknown>;
            const original = target[name];
            const failOnce = (): never => {
              target[name] = original;
              throw new Error('planted');
            };
            addEventListener('keydown', () => (target[name] = failOnce), {
              capture: true,
              once: true,
            });
          },
          [owner, method] as const,
        ),
      () => page.keyboard.press(key),
      () => page.getByText('Error: planted').waitFor(),
      () => click(page, 'Return to the last step'),
    );
  });
});
