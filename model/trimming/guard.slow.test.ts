import { describe, expect, it } from 'vitest';
import { exploreProtocol } from '../../src/engine/general/protocol.js';
import { mayPromise, mayVote } from '../acceptor.js';
import { allows } from '../guard.js';
import { highestVoteAmong } from '../history.js';
import type { Protocol } from '../protocol.js';
import type { Ballot, Value, Vote } from '../types.js';
import { replaceAt } from '../util/lists.js';
import { type ForgettingContext, mayForgetVote } from './guard.js';

interface Acceptor {
  readonly promised: Ballot;
  readonly vote: Vote | null;
  /** By leader, the vote that the acceptor reported, or false if that leader has no use for one. */
  readonly reports: readonly (Vote | null | false)[];
  readonly hasVoted: readonly boolean[];
}

/** One slot with three acceptors. Leader l owns ballot l + 1, and prefers value l. */
interface State {
  readonly acceptors: readonly Acceptor[];
  readonly proposals: readonly (Value | null)[];
  readonly leadersKnow: readonly boolean[];
}

interface Design {
  readonly mayForget?: (context: ForgettingContext) => boolean;
  readonly forgetsOnRestart?: boolean;
  readonly ignoresDecision?: boolean;
}

const chosenIn = ({ acceptors, proposals }: State): (Value | null)[] =>
  proposals.filter((_, leader) => acceptors.filter(({ hasVoted }) => hasVoted[leader]).length >= 2);

function* acceptorSteps(state: State, acceptor: Acceptor, design: Design): Generator<Acceptor> {
  const { mayForget = (context) => allows(mayForgetVote, context) } = design;
  for (const [leader, value] of state.proposals.entries()) {
    const ballot = leader + 1;
    if (allows(mayPromise, { state: acceptor, ballot })) {
      const reports = replaceAt(acceptor.reports, leader, value === null && acceptor.vote);
      yield { ...acceptor, promised: ballot, reports };
    }
    if (value !== null && allows(mayVote, { state: acceptor, ballot, value })) {
      const hasVoted = replaceAt(acceptor.hasVoted, leader, true);
      yield { ...acceptor, promised: ballot, vote: { ballot, value }, hasVoted };
    }
  }
  if (mayForget({ isChosen: chosenIn(state).length > 0, leadersKnow: state.leadersKnow }))
    yield { ...acceptor, vote: null };
}

function* leaderSteps(state: State, leader: number, design: Design): Generator<State> {
  const { acceptors, proposals, leadersKnow } = state;
  const [chosen] = chosenIn(state);
  const propose = (value: Value): State => ({
    leadersKnow,
    proposals: replaceAt(proposals, leader, value),
    acceptors: acceptors.map((acceptor) => ({
      ...acceptor,
      reports: replaceAt(acceptor.reports, leader, false),
    })),
  });
  if (chosen !== undefined) yield { ...state, leadersKnow: replaceAt(leadersKnow, leader, true) };
  if (design.forgetsOnRestart)
    yield { ...state, leadersKnow: replaceAt(leadersKnow, leader, false) };
  if (proposals[leader] !== null) return;
  if (leadersKnow[leader] && !design.ignoresDecision) {
    yield propose(chosen!);
    return;
  }
  for (const unheard of acceptors.keys()) {
    const heard = acceptors.flatMap(({ reports }, index) =>
      index === unheard ? [] : [reports[leader]!],
    );
    if (!heard.includes(false))
      yield propose(highestVoteAmong(heard.flatMap((vote) => vote || []))?.value ?? leader);
  }
}

function trimmedSlot(leaders: number, design: Design): Protocol<State, string> {
  const none = Array<false>(leaders).fill(false);
  return {
    initial: {
      acceptors: Array<Acceptor>(3).fill({
        promised: 0,
        vote: null,
        reports: none,
        hasVoted: none,
      }),
      proposals: none.map(() => null),
      leadersKnow: none,
    },
    next: (state) => [
      ...state.acceptors.flatMap((acceptor, index) =>
        Array.from(acceptorSteps(state, acceptor, design), (changed) => ({
          action: `a${index + 1}`,
          next: { ...state, acceptors: replaceAt(state.acceptors, index, changed) },
        })),
      ),
      ...none.flatMap((_, leader) =>
        Array.from(leaderSteps(state, leader, design), (next) => ({
          action: `p${leader + 1}`,
          next,
        })),
      ),
    ],
    properties: [
      { name: 'Agreement', kind: 'state', holds: (state) => new Set(chosenIn(state)).size <= 1 },
    ],
    exchanges: [0, 1].map((index) => (state) => {
      const acceptors = [...state.acceptors];
      acceptors.splice(index, 2, acceptors[index + 1]!, acceptors[index]!);
      return { ...state, acceptors };
    }),
  };
}

describe('trimming without a floor', () => {
  it('keeps agreement once every leader knows the decision (A=3 B=3 V=3)', () => {
    expect(exploreProtocol(trimmedSlot(3, {})).verdict).toBe('conforms');
  });

  it.each<[string, number, Design]>([
    [
      'only a majority has decided',
      3,
      { mayForget: ({ leadersKnow }) => leadersKnow.filter(Boolean).length >= 2 },
    ],
    ['only the learners know the decision', 2, { mayForget: ({ isChosen }) => isChosen }],
    ['a restarted leader forgets the decision', 2, { forgetsOnRestart: true }],
    ['a leader counts promises in a slot that it has decided', 2, { ignoresDecision: true }],
  ])('is unsafe if %s (A=3 B=%i)', (_, leaders, design) => {
    expect(exploreProtocol(trimmedSlot(leaders, design)).verdict).toBe('unsafe');
  });
});
