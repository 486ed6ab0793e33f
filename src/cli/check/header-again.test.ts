import { afterEach, describe, expect, test, vi } from 'vitest';
import { ruleEntries } from '../../corpus/rule-entries.js';
import type { TraceHeader } from '../../trace/wire/wire.js';
import { writeTrace } from '../../trace/write.js';
import type { Outcome, Task } from './files.js';
import { checkFile } from './files.js';
import { CheckRun } from './run.js';
import { exitCode } from './tally.js';

const [given, ...events] = ruleEntries().find(({ expected }) => expected === 'conforms')!.lines;
const runOf = (change: Partial<TraceHeader>, upTo = events.length): string => {
  const { id: _, events: __, ...header } = given;
  return writeTrace({ ...header, ...change }, events.slice(0, upTo));
};

const task: Task = {
  format: 'json',
  strict: false,
  quiet: false,
  verbose: false,
  colour: false,
  width: 80,
  shard: null,
};

/** What there is to say of a file with these runs, and the exit code for it. */
async function told(text: string): Promise<{ codes: string[]; notes: string[]; code: number }> {
  const bytes = Buffer.from(text);
  const again = async function* () {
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
  const outcomes = async function* (): AsyncGenerator<Outcome> {
    yield* checkFile({ file: 'log.ndjson', input: again(), again }, task, run.reporter);
  };
  await run.takeAll(outcomes());
  const notes = run.summaryJson.inputs.notes.map(({ message }) => message);
  return { codes, notes, code: exitCode(run.tally, false) };
}

afterEach(() => void vi.restoreAllMocks());

describe('a header that comes again', () => {
  test('with the same id: both traces are judged, and nothing passes', async () => {
    expect(await told(runOf({ id: 'a' }) + runOf({ id: 'a', title: 'after a restart' }))).toEqual({
      codes: ['conforms', 'conforms', 'HEADER_AGAIN'],
      notes: [],
      code: 3,
    });
  });

  test('without an id nobody knows: it is said, once', async () => {
    const { codes, notes, code } = await told(runOf({}) + runOf({}, -1) + runOf({}));
    expect([codes, code]).toEqual([['conforms', 'conforms', 'conforms'], 0]);
    expect(notes).toEqual([expect.stringMatching(/^the header of line 1 is repeated/)]);
  });

  test.each([
    ['other ids', runOf({ id: 'a' }) + runOf({ id: 'b' }) + runOf({ id: 'a' })],
    ['copies of one trace', runOf({ id: 'a' }).repeat(3)],
    ['no ids, and other headers', runOf({ title: 'one' }) + runOf({ title: 'two' })],
  ])('%s: runs of their own, without a word', async (_, text) => {
    expect(await told(text)).toMatchObject({ notes: [], code: 0 });
  });
});
