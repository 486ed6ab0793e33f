/**
 * The basic data types of the protocol: ballots, values, votes and messages. See
 * docs/reference/glossary.md.
 */

/**
 * A ballot's rank: 1 is the lowest, and 0 means "no ballot". The protocol relies only on the order
 * of ballots.
 */
export type Ballot = number;
/** The index of a value that a client proposed: 0, 1, ... */
export type Value = number;
/** The index of an acceptor: 0, 1, ..., N-1. */
export type AcceptorIndex = number;

export const NO_BALLOT: Ballot = 0;

/**
 * The size of a replicated log. `values` is the total over all slots; `slots` is absent for
 * single-decree Paxos.
 */
export interface Slots {
  readonly values: number;
  readonly slots?: number;
}

/** An acceptor's vote for a value in a ballot. Proposals use the same shape. */
export interface Vote {
  readonly ballot: Ballot;
  readonly value: Value;
}

/**
 * A phase 1b message: the acceptor promises to reject lower ballots and reports its highest vote,
 * or null if it has not voted.
 */
export interface PromiseMessage {
  readonly kind: 'promise';
  readonly ballot: Ballot;
  readonly vote: Vote | null;
  /**
   * Multi-Paxos only: the number of leading slots that the acceptor has discarded by log
   * compaction. The promise reports no votes for those slots.
   */
  readonly floor?: number;
}

/** A phase 2b message: the acceptor voted for `value` in `ballot`. */
export interface AcceptedMessage extends Vote {
  readonly kind: 'accepted';
}

/**
 * A refusal of a prepare or accept request. Sending nacks is optional, and safety never depends on
 * a nack.
 */
export interface NackMessage {
  readonly kind: 'nack';
  readonly ballot: Ballot;
  readonly of: 'prepare' | 'accept';
}

/** A message sent by an acceptor. */
export type Reply = PromiseMessage | AcceptedMessage | NackMessage;

/** A message sent by a leader: phase 1a or phase 2a. */
export type Request =
  | { readonly kind: 'prepare'; readonly ballot: Ballot }
  | { readonly kind: 'accept'; readonly ballot: Ballot; readonly value: Value };

export const sameVote = (a: Vote | null, b: Vote | null): boolean =>
  a === null || b === null ? a === b : a.ballot === b.ballot && a.value === b.value;

/**
 * Functions that format ballots, values and acceptors for a report, using either model indices or
 * the names from a trace.
 */
export interface Names {
  readonly ballot: (ballot: Ballot) => string;
  readonly value: (value: Value) => string;
  readonly acceptor: (acceptor: AcceptorIndex) => string;
  /** Replaces `value` where the ballot is known, if the name of a value depends on its ballot. */
  readonly proposal?: (proposal: Vote) => string;
}

const VALUE_LETTERS = 'xyzwuv';

/**
 * The default display names: ballots 1, 2, 3 (0 for none), values x, y, z, and acceptors a1, a2,
 * a3.
 */
export const PLAIN_NAMES: Names = {
  ballot: String,
  value: (value) => VALUE_LETTERS[value] ?? `v${value}`,
  acceptor: (acceptor) => `a${acceptor + 1}`,
};

export const showValueOf = (vote: Vote, names: Names): string =>
  names.proposal?.(vote) ?? names.value(vote.value);

/** Formats a vote as `x in ballot 2`. */
export const showVote = (vote: Vote | null, names: Names = PLAIN_NAMES): string =>
  vote === null ? 'no vote' : `${showValueOf(vote, names)} in ballot ${names.ballot(vote.ballot)}`;

const rankWithinBallot = (reply: Reply): number =>
  reply.kind === 'accepted'
    ? 1
    : reply.kind === 'promise' && reply.vote?.ballot === reply.ballot
      ? 2
      : 0;

/**
 * Orders the replies that an acceptor sent in one step by ballot. Within a ballot, the promise
 * comes before the vote, unless the promise reports that vote. If any ordering of the replies
 * satisfies the acceptor rules, then this ordering does too.
 */
export const compareReplies = (a: Reply, b: Reply): number =>
  a.ballot - b.ballot || rankWithinBallot(a) - rankWithinBallot(b);
