/**
 * The sweep: exhaustive exploration without a queue or a hash table.
 *
 * States are grouped by the leader messages sent, and each group is a bitset with one bit per
 * possible state (see state-bitset.ts). An acceptor step leads to a higher index in the same
 * bitset, and a leader message to a later bitset, so this order is topological. When the single
 * pass arrives at a state, all its predecessors have been processed and its bit is final. The cost
 * is one bit per possible state, and one word operation moves up to 32 states. It requires a graded
 * space, where a state's level follows from its number of messages. sweep.slow.test.ts requires the same
 * states, steps, levels and findings as the breadth-first search.
 */

import { sizeOf } from '../../../../model/quorum.js';
import type { Progress } from '../../search-limits.js';
import { MAX_DEGREE } from '../bfs/partition.js';
import {
  type StrategyOutcome,
  type SearchFinding,
  type PartialSweep,
  type SearchGoal,
  sumArrays,
} from '../bfs/search.js';
import { PropertyMonitor, isKeyGreater } from '../invariants/property-monitor.js';
import { BlockTransitions } from '../space/block-transitions.js';
import { firstEntry } from '../space/blocks.js';
import { unpackState } from '../space/layout.js';
import type { StateSpace } from '../space/space.js';
import { SINGLE_BIT, setBits } from './bits.js';
import type { LevelTally, PassContext } from './pass-tables.js';
import { BitsetPass } from './pass.js';
import { type StateBitset, messageCountsByRow } from './state-bitset.js';
import type { StripeScheduler } from './stripes.js';
import type { SweepLayout } from './sweep-layout.js';

/**
 * Distributes the state bitsets among threads. A bitset is either claimed by one thread or split
 * into parts (stripes). Bitsets with equally many leader messages form a layer, and a layer starts
 * when the previous layer is finished.
 */
export interface SweepScheduler {
  /**
   * Claims the next state bitset for this thread, from the group (`layer`) of bitsets with equally
   * many leader messages. The result is an unclaimed bitset, a shared bitset that still has
   * unclaimed parts, or null if there is neither.
   */
  readonly claim: (layer: number) => StateBitset | null;
  /**
   * Returns the scheduler that splits the bitset among threads, or null if a single thread
   * processes the whole bitset.
   */
  readonly stripeSchedulerOf: (layer: number, bitset: StateBitset) => StripeScheduler | null;
  /**
   * Reports that this thread has finished one state bitset, or one part of a shared bitset. `layer`
   * identifies the group of bitsets with equally many leader messages.
   */
  readonly finish: (layer: number) => void;
  /**
   * Returns whether all state bitsets in one group (`layer`) with equally many leader messages are
   * finished. Waits briefly if some are not.
   */
  readonly isDone: (layer: number) => boolean;
  /** Publishes this thread's state count and memory use, and returns the totals of all threads. */
  readonly shareProgress: (states: number, bytes: number) => SweepTotals;
  /**
   * Publishes the length of this thread's shortest counterexample that ends the exploration
   * (Infinity if it has none), and returns the minimum over all threads.
   */
  readonly shareStopLength: (length: number) => number;
  /**
   * Returns whether the bitset has any reached state. An empty bitset is never split among threads.
   */
  readonly isReached: (bitset: StateBitset) => boolean;
  /** Marks states as reached in a bitset that other threads may also write to. */
  readonly markReached: PassContext['markReached'];
}

export type SweepTotals = Pick<Progress, 'states' | 'bytes'>;

function singleThreadScheduler({ layers }: SweepLayout): SweepScheduler {
  const iterators = layers.map((layer) => layer.values());
  return {
    claim: (layer) => iterators[layer]!.next().value ?? null,
    stripeSchedulerOf: () => null,
    finish: () => undefined,
    isDone: () => true,
    shareProgress: (states, bytes) => ({ states, bytes }),
    shareStopLength: (length) => length,
    isReached: ({ bits }) => bits !== null,
    markReached,
  };
}

/** The state counts, violations and witnesses that one thread found during bitset enumeration. */
export interface ThreadSweepResult extends LevelTally {
  readonly findings: ReadonlyMap<number, { readonly length: number; readonly key: Uint32Array }>;
  readonly bytes: number;
  /** The number of states visited. */
  readonly visitedCount: number;
}

