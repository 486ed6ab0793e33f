import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { PAGE_PATH, connectBrowser, openPage, pageUrl } from './testing/chromium.nodejs.js';

const EMPTY = 'cluster=3,2,3,2';
const CHOSEN = 'prepare1,prepare1~a1,prepare1~a2,accept1x,accept1x~a1,accept1x~a2';

/** Counts the user's clicks and keys in the page, and divides every delay by fifty. */
const COUNT_AND_HURRY = `
  window.inputCount = 0;
  for (const kind of ['pointerdown', 'keydown']) addEventListener(kind, () => inputCount++, true);
  const wait = setTimeout;
  window.setTimeout = (action, ms = 0) => wait(action, ms / 50);
`;

const button = (page: Page, name: string | RegExp) =>
  page.getByRole('button', { name, exact: true });
const node = (page: Page, id: string) => page.locator(`button[data-key=${id}]`);
const waitForStep = (page: Page, step: string) =>
  page.locator('.count').getByText(step, { exact: true }).waitFor();
const waitForStatus = (page: Page, text: string) =>
  page.locator('.now-line, .own').getByText(text).waitFor();

async function act(page: Page, id: string, action: string): Promise<void> {
  await node(page, id).click();
  await button(page, action).click();
}

const textsOf = (page: Page): Promise<string[]> =>
  page.locator('.count, .now-line, .words, .ballots, .checks, .field, .notice').allTextContents();

