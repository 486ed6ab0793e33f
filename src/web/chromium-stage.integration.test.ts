import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runOfLesson } from './lessons/lesson.js';
import { LESSONS } from './lessons/lessons.js';
import { writeLink } from './run/link.js';
import { PAGE_PATH, connectBrowser, openPage, saveScreenshot } from './testing/chromium.nodejs.js';

/**
 * The tested window sizes: projectors, laptops (one at 150% zoom), phones and an embedded iframe.
 * Unless `view` is null, every lesson is switched to that view.
 */
const VIEWPORTS: readonly (readonly [
  width: number,
  height: number,
  flag: string,
  view: string | null,
])[] = [
  [1366, 768, '', null],
  [1280, 720, '', 'Algorithm'],
  [1366, 650, '', 'Timeline'],
  [1920, 1080, '', null],
  [853, 480, '', 'Timeline'],
  [800, 450, '', null],
  [390, 800, '', null],
  [360, 640, '', null],
  [360, 640, '', 'Timeline'],
  [360, 640, '', 'Algorithm'],
  [1280, 720, '&present', null],
  [1920, 1080, '&present', null],
  [800, 450, '&present', null],
  [390, 664, '&present', null],
];

const LESSON_RUNS = LESSONS.flatMap(({ runs }, lesson) =>
  runs.map((lessonRun, runIndex) => ({
    name: `${lesson + 1}.${runIndex + 1}`,
    steps: runOfLesson(lessonRun).actions.length,
    // A run that continues another has the same earlier steps, so they are checked only once.
    start: Math.max(0, (lessonRun.openingStep ?? 0) - 1),
    answers: lessonRun.answerOptions.length,
    link: writeLink(runOfLesson(lessonRun), 0, lesson + 1).replace(/&at=0/, ''),
  })),
);

interface LayoutReport {
  /**
   * One message for each page element that was clipped, missing, out of view or displaced, with the
   * lesson step at which that happened.
   */
  readonly problems: readonly string[];
  readonly checkedStates: number;
}

/**
 * Checks the page layout throughout all lessons. It steps through each run forwards and backwards
 * and tries each answer option. At every step, the page's main elements must be fully visible and
 * must not have moved.
 */
