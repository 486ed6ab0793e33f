/**
 * Spreads a state over the levels of a diagram. Each node has a level, with its local state and the
 * messages from itself and the nodes above. Below that come its *channels* to the nodes above. Every
 * move therefore begins at one level, and reads or changes only the levels below it.
 */

import type { Cluster } from '../../../../../model/nodes/cluster.js';
import { ABSENT, PairMap } from '../../tables.js';
import type { HandlerCalls } from '../handler-calls.js';
import type { InboxIds } from '../inboxes.js';
import { EMPTY, type Diagram } from './diagrams.js';

/** A change to the cell at one level, followed by changes further down. */
export interface Operation {
  readonly key: number;
  readonly level: Level;
  /** The envelopes to add, or a restart of the level's node. */
  readonly change: readonly number[] | 'restart';
  readonly next: Operation | undefined;
  /** If true, the set need not be closed (saturation.ts) at this level or above. */
  readonly recloses: boolean;
  readonly targets: Map<Cell, Cell>;
}

export interface Move {
  readonly target: Cell;
  readonly below: Operation | undefined;
}

/** A value of a level. */
export class Cell {
  /** What moves.ts has learned. */
  moves: readonly Move[] | undefined = undefined;
  deliveries: Map<number, readonly Move[]> | undefined = undefined;
  inboxSteps: readonly string[] = [];
  /** The cell's part of the diagram that saturation.ts is building at this level. */
  child: Diagram = EMPTY;
  expandedChild: Diagram = EMPTY;
  isQueued = false;
  readonly pending: { readonly operation: Operation; set: Diagram }[] = [];

  constructor(
    readonly id: number,
    /** The id of a local state, the number of crashes, or 0 in a channel. */
    readonly local: number,
    readonly inbox: number,
    readonly envelopes: readonly number[],
  ) {}
}

/**
 * Dead messages leave a channel only when the levels below its receiver have no further move. A node
 * that repeats one forever would never let that happen, so the sets give up at this many extra copies.
 */
const MAX_REPEATS = 8;
export class TooManyRepeats extends Error {}

export class Level {
  /** The first cell is that of the initial state. */
  readonly cells: Cell[] = [];
  /** For each `local`, the length of a long path to it. */
  readonly depths: number[] = [];
  /** The cells that have a child, and those that wait to be expanded, the next one last. */
  readonly filled: Cell[] = [];
  readonly queue: Cell[] = [];
  private readonly ids = new PairMap();

  constructor(
    readonly index: number,
    readonly kind: 'crashes' | 'node' | 'channel',
    /** The node that receives the level's messages. */
    readonly node: number,
    private readonly inboxes: InboxIds,
  ) {}

  cellOf(local: number, inbox: number): Cell {
    const { cells, ids, depths } = this;
    const known = ids.get(local, inbox);
    if (known !== ABSENT) return cells[known]!;
    while (depths.length <= local) depths.push(0);
    const envelopes = this.inboxes.envelopeIdsOf(inbox);
    if (envelopes.length - new Set(envelopes).size > MAX_REPEATS) throw new TooManyRepeats();
    const id = ids.add(local, inbox, cells.length);
    return (cells[id] = new Cell(id, local, inbox, envelopes));
  }
}

/** Ends a pass that lacks a channel, or that has dropped messages from an inbox which is read. */
export class PassOutdated extends Error {}

/**
 * Nodes that only answer come last, because they are nearly independent once the states of the
 * nodes that ask are fixed. For the same reason, a small group comes before a large one. Peers share
 * their handlers, so only the calls so far show which of them ask: those that have broadcast.
 */
export function orderOf({ nodes }: Cluster, calls: HandlerCalls): number[] {
  const ranks = nodes.map(({ group, steps = {}, receive }) => {
    if (Object.keys(steps).length > 0) return nodes.filter((node) => node.group === group).length;
    return receive === undefined ? 0 : nodes.length + 1;
  });
  const peerRanks = nodes.map((_, node) => {
    if (calls.hasBroadcastInStep(node)) return 0;
    return calls.hasBroadcastInReceive(node) ? 1 : 2;
  });
  const onlyAnswers = (node: number): boolean => ranks[node]! > nodes.length;
  return [...nodes.keys()].sort(
    (a, b) =>
      ranks[a]! - ranks[b]! || peerRanks[a]! - peerRanks[b]! || (onlyAnswers(a) ? a - b : b - a),
  );
}

export const CRASH_LEVEL = 0;

export class Layout {
  readonly levels: Level[] = [];
  readonly nodeLevels: Level[] = [];
  /** By receiver, and then by sender. */
  private readonly channels: Map<number, Level>[];

  /** `links` names the pairs of groups that need channels, and grows when one is missing. */
  constructor(
    private readonly cluster: Cluster,
    private readonly inboxes: InboxIds,
    private readonly links: Set<string>,
    order: readonly number[],
  ) {
    const { levels } = this;
    const addLevel = (kind: Level['kind'], node: number): Level =>
      (levels[levels.length] = new Level(levels.length, kind, node, inboxes));
    this.channels = cluster.nodes.map(() => new Map<number, Level>());
    addLevel('crashes', ABSENT);
    for (const [position, node] of order.entries()) {
      this.nodeLevels[node] = addLevel('node', node);
      for (const receiver of order.slice(0, position))
        if (links.has(this.linkOf(node, receiver)))
          this.channels[receiver]!.set(node, addLevel('channel', receiver));
    }
  }

  channelsTo(node: number): Level[] {
    return [...this.channels[node]!.values()];
  }

  /** Returns the level that holds the messages between two nodes. */
  levelBetween(sender: number, receiver: number): Level {
    const { nodeLevels } = this;
    if (nodeLevels[sender]!.index <= nodeLevels[receiver]!.index) return nodeLevels[receiver]!;
    const channel = this.channels[receiver]!.get(sender);
    if (channel !== undefined) return channel;
    this.links.add(this.linkOf(sender, receiver));
    throw new PassOutdated();
  }

  cellIn(row: Int32Array, node: number): Cell {
    const { cells, index } = this.nodeLevels[node]!;
    return cells[row[index]!]!;
  }

  /** Puts a node's whole inbox together from a vector of cell ids. */
  inboxIn(row: Int32Array, node: number): number {
    let { inbox } = this.cellIn(row, node);
    for (const { cells, index } of this.channels[node]!.values())
      inbox = this.inboxWith(inbox, cells[row[index]!]!.envelopes);
    return inbox;
  }

  inboxWith(inbox: number, envelopes: readonly number[]): number {
    let extended = inbox;
    for (const envelope of envelopes) extended = this.inboxes.idAfterSending(extended, envelope);
    return extended;
  }

  private linkOf(sender: number, receiver: number): string {
    return JSON.stringify([sender, receiver].map((node) => this.cluster.nodes[node]!.group));
  }
}
