import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { chosenValues } from '../../model/learner.js';
import { FAST_MUTANTS } from '../../model/mutants/fast-mutants.js';
import { LOG_MUTANTS } from '../../model/mutants/log-mutants.js';
import type { Mutant } from '../../model/mutants/mutant.js';
import { MUTANTS } from '../../model/mutants/mutants.js';
import { RULES } from '../../model/rules/rules.js';
import { initialCluster, messageHistoryOf, synod } from '../../model/synod.js';
import { WHOLE_LOG_MUTANTS } from '../../model/whole-log/mutants.js';
import { describeCheck } from '../report/check/check-report.js';
import { bytesOf, storedTraces, traceIn } from '../testing/stored.nodejs.js';
import { coveringRuns } from '../trace-generator/coverage-entries.js';
import { eventOf, eventsOf } from '../trace-generator/notation.js';
import { ruleEntries } from '../trace-generator/rule-entries.js';
import { type Trace, positionInTrace } from '../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import { MAX_BALLOTS_PER_DECISION } from './rules/compile.js';
import { check } from './testing/harness.js';

const toTrace = ([header, ...events]: readonly [TraceHeader, ...TraceEvent[]]): Trace => ({
  file: 'test.ndjson',
  header,
  headerLine: 1,
  warnings: [],
  events: events.map((event, index) => ({ event, line: index + 2 })),
});

describe('the trace corpus', () => {
  it.each(storedTraces())(
    'gives $id the verdict $verdict at line $line for $rule, as the manifest says',
    (storedTrace) => {
      const { verdict, first, trace } = check(traceIn(bytesOf(storedTrace), storedTrace.file));
      expect({
        verdict,
        line: first && positionInTrace(trace, first.line).line,
        rule: first?.rule,
      }).toEqual({
        verdict: storedTrace.verdict,
        line: storedTrace.line,
        rule: storedTrace.rule,
      });
    },
  );

  it.each(storedTraces())('stores $id with the SHA-256 hash in the manifest', (storedTrace) => {
    expect(createHash('sha256').update(bytesOf(storedTrace)).digest('hex')).toBe(
      storedTrace.sha256,
    );
  });

  it('has a satisfying and a violating trace for every rule', () => {
    const examples = new Set(ruleEntries().map(({ id }) => id));
    for (const { id } of RULES)
      expect(
        [examples.has(`rule-${id}-kept`), examples.has(`rule-${id}-broken`)],
        `${id}: write its logs into src/trace-generator/rule-examples.ts`,
      ).toEqual([true, true]);
  });

  it('exercises each rule in its satisfying trace', () => {
    for (const { id } of RULES) {
      const satisfyingEntry = ruleEntries().find((entry) => entry.id === `rule-${id}-kept`);
      expect(
        satisfyingEntry && check(toTrace(satisfyingEntry.lines)).exercised[id],
        id,
      ).toBeGreaterThan(0);
    }
  });

  // The test expects 48 pairs of an acceptor state and an incoming message. An acceptor has nine
  // states: the initial one (1); promised ballot 1 or 2 without a vote (2); voted x or y in ballot
  // 1 and promised ballot 1 or 2 (4); voted x or y in ballot 2 (2). Each state receives both
  // prepares (18 pairs). accept(1, v) arrives with either value in the 5 states without a vote in
  // ballot 1 (10), and with the voted value in the other states (4). accept(2, v) arrives with
  // either value in the 7 states without a vote in ballot 2 (14), and with the voted value in the
  // other states (2).
  it('covers every action of every acceptor state (A=3 B=2 V=2): 48 pairs of state and message', () => {
    const protocol = synod(3, 2, 2);
    const coveredPairs = new Set<string>();
    for (const run of coveringRuns(protocol)) {
      let before = initialCluster(protocol);
      for (const { action, next } of run) {
        if (action.kind === 'promise' || action.kind === 'vote')
          coveredPairs.add(
            JSON.stringify([before.acceptors[action.acceptor]!.state, { ...action, acceptor: 0 }]),
          );
        before = next;
      }
      expect(chosenValues(messageHistoryOf(protocol, before)).length).toBe(1);
    }
    expect(coveredPairs.size).toBe(48);
  });

  it.each([
    ['multi', 'accept accepted crash decided nack prepare promise restart'],
    ['register', 'accept accepted crash decided nack prepare promise propose restart returned'],
    ['whole-log-entry', 'accept accepted chosen promise'],
    ['whole-log-history', 'accept accepted chosen promise'],
  ])('has correct runs of the %s model with every kind of event', (name, expectedKinds) => {
    const kinds = storedTraces()
      .filter(({ id }) => id.startsWith(`run-${name}-`))
      .flatMap((stored) => traceIn(bytesOf(stored)).events.map(({ event }) => event.kind));
    expect([...new Set(kinds)].sort().join(' ')).toBe(expectedKinds);
  });

  it("has a trace for every rule-violating mutant, each with the mutant's rule", () => {
    const mutantTraces = storedTraces().filter(({ id }) => id.startsWith('mutant-'));
    const allMutants: readonly Pick<Mutant, 'id' | 'breaks' | 'rule'>[] = [
      ...MUTANTS,
      ...FAST_MUTANTS,
      ...LOG_MUTANTS,
      ...[
        // mutant-defaults.slow.test.ts gives the reasons for the registers' rules.
        { id: 'C1', rule: 'linearizable' },
        { id: 'C2', rule: 'decision-has-quorum' },
        { id: 'C3', rule: 'promise-kept' },
        { id: 'C4', rule: 'linearizable' },
        { id: 'C5', rule: 'promise-kept' },
        ...WHOLE_LOG_MUTANTS.flatMap(({ id }) =>
          id === 'chosen-has-votes' ? [] : { id, rule: id },
        ),
      ].map((mutant) => ({ ...mutant, breaks: 'agreement' as const })),
    ];
    const expected = allMutants
      .filter(
        ({ breaks }) => breaks === 'agreement' || breaks === 'validity' || breaks === 'invariant',
      )
      .map(({ id }) => `mutant-${id}`);
    expect(mutantTraces.map(({ id }) => id).sort()).toEqual(expected.sort());
    expect(mutantTraces.filter(({ rule }) => rule === undefined)).toEqual([]);
    for (const { id, rule } of mutantTraces) {
      const expectedRule = allMutants.find((mutant) => `mutant-${mutant.id}` === id)!.rule;
      expect([id, rule]).toEqual([id, expectedRule]);
    }
  });
});

