import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { MUTANTS } from '../../../model/mutants/mutants.js';
import { type AcceptorModule, driveClusterModule, driveModule } from '../../../src/drive/drive.js';
import { mutantModule } from '../../subjects/mutant.js';
import { NODE_VARIANTS } from '../../subjects/node-habits.js';
import {
  RARE_BUG_ACCEPTORS,
  strictCounterAcceptor,
  periodicallyWrongAcceptor,
  withRewrittenReplies,
} from '../../subjects/occasional.js';
import { ENCODING_ACCEPTORS } from '../../subjects/ordinary.js';
import {
  describeScores,
  describeSummary,
  acceptorEntries,
  scoreOf,
  titleOf,
  type Score,
} from './mutation-score.js';
import { roleEntries } from './roles.js';

/** True if PAXCHECK_SLOW=all, which tests every implementation and takes many minutes. */
const RUNS_ALL_TESTS = process.env.PAXCHECK_SLOW === 'all';
const allEntries = acceptorEntries();
const entryById = (id: string) => allEntries.find((entry) => entry.id === id)!;

/**
 * Returns the numbers N from all titles that start with "difference N:". Each refers to a
 * legitimate variation listed in spec/synod.md.
 */
const differencesIn = (suiteEntries: readonly { readonly title: string }[]): number[] =>
  [
    ...new Set(
      suiteEntries.flatMap(({ title }) => /^difference (\d+):/.exec(title)?.[1] ?? []).map(Number),
    ),
  ].sort((a, b) => a - b);

describe('the mutation score of the acceptor suite', () => {
  test('covers every acceptor in the catalogue and every legitimate variation of an acceptor', () => {
    const acceptors = MUTANTS.filter(({ machine }) => machine !== undefined).map(({ id }) => id);
    const count = (expected: string): number =>
      allEntries.filter((entry) => entry.expected === expected && !acceptors.includes(entry.id))
        .length;
    expect(allEntries.map(({ id }) => id)).toEqual(expect.arrayContaining(acceptors));
    expect([
      count('unsafe'),
      count('wrong'),
      count('nondeterministic'),
      count('hidden'),
      count('legitimate'),
    ]).toEqual([19, 1, 1, 0, 28]);
    expect(new Set(allEntries.map(({ id }) => id)).size).toBe(allEntries.length);
    expect(differencesIn(allEntries)).toEqual([1, 2, 3, 4, 5, 6, 7, 11, 14, 17, 18]);
  });

  // suite.slow.test.ts already tests the mutants of the bug catalogue and the standard variants.
  test.each(
    RARE_BUG_ACCEPTORS.filter(({ expected }) => expected === 'unsafe').map(({ id, title }) => [
      id,
      title,
    ]),
  )('%s is detected as unsafe: %s', async (id) => {
    const score = await scoreOf(entryById(id));
    expect(score).toMatchObject({ asExpected: true, verdict: 'unsafe' });
    expect(score.sequence).toBeLessThanOrEqual(4);
  });

  test.each(ENCODING_ACCEPTORS.map(({ id, title }) => [id, title]))(
    '%s gets its expected verdict from unusual ballots and values: %s',
    async (id) => {
      expect(await scoreOf(entryById(id))).toMatchObject({ asExpected: true });
    },
  );

  test.each(
    ['equal-again', 'promise-as-no', 'duplicate-again', 'unprepared-unexpected', 'register'].map(
      (id) => [id],
    ),
  )('%s passes', async (id) => {
    expect(await scoreOf(entryById(id))).toMatchObject({
      expected: 'legitimate',
      asExpected: true,
    });
  });

  test('names the implementations with an unexpected verdict', () => {
    const score: Score = {
      suite: 'acceptor',
      id: 'Z',
      title: 'z',
      expected: 'unsafe',
      verdict: 'conforms',
      nondeterministic: false,
      sequence: null,
      cluster: null,
      byMachine: false,
      asExpected: false,
    };
    expect(describeScores([score])).toEqual(
      expect.arrayContaining([
        'not as expected: Z is conforms, expected unsafe',
        'killed by a sequence of inputs:        0 of 1',
      ]),
    );
    expect(describeSummary([score])[1]).toMatch(/^acceptor +0 of 1 +Z +0 of 0$/);
  });

  test.runIf(RUNS_ALL_TESTS)('every implementation gets its expected verdict', async () => {
    const scores: Score[] = [];
    for (const entry of allEntries) scores.push(await scoreOf(entry));
    expect(scores.filter(({ asExpected }) => !asExpected)).toEqual([]);
  });
});

