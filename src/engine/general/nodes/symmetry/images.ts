/**
 * Memoises what exchanging two nodes makes of each view. An *exchange* is the index of a pair in
 * `symmetricPairsOf`, and the result of exchanging is an *image*.
 */

import type { Cluster } from '../../../../../model/nodes/cluster.js';
import {
  renameEnvelope,
  renameValue,
  symmetricPairsOf,
  type NodePair,
} from '../../../../../model/nodes/exchanges.js';
import { ABSENT, PairMap } from '../../tables.js';
import { EMPTY_INBOX } from '../inboxes.js';
import { INBOX, LOCAL, OWNER, type Views } from '../views.js';
import { ViewColumns } from './view-columns.js';

const compareTexts = (left: string, right: string): number =>
  left === right ? 0 : left < right ? -1 : 1;

export class Images {
  readonly pairs: readonly NodePair[];
  private readonly viewImages: ViewColumns;
  private readonly localImages: PairMap[];
  private readonly envelopeImages = new PairMap();

  constructor(
    private readonly cluster: Cluster,
    private readonly views: Views,
  ) {
    this.pairs = symmetricPairsOf(cluster);
    this.viewImages = new ViewColumns(this.pairs.length);
    this.localImages = cluster.nodes.map(() => new PairMap());
  }

  get bytes(): number {
    const maps = [...this.localImages, this.envelopeImages];
    return maps.reduce((sum, map) => sum + map.bytes, this.viewImages.bytes);
  }

  ofNode(node: number, exchange: number): number {
    const { index } = this.pairs[exchange]!;
    return node === index ? index + 1 : node === index + 1 ? index : node;
  }

  ofEnvelope(envelope: number, exchange: number): number {
    const known = this.envelopeImages.get(envelope, exchange);
    if (known !== ABSENT) return known;
    const { envelopes } = this.views.inboxes;
    const image = renameEnvelope(this.pairs[exchange]!, envelopes.values[envelope]!);
    return this.envelopeImages.add(envelope, exchange, envelopes.idOf(image));
  }

  ofView(view: number, exchange: number): number {
    const known = this.viewImages.get(view, exchange);
    return known === ABSENT ? this.learnView(view, exchange) : known;
  }

  /** Replaces the views of a state by their images. */
  exchangeRow(row: Int32Array, exchange: number): void {
    for (let node = this.cluster.nodes.length - 1; node >= 0; node--)
      row[node] = this.ofView(row[node]!, exchange);
    const { index } = this.pairs[exchange]!;
    const secondView = row[index]!;
    row[index] = row[index + 1]!;
    row[index + 1] = secondView;
  }

  ofLocal(node: number, local: number, exchange: number): number {
    const known = this.localImages[node]!.get(local, exchange);
    if (known !== ABSENT) return known;
    const { locals } = this.views;
    const image = renameValue(this.pairs[exchange]!, locals[node]!.values[local]);
    const imageId = locals[this.ofNode(node, exchange)]!.idOf(image);
    return this.localImages[node]!.add(local, exchange, imageId);
  }

  private learnView(view: number, exchange: number): number {
    const { table, inboxes } = this.views;
    const node = table.items[view + OWNER]!;
    const local = this.ofLocal(node, table.items[view + LOCAL]!, exchange);
    const senderOf = (envelope: number): string => inboxes.envelopes.values[envelope]!.from;
    // Sorting keeps each channel's order. It saves numbering the inboxes in between.
    const inbox = inboxes
      .envelopeIdsOf(table.items[view + INBOX]!)
      .map((envelope) => this.ofEnvelope(envelope, exchange))
      .sort((left, right) => compareTexts(senderOf(left), senderOf(right)))
      .reduce((prefix, envelope) => inboxes.idAfterSending(prefix, envelope), EMPTY_INBOX);
    const image = this.views.viewOf(this.ofNode(node, exchange), local, inbox);
    this.viewImages.set(view, exchange, image);
    return image;
  }
}
