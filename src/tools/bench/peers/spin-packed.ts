/**
 * Generates the bit-packed Paxos model for the spin model checker: the state is two integers, and
 * every guard is a bit-mask test.
 */
import { range } from '../../../../model/util/lists.js';
import type { Workload } from './workloads.js';
import { ColumnLayout, maskOfBits } from './bit-layout.js';
import { ToolError } from './tools.js';

const sum = (terms: readonly string[]): string => terms.map((term) => `(${term})`).join(' + ');

/**
 * Writes the Promela model. Its variable `said` has one bit field (column) per acceptor, and
 * `asked` has one bit per prepare and two bits for each ballot's value. With symmetry, the columns
 * are kept sorted and values are numbered in order of first use.
 */
class SpinModelWriter {
  readonly #columns: ColumnLayout;

  constructor(bounds: Workload) {
    this.#columns = new ColumnLayout(bounds);
    if (this.#columns.start(bounds.acceptors) > 31)
      throw new ToolError('The SPIN model cannot encode this many acceptors and ballots.');
  }

  #valuePosition = (ballot: number): number => this.#columns.ballots.length + 2 * ballot;
  #ballotValueExpression = (ballot: number): string =>
    `((asked >> ${this.#valuePosition(ballot)}) & 3)`;
  #isMajority = (count: string): string => `(${count} >= ${this.#columns.majoritySize})`;
  #matchesBits = ([mask, expectedBits]: readonly [number, number]): string =>
    `(said & ${mask}) == ${expectedBits}`;

  text(): string {
    const options = this.#columns.ballots.flatMap((ballot) => [
      this.#prepareAction(ballot),
      ...this.#acceptorActions(ballot),
      ...this.#acceptActions(ballot),
    ]);
    const lines = options.map((option) => `  :: d_step { ${option} }`);
    return [
      'int said, asked;',
      ...(this.#columns.hasFullSymmetry ? [this.#canonicalForm()] : []),
      'active proctype cluster() {',
      'end: do',
      ...lines,
      '  od',
      '}',
      '',
    ].join('\n');
  }

  #prepareAction = (ballot: number): string =>
    `!(asked & ${maskOfBits([ballot])}) -> asked = asked | ${maskOfBits([ballot])}`;

  #acceptorActions(ballot: number): string[] {
    const { acceptors, promiseBitPosition, vote, maskFromPosition } = this.#columns;
    const valueMask = maskOfBits([this.#valuePosition(ballot), this.#valuePosition(ballot) + 1]);
    const sortColumns = (acceptor: number): string =>
      this.#columns.hasFullSymmetry ? `; c_code { settle(${acceptor}); }` : '';
    return acceptors.flatMap((acceptor) => [
      `(asked & ${maskOfBits([ballot])}) && !(said & ` +
        `${maskFromPosition(acceptor, promiseBitPosition(acceptor, ballot))}) -> said = said | ` +
        `${maskOfBits([promiseBitPosition(acceptor, ballot)])}${sortColumns(acceptor)}`,
      `(asked & ${valueMask}) && !(said & ` +
        `${maskFromPosition(acceptor, vote(acceptor, ballot))}) -> said = said | ` +
        `${maskOfBits([vote(acceptor, ballot)])}${sortColumns(acceptor)}; ` +
        `assert(${this.#agreementAssertion(ballot)})`,
    ]);
  }

  #acceptActions(ballot: number): string[] {
    const position = this.#valuePosition(ballot);
    const renumberCall = this.#columns.hasFullSymmetry ? '; c_code { numberValues(); }' : '';
    return this.#columns.values.map(
      (value) =>
        `(asked & ${maskOfBits([ballot, position, position + 1])}) == ` +
        `${maskOfBits([ballot])} && ${this.#safeValueCondition(ballot, value)} -> ` +
        `asked = asked | ${value * 2 ** position}${renumberCall}`,
    );
  }

  /**
   * Generates the condition under which `value` is safe to propose: a quorum promised the ballot,
   * and either reports no vote or its highest reported vote is for `value`.
   */
  #safeValueCondition(ballot: number, value: number): string {
    const { acceptors, promiseBitPosition, reportedVotePattern, reportsNoneFrom } = this.#columns;
    const quorum = this.#isMajority(
      sum(
        acceptors.map(
          (acceptor) => `(said & ${maskOfBits([promiseBitPosition(acceptor, ballot)])}) != 0`,
        ),
      ),
    );
    const noneFrom = (lowestBallot: number): string =>
      this.#isMajority(
        sum(
          acceptors.map((acceptor) =>
            this.#matchesBits(reportsNoneFrom(acceptor, ballot, lowestBallot)),
          ),
        ),
      );
    const highestVoteCondition = (otherBallot: number): string =>
      `(${this.#ballotValueExpression(otherBallot)} == ${value} && ` +
      `${noneFrom(otherBallot + 1)} && (` +
      acceptors
        .map((acceptor) => this.#matchesBits(reportedVotePattern(acceptor, ballot, otherBallot)))
        .join(' || ') +
      '))';
    return `${quorum} && (${[noneFrom(0), ...range(0, ballot - 1).map(highestVoteCondition)].join(' || ')})`;
  }

  /**
   * Generates the agreement assertion that follows each vote. No other step can violate agreement.
   */
  #agreementAssertion(ballot: number): string {
    const { acceptors, ballots, vote } = this.#columns;
    const chosenCondition = (otherBallot: number): string =>
      this.#isMajority(
        sum(
          acceptors.map((acceptor) => `(said & ${maskOfBits([vote(acceptor, otherBallot)])}) != 0`),
        ),
      );
    const otherBallotTerms = ballots
      .filter((otherBallot) => otherBallot !== ballot)
      .map(
        (otherBallot) =>
          `(${this.#ballotValueExpression(ballot)} == ${this.#ballotValueExpression(otherBallot)} || !${chosenCondition(otherBallot)})`,
      );
    return otherBallotTerms.length === 0
      ? 'true'
      : `!${chosenCondition(ballot)} || (${otherBallotTerms.join(' && ')})`;
  }

  /**
   * Generates the canonicalization in embedded C, so that no helper variable becomes part of the
   * state. A step increases only one acceptor's bit field, so one pass re-sorts the fields.
   */
  #canonicalForm(): string {
    const { acceptors, ballots, bitsPerAcceptor } = this.#columns;
    return `c_code {
static void settle(int a) {
  for (; a < ${acceptors.length - 1}; a++) {
    int place = a * ${bitsPerAcceptor}, x = now.said >> place & ${2 ** bitsPerAcceptor - 1}, y = now.said >> (place + ${bitsPerAcceptor}) & ${2 ** bitsPerAcceptor - 1};
    if (x <= y) return;
    now.said ^= (x ^ y) << place ^ (x ^ y) << (place + ${bitsPerAcceptor});
  }
}
static void numberValues(void) {
  int number[4] = {0}, next = 1, b;
  for (b = 0; b < ${ballots.length}; b++) {
    int place = ${ballots.length} + 2 * b, value = now.asked >> place & 3;
    if (value && !number[value]) number[value] = next++;
    now.asked ^= (value ^ number[value]) << place;
  }
}
};`;
  }
}

export const generatePackedSpinModel = (bounds: Workload): string =>
  new SpinModelWriter(bounds).text();