describe('the mutation score of leaders and learners', () => {
  const counts = (suiteEntries: readonly { readonly expected: string }[]): number[] =>
    ['unsafe', 'wrong', 'hidden', 'legitimate'].map(
      (expected) => suiteEntries.filter((entry) => entry.expected === expected).length,
    );
  const suites = [roleEntries('leader'), roleEntries('learner')];

  test('includes every detectable mutant, and lists the undetectable ones with a reason', () => {
    expect(suites.map(counts)).toEqual([
      [54, 0, 0, 25],
      [15, 0, 1, 6],
    ]);
    for (const entries of suites)
      expect(new Set(entries.map(({ id }) => id)).size).toBe(entries.length);
    expect(suites[1]!.find(({ id }) => id === 'L4')).toMatchObject({
      expected: 'hidden',
      title: expect.stringContaining('never promises'),
    });
  });

  test('covers every variation of correct implementations in at least one suite', () => {
    const tableRows = readFileSync(
      new URL('../../../spec/synod.md', import.meta.url),
      'utf8',
    ).match(/^\| \d+ \|/gm)!;
    expect(tableRows).toHaveLength(18);
    const legitimateEntries = [...allEntries, ...suites.flat()].filter(
      ({ expected }) => expected === 'legitimate',
    );
    const nodes = NODE_VARIANTS.map(({ title, difference }) => ({
      title: titleOf(title, difference),
    }));
    expect(differencesIn([...legitimateEntries, ...nodes])).toEqual(
      tableRows.map((row) => Number(row.slice(2, -2))),
    );
  });

  test('Multi-Paxos nodes that batch their messages conform (10 simulated runs)', async () => {
    const { module } = NODE_VARIANTS.find(({ id }) => id === 'batches')!;
    const transcriptLines: string[] = [];
    expect(
      await driveClusterModule(module(), 'batches', {
        schedules: 0,
        runs: 10,
        actions: 100,
        transcript: (line) => transcriptLines.push(line),
      }),
    ).toMatchObject({ verdict: 'conforms', tested: true, findings: [] });
    expect(
      transcriptLines.some((line) =>
        /"message":\[\{[^\]]*"kind":"accept"[^\]]*"kind":"accept"/.test(line),
      ),
    ).toBe(true);
  });

  test.each([
    ['leader', 'P1', 3],
    ['leader', 'P12', 2],
    ['leader', 'Q1', 2],
    ['learner', 'L5', 2],
    ['learner', 'L6', 3],
  ])('%s mutant %s is killed by %i inputs', async (suite, id, inputs) => {
    const entry = suites
      .flat()
      .find((candidate) => candidate.suite === suite && candidate.id === id)!;
    expect(await entry.score()).toMatchObject({
      suite,
      id,
      verdict: 'unsafe',
      sequence: inputs,
      asExpected: true,
    });
  });

  test.runIf(RUNS_ALL_TESTS)('every implementation gets its expected verdict', async () => {
    const scores: Score[] = [];
    for (const entry of suites.flat()) scores.push(await entry.score());
    expect(scores.filter(({ asExpected }) => !asExpected)).toEqual([]);
  });
});

describe('one wrong answer in 10,000 calls', () => {
  test.each([0, 1500, 3000, 4500, 6000, 7500, 9000].map((earlierCalls) => [earlierCalls]))(
    'is detected as nondeterminism at any position (%i earlier calls)',
    async (earlierCalls) => {
      const report = await driveModule(periodicallyWrongAcceptor(10_000, earlierCalls), 'once');
      expect(report.verdict).toBe('inconclusive');
      expect(report.nondeterministic?.first).not.toEqual(report.nondeterministic?.second);
    },
  );
});

describe('a single refusal that mentions an impossible vote', () => {
  /**
   * Returns an acceptor that replaces one of its nacks (the one numbered `call`) with an `accepted`
   * message for ballot 3. That message would be a valid refusal if the acceptor always refused in
   * that way.
   */
  const acceptorLyingAt = (call: number): AcceptorModule => {
    let refusalCount = 0;
    return withRewrittenReplies((replies) =>
      replies[0]?.kind === 'nack' && ++refusalCount === call
        ? [{ kind: 'accepted', ballot: 3, value: 'z' }]
        : replies,
    );
  };

  // The test suite makes the acceptor refuse 1,111 requests, the last 800 of them during random
  // walks. A random walk compares each answer with the state machine inferred from earlier answers,
  // and that comparison treats all kinds of refusal as equal.
  test.each([1, 30, 700])('is detected as nondeterminism (refusal %i) [TypeOK]', async (call) => {
    const report = await driveModule(acceptorLyingAt(call), 'liar', { length: 2, ballots: 2 });
    expect(report.verdict).toBe('inconclusive');
    expect(report.nondeterministic?.first).not.toEqual(report.nondeterministic?.second);
    expect(
      [...report.nondeterministic!.first, ...report.nondeterministic!.second].join(),
    ).toContain('mentions z in ballot 3');
  });
});

describe('pair ballots with equal counters', () => {
  const distinctBallotsAssumption =
    'Two leaders never share a ballot. The acceptor promises the same ballot twice, which is unsafe if they do.';

  test('if two leaders share a ballot, promising it twice is unsafe and promising it once is not', async () => {
    // To an acceptor that compares only counters, [1, "p1"] and [1, "p2"] are one ballot with two
    // leaders.
    expect(await scoreOf(entryById('counter-tie'))).toMatchObject({
      verdict: 'unsafe',
      cluster: 12,
    });
    const promiseOnceReport = await driveModule(strictCounterAcceptor(), 'counters', {
      length: 3,
    });
    expect(promiseOnceReport.verdict).toBe('deviates');
    expect(promiseOnceReport.bounds.cluster?.complete).toBe(true);
  });

  test('if leaders have distinct ballots, promising one twice is safe, and the report states that assumption', async () => {
    const promiseTwiceReport = await driveModule(mutantModule('H3', { ballotKind: 'pair' }), 'H3', {
      length: 3,
      maxStates: 50_000,
    });
    expect(promiseTwiceReport.bounds.safeAtAnyLength).toBe(true);
    expect(promiseTwiceReport.assumptions).toContain(distinctBallotsAssumption);
    expect(promiseTwiceReport.assumptions).toContain(
      'Ballots are (counter, owner) pairs, and some share a counter: [1,p1], [1,p2], [2,p1]',
    );
    const promiseOnceReport = await driveModule(mutantModule('H9', { ballotKind: 'pair' }), 'H9', {
      length: 2,
      maxStates: 1,
    });
    expect(promiseOnceReport.assumptions).not.toContain(distinctBallotsAssumption);
  });
});