/**
 * Estimates the cost of processing a bitset. The cost grows more slowly than the size, because a
 * smaller fraction of a large bitset's states is reachable.
 */
const estimateWork = ({ size }: StateBitset): number => Math.sqrt(size);

/**
 * Estimates, for progress reports, the amount of work that precedes each bitset and the total
 * amount of work.
 */
function estimateSchedule({ layers }: SweepLayout): {
  readonly workBefore: ReadonlyMap<StateBitset, number>;
  readonly totalWork: number;
} {
  const workBefore = new Map<StateBitset, number>();
  let totalWork = 0;
  for (const bitset of layers.flat()) {
    workBefore.set(bitset, totalWork);
    totalWork += estimateWork(bitset);
  }
  return { workBefore, totalWork };
}

/** Marks states as reached, and allocates the bitset on first use. */
function markReached(
  bitset: StateBitset,
  firstState: number,
  states: Uint32Array,
  words: number,
): void {
  bitset.bits ??= new Uint32Array(bitset.wordCount);
  setBits(bitset.bits, firstState, states, words);
}

export class Sweep {
  private bytes = 0;
  private states = 0;
  private readonly monitor: PropertyMonitor;
  private readonly messageCounts: readonly Int32Array[];
  private readonly tally: LevelTally;
  private readonly startLength: number;

  constructor(
    private readonly space: StateSpace,
    private readonly goal: SearchGoal,
    private readonly sweepLayout: SweepLayout,
  ) {
    this.monitor = new PropertyMonitor(space, goal.properties);
    this.messageCounts = messageCountsByRow(space);
    this.startLength = this.messageCountOf(sweepLayout.startBitset, sweepLayout.startRows);
    const levels = sweepLayout.maxMessages - this.startLength + 2;
    this.tally = {
      states: new Float64Array(levels),
      counts: new Float64Array(levels * this.countersPerLevel),
      degrees: new Float64Array(levels * (MAX_DEGREE + 1)),
    };
  }

  private get countersPerLevel(): number {
    return this.space.inputs.actions.length + 2;
  }

  /** Processes the bitsets that this thread claims, yielding progress periodically. */
  *run(
    scheduler: SweepScheduler = singleThreadScheduler(this.sweepLayout),
  ): Generator<Progress, ThreadSweepResult> {
    const { space, sweepLayout, messageCounts, monitor, tally } = this;
    const visitCounts = messageCounts.map(
      () => new Float64Array(tally.states.length * sweepLayout.maxRows),
    );
    const context: PassContext = {
      space,
      sweepLayout,
      messageCounts,
      visitCounts,
      monitor,
      tally,
      markReached: scheduler.markReached,
      blockTransitions: new BlockTransitions(space.blocks, space.canonicalizer),
    };
    scheduler.markReached(
      sweepLayout.startBitset,
      this.indexOf(sweepLayout.startBitset, sweepLayout.startRows),
      SINGLE_BIT,
      1,
    );
    const { workBefore, totalWork } = estimateSchedule(sweepLayout);
    for (const layerIndex of sweepLayout.layers.keys()) {
      for (
        let bitset = scheduler.claim(layerIndex);
        bitset !== null;
        bitset = scheduler.claim(layerIndex)
      ) {
        const stripeScheduler = scheduler.stripeSchedulerOf(layerIndex, bitset);
        if (scheduler.isReached(bitset)) {
          const pass = new BitsetPass(context, bitset, this.startLength);
          const precedingWork = workBefore.get(bitset)!;
          const currentProgress = (): Progress => ({
            ...scheduler.shareProgress(this.states, this.bytes + pass.bytes),
            done: (precedingWork + pass.doneFraction * estimateWork(bitset)) / totalWork,
          });
          for (const _ of stripeScheduler === null
            ? this.processWholeBitset(pass, scheduler)
            : this.processStripes(pass, scheduler, stripeScheduler, layerIndex))
            yield currentProgress();
          pass.finish();
          this.bytes += pass.bytes;
        }
        if (stripeScheduler === null) scheduler.finish(layerIndex);
      }
      const nextBitset = sweepLayout.layers[layerIndex + 1]?.[0];
      while (!scheduler.isDone(layerIndex))
        yield {
          ...scheduler.shareProgress(this.states, this.bytes),
          done: nextBitset === undefined ? 1 : workBefore.get(nextBitset)! / totalWork,
        };
    }
    return this.threadResult;
  }

