/**
 * Converts ballots and values between the model, where they are small integers, and their form in
 * wire messages, which is called a token.
 */

import {
  type Ballot,
  type NackMessage,
  type Names,
  type Reply,
  type Request,
  type Value,
  type Vote,
  NO_BALLOT,
  PLAIN_NAMES,
} from '../../../../model/types.js';
import type {
  BallotToken,
  DriveKnowledge,
  DriveReply,
  DriveRequest,
  PromisedBallot,
} from '../../../trace/wire/wire.js';
import {
  compareBallotTokens,
  ownerPosition,
  jsonValueKey,
  formatBallotToken,
  formatWireValue,
} from './token-text.js';

export type BallotKind = 'integer' | 'pair';

/**
 * The owners of (counter, owner) ballots. There are two, so that some ballots have equal counters
 * and differ only in their owner.
 */
export const BALLOT_OWNERS = ['p1', 'p2'] as const;

/** The wire tokens to use for ballots, in ascending order, and for values. */
export interface TokenNaming {
  readonly ballots: readonly BallotToken[];
  readonly values: readonly unknown[];
}

/** Returns the (counter, owner) ballot with the given 1-based rank. */
export const pairBallotAt = (rank: Ballot): BallotToken => [
  Math.ceil(rank / BALLOT_OWNERS.length),
  BALLOT_OWNERS[(rank - 1) % BALLOT_OWNERS.length]!,
];

/**
 * Returns the default wire form of the tested ballots and values: the lowest ballot numbers, and
 * the letters x, y, z and so on.
 */
export const defaultNaming = (kind: BallotKind, ballots: number, values: number): TokenNaming => ({
  ballots: Array.from({ length: ballots }, (_, index) =>
    kind === 'integer' ? index + 1 : pairBallotAt(index + 1),
  ),
  values: Array.from({ length: values }, (_, value) => PLAIN_NAMES.value(value)),
});

/** The state that an acceptor reports, in model terms. An undefined field was not reported. */
export interface ReportedState {
  readonly promised?: Ballot;
  readonly vote?: Vote | null;
}

/**
 * A ballot or vote that a reply mentions, including in a nack.
 *
 * If a nack reports the acceptor's promise, `minAllowedBallot` is the lowest tested ballot that the
 * acceptor may still accept. The test may never have sent the promised ballot, because some
 * acceptors reserve ballots ahead on disk.
 */
export type BallotMention = Exclude<Reply, NackMessage> & { readonly minAllowedBallot?: Ballot };

export class TokenCodec {
  /** All ballot owners in order: p1, p2 and so on, up to the highest one in use. */
  readonly owners: readonly string[];
  private readonly ranks: ReadonlyMap<string, Ballot>;
  private readonly valueKeys: readonly string[];
  /** The values that were never proposed, in order of appearance. They follow the tested ones. */
  private readonly unproposedValues: { readonly key: string; readonly name: string }[] = [];
  /**
   * Ballots that the acceptor mentioned but the tests never use. They all map to one model ballot,
   * just above the tested ballots.
   */
  private readonly unusedBallots = new Set<string>();

  constructor(
    readonly kind: BallotKind,
    readonly naming: TokenNaming,
  ) {
    this.ranks = new Map(
      naming.ballots.map((token, index) => [formatBallotToken(token), index + 1]),
    );
    this.valueKeys = naming.values.map(jsonValueKey);
    const ownerPositions = naming.ballots.flatMap((token) =>
      Array.isArray(token) ? [ownerPosition(token[1])] : [],
    );
    this.owners = Array.from(
      { length: Math.max(BALLOT_OWNERS.length, ...ownerPositions) },
      (_, position) => `p${position + 1}`,
    );
  }

  /**
   * Returns a codec with the same ballot kind that writes ballots and values as `naming` specifies.
   */
  copyWithTokenNaming(naming: TokenNaming): TokenCodec {
    return new TokenCodec(this.kind, naming);
  }

  get ballots(): number {
    return this.naming.ballots.length;
  }

  get values(): number {
    return this.naming.values.length;
  }

  /** Formatters that show ballots and values in reports as they appear on the wire. */
  get names(): Names {
    const { ballots, values } = this.naming;
    return {
      ...PLAIN_NAMES,
      ballot: (rank) =>
        rank === NO_BALLOT
          ? '0'
          : rank > ballots.length
            ? this.unusedBallots.size === 1
              ? [...this.unusedBallots].join()
              : '(unknown)'
            : formatBallotToken(ballots[rank - 1]!),
      value: (index) =>
        index < values.length
          ? formatWireValue(values[index])
          : (this.unproposedValues[index - this.values]?.name ?? PLAIN_NAMES.value(index)),
    };
  }

  ballot(rank: Ballot): BallotToken {
    return this.naming.ballots[rank - 1]!;
  }

