/** The exceptions for colocated nodes blame no correct node, whatever the trace logs or omits. */

import { describe, expect, it } from 'vitest';
import { range } from '../../../model/util/lists.js';
import { buildHeader, buildTrace } from '../../testing/traces.js';
import { nodesWith } from '../../trace-generator/headers.js';
import type { PromiseEvent, TraceHeader } from '../../trace/wire/wire.js';
import { OMISSIONS, outcomesOf } from '../testing/outcomes.js';
import { checkEvent } from './check-event.js';
import { compileTrace } from './compile.js';
import { type CheckerContext, createCheckerContext } from './context.js';
import {
  doubtfulChosenReports,
  maySubstituteHide,
  neededSubstitute,
  olderSubstitutes,
  prerequisitesOfSubstitute,
} from './substitute-reports.js';

const RULE = 'promise-reports-highest-vote';
const PROPOSED_X = ['n1 prepare 1', 'n1 promise 1', 'n2 promise 1', 'n1 accept 1 x'];
const VOTED_X = [...PROPOSED_X, 'n1 accepted 1 x'];
const CHOSEN_X = [...VOTED_X, 'n2 accepted 1 x'];
const ADOPTS_X = [
  'n3 promise 6',
  'n3 accept 6 x',
  'n2 accepted 6 x',
  'n3 accepted 6 x',
  'n3 decided x',
];

describe(`a report of a proposal without a vote [${RULE}]`, () => {
  const HEARD_X = [
    ...VOTED_X,
    'n2 prepare 2',
    'n2 promise 2',
    'n1 promise 2 1:x',
    'n3 prepare 6',
    'n2 promise 6 1:x',
  ];
  const OWN_X = [...PROPOSED_X, 'n3 prepare 6', 'n1 promise 6 1:x'];

  it.each(
    Object.entries({
      'read it in a promise': HEARD_X,
      'made it': OWN_X,
      'made it after a restart': ['n1 crash', 'n1 restart', ...OWN_X],
      'had to refuse it': [
        ...VOTED_X,
        'n3 prepare 3',
        'n2 promise 3',
        'n3 prepare 6',
        'n2 promise 6 1:x',
      ],
      'decided its value': [
        ...VOTED_X,
        'n3 accepted 1 x',
        'n2 decided x',
        'n3 prepare 6',
        'n2 promise 6 1:x',
        'n1 promise 6 1:x',
      ],
    }),
  )('conforms if the node %s', { tags: 'long' }, async (_, run) => {
    const ending = run.includes('n3 accepted 1 x') ? ADOPTS_X.slice(1) : ADOPTS_X;
    // After a higher promise, only logged votes tell this report from a broken promise.
    const followsHigherPromise = run.includes('n2 promise 2') || run.includes('n2 promise 3');
    for (const omitted of OMISSIONS) {
      const isAmbiguous = followsHigherPromise && omitted.includes('accepted');
      expect(await outcomesOf([...run, ...ending], [omitted]), omitted.join()).toEqual([
        isAmbiguous ? 'inconclusive' : 'conforms',
      ]);
    }
  });

  it.each([
    ['1:x', 'conforms'],
    ['1:y', RULE],
  ])(
    'may stand below a later vote in the list only if it was proposed (%s)',
    async (entry, outcome) => {
      const run = [
        ...[...VOTED_X, 'n2 prepare 2', 'n2 promise 2', 'n1 promise 2 1:x', 'n2 accept 2 x'],
        ...['n2 accepted 2 x', 'n3 prepare 6', `n2 promise 6 ${entry} 2:x`, ...ADOPTS_X],
      ];
      expect(await outcomesOf(run)).toEqual([outcome]);
    },
  );

  it('does not hide an unlogged vote that broke a promise', { tags: 'long' }, async () => {
    const run = [
      ...[...VOTED_X, 'n3 prepare 3', 'n2 promise 3', 'n3 promise 3', 'n2 accepted 1 x'],
      ...['n3 prepare 6', 'n2 promise 6 1:x', ...ADOPTS_X],
    ];
    expect(await outcomesOf(run)).toEqual(['promise-kept']);
    expect(await outcomesOf(run, [['accepted']])).toEqual(['inconclusive']);
  });

  it('conforms if the node read it in a promise many elections ago', async () => {
    const run = [
      ...VOTED_X,
      'n3 prepare 2',
      'n1 promise 2 1:x',
      ...range(3, 20).flatMap((ballot) => [`n2 prepare ${ballot}`, `n1 promise ${ballot} 1:x`]),
      'n3 promise 20 1:x',
    ];
    expect(await outcomesOf(run)).toEqual(['conforms']);
  });

  it('is a violation if the node had no way to know the proposal', async () => {
    expect(await outcomesOf([...VOTED_X, 'n3 prepare 6', 'n2 promise 6 1:x', ...ADOPTS_X])).toEqual(
      [RULE],
    );
  });

  it('is a violation if the ballot proposed another value', { tags: 'long' }, async () => {
    const run = [...HEARD_X.slice(0, -1), 'n2 promise 6 1:y', 'n1 promise 6 1:x', ...ADOPTS_X];
    expect(await outcomesOf(run)).toEqual([RULE]);
  });

  it('does not count as a vote', { tags: 'long' }, async () => {
    const run = [...HEARD_X, 'n1 promise 6 1:x', 'n3 promise 6', 'n3 decided x'];
    expect(await outcomesOf(run, [[], ['accepted']])).toEqual(['decision-has-quorum']);
  });
});

