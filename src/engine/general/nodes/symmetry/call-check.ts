/**
 * Proves a view symmetric from its handler calls, which many views share: one for the steps of its
 * local state, and one for each message. It refuses nothing. Where it has no proof, as for a step
 * that reads the inbox, move-check.ts compares whole views.
 */

import type { Cluster } from '../../../../../model/nodes/cluster.js';
import { networkEvents } from '../../../../../model/nodes/network.js';
import { assertOrbitFits } from '../../symmetry.js';
import { ABSENT, PairMap } from '../../tables.js';
import type { NumberedEffect } from '../effects.js';
import { INBOX, LOCAL, OWNER, type Views } from '../views.js';
import type { Images } from './images.js';

/** Takes the place of an envelope, for the node's own steps. */
const STEPS = 2 ** 31 - 1;

interface Call {
  readonly node: number;
  readonly local: number;
  readonly envelope: number;
  /** A view with this local state. Only steps need it, because they may read its inbox. */
  readonly view: number;
}

export class CallCheck {
  /** For a node's local state and an envelope, the number of the call's orbit. */
  private readonly orbits: PairMap[];
  private readonly isSymmetric: boolean[] = [];

  /** `keyOf` hashes an effect, after renaming it if an exchange is given. */
  constructor(
    private readonly cluster: Cluster,
    private readonly views: Views,
    private readonly images: Images,
    private readonly keyOf: (node: number, effect: NumberedEffect, exchange?: number) => number,
  ) {
    this.orbits = cluster.nodes.map(() => new PairMap());
  }

  get bytes(): number {
    return this.orbits.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  proves(view: number): boolean {
    const { table, inboxes } = this.views;
    const node = table.items[view + OWNER]!;
    const local = table.items[view + LOCAL]!;
    const inbox = table.items[view + INBOX]!;
    const provesCall = (envelope: number): boolean => {
      const orbit = this.orbits[node]!.get(local, envelope);
      if (orbit !== ABSENT) return this.isSymmetric[orbit]!;
      if (envelope !== STEPS && !this.canDeliver(inbox, envelope)) return true;
      return this.compareOrbit({ node, local, envelope, view });
    };
    return provesCall(STEPS) && inboxes.everyEnvelope(inbox, provesCall);
  }

  private canDeliver(inbox: number, envelope: number): boolean {
    const entries = this.views.inboxes.entriesOf(inbox);
    return entries.some(
      ({ id }, position) =>
        id === envelope &&
        networkEvents(this.cluster.network, entries, position).some(({ kind }) => kind !== 'lose'),
    );
  }

  private compareOrbit(start: Call): boolean {
    const number = this.isSymmetric.push(false) - 1;
    const orbit = [start];
    this.orbits[start.node]!.add(start.local, start.envelope, number);
    // `orbit` grows during the iteration.
    for (const call of orbit) {
      const effects = this.effectsOf(call);
      if (effects === undefined) return false;
      for (let exchange = 0; exchange < this.images.pairs.length; exchange++) {
        const image = this.imageOf(call, exchange);
        const unmatched = this.effectsOf(image)?.map((effect) => this.keyOf(image.node, effect));
        if (unmatched?.length !== effects.length) return false;
        for (const effect of effects) {
          const match = unmatched.indexOf(this.keyOf(call.node, effect, exchange));
          if (match === -1) return false;
          unmatched[match] = NaN;
        }
        const known = this.orbits[image.node]!.get(image.local, image.envelope);
        if (known === ABSENT) {
          this.orbits[image.node]!.add(image.local, image.envelope, number);
          assertOrbitFits(orbit.push(image));
        } else if (known !== number && !this.isSymmetric[known]!) return false;
      }
    }
    return (this.isSymmetric[number] = true);
  }

  private imageOf({ node, local, envelope, view }: Call, exchange: number): Call {
    const { images } = this;
    return {
      node: images.ofNode(node, exchange),
      local: images.ofLocal(node, local, exchange),
      envelope: envelope === STEPS ? STEPS : images.ofEnvelope(envelope, exchange),
      view: envelope === STEPS ? images.ofView(view, exchange) : ABSENT,
    };
  }

  /** Returns undefined if the effects may depend on the inbox. */
  private effectsOf({ node, local, envelope, view }: Call): readonly NumberedEffect[] | undefined {
    const { calls, table } = this.views;
    if (envelope !== STEPS) return calls.receive(node, local, envelope);
    const effects: NumberedEffect[] = [];
    for (const name of Object.keys(this.cluster.nodes[node]!.steps ?? {})) {
      if (!calls.hasReadInbox(node, name))
        for (const effect of calls.step(node, name, local, table.items[view + INBOX]!))
          effects.push(effect);
      if (calls.hasReadInbox(node, name)) return undefined;
    }
    return effects;
  }
}
