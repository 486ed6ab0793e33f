import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { AxeResults } from 'axe-core';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runOfLesson } from './lessons/lesson.js';
import { LESSONS } from './lessons/lessons.js';
import { writeLink } from './run/link.js';
import {
  type OpenedPage,
  PAGE_PATH,
  pageUrl,
  externalRequests,
  openPage,
  openTrace,
  connectBrowser,
  saveScreenshot,
} from './testing/chromium.nodejs.js';

const AXE_SOURCE = readFileSync(
  createRequire(import.meta.url).resolve('axe-core/axe.min.js'),
  'utf8',
);
const readTrace = (file: string): string =>
  readFileSync(new URL(`../../traces/${file}`, import.meta.url), 'utf8');

interface ViewCase {
  readonly name: string;
  readonly hash: string;
  readonly openView: (page: Page) => Promise<void>;
}

const MUTANT_RUN_HASH =
  'cluster=3,2,3,2&mutants=A1&run=prepare1,prepare1~a1,prepare1~a2,accept1x,crash~a3,lose:accept1x~a1,accept1x~a2';

const VIEWS: readonly ViewCase[] = [
  { name: 'start', hash: '', openView: async () => undefined },
  ...LESSONS.flatMap(({ runs }, lesson) =>
    runs.map((lessonRun, runIndex): ViewCase => ({
      name: `lesson-${String(lesson + 1).padStart(2, '0')}${runs.length > 1 ? `-${runIndex + 1}` : ''}`,
      hash: writeLink(runOfLesson(lessonRun), lessonRun.questionStep, lesson + 1),
      openView: async (page) => {
        await saveScreenshot(page, `question-${lesson + 1}-${runIndex + 1}`);
        await page.getByRole('button', { name: 'Show answer', exact: true }).click();
      },
    })),
  ),
  { name: 'own-run', hash: MUTANT_RUN_HASH, openView: async () => undefined },
  {
    name: 'message-menu',
    hash: MUTANT_RUN_HASH,
    openView: (page) =>
      page
        .getByRole('button', { name: /in flight$/ })
        .first()
        .click(),
  },
  {
    name: 'own-run-large',
    hash: 'cluster=5,4,8,4&run=prepare8,prepare8~a1',
    openView: async () => undefined,
  },
  { name: 'question', hash: 'lesson=1&at=4', openView: async () => undefined },
  {
    name: 'an-answer',
    hash: 'lesson=1&at=4',
    openView: async (page) => {
      await page.getByRole('button', { name: 'After one vote' }).click();
      await page.keyboard.press('End');
    },
  },
  ...['lesson=13&at=14', 'lesson=16&at=9', MUTANT_RUN_HASH].map((hash, index): ViewCase => ({
    name: `algorithm-${index + 1}`,
    hash,
    openView: (page) => page.getByRole('button', { name: 'Algorithm' }).click(),
  })),
  {
    name: 'correct-answer',
    hash: 'lesson=6&at=8',
    openView: (page) => page.getByRole('button', { name: 'Reject it' }).click(),
  },
  {
    name: 'challenge',
    hash: '',
    openView: async (page) => {
      await page.getByRole('button', { name: 'Playground' }).click();
      await page.getByLabel('Bug to add').selectOption('A2');
    },
  },
  {
    name: 'acceptor-down',
    hash: 'cluster=3,2,3,2&quorums=1,1&run=prepare1,prepare1~a1,down~a1',
    openView: (page) => page.getByRole('button', { name: /^a1 down/ }).click(),
  },
  {
    name: 'timeline',
    hash: 'lesson=6&at=8',
    openView: (page) => page.getByRole('button', { name: 'Timeline' }).click(),
  },
  {
    name: 'cluster',
    hash: MUTANT_RUN_HASH,
    openView: async (page) => {
      await page.getByRole('button', { name: 'Lab' }).click();
      await page.locator('.config summary').click();
    },
  },
  {
    name: 'help',
    hash: MUTANT_RUN_HASH,
    openView: async (page) => {
      const helpHeading = page.getByRole('heading', { name: 'Keyboard shortcuts and symbols' });
      // A key press is lost if the page has not registered its listener yet, so press the key until
      // the help panel appears.
      while (!(await helpHeading.isVisible())) {
        await page.keyboard.press('?');
        await page.waitForTimeout(200);
      }
    },
  },
  {
    name: 'link-stale',
    hash: MUTANT_RUN_HASH.replace('prepare1~a1,', ''),
    openView: async (page) => page.getByRole('alert').waitFor(),
  },
  {
    name: 'search',
    hash: 'cluster=3,2,2,2&mutants=D2',
    openView: async (page) => {
      await page.getByRole('button', { name: 'Lab' }).click();
      await page.getByRole('button', { name: 'Search', exact: true }).click();
      await page.getByRole('button', { name: 'Show the run' }).waitFor();
    },
  },
  {
    name: 'trace-wrong',
    hash: '',
    openView: async (page) => {
      await openTrace(page, 'mutant-A1.ndjson', readTrace('rejected/mutant-A1.ndjson'));
      await page.getByRole('button', { name: 'Report', exact: true }).waitFor();
    },
  },
  {
    name: 'trace-report',
    hash: '',
    openView: async (page) => {
      await openTrace(page, 'mutant-A1.ndjson', readTrace('rejected/mutant-A1.ndjson'));
      await page.getByRole('button', { name: 'Report', exact: true }).click();
    },
  },
  {
    name: 'trace-goes-on',
    hash: '',
    openView: async (page) => {
      await openTrace(page, 'mutant-A1.ndjson', readTrace('rejected/mutant-A1.ndjson'));
      await page.getByRole('button', { name: 'Continue from here' }).click();
      await page.keyboard.press('1');
    },
  },
  {
    name: 'trace-right',
    hash: '',
    openView: async (page) => {
      await openTrace(page, 'run-01.ndjson', readTrace('accepted/run-01.ndjson'));
      await page.getByRole('button', { name: 'Report', exact: true }).waitFor();
    },
  },
  {
    name: 'trace-malformed',
    hash: '',
    openView: async (page) => {
      await openTrace(page, 'hello.ndjson', '{"format":"paxos-trace"}\n');
      await page.getByRole('alert').waitFor();
    },
  },
];

