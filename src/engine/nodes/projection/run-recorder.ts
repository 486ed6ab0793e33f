/** A frontier that remembers a run to each view, so that a node's part of that run can be replayed. */
import type { Cluster } from '../../../../model/nodes/cluster.js';
import { NodeFrontier } from '../node-frontier.js';
import { ABSENT, IntList } from '../tables.js';
import type { Views } from '../views.js';
import { CRASH_EXPANSIONS, EXPANSIONS } from '../views.js';

/** Pairs of a view and the number of the first state that has it. */
export type FirstStates = IntList;

/** The result of a complete search on one thread. */
export interface RecordedRuns {
  readonly cluster: Cluster;
  readonly views: Views;
  readonly firstStates: FirstStates;
  /** The same, among the states that allow a further crash. */
  readonly firstStatesWithCrash: FirstStates;
  /** Returns the moves of a shortest run to the state with this number. */
  movesTo(state: number): number[];
}

export class RunRecorder<S, A> extends NodeFrontier<S, A> {
  private readonly firstStates = new IntList();
  private readonly firstStatesWithCrash = new IntList();
  /** For each state, its parent and the move from there. */
  private readonly links = new IntList();
  private sourceNumber = ABSENT;

  get runs(): RecordedRuns {
    const { cluster, views, firstStates, firstStatesWithCrash, links } = this;
    const movesTo = (state: number): number[] => {
      const moves: number[] = [];
      for (let rest = state; rest > 0; rest = links.items[2 * rest]!)
        moves.push(links.items[2 * rest + 1]!);
      return moves.reverse();
    };
    return { cluster, views, firstStates, firstStatesWithCrash, movesTo };
  }

  override get bufferBytes(): number {
    return super.bufferBytes + this.links.items.byteLength + this.firstStates.items.byteLength;
  }

  /** A deferred candidate would be enqueued after its parent has been replaced. */
  override get store(): undefined {
    return undefined;
  }

  override dequeue(): number {
    const stepCount = super.dequeue();
    const { source, nodeCount } = this;
    const table = this.views.table.items;
    const canCrash = source[nodeCount]! < this.cluster.maxCrashes;
    const state = ++this.sourceNumber;
    for (let node = 0; node < nodeCount; node++) {
      const view = source[node]!;
      if (table[view + EXPANSIONS] === 1) this.firstStates.push(view, state);
      if (canCrash && table[view + CRASH_EXPANSIONS] === 1)
        this.firstStatesWithCrash.push(view, state);
    }
    return stepCount;
  }

  override enqueue(): void {
    super.enqueue();
    this.links.push(this.sourceNumber, this.candidate[this.nodeCount + 1]!);
  }
}
