/**
 * The symbol table for streaming checks, which maps a trace's values and ballots to numbers. It
 * describes one slot at a time, without knowing the events still to come.
 */

import type { Quorums } from '../../../model/quorum.js';
import { needsPhase1 } from '../../../model/rules/cluster-rules.js';
import { type Ballot, type Names, type Value, PLAIN_NAMES } from '../../../model/types.js';
import { isExactNumber, parseWideJson } from '../../base/exact-json.js';
import { canonicalJson } from '../../trace/wire/values.js';
import type { BallotToken, TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { leaderNamedBy } from '../rules/ballot-leaders.js';
import { acceptorsOf, ballotsIn, quorumsOf } from '../rules/compile.js';
import type { SymbolTable } from '../rules/symbol-table.js';
import { BallotRanks, localNumberOf } from './ranks.js';

/** The prefix of keys for values that are not plain strings. */
const JSON_KEY_PREFIX = '\0';

/**
 * Returns a key that is equal exactly for equal values. Most values are plain strings, which are
 * their own keys.
 */
export const keyOfValue = (value: unknown): string =>
  typeof value === 'string' && !value.startsWith(JSON_KEY_PREFIX) && !isExactNumber(value)
    ? value
    : keyOfJson(canonicalJson(value));

let lastKey = { json: '', key: JSON_KEY_PREFIX };

/** Consecutive events often have the same value, and a new string would be copied to compare it. */
function keyOfJson(json: string): string {
  if (json !== lastKey.json) lastKey = { json, key: JSON_KEY_PREFIX + json };
  return lastKey.key;
}

/** The inverse of `keyOfValue`. */
export const valueOfKey = (key: string): unknown =>
  key.startsWith(JSON_KEY_PREFIX) ? parseWideJson(key.slice(1)) : key;

const EMPTY_BALLOTS: readonly Ballot[] = [];

export class StreamingSymbols implements SymbolTable {
  readonly acceptors: readonly string[];
  readonly quorums: Quorums;
  readonly names: Names;
  /**
   * These four fields describe the slot being checked: the keys of its values, its ballots (see
   * `SlotBallots`), its lowest ballot (Infinity if none), and the highest ballot that skipped phase
   * 1 because it was the lowest at the time (0 if none).
   */
  valueKeys: string[] = [];
  ballots: readonly Ballot[] = [];
  lowestBallot: Ballot = Infinity;
  assumedLowestBallot: Ballot = 0;
  readonly ranks: BallotRanks;
  readonly isInOrder: boolean;
  private readonly complete: ReadonlySet<string>;
  private readonly namedLeaders: (string | undefined)[] = [];
  private lastLookup: {
    readonly ballot: BallotToken | undefined;
    readonly ranks: readonly Ballot[];
  } = {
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
    this.ranks = new BallotRanks(header);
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
    if (hasOneBallotAtMost && ballot === this.lastLookup.ballot) return this.lastLookup.ranks;
    if (hasOneBallotAtMost) {
      this.lastLookup = { ballot, ranks: [this.ranks.rankOf(ballot!)] };
      return this.lastLookup.ranks;
    }
    return ballotsIn(event).map((token) => this.ranks.rankOf(token));
  }

  get values(): number {
    return this.valueKeys.length;
  }

  readonly rankOf = (token: BallotToken): Ballot => {
    const rank = localNumberOf(this.ballots, this.ranks.rankOf(token));
    if (rank < this.lowestBallot) this.lowestBallot = rank;
    this.namedLeaders[rank] = leaderNamedBy(token);
    return rank;
  };

  readonly namedLeaderOf = (ballot: Ballot): string | undefined => this.namedLeaders[ballot];

  readonly valueOf = (value: unknown): Value => {
    const key = keyOfValue(value);
    const index = this.valueKeys.indexOf(key);
    return index >= 0 ? index : this.valueKeys.push(key) - 1;
  };

  readonly proposed = (value: Value): readonly Value[] =>
    this.wasProposed(this.valueKeys[value]!) ? [value] : [];

  readonly isComplete = (kind: TraceEvent['kind']): boolean => this.complete.has(kind);

  /**
   * If false, the lowest ballot seen so far may skip phase 1, on the assumption that it is the
   * lowest in the whole trace. A later event with a lower ballot refutes that assumption.
   */
  alwaysNeedsPhase1 = true;

  readonly needsPhase1 = (ballot: Ballot): boolean => {
    if (
      this.alwaysNeedsPhase1 ||
      needsPhase1(ballot, this.lowestBallot, this.header.ballots.shared)
    )
      return true;
    this.assumedLowestBallot = Math.max(this.assumedLowestBallot, ballot);
    return false;
  };
}
