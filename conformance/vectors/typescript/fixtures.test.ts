/** Tests the runner against the shipped fixtures. `paxcheck init` does not copy this file. */
import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { afterAll, expect, it } from 'vitest';
import { describeSkips, firstOfEachRule, load, run, type Adapter, type Message } from './runner.js';

type ScriptEntry = { input: Message; occurrence: number; outputs: Message[] };
type Run = {
  name: string;
  file: string;
  abilities: string[];
  script: ScriptEntry[];
  expected: object;
  skips?: string[];
  report?: string[];
};

const FIXTURES = process.env.PAXOS_VECTOR_FIXTURES ?? 'traces/vectors/fixtures';
const SMALL_FILE = join(FIXTURES, 'small.json');
const { runs, optionalRuns, modelRuns } = JSON.parse(
  readFileSync(join(FIXTURES, 'expected.json'), 'utf8'),
) as {
  runs: Run[];
  optionalRuns: Run[];
  modelRuns: Run[];
};

const tempFolder = mkdtempSync(join(tmpdir(), 'vector-fixtures-'));
afterAll(() => rmSync(tempFolder, { recursive: true }));

function scriptedAdapter(script: ScriptEntry[]): Adapter {
  const inputs: Message[] = [];
  return (input) => {
    inputs.push(input);
    const count = inputs.filter((earlier) => isDeepStrictEqual(earlier, input)).length;
    const isDue = (entry: ScriptEntry): boolean =>
      isDeepStrictEqual(entry.input, input) && [0, count].includes(entry.occurrence);
    return script.find(isDue)?.outputs ?? [];
  };
}

it.each([...runs, ...optionalRuns, ...modelRuns])(
  'gives the expected summary for $name',
  async ({ file, abilities, script, expected, skips, report }) => {
    const vectors = load(join(FIXTURES, file));
    const summary = await run(vectors, () => scriptedAdapter(script), abilities);
    const failures = summary.failures.map(({ id, step, rule }) => ({ id, step, rule }));
    expect({ ...summary, failures }).toEqual(expected);
    if (skips) expect(describeSkips([vectors], abilities)).toEqual(skips);
    if (report) expect(summary.failures[0]?.text).toBe(report.join('\n'));
  },
);

it('shows the first failure of each rule', () => {
  const failures = ['a', 'a', 'a', 'b', 'a', 'c', 'd'].map((rule, step) => ({
    id: '',
    step,
    rule,
    text: '',
  }));
  expect(firstOfEachRule(failures).map(({ step }) => step)).toEqual([0, 3, 5, 6]);
});

it('refuses a misspelled ability, unless no file lists the abilities', () => {
  expect(() => describeSkips([load(join(FIXTURES, 'optional.json'))], ['restrat'])).toThrow(
    'Unknown ability "restrat". Use: matched-replies, restart, retry',
  );
  expect(describeSkips([load(SMALL_FILE)], ['restrat', 'retry', 'any-strings'])).toEqual([
    'Undeclared ability "restart" (1 skipped).',
  ]);
});

it.each([...readdirSync(join(FIXTURES, 'invalid')), 'absent.json'])(
  'refuses %s by name',
  (name) => {
    const path = join(FIXTURES, 'invalid', name);
    expect(() => load(path)).toThrow(`Cannot load ${path}: `);
  },
);

it('refuses an outcome that names an undefined output', () => {
  expect(() => load(join(FIXTURES, 'model-undefined-output.json'))).toThrow('the output "ping-b"');
});

it.each([
  ['"until":', '"other":', 'lacks the field "until"'],
  ['"notAfter":', '"other":', 'lacks the field "notAfter"'],
  ['"rule":"ballot-owned"', '"rule":"other"', 'lacks the rule "other"'],
  ['"unlisted":{', '"unlisted":{"ping":"other",', 'lacks the rule "other"'],
  ['"cases":[', '"cases":["constructor",', 'lacks the step "constructor"'],
])('names the defect if %s becomes %s', (original, replacement, message) => {
  const path = join(tempFolder, 'changed.json');
  writeFileSync(path, JSON.stringify(load(SMALL_FILE)).replace(original, replacement));
  expect(() => load(path)).toThrow(message);
});

const THROWN: [unknown, string][] = [
  [new RangeError('disk full'), 'RangeError: disk full'],
  ['disk full', "'disk full'"],
  [undefined, 'undefined'],
  [Object.assign(Object.create(null), { code: 28 }), '[Object: null prototype] { code: 28 }'],
];

it.each([
  ['start', 'a2:V$1x@1\n  starting the node'],
  ['deliver', '\n  3. a1:P$1\n  step 3'],
  ['restart', '\n  4. a2:P$1 -> no answer\n  5. X\n  step 5'],
  ['getter', '\n  1. Rx -> sends an unreadable message\n  step 1'],
  ['close', '\n  5. ?$1v\n  closing the node'],
])('aborts the file with its steps, whatever is thrown in: %s', async (place, steps) => {
  for (const [thrown, words] of THROWN) {
    let hasThrown = false;
    const reach = (here: unknown): number => {
      if (hasThrown) throw new Error('a later error');
      hasThrown = here === place;
      if (hasThrown) throw thrown;
      return 3;
    };
    const prepare = {
      kind: 'prepare',
      get ballot() {
        return reach('getter');
      },
    };
    const adapter: Adapter = async ({ command }) => {
      await Promise.resolve(reach(command));
      return command === 'propose' ? [prepare] : [];
    };
    adapter.closeNode = () => reach('close');
    const start = (): Adapter => {
      reach('start');
      return adapter;
    };
    const aborted = run(load(SMALL_FILE), start, ['restart']);
    await expect(aborted).rejects.toThrow(`${steps} aborted the file: ${words}`);
    if (place === 'restart') await expect(aborted).rejects.toThrow('[progress]');
  }
});

it('yields to the event loop between slow cases', async () => {
  let hasFired = false;
  const start = (): Adapter => {
    if (hasFired) throw new Error('fired');
    setImmediate(() => (hasFired = true));
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 110);
    return () => [];
  };
  await expect(run(load(SMALL_FILE), start)).rejects.toThrow('fired');
});

it.each([false, true])(
  'closes each node before the next one starts (throws: %s)',
  async (throws) => {
    let events = '';
    const start = (script: ScriptEntry[]): Adapter => {
      events += 'start ';
      const handle = scriptedAdapter(script);
      const adapter: Adapter = (input) => {
        if (throws) throw new Error('broken adapter');
        events += input.command === 'restart' ? 'restart ' : 'input ';
        return handle(input);
      };
      adapter.closeNode = async () => {
        await new Promise((resolve) => setImmediate(resolve));
        events += 'close ';
      };
      return adapter;
    };
    for (const { file, script, abilities } of optionalRuns)
      await Promise.allSettled([run(load(join(FIXTURES, file)), () => start(script), abilities)]);
    expect(events).toMatch(/^((re)?start (input )*close )+$/);
    expect(events.includes('restart')).toBe(!throws);
  },
);
