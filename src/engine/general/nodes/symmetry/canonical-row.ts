/**
 * Finds the one state that stands for a whole class. Among the renamings that sort each symmetric
 * group by signature, it is the one with the smallest hash. Neither depends on an id, so all threads
 * choose the same state.
 */

import type { Cluster } from '../../../../../model/nodes/cluster.js';
import { assertOrbitFits, keyOf } from '../../symmetry.js';
import { HASH_HIGH, HASH_LOW, type Views } from '../views.js';
import type { Images } from './images.js';
import { Signatures } from './signatures.js';

export class CanonicalRow {
  /** The most states that were compared for one class. */
  largestTie = 1;
  private readonly row: Int32Array;
  private readonly signatures: Signatures;
  /** For each exchange, the first of its two nodes. */
  private readonly firstNodes: Int32Array;
  private readonly nodeCount: number;

  constructor(
    cluster: Cluster,
    private readonly views: Views,
    private readonly images: Images,
    rowWidth: number,
  ) {
    this.row = new Int32Array(rowWidth);
    this.signatures = new Signatures(cluster, views);
    this.firstNodes = Int32Array.from(images.pairs, ({ index }) => index);
    this.nodeCount = cluster.nodes.length;
  }

  get bytes(): number {
    return this.signatures.bytes;
  }

  /** The result is valid until the next call. */
  of(state: Int32Array): Int32Array {
    const { row, firstNodes } = this;
    for (let column = 0; column < row.length; column++) row[column] = state[column]!;
    this.signatures.compute(row);
    this.sortBySignature();
    // Tied nodes usually differ only in their names, and then their order makes no difference.
    for (let exchange = 0; exchange < firstNodes.length; exchange++)
      if (this.isTied(exchange) && this.changesState(exchange)) return this.breakTies();
    return row;
  }

  /** A gnome sort, because only the exchanges of neighbours are memoised. */
  private sortBySignature(): void {
    const { firstNodes } = this;
    const { byNode } = this.signatures;
    for (let exchange = 0; exchange < firstNodes.length;) {
      const node = firstNodes[exchange]!;
      const signature = byNode[node]!;
      if (signature <= byNode[node + 1]!) {
        exchange++;
        continue;
      }
      byNode[node] = byNode[node + 1]!;
      byNode[node + 1] = signature;
      this.images.exchangeRow(this.row, exchange);
      exchange = Math.max(0, exchange - 1);
    }
  }

  private isTied(exchange: number): boolean {
    const node = this.firstNodes[exchange]!;
    return this.signatures.byNode[node] === this.signatures.byNode[node + 1];
  }

  private changesState(exchange: number): boolean {
    const { row, images } = this;
    for (let node = 0; node < this.nodeCount; node++) {
      const image = images.ofView(row[node]!, exchange);
      const replaced = row[images.ofNode(node, exchange)]!;
      if (!this.views.areEqual(image, replaced)) return true;
    }
    return false;
  }

  /** Returns the row with the smallest key among all orders of the tied nodes. */
  private breakTies(): Int32Array {
    const ties = [...this.firstNodes.keys()].filter((exchange) => this.isTied(exchange));
    let smallestKey = this.keyOfRow(this.row);
    const rows = new Map([[smallestKey, this.row]]);
    // `rows` grows during the iteration.
    for (const row of rows.values()) {
      for (const exchange of ties) {
        const image = row.slice();
        this.images.exchangeRow(image, exchange);
        const key = this.keyOfRow(image);
        if (rows.has(key)) continue;
        assertOrbitFits(rows.set(key, image).size);
        smallestKey = Math.min(smallestKey, key);
      }
    }
    this.largestTie = Math.max(this.largestTie, rows.size);
    return rows.get(smallestKey)!;
  }

  private keyOfRow(row: Int32Array): number {
    const table = this.views.table.items;
    let low = 0;
    let high = 0;
    for (let node = 0; node < this.nodeCount; node++) {
      low ^= table[row[node]! + HASH_LOW]!;
      high ^= table[row[node]! + HASH_HIGH]!;
    }
    return keyOf(low, high);
  }
}