describe(`a report of an earlier vote for the same value [${RULE}]`, () => {
  const votesAgain = (report: string): string[] => [
    'n2 prepare 2',
    'n1 promise 2 1:x',
    `n2 promise 2${report}`,
    'n2 accept 2 x',
    'n1 accepted 2 x',
    'n2 accepted 2 x',
    'n2 decided x ballot=2',
  ];
  const REPORTS_FIRST_VOTE = ['n3 prepare 6', 'n1 promise 6 1:x', ...ADOPTS_X];

  it('conforms if that vote chose the value', { tags: 'long' }, async () => {
    const run = [...CHOSEN_X, 'n1 decided x', ...votesAgain(' 1:x'), ...REPORTS_FIRST_VOTE];
    expect(await outcomesOf(run, OMISSIONS)).toEqual(['conforms']);
  });

  it('conforms if the later vote is counted after the report', { tags: 'long' }, async () => {
    const again = votesAgain(' 1:x').slice(0, -1);
    const run = [
      ...CHOSEN_X,
      'n1 decided x',
      ...again,
      ...REPORTS_FIRST_VOTE,
      'n2 decided x ballot=2',
    ];
    expect(await outcomesOf(run, OMISSIONS)).toEqual(['conforms']);
  });

  it('is a violation if only the later vote chose the value', { tags: 'long' }, async () => {
    const run = [...VOTED_X, ...votesAgain(''), 'n1 decided x', ...REPORTS_FIRST_VOTE];
    expect(await outcomesOf(run)).toEqual([RULE]);
    expect(await outcomesOf(run, [['accepted']])).not.toContain('conforms');
  });
});

