/**
 * Computes the first word of the fingerprint of `state.nodes`, in constant time for each step. The
 * weights of steps depend on that word, so any other hash would change the runs of a seed.
 */

import type { Cluster } from '../../../../../model/nodes/cluster.js';
import { hashOfString, OBJECT_HASH, termHighOf, termLowOf, type Hash } from '../../fingerprint.js';

/** What a field with a value of this hash adds to the hash of its object. */
export function termOf(key: string, value: Hash): Hash {
  const keyHash = hashOfString(key);
  const low = termLowOf(value, keyHash.low);
  return { low, high: termHighOf(value, keyHash.high, low) };
}

interface GroupHash extends Hash {
  readonly keyLow: number;
  termLow: number;
}

export class NodesHash {
  word = 0;
  private readonly groups: GroupHash[];
  private readonly groupByNode: GroupHash[];
  /** Reused to avoid allocation. */
  private readonly changed: Hash = { low: 0, high: 0 };

  constructor({ groups, nodes }: Cluster) {
    this.groups = groups.map((group) => ({
      low: 0,
      high: 0,
      keyLow: hashOfString(group).low,
      termLow: 0,
    }));
    this.groupByNode = nodes.map(({ group }) => this.groups[groups.indexOf(group)]!);
  }

  /** Takes the term of each node's local state. */
  set(locals: readonly { readonly term: Hash }[]): void {
    for (const group of this.groups) {
      group.low = OBJECT_HASH.low;
      group.high = OBJECT_HASH.high;
    }
    for (let node = 0; node < locals.length; node++) {
      const group = this.groupByNode[node]!;
      group.low = (group.low + locals[node]!.term.low) | 0;
      group.high = (group.high + locals[node]!.term.high) | 0;
    }
    this.word = OBJECT_HASH.low;
    for (const group of this.groups) {
      group.termLow = termLowOf(group, group.keyLow);
      this.word = (this.word + group.termLow) | 0;
    }
  }

  /** Returns the word that results if `change` is added to one node's term. */
  wordAfter(node: number, change: Hash): number {
    const { changed } = this;
    const group = this.groupByNode[node]!;
    changed.low = (group.low + change.low) | 0;
    changed.high = (group.high + change.high) | 0;
    return (this.word - group.termLow + termLowOf(changed, group.keyLow)) | 0;
  }
}
