/**
 * Reads that write no log entry, as with Raft's ReadIndex. A leader answers from its chosen entries
 * once it has committed in its own ballot and a quorum has confirmed that it still leads. One read
 * is pending at a time.
 */

import { allows } from '../../guard.js';
import { includesQuorum, setOf } from '../../quorum.js';
import { readIsFresh } from '../../rules/log-rules.js';
import { replaceAt } from '../../util/lists.js';
import { type WholeLogRules, chosenLogIn } from '../cluster.js';
import {
  type Feature,
  type PendingRead,
  type WholeServiceState,
  type WholeServiceStep,
  coversOnlyChosen,
  leaderLogOf,
} from './state.js';

/** What a leader knows when it considers answering a read. */
interface ReadingLeader {
  /** The number of entries that are chosen in the leader's own ballot. */
  readonly committed: number;
  readonly length: number;
  readonly isConfirmed: boolean;
}

/** The decisions that a mutant can change. */
export interface ReadParts {
  readonly mayAnswer: (leader: ReadingLeader) => boolean;
  /** Returns the number of entries that the answer reflects. */
  readonly readPosition: (leader: ReadingLeader) => number;
}

const REFERENCE: ReadParts = {
  mayAnswer: ({ committed, isConfirmed }) => committed > 0 && isConfirmed,
  readPosition: ({ committed }) => committed,
};

function replies({ quorums }: WholeLogRules, state: WholeServiceState): WholeServiceStep[] {
  return state.cluster.leaders.flatMap(({ ballot }): WholeServiceStep[] => {
    const upto = chosenLogIn(state.cluster, ballot, quorums.phase2).length;
    return upto > state.seen
      ? [{ action: { kind: 'reply', ballot, upto }, next: { ...state, seen: upto } }]
      : [];
  });
}

const readStarts = (state: WholeServiceState): WholeServiceStep[] =>
  state.cluster.leaders.map(({ ballot }) => ({
    action: { kind: 'read', ballot },
    next: { ...state, read: { ballot, seenAtStart: state.seen } },
  }));

/** An acceptor confirms a leader unless it has promised a higher ballot. */
const confirmations = (state: WholeServiceState, { ballot }: PendingRead): WholeServiceStep[] =>
  state.acceptors.flatMap((own, acceptor): WholeServiceStep[] => {
    if (own.hasConfirmed || state.cluster.acceptors[acceptor]!.promised > ballot) return [];
    const acceptors = replaceAt(state.acceptors, acceptor, { ...own, hasConfirmed: true });
    return [{ action: { kind: 'confirm', ballot, acceptor }, next: { ...state, acceptors } }];
  });

function answers(
  { quorums }: WholeLogRules,
  { mayAnswer, readPosition }: ReadParts,
  state: WholeServiceState,
  { ballot }: PendingRead,
): WholeServiceStep[] {
  const confirmers = state.acceptors.flatMap(({ hasConfirmed }, index) =>
    hasConfirmed ? [index] : [],
  );
  const leader = {
    committed: chosenLogIn(state.cluster, ballot, quorums.phase2).length,
    length: leaderLogOf(state.cluster, ballot).length,
    // A phase 2 quorum intersects the quorum that elected any later leader.
    isConfirmed: includesQuorum(quorums.phase2, setOf(confirmers)),
  };
  if (!mayAnswer(leader)) return [];
  const upto = readPosition(leader);
  const acceptors = state.acceptors.map((acceptor) => ({ ...acceptor, hasConfirmed: false }));
  return [
    {
      action: { kind: 'answer', ballot, upto },
      next: { ...state, acceptors, seen: Math.max(state.seen, upto), read: null },
    },
  ];
}

export function reads(rules: WholeLogRules, changedParts: Partial<ReadParts> = {}): Feature {
  const parts = { ...REFERENCE, ...changedParts };
  return {
    steps: (state) => [
      ...replies(rules, state),
      ...(state.read === null
        ? readStarts(state)
        : [...confirmations(state, state.read), ...answers(rules, parts, state, state.read)]),
    ],
    properties: [
      {
        name: 'ReadIsFresh',
        kind: 'step',
        holds: ({ read }, { action }) =>
          action.kind !== 'answer' ||
          allows(readIsFresh, { lastReadSlot: action.upto, acknowledgedSlot: read!.seenAtStart }),
      },
      {
        name: 'ReadIsChosen',
        kind: 'step',
        holds: ({ cluster }, { action }) =>
          action.kind !== 'answer' ||
          coversOnlyChosen(rules, cluster, leaderLogOf(cluster, action.ballot), action.upto),
      },
      {
        name: 'CanReadWrite',
        kind: 'possibility',
        holds: (state) =>
          state.read !== null &&
          state.read.seenAtStart > 0 &&
          answers(rules, parts, state, state.read).length > 0,
      },
    ],
  };
}