const header = (
  complete: readonly string[],
  headerOverrides: Partial<TraceHeader> = {},
): TraceHeader => ({
  ...ruleEntries()[0]!.lines[0],
  complete: [...complete],
  ...headerOverrides,
});
const ALL_KINDS = [
  'prepare',
  'promise',
  'accept',
  'accepted',
  'nack',
  'decided',
  'crash',
  'restart',
];
const checkEvents = (complete: readonly string[], ...eventTexts: string[]) =>
  check(toTrace([header(complete), ...eventsOf('synod', eventTexts)]));

describe('incomplete traces', () => {
  it('accepts a trace of votes only, and lists the untested rules', () => {
    const result = checkEvents(['accepted'], 'a1 accepted 1 x', 'a2 accepted 1 x');
    expect(result.verdict).toBe('conforms');
    expect(result.notTested).toEqual(
      expect.arrayContaining([
        'accept-has-quorum',
        'promise-reports-highest-vote',
        'vote-has-proposal',
      ]),
    );
  });

  it('detects two chosen values from votes alone', () => {
    const result = checkEvents(
      [],
      'a1 accepted 1 x',
      'a2 accepted 1 x',
      'a2 accepted 2 y',
      'a3 accepted 2 y',
    );
    expect(result.verdict).toBe('unsafe');
    expect(result.first).toMatchObject({ rule: 'agreement', line: 5 });
  });

  it('reports a vote without a proposal only if proposals are declared complete', () => {
    expect(
      checkEvents(['prepare', 'promise', 'accepted'], 'a1 accepted 1 x', 'a1 accepted 1 x').verdict,
    ).toBe('conforms');
    expect(checkEvents(ALL_KINDS, 'a1 accepted 1 x').first).toMatchObject({
      rule: 'vote-has-proposal',
    });
  });

  it('reports two values in one ballot, whether or not proposals are logged', () => {
    expect(checkEvents([], 'a1 accepted 1 x', 'a2 accepted 1 y').first).toMatchObject({
      rule: 'one-value-per-ballot',
      line: 3,
    });
  });

  it('accepts a reported vote if votes are incomplete, and requires later promises to report it too', () => {
    expect(checkEvents(['promise'], 'p1 prepare 2', 'a1 promise 2 1:x').verdict).toBe('conforms');
    expect(
      checkEvents(['promise'], 'p1 prepare 2', 'a1 promise 2 1:x', 'a1 promise 3').first,
    ).toMatchObject({ rule: 'promise-reports-highest-vote', line: 4 });
  });

  it('rejects a single-decree trace with too many ballots, and suggests the multi profile', () => {
    const limitError = (expectedText: string): Error =>
      expect.objectContaining({
        code: 'LIMIT',
        message: expect.stringContaining(expectedText) as string,
        hint: expect.stringContaining('"profile": "multi"') as string,
      }) as Error;
    const prepares = Array.from(
      { length: MAX_BALLOTS_PER_DECISION.all + 1 },
      (_, ballot): TraceEvent => ({
        at: 'p1',
        kind: 'prepare',
        ballot,
      }),
    );
    expect(() => check(toTrace([header(ALL_KINDS), ...prepares]))).toThrow(
      limitError(String(MAX_BALLOTS_PER_DECISION.all + 1)),
    );
    const votes = Array.from(
      { length: MAX_BALLOTS_PER_DECISION.voted + 1 },
      (_, ballot): TraceEvent => ({
        at: 'a1',
        kind: 'accepted',
        ballot,
        value: 'x',
      }),
    );
    expect(() => check(toTrace([header(ALL_KINDS), ...votes]))).toThrow(
      limitError(`${MAX_BALLOTS_PER_DECISION.voted + 1} with votes`),
    );
  });

  it('is inconclusive if no safety rule is exercised', () => {
    for (const eventTexts of [
      [],
      ['p1 prepare 1'],
      ['p1 prepare 1', 'a1 promise 1'],
      ['p1 accept 1 x'],
    ]) {
      expect(checkEvents(ALL_KINDS, ...eventTexts)).toMatchObject({
        verdict: 'inconclusive',
        tested: false,
      });
    }
  });

  it.each([
    [
      'two values chosen',
      'agreement',
      ['a1 promise 2 1:x', 'a2 promise 2 1:x', 'a2 promise 3 2:y', 'a3 promise 3 2:y'],
    ],
    ['two values in a ballot', 'one-value-per-ballot', ['a1 promise 2 1:x', 'a2 promise 2 1:y']],
    [
      'two votes of an acceptor in a ballot',
      'one-vote-per-ballot',
      ['a1 promise 2 1:x', 'a1 promise 3 1:y'],
    ],
    ['two votes in one report', 'one-vote-per-ballot', ['a1 promise 2 1:x 1:y']],
    [
      'a vote that an earlier promise omits or forbids',
      'promise-kept',
      ['a1 promise 3', 'a1 promise 4 1:x'],
    ],
    [
      'a recovered vote that an earlier promise forbids',
      'promise-kept',
      ['a1 promise 3', 'a1 crash', 'a1 restart 3 2:x'],
    ],
  ])('checks votes that are known only from reports: %s [%s]', (_, rule, eventTexts) => {
    const result = checkEvents(['promise'], ...eventTexts);
    expect(result.verdict).not.toBe('conforms');
    expect(result.findings.map((finding) => finding.rule)).toContain(rule);
  });

  it('checks the value and quorum of proposals that are known only from votes', () => {
    const chosen = ['a1 promise 1', 'a2 promise 1', 'a1 accepted 1 x', 'a2 accepted 1 x'];
    expect(
      checkEvents(
        ['promise', 'accepted'],
        ...chosen,
        'a1 promise 2 1:x',
        'a3 promise 2',
        'a3 accepted 2 y',
      ).first,
    ).toMatchObject({ rule: 'accept-takes-highest-vote', line: 8 });
    expect(checkEvents(['promise', 'accepted'], ...chosen, 'a3 accepted 2 y').first).toMatchObject({
      rule: 'accept-has-quorum',
      line: 6,
    });
  });

  it('reports a proposal that no unlogged promises could justify', () => {
    expect(
      checkEvents(
        ['accept', 'accepted'],
        'p1 accept 1 x',
        'a1 accepted 1 x',
        'a2 accepted 1 x',
        'p2 accept 2 y',
      ).first,
    ).toMatchObject({ rule: 'accept-takes-highest-vote', line: 5 });
    expect(
      checkEvents(
        ['accept', 'accepted'],
        'p1 accept 1 x',
        'a1 accepted 1 x',
        'a3 accepted 1 x',
        'p2 accept 2 x',
      ).verdict,
    ).toBe('conforms');
  });

  it('checks the ballot and quorum that a learner names for its decision', () => {
    const chosen = eventsOf('synod', ['p1 accept 1 x', 'a1 accepted 1 x', 'a2 accepted 1 x']);
    const checkWithDecision = (decisionFields: object) =>
      check(
        toTrace([
          header(ALL_KINDS),
          ...chosen,
          { at: 'l1', kind: 'decided', value: 'x', ...decisionFields },
        ]),
      );
    expect(checkWithDecision({ ballot: 1, quorum: ['a1', 'a2'] }).verdict).toBe('conforms');
    for (const badFields of [{ ballot: 2 }, { quorum: ['a3'] }, { quorum: ['a1'] }])
      expect(checkWithDecision(badFields).findings.map(({ rule }) => rule)).toContain(
        'decision-has-quorum',
      );
  });

  it('requires a client to propose a value before it is chosen, even if no node decides it', () => {
    const votes = ['a1 accepted 1 y', 'a2 accepted 1 y'];
    const complete = ['propose', 'accepted'];
    expect(checkEvents(complete, 'c1 propose x', ...votes).first).toMatchObject({
      rule: 'validity',
      line: 4,
    });
    expect(checkEvents(complete, ...votes, 'c1 propose y').first).toMatchObject({
      rule: 'validity',
      line: 3,
    });
    expect(checkEvents(complete, 'c1 propose y', ...votes).verdict).toBe('conforms');
    expect(
      checkEvents(['propose'], 'c1 propose x', 'a1 promise 2 1:y', 'a2 promise 2 1:y').first,
    ).toMatchObject({ rule: 'validity', line: 4 });
  });

  it('treats a fabricated vote in a promise as unsafe, because a correct leader may adopt its value', () => {
    const checkWithReport = (
      complete: readonly string[],
      vote: string,
      ...laterEventTexts: string[]
    ) =>
      checkEvents(
        complete,
        'c1 propose x',
        'p1 prepare 1',
        'a1 promise 1',
        'p2 prepare 2',
        'a2 promise 2',
        'a3 promise 2',
        `a1 promise 2 ${vote}`,
        ...laterEventTexts,
      );
    const checkWithProposals = (vote: string, ...laterEventTexts: string[]) =>
      checkWithReport([...ALL_KINDS, 'propose'], vote, ...laterEventTexts);
    expect(checkWithProposals('1:y')).toMatchObject({
      verdict: 'unsafe',
      first: { rule: 'promise-reports-highest-vote', line: 8 },
      consequence: { consequence: { kind: 'disagreement', breaks: 'validity' } },
    });
    expect(
      checkWithProposals('1:y', 'p2 accept 2 y', 'a1 accepted 2 y', 'a2 accepted 2 y'),
    ).toMatchObject({
      verdict: 'unsafe',
      findings: [{ line: 8 }, { rule: 'validity', line: 11 }],
    });
    // If client proposals are not logged, a value that no leader proposed counts as never proposed.
    expect([checkWithProposals('1:x').verdict, checkWithReport(ALL_KINDS, '1:y').verdict]).toEqual([
      'deviates',
      'unsafe',
    ]);
  });

  it('requires some client proposal for a chosen value in per-node traces', () => {
    const checkWithProposal = (proposal: string) =>
      check(
        toTrace([
          header(['propose', 'accepted'], { order: 'per-node' }),
          ...[proposal, 'a1 accepted 1 y', 'a2 accepted 1 y'].map((text): TraceEvent => ({
            ...eventOf('synod', text),
            i: 0,
          })),
        ]),
      );
    expect([
      checkWithProposal('c1 propose x').first?.rule,
      checkWithProposal('c1 propose y').verdict,
    ]).toEqual(['validity', 'conforms']);
  });

  it('is inconclusive if lost lines may hold a missing prerequisite', () => {
    const lostEvent = { at: 'p1', kind: 'lost', count: 1 } as const;
    const checkVotesAfter = (earlierEvents: TraceEvent[]) =>
      check(
        toTrace([
          header(ALL_KINDS),
          ...earlierEvents,
          ...eventsOf('synod', ['a1 accepted 1 x', 'a2 accepted 1 x', 'l1 decided x']),
        ]),
      );
    expect(checkVotesAfter([]).verdict).not.toBe('inconclusive');
    expect(checkVotesAfter([lostEvent]).verdict).toBe('inconclusive');
  });

  it('finds an unsafe violation after an earlier harmless one', () => {
    // Ballot 2 is skipped, because a vote in the preceding ballot would make the quorum unnecessary.
    const before = eventsOf('synod', [
      'p1 prepare 1',
      'a1 promise 1',
      'a2 promise 1',
      'p1 accept 1 x',
      'a1 accepted 1 x',
      'a2 accepted 1 x',
      'p2 prepare 3',
      'a2 promise 3 1:x',
      'a3 promise 3',
    ]);
    const harmlessAccept: TraceEvent = {
      at: 'p2',
      kind: 'accept',
      ballot: 3,
      value: 'x',
      quorum: ['a2'],
    };
    const result = check(
      toTrace([
        header(ALL_KINDS),
        ...before,
        harmlessAccept,
        eventOf('synod', 'p1 prepare 4'),
        eventOf('synod', 'a1 promise 4'),
      ]),
    );
    expect(result).toMatchObject({
      verdict: 'unsafe',
      first: { rule: 'accept-has-quorum' },
      consequence: { finding: { rule: 'promise-reports-highest-vote' } },
    });
  });

  it('searches for counterexamples in ballots below and between those of the trace', () => {
    // The leader of ballot 5 holds two promises that report no votes, and a2 forgets its promise in
    // a restart. A lower ballot can then choose x before ballot 5 chooses y.
    const lostPromiseEvents = [
      'p1 prepare 5',
      'a1 promise 5',
      'a2 promise 5',
      'a2 crash',
      'a2 restart []',
    ];
    expect(checkEvents(ALL_KINDS, ...lostPromiseEvents)).toMatchObject({
      verdict: 'unsafe',
      consequence: { consequence: { kind: 'disagreement' } },
    });
  });

  it('gives distinct names to the ballots and values that a counterexample adds to the trace', () => {
    const result = check(
      toTrace(ruleEntries().find(({ id }) => id === 'rule-quorums-intersect-broken')!.lines),
    );
    const text = describeCheck(result).join('\n');
    const ballotOpenings = [...text.matchAll(/sends prepare\((.*)\)/g)].map(([, ballot]) => ballot);
    expect([ballotOpenings.length, new Set(ballotOpenings).size]).toEqual([2, 2]);
    const chosen = [...text.matchAll(/=> (.*) is chosen/g)].map(([, value]) => value);
    expect(chosen).toHaveLength(2);
    expect(new Set(chosen)).toEqual(new Set(['"a value"', '"another value"']));
  });

  it("does not weaken an acceptor's state after a repeated old vote or a truthful lower promise", () => {
    const ballots = [
      'p1 prepare 1',
      'a1 promise 1',
      'a2 promise 1',
      'p1 accept 1 x',
      'a1 accepted 1 x',
      'p2 prepare 2',
      'a2 promise 2',
      'a3 promise 2',
      'p2 accept 2 y',
      'a2 accepted 2 y',
      'a1 accepted 2 y',
    ];
    // Ballot 3 is skipped, because a vote in the preceding ballot would make the quorum unnecessary.
    const acceptWithoutQuorum: TraceEvent = {
      at: 'p1',
      kind: 'accept',
      ballot: 4,
      value: 'y',
      quorum: ['a2'],
    };
    const lastBallotEvents = ['p1 prepare 4', 'a2 promise 4 2:y', 'a3 promise 4'];
    expect(
      check(
        toTrace([
          header(ALL_KINDS),
          ...eventsOf('synod', [...ballots, 'a1 accepted 1 x', ...lastBallotEvents]),
          acceptWithoutQuorum,
        ]),
      ).verdict,
    ).toBe('deviates');
    const lowerPromiseEvents = [
      'p1 prepare 1',
      'p2 prepare 2',
      'p1 prepare 3',
      'a1 promise 3',
      'a3 promise 3',
      'a1 promise 2',
      'a2 promise 2',
    ];
    expect(
      check(
        toTrace([
          header(ALL_KINDS),
          ...eventsOf('synod', lowerPromiseEvents),
          { at: 'p1', kind: 'accept', ballot: 3, value: 'y', quorum: ['a1'] },
        ]),
      ).verdict,
    ).toBe('deviates');
  });

  it('never passes a trace with lost lines', () => {
    const result = check(
      toTrace([
        header(ALL_KINDS),
        { at: 'a1', kind: 'lost', count: 3 },
        eventOf('synod', 'p1 prepare 1'),
      ]),
    );
    expect(result).toMatchObject({ verdict: 'inconclusive', lost: 3 });
  });

  it('lets only the lowest ballot skip phase 1', () => {
    expect(
      checkEvents(ALL_KINDS, 'p1 accept 1 x', 'a1 accepted 1 x', 'a2 accepted 1 x').verdict,
    ).toBe('conforms');
    expect(checkEvents(ALL_KINDS, 'p1 accept 1 x', 'p2 accept 2 y').first).toMatchObject({
      rule: 'accept-has-quorum',
      line: 3,
    });
  });
});

