import { describe, expect, it } from 'vitest';
import type { Protocol } from '../../../model/protocol.js';
import { majorities } from '../../../model/quorum.js';
import { consensusProtocol } from '../../../model/refinement/consensus.js';
import { votingProtocol } from '../../../model/refinement/voting.js';
import { exploreProtocol } from './protocol.js';

/** The state of a toy protocol in which each node answers yes or no exactly once. */
interface PollState {
  readonly answers: readonly (null | 'yes' | 'no')[];
}
type AnswerAction = { readonly kind: 'yes' | 'no'; readonly node: number };

const swap =
  (nodeA: number, nodeB: number) =>
  ({ answers }: PollState): PollState => ({
    answers: answers.map(
      (_, index) => answers[index === nodeA ? nodeB : index === nodeB ? nodeA : index]!,
    ),
  });

const createPoll = (
  nodes: number,
  overrides: Partial<Protocol<PollState, AnswerAction>> = {},
): Protocol<PollState, AnswerAction> => ({
  initial: { answers: Array.from({ length: nodes }, () => null) },
  next: ({ answers }) =>
    answers.flatMap((answer, node) =>
      answer === null
        ? (['yes', 'no'] as const).map((kind) => ({
            action: { kind, node },
            next: {
              answers: answers.map((previousAnswer, index) =>
                index === node ? kind : previousAnswer,
              ),
            },
          }))
        : [],
    ),
  properties: [
    { name: 'SomebodyIsSilent', kind: 'state', holds: ({ answers }) => answers.includes(null) },
    {
      name: 'AllAgree',
      kind: 'possibility',
      holds: ({ answers }) => answers.every((answer) => answer === 'yes'),
    },
    {
      name: 'NoAfterNo',
      kind: 'step',
      holds: ({ answers }, { action }) => action.kind === 'yes' || !answers.includes('no'),
    },
  ],
  ...overrides,
});

describe('a custom protocol', () => {
  it('has 3^N states, 2 N 3^(N-1) steps, and shortest counterexamples (N=3)', () => {
    const { distinct, depth, transitions, complete, verdict, properties } = exploreProtocol(
      createPoll(3),
      { exhaust: true },
    );
    expect({ distinct, depth, transitions, complete, verdict }).toEqual({
      distinct: 27,
      depth: 4,
      transitions: 54,
      complete: true,
      verdict: 'unsafe',
    });
    expect(
      properties.map(({ name, holds, run }) => [name, holds, run?.transitions.length]),
    ).toEqual([
      ['SomebodyIsSilent', false, 3],
      ['AllAgree', true, 3],
      ['NoAfterNo', false, 2],
    ]);
    expect(properties[1]?.run?.transitions.at(-1)).toEqual({
      action: { kind: 'yes', node: 2 },
      next: { answers: ['yes', 'yes', 'yes'] },
    });
  });

  it('has (N+1)(N+2)/2 symmetry classes if nodes are interchangeable (N=4)', () => {
    const symmetricResult = exploreProtocol(
      createPoll(4, { exchanges: [swap(0, 1), swap(1, 2), swap(2, 3)] }),
      { exhaust: true },
    );
    const unreducedResult = exploreProtocol(createPoll(4), { exhaust: true });
    expect([symmetricResult.distinct, unreducedResult.distinct]).toEqual([15, 81]);
    const lengths = ({ properties }: typeof unreducedResult) =>
      properties.map(({ name, holds, run }) => [name, holds, run?.transitions.length]);
    expect(lengths(symmetricResult)).toEqual(lengths(unreducedResult));
  });

  it('conforms without violations, deviates on an unreachable possibility, is inconclusive at a limit', () => {
    const pollWith = (...properties: Protocol<PollState, AnswerAction>['properties']) =>
      createPoll(3, { properties });
    expect(exploreProtocol(pollWith()).verdict).toBe('conforms');
    expect(
      exploreProtocol(pollWith({ name: 'Never', kind: 'possibility', holds: () => false })).verdict,
    ).toBe('deviates');
    expect(
      exploreProtocol(pollWith({ name: 'Always', kind: 'state', holds: () => true }), {
        maxStates: 10,
      }),
    ).toMatchObject({ verdict: 'inconclusive', complete: false, properties: [{ holds: null }] });
    expect(exploreProtocol(pollWith(), { maxStates: 27 }).complete).toBe(true);
  });

  it('is rejected if a property or a step does not respect a declared symmetry', () => {
    const exchanges = [swap(0, 1)];
    expect(() =>
      exploreProtocol(
        createPoll(2, {
          exchanges,
          properties: [
            { name: 'FirstSaysNo', kind: 'state', holds: ({ answers }) => answers[0] !== 'yes' },
          ],
        }),
      ),
    ).toThrow('exchanges[0] is not a symmetry: FirstSaysNo');
    const asymmetricPoll = createPoll(2, {
      exchanges,
      properties: [],
      next: (state) =>
        createPoll(2)
          .next(state)
          .filter(({ action }) => action.node === 0 || action.kind === 'yes'),
    });
    expect(() => exploreProtocol(asymmetricPoll)).toThrow('the set of successor states');
  });

  it('is rejected if its states contain a Set, which JSON cannot compare', () => {
    const protocolWithSets: Protocol<{ readonly members: ReadonlySet<number> }, string> = {
      initial: { members: new Set() },
      next: ({ members }) => [
        { action: 'see', next: { members: new Set([...members, members.size]) } },
      ],
      properties: [],
    };
    expect(() => exploreProtocol(protocolWithSets)).toThrow('not Set in members');
  });
});

describe('the abstract specifications', () => {
  it('Consensus has V + 1 states', () => {
    expect(exploreProtocol(consensusProtocol(3))).toMatchObject({
      distinct: 4,
      depth: 2,
      verdict: 'conforms',
    });
  });

  it('Voting has the number of states that TLC reports (A=3 B=2 V=2)', { tags: 'long' }, () => {
    expect(
      exploreProtocol(votingProtocol({ ballots: 2, values: 2, quorums: majorities(3) })),
    ).toMatchObject({ distinct: 599, depth: 11, verdict: 'conforms' });
  });
});
