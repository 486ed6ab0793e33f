import { mkdirSync } from 'node:fs';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { PAGE, SCREENSHOTS, findBrowser, openPage } from './chromium-node.js';
import { runOfLesson } from './lessons/lesson.js';
import { LESSONS } from './lessons/lessons.js';
import { writeLink } from './run/link.js';

/** Of lecture halls, laptops, one of them at a zoom of 150%, phones, and a frame in somebody's page. */
const WINDOWS: readonly (readonly [width: number, height: number, flag: string])[] = [
  [1280, 720, ''],
  [1366, 650, ''],
  [1920, 1080, ''],
  [853, 480, ''],
  [800, 450, ''],
  [390, 664, ''],
  [360, 640, ''],
  [1280, 720, '&present'],
  [1920, 1080, '&present'],
  [800, 450, '&present'],
  [390, 664, '&present'],
];

const RUNS = LESSONS.flatMap(({ runs }, lesson) =>
  runs.map((one, number) => ({
    name: `${lesson + 1}.${number + 1}`,
    steps: runOfLesson(one).acts.length,
    answers: one.tries.length,
    link: writeLink(runOfLesson(one), 0, lesson + 1),
  })),
);

interface Walk {
  /** What was cut, missing, outside or moved, and where. */
  readonly trouble: readonly string[];
  readonly states: number;
}

/** Opens each run, goes through it with the one key to the answer, tries all answers on the way, and goes back: at each step all that belongs together is in the window, whole, and nothing has moved. */
const walk = (page: Page, flag: string): Promise<Walk> =>
  page.evaluate(
    async ([runs, more]) => {
      const trouble: string[] = [];
      let states = 0;
      const settled = (): Promise<void> => new Promise((done) => setTimeout(done, 1));
      const press = async (key: string): Promise<void> => {
        document.body.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true }));
        await settled();
      };
      const box = (selector: string): DOMRect | undefined =>
        document.querySelector(selector)?.getBoundingClientRect();
      const look = (where: string): string => {
        states++;
        const at = document.querySelector('.count')!.textContent;
        const tell = (what: string): unknown => trouble.push(`${where} at ${at}: ${what}`);
        const inside = (
          name: string,
          inner: DOMRect | undefined,
          outer: { top: number; bottom: number; left: number; right: number },
          slack = 1.5,
        ): void => {
          if (inner === undefined || inner.height === 0) tell(`${name} is missing`);
          else if (
            inner.top < outer.top - slack ||
            inner.bottom > outer.bottom + slack ||
            inner.left < outer.left - slack ||
            inner.right > outer.right + slack
          )
            tell(`${name} is outside`);
        };
        const view = { top: 0, left: 0, right: innerWidth, bottom: innerHeight };
        inside('the large button', box('.controls .main'), view);
        inside('the question', box('.words'), view);
        inside('the step', box('.step.now'), box('.timeline')!);
        inside('the table', box('.ballots'), box('.scene')!, 4);
        inside('the verdict', box('.verdict'), box('.scene')!, 4);
        for (const selector of ['.words', '.now-line']) {
          const { scrollHeight, clientHeight } = document.querySelector(selector)!;
          if (scrollHeight > clientHeight + 3) tell(`${selector} is cut`);
        }
        for (const element of document.querySelectorAll<HTMLElement>(
          '.step.now .what, .because, .cell .value',
        ))
          if (element.offsetWidth > 0 && element.scrollWidth > element.clientWidth + 1)
            tell(`${element.textContent} is cut`);
        const { scrollHeight, scrollWidth } = document.documentElement;
        if (scrollHeight > innerHeight + 1 || scrollWidth > innerWidth + 1)
          tell('the page scrolls');
        return at;
      };
      const places = (): string =>
        ['.timeline', '.ballots', '.ballots tbody tr:last-child', '.controls .main']
          .map((selector) => `${selector} ${Math.round(box(selector)!.top)}`)
          .join(', ');
      for (const { name, steps, link } of runs) {
        location.hash = link + more;
        for (
          let tries = 0;
          tries < 100 && document.querySelector('.count')!.textContent !== `0/${steps}`;
          tries++
        )
          await settled();
        await settled();
        const before = places();
        if (look(name) !== `0/${steps}`) trouble.push(`${name} does not open at its start`);
        for (let step = 1; step <= steps; step++) {
          await press('PageDown');
          look(name);
          if (places() !== before) trouble.push(`${name} at ${step}: ${places()} was ${before}`);
          for (
            let answer = 0;
            answer < document.querySelectorAll('.answers button').length;
            answer++
          ) {
            document.querySelectorAll<HTMLElement>('.answers button')[answer]!.click();
            await settled();
            await press('End');
            look(`${name}, answer ${answer + 1}`);
            if (document.querySelector('.controls .main')!.textContent.startsWith('Back'))
              await press('PageDown');
            else {
              location.hash = `${link.replace(/&at=0/, '')}&at=${step}${more}`;
              for (
                let tries = 0;
                tries < 100 && document.querySelector('.answers') === null;
                tries++
              )
                await settled();
            }
            if (document.querySelector('.answers') === null)
              trouble.push(`${name}: answer ${answer + 1} does not lead back to the question`);
          }
        }
        await press('PageDown');
        for (let tries = 0; tries < 100 && document.querySelector('.answered') === null; tries++)
          await settled();
        if (document.querySelector('.answered') === null)
          trouble.push(`${name} does not end in an answer`);
        look(name);
        for (let step = 1; step <= steps; step++) {
          await press('PageUp');
          look(name);
        }
      }
      return { trouble, states };
    },
    [RUNS, flag] as const,
  );

describe.skipIf(PAGE === undefined)('the stage in Chromium (npm run test:page)', () => {
  let browser: Browser;

  beforeAll(async () => {
    browser = await findBrowser();
    mkdirSync(SCREENSHOTS, { recursive: true });
  });
  afterAll(async () => browser.close());

  it.each(WINDOWS)(
    'shows every step of every lesson whole, before and after the answer, in %i x %i %s',
    async (width, height, flag) => {
      const { page } = await openPage(browser, `lesson=1${flag}`, { viewport: { width, height } });
      const { trouble, states } = await walk(page, flag);
      expect(trouble).toEqual([]);
      expect(states).toBe(
        RUNS.reduce((sum, { steps, answers }) => sum + 2 * steps + 2 + answers, 0),
      );
      await page.goto(page.url().replace(/#.*/, `#lesson=9&at=10${flag}`));
      await page.screenshot({
        path: `${SCREENSHOTS}stage-${width}x${height}${flag.replace('&', '-')}.png`,
      });
      await page.context().close();
    },
  );
});