/**
 * Lists the page's layout problems: horizontal overflow, step descriptions that are not aligned
 * with their diagram symbols, and overlapping labels.
 */
const findLayoutProblems = (page: Page): Promise<string[]> =>
  page.evaluate(() => {
    const issues: string[] = [];
    const { scrollWidth, clientWidth } = document.documentElement;
    if (scrollWidth > clientWidth)
      issues.push(`the page is ${scrollWidth} wide, in ${clientWidth}`);
    for (const cell of document.querySelectorAll('.ballots th, .ballots td'))
      if (cell.scrollWidth > cell.clientWidth + 1)
        issues.push(`${(cell as HTMLElement).innerText} is wider than its cell`);
    const verticalCentre = (element: Element): number => {
      const { top, height } = element.getBoundingClientRect();
      return top + height / 2;
    };
    const steps = [...document.querySelectorAll('.step')].filter(
      (step) => step.getAttribute('aria-posinset') !== '1',
    );
    const glyphs = [...document.querySelectorAll('.timeline .glyph')].slice(-steps.length);
    if (glyphs.length < steps.length) issues.push(`${steps.length} steps, ${glyphs.length} signs`);
    const shapes = glyphs.map((glyph) => glyph.firstElementChild!);
    if (steps.length === glyphs.length)
      steps.forEach(
        (step, index) =>
          Math.abs(verticalCentre(step) - verticalCentre(shapes[index]!)) > 1.5 &&
          issues.push(`step ${step.getAttribute('aria-posinset')} is not level with its sign`),
      );
    const boxes = [
      ...document.querySelectorAll('.step .what, .step .number, .step .flag, .lane-name'),
    ].map((element) => ({ element, box: element.getBoundingClientRect() }));
    for (const [index, label] of boxes.entries()) {
      for (const otherLabel of boxes.slice(index + 1)) {
        if (
          label.element.className.startsWith('lane-name') !==
          otherLabel.element.className.startsWith('lane-name')
        )
          continue;
        const [width, height] = [
          Math.min(label.box.right, otherLabel.box.right) -
            Math.max(label.box.left, otherLabel.box.left),
          Math.min(label.box.bottom, otherLabel.box.bottom) -
            Math.max(label.box.top, otherLabel.box.top),
        ];
        if (width > 1 && height > 1)
          issues.push(`${label.element.textContent} lies on ${otherLabel.element.textContent}`);
      }
    }
    return issues;
  });

