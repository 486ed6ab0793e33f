/** An `accepted` that cannot be a vote is a stored entry if the trace shows its source. */

import { describe, expect, it } from 'vitest';
import { sampleOf } from '../../testing/sample.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { createChecker } from '../checker.js';
import type { Trust } from '../evidence/types.js';
import { OMISSIONS, outcomesOf } from '../testing/outcomes.js';
import type { CheckResult } from '../types/result.js';

const VOTED_X = [
  'n2 prepare 1',
  'n2 promise 1',
  'n3 promise 1',
  'n2 accept 1 x',
  'n2 accepted 1 x',
];
const CHOSEN_X = [...VOTED_X, 'n3 accepted 1 x'];
const DECIDED_X = [...CHOSEN_X, 'n2 decided x'];
const CAMPAIGN = ['n1 prepare 3', 'n1 promise 3'];
const ADOPTS_X = [...CAMPAIGN, 'n2 promise 3 1:x', 'n1 accept 3 x', 'n1 accepted 3 x'];
const COPY = ['n1 accepted 1 x', 'n1 decided x'];
const REPORT = ['n3 prepare 5', 'n1 promise 5 1:x'];

const DECIDED_Y = [
  ...[...VOTED_X, 'n3 prepare 2', 'n3 promise 2', 'n1 promise 2'],
  ...['n3 accept 2 y', 'n3 accepted 2 y', 'n1 accepted 2 y', 'n3 decided y'],
];

/** Returns the outcomes in total order, and then those of per-node traces. */
async function byOrder(run: string[], omitted: string[] = [], trust: Trust = 'harness') {
  const outcomes = await outcomesOf(
    run,
    [omitted],
    ({ trace, first, verdict }) => `${trace.header.linearized ?? false} ${first?.rule ?? verdict}`,
    {},
    trust,
  );
  return outcomes.map((outcome) => outcome.split(' ')[1]);
}

