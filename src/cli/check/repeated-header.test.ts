import { afterEach, describe, expect, test, vi } from 'vitest';
import { ruleEntries } from '../../trace-generator/rule-entries.js';
import type { TraceHeader } from '../../trace/wire/wire.js';
import { writeTrace } from '../../trace/write.js';
import { type FileOutcome, type CheckTask, checkFile } from './check-file.js';
import { CheckRun } from './run.js';
import { exitCodeForTally } from './tally.js';

const [baseHeader, ...events] = ruleEntries().find(
  ({ expectedVerdict }) => expectedVerdict === 'conforms',
)!.lines;
const traceText = (overrides: Partial<TraceHeader>, eventCount = events.length): string => {
  const { id: _, events: __, ...header } = baseHeader;
  return writeTrace({ ...header, ...overrides }, events.slice(0, eventCount));
};

const task: CheckTask = {
  format: 'json',
  strict: false,
  quiet: false,
  verbose: false,
  colour: false,
  width: 80,
  shard: null,
};

/**
 * Checks a file with this text, and returns the verdicts or error codes, the notes and the exit
 * code.
 */
async function checkText(
  text: string,
): Promise<{ codes: string[]; notes: string[]; code: number }> {
  const bytes = Buffer.from(text);
  const reopen = async function* () {
    yield bytes;
  };
  const codes: string[] = [];
  vi.spyOn(console, 'log').mockImplementation(
    (line: string) =>
      void codes.push(
        (JSON.parse(line) as { error?: { code: string }; verdict: string }).error?.code ??
          (JSON.parse(line) as { verdict: string }).verdict,
      ),
  );
  const run = new CheckRun(task, { update: () => undefined, clear: () => undefined });
  const outcomes = async function* (): AsyncGenerator<FileOutcome> {
    yield* checkFile({ file: 'log.ndjson', input: reopen(), reopen }, task, run.reporter);
  };
  await run.recordOutcomes(outcomes());
  const notes = run.summaryJson.inputs.notes.map(({ message }) => message);
  return { codes, notes, code: exitCodeForTally(run.tally, false) };
}

afterEach(() => void vi.restoreAllMocks());

describe('a repeated trace header', () => {
  test('with the same ID checks both traces and then fails with an input error', async () => {
    expect(
      await checkText(traceText({ id: 'a' }) + traceText({ id: 'a', title: 'after a restart' })),
    ).toEqual({
      codes: ['conforms', 'conforms', 'HEADER_AGAIN'],
      notes: [],
      code: 3,
    });
  });

  test('without an ID produces a single note', async () => {
    const { codes, notes, code } = await checkText(
      traceText({}) + traceText({}, -1) + traceText({}),
    );
    expect([codes, code]).toEqual([['conforms', 'conforms', 'conforms'], 0]);
    expect(notes).toEqual([expect.stringMatching(/^the header of line 1 is repeated/)]);
  });

  test.each([
    ['other ids', traceText({ id: 'a' }) + traceText({ id: 'b' }) + traceText({ id: 'a' })],
    ['copies of one trace', traceText({ id: 'a' }).repeat(3)],
    ['no ids, and other headers', traceText({ title: 'one' }) + traceText({ title: 'two' })],
  ])('%s: checks separate runs without a note', async (_, text) => {
    expect(await checkText(text)).toMatchObject({ notes: [], code: 0 });
  });
});
