import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { temporaryFolder } from '../../../src/testing/temporary-folder.js';
import { openCache } from './cache.js';
import { type Runner, compareOn } from './compare.js';
import { judge } from './judge.js';
import { composeReport } from './report.js';
import { readFolder, readReleasedTraces } from './stored.js';
import type { Outcome, Subject } from './subject.js';

const NODE: Subject = { group: 'nodes', name: 'a node' };
const FAULTY_NODE: Subject = { ...NODE, bug: 'safety' };
const TRACE: Subject = { group: 'traces', name: 'a trace', files: [''] };
const FAULTY_TRACE: Subject = { ...TRACE, bug: 'safety' };
const DEVIATION = { verdict: 'deviates', runs: 50 } as const;
const MISS = { verdict: 'conforms', runs: 300 } as const;

/** Gives each seed its outcome, and the last one to all further seeds. */
const build =
  (...outcomes: Partial<Outcome>[]): Runner =>
  (_, seed) =>
    Promise.resolve({
      verdict: 'unsafe',
      cpuSeconds: 1,
      ...(outcomes[seed - 1] ?? outcomes.at(-1)),
    });

const changesOf = async (subject: Subject, earlier: Runner, later: Runner) =>
  judge(await compareOn(subject, earlier, later)).map((each) => `${each.direction} ${each.aspect}`);

describe('a trace', () => {
  test.each([
    [FAULTY_TRACE, 'unsafe', 'deviates'],
    [FAULTY_TRACE, 'deviates', 'inconclusive'],
    [FAULTY_TRACE, 'inconclusive', 'conforms'],
    [FAULTY_TRACE, 'conforms', 'error'],
    [TRACE, 'conforms', 'inconclusive'],
    [TRACE, 'inconclusive', 'deviates'],
    [TRACE, 'deviates', 'unsafe'],
    [TRACE, 'unsafe', 'error'],
    [{ ...TRACE, rightVerdict: 'deviates' }, 'deviates', 'conforms'],
    [{ ...TRACE, rightVerdict: 'deviates' }, 'deviates', 'unsafe'],
  ] as const)('%j is better off with %s than with %s', async (subject, good, bad) => {
    const [better, worse] = [build({ verdict: good }), build({ verdict: bad })];
    expect(await changesOf(subject, better, worse)).toEqual(['worse verdict']);
    expect(await changesOf(subject, worse, better)).toEqual(['better verdict']);
    expect(await changesOf(subject, worse, worse)).toEqual([]);
  });

  test.each([
    [{ rule: 'promise-kept' }, { rule: 'agreement' }, ['different first rule']],
    [{ isHarmObserved: true }, { isHarmObserved: false }, ['worse harm']],
    [{}, { isHarmObserved: true }, []],
    [{ cpuSeconds: 0.7 }, { cpuSeconds: 9 }, ['worse CPU time']],
    [{ cpuSeconds: 0.01 }, { cpuSeconds: 0.2 }, []],
    [{ cpuSeconds: 20 }, { cpuSeconds: 25 }, []],
  ])('that goes from %j to %j has %j', async (before, after, changes) => {
    expect(await changesOf(FAULTY_TRACE, build(before), build(after))).toEqual(changes);
  });

  test.each([
    [TRACE, 'deviates', ['worse hint']],
    [TRACE, 'conforms', ['better verdict']],
    [FAULTY_TRACE, 'deviates', []],
  ] as const)('%j that loses its hint and %s has %j', async (subject, verdict, changes) => {
    const earlier = build({ verdict: 'deviates', hasHint: true });
    expect(await changesOf(subject, earlier, build({ verdict }))).toEqual(changes);
  });

  test.each([
    [TRACE, false, 'inconclusive', true],
    [TRACE, true, 'inconclusive', false],
    [TRACE, true, 'unsafe', true],
    [FAULTY_TRACE, false, 'conforms', true],
    [FAULTY_TRACE, true, 'conforms', false],
    [FAULTY_TRACE, true, 'error', true],
  ] as const)(
    '%j (may show too little: %s) with %s in both builds is named: %s',
    async (trace, mayShowTooLittle, verdict, isNamed) => {
      const both = build({ verdict });
      const comparison = await compareOn({ ...trace, mayShowTooLittle }, both, both);
      expect(composeReport([comparison], 'old', 'new').lines).toContain(
        isNamed ? `  traces: a trace: ${verdict}` : '  1 trace that may show too little',
      );
    },
  );

  test('is timed again, without the cache, before it counts as slower', async () => {
    const earlier: Runner = (subject, seed, isFresh) =>
      build({ cpuSeconds: isFresh ? 9 : 1 })(subject, seed, isFresh);
    expect(await changesOf(FAULTY_TRACE, earlier, build({ cpuSeconds: 9 }))).toEqual([]);
  });
});