describe('a stored decision [promise-kept]', () => {
  describe.each(
    Object.entries({
      'below a promise': [...DECIDED_X, ...CAMPAIGN, ...COPY],
      'that a later promise leaves out': [
        ...DECIDED_X,
        ...CAMPAIGN,
        ...COPY,
        'n3 prepare 5',
        'n1 promise 5',
      ],
      'in place of a higher vote': [...DECIDED_X, ...ADOPTS_X, ...COPY, ...REPORT],
      'under ballot 0': [
        ...DECIDED_X,
        ...CAMPAIGN,
        'n1 accepted 0 x',
        'n1 decided x',
        'n3 prepare 5',
        'n1 promise 5 0:x',
      ],
      "under the node's own ballot": [...DECIDED_X, ...CAMPAIGN, 'n1 accepted 3 x', 'n1 decided x'],
      'under a ballot that it has promised': [
        ...[...DECIDED_X, 'n3 prepare 3', 'n1 promise 3', 'n1 accepted 3 x', 'n1 decided x'],
        ...['n1 crash', 'n1 restart 3:x', 'n2 prepare 5', 'n1 promise 5 3:x'],
        ...['n2 promise 5 1:x', 'n2 accept 5 x'],
      ],
      'under the ballot of its vote for another value': [
        ...[...DECIDED_Y, 'n2 accepted 1 y', 'n2 decided y'],
        ...['n3 prepare 5', 'n2 promise 5 1:y'],
      ],
      'after a restart': [...DECIDED_X, ...CAMPAIGN, 'n1 crash', 'n1 restart', ...COPY],
      'from a later ballot than the one that chose it': [
        ...[...DECIDED_X, 'n3 prepare 2', 'n3 promise 2 1:x', 'n2 promise 2 1:x', 'n3 accept 2 x'],
        ...[...CAMPAIGN, 'n1 accepted 2 x', 'n1 decided x'],
      ],
    }),
  )('%s', (_, run) => {
    const omissions = OMISSIONS.filter((kinds) => !kinds.includes('accepted'));

    it.each(
      sampleOf(
        2,
        omissions.map((kinds) => [kinds]),
      ),
    )('conforms with %j unlogged', async (omitted) =>
      expect(await outcomesOf(run, [omitted])).toEqual(['conforms']),
    );
  });

  it.each([[[]], [CAMPAIGN], [['n1 crash']]])(
    'needs no event if a restart recovers it, after %j',
    async (past) => {
      const run = [...past, ...VOTED_X, 'n1 crash', 'n1 restart', ...REPORT];
      expect(await outcomesOf(run)).toEqual(['conforms']);
    },
  );

  it('is not assumed of a node that also lowers its promise', async () => {
    const run = [...DECIDED_X, ...CAMPAIGN, 'n1 promise 1', ...COPY];
    const rules = await outcomesOf(run, [[]], ({ findings }) => findings.at(-1)!.rule);
    expect(rules).toEqual(['promise-kept']);
  });

  it('is not assumed if the vote is only below another vote', async () => {
    const election = ['n3 prepare 2', 'n3 promise 2 1:x', 'n2 promise 2 1:x', 'n3 accept 2 x'];
    const votes = [...election, 'n1 accepted 2 x', 'n1 accepted 1 x'];
    expect(await outcomesOf([...CHOSEN_X, ...votes])).toEqual(['vote-monotone']);
    expect(await outcomesOf([...DECIDED_X, ...votes, 'n1 decided x'])).toEqual(['vote-monotone']);
  });

  it('is not blamed if the votes that chose it were lost', async () => {
    const run = [...VOTED_X, 'n3 lost', 'n2 decided x', ...CAMPAIGN, ...COPY];
    expect(await outcomesOf(run)).not.toContain('promise-kept');
  });

  it('is not blamed if those votes were lost, and only its own decision follows', async () => {
    const run = [...VOTED_X, 'n3 lost', ...CAMPAIGN, ...COPY];
    expect(await outcomesOf(run)).not.toContain('promise-kept');
  });

  describe('whose proposal and quorum precede the trace', () => {
    const outcomesAfter = (...steps: string[]): Promise<string[]> => {
      const later = ['n2 accept 1 y', 'n2 accepted 1 y', 'n3 accepted 1 y', 'n2 decided y'];
      const run = [...CAMPAIGN, ...steps, ...later.map((step) => `${step} slot=2`)];
      return outcomesOf(run, [[]], undefined, { version: '1.8', since: 2 }, 'log');
    };

    it.each([[COPY], [[...COPY].reverse()], [['n2 decided x', ...COPY]]])(
      'conforms as %j',
      async (steps) => expect(await outcomesAfter(...steps)).toEqual(['conforms']),
    );

    it('needs a decision', async () =>
      expect(await outcomesAfter('n1 accepted 1 x', 'n1 prepare 4')).toEqual(['promise-kept']));
  });

  it('may be reported or left out, since it is no vote', async () => {
    const run = [...DECIDED_X, ...CAMPAIGN, ...COPY];
    expect(await outcomesOf([...run, ...REPORT], [[], ['accept']])).toEqual(['conforms']);
    expect(await outcomesOf([...run, 'n3 prepare 5', 'n1 promise 5'])).toEqual(['conforms']);
  });

  it.each([
    ['promise-reports-highest-vote', ['n2 prepare 5', 'n1 promise 5 0:y']],
    ['restart-remembers', ['n1 restart 0:y']],
  ])('never hides a higher vote [%s]', async (rule, steps) =>
    expect(await outcomesOf([...DECIDED_Y, 'n1 accepted 0 y', 'n1 decided y', ...steps])).toEqual([
      rule,
    ]),
  );

  it('does not make its ballot the lowest, which needs no phase 1', async () => {
    const run = [...DECIDED_X.slice(3), 'n1 accepted 0 x', 'n1 decided x'];
    expect(await outcomesOf(run, [[], ['prepare'], ['promise']])).toEqual(['conforms']);
    expect((await byOrder(run, ['accept']))[0]).toBe('conforms');
    expect(await outcomesOf([...run, 'n1 prepare 0'])).not.toContain('conforms');
  });

  it('must have the decided value', async () =>
    expect(
      await outcomesOf([...DECIDED_X, ...CAMPAIGN, 'n1 accepted 0 y', 'n1 decided x']),
    ).toEqual(['promise-kept']));

  it('is not assumed of a mere acceptor', async () => {
    const nodes: TraceHeader['nodes'] = [
      { id: 'n1', roles: ['acceptor'] },
      { id: 'n2', roles: ['acceptor', 'leader', 'learner'] },
      { id: 'n3', roles: ['acceptor', 'leader'] },
    ];
    const run = [...DECIDED_X, 'n3 prepare 3', 'n1 promise 3', 'n1 accepted 1 x'];
    expect(await outcomesOf(run, [[]], undefined, { nodes })).toEqual(['promise-kept']);
  });

  it.each(
    Object.entries({
      'it completes the quorum itself': [...VOTED_X, ...CAMPAIGN, ...COPY, 'n2 decided x'],
      'its quorum needs another copy': [
        ...VOTED_X,
        ...CAMPAIGN,
        'n3 promise 3',
        'n3 accepted 1 x',
        ...COPY,
      ],
    }),
  )('is a violation if %s', async (_, run) =>
    expect(await outcomesOf(run)).toEqual(['promise-kept']),
  );
});

