/**
 * Counts the states visited during bitset enumeration, and their outgoing steps, by their distance
 * from the start state.
 */

import { MAX_DEGREE } from '../bfs/partition.js';
import { lowestBit } from '../space/inputs.js';
import { setBitIndices } from './bits.js';
import type { EnabledProposals, EnabledProposalCache } from './enabled-proposals.js';
import type { LinePattern } from './line-patterns.js';
import type { LineCursor } from './line.js';
import type { PassContext, RowTable } from './pass-tables.js';

const degreeIndex = (length: number, degree: number): number =>
  length * (MAX_DEGREE + 1) + Math.min(degree, MAX_DEGREE);

export class LevelCounter {
  /**
   * The number of step counters for each run length: one per acceptor input, one for prepares and
   * one for proposals.
   */
  private readonly countersPerLevel: number;

  /**
   * `baseRunLength` is the number of leader messages sent in this bitset's states, minus the number
   * of messages in the start state.
   */
  constructor(
    private readonly context: PassContext,
    private readonly rowTables: readonly RowTable[],
    private readonly proposalCache: EnabledProposalCache | null,
    private readonly prepareCount: number,
    private readonly baseRunLength: number,
  ) {
    this.countersPerLevel = context.space.inputs.actions.length + 2;
  }

  /**
   * Updates the statistics for one line, which is a range of cluster states that differ only in the
   * first acceptor. Records the other acceptors' local states, the enabled proposals, and the
   * out-degrees.
   */
  count(line: LineCursor, pattern: LinePattern, enabledProposals: EnabledProposals | null): void {
    const {
      rowTables,
      context: {
        tally: { degrees },
      },
    } = this;
    const { occurrenceCounts, minMessages, states, degreeGroups } = pattern;
    const otherMessageCount = this.baseRunLength + line.messageCount;
    const otherStepCount = this.prepareCount + line.stepCount;
    occurrenceCounts[line.messageCount]!++;
    for (let position = 1; position < rowTables.length; position++) {
      const { visitCounts, acceptorTableIndices } = rowTables[position]!;
      for (
        let extraMessages = 0,
          index =
            (otherMessageCount + minMessages) * acceptorTableIndices.length +
            line.acceptorStateIndices[position]!;
        extraMessages < states.length;
        extraMessages++, index += acceptorTableIndices.length
      )
        visitCounts[index]! += states[extraMessages]!;
    }
    for (let index = 0; index < degreeGroups.length; index += 3)
      degrees[
        degreeIndex(
          otherMessageCount + degreeGroups[index]!,
          otherStepCount + degreeGroups[index + 1]!,
        )
      ]! += degreeGroups[index + 2]!;
    if (enabledProposals !== null)
      this.countProposals(otherMessageCount, otherStepCount, pattern, enabledProposals);
  }

  /**
   * Counts the enabled proposals, and corrects the out-degree histogram for each state in which a
   * proposal is enabled.
   */
  private countProposals(
    otherMessageCount: number,
    otherStepCount: number,
    { rows, firstRow }: LinePattern,
    enabledProposals: EnabledProposals,
  ): void {
    const {
      countersPerLevel,
      context: {
        tally: { counts, degrees },
      },
    } = this;
    const { messageCounts, firstStep } = this.rowTables[0]!;
    const promiseClasses = this.proposalCache!.firstPromiseClass;
    for (let word = 0; word < rows.length; word++) {
      for (
        let remainingBits = rows[word]! & enabledProposals.rows[(firstRow >>> 5) + word]!;
        remainingBits !== 0;
        remainingBits &= remainingBits - 1
      ) {
        const row = firstRow + word * 32 + lowestBit(remainingBits);
        const length = otherMessageCount + messageCounts[row]!;
        const degree = otherStepCount + firstStep[row + 1]! - firstStep[row]!;
        const proposals = enabledProposals.enabledProposalCounts[promiseClasses[row]!]!;
        counts[(length + 1) * countersPerLevel - 1]! += proposals;
        degrees[degreeIndex(length, degree)]!--;
        degrees[degreeIndex(length, degree + proposals)]!++;
      }
    }
  }

  /**
   * Converts the visit counters collected during the pass over the bitset to state counts and step
   * counts. Call it once, at the end of the pass.
   */
  finish(patterns: readonly LinePattern[]): void {
    const {
      countersPerLevel,
      context: { tally },
    } = this;
    const { messageCounts: messagesByRow, visitCounts: firstVisitCounts } = this.rowTables[0]!;
    for (const { occurrenceCounts, rows, firstRow, minMessages, states } of patterns) {
      const rowIndices = setBitIndices(rows);
      for (
        let otherMessageCount = 0;
        otherMessageCount < occurrenceCounts.length;
        otherMessageCount++
      ) {
        const occurrences = occurrenceCounts[otherMessageCount]!;
        if (occurrences === 0) continue;
        for (let extraMessages = 0; extraMessages < states.length; extraMessages++) {
          const stateCount = states[extraMessages]!;
          const length = this.baseRunLength + otherMessageCount + minMessages + extraMessages;
          tally.states[length]! += occurrences * stateCount;
          tally.counts[(length + 1) * countersPerLevel - 2]! +=
            occurrences * stateCount * this.prepareCount;
        }
        for (const bit of rowIndices)
          firstVisitCounts[
            (this.baseRunLength + otherMessageCount + messagesByRow[firstRow + bit]!) *
              messagesByRow.length +
              firstRow +
              bit
          ]! += occurrences;
      }
    }
    for (const { firstStep, stepInput, visitCounts, messageCounts } of new Set(this.rowTables)) {
      for (let index = 0; index < visitCounts.length; index++) {
        const occurrences = visitCounts[index]!;
        if (occurrences === 0) continue;
        const row = index % messageCounts.length;
        const base = ((index - row) / messageCounts.length) * countersPerLevel;
        for (let step = firstStep[row]!; step < firstStep[row + 1]!; step++)
          tally.counts[base + stepInput[step]!]! += occurrences;
      }
      visitCounts.fill(0);
    }
  }
}
