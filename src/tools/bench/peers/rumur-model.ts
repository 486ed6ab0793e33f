/**
 * Generates the bit-packed Paxos model for the rumur model checker: the whole state is one integer,
 * every guard is a bit-mask test, and there are no loops.
 */
import { range } from '../../../../model/util/lists.js';
import type { Workload } from './workloads.js';
import { ColumnLayout, maskOfBits } from './bit-layout.js';

const rule = (name: string, guard: string, nextStateExpression: string): string =>
  `rule "${name}" ${guard} ==> begin s := ${nextStateExpression}; end;`;
const routine = (signature: string, locals: readonly string[], lines: readonly string[]): string =>
  `function ${signature}; var ${locals.map((name) => `${name}: Word;`).join(' ')}\nbegin\n${lines.join('\n')}\nend;`;

/**
 * Generates a test of the masked bits of a word. The mask must be the left operand, because rumur
 * parses `w & mask` as a logical AND, but `mask & w` as a bitwise AND.
 */
const matches = (word: string, [mask, expectedBits]: readonly [number, number]): string =>
  `(${mask} & ${word}) = ${expectedBits}`;

/**
 * Writes the Murphi model. Its state has a bit field (column) per acceptor, one bit per prepare,
 * and two bits for each ballot's value. For symmetry reduction, the model sorts the columns and
 * numbers values in order of first use. This merges the same states as rumur's own symmetry
 * reduction and is much faster.
 */
class RumurModelWriter {
  readonly #columns: ColumnLayout;

  constructor(bounds: Workload) {
    this.#columns = new ColumnLayout(bounds);
  }

  #preparePosition = (ballot: number): number =>
    this.#columns.start(this.#columns.acceptors.length) + ballot;
  #valuePosition = (ballot: number): number =>
    this.#preparePosition(this.#columns.ballots.length) + 2 * ballot;
  #ballotValueExpression = (ballot: number): string =>
    `((w >> ${this.#valuePosition(ballot)}) & 3)`;
  #count = (positions: readonly number[]): string =>
    positions.map((position) => `((w >> ${position}) & 1)`).join(' + ');

