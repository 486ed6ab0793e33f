import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { maxBal } from '../../model/history.js';
import { PLAIN_NAMES } from '../../model/words.js';
import type { Opened } from './chromium-node.js';
import { PAGE, address, foreign, openPage, findBrowser } from './chromium-node.js';
import { digestOf } from './run/link.js';
import { runOfLesson } from './lessons/lesson.js';
import { OUTCOMES } from './lessons/outcomes.js';
import { LESSONS } from './lessons/lessons.js';
import { writeLink } from './run/link.js';
import { choicesIn, possibleIn } from './run/next.js';
import { randomRun } from './run/random.js';
import type { Run } from './run/run.js';
import { clusterAt, play } from './run/run.js';
import { storyOf } from './playback/run.js';
import { tableOf } from './playback/table.js';
import { verdictsOf } from './run/verdicts.js';

/** What a page shows, as far as the model knows it. */
interface Shown {
  readonly cells: readonly string[];
  readonly promised: readonly string[];
  readonly chosen: readonly string[];
  readonly verdict: string;
  /** The invariant that is named: what broke first. */
  readonly broken: string | null;
  readonly possible: readonly string[];
  readonly steps: readonly string[];
}

const read = (page: Page): Promise<Shown> =>
  page.evaluate(() => {
    const texts = (selector: string): string[] =>
      [...document.querySelectorAll<HTMLElement>(selector)].map((element) =>
        element.innerText.replace(/\s+/g, ' ').trim(),
      );
    const letters = (element: Element, selector: string): string =>
      [...element.querySelectorAll(selector)].map((value) => value.lastChild!.textContent).join('');
    return {
      cells: [...document.querySelectorAll('.ballots .cell')].map(
        (cell) => letters(cell, '.value') || (cell.firstChild as Text).data,
      ),
      promised: texts('.ballots thead .at').slice(0, -1),
      chosen: [...document.querySelectorAll('.ballots tbody tr')].map((row) =>
        letters(row, '.outlook.chosen .value'),
      ),
      verdict: texts('.verdict').join(),
      broken: document.querySelector('.rule .dim')?.textContent ?? null,
      possible: texts('.now-list .choice.new > button:first-child').map((words) =>
        words.replace(/^[1-9] /, ''),
      ),
      steps: [...document.querySelectorAll('.step')].map(
        (step) =>
          `${step.getAttribute('aria-posinset')} ${step.querySelector('.head')!.textContent}`,
      ),
    };
  });

/** Of a long run the rows in sight are there. */
const isShown = async (page: Page, run: Run, cursor: number): Promise<void> => {
  const shown = await read(page);
  const expected = expectedOf(run, cursor);
  expect(shown).toEqual({
    ...expected,
    steps: expected.steps.filter((step) => shown.steps.includes(step)),
  });
  expect(shown.steps.length).toBeGreaterThan(Math.min(9, run.acts.length));
};

/** After so many steps of so many. */
const standsAt = (page: Page, cursor: number, length: number): Promise<void> =>
  page.locator('.count', { hasText: new RegExp(`^${cursor}/${length}$`) }).waitFor();

/** The same, worked out from the model. */
function expectedOf(run: Run, cursor: number): Shown {
  const played = play(run);
  const cluster = clusterAt(played, cursor);
  const table = tableOf(
    played.protocol,
    Array.from({ length: cursor + 1 }, (_, at) => clusterAt(played, at)),
  );
  const story = storyOf(run);
  const letters = (values: readonly number[]): string => values.map(story.names.value).join('');
  const { chosen, lost } = table;
  const broken = verdictsOf(played)
    .filter(
      ({ property, first }) => property.kind !== 'possibility' && first !== null && first <= cursor,
    )
    .sort((one, other) => one.first! - other.first!);
  return {
    cells: table.rows.flatMap(({ cells }) =>
      cells.map(({ kind, values }) => (kind === 'voted' ? letters(values) : kind)),
    ),
    promised: cluster.acceptors.map(({ history }) =>
      maxBal(history) > 0 ? `at ${PLAIN_NAMES.ballot(maxBal(history))}` : '',
    ),
    chosen: table.rows.map(({ chosen }) => letters(chosen)),
    verdict:
      chosen.length === 0
        ? 'Nothing is chosen yet.'
        : run.config.isRegister
          ? lost === undefined
            ? `✓ v${chosen.at(-1)} is chosen.`
            : `✗ The update of ballot ${lost} is lost.`
          : chosen.length === 1
            ? `✓ ${letters(chosen)} is chosen.`
            : `✗ Two values are chosen: ${chosen.map(PLAIN_NAMES.value).join(' and ')}.`,
    broken: broken[0]?.property.name ?? null,
    possible: possibleIn(choicesIn(played.protocol, cluster, run.config, story.names)).map(
      ({ label }) => label,
    ),
    steps: ['start', ...story.rows.map(({ head }) => head)].map((head, at) => `${at + 1} ${head}`),
  };
}

