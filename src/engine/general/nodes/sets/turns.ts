/** Lets the ordinary reduced search and the search on sets take turns, until one of them ends. */

import type { Cluster } from '../../../../../model/nodes/cluster.js';
import { isFatal, ModelError } from '../../model-error.js';
import type { GeneralSearch, GeneralSearchOptions } from '../../search.js';
import type { NodeFrontier } from '../node-frontier.js';
import type { ClusterProperty } from '../properties.js';
import { budgetFor, type Budget } from './budget.js';
import { SetSearch, type SetResult } from './set-search.js';
import { COSTS } from './work.js';

/** A smaller search ends before sets could gain much, and gives witnesses and full statistics. */
const MIN_STATES = 20_000;
const STATES_PER_TURN = 2_000;
/** Diagrams are never freed. Beyond the first size, they are kept only while they earn their work. */
const MAX_FREE_BYTES = 2 ** 27;
const MAX_BYTES = 2 ** 31;

/** The most states that one class of symmetric states can have. */
function classSizeOf({ nodes }: Cluster): number {
  let size = 1;
  for (const [index, { symmetric = false, group }] of nodes.entries())
    if (symmetric) size *= nodes.slice(0, index + 1).filter((node) => node.group === group).length;
  return size;
}

export class Turns {
  result: SetResult;
  /** Undefined once the sets have ended or been given up. */
  private sets:
    | { readonly search: SetSearch; readonly slices: Generator<undefined, SetResult> }
    | undefined;
  /** The states that the ordinary search has visited in all its passes. */
  private visitCount = 0;
  private callsOfSets = 0;

  constructor(
    private readonly cluster: Cluster,
    properties: readonly ClusterProperty[],
    private readonly frontier: NodeFrontier<unknown, unknown>,
    private readonly options: GeneralSearchOptions,
  ) {
    const canCheck = properties.every(({ kind }) => kind === 'state' || kind === 'possibility');
    if (!canCheck || options.setsAfter === Infinity) return;
    const search = new SetSearch(cluster, properties, frontier.views, options);
    this.sets = { search, slices: search.run() };
  }

  /** Returns once either search has ended. */
  *explore<S, A>(ordinary: GeneralSearch<S, A>): Generator<undefined, void> {
    const earlierVisits = this.visitCount;
    let pauseAt = this.options.setsAfter ?? MIN_STATES;
    for (; this.sets !== undefined; pauseAt = ordinary.distinct + STATES_PER_TURN) {
      yield* ordinary.explore(pauseAt);
      this.visitCount = earlierVisits + ordinary.distinct;
      if (ordinary.hasViolation) this.sets = undefined;
      if (!ordinary.canContinue()) break;
      yield* this.takeTurn(ordinary);
    }
  }

  private *takeTurn<S, A>(ordinary: GeneralSearch<S, A>): Generator<undefined, void> {
    while (this.sets !== undefined && ordinary.canContinue()) {
      const { search } = this.sets;
      const { free, earned } = this.budgetOf(search);
      const { work } = search.meter;
      const isTooLarge =
        search.bytes > (earned > free ? MAX_BYTES : MAX_FREE_BYTES) ||
        // The tables double, and for a moment both sizes exist.
        !ordinary.hasRoomFor(3 * search.bytes) ||
        this.options.heap?.isNearlyFull() === true;
      if (isTooLarge) this.sets = undefined;
      if (isTooLarge || (work > Math.max(free, earned) && !search.isConcluding)) return;
      if (this.runSlice()) return;
      ordinary.pollDuringPause({ states: Math.round(search.reachedCount), bytes: search.bytes });
      yield;
    }
  }

  private budgetOf({ reachedCount }: SetSearch): Budget {
    if (this.options.setsAfter !== undefined) return { free: 0, earned: Infinity };
    const { mergesRenamings, memoSize, views } = this.frontier;
    const ordinaryWork =
      this.visitCount * (mergesRenamings ? COSTS.class : COSTS.state) +
      memoSize * COSTS.view +
      (views.calls.callCount - this.callsOfSets) * COSTS.call;
    const lead = reachedCount / (mergesRenamings ? classSizeOf(this.cluster) : 1) / this.visitCount;
    // A turn of the ordinary search runs a little beyond its states.
    const limitUsed =
      (this.visitCount + 2 * STATES_PER_TURN) / (this.options.maxStates ?? Infinity);
    return budgetFor({ ordinaryWork, lead, callsOfSets: this.callsOfSets, limitUsed });
  }

  /** Returns true if the sets have ended. */
  private runSlice(): boolean {
    const { search, slices } = this.sets!;
    const { calls } = this.frontier.views;
    const { callCount } = calls;
    try {
      const slice = slices.next();
      this.callsOfSets += calls.callCount - callCount;
      search.meter.work += COSTS.call * (calls.callCount - callCount);
      if (slice.done !== true) return false;
      this.result = slice.value;
    } catch (error) {
      // The ordinary search meets any other error itself, with its run, unless a violation comes first.
      if (isFatal(error) || (search.isConcluding && error instanceof ModelError)) throw error;
      this.result = {
        kind: 'exception',
        message: error instanceof Error ? error.message : String(error),
      };
    }
    this.sets = undefined;
    return true;
  }
}
