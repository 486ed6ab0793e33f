/**
 * The last column of a recovery's row numbers the set of nodes that stay down. These classes make it
 * part of the state for the symmetry check, which must rename the down nodes along with the rest.
 */
import type { Cluster } from '../../../../../model/nodes/cluster.js';
import { renameValue } from '../../../../../model/nodes/exchanges.js';
import { displayOf } from '../../../../../model/nodes/text.js';
import { MemoisedProperties } from '../properties.js';
import type { ClusterProperty } from '../properties.js';
import { Images } from '../symmetry/images.js';
import type { ViewFields } from '../view-fields.js';
import type { Views } from '../views.js';

export type DownSets = readonly (readonly string[])[];

/** Differs from every input of `MemoisedProperties`, and belongs to no node. */
const DOWN_INPUT = -1;

/** Acts as one property, which is the goal for the row's set. `goals` has one for each set. */
export class MemoisedGoal extends MemoisedProperties {
  constructor(
    cluster: Cluster,
    goals: readonly ClusterProperty[],
    private readonly downSets: DownSets,
    views: Views,
    private readonly row: Int32Array,
    fields: ViewFields | undefined,
  ) {
    super(cluster, goals, views, row, row, fields);
  }

  private get downSet(): number {
    return this.row[this.row.length - 1]!;
  }

  override holds(_propertyIndex: number, move: number): boolean {
    return super.holds(this.downSet, move);
  }

  override holdsAndReads(propertyIndex: number, move: number, inputs: Set<number>): boolean {
    if (this.downSets.length > 1) inputs.add(DOWN_INPUT);
    return super.holdsAndReads(propertyIndex, move, inputs);
  }

  override valueIdOf(input: number): number {
    return input === DOWN_INPUT ? this.downSet : super.valueIdOf(input);
  }

  override describeInput(input: number, isOfStep: boolean): string {
    return input === DOWN_INPUT
      ? `down = ${displayOf(this.downSets[this.downSet])}`
      : super.describeInput(input, isOfStep);
  }
}

const keyOf = (names: readonly string[]): string => JSON.stringify([...names].sort());

export class ImagesWithDown extends Images {
  /** By exchange, and then by set. */
  private readonly setImages: readonly (readonly number[])[];

  constructor(cluster: Cluster, views: Views, downSets: DownSets) {
    super(cluster, views);
    const numberByKey = new Map(downSets.map((names, index) => [keyOf(names), index]));
    this.setImages = this.pairs.map((pair) =>
      downSets.map((names) => numberByKey.get(keyOf(renameValue(pair, names) as string[]))!),
    );
  }

  override exchangeRow(row: Int32Array, exchange: number): void {
    super.exchangeRow(row, exchange);
    const column = row.length - 1;
    row[column] = this.setImages[exchange]![row[column]!]!;
  }
}
