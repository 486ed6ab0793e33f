import type { Ballot } from '../../../model/words.js';

/** Who leads a ballot: a node, by its name since it came back last. */
export interface Owner {
  readonly ballot: Ballot;
  readonly node: string;
  readonly at: string;
}

/** What is known of nodes, whatever they decide about. */
export class NodeFacts {
  /** Nodes that are down, with the line of the crash. */
  readonly downSince = new Map<string, number>();
  readonly restarts = new Map<string, number>();
  /** Kinds of event that the header declares complete, but that are inferred from here on. */
  readonly lostKinds = new Set<string>();

  /** A leader that restarts is another leader: it may not know what it did in its ballots. */
  nameOf(at: string): string {
    const restarts = this.restarts.get(at) ?? 0;
    return restarts === 0 ? at : `${at} after restart ${restarts}`;
  }
}
