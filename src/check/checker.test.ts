import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { storedCorpus } from '../corpus/stored-node.js';
import { TraceError } from '../trace/parse/errors.js';
import type { TraceEvent } from '../trace/wire/wire.js';
import { check } from './testing/harness.js';
import type { CheckerHeader } from './checker.js';
import { checkersFor, createChecker } from './checker.js';
import type { Finding } from './rules/finding.js';

const corpus = storedCorpus()
  .map(([{ id }, trace]) => [id, trace] as const)
  .filter(([, { header }]) => header.order === 'total');
/** Some of the logs; those of the rules are all judged as a whole in check.test.ts. */
const SLOW = process.env.PAXCHECK_SLOW !== undefined;
const asked = corpus.filter(([id], at) => SLOW || (at % 5 === 0 && id !== 'mutant-F1'));
const RUNS = SLOW ? 300 : 75;
const header = {
  nodes: ['a1', 'a2', 'a3', 'p1', 'l1'].map((id) => ({
    id,
    roles: [
      id.startsWith('a')
        ? ('acceptor' as const)
        : id === 'p1'
          ? ('leader' as const)
          : ('learner' as const),
    ],
  })),
  complete: ['promise', 'accept', 'accepted'],
};

describe('events one by one', () => {
  it.each(asked)(
    '%s: come to the verdict of the whole trace, and its first wrong line is told when it comes',
    (_id, { header: { order: _, events: __, ...rest }, events }) => {
      const checker = createChecker(rest);
      const told: { finding: Finding; at: number }[] = [];
      events.forEach(({ event }, index) =>
        told.push(...checker.add(event).map((finding) => ({ finding, at: index + 1 }))),
      );
      const whole = check({
        file: 'log',
        header: { ...rest, order: 'total' },
        headerLine: 0,
        events: events.map(({ event }, index) => ({ event, line: index + 1 })),
        warnings: [],
      });
      expect(checker.result().verdict).toBe(whole.verdict);
      // A ballot that is the lowest so far needs no promises: that a lower one comes shows later only.
      const expected = whole.first;
      // What only all lines together contradict is looked for at the end.
      if (
        expected === undefined ||
        expected.line === 0 ||
        expected.rule === 'linearizable' ||
        whole.explanation?.outcome === 'none'
      )
        return;
      const found = told.find(
        ({ finding }) => finding.line === expected.line && finding.rule === expected.rule,
      );
      expect(found).toBeDefined();
      if (expected.rule !== 'accept-has-quorum') expect(found!.at).toBe(expected.line);
    },
  );

  it('that are none are refused, with the number and the field', () => {
    const refused = (event: unknown): TraceError => {
      const checker = createChecker(header);
      checker.add({ at: 'p1', kind: 'prepare', ballot: 1 });
      try {
        checker.add(event as TraceEvent);
      } catch (error) {
        expect(error).toBeInstanceOf(TraceError);
        return error as TraceError;
      }
      throw new Error('was not refused');
    };
    expect(refused({ at: 'a9', kind: 'promise', ballot: 1, votes: [] })).toMatchObject({
      code: 'UNKNOWN_NODE',
      location: { line: 2, field: 'at' },
    });
    expect(refused({ at: 'a1', kind: 'promise', votes: [] })).toMatchObject({
      code: 'MISSING_FIELD',
      location: { line: 2, field: 'ballot' },
    });
    for (const nothing of [undefined, null, 7, 'promise', []])
      expect(refused(nothing).location.line).toBe(2);
  });

  it(`by checkers that remember what earlier ones found: the same findings, event by event, whatever came before (${RUNS} runs)`, () => {
    const nodes = ['a1', 'a2', 'a3'].map((id) => ({
      id,
      roles: ['acceptor', 'leader', 'learner'] as const,
    }));
    const [at, ballot, value] = [
      fc.constantFrom('a1', 'a2', 'a3'),
      fc.integer({ min: 1, max: 4 }),
      fc.constantFrom('x', 'y'),
    ];
    const event = fc.oneof(
      fc.record({ at, kind: fc.constantFrom('prepare' as const), ballot }),
      fc.record({
        at,
        kind: fc.constant('promise' as const),
        ballot,
        votes: fc.array(fc.record({ ballot, value }), { maxLength: 1 }),
      }),
      fc.record({
        at,
        kind: fc.constantFrom('accept' as const, 'accepted' as const),
        ballot,
        value,
      }),
      fc.record({ at, kind: fc.constantFrom('propose' as const, 'decided' as const), value }),
      {
        weight: 1,
        arbitrary: fc.record({ at, kind: fc.constantFrom('crash' as const, 'restart' as const) }),
      },
    );
    // Lost lines change what holds of all others.
    const run = fc
      .tuple(
        fc.array(event, { maxLength: 12 }),
        fc.option(fc.record({ at, kind: fc.constant('lost' as const) }), { freq: 6 }),
        fc.array(event, { maxLength: 12 }),
      )
      .map(
        ([before, lost, after]) =>
          [...before, ...(lost === null ? [] : [lost]), ...after] as TraceEvent[],
      );
    const all = {
      nodes,
      complete: ['propose', 'prepare', 'promise', 'accept', 'accepted', 'crash', 'restart'],
    } as unknown as CheckerHeader;
    const next = checkersFor(all);
    fc.assert(
      fc.property(run, (events) => {
        const options = () => ({ explorations: { left: 0 } });
        const [remembering, alone] = [next(options()), createChecker(all, options())];
        for (const each of events) expect(remembering.add(each)).toEqual(alone.add(each));
      }),
      { numRuns: RUNS },
    );
  });

  it('by the last checker of those that remember only', () => {
    const next = checkersFor(header);
    const first = next({});
    next({});
    expect(() => first.add({ at: 'p1', kind: 'prepare', ballot: 1 })).toThrow(
      'another log has begun',
    );
  });

  it('a header that is none is refused', () => {
    expect(() => createChecker({ nodes: [] })).toThrow(TraceError);
  });
});

