/**
 * Determines where the brute-force test oracle may insert unlogged events into a log. It follows
 * the specification and shares no code with the checker.
 */

import {
  type Kind,
  type GeneratedLog,
  type LogEvent,
  type NodeId,
  NODES,
  positionOf,
} from './log.js';

/**
 * The position of the oracle's search: the number of events consumed from each logged event
 * sequence.
 */
export type Progress = readonly number[];

export class OracleBlindSpots {
  /**
   * The event sequences whose order is known: the full log if it is totally ordered, or else one
   * sequence per node.
   */
  readonly sequences: readonly (readonly LogEvent[])[];
  private readonly loggedNodes: ReadonlySet<NodeId>;
  private readonly loggedKinds: ReadonlySet<string>;
  private readonly hasOpenStart: readonly boolean[];

  constructor(private readonly log: GeneratedLog) {
    const { events, order } = log;
    this.sequences =
      order === 'total' ? [events] : NODES.map((node) => events.filter(({ at }) => at === node));
    this.loggedNodes = new Set(events.map(({ at }) => at));
    this.loggedKinds = new Set(
      log.complete.filter((kind) => events.some((event) => event.kind === kind)),
    );
    this.hasOpenStart = this.sequences.map((sequence) => this.startsMidRun(sequence));
  }

  /** Returns true if the node may take a step of this kind at this point without logging it. */
  canBeUnlogged(node: NodeId, kind: Kind, progress: Progress): boolean {
    if (this.isKindUnlogged(kind)) return true;
    const { hasEventCount, order } = this.log;
    if (!this.loggedNodes.has(node)) return !hasEventCount || this.loggedNodes.size < 2;
    const index = this.sequenceOf(node);
    const nextEvent = this.sequences[index]![progress[index]!];
    if (nextEvent?.kind === 'lost' && nextEvent.at === node) return true;
    if (hasEventCount) return false;
    if (nextEvent === undefined && order === 'per-node') return true;
    // An empty first promise for the whole log is the sign of a new node (spec/evidence.md).
    const isNew =
      nextEvent?.at === node &&
      nextEvent.kind === 'promise' &&
      nextEvent.ballot === 1 &&
      nextEvent.votes?.length === 0 &&
      (nextEvent.from ?? Infinity) <= 1;
    if (isNew && kind === 'accepted') return false;
    return progress[index] === 0 && this.startsLate(node);
  }

  startsLate(node: NodeId): boolean {
    return this.hasOpenStart[this.sequenceOf(node)]!;
  }

  isKindUnlogged(kind: Kind): boolean {
    return this.log.isLossy || !this.loggedKinds.has(kind);
  }

  /**
   * Returns true if the node's next logged event is a crash, or is a restart in a log that omits
   * crashes.
   */
  isAboutToCrash(node: NodeId, progress: Progress): boolean {
    const index = this.sequenceOf(node);
    const nextEvent = this.sequences[index]!.find(
      ({ at }, position) => at === node && position >= progress[index]!,
    );
    return (
      nextEvent?.kind === 'crash' || (nextEvent?.kind === 'restart' && this.isKindUnlogged('crash'))
    );
  }

  private sequenceOf(node: NodeId): number {
    return this.log.order === 'total' ? 0 : NODES.indexOf(node);
  }

  private startsMidRun(sequence: readonly LogEvent[]): boolean {
    const { profile } = this.log;
    if (profile === 'synod' || profile === 'fast') return false;
    const [firstPosition = Infinity] = sequence.flatMap(
      (event) => positionOf(profile, event) ?? [],
    );
    return firstPosition > 1;
  }
}
