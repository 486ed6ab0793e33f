/** A frontier that remembers a run to each state, so that a node's part of that run can be replayed. */

import type { Cluster } from '../../../../../model/nodes/cluster.js';
import { ABSENT, IntList } from '../../tables.js';
import { NodeFrontier } from '../node-frontier.js';
import type { Views } from '../views.js';

/** Numbers states, and links each to its parent, which has a lower number. State 0 is the initial one. */
export class RunTree {
  private readonly links = new IntList();

  get size(): number {
    return this.links.length / 2;
  }

  get bytes(): number {
    return this.links.items.byteLength;
  }

  /** Returns the number of the new state. */
  add(parent: number, move: number): number {
    this.links.push(parent, move);
    return this.size - 1;
  }

  parentOf(state: number): number {
    return this.links.items[2 * state]!;
  }

  lastMoveTo(state: number): number {
    return this.links.items[2 * state + 1]!;
  }

  movesTo(state: number): number[] {
    const moves: number[] = [];
    for (let rest = state; rest > 0; rest = this.parentOf(rest)) moves.push(this.lastMoveTo(rest));
    return moves.reverse();
  }
}

/** After a complete search on one thread, the tree has a shortest run to each state. */
export interface RecordedRuns {
  readonly cluster: Cluster;
  readonly views: Views;
  readonly tree: RunTree;
}

export class RunRecorder<S, A> extends NodeFrontier<S, A> {
  private readonly tree = new RunTree();
  private sourceNumber = ABSENT;

  get runs(): RecordedRuns {
    return { cluster: this.cluster, views: this.views, tree: this.tree };
  }

  override get bufferBytes(): number {
    return super.bufferBytes + this.tree.bytes;
  }

  /** A deferred candidate would be enqueued after its parent has been replaced. */
  override get store(): undefined {
    return undefined;
  }

  override dequeue(): number {
    this.sourceNumber++;
    return super.dequeue();
  }

  override enqueue(): void {
    super.enqueue();
    this.tree.add(this.sourceNumber, this.candidate[this.nodeCount + 1]!);
  }
}