describe('a vote for a chosen value below a promise [promise-kept]', () => {
  const VOTE = 'n1 accepted 1 x';
  const DECISION = 'n1 decided x';
  const PAST = [...DECIDED_X, ...CAMPAIGN];
  const inSlot2 = (steps: string[]): string[] => steps.map((step) => `${step} slot=2`);
  const CHOSEN_Y = inSlot2(['n2 accept 1 y', 'n2 accepted 1 y', 'n3 accepted 1 y']);
  const [VOTE_2, DECISION_2, SOURCE_2] = inSlot2([
    'n1 accepted 1 y',
    'n1 decided y',
    'n2 decided y',
  ]) as [string, string, string];
  const TWO_SLOTS = [...DECIDED_X, ...CHOSEN_Y, SOURCE_2, ...CAMPAIGN];

  it.each(
    Object.entries({
      'has decided it': [...PAST, DECISION, VOTE],
      'applies it next': [...PAST, VOTE, 'n1 applied 1 x'],
      'has installed a snapshot of it': [
        ...PAST,
        'n1 snapshot upto=1 installed=true',
        VOTE,
        'n1 prepare 4',
      ],
      'installs one next': [...PAST, VOTE, 'n1 snapshot upto=1 installed=true', 'n1 prepare 4'],
      'decides it next, while others go on': [...PAST, VOTE, 'n3 decided x', DECISION],
      'stores two entries before it decides them': [
        ...TWO_SLOTS,
        VOTE,
        VOTE_2,
        DECISION,
        DECISION_2,
      ],
      'crashes before it can report the decision': [...PAST, VOTE, 'n1 crash'],
      'is killed instead, and logs only its restart': [...PAST, VOTE, 'n1 restart'],
    }),
  )('is a copy if the node %s', async (_, run) =>
    expect(await outcomesOf(run)).toEqual(['conforms']),
  );

  it.each(
    Object.entries({
      'nobody knows of the choice': [...CHOSEN_X, ...CAMPAIGN, VOTE],
      'nobody knows of the choice, and the node crashes': [
        ...CHOSEN_X,
        ...CAMPAIGN,
        VOTE,
        'n1 crash',
      ],
    }),
  )('is a violation if %s', async (_, run) =>
    expect(await outcomesOf(run)).toEqual(['promise-kept']),
  );

  it.each(
    Object.entries({
      'only another node knows': [...PAST, VOTE],
      'its snapshot ends before the slot': [
        ...TWO_SLOTS,
        'n1 snapshot upto=1 installed=true',
        VOTE_2,
      ],
      'the node campaigns before it decides': [...PAST, VOTE, 'n1 prepare 4', DECISION],
      'it acts in another slot before it decides': [...PAST, VOTE, 'n1 prepare 4 from=2', DECISION],
      'it decides another slot, and votes again first': [
        ...TWO_SLOTS,
        ...[VOTE, DECISION_2, VOTE_2, DECISION],
      ],
    }),
  )('is a violation only in per-node traces if %s', async (_, run) =>
    expect(await byOrder(run)).toEqual(['conforms', 'promise-kept']),
  );

  it.each(
    Object.entries({
      'the node hears of the choice only later': [
        ...CHOSEN_X,
        ...CAMPAIGN,
        VOTE,
        'n2 decided x',
        DECISION,
      ],
      'the node is the first to decide it': [...CHOSEN_X, ...CAMPAIGN, VOTE, DECISION],
      'a higher ballot chose it, and nobody knows yet': [
        ...VOTED_X,
        ...ADOPTS_X,
        'n2 accepted 3 x',
        ...COPY,
      ],
    }),
  )('is a violation only in total order if %s', async (_, run) =>
    expect(await byOrder(run)).toEqual(['promise-kept', 'conforms']),
  );

  it('does not pass if decisions or promises are not logged', async () => {
    for (const trust of ['log', 'harness'] as const)
      expect(await outcomesOf([...PAST, VOTE], [['decided']], undefined, {}, trust)).toEqual([
        'inconclusive',
      ]);
    const afterHigherVote = [...CHOSEN_X, ...ADOPTS_X, VOTE];
    expect(await outcomesOf(afterHigherVote, [['promise']])).not.toContain('conforms');
  });

  it('is unresolved if the trace may be cut just before the decision', async () =>
    expect(await byOrder([...PAST, VOTE], [], 'log')).toEqual(['conforms', 'inconclusive']));

  it('is a violation in a trace that may be cut if nobody knows, or the node goes on', async () => {
    const rival = ['n3 prepare 3', 'n1 promise 3', VOTE];
    expect(await byOrder([...CHOSEN_X, ...rival], [], 'log')).toEqual([
      'promise-kept',
      'promise-kept',
    ]);
    expect(await byOrder([...DECIDED_X, ...rival, 'n1 prepare 4'], [], 'log')).toEqual([
      'conforms',
      'promise-kept',
    ]);
  });

  it('is not blamed if the decision was lost', async () =>
    expect(await outcomesOf([...PAST, 'n1 lost', VOTE, 'n1 prepare 4'])).toEqual(['inconclusive']));

  it.each(['synod', 'multi'] as const)('is reported by a live %s checker at once', (profile) => {
    const nodes = ['n1', 'n2', 'n3'].map((id) => ({
      id,
      roles: ['acceptor' as const, 'leader' as const, 'learner' as const],
    }));
    const slot = profile === 'multi' ? { slot: 1 } : {};
    const vote = { ballot: 1, value: 'x', ...slot };
    const rulesAfter = (last: TraceEvent, isKnown = true): string[][] => {
      const checker = createChecker({
        profile,
        nodes,
        complete: ['promise', 'accept', 'accepted', 'decided'],
      });
      const events: TraceEvent[] = [
        // With a failed request, a single-decree checker looks at the whole run after each vote.
        { at: 'n3', kind: 'propose', value: 'z', op: 'r1' },
        { at: 'n3', kind: 'failed', op: 'r1' },
        { at: 'n2', kind: 'accept', ...vote },
        { at: 'n2', kind: 'accepted', ...vote },
        { at: 'n3', kind: 'accepted', ...vote },
        ...(isKnown ? [{ at: 'n2', kind: 'decided' as const, value: 'x', ...slot }] : []),
        { at: 'n1', kind: 'promise', ballot: 3, votes: [] },
        { at: 'n1', kind: 'accepted', ...vote },
        last,
      ];
      return events.map((event) => checker.add(event).map(({ rule }) => rule)).slice(-2);
    };
    const decision = { at: 'n1', kind: 'decided' as const, value: 'x', ...slot };
    expect(rulesAfter(decision)).toEqual([[], []]);
    expect(rulesAfter({ at: 'n1', kind: 'prepare', ballot: 4 })).toEqual([[], []]);
    expect(rulesAfter(decision, false)).toEqual([['promise-kept'], []]);
  });
});

