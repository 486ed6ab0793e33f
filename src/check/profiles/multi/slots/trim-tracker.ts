/** Tracks how far each node has trimmed its replicated log. */

import { votesWithBallot } from '../../../../trace/wire/promise-votes.js';
import type { PromiseEvent, TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import {
  type Compaction,
  type NodeCompaction,
  NO_COMPACTION,
} from '../../../rules/forgotten-votes.js';
import { lastSlotOf, namedSlotsOf } from './projection.js';
import { type Coverage, TrimmedPrefix } from './trimmed-prefix.js';

export const reportedSlotsOf = ({
  slot,
  votes = [],
}: Pick<PromiseEvent, 'slot' | 'votes'>): number[] =>
  votesWithBallot(votes).map((vote) => Number(vote.slot ?? slot));

export function coverageOf(event: PromiseEvent): Coverage {
  const { slot, from = slot ?? 0, floor = 0, votes = [] } = event;
  return {
    first: Math.max(Number(from), Number(floor)),
    last: Number(slot ?? lastSlotOf(event)),
    named: new Set(slot === undefined || votes.length > 0 ? namedSlotsOf(event) : []),
  };
}

const signatureOf = (event: PromiseEvent): string =>
  [event.ballot, event.slot, event.from, event.upto, reportedSlotsOf(event)].join();

/** Such a node's `trim` is no sign that it has decided: it may only be obeying a leader. */
const logsDecisions = ({ complete, nodes }: TraceHeader, node: string): boolean =>
  complete.includes('decided') &&
  nodes.some(({ id, roles }) => id === node && roles.includes('learner'));

export class TrimTracker {
  private readonly trimmedSlotByNode = new Map<string, number>();
  private readonly prefixByNode = new Map<string, TrimmedPrefix>();
  private readonly latestPromiseByNode = new Map<string, string>();
  /** Replaced at each change, so that a promise can keep the one of its time. */
  compaction: Compaction = new Map();

  constructor(private readonly header: TraceHeader) {}

  record(event: TraceEvent): void {
    if (event.kind === 'lost') this.prefixOf(event.at).missVotes();
    if (event.kind === 'promise') this.recordPromise(event);
    if (event.kind === 'accepted')
      this.prefixOf(event.at).vote(Number(event.slot ?? event.upto), event.slot === undefined);
    if (event.kind === 'decided' || event.kind === 'applied')
      this.prefixOf(event.at).settle(Number(event.slot));
    if (event.kind !== 'trim' && event.kind !== 'snapshot') return;
    this.prefixOf(event.at).settle(Number(event.upto));
    const showsKnowledge = event.kind === 'snapshot' || !logsDecisions(this.header, event.at);
    if (showsKnowledge && Number(event.upto) > this.compactionOf(event.at).known)
      this.update(event.at, { known: Number(event.upto) });
    if (event.kind === 'trim') this.recordTrim(event.at, Number(event.upto));
  }

  private recordTrim(node: string, last: number): void {
    const first = this.trimmedBy(node) + 1;
    if (last < first) return;
    this.prefixOf(node).trim(first, last);
    this.trimmedSlotByNode.set(node, last);
  }

  /** Returns false for a repeated promise, which may be a stored copy that lacks the votes since. */
  recordPromise(event: PromiseEvent): boolean {
    const { at, slot } = event;
    const signature = signatureOf(event);
    if (this.latestPromiseByNode.get(at) === signature) return false;
    this.latestPromiseByNode.set(at, signature);
    const trimmable =
      slot === undefined
        ? this.prefixOf(at).lastTrimmableSlot(reportedSlotsOf(event), coverageOf(event))
        : Infinity;
    if (trimmable !== this.compactionOf(at).trimmable) this.update(at, { trimmable });
    return true;
  }

  prefixOf(node: string): TrimmedPrefix {
    let prefix = this.prefixByNode.get(node);
    if (prefix === undefined) {
      prefix = new TrimmedPrefix(this.header.complete.includes('accepted'));
      this.prefixByNode.set(node, prefix);
    }
    return prefix;
  }

  private update(node: string, change: Partial<NodeCompaction>): void {
    this.compaction = new Map(this.compaction).set(node, { ...this.compactionOf(node), ...change });
  }

  compactionOf(node: string): NodeCompaction {
    return this.compaction.get(node) ?? NO_COMPACTION;
  }

  /** Returns the highest slot that all these nodes have trimmed, or -1. */
  trimmedByAll(nodes: readonly string[]): number {
    return Math.min(...nodes.map((node) => this.trimmedBy(node)));
  }

  /**
   * Adds the node's first untrimmed slot as `floor` to a `restart` or `state` event that lists no
   * votes, because the node is not expected to recover the votes that it trimmed.
   */
  withFloor(event: TraceEvent): TraceEvent {
    return (event.kind === 'restart' || event.kind === 'state') && event.votes?.length === 0
      ? Object.assign({ floor: this.trimmedBy(event.at) + 1 }, event)
      : event;
  }

  trimmedBy(node: string): number {
    return this.trimmedSlotByNode.get(node) ?? -1;
  }
}