/**
 * The axe-core rules to run for each width and colour scheme. An empty list runs all rules, and
 * null runs none.
 */
const AXE_RULES = {
  '1280 light': [],
  '1280 dark': ['color-contrast', 'link-in-text-block'],
  '390 light': ['scrollable-region-focusable', 'target-size'],
  '390 dark': null,
} as const;

const findAccessibilityViolations = async (
  page: Page,
  runOnly: readonly string[],
): Promise<string[]> => {
  const options = { resultTypes: ['violations'], ...(runOnly.length > 0 && { runOnly }) };
  const { violations: issues } = await page.evaluate(
    (axeOptions) =>
      (
        window as unknown as {
          axe: { run: (context: Document, options: object) => Promise<AxeResults> };
        }
      ).axe.run(document, axeOptions),
    options,
  );
  return issues.flatMap(({ id, nodes }) =>
    nodes
      .slice(0, 3)
      .map(({ target, failureSummary }) => `${id}: ${target.join(' ')}: ${failureSummary ?? ''}`),
  );
};

const WIDTHS = [1280, 390] as const;
const viewportFor = (width: number): { readonly width: number; readonly height: number } => ({
  width,
  height: width < 500 ? 664 : 720,
});

describe.skipIf(PAGE_PATH === undefined)('views in Chromium (npm run test:page)', () => {
  let browser: Browser;
  let openedPage: OpenedPage;
  let page: Page;

  beforeAll(async () => {
    browser = await connectBrowser();
    openedPage = await openPage(browser, '', {}, [AXE_SOURCE]);
    page = openedPage.page;
  });
  afterAll(async () => browser.close());

  it.each(VIEWS)(
    '$name has no accessibility violations or layout problems (pictures are saved in screenshots/)',
    async ({ name, hash, openView }) => {
      await page.emulateMedia({ colorScheme: 'light' });
      await page.setViewportSize(viewportFor(WIDTHS[0]));
      await page.goto('about:blank');
      await page.goto(pageUrl(hash));
      await openView(page);
      const issues: string[] = [];
      for (const width of WIDTHS) {
        await page.setViewportSize(viewportFor(width));
        // Further up, a phone's controls lie over whatever has not been scrolled into view.
        await page.evaluate(() => scrollTo(0, document.body.scrollHeight));
        for (const colorScheme of ['light', 'dark'] as const) {
          await page.emulateMedia({ colorScheme });
          const rules = AXE_RULES[`${width} ${colorScheme}`];
          const problems = [
            ...(rules === null ? [] : await findAccessibilityViolations(page, rules)),
            ...(colorScheme === 'light' ? await findLayoutProblems(page) : []),
          ];
          for (const problem of problems) issues.push(`${width} wide, ${colorScheme}: ${problem}`);
          await saveScreenshot(page, `${name}-${width}-${colorScheme}`, true);
        }
      }
      expect(issues).toEqual([]);
    },
  );

  it('makes no network requests and logs no errors', () => {
    expect(externalRequests(openedPage.requests)).toEqual([]);
    expect(openedPage.errors).toEqual([]);
  });
});