describe('legitimate implementation variants', () => {
  it.each([
    [
      'promises again',
      [
        'p1 prepare 1',
        'a1 promise 1',
        'a1 promise 1',
        'p1 accept 1 x',
        'a1 accepted 1 x',
        'a1 promise 1 1:x',
      ],
    ],
    [
      'acknowledges an old vote below a later promise',
      ['p1 accept 1 x', 'a1 accepted 1 x', 'p2 prepare 2', 'a1 promise 2 1:x', 'a1 accepted 1 x'],
    ],
    [
      'votes without having promised',
      ['p1 prepare 1', 'a1 promise 1', 'a2 promise 1', 'p1 accept 1 x', 'a3 accepted 1 x'],
    ],
    [
      'reports a vote above the ballot promised',
      [
        'p1 prepare 1',
        'p2 prepare 2',
        'a1 promise 2',
        'a2 promise 2',
        'p2 accept 2 y',
        'a3 accepted 2 y',
        'a3 promise 1 2:y',
      ],
    ],
    [
      'sends an unnecessary nack',
      [
        'p1 prepare 1',
        'a1 nack 1 prepare',
        'a2 promise 1',
        'a3 promise 1',
        'p1 accept 1 x',
        'a2 accepted 1 x',
      ],
    ],
    [
      'repeats an old vote after a higher one',
      [
        'p1 accept 1 x',
        'a1 accepted 1 x',
        'p2 prepare 2',
        'a1 promise 2 1:x',
        'a2 promise 2',
        'p2 accept 2 x',
        'a1 accepted 2 x',
        'a1 accepted 1 x',
        'p1 prepare 3',
        'a1 promise 3 2:x',
      ],
    ],
  ])('accepts an acceptor that %s', (_, eventList) => {
    expect(checkEvents(ALL_KINDS, ...eventList).verdict).toBe('conforms');
  });
});