describe('a search', () => {
  test.each([
    ['loses its bug', build(MISS), ['worse verdict', 'worse runs']],
    ['is slower on all seeds', build({ runs: 150 }), ['worse runs']],
    ['is slower on the first seeds', build({ runs: 150 }, { runs: 150 }, { runs: 50 }), []],
    ['misses once', build(MISS, { runs: 50 }), []],
    ['throws once', build({ verdict: 'error' }, { runs: 50 }), ['worse verdict']],
    [
      'is less sure on three seeds',
      build(DEVIATION, DEVIATION, DEVIATION, { runs: 50 }),
      ['worse verdict'],
    ],
    [
      'has fewer but slower runs',
      build({ runs: 5, cpuSeconds: 20 }),
      ['better runs', 'worse CPU time'],
    ],
    ['throws at once', build({ verdict: 'error' }), ['worse verdict']],
    ['needs more time for more runs', build({ runs: 250, cpuSeconds: 5 }), ['worse runs']],
    ['is faster', build({ runs: 5 }), ['better runs']],
  ])('that %s', async (_, later, changes) => {
    expect(await changesOf(FAULTY_NODE, build({ runs: 50 }), later)).toEqual(changes);
  });

  test('is worse after one wrong verdict on a correct node', async () => {
    const later = build({ verdict: 'inconclusive' }, MISS);
    expect(await changesOf(NODE, build(MISS), later)).toEqual(['worse verdict']);
  });

  test('is retried if one seed loses the bug, and listed even if that was chance', async () => {
    const comparison = await compareOn(FAULTY_NODE, build({}, MISS, {}), build(MISS, {}));
    const { lines, isWorse } = composeReport([comparison], 'old', 'new');
    expect(isWorse).toBe(false);
    expect(lines).toContain('    found 7 of 8 times in 300 runs -> found 7 of 8 times in 300 runs');
  });

  test('fails the comparison if many bugs each take a little longer', async () => {
    const comparison = await compareOn(FAULTY_NODE, build({ runs: 20 }), build({ runs: 35 }));
    expect(composeReport([comparison], 'old', 'new').isWorse).toBe(false);
    const { lines, isWorse } = composeReport(
      Array.from({ length: 20 }, () => comparison),
      'old',
      'new',
    );
    expect(isWorse).toBe(true);
    expect(lines).toContain('    runs: 400 for each seed -> 700 for each seed');
  });
});

test('many traces that each take a little longer fail the comparison', async () => {
  const comparison = await compareOn(TRACE, build({ cpuSeconds: 0.1 }), build({ cpuSeconds: 1 }));
  const comparisons = Array.from({ length: 20 }, () => comparison);
  expect(composeReport(comparisons, 'old', 'new').lines).toContain('    CPU time: 2 s -> 20 s');
});

test('correct nodes may use up their runs once a false alarm is gone', async () => {
  const comparison = await compareOn(NODE, build({ runs: 1 }), build({ ...MISS, cpuSeconds: 5 }));
  expect(composeReport([comparison], 'old', 'new').isWorse).toBe(false);
});

test('a bug that both builds miss is listed', async () => {
  const comparison = await compareOn(FAULTY_NODE, build(MISS), build(MISS));
  expect(composeReport([comparison], 'old', 'new').lines).toContain('  nodes: a node: 2 conforms');
});

test.each([
  [FAULTY_TRACE, '  1 trace that may show too little'],
  [FAULTY_NODE, '  nodes: a node: 2 deviates [promise-kept]'],
])('a harmless violation by %j is listed as "%s"', async (subject, line) => {
  const both = build({ verdict: 'deviates', rule: 'promise-kept' });
  expect(composeReport([await compareOn(subject, both, both)], 'old', 'new').lines).toContain(line);
});

test("the truth about a file is in its name, or in its release's manifest", () => {
  const folder = temporaryFolder();
  mkdirSync(join(folder, 'traces'));
  const traces = [
    { id: 'a', file: 'a.ndjson', verdict: 'deviates' },
    { id: 'b', file: 'b-bug.ndjson', verdict: 'unsafe' },
  ];
  for (const { id, file } of traces) writeFileSync(join(folder, 'traces', file), id);
  writeFileSync(join(folder, 'traces/manifest.json'), JSON.stringify({ traces }));
  expect(readFolder('recordings', folder)).toEqual([
    { group: 'correct recordings', name: 'traces/a', files: ['a'] },
    { group: 'faulty recordings', name: 'traces/b-bug', bug: 'safety', files: ['b'] },
  ]);
  expect(readReleasedTraces(folder)).toMatchObject([
    { bug: undefined, rightVerdict: 'deviates', files: ['a'] },
    { bug: 'safety', rightVerdict: 'unsafe', files: ['b'] },
  ]);
});

test('the cache answers only for the same code, subject and seed', async () => {
  const folder = temporaryFolder();
  const file = join(folder, 'outcomes');
  async function isCached(subject: Subject, { code = 'a', seed = 1, isFresh = false } = {}) {
    const run = vi.fn(build(MISS));
    expect(await openCache(file, () => code)(run)(subject, seed, isFresh)).toMatchObject(MISS);
    return run.mock.calls.length === 0;
  }
  await openCache(file, () => 'a')(build({ verdict: 'error' }))(NODE, 1, false);
  appendFileSync(file, '\n["half a line');
  for (const subject of [NODE, { ...NODE, name: 'other' }, TRACE, { ...TRACE, files: ['other'] }])
    expect([await isCached(subject), await isCached(subject)]).toEqual([false, true]);
  for (const change of [{ code: 'b' }, { seed: 2 }, { isFresh: true }])
    expect(await isCached(NODE, change)).toBe(false);
});