const checkAllLessonLayouts = (
  page: Page,
  flag: string,
  view: string | null,
): Promise<LayoutReport> =>
  page.evaluate(
    async ([runs, hashSuffix, viewName]) => {
      const problems: string[] = [];
      let checkedStates = 0;
      const nextTick = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, 1));
      const press = async (key: string): Promise<void> => {
        document.body.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true }));
        await nextTick();
      };
      const boundingBox = (selector: string): DOMRect | undefined =>
        document.querySelector(selector)?.getBoundingClientRect();
      // A phone stacks the parts, and may scroll downwards.
      const isPhone = innerWidth < 768;
      const checkLayout = (runLabel: string): string => {
        checkedStates++;
        const counterText = document.querySelector('.count')!.textContent;
        const reportProblem = (problem: string): unknown =>
          problems.push(`${runLabel} at ${counterText}: ${problem}`);
        const checkInside = (
          name: string,
          innerBox: DOMRect | undefined,
          outerBox: { top: number; bottom: number; left: number; right: number },
          tolerancePx = 1.5,
        ): void => {
          if (innerBox === undefined || innerBox.height === 0) reportProblem(`${name} is missing`);
          else if (
            innerBox.top < outerBox.top - tolerancePx ||
            innerBox.bottom > outerBox.bottom + tolerancePx ||
            innerBox.left < outerBox.left - tolerancePx ||
            innerBox.right > outerBox.right + tolerancePx
          )
            reportProblem(`${name} is outside`);
        };
        const viewportBox = { top: 0, left: 0, right: innerWidth, bottom: innerHeight };
        checkInside('the large button', boundingBox('.controls .main'), viewportBox);
        if (viewName === 'Timeline')
          checkInside('the step', boundingBox('.step.now'), boundingBox('.timeline')!);
        if (viewName === 'Algorithm')
          checkInside(
            'the current phase',
            boundingBox('.algorithm [aria-current] summary'),
            boundingBox('.algorithm')!,
          );
        const board = boundingBox('.board')!;
        const figures = [
          ...document.querySelectorAll(
            '.body, .caption > *, .picture-key, .acceptor .name, .envelope.dot, .label, .field .node, .learners .node, .ballots tbody, .board > .views',
          ),
        ]
          .map((element) => ({
            name: element.textContent.slice(0, 40),
            box: element.getBoundingClientRect(),
          }))
          .filter(({ box }) => box.height > 0);
        for (const [index, { name, box }] of figures.entries()) {
          checkInside(name, box, board);
          for (const other of figures.slice(0, index)) {
            const across =
              Math.min(box.right, other.box.right) - Math.max(box.left, other.box.left);
            const down = Math.min(box.bottom, other.box.bottom) - Math.max(box.top, other.box.top);
            if (Math.min(across, down) > 2) reportProblem(`${name} lies on ${other.name}`);
          }
        }
        for (const selector of ['.side', '.now-line']) {
          const { scrollHeight, clientHeight } = document.querySelector(selector)!;
          if (scrollHeight > clientHeight + 3) reportProblem(`${selector} is cut`);
        }
        for (const element of document.querySelectorAll<HTMLElement>(
          'h1, .step.now .what, .remark, .cell .value, .side',
        ))
          if (element.offsetWidth > 0 && element.scrollWidth > element.clientWidth + 1)
            reportProblem(`${element.textContent} is cut`);
        const { scrollHeight, scrollWidth } = document.documentElement;
        if ((scrollHeight > innerHeight + 1 && !isPhone) || scrollWidth > innerWidth + 1)
          reportProblem('the page scrolls');
        return counterText;
      };
      const elementPositions = (): string =>
        (isPhone ? ['.board'] : ['.board', '.controls .main'])
          .map((selector) => `${selector} ${Math.round(boundingBox(selector)!.top)}`)
          .join(', ');
      // A transparent page has the same layout, and Chromium saves the time of painting it.
      document.documentElement.style.opacity = '0';
      for (const { name, start, steps, link } of runs) {
        location.hash = `${link}&at=${start}${hashSuffix}`;
        for (
          let attempt = 0;
          attempt < 100 && document.querySelector('.count')!.textContent !== `${start}/${steps}`;
          attempt++
        )
          await nextTick();
        await nextTick();
        for (const button of document.querySelectorAll<HTMLElement>('.views button'))
          if (button.textContent === viewName && button.ariaPressed !== 'true') button.click();
        await nextTick();
        const initialPositions = elementPositions();
        if (checkLayout(name) !== `${start}/${steps}`)
          problems.push(`${name} does not open at its start`);
        for (let step = start + 1; step <= steps; step++) {
          await press('PageDown');
          checkLayout(name);
          if (elementPositions() !== initialPositions)
            problems.push(`${name} at ${step}: ${elementPositions()} was ${initialPositions}`);
          for (
            let answer = 0;
            answer < document.querySelectorAll('.answers button').length;
            answer++
          ) {
            document.querySelectorAll<HTMLElement>('.answers button')[answer]!.click();
            await nextTick();
            await press('End');
            checkLayout(`${name}, answer ${answer + 1}`);
            if (document.querySelector('.controls .main')!.textContent.startsWith('Back'))
              await press('PageDown');
            else {
              location.hash = `${link}&at=${step}${hashSuffix}`;
              for (
                let attempt = 0;
                attempt < 100 && document.querySelector('.feedback') !== null;
                attempt++
              )
                await nextTick();
            }
            if (
              document.querySelector('.answers') === null ||
              document.querySelector('.feedback') !== null
            )
              problems.push(`${name}: answer ${answer + 1} does not lead back to the question`);
          }
        }
        await press('PageDown');
        for (
          let attempt = 0;
          attempt < 100 && document.querySelector('.answered') === null;
          attempt++
        )
          await nextTick();
        if (document.querySelector('.answered') === null)
          problems.push(`${name} does not end in an answer`);
        checkLayout(name);
        for (let step = start + 1; step <= steps; step++) {
          await press('PageUp');
          checkLayout(name);
        }
      }
      document.documentElement.style.opacity = '';
      const report: LayoutReport = { problems, checkedStates };
      return report;
    },
    [LESSON_RUNS, flag, view] as const,
  );

describe.skipIf(PAGE_PATH === undefined)('page layout in Chromium (npm run test:page)', () => {
  let browser: Browser;

  beforeAll(async () => {
    browser = await connectBrowser();
  });
  afterAll(async () => browser.close());

  it.each(VIEWPORTS)(
    'every step of every lesson fits in the window, before and after the answer (%i x %i %s)',
    async (width, height, flag, view) => {
      const { page } = await openPage(browser, `lesson=1${flag}`, { viewport: { width, height } });
      const { problems, checkedStates } = await checkAllLessonLayouts(page, flag, view);
      expect(problems).toEqual([]);
      expect(checkedStates).toBe(
        LESSON_RUNS.reduce(
          (sum, { start, steps, answers }) => sum + 2 * (steps - start) + 2 + answers,
          0,
        ),
      );
      await page.goto(page.url().replace(/#.*/, `#lesson=9&at=10${flag}`));
      await saveScreenshot(page, `stage-${width}x${height}${flag.replace('&', '-')}`);
      await page.context().close();
    },
  );
});
