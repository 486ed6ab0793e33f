/**
 * The symbol table for streaming checks. It describes one slot at a time, without knowing the
 * events still to come.
 */
import type { Quorums } from '../../../../../model/quorum.js';
import type { Ballot, Names, Value } from '../../../../../model/words.js';
import { PLAIN_NAMES } from '../../../../../model/words.js';
import { canonicalJson } from '../../../../trace/wire/values.js';
import type { BallotToken, TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import { acceptorsOf, ballotsIn, quorumsOf } from '../../../rules/compile.js';
import { numberIn } from './own-ballots.js';
import { Ranks } from './ranks.js';
import type { Terms } from '../../../rules/terms.js';

/** The prefix of keys for values that are not plain strings. */
const JSON_KEY_PREFIX = '\0';

/**
 * Returns a key that is equal exactly for equal values. Most values are plain strings, which are
 * their own keys.
 */
export const keyOfValue = (value: unknown): string =>
  typeof value === 'string' && !value.startsWith(JSON_KEY_PREFIX)
    ? value
    : JSON_KEY_PREFIX + canonicalJson(value);

/** The inverse of `keyOfValue`. */
export const valueOfKey = (key: string): unknown =>
  key.startsWith(JSON_KEY_PREFIX) ? (JSON.parse(key.slice(1)) as unknown) : key;

const EMPTY_BALLOTS: readonly Ballot[] = [];

export class LiveTerms implements Terms {
  readonly acceptors: readonly string[];
  readonly quorums: Quorums;
  readonly names: Names;
  /**
   * The slot being checked: its value keys, its ballots (see `SlotBallots`), its lowest ballot
   * (Infinity if none), and the highest ballot that was assumed to be the lowest (0 if none).
   */
  keys: string[] = [];
  ballots: readonly Ballot[] = [];
  lowest: Ballot = Infinity;
  assumed: Ballot = 0;
  readonly ranks: Ranks;
  readonly isInOrder: boolean;
  private readonly complete: ReadonlySet<string>;
  private last: { readonly ballot: BallotToken | undefined; readonly ranks: readonly Ballot[] } = {
    ballot: undefined,
    ranks: EMPTY_BALLOTS,
  };

  /** `wasProposed` returns true if a client proposed the value with this key for any slot. */
  constructor(
    readonly header: TraceHeader,
    private readonly wasProposed: (key: string) => boolean,
  ) {
    this.isInOrder = header.linearized !== true;
    this.acceptors = acceptorsOf(header);
    this.names = { ...PLAIN_NAMES, acceptor: (acceptor) => this.acceptors[acceptor]! };
    this.quorums = quorumsOf(header.quorums, this.acceptors);
    this.ranks = new Ranks(header);
    this.complete = new Set(header.complete);
  }

  /** Returns the ranks of the ballots that an event names. */
  ballotsOf(event: TraceEvent): readonly Ballot[] {
    const { ballot, promised, votes } = event as {
      readonly ballot?: BallotToken;
      readonly promised?: unknown;
      readonly votes?: readonly unknown[];
    };
    const hasOneBallotAtMost =
      promised === undefined && (votes === undefined || votes.length === 0);
    if (hasOneBallotAtMost && ballot === undefined) return EMPTY_BALLOTS;
    // Consecutive events usually have the same ballot.
    if (hasOneBallotAtMost && ballot === this.last.ballot) return this.last.ranks;
    if (hasOneBallotAtMost) {
      this.last = { ballot, ranks: [this.ranks.of(ballot!)] };
      return this.last.ranks;
    }
    return ballotsIn(event).map((token) => this.ranks.of(token));
  }

  get values(): number {
    return this.keys.length;
  }

  readonly rankOf = (token: BallotToken): Ballot => {
    const rank = numberIn(this.ballots, this.ranks.of(token));
    if (rank < this.lowest) this.lowest = rank;
    return rank;
  };

  readonly valueOf = (value: unknown): Value => {
    const key = keyOfValue(value);
    const index = this.keys.indexOf(key);
    return index >= 0 ? index : this.keys.push(key) - 1;
  };

  readonly proposed = (value: Value): readonly Value[] =>
    this.wasProposed(this.keys[value]!) ? [value] : [];

  readonly isComplete = (kind: TraceEvent['kind']): boolean => this.complete.has(kind);

  /**
   * If false, the lowest ballot so far is assumed to be the lowest overall and needs no phase 1. A
   * later event may refute that.
   */
  isStrict = true;

  readonly needsPhase1 = (ballot: Ballot): boolean => {
    if (this.isStrict || ballot > this.lowest) return true;
    this.assumed = Math.max(this.assumed, ballot);
    return false;
  };
}
