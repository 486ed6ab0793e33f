/**
 * The sweep: exhaustive exploration without a queue or a hash table.
 *
 * States are grouped by the leader messages sent, and each group is a bitset with one bit per
 * possible state (see state-bitset.ts). An acceptor step leads to a higher index in the same
 * bitset, and a leader message to a later bitset, so this order is topological. When the single
 * pass arrives at a state, all its predecessors have been processed and its bit is final. The cost
 * is one bit per possible state, and one word operation moves up to 32 states. It requires a graded
 * space, where a state's level follows from its number of messages. sweep.test.ts requires the same
 * states, steps, levels and findings as the breadth-first search.
 */
import { ONE, setBits } from './bits.js';
import { firstEntry } from '../space/blocks.js';
import { bitsIn } from '../space/inputs.js';
import { unpack } from '../space/layout.js';
import type { Front } from './stripes.js';
import { Lifts } from '../space/lifts.js';
import type { LevelTally, PassMeans } from './pass-tables.js';
import { Pass } from './pass.js';
import { MAX_DEGREE } from '../bfs/part.js';
import type { Explored, Finding, Glimpse, Progress, SearchGoal } from '../bfs/search.js';
import { added } from '../bfs/search.js';
import type { Sheet } from './sheet.js';
import { messagesOf } from './sheet.js';
import type { Sheets } from './sheets.js';
import type { Space } from '../space/space.js';
import { Watch, isAfter } from '../invariants/watch.js';

/**
 * Distributes a sweep among threads. Each bitset is claimed once, or shared in stripes, and a layer
 * starts when the previous one is finished.
 */
export interface Team {
  /**
   * Claims the next free bitset of the layer, or one with unclaimed stripes. Returns null if there
   * is none.
   */
  readonly take: (layer: number) => Sheet | null;
  /** Returns the bitset's stripe scheduler, or null if one thread processes it whole. */
  readonly frontOf: (layer: number, bitset: Sheet) => Front | null;
  /** Reports that a whole bitset or a stripe of the layer is finished. */
  readonly finish: (layer: number) => void;
  /** Returns whether the layer is finished, after waiting briefly if it is not. */
  readonly isDone: (layer: number) => boolean;
  /** Publishes this thread's state count and memory use, and returns the totals of all threads. */
  readonly total: (states: number, bytes: number) => Met;
  /**
   * Publishes the length of this thread's shortest stopping finding (Infinity for none), and
   * returns the minimum over all threads.
   */
  readonly bound: (length: number) => number;
  /** Returns whether the bitset has any reached state. An empty bitset is never striped. */
  readonly isReached: (bitset: Sheet) => boolean;
  /** Marks states as reached in a bitset that other threads may also write to. */
  readonly reach: PassMeans['reach'];
}

export type Met = Pick<Progress, 'states' | 'bytes'>;

function singleThreadScheduler({ layers }: Sheets): Team {
  const iterators = layers.map((layer) => layer.values());
  return {
    take: (layer) => iterators[layer]!.next().value ?? null,
    frontOf: () => null,
    finish: () => undefined,
    isDone: () => true,
    total: (states, bytes) => ({ states, bytes }),
    bound: (length) => length,
    isReached: ({ bits }) => bits !== null,
    reach: markReached,
  };
}

/** One thread's counts and findings. */
export interface SweepPart extends LevelTally {
  readonly found: ReadonlyMap<number, { readonly length: number; readonly key: Uint32Array }>;
  readonly bytes: number;
  /** The number of states visited. */
  readonly met: number;
}

/**
 * Estimates the cost of a pass. The larger a bitset is, the smaller the share of its states that is
 * reached.
 */
const estimateWork = ({ size }: Sheet): number => Math.sqrt(size);

/** Estimates the work that precedes each bitset, and the total. */
function estimateSchedule({ layers }: Sheets): {
  readonly before: ReadonlyMap<Sheet, number>;
  readonly work: number;
} {
  const before = new Map<Sheet, number>();
  let work = 0;
  for (const bitset of layers.flat()) {
    before.set(bitset, work);
    work += estimateWork(bitset);
  }
  return { before, work };
}

/** Marks states as reached, and allocates the bitset on first use. */
function markReached(bitset: Sheet, firstState: number, states: Uint32Array, words: number): void {
  bitset.bits ??= new Uint32Array(bitset.words);
  setBits(bitset.bits, firstState, states, words);
}

export class Sweep {
  private bytes = 0;
  private states = 0;
  private readonly watch: Watch;
  private readonly said: readonly Int32Array[];
  private readonly tally: LevelTally;
  private readonly startLength: number;

