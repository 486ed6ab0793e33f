/** The words of the model for a log that is read as it comes: of one slot at a time, and without knowing what else it will say. */
import type { Quorums } from '../../../../../model/quorum.js';
import type { Ballot, Names, Value } from '../../../../../model/words.js';
import { PLAIN_NAMES } from '../../../../../model/words.js';
import { canonicalJson } from '../../../../trace/wire/values.js';
import type { BallotToken, TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import { acceptorsOf, ballotsIn, quorumsOf } from '../../../rules/compile.js';
import { numberIn } from './own-ballots.js';
import { Ranks } from './ranks.js';
import type { Terms } from '../../../rules/terms.js';

/** Begins the keys of values that are no plain strings. */
const OTHER = '\0';

/** Equal for equal values, and for these only. Most values are plain strings, and keys of themselves. */
export const keyOfValue = (value: unknown): string =>
  typeof value === 'string' && !value.startsWith(OTHER) ? value : OTHER + canonicalJson(value);

/** The value with this key. */
export const valueOfKey = (key: string): unknown =>
  key.startsWith(OTHER) ? (JSON.parse(key.slice(1)) as unknown) : key;

const NO_BALLOT: readonly Ballot[] = [];

export class LiveTerms implements Terms {
  readonly acceptors: readonly string[];
  readonly quorums: Quorums;
  readonly names: Names;
  /** Of the slot that is judged: its values, its ballots (see OwnBallots), the lowest ballot that was mentioned (Infinity: none), and the highest that was held for the lowest (0: none). */
  keys: string[] = [];
  ballots: readonly Ballot[] = [];
  lowest: Ballot = Infinity;
  assumed: Ballot = 0;
  readonly ranks: Ranks;
  readonly isInOrder: boolean;
  private readonly complete: ReadonlySet<string>;
  private last: { readonly ballot: BallotToken | undefined; readonly ranks: readonly Ballot[] } = {
    ballot: undefined,
    ranks: NO_BALLOT,
  };

  /** `wasProposed`: whether a value with this key was proposed for whichever slot. */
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

  /** The ballots that an event names, as the log orders them. */
  ballotsOf(event: TraceEvent): readonly Ballot[] {
    const { ballot, promised, votes } = event as {
      readonly ballot?: BallotToken;
      readonly promised?: unknown;
      readonly votes?: readonly unknown[];
    };
    const isPlain = promised === undefined && (votes === undefined || votes.length === 0);
    if (isPlain && ballot === undefined) return NO_BALLOT;
    // Line after line is about the same ballot.
    if (isPlain && ballot === this.last.ballot) return this.last.ranks;
    if (isPlain) {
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
    const known = this.keys.indexOf(key);
    return known >= 0 ? known : this.keys.push(key) - 1;
  };

  readonly proposed = (value: Value): readonly Value[] =>
    this.wasProposed(this.keys[value]!) ? [value] : [];

  readonly isComplete = (kind: TraceEvent['kind']): boolean => this.complete.has(kind);

  /** False: the lowest ballot so far is taken for the lowest of all, which may turn out to be wrong. */
  isStrict = true;

  readonly needsPhase1 = (ballot: Ballot): boolean => {
    if (this.isStrict || ballot > this.lowest) return true;
    this.assumed = Math.max(this.assumed, ballot);
    return false;
  };
}
