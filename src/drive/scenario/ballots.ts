/** Ballots of several leaders as ranks, and as the tokens that a subject uses for them. */
import type { Ballot } from '../../../model/words.js';
import type { DriveBallot } from '../../trace/wire/wire.js';
import { DriverError } from '../adapter/error.js';

export type BallotKind = 'integer' | 'pair';

/** The leaders of the simulated cluster. The one in the middle is the subject: there are always ballots below its first. */
export const LEADERS = ['p0', 'p1', 'p2'] as const;

/** So the first ballot of a leader and its second are equal in fewer than 28 bits, and modulo the length of most tables. */
const LEAP = LEADERS.length * (2 ** 28 - 1);

const TEN = 10;

/** Ranks count pairs from [0, the first leader] on: 1, 2, 3, ... The integer 1 is [1, the first leader]. */
export class Ballots {
  /** `max`: the largest integer or counter that the subject takes. `leap`: what lies between the first ballots of the leaders and all others. */
  constructor(
    readonly kind: BallotKind,
    readonly max = Infinity,
    private readonly leap = 0,
  ) {}

  /** The same ranks, the first ballot of each leader far below its second; null if the subject does not take ballots that are so high. */
  farApart(): Ballots | null {
    return this.max < 2 * LEAP ? null : new Ballots(this.kind, this.max, LEAP);
  }

  /** The same ranks, the first ballot of a leader 1 and its second 10, which begins alike as text; null if the subject does not take ballots that are so high. */
  oneAndTen(): Ballots | null {
    return this.max < 2 * TEN
      ? null
      : new Ballots(
          this.kind,
          this.max,
          this.kind === 'pair' ? LEADERS.length * (TEN - 2) : TEN - 1 - LEADERS.length,
        );
  }

  private get second(): Ballot {
    return this.first + LEADERS.length;
  }

  private written(rank: Ballot): number {
    return rank < this.second ? rank : rank + this.leap;
  }

  private counterOf(rank: Ballot): number {
    return Math.floor((this.written(rank) - 1) / LEADERS.length);
  }

  /** The lowest rank that has a token. */
  get lowest(): Ballot {
    return this.kind === 'pair' ? 1 : LEADERS.length + 1;
  }

  /** Where rivals begin: at the counter 1. */
  get first(): Ballot {
    return LEADERS.length + 1;
  }

  /** A rank for the n-th rival's first ballot, such that the first is just below the limit and the next are above. */
  around(limit: number, rival: number): Ballot {
    return this.kind === 'pair'
      ? (limit - 1 + rival) * LEADERS.length + 1
      : (rival === 0 ? limit - LEADERS.length : limit + rival) + LEADERS.length;
  }

  ownerOf(rank: Ballot): string {
    return LEADERS[(rank - 1) % LEADERS.length]!;
  }

  /** As traces have it, whatever the subject uses. */
  pair(rank: Ballot): [number | string, string] {
    return [asIndex(this.counterOf(rank)), this.ownerOf(rank)];
  }

  /** As the subject has it: a number as long as it is exact. */
  token(rank: Ballot): DriveBallot {
    return this.kind === 'pair'
      ? [this.counterOf(rank), this.ownerOf(rank)]
      : this.written(rank) - LEADERS.length;
  }

  /** Throws DriverError for what is no ballot of the kind that was agreed on. */
  rankOf(token: DriveBallot): Ballot {
    const [counter, place] = Array.isArray(token)
      ? [Number(token[0]), LEADERS.indexOf(token[1] as 'p0')]
      : [Number(token), -1];
    const isRight =
      Array.isArray(token) === (this.kind === 'pair') &&
      Number.isSafeInteger(counter * LEADERS.length * 2) &&
      counter >= 0;
    if (!isRight || (this.kind === 'pair' && place < 0)) {
      const wanted =
        this.kind === 'pair'
          ? `[counter, owner] with an owner of ${LEADERS.join(', ')}`
          : 'an integer';
      throw new DriverError(
        'ADAPTER_INVALID_ANSWER',
        `the adapter speaks of ballot ${JSON.stringify(token)}: ${wanted} was agreed on`,
        {},
        'say in hello what ballots look like, and let the adapter translate',
      );
    }
    return this.rankWritten(
      this.kind === 'pair' ? counter * LEADERS.length + place + 1 : counter + LEADERS.length,
    );
  }

  /** The rank of the pair with this number, where pairs are counted without a gap. */
  rankWritten(written: number): Ballot {
    return written < this.second ? written : written - this.leap;
  }

  /** For people: as on the wire. */
  show(rank: Ballot): string {
    const token = this.token(rank);
    return Array.isArray(token) ? `[${token[0]},${token[1]}]` : String(token);
  }
}

/** Over 31 bits a string, as traces want it. */
const asIndex = (counter: number): number | string =>
  counter < 2 ** 31 ? counter : String(counter);
