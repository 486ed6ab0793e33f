/** Reduces sets of states to one vector for each combination of values in a property's scope. */

import { EMPTY, type ByLevel, type Diagram } from './diagrams.js';
import { CRASH_LEVEL } from './layout.js';
import { keepWholeInbox, type Pass } from './pass.js';
import type { Input, Scope } from './scope.js';

const unchanged = (cell: number): number => cell;

export class Projection {
  readonly inputs: readonly Input[];
  readonly scopeVersion: number;
  private readonly representatives: ByLevel<number>;
  /** By node, and then by local state. */
  private readonly texts: Map<number, string>[];
  private taken = EMPTY;

  constructor(
    private readonly pass: Pass,
    private readonly scope: Scope,
  ) {
    const { layout, diagrams, cluster } = pass;
    this.inputs = [...scope.inputs];
    this.scopeVersion = scope.version;
    this.texts = cluster.nodes.map(() => new Map<number, string>());
    const functions = new Map([[CRASH_LEVEL, unchanged]]);
    for (const { kind, node } of this.inputs) {
      functions.set(layout.nodeLevels[node]!.index, this.representativesOf(node));
      if (kind !== 'inbox') continue;
      keepWholeInbox(pass, node);
      for (const { index } of layout.channelsTo(node)) functions.set(index, unchanged);
    }
    this.representatives = diagrams.byLevel([...functions]);
  }

  /** True if a local state has gained a key order that its representative may lack. */
  get missesKeyOrders(): boolean {
    return this.texts.some((texts, node) =>
      [...texts].some(([local, text]) => text !== this.textOf(node, local)),
    );
  }

  /** Lists the vectors that no earlier call has listed. */
  takeNewVectors(states: Diagram): Iterable<Int32Array> {
    const { diagrams, layout } = this.pass;
    const vectors = diagrams.difference(diagrams.project(states, this.representatives), this.taken);
    this.taken = diagrams.union(this.taken, vectors);
    return diagrams.vectorsOf(vectors, new Int32Array(layout.levels.length));
  }

  /** Of the states that are reduced to the vector, returns one whose nodes have made few moves. */
  earliestStateBehind(vector: Int32Array, states: Diagram): Int32Array {
    const { diagrams, layout } = this.pass;
    return diagrams.cheapestVectorOf(states, (level, cell) => {
      const representativeOf = this.representatives.at[level];
      if (representativeOf && representativeOf(cell) !== vector[level]) return Infinity;
      const { cells, depths } = layout.levels[level]!;
      return depths[cells[cell]!.local]!;
    });
  }

  /** Returns the id of each input's value. */
  idsIn(row: Int32Array): number[] {
    const { layout } = this.pass;
    return this.inputs.map(({ kind, node }) =>
      kind === 'local' ? layout.cellIn(row, node).local : layout.inboxIn(row, node),
    );
  }

  /** Maps each cell of the node to the first one that agrees with it on the scope. */
  private representativesOf(node: number): (cell: number) => number {
    const { cells } = this.pass.layout.nodeLevels[node]!;
    const readsInbox = this.inputs.some((input) => input.kind === 'inbox' && input.node === node);
    const texts = this.texts[node]!;
    const byText = new Map<string, number>();
    const byCell: (number | undefined)[] = [];
    const find = (cell: number): number => {
      const { local, inbox } = cells[cell]!;
      if (!texts.has(local)) texts.set(local, this.textOf(node, local));
      const text = `${readsInbox ? inbox : ''} ${texts.get(local)!}`;
      if (!byText.has(text)) byText.set(text, cell);
      return byText.get(text)!;
    };
    return (cell) => (byCell[cell] ??= find(cell));
  }

  /** Covers all variants, because only the representative's key orders are compared. */
  private textOf(node: number, local: number): string {
    const { variants } = this.pass.memo.locals[node]!.partOf(local);
    return [...new Set(variants.map((variant) => this.scope.textOf(node, variant)))].join('\n');
  }
}
