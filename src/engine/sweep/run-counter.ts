/** Counts the states of a bitset's lines, and their outgoing steps, by run length. */
import { numbersIn } from './bits.js';
import { lowestBit } from '../space/inputs.js';
import type { Line } from './line.js';
import type { Offer, Offers } from './offers.js';
import type { PassMeans, RowFacts } from './pass-tables.js';
import { MAX_DEGREE } from '../bfs/part.js';
import type { Shape } from './line-shapes.js';

const degreeIndex = (length: number, degree: number): number =>
  length * (MAX_DEGREE + 1) + Math.min(degree, MAX_DEGREE);

export class Counter {
  /** The number of step counters per level: one per input, plus prepares and proposals. */
  private readonly columns: number;

  /**
   * `baseLength` is the number of leader messages, minus the number of messages in the start state.
   */
  constructor(
    private readonly means: PassMeans,
    private readonly facts: readonly RowFacts[],
    private readonly offers: Offers | null,
    private readonly prepares: number,
    private readonly sent: number,
  ) {
    this.columns = means.space.inputs.actions.length + 2;
  }

  /**
   * Counts what the pattern alone does not determine: the other positions' rows, the proposals, and
   * the out-degrees.
   */
  count(line: Line, pattern: Shape, enabledProposals: Offer | null): void {
    const {
      facts: rowTables,
      means: {
        tally: { degrees },
      },
    } = this;
    const { lines, said, states, steps } = pattern;
    const otherMessages = this.sent + line.said;
    const otherSteps = this.prepares + line.steps;
    lines[line.said]!++;
    for (let position = 1; position < rowTables.length; position++) {
      const { met, entry } = rowTables[position]!;
      for (
        let extraMessages = 0, index = (otherMessages + said) * entry.length + line.row[position]!;
        extraMessages < states.length;
        extraMessages++, index += entry.length
      )
        met[index]! += states[extraMessages]!;
    }
    for (let index = 0; index < steps.length; index += 3)
      degrees[degreeIndex(otherMessages + steps[index]!, otherSteps + steps[index + 1]!)]! +=
        steps[index + 2]!;
    if (enabledProposals !== null)
      this.countProposals(otherMessages, otherSteps, pattern, enabledProposals);
  }

  /** Counts the proposals, and moves the states that have any to their higher out-degree. */
  private countProposals(
    otherMessages: number,
    otherSteps: number,
    { rows, first }: Shape,
    enabledProposals: Offer,
  ): void {
    const {
      columns,
      means: {
        tally: { counts, degrees },
      },
    } = this;
    const { said, from } = this.facts[0]!;
    const promiseClasses = this.offers!.fromFirst;
    for (let word = 0; word < rows.length; word++) {
      for (
        let remainingBits = rows[word]! & enabledProposals.rows[(first >>> 5) + word]!;
        remainingBits !== 0;
        remainingBits &= remainingBits - 1
      ) {
        const row = first + word * 32 + lowestBit(remainingBits);
        const length = otherMessages + said[row]!;
        const degree = otherSteps + from[row + 1]! - from[row]!;
        const proposals = enabledProposals.proposals[promiseClasses[row]!]!;
        counts[(length + 1) * columns - 1]! += proposals;
        degrees[degreeIndex(length, degree)]!--;
        degrees[degreeIndex(length, degree + proposals)]!++;
      }
    }
  }

  /**
   * Converts the visit counts of patterns and rows to state and step counts. Call it once, at the
   * end.
   */
  end(patterns: readonly Shape[]): void {
    const {
      columns,
      means: { tally },
    } = this;
    const { said: messagesByRow, met: firstVisitCounts } = this.facts[0]!;
    for (const { lines, rows, first, said, states } of patterns) {
      const rowIndices = numbersIn(rows);
      for (let otherMessages = 0; otherMessages < lines.length; otherMessages++) {
        const occurrences = lines[otherMessages]!;
        if (occurrences === 0) continue;
        for (let extraMessages = 0; extraMessages < states.length; extraMessages++) {
          const stateCount = states[extraMessages]!;
          const length = this.sent + otherMessages + said + extraMessages;
          tally.states[length]! += occurrences * stateCount;
          tally.counts[(length + 1) * columns - 2]! += occurrences * stateCount * this.prepares;
        }
        for (const bit of rowIndices)
          firstVisitCounts[
            (this.sent + otherMessages + messagesByRow[first + bit]!) * messagesByRow.length +
              first +
              bit
          ]! += occurrences;
      }
    }
    for (const { from, input, met, said } of new Set(this.facts)) {
      for (let index = 0; index < met.length; index++) {
        const occurrences = met[index]!;
        if (occurrences === 0) continue;
        const row = index % said.length;
        const base = ((index - row) / said.length) * columns;
        for (let step = from[row]!; step < from[row + 1]!; step++)
          tally.counts[base + input[step]!]! += occurrences;
      }
      met.fill(0);
    }
  }
}
