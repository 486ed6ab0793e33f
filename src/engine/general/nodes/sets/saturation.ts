/**
 * Computes the reachable states by saturation (Ciardo, Lüttgen and Siminiceanu, 2001). A set is
 * *closed* if no move that begins at its level or below leaves it, except by sending a dead message.
 * Every child is closed before it is used, which keeps the diagrams small. Calls only go down, so
 * each level builds one diagram at a time, in its cells.
 */

import { ABSENT } from '../../tables.js';
import { Channels } from './channels.js';
import { EDGES, EMPTY, END, LEVEL, UNIT, type Diagram } from './diagrams.js';
import { InboxSteps } from './inbox-steps.js';
import type { Cell, Level, Move, Operation } from './layout.js';
import { Moves } from './moves.js';
import type { Pass } from './pass.js';
import { COSTS } from './work.js';

/** Approximates the order in which moves lead through the cells, so that few are expanded twice. */
const comesBefore = ({ depths }: Level, cell: Cell, other: Cell): boolean =>
  (depths[cell.local]! - depths[other.local]! || other.envelopes.length - cell.envelopes.length) <
  0;

export class Saturation {
  private readonly moves: Moves;
  private readonly channels: Channels[];
  private readonly inboxSteps: InboxSteps[];
  private readonly losesMessages: boolean;
  /** The levels above this one have only their initial cell so far. */
  private topLevel = 0;

  constructor(private readonly pass: Pass) {
    const { nodeLevels } = pass.layout;
    const { network } = pass.cluster;
    this.moves = new Moves(pass);
    this.channels = nodeLevels.map(({ node }) => new Channels(pass, node));
    this.inboxSteps = nodeLevels.map((level) => new InboxSteps(pass, this.moves, level));
    this.losesMessages = network !== 'persistent' && network.loss === true;
  }

  /** Returns the reachable states. Yields after each slice of work. */
  *run(): Generator<undefined, Diagram> {
    const { levels } = this.pass.layout;
    const initial = levels.map((level) => this.moves.initialCellOf(level));
    let set = UNIT;
    for (const level of [...levels].reverse()) {
      this.topLevel = level.index;
      const cell = initial[level.index]!;
      this.add(level, cell, this.withoutDead(level, cell, set));
      yield* this.close(level);
      set = this.takeDiagram(level);
    }
    return set;
  }

  /** While `run` is suspended, returns some of the states that it has reached. */
  reachedSoFar(): Diagram {
    const { layout, diagrams } = this.pass;
    let set = this.diagramOf(layout.levels[this.topLevel]!);
    for (let index = this.topLevel - 1; index >= 0; index--) set = diagrams.prefixed(index, 0, set);
    return set;
  }

  /** While `run` is suspended, estimates how many states it has reached. */
  roughStateCount(): number {
    const { layout, diagrams } = this.pass;
    let count = 0;
    for (const { filled } of layout.levels)
      for (const { child } of filled) count += diagrams.roughSizeOf(child);
    return count;
  }

  /** A generator is slow to create, so `apply` is called only if this returns `ABSENT`. */
  private knownImage(set: Diagram, operation: Operation | undefined): Diagram {
    return operation === undefined ? set : this.pass.diagrams.recall(set, operation.key);
  }

  /** Applies the operation and closes the result. The set is closed, unless it `recloses`. */
  private *apply(set: Diagram, operation: Operation): Generator<undefined, Diagram> {
    const { diagrams, layout, meter } = this.pass;
    meter.work += COSTS.operation;
    if (meter.shouldYield()) yield;
    const { words } = diagrams;
    const level = layout.levels[words[set + LEVEL]!]!;
    const isHere = level === operation.level;
    const below = isHere ? operation.next : operation;
    let mayBeOpen = operation.recloses;
    for (let edge = set + EDGES; edge < words[set + END]!; edge += 2) {
      const cell = level.cells[words[edge]!]!;
      const child = words[edge + 1]!;
      const target = isHere
        ? (operation.targets.get(cell) ?? this.moves.learnTarget(operation, cell))
        : cell;
      let image = this.knownImage(child, below);
      if (image === ABSENT) image = yield* this.apply(child, below!);
      mayBeOpen ||= target !== cell || image !== child;
      this.add(level, target, this.withoutDead(level, target, image));
    }
    if (mayBeOpen && (level.kind !== 'channel' || this.losesMessages)) yield* this.close(level);
    return diagrams.remember(set, operation.key, this.takeDiagram(level));
  }

