import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import type { AxeResults } from 'axe-core';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import {
  reportingOnlyDecisions,
  withDistortedMessages,
} from '../../conformance/subjects/nodes/test-cluster.js';
import { formatSchedulePage } from '../cli/drive/schedule-page.js';
import type { NodeModule } from '../drive/adapter/module/node.js';
import { driveClusterModule } from '../drive/cluster/drive.js';
import { recordedScheduleOf } from '../drive/cluster/report/recorded-schedule.js';
import type { NodeAction, Schedule } from '../schedule/schedule.js';
import { GOSSIP, GOSSIP_ACTIONS, MARKUP } from './models/testing/gossip-schedule.js';
import {
  type OpenedPage,
  PAGE_PATH,
  connectBrowser,
  externalRequests,
  openPage,
  saveScreenshot,
} from './testing/chromium.nodejs.js';

const AXE_SOURCE = readFileSync(
  createRequire(import.meta.url).resolve('axe-core/axe.min.js'),
  'utf8',
);

async function failureOf(module: NodeModule, actions?: NodeAction[]): Promise<Schedule> {
  const options = actions ? { replay: { ...GOSSIP_ACTIONS, actions } } : {};
  const report = await driveClusterModule(module, 'my-node', options);
  return recordedScheduleOf(report.findings[0]!, report);
}

const etcdFailure = async (): Promise<Schedule> =>
  JSON.parse(
    // To record it again, build the adapter with `npm run bench:libraries -- --only etcd-raft@3.6.0`,
    // and run `paxcheck drive --role cluster --replay FILE --save NEW_FILE -- ADAPTER`.
    await readFile(new URL('models/testing/etcd-stale-read.json', import.meta.url), 'utf8'),
  ) as Schedule;

const ignoringVotes = (): NodeModule =>
  withDistortedMessages((message) => ({ ...(message as object), vote: null }));

const packet = (hops: number): string => btoa(String(hops).padEnd(150));

/** Two nodes pass a base64 packet to and fro, and the last step decides another value. */
function relayFailure(stepCount: number): Promise<Schedule> {
  const module: NodeModule = {
    createNode: ({ node }) => {
      const pass = (hops: number) => [{ to: node === 'n1' ? 'n2' : 'n1', message: packet(hops) }];
      return {
        propose: (value) => ({ out: pass(1), events: [{ kind: 'decided', value }] }),
        deliver: (message) => {
          const hops = Number(atob(message as string)) + 1;
          return hops < stepCount
            ? { out: pass(hops) }
            : { events: [{ kind: 'decided', value: null }] };
        },
      };
    },
  };
  const deliveries = Array.from({ length: stepCount - 1 }, (_, index): NodeAction => ({
    do: 'deliver',
    from: `n${1 + (index % 2)}`,
    to: `n${2 - (index % 2)}`,
    message: packet(index + 1),
  }));
  return failureOf(module, [{ do: 'propose', node: 'n1', value: 'x' }, ...deliveries]);
}