  constructor(
    private readonly space: Space,
    private readonly goal: SearchGoal,
    private readonly sheets: Sheets,
  ) {
    this.watch = new Watch(space, goal.properties);
    this.said = messagesOf(space);
    this.startLength = this.lengthOf(sheets.first, sheets.start);
    const levels = sheets.longest - this.startLength + 2;
    this.tally = {
      states: new Float64Array(levels),
      counts: new Float64Array(levels * this.width),
      degrees: new Float64Array(levels * (MAX_DEGREE + 1)),
    };
  }

  private get width(): number {
    return this.space.inputs.actions.length + 2;
  }

  /** Processes the bitsets that this thread claims, yielding progress periodically. */
  *run(scheduler: Team = singleThreadScheduler(this.sheets)): Generator<Progress, SweepPart> {
    const { space, sheets: sweepLayout, said, watch: monitor, tally } = this;
    const visitCounts = said.map(() => new Float64Array(tally.states.length * sweepLayout.widest));
    const context: PassMeans = {
      space,
      sheets: sweepLayout,
      said,
      met: visitCounts,
      watch: monitor,
      tally,
      reach: scheduler.reach,
      lifts: new Lifts(space.blocks, space.inputs, space.canonical),
    };
    scheduler.reach(sweepLayout.first, this.indexOf(sweepLayout.first, sweepLayout.start), ONE, 1);
    const { before, work } = estimateSchedule(sweepLayout);
    for (const layerIndex of sweepLayout.layers.keys()) {
      for (
        let bitset = scheduler.take(layerIndex);
        bitset !== null;
        bitset = scheduler.take(layerIndex)
      ) {
        const stripeScheduler = scheduler.frontOf(layerIndex, bitset);
        if (scheduler.isReached(bitset)) {
          const pass = new Pass(context, bitset, this.startLength);
          const precedingWork = before.get(bitset)!;
          const currentProgress = (): Progress => ({
            ...scheduler.total(this.states, this.bytes + pass.bytes),
            done: (precedingWork + pass.done * estimateWork(bitset)) / work,
          });
          for (const _ of stripeScheduler === null
            ? this.whole(pass, scheduler)
            : this.striped(pass, scheduler, stripeScheduler, layerIndex))
            yield currentProgress();
          pass.finish();
          this.bytes += pass.bytes;
        }
        if (stripeScheduler === null) scheduler.finish(layerIndex);
      }
      const nextBitset = sweepLayout.layers[layerIndex + 1]?.[0];
      while (!scheduler.isDone(layerIndex))
        yield {
          ...scheduler.total(this.states, this.bytes),
          done: nextBitset === undefined ? 1 : before.get(nextBitset)! / work,
        };
    }
    return this.part;
  }

  /** This thread's counts and findings so far. */
  get part(): SweepPart {
    const { watch: monitor, tally, bytes, states: met } = this;
    return {
      ...tally,
      found: new Map(
        [...monitor.found].map(([index, key]) => [index, { length: monitor.lengths[index]!, key }]),
      ),
      bytes,
      met,
    };
  }

  private *whole(pass: Pass, scheduler: Team): Generator<undefined, void> {
    pass.enterAll();
    yield* this.through(pass, scheduler);
  }

  /** Claims and processes stripes of the bitset until none is left. */
  private *striped(
    pass: Pass,
    scheduler: Team,
    stripeScheduler: Front,
    layer: number,
  ): Generator<undefined, void> {
    const dependencies = pass.stripesBefore();
    for (let stripe = stripeScheduler.take(); stripe >= 0; stripe = stripeScheduler.take()) {
      const width = pass.widthOf(stripe);
      for (let row = 0; row < width;) {
        const readyRows = Math.min(
          width,
          stripeScheduler.openTo(stripe, dependencies[stripe]!, row),
        );
        // Yield here, so that tests that interleave threads can expose a bound that is too high.
        yield;
        if (readyRows <= row) continue;
        pass.enter(stripe, row, readyRows);
        yield* this.through(pass, scheduler);
        row = readyRows;
      }
      stripeScheduler.close(stripe);
      scheduler.finish(layer);
    }
  }

  /** Processes the pass's current range, yielding between slices. */
  private *through(pass: Pass, scheduler: Team): Generator<undefined, void> {
    for (;;) {
      this.states += pass.goOn(scheduler.bound(this.stopAt));
      if (pass.isThrough) return;
      yield;
    }
  }