describe('an entry that a promise reports [promise-kept]', () => {
  const ENTRY = 'n1 accepted 1 x';
  const MERGED = [...VOTED_X, ...CAMPAIGN, 'n2 promise 3 1:x', ENTRY];

  it.each([[[]], [['prepare']], [['accept']], [['promise']]])(
    'may be stored by the candidate, with %j unlogged',
    async (omitted) => {
      const run = [
        ...MERGED,
        'n1 accepted 3 x',
        'n1 accept 3 x',
        'n3 accepted 3 x',
        'n1 decided x',
      ];
      expect(await outcomesOf(run, [omitted])).toEqual(['conforms']);
    },
  );

  it('is unresolved if its promise, or the prepare that shows the candidate, may be unlogged', async () => {
    expect(await outcomesOf(MERGED, [['prepare']])).toEqual(['inconclusive']);
    const complete = ['prepare', 'accept', 'accepted', 'decided'];
    expect(
      await outcomesOf([...VOTED_X, ...CAMPAIGN, ENTRY], [[]], undefined, { complete }),
    ).toEqual(['inconclusive']);
  });

  it.each([
    ['proposal', [...CAMPAIGN, 'n2 promise 3 1:x', ENTRY]],
    ['promise', [...VOTED_X, ...CAMPAIGN, ENTRY]],
  ])('is unresolved, and not excused by a late start, without its %s', async (_, run) => {
    const later = ['n2 accept 1 y', 'n2 accepted 1 y', 'n3 accepted 1 y', 'n2 decided y'];
    const steps = [...later.map((step) => `${step} slot=2`), ...run];
    const outcomeOf = ({ verdict, evidence }: CheckResult): string =>
      [verdict, ...evidence!.gaps.flatMap((gap) => ('rule' in gap ? gap.rule : []))].join();
    const withSlot1 = steps.map((step) => step.replace(/ (prepare|promise) \d/, '$& slot=1'));
    expect(
      await outcomesOf(withSlot1, [[]], outcomeOf, { version: '1.8', since: 2 }, 'log'),
    ).toEqual(['inconclusive,promise-kept']);
  });

  it('is a violation if neither a report nor a campaign is logged', async () =>
    expect(
      await outcomesOf([...VOTED_X, ...CAMPAIGN, ENTRY], [['prepare']], undefined, {}, 'log'),
    ).toEqual(['promise-kept']));

  it('may be recovered and reported', async () =>
    expect(await outcomesOf([...MERGED, 'n1 restart 1:x', ...REPORT])).toEqual(['conforms']));

  it('counts toward no quorum [decision-has-quorum]', async () =>
    expect(await outcomesOf([...MERGED, 'n1 decided x'])).toEqual(['decision-has-quorum']));

  it.each(
    Object.entries({
      'the promise reports nothing': [...VOTED_X, ...CAMPAIGN, 'n3 promise 3', ENTRY],
      'the promise goes to another node': [
        ...VOTED_X,
        'n3 prepare 3',
        'n1 promise 3',
        'n2 promise 3 1:x',
        ENTRY,
        'n3 accept 3 x',
      ],
      'it replaces a higher vote': [...VOTED_X, ...ADOPTS_X, ENTRY],
    }),
  )('is a violation if %s', async (_, run) =>
    expect(await outcomesOf(run, [[], ['prepare']])).toEqual(['promise-kept']),
  );

  it("is unresolved if the promise may follow the end of its node's file", async () =>
    expect(await byOrder([...VOTED_X, ...CAMPAIGN, ENTRY], [], 'log')).toEqual([
      'promise-kept',
      'inconclusive',
    ]));

  describe.each([[[]], [['accept']]])('in a file that is checked alone, without %j', (omitted) => {
    const perNode = async (run: string[], trust: Trust = 'log') =>
      (await byOrder(run, omitted, trust)).at(-1);

    it('is unresolved, because an absent peer may have reported it', async () =>
      expect(await perNode([...CAMPAIGN, ENTRY])).toBe('inconclusive'));

    it('is a violation if the node does not campaign', async () =>
      expect(await perNode(['n1 promise 3', ENTRY])).toBe('promise-kept'));

    it('is a violation if it replaces a higher vote', async () =>
      expect(await perNode(['n1 accepted 2 y', 'n1 prepare 3', 'n1 promise 3 2:y', ENTRY])).toBe(
        'promise-kept',
      ));

    it('is a violation if the peers report no such vote', async () =>
      expect(await perNode([...CAMPAIGN, 'n2 promise 3', 'n3 promise 3', ENTRY])).toBe(
        'promise-kept',
      ));

    it('is a violation if the peers are known to be idle', async () =>
      expect(await perNode([...CAMPAIGN, ENTRY], 'harness')).toBe('promise-kept'));
  });
});