/** Numbers that draw the same run each time. */
const numbersOf = (seed: number, count: number): number[] =>
  fc.sample(
    fc.integer({ min: 0, max: 9999 }).map((number) => number / 10_000),
    { seed, numRuns: count },
  );

const currentStep = async (page: Page): Promise<number> =>
  Number((await page.locator('.count').innerText()).split('/')[0]);

const fragment = (page: Page): string => new URL(page.url()).hash.slice(1);

describe.skipIf(PAGE === undefined)('runs in Chromium (npm run test:page)', () => {
  let browser: Browser;
  let opened: Opened;
  let page: Page;

  beforeAll(async () => {
    browser = await findBrowser();
    opened = await openPage(browser, '', { viewport: { width: 1280, height: 2400 } });
    page = opened.page;
  });
  afterAll(async () => browser.close());

  /** As it is when it is opened: with nothing of the run before. */
  const afresh = async (hash: string): Promise<void> => {
    await page.goto('about:blank');
    await page.goto(address(hash));
  };

  it.each(OUTCOMES)(
    'lesson %i, run %i, with one key: %i steps; what breaks (%s, at %i) is named after the answer',
    async (lesson, number, steps, first, at) => {
      const one = LESSONS[lesson - 1]!.runs[number - 1]!;
      await afresh(number === 1 ? `lesson=${lesson}` : writeLink(runOfLesson(one), 0, lesson));
      const forward = (): Promise<void> => page.keyboard.press('PageDown');
      for (let step = 1; step <= steps; step++) {
        await forward();
        await standsAt(page, step, steps);
        expect([step, await page.locator('.asking').count()]).toEqual([
          step,
          step === one.ask ? 1 : 0,
        ]);
        // What comes next is not on the page before its time, nor is a name of what breaks.
        expect(await page.locator('.step.future, .rule').count()).toBe(0);
        if (step === one.ask)
          expect(
            await page
              .locator('.outlook, .verdict:not(.answers), .note')
              .evaluateAll(
                (all) =>
                  all.filter((element) =>
                    (element as HTMLElement).checkVisibility({ visibilityProperty: true }),
                  ).length,
              ),
          ).toBe(0);
      }
      expect(await page.locator('.told-answer').count()).toBe(0);
      await forward();
      await page.locator('.told-answer').waitFor();
      expect((await read(page)).broken === null).toBe(first === null);
      if (one.reveal.step !== steps)
        await page.getByRole('button', { name: `See step ${one.reveal.step}` }).click();
      expect(await page.locator('.cell.mark-answer .mark').allInnerTexts()).toEqual(['☚ here']);
      expect(
        await page
          .locator('.ballots tbody tr')
          .nth(one.reveal.ballot - 1)
          .locator('.cell')
          .nth(one.reveal.acceptor)
          .getAttribute('class'),
      ).toContain('mark-answer');
      if (first === null) return;
      await page.keyboard.press('Home');
      await page.keyboard.press('n');
      await standsAt(page, at === 0 ? await currentStep(page) : at, steps);
      await page.getByRole('button', { name: 'Put the rule back' }).click();
      await page.getByRole('button', { name: 'Back to the lesson' }).waitFor();
      await page.keyboard.press('End');
      const { broken, verdict } = await read(page);
      expect([broken, verdict.startsWith('✗')]).toEqual([null, false]);
    },
  );

  it("goes from the first lesson to the next with one key, and leaves it by a step of one's own", async () => {
    await afresh('');
    for (let presses = 0; presses < 8; presses++) await page.keyboard.press('ArrowRight');
    await page.getByRole('heading', { name: LESSONS[1]!.title }).waitFor();
    await page.getByRole('button', { name: 'Your turn' }).click();
    // The first would be the step of the lesson.
    await page.keyboard.press('2');
    await page.getByText('This run is your own now').waitFor();
    await page.getByRole('button', { name: 'Back to the lesson' }).first().click();
    await standsAt(page, 0, 8);
    await page.getByRole('button', { name: 'Your turn' }).click();
  });

  it('says what to do at the question, and nothing before that would answer it', async () => {
    await afresh('lesson=1');
    expect(await page.locator('.note').innerText()).not.toContain('majority');
    await afresh('lesson=1&at=4');
    expect(await page.locator('.now-line').innerText()).toBe(
      '4/6 Pick an answer, or see what happens.',
    );
    await afresh('lesson=9&at=17');
    expect(await page.locator('.controls .main').innerText()).toBe('The answer ▶');
  });

  it('takes one step for a double click, and none through a question while a key is held', async () => {
    await afresh('lesson=9&at=8');
    await page.locator('.controls .main').dblclick();
    await standsAt(page, 9, 17);
    await page.keyboard.down('ArrowRight');
    for (let held = 0; held < 5; held++) await page.keyboard.down('ArrowRight');
    await page.keyboard.up('ArrowRight');
    await standsAt(page, 10, 17);
  });

  it('shows what the model says at every step of random walks', async () => {
    let compared = 0;
    for (let seed = 1; seed <= 8; seed++) {
      const { config, acts } = randomRun(numbersOf(seed, 3));
      await afresh(writeLink({ config, acts }, 0));
      let run: Run = { config, acts };
      for (const pick of numbersOf(100 + seed, 14)) {
        const played = play(run);
        const possible = possibleIn(
          choicesIn(
            played.protocol,
            clusterAt(played, run.acts.length),
            config,
            storyOf(run).names,
          ),
        );
        if (possible.length === 0) break;
        const index = Math.floor(pick * possible.length);
        run = { config, acts: [...run.acts, possible[index]!.action] };
        // The whole state, of which the page shows a part.
        const state = `state=${digestOf(clusterAt(play(run), run.acts.length))}`;
        await page.evaluate(
          async ([at, expected]) => {
            const buttons = document.querySelectorAll<HTMLElement>(
              '.now-list .choice.new > button:first-child',
            );
            buttons[at]!.click();
            for (let tries = 0; tries < 500 && !location.hash.endsWith(expected); tries++)
              await new Promise((done) => setTimeout(done, 10));
          },
          [index, state] as const,
        );
        expect(fragment(page)).toContain(state);
        await isShown(page, run, run.acts.length);
        compared++;
      }
    }
    expect(compared).toBeGreaterThan(80);
  });

  it('comes back from every link to the same run, step and state (random runs)', async () => {
    for (let seed = 1; seed <= 20; seed++) {
      const run = randomRun(numbersOf(1000 + seed, 20));
      const cursor = seed % (run.acts.length + 1);
      const link = writeLink(run, cursor);
      // Some are opened, others followed from a page that is open.
      if (seed % 4 === 1) await afresh(link);
      else await page.goto(address(link));
      await standsAt(page, cursor, run.acts.length);
      await isShown(page, run, cursor);
      await expect.poll(() => fragment(page)).toBe(link);
      expect(await page.locator('.notice').count()).toBe(0);
    }
  });

  it('shows of a stale or corrupt link what is possible, and says why no more', async () => {
    const good = 'cluster=3,2,3,2&run=prepare1,prepare1~a1,prepare1~a2,accept1x';
    const cases: readonly (readonly [hash: string, steps: number, notice: RegExp])[] = [
      [`${good}&state=00000000`, 4, /ends in another state/],
      [good.replace('prepare1~a2,', ''), 2, /step 3 cannot be taken/],
      [
        good.replace('accept1x', '%3Cscript%3Ewindow.hit=1%3C/script%3E'),
        3,
        /cannot be read from step 4 on/,
      ],
      [`${good},${'prepare1~a1,'.repeat(2000)}`, 400, /cannot be read from step 401 on/],
      ['cluster=9,9,99999,-4&run=prepare7,prepare7~a9', 1, /no such ballot, value or acceptor/],
    ];
    for (const [hash, steps, notice] of cases) {
      await afresh(hash);
      expect(await page.getByRole('alert').innerText()).toMatch(notice);
      expect(await page.locator('.count').innerText()).toBe(`${steps}/${steps}`);
    }
    for (const hash of ['', '%%%', 'state=1', 'lesson=99', '\u0000\uffff']) {
      await afresh(hash);
      expect(await page.locator('.count').innerText()).toBe('0/6');
    }
    for (const hash of [
      'lesson=99&cluster=3,2,3,2',
      'cluster=&run=&at=NaN',
      '__proto__=1&cluster=1e9,1,1,1',
    ]) {
      await afresh(hash);
      expect(await page.locator('.count').innerText()).toBe('0/0');
    }
    expect(await page.evaluate(() => 'hit' in window)).toBe(false);
  });

  it('opens the lesson and the step that a short link names, and writes it so', async () => {
    const run = runOfLesson(LESSONS[8]!.runs[0]);
    await afresh('lesson=9&at=14');
    await standsAt(page, 14, run.acts.length);
    await page.keyboard.press('ArrowLeft');
    await expect.poll(() => fragment(page)).toBe('lesson=9&at=13');
    await afresh(writeLink(run, 3, 9));
    await standsAt(page, 3, run.acts.length);
    await expect.poll(() => fragment(page)).toBe('lesson=9&at=3');
  });

  it('finds the shortest run to two values in its worker, and shows it', async () => {
    await afresh('cluster=3,2,2,2&mutants=D2');
    await page.getByRole('button', { name: 'Lab' }).click();
    await page.getByRole('button', { name: 'Search', exact: true }).click();
    await page.getByRole('button', { name: 'Show the run' }).waitFor();
    expect(await page.locator('.outcome').innerText()).toContain('has 13 steps');
    await page.getByRole('button', { name: 'Show the run' }).click();
    await page.keyboard.press('End');
    await standsAt(page, 13, 13);
    expect(await page.locator('.ballots tr.split').count()).toBe(2);
  });

  it('gives the run as a figure that is whole by itself, and prints every step', async () => {
    const run = runOfLesson(LESSONS[8]!.runs[0]);
    await afresh(writeLink(run, run.acts.length));
    await page.getByRole('button', { name: 'Lab' }).click();
    const [file] = await Promise.all([
      page.waitForEvent('download'),
      page.getByRole('button', { name: 'figure (SVG)' }).click(),
    ]);
    const svg = await text(await file.createReadStream());
    const figure = await page.evaluate((figureText) => {
      const parsed = new DOMParser().parseFromString(figureText, 'image/svg+xml');
      const all = [...parsed.querySelectorAll('*')];
      return {
        root: parsed.documentElement.tagName,
        shapes: parsed.querySelectorAll('circle, rect').length,
        outside: parsed.querySelectorAll('script, image, use, a, style, [href], [class], [style]')
          .length,
        variables: all.filter((element) =>
          [...element.attributes].some(({ value }) => value.includes('var(')),
        ).length,
      };
    }, svg);
    // A sign for each step, and the paper.
    expect(figure).toEqual({ root: 'svg', shapes: 18, outside: 0, variables: 0 });
    expect(svg).toContain('✗ ');
    expect(svg).toContain('Two values are chosen: y in ballot 2, x in ballot 3.');
    await page.setViewportSize({ width: 800, height: 500 });
    await page.emulateMedia({ media: 'print' });
    await page.locator('.step').nth(17).waitFor({ state: 'attached' });
    expect(await page.locator('.step').count()).toBe(18);
    await page.emulateMedia({ media: null });
  });

  it('gives itself as a file, which opens at any step, and the steps as text', async () => {
    await afresh('lesson=9&at=10');
    await page.getByRole('button', { name: 'Lab' }).click();
    const [file] = await Promise.all([
      page.waitForEvent('download'),
      page.getByRole('button', { name: 'The page, one file' }).click(),
    ]);
    const copy = join(mkdtempSync(join(tmpdir(), 'paxcheck-copy-')), 'page.html');
    await file.saveAs(copy);
    const other = await openPage(browser);
    await other.page.goto(`${pathToFileURL(copy).href}#lesson=4&at=12&present`);
    await other.page.getByText('What would you do as p1?').waitFor();
    expect([await other.page.locator('header').isVisible(), other.errors]).toEqual([false, []]);
    await other.page.context().close();
    rmSync(dirname(copy), { recursive: true });
  });

  it('presents: by its key, with the keys of a remote control, and stops playing at the question', async () => {
    await afresh('lesson=12&at=3');
    await page.getByRole('button', { name: 'Present' }).click();
    await page.locator('header').waitFor({ state: 'hidden' });
    await page.keyboard.press('a');
    await page.locator('.answers').waitFor();
    await page.waitForTimeout(2500);
    await standsAt(page, 4, 13);
    await page.keyboard.press('b');
    expect(await page.locator('.stage').isVisible()).toBe(false);
    await page.keyboard.press('.');
    await page.keyboard.press('PageDown');
    await standsAt(page, 5, 13);
    await page.keyboard.press('p');
    await page.locator('header').waitFor();
  });

  it('asks nobody for anything, and could not', async () => {
    expect(foreign(opened.requests)).toEqual([]);
    expect(opened.errors).toEqual([]);
    expect(opened.requests.length).toBeGreaterThan(1);
    const refused = await page.evaluate(async () => {
      const told: string[] = [];
      document.addEventListener('securitypolicyviolation', ({ effectiveDirective }) =>
        told.push(effectiveDirective),
      );
      await fetch('http://127.0.0.1:9/').catch(() => undefined);
      const image = new Image();
      image.src = 'http://127.0.0.1:9/x.png';
      await new Promise((done) => (image.onerror = done));
      return told.sort();
    });
    expect(refused).toEqual(['connect-src', 'img-src']);
  });
});
