/** Reads and removes the messages in the channels to one node, in sets of the levels below it. */

import { isFifo } from '../../../../../model/nodes/network.js';
import { ABSENT, PairMap } from '../../tables.js';
import { EMPTY_INBOX } from '../inboxes.js';
import { EMPTY, type ByLevel, type Diagram, type Edit } from './diagrams.js';
import type { Level } from './layout.js';
import type { Pass } from './pass.js';
import { COSTS } from './work.js';

type Envelopes = readonly number[];

interface Arrival {
  readonly envelope: number;
  readonly leavesCopy: boolean;
}

function memoised<T>(compute: (key: number) => T): (key: number) => T {
  const results = new Map<number, T>();
  return (key) => {
    let result = results.get(key);
    if (result === undefined) results.set(key, (result = compute(key)));
    return result;
  };
}

export class Channels {
  private readonly levels: readonly Level[];
  private readonly held: ByLevel<Diagram>;
  private readonly deliverable: ByLevel<Diagram>;
  /** By local state and set of envelopes. */
  private readonly deadSubsets = new PairMap();
  /** Edits that end alike share that end, and so its cached results. */
  private readonly edits = new Map<string, Edit>();

  constructor(
    private readonly pass: Pass,
    private readonly node: number,
  ) {
    const { cluster, layout } = pass;
    const isDeaf = cluster.network === 'persistent' && cluster.nodes[node]!.receive === undefined;
    this.levels = isDeaf ? [] : layout.channelsTo(node);
    this.held = this.collectorOf((all) => all);
    this.deliverable = isFifo(cluster.network)
      ? this.collectorOf((all) => this.headsOf(all))
      : this.held;
  }

  /** The envelopes that can arrive next in some vector of the set. */
  deliverableIn(set: Diagram): Envelopes {
    return this.listOf(this.pass.diagrams.collect(set, this.deliverable));
  }

  /** Keeps the vectors in which the envelope can arrive, and returns what is then live in `local`. */
  afterDelivering(set: Diagram, envelope: number, local: number): Diagram {
    const { diagrams } = this.pass;
    let result = EMPTY;
    for (const edit of this.deliveries(this.deadIn(set, local))(envelope))
      result = diagrams.union(result, diagrams.rewrite(set, edit));
    return result;
  }

  withoutDead(set: Diagram, local: number): Diagram {
    const dead = this.deadIn(set, local);
    return dead === EMPTY ? set : this.pass.diagrams.rewrite(set, this.drops(dead));
  }

  private deadIn(set: Diagram, local: number): Diagram {
    const held = this.pass.diagrams.collect(set, this.held);
    const dead = held === EMPTY ? EMPTY : this.deadSubsets.get(local, held);
    return dead === ABSENT ? this.learnDeadSubset(local, held) : dead;
  }

  private learnDeadSubset(local: number, held: Diagram): Diagram {
    const { diagrams, deadMessages, meter } = this.pass;
    meter.work += COSTS.translation;
    const dead = this.listOf(held).filter((id) => deadMessages.drops(this.node, local, id));
    return this.deadSubsets.add(local, held, diagrams.setOfNumbers(dead));
  }

  private readonly listOf = memoised((set) => this.pass.diagrams.numbersIn(set));

  private readonly levelOf = memoised((envelope) => {
    const { cluster, memo, layout } = this.pass;
    const { from } = memo.inboxes.envelopes.values[envelope]!;
    return layout.levelBetween(cluster.indexByName.get(from)!, this.node);
  });

  private readonly drops = memoised((dead) => this.editOf(dead));

  private readonly deliveries = memoised((dead) =>
    memoised((envelope) => {
      const { network } = this.pass.cluster;
      const choices =
        network === 'persistent' ? [true] : network.duplication === true ? [false, true] : [false];
      return choices.map((leavesCopy) => this.editOf(dead, { envelope, leavesCopy }));
    }),
  );

  private headsOf(envelopes: Envelopes): Envelopes {
    return isFifo(this.pass.cluster.network) ? envelopes.slice(0, 1) : envelopes;
  }

  private editOf(dead: Diagram, arrival?: Arrival): Edit | undefined {
    return this.levels.reduceRight<Edit | undefined>((next, level) => {
      const deadHere = this.listOf(dead).filter((id) => this.levelOf(id) === level);
      const arrivalHere = arrival && this.levelOf(arrival.envelope) === level ? arrival : undefined;
      if (deadHere.length === 0 && arrivalHere === undefined) return next;
      this.pass.meter.work += COSTS.translation;
      const name = `${deadHere.join()} ${arrivalHere?.envelope} ${arrivalHere?.leavesCopy} ${next?.key}`;
      if (!this.edits.has(name)) {
        const imageOf = memoised((cell) => this.editedCell(level, cell, deadHere, arrivalHere));
        this.edits.set(name, {
          key: this.pass.diagrams.newKey(),
          level: level.index,
          imageOf,
          next,
        });
      }
      return this.edits.get(name);
    }, undefined);
  }

  private editedCell(level: Level, cell: number, dead: Envelopes, arrival?: Arrival): number {
    const { layout, meter } = this.pass;
    meter.work += COSTS.operation;
    const { envelopes } = level.cells[cell]!;
    const position = arrival && this.headsOf(envelopes).indexOf(arrival.envelope);
    if (position === -1) return ABSENT;
    const taken = arrival?.leavesCopy === false ? position : undefined;
    const rest = envelopes.filter((id, index) => index !== taken && !dead.includes(id));
    return level.cellOf(0, layout.inboxWith(EMPTY_INBOX, rest)).id;
  }

  private collectorOf(select: (all: Envelopes) => Envelopes): ByLevel<Diagram> {
    const { diagrams } = this.pass;
    return diagrams.byLevel(
      this.levels.map(({ index, cells }) => [
        index,
        memoised((cell) => diagrams.setOfNumbers(select(cells[cell]!.envelopes))),
      ]),
    );
  }
}
