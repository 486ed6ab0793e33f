/** Ranks for ballots that come one after the other, when it is not known yet which others will come. */
import type { Ballot } from '../../../../../model/words.js';
import { ballotOrder } from '../../../../trace/wire/ballots.js';
import { LimitError } from '../../../../base/base.js';
import type { BallotToken, TraceHeader } from '../../../../trace/wire/wire.js';

/** The distance between ranks that are given out, so that others fit between them, and the first of them. */
const GAP = 2 ** 30;
const FIRST = 2 ** 52;

/**
 * A number for each ballot, so that they are ordered as the ballots are; equal for the same ballot. Small integers and pairs
 * with small counters have theirs at once; others are put between those known. Throws LimitError if there is no room left.
 */
export class Ranks {
  private readonly order;
  /** The large ones, ascending, each with its rank. */
  private readonly large: {
    readonly token: BallotToken;
    readonly key: string;
    readonly rank: Ballot;
  }[] = [];
  private readonly known = new Map<string, Ballot>();

  constructor(header: Pick<TraceHeader, 'ballots' | 'nodes'>) {
    this.order = ballotOrder(header);
  }

  of(token: BallotToken): Ballot {
    return this.order.small(token) ?? this.ofLarge(token);
  }

  private ofLarge(token: BallotToken): Ballot {
    const key = this.order.key(token);
    const known = this.known.get(key);
    if (known !== undefined) return known;
    let [low, high] = [0, this.large.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.order.compare(this.large[middle]!.token, token) < 0) low = middle + 1;
      else high = middle;
    }
    const [below, above] = [this.large[low - 1]?.rank, this.large[low]?.rank];
    const rank = rankBetween(below, above);
    if (rank === below || rank > Number.MAX_SAFE_INTEGER || rank <= this.order.most)
      throw new LimitError(
        'TOO_MANY_BALLOTS',
        'more ballots over 31 bits than can be ordered as they come',
        'write ballots over 31 bits as pairs [counter, owner], or a trace for each slot',
      );
    this.large.splice(low, 0, { token, key, rank });
    this.known.set(key, rank);
    return rank;
  }
}

function rankBetween(below: Ballot | undefined, above: Ballot | undefined): Ballot {
  if (below === undefined) return above === undefined ? FIRST : above - GAP;
  return above === undefined ? below + GAP : Math.floor((below + above) / 2);
}