  /** Makes the moves that begin at the level, until they add nothing to its cells. */
  private *close(level: Level): Generator<undefined, void> {
    const { meter } = this.pass;
    const { filled, queue } = level;
    for (let index = filled.length - 1; index >= 0; index--) this.enqueue(level, filled[index]!);
    for (let cell = queue.pop(); cell !== undefined; cell = queue.pop()) {
      if (cell.moves === undefined) this.moves.learnMoves(level, cell);
      const before = cell.expandedChild;
      // The moves that keep the cell come first, so that the others are made once, on a full child.
      while (cell.pending.length > 0 || cell.child !== cell.expandedChild) {
        meter.work += COSTS.operation;
        if (meter.shouldYield()) yield;
        if (cell.pending.length > 0) {
          const { set, operation } = cell.pending.pop()!;
          let image = this.knownImage(set, operation);
          if (image === ABSENT) image = yield* this.apply(set, operation);
          this.add(level, cell, this.withoutDead(level, cell, image));
        } else {
          if (cell.inboxSteps.length > 0) yield* this.inboxSteps[level.node]!.learn(cell);
          cell.expandedChild = cell.child;
          this.expand(level, cell, true);
        }
      }
      if (cell.child !== before) this.expand(level, cell, false);
      cell.isQueued = false;
    }
  }

  /** Makes either the moves that keep the cell, or the others. */
  private expand(level: Level, cell: Cell, keepsCell: boolean): void {
    const { child } = cell;
    for (const move of cell.moves!)
      if ((move.target === cell) === keepsCell)
        this.follow(level, move, this.withoutDead(level, move.target, child));
    if (level.kind !== 'node') return;
    // A delivery leaves a set closed, because the levels below never read the channel.
    const channels = this.channels[level.node]!;
    for (const id of channels.deliverableIn(child))
      for (const move of cell.deliveries?.get(id) ?? this.moves.learnDelivery(level, cell, id))
        if ((move.target === cell) === keepsCell)
          this.follow(level, move, channels.afterDelivering(child, id, move.target.local));
    if (cell.inboxSteps.length > 0) this.expandInboxSteps(level, cell, child, keepsCell);
  }

  /** A node that reads its inbox has no dead messages. */
  private expandInboxSteps(level: Level, cell: Cell, child: Diagram, keepsCell: boolean): void {
    for (const [move, guard] of this.inboxSteps[level.node]!.guardsOf(cell))
      if ((move.target === cell) === keepsCell)
        this.follow(level, move, this.pass.diagrams.restrict(child, guard));
  }

  private follow(level: Level, { target, below }: Move, set: Diagram): void {
    if (set === EMPTY) return;
    if (below !== undefined) this.postpone(target, below, set);
    if (below !== undefined || this.add(level, target, set)) this.enqueue(level, target);
  }

  /** Many quorums lead to the same sends, and it is much cheaper to unite them before sending. */
  private postpone({ pending }: Cell, operation: Operation, set: Diagram): void {
    const earlier = pending.find((other) => other.operation === operation);
    if (earlier === undefined) pending.push({ operation, set });
    else earlier.set = this.pass.diagrams.union(earlier.set, set);
  }

  /** Returns true if the cell's child has grown. The set must not be empty. */
  private add(level: Level, cell: Cell, set: Diagram): boolean {
    const { child } = cell;
    this.pass.meter.work += 2;
    if (child === EMPTY) level.filled.push(cell);
    cell.child = this.pass.diagrams.union(child, set);
    return cell.child !== child;
  }

  private withoutDead({ kind, node }: Level, { local }: Cell, set: Diagram): Diagram {
    return kind === 'node' ? this.channels[node]!.withoutDead(set, local) : set;
  }

  private enqueue(level: Level, cell: Cell): void {
    if (cell.isQueued) return;
    cell.isQueued = true;
    const { queue } = level;
    let place = queue.length;
    for (; place > 0 && comesBefore(level, queue[place - 1]!, cell); place--)
      queue[place] = queue[place - 1]!;
    queue[place] = cell;
    this.pass.meter.work += (queue.length - place) >> 2;
  }

  private diagramOf({ filled, index }: Level): Diagram {
    const { diagrams } = this.pass;
    const start = diagrams.begin();
    for (const { id, child } of filled) diagrams.addEdge(start, id, child);
    return diagrams.finish(start, index);
  }

  private takeDiagram(level: Level): Diagram {
    const set = this.diagramOf(level);
    for (let cell = level.filled.pop(); cell !== undefined; cell = level.filled.pop())
      cell.child = cell.expandedChild = EMPTY;
    return set;
  }
}