  /** The counts, violations and witnesses that this thread has found so far. */
  get threadResult(): ThreadSweepResult {
    const { monitor, tally, bytes, states: visitedCount } = this;
    return {
      ...tally,
      findings: new Map(
        [...monitor.findingKeys].map(([index, key]) => [
          index,
          { length: monitor.findingLengths[index]!, key },
        ]),
      ),
      bytes,
      visitedCount,
    };
  }

  private *processWholeBitset(
    pass: BitsetPass,
    scheduler: SweepScheduler,
  ): Generator<undefined, void> {
    pass.startFullPass();
    yield* this.finishRange(pass, scheduler);
  }

  /** Claims and processes stripes (parts) of a shared bitset until all stripes are claimed. */
  private *processStripes(
    pass: BitsetPass,
    scheduler: SweepScheduler,
    stripeScheduler: StripeScheduler,
    layer: number,
  ): Generator<undefined, void> {
    const dependencies = pass.stripeDependencies();
    for (let stripe = stripeScheduler.claim(); stripe >= 0; stripe = stripeScheduler.claim()) {
      const width = pass.stripeWidthOf(stripe);
      for (let row = 0; row < width;) {
        const readyRows = Math.min(
          width,
          stripeScheduler.waitForReadyStates(stripe, dependencies[stripe]!, row),
        );
        // Yield here, so that tests can interleave threads and detect whether a part of the bitset
        // is processed before the parts that it depends on.
        yield;
        if (readyRows <= row) continue;
        pass.startStripePass(stripe, row, readyRows);
        yield* this.finishRange(pass, scheduler);
        row = readyRows;
      }
      stripeScheduler.finish(stripe);
      scheduler.finish(layer);
    }
  }

  /** Processes the current range of bitset indices to its end, yielding periodically. */
  private *finishRange(pass: BitsetPass, scheduler: SweepScheduler): Generator<undefined, void> {
    for (;;) {
      this.states += pass.processSlice(
        scheduler.shareStopLength(this.stoppingCounterexampleLength),
      );
      if (pass.isFinished) return;
      yield;
    }
  }

  /**
   * Returns the violations and witnesses found before the enumeration was interrupted. The
   * violations are real, but shorter counterexamples may exist.
   */
  partialResult(threadResults: readonly ThreadSweepResult[]): PartialSweep {
    const findings = [...pickShortestFindings(threadResults)].map(
      ([index, { length, key }]): SearchFinding => ({
        property: this.goal.properties[index]!.name,
        length,
        key,
      }),
    );
    return {
      findings,
      visitedCount: threadResults.reduce((sum, { visitedCount }) => sum + visitedCount, 0),
      filterInLevel: (keys, level) => this.filterInLevel(keys, level),
    };
  }

  /**
   * Combines the results of all threads. If a violation ended the exploration, the result includes
   * only the levels that a breadth-first search would have covered.
   */
  combineThreadResults(threadResults: readonly ThreadSweepResult[]): StrategyOutcome {
    const shortestFindings = pickShortestFindings(threadResults);
    const { properties, shouldStopAt } = this.goal;
    const lastLevel = Math.min(
      ...[...shortestFindings].map(([index, { length }]) =>
        shouldStopAt?.(properties[index]!.name) ? length : Infinity,
      ),
    );
    const totals = sumTallies(threadResults);
    // Breadth-first levels without states occur only at the end, so removing them does not change
    // the index of any other level.
    const levels = [
      ...totals.states.subarray(0, Math.min(totals.states.length, lastLevel + 1)),
    ].filter((states) => states > 0);
    const findings = [...shortestFindings]
      .filter(([, { length }]) => length <= lastLevel)
      .sort(
        ([indexA, { length }], [indexB, { length: otherLength }]) =>
          length - otherLength || indexA - indexB,
      )
      .map(([index, { length, key }]): SearchFinding => ({
        property: properties[index]!.name,
        length,
        key,
      }));
    const complete = lastLevel === Infinity;
    const sumUpToLastLevel = (numbers: Float64Array, width: number): Float64Array =>
      sumColumns(numbers.subarray(0, Math.min(numbers.length, lastLevel * width)), width);
    return {
      result: {
        distinct: levels.reduce((sum, states) => sum + states, 0),
        levels,
        findings,
        complete,
        limit: null,
        exploredLength: levels.length - 1,
        frontier: complete ? 0 : levels.at(-1)!,
        bytes: threadResults.reduce((sum, { bytes }) => sum + bytes, 0),
      },
      tallies: [
        {
          counts: sumUpToLastLevel(totals.counts, this.countersPerLevel),
          degrees: sumUpToLastLevel(totals.degrees, MAX_DEGREE + 1),
        },
      ],
      filterInLevel: (keys, level) => this.filterInLevel(keys, level),
    };
  }

