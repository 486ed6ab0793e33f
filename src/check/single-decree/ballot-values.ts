/** Guesses the values of ballots for which no event logs a value. */

import { ballotOrder } from '../../trace/wire/ballots.js';
import { ordinaryVotes } from '../../trace/wire/promise-votes.js';
import { canonicalJson } from '../../trace/wire/values.js';
import type { BallotToken, TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { lacksValue, UNLOGGED_VALUE, votesOf } from './partial-events.js';

/** The proposed value of each ballot, by ballot key. */
export type ValuesByBallot = ReadonlyMap<string, unknown>;

export class BallotValueGuesser {
  readonly keyOf: (token: BallotToken) => string;
  private readonly compareBallots: (a: BallotToken, b: BallotToken) => number;
  private readonly knownValues = new Map<string, unknown>();
  /** The ballots whose value no event gives, ascending. */
  readonly unknownBallots: BallotToken[] = [];
  private readonly values: unknown[];

  constructor(
    header: TraceHeader,
    private readonly events: readonly TraceEvent[],
  ) {
    const order = ballotOrder(header);
    [this.keyOf, this.compareBallots] = [
      (token) => order.key(token),
      (a, b) => order.compare(a, b),
    ];
    const votes = events.flatMap(votesOf);
    // A proposal is the most reliable source of its ballot's value.
    const [proposals, allVotes] = [
      events.filter(({ kind }) => kind === 'accept').flatMap(votesOf),
      votes,
    ];
    for (const vote of [...proposals, ...allVotes])
      if (!lacksValue(vote) && !this.knownValues.has(this.keyOf(vote.ballot)))
        this.knownValues.set(this.keyOf(vote.ballot), vote.value);
    const unknownBallots = new Map(
      votes
        .filter((vote) => !this.knownValues.has(this.keyOf(vote.ballot)))
        .map(({ ballot }) => [this.keyOf(ballot), ballot]),
    );
    this.unknownBallots.push(...[...unknownBallots.values()].sort(this.compareBallots));
    const loggedValues = [
      // Every ballot from the chosen one on has the decided value, so that value is the best guess.
      ...events.flatMap((event) =>
        (event.kind === 'decided' || event.kind === 'chosen') && event.value !== undefined
          ? [event.value]
          : [],
      ),
      ...this.knownValues.values(),
      ...events.flatMap((event) =>
        'value' in event && event.value !== undefined ? [event.value] : [],
      ),
    ];
    this.values = [
      ...new Map(
        [
          ...loggedValues,
          ...(header.noop === undefined ? [] : [header.noop]),
          // Even if requests are complete, one may lie in a blind spot.
          UNLOGGED_VALUE,
        ].map((value) => [canonicalJson(value), value]),
      ).values(),
    ];
  }

  /**
   * Yields assignments of values to ballots: first the assignment that correct leaders would
   * produce, then every possible assignment.
   */
  *assignments(): Generator<ValuesByBallot> {
    yield this.likeliestAssignment();
    const { length } = this.unknownBallots;
    if (length === 0) return;
    const valueIndices = this.unknownBallots.map(() => 0);
    for (;;) {
      yield new Map([
        ...this.knownValues,
        ...this.unknownBallots.map((ballot, index): [string, unknown] => [
          this.keyOf(ballot),
          this.values[valueIndices[index]!],
        ]),
      ]);
      let index = length - 1;
      while (index >= 0 && valueIndices[index] === this.values.length - 1)
        valueIndices[index--] = 0;
      if (index < 0) return;
      valueIndices[index]! += 1;
    }
  }

  /**
   * Guesses the value of each ballot whose value is not logged. The guess is the value of the
   * highest vote that the ballot's promises report. If they report no vote, the previous guess is
   * reused.
   */
  private likeliestAssignment(): ValuesByBallot {
    const valuesByBallot = new Map(this.knownValues);
    const highestReports = new Map<string, BallotToken>();
    for (const event of this.events) {
      if (event.kind !== 'promise') continue;
      const key = this.keyOf(event.ballot);
      for (const { ballot } of ordinaryVotes(event.votes))
        if (!highestReports.has(key) || this.compareBallots(ballot, highestReports.get(key)!) > 0)
          highestReports.set(key, ballot);
    }
    let previousValue: unknown = this.values[0];
    for (const ballot of this.unknownBallots) {
      const highestReportedBallot = highestReports.get(this.keyOf(ballot));
      const value =
        highestReportedBallot === undefined
          ? undefined
          : valuesByBallot.get(this.keyOf(highestReportedBallot));
      valuesByBallot.set(
        this.keyOf(ballot),
        (previousValue = value === undefined ? previousValue : value),
      );
    }
    return valuesByBallot;
  }

  isBallotBelow(a: BallotToken, b: BallotToken): boolean {
    return this.compareBallots(a, b) < 0;
  }
}