describe('a stored entry in a longer history', () => {
  const TAKEOVER = [...CAMPAIGN, 'n2 promise 3 1:x'];

  it("is judged apart from the node's earlier vote as a leader", async () => {
    const proposal = ['n1 accepted 3 x', 'n1 accept 3 x'];
    const run = [...DECIDED_X, ...TAKEOVER, ...proposal, 'n1 accepted 99 x', 'n1 decided x'];
    expect(await outcomesOf(run, [[], ['prepare']])).toEqual(['conforms']);
  });

  it.each([
    [['n1 accepted 1 x', 'n1 accept 3 x']],
    [['n1 accepted 0 x', 'n1 decided x']],
    [['n1 decided x', 'n1 accepted 0 x']],
  ])('is not taken for a vote from before a restart, as %j', async (steps) => {
    const election = ['n1 restart', 'n2 prepare 1', 'n2 promise 1', 'n1 promise 1'];
    const run = [...election, ...DECIDED_X.slice(3), ...TAKEOVER, ...steps];
    expect(await outcomesOf(run, [[], ['prepare']])).toEqual(['conforms']);
  });

  it('is no proposal if its ballot 0 names the node', async () => {
    const run = [...DECIDED_X, ...CAMPAIGN, 'n1 accepted 0 x', 'n1 decided x'].map((step) =>
      step.replace(/ ([03])/, ' [$1,n1]').replace(' 1', ' [1,n2]'),
    );
    expect(await outcomesOf(run, [[]], undefined, { ballots: { kind: 'pair' } })).toEqual([
      'conforms',
    ]);
  });

  it('needs a prepare, or a proposal in any slot, to show who got the promise', async () => {
    const run = [...VOTED_X, ...TAKEOVER, 'n1 accepted 1 x'];
    expect(await outcomesOf([...run, 'n1 accept 3 y slot=2'], [['prepare']])).toEqual(['conforms']);
    const [expected] = await outcomesOf(
      run,
      [['prepare']],
      ({ evidence }) => (evidence!.gaps[0] as { expected: string }).expected,
    );
    expect(expected).toContain('must log its "prepare"');
  });

  it('cannot come from a promise to a rival for a shared ballot', async () => {
    const run = [
      ...VOTED_X,
      ...CAMPAIGN,
      'n3 prepare 3',
      'n2 promise 3 1:x to=n3',
      'n1 accepted 1 x',
    ];
    const ballots = { kind: 'integer', shared: true } as const;
    expect(await outcomesOf(run, [[]], undefined, { version: '1.9', ballots })).toEqual([
      'promise-kept',
    ]);
  });

  it('may precede the proposal of the ballot under which it is stored', async () => {
    const run = [
      ...[...DECIDED_X, 'n3 prepare 3', 'n3 promise 3 1:x', 'n1 accepted 3 x', 'n1 decided x'],
      ...['n1 promise 3', 'n3 accept 3 x'],
    ];
    expect(await outcomesOf(run)).toEqual(['conforms']);
  });

  it('may be adopted first and fetched later', async () => {
    const adoption = ['n1 accepted 1 x', 'n1 accepted 3 x', 'n1 accept 3 x'];
    expect(await outcomesOf([...DECIDED_X, ...TAKEOVER, ...adoption, ...COPY])).toEqual([
      'conforms',
    ]);
    expect(await outcomesOf([...VOTED_X, ...TAKEOVER, ...adoption, 'n1 accepted 1 x'])).toEqual([
      'promise-kept',
    ]);
  });

  it('may be adopted in more slots than the second pass examines', { tags: 'long' }, async () => {
    const inAllSlots = (...steps: string[]): string[] =>
      steps.flatMap((step) => Array.from({ length: 55 }, (_, index) => `${step}@${index + 1}`));
    const run = [
      ...CHOSEN_X.slice(0, 3),
      ...inAllSlots(...CHOSEN_X.slice(3)),
      ...CAMPAIGN,
      `n2 promise 3 from=1 ${inAllSlots('1:x').join(' ')}`,
      ...inAllSlots('n1 accepted 1 x', 'n1 accepted 3 x', 'n1 accept 3 x'),
    ];
    expect(await outcomesOf(run, [['prepare']])).toEqual(['conforms']);
  });
});
