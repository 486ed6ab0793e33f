/**
 * The last column of a recovery's row numbers the set of nodes that stay down. These classes make it
 * part of the state for the symmetry check, which must rename the down nodes along with the rest.
 */

import type { Cluster } from '../../../../../model/nodes/cluster.js';
import { renameValue } from '../../../../../model/nodes/exchanges.js';
import { displayOf } from '../../../../../model/nodes/text.js';
import { ACTION_INPUT, OF_SOURCE } from '../inputs.js';
import { MemoisedProperties, type ClusterProperty } from '../properties.js';
import { Images } from '../symmetry/images.js';
import type { ViewFields } from '../view-fields.js';
import type { Views } from '../views.js';

export type DownSets = readonly (readonly string[])[];

/** Differs from every input of `MemoisedProperties`, and belongs to no node. */
const DOWN_INPUT = ACTION_INPUT | OF_SOURCE;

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

  override holdsAndReads(_propertyIndex: number, move: number, inputs: number[]): boolean {
    const answer = super.holdsAndReads(this.downSet, move, inputs);
    if (this.downSets.length > 1) inputs.unshift(DOWN_INPUT);
    return answer;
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