  /**
   * Returns the findings of an interrupted sweep. They are real, but shorter counterexamples may
   * exist.
   */
  glimpse(threadResults: readonly SweepPart[]): Glimpse {
    const findings = [...pickShortestFindings(threadResults)].map(
      ([index, { length, key }]): Finding => ({
        property: this.goal.properties[index]!.name,
        length,
        key,
      }),
    );
    return {
      findings,
      met: threadResults.reduce((sum, { met }) => sum + met, 0),
      among: (keys, level) => this.among(keys, level),
    };
  }

  /**
   * Combines the results of all threads. After a stopping finding, it reports only the levels that
   * a breadth-first search would have covered.
   */
  sum(threadResults: readonly SweepPart[]): Explored {
    const shortestFindings = pickShortestFindings(threadResults);
    const { properties, stopAt } = this.goal;
    const lastLevel = Math.min(
      ...[...shortestFindings].map(([index, { length }]) =>
        stopAt?.(properties[index]!.name) ? length : Infinity,
      ),
    );
    const totals = sumTallies(threadResults);
    // No level before the last one is empty.
    const levels = [
      ...totals.states.subarray(0, Math.min(totals.states.length, lastLevel + 1)),
    ].filter((states) => states > 0);
    const findings = [...shortestFindings]
      .filter(([, { length }]) => length <= lastLevel)
      .sort(
        ([indexA, { length }], [indexB, { length: otherLength }]) =>
          length - otherLength || indexA - indexB,
      )
      .map(([index, { length, key }]): Finding => ({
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
          counts: sumUpToLastLevel(totals.counts, this.width),
          degrees: sumUpToLastLevel(totals.degrees, MAX_DEGREE + 1),
        },
      ],
      among: (keys, level) => this.among(keys, level),
    };
  }

  /** The length of this thread's shortest finding that ends the exploration, or Infinity. */
  private get stopAt(): number {
    const { properties, stopAt } = this.goal;
    return properties.reduce(
      (shortestLength, { name }, index) =>
        stopAt?.(name) ? Math.min(shortestLength, this.watch.lengths[index]!) : shortestLength,
      Infinity,
    );
  }

  /** Returns the index of the state in which each acceptor has the given row. */
  private indexOf({ terms, widest }: Sheet, rows: Int32Array): number {
    const sorted = rows.slice();
    this.space.canonical.sort(sorted);
    return Array.from(
      this.sheets.seats.acceptor,
      (acceptor, position) => terms[position * widest + sorted[acceptor]!]!,
    ).reduce((sum, term) => sum + term, 0);
  }

  /** Returns the total number of messages in the state in which each acceptor has the given row. */
  private lengthOf(
    { sent: sentMessages, block, places: rowOffsets }: Sheet,
    rows: Int32Array,
  ): number {
    const { blocks } = this.space;
    return rows.reduce((sum, row, acceptor) => {
      const machineId = blocks.kindOf[acceptor]!;
      return (
        sum +
        this.said[machineId]![
          blocks.row[firstEntry(blocks, acceptor, block) + rowOffsets[machineId]![row]!]!
        ]!
      );
    }, bitsIn(sentMessages));
  }

  private among(keys: readonly Uint32Array[], level: number): Uint32Array[] {
    const { blocks, layout } = this.space;
    const rowOffsets = new Int32Array(blocks.kindOf.length);
    return keys.filter((key) => {
      const bitset = this.sheets.bySent.get(unpack(layout, key, 0, rowOffsets));
      if (bitset === undefined) return false;
      const rows = rowOffsets.map(
        (rowOffset, acceptor) => bitset.numbers[blocks.kindOf[acceptor]!]![rowOffset]!,
      );
      return (
        !rows.includes(-1) &&
        bitset.has(this.indexOf(bitset, rows)) &&
        this.lengthOf(bitset, rows) - this.startLength === level
      );
    });
  }
}

/** Picks each property's shortest finding. Ties go to the largest state. */
function pickShortestFindings(threadResults: readonly SweepPart[]): SweepPart['found'] {
  const best = new Map<number, { readonly length: number; readonly key: Uint32Array }>();
  for (const [index, finding] of threadResults.flatMap(({ found }) => [...found])) {
    const current = best.get(index);
    if (
      current === undefined ||
      finding.length < current.length ||
      (finding.length === current.length && isAfter(finding.key, 0, current.key))
    )
      best.set(index, finding);
  }
  return best;
}

function sumTallies(threadResults: readonly LevelTally[]): LevelTally {
  const sumOf = (select: (tally: LevelTally) => Float64Array): Float64Array =>
    added(threadResults.map(select));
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