  text(): string {
    const { acceptors, ballots } = this.#columns;
    return [
      // Declare the state as a full machine word, which rumur reads faster than a type with only
      // the bits in use.
      'type Word: 0..9223372036854775806;',
      'var s: Word;',
      ...ballots.map((ballot) => this.#safeValueCondition(ballot)),
      this.#agreement(),
      ...(this.#columns.hasFullSymmetry
        ? [...acceptors.map((acceptor) => this.#sortColumns(acceptor)), this.#numberValues()]
        : []),
      'startstate begin s := 0; end;',
      ...ballots.flatMap((ballot) => [
        this.#prepareRule(ballot),
        ...this.#acceptorRules(ballot),
        ...this.#acceptRules(ballot),
      ]),
      'invariant "Agreement" agreement(s);',
      '',
    ].join('\n');
  }

  #prepareRule(ballot: number): string {
    const prepareMask = maskOfBits([this.#preparePosition(ballot)]);
    return rule(`prepare ${ballot}`, matches('s', [prepareMask, 0]), `s + ${prepareMask}`);
  }

  #acceptorRules(ballot: number): string[] {
    const { acceptors, promiseBitPosition, vote, maskFromPosition } = this.#columns;
    const prepareMask = maskOfBits([this.#preparePosition(ballot)]);
    const valueMask = maskOfBits([this.#valuePosition(ballot), this.#valuePosition(ballot) + 1]);
    const withBitSet = (acceptor: number, position: number): string =>
      this.#columns.hasFullSymmetry
        ? `settle${acceptor}(s + ${maskOfBits([position])})`
        : `s + ${maskOfBits([position])}`;
    return acceptors.flatMap((acceptor) => [
      rule(
        `promise ${acceptor} ${ballot}`,
        matches('s', [
          maskFromPosition(acceptor, promiseBitPosition(acceptor, ballot)) + prepareMask,
          prepareMask,
        ]),
        withBitSet(acceptor, promiseBitPosition(acceptor, ballot)),
      ),
      rule(
        `vote ${acceptor} ${ballot}`,
        `(${valueMask} & s) != 0 & ${matches('s', [maskFromPosition(acceptor, vote(acceptor, ballot)), 0])}`,
        withBitSet(acceptor, vote(acceptor, ballot)),
      ),
    ]);
  }

  #acceptRules(ballot: number): string[] {
    const position = this.#valuePosition(ballot);
    const prepareMask = maskOfBits([this.#preparePosition(ballot)]);
    const isOpen = matches('s', [maskOfBits([position, position + 1]) + prepareMask, prepareMask]);
    const nextStateExpression = (value: number): string =>
      this.#columns.hasFullSymmetry
        ? `numberValues(s + ${value * 2 ** position})`
        : `s + ${value * 2 ** position}`;
    return this.#columns.values.map((value) =>
      rule(
        `accept ${ballot} ${value}`,
        `${isOpen} & showsSafe${ballot}(s, ${value})`,
        nextStateExpression(value),
      ),
    );
  }

  /**
   * Generates the condition under which a value is safe to propose: a quorum promised the ballot,
   * and either reports no vote or its highest reported vote is for that value.
   */
  #safeValueCondition(ballot: number): string {
    const { acceptors, majoritySize, promiseBitPosition, reportedVotePattern, reportsNoneFrom } =
      this.#columns;
    const noneFrom = (lowestBallot: number): string[] =>
      acceptors.map(
        (acceptor) =>
          `if ${matches('w', reportsNoneFrom(acceptor, ballot, lowestBallot))} then n := n + 1; end;`,
      );
    const highestVoteCheck = (votedBallot: number): string[] => [
      `if ${this.#ballotValueExpression(votedBallot)} = v then n := 0; hit := 0;`,
      ...noneFrom(votedBallot + 1),
      ...acceptors.map(
        (acceptor) =>
          `if ${matches('w', reportedVotePattern(acceptor, ballot, votedBallot))} then hit := 1; end;`,
      ),
      `if n >= ${majoritySize} & hit = 1 then return true; end; end;`,
    ];
    return routine(
      `showsSafe${ballot}(w: Word; v: Word): boolean`,
      ['n', 'hit'],
      [
        'if ' +
          `${this.#count(acceptors.map((acceptor) => promiseBitPosition(acceptor, ballot)))} ` +
          `< ${majoritySize} then return false; end;`,
        'n := 0;',
        ...noneFrom(0),
        `if n >= ${majoritySize} then return true; end;`,
        ...range(0, ballot - 1).flatMap(highestVoteCheck),
        'return false;',
      ],
    );
  }

  #agreement(): string {
    const { acceptors, ballots, majoritySize, vote } = this.#columns;
    const isChosen = (ballot: number): string =>
      `${this.#count(acceptors.map((acceptor) => vote(acceptor, ballot)))} >= ${majoritySize}`;
    const lines = ballots.map(
      (ballot) =>
        `if ${isChosen(ballot)} then if chosen = 0 then chosen := ${this.#ballotValueExpression(ballot)}; ` +
        `elsif chosen != ${this.#ballotValueExpression(ballot)} then return false; end; end;`,
    );
    return routine(
      'agreement(w: Word): boolean',
      ['chosen'],
      ['chosen := 0;', ...lines, 'return true;'],
    );
  }

  /**
   * Generates the routine that re-sorts the acceptors' bit fields (columns) after a step. Only the
   * given acceptor's field increased, so one pass to the right is enough.
   */
  #sortColumns(acceptor: number): string {
    const { acceptors, start, bitsPerAcceptor } = this.#columns;
    const column = (index: number): string =>
      `(w >> ${start(index)}) & ${2 ** bitsPerAcceptor - 1}`;
    const step = (index: number): string =>
      `x := ${column(index)}; y := ${column(index + 1)}; if x <= y then return w; end; w := w ` +
      `+ ((x - y) << ${start(index + 1)}) - ((x - y) << ${start(index)});`;
    return routine(
      `settle${acceptor}(grown: Word): Word`,
      ['w', 'x', 'y'],
      ['w := grown;', ...range(acceptor, acceptors.length - 2).map(step), 'return w;'],
    );
  }

  #numberValues(): string {
    const { ballots, values } = this.#columns;
    const renumberBallot = (ballot: number): string => {
      const cases = values.map(
        (value) =>
          `x = ${value} then if number${value} = 0 then number${value} := next; next := next + ` +
          `1; end; w := w + (number${value} << ${this.#valuePosition(ballot)});`,
      );
      return (
        `x := ${this.#ballotValueExpression(ballot)}; w := w - (x << ` +
        `${this.#valuePosition(ballot)}); if ${cases.join(' elsif ')} end;`
      );
    };
    const start = values.map((value) => `number${value} := 0;`).join(' ');
    return routine(
      'numberValues(grown: Word): Word',
      ['w', 'x', 'next', ...values.map((value) => `number${value}`)],
      [`w := grown; next := 1; ${start}`, ...ballots.map(renumberBallot), 'return w;'],
    );
  }
}

export const generatePackedRumurModel = (bounds: Workload): string =>
  new RumurModelWriter(bounds).text();