describe('violation reports', () => {
  it('shows the line, rule, failed condition, expected and actual behaviour, related lines and safety impact', () => {
    const entry = ruleEntries().find(({ id }) => id === 'rule-promise-kept-broken')!;
    const text = describeCheck(check(toTrace(entry.lines)), { verbose: true }).join('\n');
    expect(text).toContain('test.ndjson:9 [promise-kept] at a2');
    expect(text).toContain('1 >= 2');
    expect(text).toContain('Expected: no new vote below ballot 2');
    expect(text).toContain('Actual:   a vote for "x" in ballot 1');
    expect(text).toMatch(/line 7 +a2 promised/);
    expect(text).toContain('is chosen in ballot 2');
  });
});

describe('several violations in one trace', () => {
  // After these events, a1 and a2 can each vote below their promised ballot, which gives two
  // independent violations.
  const ballotOpenings = [
    'p1 prepare 1',
    'p2 prepare 2',
    'a1 promise 1',
    'a2 promise 1',
    'p1 accept 1 x',
    'a1 promise 2',
    'a2 promise 2',
    'a3 promise 2',
  ];
  const eventTexts = [...ballotOpenings, 'a1 accepted 1 x', 'a2 accepted 1 x'];

  it('reports each independent violation with its own causes', () => {
    const { findings } = checkEvents(ALL_KINDS, ...eventTexts);
    expect(
      findings
        .filter(({ rule }) => rule === 'promise-kept')
        .map(({ line, because }) => [line, because]),
    ).toEqual([
      [10, [7]],
      [11, [8]],
    ]);
  });

  it('reports at most `maxErrors` violations, including the first', () => {
    const reportedLines = (maxErrors: number): number[] =>
      check(
        toTrace([header(ALL_KINDS), ...eventsOf('synod', [...eventTexts, 'a3 accepted 1 x'])]),
        {
          maxErrors,
        },
      )
        .findings.filter(({ rule }) => rule === 'promise-kept')
        .map(({ line }) => line);
    expect(reportedLines(3)).toEqual([10, 11, 12]);
    expect(reportedLines(1)).toContain(10);
    expect(reportedLines(1)).not.toContain(12);
  });

  it('omits violations that follow from an earlier one', () => {
    // The last promise misreports a1's vote. Only that violation is reported, not its consequences.
    const { findings } = checkEvents(
      ALL_KINDS,
      'p1 prepare 1',
      'a1 promise 1',
      'a2 promise 1',
      'p1 accept 1 x',
      'a1 accepted 1 x',
      'a1 promise 2 1:y',
    );
    expect(
      findings
        .filter(({ severity }) => severity === 'safety')
        .map(({ line, rule }) => [line, rule]),
    ).toEqual([[7, 'promise-reports-highest-vote']]);
  });
});

