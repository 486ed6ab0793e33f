/** A node may copy an entry below its promise if it knows that the entry is chosen. */
import { describe, expect, it } from 'vitest';
import type { TraceEvent } from '../../trace/wire/wire.js';
import { createChecker } from '../checker.js';
import { OMISSIONS, outcomesOf } from '../testing/outcomes.js';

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

describe('a copied entry [promise-kept]', () => {
  describe.each(
    Object.entries({
      'below a promise': [...DECIDED_X, ...CAMPAIGN, ...COPY],
      'in place of a higher vote': [...DECIDED_X, ...ADOPTS_X, ...COPY, ...REPORT],
      'after a restart': [...DECIDED_X, ...CAMPAIGN, 'n1 crash', 'n1 restart', ...COPY],
      'from a later ballot than the one that chose it': [
        ...[...DECIDED_X, 'n3 prepare 2', 'n3 promise 2 1:x', 'n2 promise 2 1:x', 'n3 accept 2 x'],
        ...[...CAMPAIGN, 'n1 accepted 2 x', 'n1 decided x'],
      ],
    }),
  )('%s', (_, run) => {
    const omissions = OMISSIONS.filter((kinds) => !kinds.includes('accepted'));

    it.each(omissions.map((kinds) => [kinds]))('conforms with %j unlogged', async (omitted) =>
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
    const run = [...DECIDED_X, ...election, 'n1 accepted 2 x', ...COPY];
    const rules = await outcomesOf(run, [[]], ({ findings }) => findings.at(-1)!.rule);
    expect(rules).toEqual(['vote-monotone']);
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

  it('must be reported like any vote', async () => {
    const run = [...DECIDED_X, ...CAMPAIGN, ...COPY];
    expect(await outcomesOf([...run, ...REPORT], [[], ['accept']])).toEqual(['conforms']);
    expect(await outcomesOf([...run, 'n3 prepare 5', 'n1 promise 5'])).not.toContain('conforms');
  });

  it.each(
    Object.entries({
      'it completes the quorum itself': [...VOTED_X, ...CAMPAIGN, ...COPY, 'n2 decided x'],
      'only a higher ballot chose it': [...VOTED_X, ...ADOPTS_X, 'n2 accepted 3 x', ...COPY],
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
      'applies it next': [...PAST, VOTE, 'n1 applied x'],
      'is the first to decide it, at once': [...CHOSEN_X, ...CAMPAIGN, VOTE, DECISION],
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
      'only another node knows': [...PAST, VOTE],
      'the node campaigns before it decides': [...PAST, VOTE, 'n1 prepare 4', DECISION],
      'it acts in another slot before it decides': [...PAST, VOTE, 'n1 prepare 4 from=2', DECISION],
      'it decides another slot, and votes again first': [
        ...TWO_SLOTS,
        ...[VOTE, DECISION_2, VOTE_2, DECISION],
      ],
    }),
  )('is a violation if %s', async (_, run) =>
    expect(await outcomesOf(run)).toEqual(['promise-kept']),
  );

  it('is a violation in total order if the node hears of the choice only later', async () => {
    const run = [...CHOSEN_X, ...CAMPAIGN, VOTE, 'n2 decided x', DECISION];
    const outcomes = await outcomesOf(
      run,
      [[]],
      ({ trace, first, verdict }) =>
        `${trace.header.linearized ?? false} ${first?.rule ?? verdict}`,
    );
    expect(outcomes).toEqual(['false promise-kept', 'true conforms']);
  });

  it('does not pass if decisions or promises are not logged', async () => {
    for (const trust of ['log', 'harness'] as const)
      expect(await outcomesOf([...PAST, VOTE], [['decided']], undefined, {}, trust)).toEqual([
        'inconclusive',
      ]);
    const afterHigherVote = [...DECIDED_X, ...ADOPTS_X, VOTE];
    expect(await outcomesOf(afterHigherVote, [['promise']])).not.toContain('conforms');
  });

  it('is unresolved if the trace may be cut just before the decision', async () =>
    expect(await outcomesOf([...PAST, VOTE], [[]], undefined, {}, 'log')).toEqual([
      'inconclusive',
    ]));

  it('is a violation in a trace that may be cut if nobody knows, or the node goes on', async () => {
    for (const run of [
      [...CHOSEN_X, ...CAMPAIGN, VOTE],
      [...PAST, VOTE, 'n1 prepare 4'],
    ])
      expect(await outcomesOf(run, [[]], undefined, {}, 'log')).toEqual(['promise-kept']);
  });

  it('is not blamed if the decision was lost', async () =>
    expect(await outcomesOf([...PAST, 'n1 lost', VOTE, 'n1 prepare 4'])).toEqual(['inconclusive']));

  it.each(['synod', 'multi'] as const)(
    'is reported by a live %s checker once it is certain',
    (profile) => {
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
      for (const isKnown of [true, false]) expect(rulesAfter(decision, isKnown)).toEqual([[], []]);
      expect(rulesAfter({ at: 'n1', kind: 'prepare', ballot: 4 })).toEqual([[], ['promise-kept']]);
    },
  );
});