describe.skipIf(PAGE_PATH === undefined)('schedules in Chromium (npm run test:page)', () => {
  let browser: Browser;
  let opened: OpenedPage;
  let page: Page;

  beforeAll(async () => {
    browser = await connectBrowser();
    opened = await openPage(browser, '', {}, [AXE_SOURCE]);
    page = opened.page;
  });
  afterEach(() => expect([opened.errors, externalRequests(opened.requests)]).toEqual([[], []]));
  afterAll(async () => browser.close());

  async function open(...files: (object | string)[]): Promise<void> {
    for (const close of await page.getByRole('alert').getByRole('button').all())
      await close.click();
    await page.getByLabel('Lesson', { exact: true }).selectOption('');
    await page.getByRole('button', { name: 'Lab' }).click();
    await page.setInputFiles(
      'input[type=file]',
      files.map((file) => ({
        name: 'saved.json',
        mimeType: 'application/json',
        buffer: Buffer.from(typeof file === 'string' ? file : JSON.stringify(file)),
      })),
    );
    await page.locator('.model-run, [role=alert]').waitFor();
  }

  const details = () => page.getByRole('region', { name: 'Step details' });
  const waitForStep = (step: number) =>
    page.locator('.step.now .number').getByText(String(step), { exact: true }).waitFor();

  /** Walks to the violation by keyboard, and checks the layout there, on a phone and a desktop. */
  async function expectUsable(name: string): Promise<void> {
    for (const [width, colorScheme] of [
      [390, 'dark'],
      [1280, 'light'],
    ] as const) {
      await page.setViewportSize({ width, height: 720 });
      await page.emulateMedia({ colorScheme });
      await page.keyboard.press('Home');
      await page.keyboard.press('ArrowRight');
      await waitForStep(1);
      await page.keyboard.press('n');
      await page.locator('.step.now.is-wrong').waitFor();
      await saveScreenshot(page, `schedule-${name}-${width}`, true);
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(
        width,
      );
      expect(
        await details().evaluate(
          (panel: { scrollWidth: number; clientWidth: number }) =>
            panel.scrollWidth - panel.clientWidth,
        ),
      ).toBe(0);
      const { violations } = await page.evaluate<AxeResults>(
        "axe.run(document, { resultTypes: ['violations'] })",
      );
      expect(violations.map(({ id, nodes }) => `${id}: ${nodes[0]!.html}`)).toEqual([]);
    }
  }

  it.each([
    ['only-decisions', () => failureOf(reportingOnlyDecisions(ignoringVotes())), 'decided'],
    ['whole-log', etcdFailure, 'sent in step 16, duplicated in step 17'],
    ['base64', () => relayFailure(6), packet(5)],
    ['500-actions', () => relayFailure(500), 'sent in step 499'],
  ])('opens at the violating step, with its messages (%s)', async (name, record, text) => {
    const schedule = await record();
    await open(schedule);
    await waitForStep(schedule.failure!.step + 1);
    expect(await details().innerText()).toContain(text);
    expect(await page.locator('.arrow').count()).toBeGreaterThan(2);
    expect(await page.locator('.ballots').count()).toBe(0);
    await expectUsable(name);
  });

  it('fills the ballot table in the step that votes', async () => {
    const schedule = await failureOf(ignoringVotes());
    await open(schedule);
    await expectUsable('ballots');
    const beforeVote = schedule.steps!.findIndex(({ events }) =>
      events?.some(({ event }) => event.kind === 'accepted'),
    );
    for (const voteCount of [0, 1]) {
      await page.getByLabel('Current step').fill(String(beforeVote + voteCount));
      await waitForStep(beforeVote + voteCount);
      expect(await page.locator('.cell .value').count()).toBe(voteCount);
    }
    await page.getByRole('button', { name: 'Nodes', exact: true }).press('Enter');
    await page.locator('.node.active').waitFor();
  });

  it('shows markup in messages, states and printed lines as text', async () => {
    await open(GOSSIP);
    expect(await details().getByRole('cell').allInnerTexts()).toEqual([
      'n2.log[1]',
      '(absent)',
      '"x"',
      'n2.note',
      'null',
      `"${MARKUP}"`,
    ]);
    expect(await details().getByRole('definition').allInnerTexts()).toEqual([
      `{type: "tell", note: "${MARKUP}", vote: null}`,
      'sent in step 1, duplicated in step 3',
      'event 1: n2 decided null',
      `got ${MARKUP}`,
      MARKUP,
    ]);
    expect(await page.locator('img, #page script').count()).toBe(0);
    await expectUsable('faults');
    await page.getByRole('button', { name: 'Cited: 1' }).press('Enter');
    await page.locator('.step.now .cited').waitFor();
  });

  it("shows a program's lines, files and decoded messages, as text", async () => {
    const steps = GOSSIP.steps!.map((step) => ({
      ...step,
      files: `wrote ${MARKUP}`,
      ...(step.out && {
        out: step.out.map((sent) => ({ ...sent, at: `${MARKUP}:7`, text: `Tell(${MARKUP})` })),
      }),
    }));
    await open({ ...GOSSIP, steps });
    expect(await details().getByRole('definition').allInnerTexts()).toEqual(
      expect.arrayContaining([
        `Tell(${MARKUP})`,
        `sent in step 1 at ${MARKUP}:7, duplicated in step 3`,
        `wrote ${MARKUP}`,
      ]),
    );
    expect(await page.locator('img, #page script').count()).toBe(0);
  });

  it('spells out direction overrides and terminal escapes', async () => {
    await open(JSON.stringify(GOSSIP).replaceAll(MARKUP, String.raw`\u202e\u001b`));
    const markup = await page.locator('#page').innerHTML();
    expect(markup).toContain(String.raw`\u202e\u001b`);
    expect(markup).not.toMatch(/(?!\n)[\p{Cc}\u202e]/u);
  });

  it('offers several schedules, and draws the messages of one that has only actions', async () => {
    await open(GOSSIP, GOSSIP_ACTIONS);
    await page.getByLabel('Run to show').press('ArrowDown');
    await page.getByText('This file has only the actions').waitFor();
    await page.getByLabel('Current step').fill('7');
    await waitForStep(7);
    expect(await page.locator('.arrow').count()).toBe(3);
    await saveScreenshot(page, 'schedule-released');
  });

  it.each([true, false])(
    'opens a report of --format html (scripts: %s)',
    async (javaScriptEnabled) => {
      const schedules = [GOSSIP, await relayFailure(6)].map((schedule, index) => ({
        name: `schedule-${index}.json`,
        bytes: Buffer.from(JSON.stringify(schedule)),
      }));
      const text = `UNSAFE ${MARKUP} ${'long'.repeat(100)}`;
      const tab = await browser.newPage({
        javaScriptEnabled,
        viewport: { width: 390, height: 720 },
      });
      await tab.setContent(
        formatSchedulePage(await readFile(PAGE_PATH!, 'utf8'), schedules, [text]),
      );
      if (javaScriptEnabled) {
        await tab.getByLabel('Run to show').selectOption({ index: 1 });
        await tab.getByText('sent in step 5').waitFor();
      }
      await tab.getByText('Text report, with next steps').press('Enter');
      expect(await tab.locator('body > details pre').innerText()).toBe(text);
      // The page's script installs its styles.
      if (javaScriptEnabled)
        expect(await tab.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(390);
      await tab.close();
    },
  );

  it.each(['whole-log-broken-promise-per-node', 'fast-one-vote-per-ballot-broken'])(
    'shows the events of the trace %s',
    async (name) => {
      await open(
        readFileSync(new URL(`../../traces/rejected/${name}.ndjson`, import.meta.url), 'utf8'),
      );
      expect(await details().innerText()).toMatch(/accepted[^]*Violates[^]*Cites/);
      await expectUsable(name);
    },
  );

  it.each([
    ['the file is not JSON', JSON.stringify(GOSSIP).slice(0, -9)],
    ['"steps" has length 0; expected 11', { ...GOSSIP, steps: [] }],
  ])('refuses a malformed schedule: %s', async (problem, file) => {
    await open(file);
    expect(await page.getByRole('alert').innerText()).toContain(`saved.json: ${problem}`);
  });
});