describe('messages sent before their state is durable [released-after-durable]', () => {
  const lines = (durable: 'before-send' | 'none', ...eventTexts: readonly string[]): Trace =>
    toTrace([{ ...ruleEntries()[0]!.lines[0], durable }, ...eventsOf('synod', eventTexts)]);
  const promiseThenCrash = ['p1 prepare 2', 'a1 promise 2', 'a1 crash'];
  const restartWithoutState: TraceEvent = { at: 'a1', kind: 'restart' };
  const withRestartEvents = (trace: Trace, ...eventTexts: readonly string[]): Trace => ({
    ...trace,
    events: [...trace.events, restartWithoutState, ...eventsOf('synod', eventTexts)].map(
      (entry, at) => ('event' in entry ? entry : { event: entry, line: at + 2 }),
    ),
  });

  it('reports restart-remembers if the acceptor restarts without its promise', () => {
    expect(check(lines('before-send', ...promiseThenCrash, 'a1 restart 2')).findings).toEqual([]);
    expect(check(lines('before-send', ...promiseThenCrash, 'a1 restart []')).first).toMatchObject({
      rule: 'restart-remembers',
      line: 5,
    });
  });

  it('detects the loss from later events if the restart does not log the recovered state', () => {
    const laterEvents = [
      'p2 prepare 1',
      'a3 promise 1',
      'a2 promise 1',
      'p2 accept 1 x',
      'a1 accepted 1 x',
    ];
    expect(check(withRestartEvents(lines('before-send', ...promiseThenCrash))).findings).toEqual(
      [],
    );
    expect(
      check(withRestartEvents(lines('before-send', ...promiseThenCrash), ...laterEvents)).first,
    ).toMatchObject({
      rule: 'promise-kept',
      line: 10,
    });
  });

  it('reports any restart of an acceptor that has sent a message if nothing is durable', () => {
    expect(check(withRestartEvents(lines('none', ...promiseThenCrash))).first).toMatchObject({
      rule: 'restart-remembers',
      line: 5,
    });
    expect(check(withRestartEvents(lines('none', 'a1 crash'))).findings).toEqual([]);
  });

  it('lists restart-remembers as untested if no node restarts', () => {
    expect(check(lines('before-send', ...promiseThenCrash)).notTested).toContain(
      'restart-remembers',
    );
  });
});