describe('add', () => {
  const fast = {
    ...header,
    profile: 'fast' as const,
    version: '1.3' as const,
    fastQuorums: { kind: 'flexible' as const, phase1: 2, phase2: 3 },
  };
  const vote = (at: string, value: string): TraceEvent => ({
    at,
    kind: 'accepted',
    ballot: 1,
    value,
  });

  it('does not analyse a trace with fast ballots again for valid events, and still reports a later violation at once', () => {
    // Every analysis reads the options, so this counts the analyses.
    let analyses = 0;
    const options = {
      get maxErrors(): number {
        analyses += 1;
        return 10;
      },
    };
    const checker = createChecker(fast, options);
    checker.add({ at: 'p1', kind: 'accept', ballot: 1, any: true });
    for (let times = 0; times < 500; times++) expect(checker.add(vote('a1', 'x'))).toEqual([]);
    expect(analyses).toBe(0);
    expect(checker.add(vote('a1', 'y'))).toMatchObject([
      { rule: 'one-vote-per-ballot', line: 502 },
    ]);
    expect(analyses).toBeGreaterThan(0);
  });

  it('reports a violation in a whole log at its event', () => {
    const checker = createChecker({
      nodes: header.nodes,
      profile: 'whole-log',
      version: '1.2',
      stamp: 'entry',
    });
    const events: TraceEvent[] = [
      { at: 'p1', kind: 'accept', ballot: 1, upto: 2 },
      { at: 'a1', kind: 'accepted', ballot: 1, upto: 2 },
      { at: 'p1', kind: 'chosen', ballot: 1, upto: 2 },
    ];
    expect(events.map((event) => checker.add(event).map(({ rule }) => rule))).toEqual([
      [],
      [],
      ['chosen-has-votes'],
    ]);
  });
});