  /**
   * The length of this thread's shortest counterexample that ends the exploration, or Infinity if
   * it has none.
   */
  private get stoppingCounterexampleLength(): number {
    const { properties, shouldStopAt } = this.goal;
    return properties.reduce(
      (shortestLength, { name }, index) =>
        shouldStopAt?.(name)
          ? Math.min(shortestLength, this.monitor.findingLengths[index]!)
          : shortestLength,
      Infinity,
    );
  }

  /**
   * Returns the bitset index of the cluster state whose acceptors are in the local states `rows`.
   */
  private indexOf({ rankTerms, maxRows }: StateBitset, rows: Int32Array): number {
    const sortedRows = rows.slice();
    this.space.canonicalizer.sort(sortedRows);
    return Array.from(
      this.sweepLayout.positions.acceptor,
      (acceptor, position) => rankTerms[position * maxRows + sortedRows[acceptor]!]!,
    ).reduce((sum, term) => sum + term, 0);
  }

  /**
   * Returns the total number of messages sent in the cluster state whose acceptors are in the local
   * states `rows`.
   */
  private messageCountOf(
    { sentMessages, block, rowOffsets }: StateBitset,
    rows: Int32Array,
  ): number {
    const { blocks } = this.space;
    return rows.reduce((sum, row, acceptor) => {
      const machineId = blocks.machineIdOf[acceptor]!;
      return (
        sum +
        this.messageCounts[machineId]![
          blocks.originalStateIndices[
            firstEntry(blocks, acceptor, block) + rowOffsets[machineId]![row]!
          ]!
        ]!
      );
    }, sizeOf(sentMessages));
  }

  private filterInLevel(keys: readonly Uint32Array[], level: number): Uint32Array[] {
    const { blocks, layout } = this.space;
    const rowOffsets = new Int32Array(blocks.machineIdOf.length);
    return keys.filter((key) => {
      const bitset = this.sweepLayout.bitsetByMessages.get(unpackState(layout, key, 0, rowOffsets));
      if (bitset === undefined) return false;
      const rows = rowOffsets.map(
        (rowOffset, acceptor) => bitset.rowByOffset[blocks.machineIdOf[acceptor]!]![rowOffset]!,
      );
      return (
        !rows.includes(-1) &&
        bitset.has(this.indexOf(bitset, rows)) &&
        this.messageCountOf(bitset, rows) - this.startLength === level
      );
    });
  }
}

/**
 * Picks the shortest counterexample or witness for each property. Among equally short runs, picks
 * the one that ends in the largest packed state.
 */
function pickShortestFindings(
  threadResults: readonly ThreadSweepResult[],
): ThreadSweepResult['findings'] {
  const shortestFindings = new Map<
    number,
    { readonly length: number; readonly key: Uint32Array }
  >();
  for (const [index, finding] of threadResults.flatMap(({ findings }) => [...findings])) {
    const shortestFinding = shortestFindings.get(index);
    if (
      shortestFinding === undefined ||
      finding.length < shortestFinding.length ||
      (finding.length === shortestFinding.length &&
        isKeyGreater(finding.key, 0, shortestFinding.key))
    )
      shortestFindings.set(index, finding);
  }
  return shortestFindings;
}

function sumTallies(threadResults: readonly LevelTally[]): LevelTally {
  const sumOf = (select: (tally: LevelTally) => Float64Array): Float64Array =>
    sumArrays(threadResults.map(select));
  return {
    states: sumOf(({ states }) => states),
    counts: sumOf(({ counts }) => counts),
    degrees: sumOf(({ degrees }) => degrees),
  };
}

function sumColumns(numbers: Float64Array, width: number): Float64Array {
  const sums = new Float64Array(width);
  numbers.forEach((value, index) => (sums[index % width]! += value));
  return sums;
}