describe.skipIf(PAGE_PATH === undefined)('the Playground in Chromium (npm run test:page)', () => {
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

  async function open(
    hash: string,
    reducedMotion: 'reduce' | 'no-preference' = 'reduce',
  ): Promise<Page> {
    const { page, errors } = await openPage(browser, hash, { reducedMotion }, [COUNT_AND_HURRY]);
    pageErrors.push(errors);
    return page;
  }

  /** Checks the number of clicks and keys, how the run ends, and that its link shows the same. */
  async function expectDemonstration(
    page: Page,
    inputCount: number,
    ending: string,
  ): Promise<void> {
    expect(await page.evaluate('inputCount')).toBe(inputCount);
    await page.waitForURL((url) => url.hash.includes(`${ending}&state=`));
    const copy = await open(new URL(page.url()).hash.slice(1));
    await copy.locator('.count').waitFor();
    expect(await textsOf(copy)).toEqual(await textsOf(page));
  }

  it('crashes a leader in phase 2, whose successor adopts the value, in nine inputs', async () => {
    const page = await open(EMPTY);
    for (let step = 1; step <= 6; step++) {
      await page.keyboard.press('PageDown');
      await waitForStep(page, `${step}/${step}`);
    }
    await waitForStatus(page, 'a1 votes for x in ballot 1');
    await act(page, 'p1', 'Crash');
    await button(page, 'Play').click();
    await waitForStatus(page, 'The last ballot has chosen');
    await expectDemonstration(
      page,
      9,
      'accept1x~a1,down~p1,prepare2,prepare2~a1,prepare2~a2,accept2x,prepare2~a3,accept2x~a1,accept2x~a2,accept2x~a3',
    );
  });

  it('cuts off a minority, which cannot decide, in five clicks', async () => {
    const page = await open(EMPTY);
    await act(page, 'a2', 'Cut its links');
    await act(page, 'a3', 'Cut its links');
    await button(page, 'Play').click();
    await waitForStatus(page, 'No quorum can be reached');
    await expectDemonstration(page, 5, 'run=cut~a2,cut~a3,prepare1,prepare1~a1');
    await act(page, 'a2', 'Mend its links');
    await waitForStatus(page, 'The last ballot has chosen');
  });

  it('lets two leaders duel up to the last ballot, in four clicks', async () => {
    const page = await open(EMPTY);
    await button(page, /^Step/).click();
    await act(page, 'p2', 'Send prepare(2)');
    await button(page, 'Play').click();
    await waitForStatus(page, "this run's ballots end at 8");
    await expectDemonstration(page, 4, 'accept7x~a1');
    expect(await page.locator('.ballots tbody').textContent()).not.toContain('is chosen');
    await act(page, 'p1', 'Crash');
    await waitForStatus(page, 'No ballot is left');
    expect(await page.locator('.ballots').textContent()).toContain('y is chosen');
    await button(page, 'Start over').click();
    await page.waitForURL(/#cluster=3,2,3,2&state/);
  });

  it('steps by Space and Page Down wherever a click has left the focus', async () => {
    const page = await open(EMPTY);
    const clicks = [
      () => act(page, 'p1', 'Send prepare(1)'),
      () => node(page, 'a1').click(),
      () =>
        page
          .getByLabel('Bug to add')
          .click()
          .then(() => page.keyboard.press('Escape')),
      () => button(page, 'Playground').click(),
    ];
    let step = 1;
    for (const click of clicks)
      for (const key of ['Space', 'PageDown']) {
        await (key === 'PageDown' && click === clicks[0] ? node(page, 'p1').click() : click());
        await page.keyboard.press(key);
        await waitForStep(page, `${++step}/${step}`);
        await page.locator('.action-menu').waitFor({ state: 'detached' });
      }
    expect(page.url()).not.toContain('mutants');
  });

  it('leaves Space to a button that the keyboard has reached', async () => {
    const page = await open(EMPTY);
    await act(page, 'p1', 'Send prepare(1)');
    await page.keyboard.press('Tab');
    await page.keyboard.press('Space');
    await button(page, 'Send prepare(2)').waitFor();
    await waitForStep(page, '1/1');
  });

  it('says what a lost disk breaks', async () => {
    const page = await open(`${EMPTY}&run=${CHOSEN}`);
    await act(page, 'a1', 'Restart without its disk');
    await page.locator('.side').getByText('a1 restarts without its vote').waitFor();
    expect(await page.locator('.own').textContent()).not.toContain('Two values are chosen');
    await act(page, 'a2', 'Restart without its disk');
    await act(page, 'a3', 'Cut its links');
    await button(page, 'Play').click();
    await page.locator('.own').getByText('Two values are chosen.').waitFor();
  });

  it('keeps the run and the size when a bug is added, and has a way back from every loss', async () => {
    const page = await open(`cluster=5,2,3,2&run=prepare1,prepare1~a5`);
    await page.getByLabel('Bug to add').selectOption('P1');
    await page.waitForURL(/cluster=5,2,3,2&mutants=P1&run=prepare1,prepare1~a5&/);
    const kept = page.url();
    const pickLesson = async () => {
      await page.getByLabel('Lesson', { exact: true }).selectOption('2');
      await page.waitForURL(/lesson=2/);
    };
    await pickLesson();
    await button(page, 'Playground').click();
    await page.waitForURL(kept);
    for (const lose of [pickLesson, () => button(page, 'Start over').click()]) {
      await lose();
      await page.waitForURL((url) => url.href !== kept);
      await page.goBack();
      await waitForStep(page, '2/2');
      expect(page.url()).toBe(kept);
    }
    await page.goForward();
    await waitForStep(page, '0/0');
  });

  it('shows a notice above the run, and plays although it is open', async () => {
    const page = await open(`${EMPTY}&run=prepare1,accept1x`);
    const notice = (await page.locator('.notice').boundingBox())!;
    expect(notice.y + notice.height).toBeLessThanOrEqual(
      (await page.locator('.play').boundingBox())!.y,
    );
    await button(page, 'Play').click();
    await waitForStatus(page, 'The last ballot has chosen');
  });

  it('starts nothing by itself in presentation mode', async () => {
    const page = await open('lesson=1&present', 'no-preference');
    for (const lesson of [1, 2]) {
      await page.goto(pageUrl(`lesson=${lesson}&present`));
      // This is fifteen seconds of the page's time.
      await page.waitForTimeout(300);
      expect(await page.locator('.count, .autoplay').allTextContents()).toEqual([
        expect.stringMatching(/^0\//),
        'Play',
      ]);
    }
    await page.goto(pageUrl('lesson=1&present&play'));
    await page.waitForURL(/at=/);
  });
});