  value(index: Value): unknown {
    return index < this.values ? this.naming.values[index] : PLAIN_NAMES.value(index);
  }

  encodeRequest(request: Request): DriveRequest {
    const ballot = this.ballot(request.ballot);
    return request.kind === 'prepare'
      ? { kind: 'prepare', ballot }
      : { kind: 'accept', ballot, value: this.value(request.value) };
  }

  /**
   * Converts a wire ballot to its position among the B tested ballots, from 1 to B. Returns 0 for
   * "no ballot" and B + 1 for a ballot that the tests never use.
   */
  rankOf(token: PromisedBallot): Ballot {
    if (Array.isArray(token) && token.length === 0) return NO_BALLOT;
    const rank = this.ranks.get(formatBallotToken(token));
    if (rank !== undefined) return rank;
    const counter = Number(Array.isArray(token) ? token[0] : token);
    if (counter <= 0) return NO_BALLOT;
    this.unusedBallots.add(formatBallotToken(token));
    return this.ballots + 1;
  }

  /**
   * Converts a wire value to its zero-based index among the tested values. Values that were never
   * proposed get higher indexes in order of appearance.
   */
  indexOf(value: unknown): Value {
    const key = jsonValueKey(value);
    const index = this.valueKeys.indexOf(key);
    return index >= 0 ? index : this.indexOfUnproposed(key, formatWireValue(value ?? null));
  }

  protected indexOfUnproposed(key: string, name: string): Value {
    const position = this.unproposedValues.findIndex((known) => known.key === key);
    return this.values + (position >= 0 ? position : this.unproposedValues.push({ key, name }) - 1);
  }

  vote({ ballot, value }: { readonly ballot: BallotToken; readonly value?: unknown }): Vote {
    return { ballot: this.rankOf(ballot), value: this.indexOf(value) };
  }

  /**
   * Returns the vote with the highest ballot. This lets a promise report either only its latest
   * vote or all its votes.
   */
  highestVote(
    votes: readonly { readonly ballot: BallotToken; readonly value?: unknown }[],
  ): Vote | null {
    return votes
      .map((vote) => this.vote(vote))
      .reduce<Vote | null>(
        (highestSoFar, vote) =>
          highestSoFar === null || vote.ballot > highestSoFar.ballot ? vote : highestSoFar,
        null,
      );
  }

  decodeReply(message: DriveReply): Reply {
    switch (message.kind) {
      case 'promise':
        return {
          kind: 'promise',
          ballot: this.rankOf(message.ballot),
          vote: this.highestVote(message.votes),
        };
      case 'accepted':
        return { kind: 'accepted', ...this.vote(message) };
      case 'nack':
        return { kind: 'nack', ballot: this.rankOf(message.ballot), of: message.of };
    }
  }

  /**
   * Decodes a reply. The Multi-Paxos codec overrides this to return one reply per reported vote.
   */
  decodeReplies(message: DriveReply): Reply[] {
    return [this.decodeReply(message)];
  }

  encodeReply(reply: Reply): DriveReply {
    const ballot = this.ballot(reply.ballot);
    switch (reply.kind) {
      case 'promise':
        return {
          kind: 'promise',
          ballot,
          votes:
            reply.vote === null
              ? []
              : [{ ballot: this.ballot(reply.vote.ballot), value: this.value(reply.vote.value) }],
        };
      case 'accepted':
        return { kind: 'accepted', ballot, value: this.value(reply.value) };
      case 'nack':
        return { kind: 'nack', ballot, of: reply.of };
    }
  }

  /** Returns every ballot and vote that the message mentions. */
  decodeMentions(message: DriveReply): BallotMention[] {
    const promise = (ballot: Ballot): BallotMention => ({ kind: 'promise', ballot, vote: null });
    if (message.kind !== 'nack') return [this.decodeReply(message) as BallotMention];
    const promisedRank = this.rankOf(message.promised ?? []);
    if (promisedRank === NO_BALLOT) return [promise(this.rankOf(message.ballot))];
    const minAllowedBallot =
      this.naming.ballots.filter(
        (token) => compareBallotTokens(token, message.promised as BallotToken) < 0,
      ).length + 1;
    return [promise(this.rankOf(message.ballot)), { ...promise(promisedRank), minAllowedBallot }];
  }

  decodeState({ promised, votes }: DriveKnowledge): ReportedState {
    return {
      ...(promised !== undefined && { promised: this.rankOf(promised) }),
      ...(votes !== undefined && { vote: this.highestVote(votes) }),
    };
  }
}

/**
 * Converts a promise or vote for a higher ballot than requested into a nack, because some correct
 * implementations refuse a request by replying with their higher ballot.
 */
export function normalizeRefusal(reply: Reply, request: Request | null): Reply {
  if (request === null) return reply;
  return reply.kind === 'nack' || reply.ballot > request.ballot
    ? { kind: 'nack', ballot: request.ballot, of: request.kind }
    : reply;
}
