/**
 * A node's *signature* is a hash of how a state looks from that node, with the names of all other
 * symmetric nodes hidden. Renaming nodes therefore moves their signatures but does not change them.
 * Equal signatures prove nothing; they only make canonical-row.ts try more permutations.
 */

import type { Cluster } from '../../../../../model/nodes/cluster.js';
import { hashOfPair, hashOfText } from '../../fingerprint.js';
import { ABSENT } from '../../tables.js';
import { INBOX, LOCAL, OWNER, type Views } from '../views.js';
import { ViewColumns } from './view-columns.js';

const combine = (low: number, high: number): number =>
  hashOfPair({ low, high }, { low: high, high: low }).low;

export class Signatures {
  /** The result of the latest `compute`, by node. Only the symmetric nodes have a signature. */
  readonly byNode: Int32Array;
  private readonly symmetricNodes: readonly number[];
  /** What each view adds to the signature of each symmetric node. The same for parts of views. */
  private readonly viewTerms: ViewColumns;
  private readonly localTerms: number[][][];
  private readonly envelopeTerms: number[][] = [];

  constructor(
    private readonly cluster: Cluster,
    private readonly views: Views,
  ) {
    const { nodes } = cluster;
    this.byNode = new Int32Array(nodes.length);
    this.symmetricNodes = [...nodes.keys()].filter((node) => nodes[node]!.symmetric === true);
    this.viewTerms = new ViewColumns(this.symmetricNodes.length);
    this.localTerms = nodes.map(() => []);
  }

  get bytes(): number {
    return this.viewTerms.bytes;
  }

  compute(row: Int32Array): void {
    const { byNode, symmetricNodes, viewTerms } = this;
    for (let column = 0; column < symmetricNodes.length; column++) {
      let sum = 0;
      for (let node = 0; node < byNode.length; node++) {
        const term = viewTerms.get(row[node]!, column);
        sum = (sum + (term === ABSENT ? this.learnTerm(row[node]!, column) : term)) | 0;
      }
      byNode[symmetricNodes[column]!] = sum;
    }
  }

  private learnTerm(view: number, column: number): number {
    const { table, locals, inboxes } = this.views;
    const owner = table.items[view + OWNER]!;
    const local = table.items[view + LOCAL]!;
    const localTerms = (this.localTerms[owner]![local] ??= this.termsOf([
      this.cluster.nodes[owner]!.name,
      locals[owner]!.values[local],
    ]));
    // A sum, because renaming changes the order of an inbox.
    let inboxTerm = 0;
    for (const envelope of inboxes.envelopeIdsOf(table.items[view + INBOX]!)) {
      const { from, message } = inboxes.envelopes.values[envelope]!;
      const terms = (this.envelopeTerms[envelope] ??= this.termsOf([from, message]));
      inboxTerm = (inboxTerm + terms[column]!) | 0;
    }
    // The shift keeps the term apart from `ABSENT`.
    const term = combine(localTerms[column]!, inboxTerm) >>> 1;
    this.viewTerms.set(view, column, term);
    return term;
  }

  private termsOf(value: unknown): number[] {
    return this.symmetricNodes.map((viewer) => this.hashSeenBy(viewer, value));
  }

  private hashSeenBy(viewer: number, value: unknown): number {
    if (typeof value === 'string') return hashOfText(this.textSeenBy(viewer, value)).low;
    if (typeof value !== 'object' || value === null) return hashOfText(JSON.stringify(value)).low;
    let sum = 0;
    for (const [key, part] of Object.entries(value)) {
      if (part === undefined) continue;
      const keyHash = this.hashSeenBy(viewer, Array.isArray(value) ? Number(key) : key);
      sum = (sum + combine(keyHash, this.hashSeenBy(viewer, part))) | 0;
    }
    return sum;
  }

  private textSeenBy(viewer: number, text: string): string {
    const node = this.cluster.indexByName.get(text);
    if (node === undefined) return text;
    const { symmetric, group } = this.cluster.nodes[node]!;
    if (symmetric !== true) return text;
    return node === viewer ? '(this node)' : `(one of ${group})`;
  }
}