describe('the conditions for a substitute', () => {
  type Fields = Partial<TraceHeader>;
  const KINDS = ['prepare', 'promise', 'accept', 'accepted', 'decided'];
  const without = (kind: string): Fields => ({ complete: KINDS.filter((other) => other !== kind) });
  const NO_LEADERS = { nodes: nodesWith(['acceptor', 'learner'], ['n1', 'n2', 'n3']) };
  const NO_LEARNERS = { nodes: nodesWith(['acceptor', 'leader'], ['n1', 'n2', 'n3']) };
  const [PROPOSED, VOTED, CHOSEN] = [PROPOSED_X, VOTED_X, CHOSEN_X].map((run) => run.join(';'));

  /** Stops before the last event. Ballots count up from 1, so that each is its own rank. */
  function beforeLast(script: string, fields: Fields): [CheckerContext, PromiseEvent] {
    const trace = buildTrace(buildHeader({ complete: KINDS, ...fields }), script);
    const checker = createCheckerContext(compileTrace(trace));
    for (const { event, line } of trace.events.slice(0, -1)) checkEvent(checker, event, line);
    return [checker, trace.events.at(-1)!.event as PromiseEvent];
  }

  it.each<[string, boolean, string, Fields]>([
    ['a logged vote', false, `${VOTED}; n1 promise 2 1:x`, {}],
    ['a vote below a later one', true, `${VOTED}; n1 accepted 2 x; n1 promise 3 1:x`, {}],
    [
      'a stored decision',
      false,
      `${CHOSEN}; n3 promise 2; n3 decided x; n3 accepted 1 x; n3 promise 3 1:x`,
      {},
    ],
    ['a vote that is not logged', true, `${PROPOSED}; n2 promise 2 1:x`, {}],
    ['a vote that may be unlogged', false, `${PROPOSED}; n2 promise 2 1:x`, without('accepted')],
    [
      'a vote that a promise denies',
      true,
      `${PROPOSED}; n2 promise 2; n2 promise 3 1:x`,
      without('accepted'),
    ],
    ['a node that cannot lead', false, 'n2 promise 2 1:x', NO_LEADERS],
    [
      'a node of Fast Paxos',
      false,
      'n2 promise 2 1:x',
      { profile: 'fast', fastQuorums: { kind: 'flexible', phase1: 2, phase2: 3 } },
    ],
  ])('the report of %s is read as a substitute: %s', (_, isNeeded, script, fields) => {
    expect(neededSubstitute(...beforeLast(script, fields)) !== undefined).toBe(isNeeded);
  });

  const LEADS_2 = 'n2 prepare 2; n2,n3 promise 2; n2 accept 2 y';
  it.each<[string, string, boolean[]]>([
    ['is a proposal', `${PROPOSED}; ${LEADS_2}; n2 promise 3 1:x 2:y`, [true]],
    ['has yet to be proposed', `${LEADS_2}; n2 promise 3 1:x 2:y`, [false]],
    ['is no substitute if it is a vote', `${CHOSEN}; ${LEADS_2}; n2 promise 3 1:x 2:y`, []],
    ['is no substitute if the node cannot know it', `${PROPOSED}; n3 promise 3 1:x 2:y`, []],
  ])('an entry below the highest %s', (_, script, areProposed) => {
    const entries = olderSubstitutes(...beforeLast(script, {}));
    expect(entries.map(({ isProposed }) => isProposed)).toEqual(areProposed);
  });

  const ELECTED = 'n1 prepare 1; n1,n2 promise 1';
  const X_IN_1 = { ballot: 1, value: 0 };
  it.each<[string, string, Fields, object]>([
    [
      'an unlogged proposal',
      `${ELECTED}; n3 promise 2 1:x`,
      without('accept'),
      { proposals: [X_IN_1] },
    ],
    ['no proposal if all are logged', `${ELECTED}; n3 promise 2 1:x`, {}, { proposals: [] }],
    [
      'no second value in a ballot',
      `${PROPOSED}; n3 promise 2 1:y`,
      without('accept'),
      { proposals: [X_IN_1] },
    ],
    [
      'no proposal against the reported votes',
      `${CHOSEN}; n1,n2 promise 2 1:x; n3 promise 3 2:y`,
      without('accept'),
      { proposals: [X_IN_1] },
    ],
    [
      'any ballot of its own if prepares are unlogged',
      `${PROPOSED}; n3 promise 2 1:x`,
      without('prepare'),
      { ledBallot: Infinity },
    ],
    [
      'an unlogged decision of a chosen value',
      `${CHOSEN}; n3 promise 2 1:x`,
      without('decided'),
      { hasDecided: true },
    ],
    ['no decision if all are logged', `${CHOSEN}; n3 promise 2 1:x`, {}, { hasDecided: false }],
    [
      'no decision of an unchosen value',
      `${VOTED}; n3 promise 2 1:x`,
      without('decided'),
      { hasDecided: false },
    ],
    [
      'unlogged votes for its decision',
      `${PROPOSED}; n3 decided x; n3 promise 2; n3 promise 3 1:x`,
      without('accepted'),
      { chosenIn: 1, hasDecided: true },
    ],
    [
      'no unlogged votes without a decision',
      `${PROPOSED}; n3 promise 2; n3 promise 3 1:x`,
      without('accepted'),
      { chosenIn: Infinity },
    ],
    [
      'no votes if all are logged',
      `${PROPOSED}; n3 decided x; n3 promise 2 1:x`,
      {},
      { chosenIn: Infinity },
    ],
  ])('a node is credited with %s', (_, script, fields, facts) => {
    expect(neededSubstitute(...beforeLast(script, fields))).toMatchObject(facts);
  });

  it.each<[string, boolean, string, Fields]>([
    ['has not decided', true, `${CHOSEN}; n2 promise 2 2:x`, {}],
    ['has decided', false, `${CHOSEN}; n2 decided x; n2 promise 2 2:x`, {}],
    ['is no learner', false, `${CHOSEN}; n2 promise 2 2:x`, NO_LEARNERS],
    ['reports an unchosen value', false, `${VOTED}; n1 promise 2 2:x`, {}],
  ])(
    'a voter that names the promised ballot and %s is doubted: %s',
    (_, isDoubted, script, fields) => {
      expect(doubtfulChosenReports(...beforeLast(script, fields)).length > 0).toBe(isDoubted);
    },
  );

  it.each<[string, boolean, string, Fields]>([
    ['keeps reporting its decision', true, 'n1 decided x; n1 promise 3 1:x', {}],
    ['has not decided', false, 'n1 promise 3 1:x', {}],
    ['cannot lead', false, 'n1 decided x; n1 promise 3 1:x', NO_LEADERS],
    ['reports that very ballot', false, 'n1 decided x; n1 accept 2 x; n1 promise 3 2:x', {}],
    ['promises only that ballot', false, 'n1 decided x; n1 promise 2 1:x', {}],
    ['reports no vote', false, 'n3 decided x; n3 promise 3', {}],
  ])('a node that %s may hide a vote in ballot 2: %s', (_, mayHide, steps, fields) => {
    const script = `${CHOSEN}; ${steps}; n2 decided x ballot=2`;
    const [checker] = beforeLast(script, { ...without('accepted'), ...fields });
    expect(maySubstituteHide(checker, { ballot: 2, value: 0 })).toBe(mayHide);
  });

  const VOTES_TWICE = `${PROPOSED}; n3 accepted 1 x; n2 accept 2 x; n3 accepted 2 x; n3 promise 3 1:x`;
  it.each<[string, string[], string, Fields]>([
    ['a refused proposal', ['accept'], 'n2 promise 2; n2 promise 3 1:x', {}],
    ['a proposal that it cannot know', ['decided'], `${PROPOSED}; n3 promise 2 1:x`, {}],
    [
      'an old vote in its own ballot',
      ['accepted'],
      `${VOTED}; n1 accepted 2 x; n1 promise 3 1:x`,
      {},
    ],
    [
      'an old vote above its own ballot',
      ['accepted'],
      `${PROPOSED}; n2 accept 2 x; n1 accepted 2 x; n1 accepted 3 x; n1 promise 4 2:x`,
      {},
    ],
    ['an old vote, and never led or decided,', [], VOTES_TWICE, {}],
    ['an old vote, and may have decided,', ['accepted'], VOTES_TWICE, without('decided')],
  ])('a node that reports %s lacks %j', (_, kinds, script, fields) => {
    const [checker, event] = beforeLast(script, fields);
    const missing = prerequisitesOfSubstitute(checker, event.at, neededSubstitute(checker, event));
    expect(missing.map(({ kind }) => kind)).toEqual(kinds);
  });
});
