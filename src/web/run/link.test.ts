import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { readAct, writeAct } from './act.js';
import { DEFAULT_CONFIG } from './config.js';
import { readLink, writeLink } from './link.js';
import { randomRun } from './random.js';
import { clusterAt, play } from './run.js';

const picks = fc.noBias(
  fc.array(
    fc.integer({ min: 0, max: 9999 }).map((number) => number / 10_000),
    { minLength: 3, maxLength: 30, size: 'max' },
  ),
);

/** A link with this in place of what is there. */
const changed = (link: string, from: RegExp | string, to: string): string => {
  const other = link.replace(from, to);
  expect(other).not.toBe(link);
  return other;
};

const SOME = writeLink(
  {
    config: DEFAULT_CONFIG,
    acts: [
      'prepare1',
      'prepare1~a1',
      'prepare1~a2',
      'accept1x',
      'lose:accept1x~a1',
      'accept1x~a2',
    ].map((text) => readAct(text)!),
  },
  3,
);

describe('link', () => {
  it('is readable', () => {
    expect(SOME).toMatch(
      /^cluster=3,2,3,2&run=prepare1,prepare1~a1,prepare1~a2,accept1x,lose:accept1x~a1,accept1x~a2&at=3&state=[0-9a-f]{8}$/,
    );
  });

  it('leads back to the same run, step and state, of every cluster and mutant (random runs)', () => {
    fc.assert(
      fc.property(picks, fc.nat(), (numbers, nat) => {
        const run = randomRun(numbers);
        const cursor = nat % (run.acts.length + 1);
        const linked = readLink(`#${writeLink(run, cursor)}`)!;
        expect(linked).toEqual({ run, cursor, problem: null });
        const [one, other] = [play(run), play(linked.run)];
        expect(clusterAt(other, other.steps.length)).toEqual(clusterAt(one, one.steps.length));
        // What the address bar makes of it is the same text.
        expect(new URL(`file:///page.html#${writeLink(run, cursor)}`).hash.slice(1)).toBe(
          writeLink(run, cursor),
        );
      }),
      { numRuns: 50 },
    );
  });

  it('shows the longest part that is possible, and says why no more', () => {
    const linked = readLink(changed(SOME, 'prepare1~a2,', ''))!;
    expect(linked.run.acts.map(writeAct)).toEqual(['prepare1', 'prepare1~a1']);
    expect(linked.problem).toContain(
      'step 3 cannot be taken (a quorum of phase 1 promised b: 1 of 3 acceptors promised ballot 1; needed: 2)',
    );
    expect(linked.problem).toContain('Its first 2 steps are shown.');
  });

  it('notices a step that cannot be read, one outside of the cluster, and another final state', () => {
    expect(readLink(changed(SOME, 'accept1x,', 'acept1x,'))!.problem).toContain(
      'cannot be read from step 4 on ("acept1x")',
    );
    expect(readLink(changed(SOME, 'prepare1~a2', 'prepare1~a4'))!).toMatchObject({
      cursor: 2,
      problem: expect.stringContaining('no such ballot, value or acceptor'),
    });
    expect(readLink(changed(SOME, /state=......../, 'state=00000000'))!.problem).toContain(
      'ends in another state',
    );
    expect(readLink(changed(SOME, /&state=......../, ''))!.problem).toBeNull();
  });

  it('makes a run of anything, or none, and never fails', () => {
    expect(readLink('')).toBeNull();
    expect(readLink('#title')).toBeNull();
    fc.assert(
      fc.property(fc.string(), fc.string(), fc.string(), (cluster, run, at) => {
        const linked = readLink(
          `cluster=${cluster}&run=${run}&at=${at}&quorums=${at}&mutants=${run}&lesson=${at}`,
        )!;
        const { steps, stopped } = play(linked.run);
        expect(stopped).toBeNull();
        expect(linked.cursor).toBeLessThanOrEqual(steps.length);
      }),
    );
  });

  it('does not follow a link that is too long', () => {
    const linked = readLink(
      `cluster=3,2,3,2&run=${Array.from({ length: 500 }, () => 'crash~a1').join(',')}`,
    )!;
    expect([
      linked.run.acts.length,
      linked.problem?.startsWith('The link cannot be read from step 401 on'),
    ]).toEqual([400, true]);
  });
});

describe('act', () => {
  it('reads what it writes, and nothing else', () => {
    for (const text of [
      'prepare1',
      'prepare9~a5',
      'accept2y',
      'accept2y~a3',
      'crash~a1',
      'act~a2',
      'lose:prepare1~a1',
      'lose:accept3z~a2',
    ])
      expect(writeAct(readAct(text)!)).toBe(text);
    for (const text of [
      '',
      'prepare',
      'prepare0',
      'prepare1x',
      'accept1',
      'accept1q',
      'crash',
      'lose:prepare1',
      'lose:crash~a1',
      'lose:lose:prepare1~a1',
      'prepare1~a0',
      'prepare1~b1',
      'toString',
      'prepare10',
    ])
      expect(readAct(text)).toBeNull();
  });
});
