/**
 * Runs the steps of one node that read its inbox. They depend on all channels to the node, so each
 * result gets a *guard*: the set of the channels' contents that are known to give it.
 */

import type { NumberedEffect } from '../effects.js';
import { EDGES, EMPTY, END, LEVEL, UNIT, type ByLevel, type Diagram } from './diagrams.js';
import type { Cell, Level, Move } from './layout.js';
import type { Moves } from './moves.js';
import type { Pass } from './pass.js';
import { COSTS } from './work.js';

type Guards = Map<Move, Diagram>;

/** The results of a cell's first few steps on one inbox. Many inboxes share them. */
interface Results {
  readonly guards: Guards;
  /** By the result of the next step. */
  readonly next: Map<readonly NumberedEffect[], Results>;
}

/** What is known about one cell. */
interface Reader {
  readonly cell: Cell;
  /** The contents on which the steps have run. */
  tried: Diagram;
  readonly guards: Guards;
  readonly results: Results;
  /** Equal moves are one object, and share a guard. */
  readonly distinctMoves: Map<string, Move>;
}

export class InboxSteps {
  private readonly channels: ByLevel<number>;
  private readonly readers = new Map<Cell, Reader>();

  constructor(
    private readonly pass: Pass,
    private readonly moves: Moves,
    private readonly level: Level,
  ) {
    const levels = pass.layout.channelsTo(level.node);
    this.channels = pass.diagrams.byLevel(levels.map(({ index }) => [index, (cell) => cell]));
  }

  guardsOf(cell: Cell): ReadonlyMap<Move, Diagram> {
    return this.readers.get(cell)!.guards;
  }

  /** Extends the cell's guards to all contents that occur in its child. */
  *learn(cell: Cell): Generator<undefined, void> {
    const { diagrams } = this.pass;
    const reader = this.readers.get(cell) ?? this.addReader(cell);
    const untried = diagrams.difference(diagrams.project(cell.child, this.channels), reader.tried);
    if (untried === EMPTY) return;
    reader.tried = diagrams.union(reader.tried, untried);
    for (const [move, guard] of yield* this.classify(reader, untried, cell.inbox))
      reader.guards.set(move, diagrams.union(reader.guards.get(move) ?? EMPTY, guard));
  }

  private addReader(cell: Cell): Reader {
    const reader: Reader = {
      cell,
      tried: EMPTY,
      guards: new Map(),
      results: { guards: new Map(), next: new Map() },
      distinctMoves: new Map(),
    };
    this.readers.set(cell, reader);
    return reader;
  }

  /** `inbox` has the messages of the levels above `contents`. */
  private *classify(
    reader: Reader,
    contents: Diagram,
    inbox: number,
  ): Generator<undefined, Guards> {
    const { diagrams, layout, meter } = this.pass;
    if (contents === UNIT) return this.run(reader, inbox);
    const { words } = diagrams;
    const { cells, index } = layout.levels[words[contents + LEVEL]!]!;
    const branches: { readonly id: number; readonly below: Guards }[] = [];
    const guards: Guards = new Map();
    for (let edge = contents + EDGES; edge < words[contents + END]!; edge += 2) {
      const { id, envelopes } = cells[words[edge]!]!;
      const child = words[edge + 1]!;
      const extended = layout.inboxWith(inbox, envelopes);
      // A generator for each inbox would cost as much as a step.
      const below =
        child === UNIT ? this.run(reader, extended) : yield* this.classify(reader, child, extended);
      if (meter.shouldYield()) yield;
      if (below !== branches.at(-1)?.below)
        for (const move of below.keys()) guards.set(move, EMPTY);
      branches.push({ id, below });
    }
    for (const move of guards.keys()) {
      const start = diagrams.begin();
      for (const { id, below } of branches) diagrams.addEdge(start, id, below.get(move) ?? EMPTY);
      guards.set(move, diagrams.finish(start, index));
    }
    return guards;
  }

  private run(reader: Reader, inbox: number): Guards {
    const { memo, usage, meter } = this.pass;
    const { local, inboxSteps } = reader.cell;
    let { results } = reader;
    meter.work += COSTS.operation;
    usage.noteInboxRead(this.level.node, local, inbox);
    for (const name of inboxSteps) {
      const effects = memo.calls.stepOnWholeInbox(this.level.node, name, local, inbox);
      results = results.next.get(effects) ?? this.learnResult(reader, results, name, effects);
    }
    return results.guards;
  }

  /** A guard can leave a set open: it may exclude a message that the levels below can still send. */
  private afterGuard({ target, below }: Move): Move {
    const last = this.pass.layout.channelsTo(this.level.node).at(-1);
    return { target, below: last === undefined ? below : this.moves.reclosing(below, last) };
  }

  private learnResult(
    { cell, distinctMoves }: Reader,
    earlier: Results,
    step: string,
    effects: readonly NumberedEffect[],
  ): Results {
    const results: Results = { guards: new Map(earlier.guards), next: new Map() };
    for (const move of this.moves.ofStep(this.level, cell, step, effects)) {
      const name = [move.target.id, move.below?.key].join();
      if (!distinctMoves.has(name)) distinctMoves.set(name, this.afterGuard(move));
      results.guards.set(distinctMoves.get(name)!, UNIT);
    }
    earlier.next.set(effects, results);
    return results;
  }
}
