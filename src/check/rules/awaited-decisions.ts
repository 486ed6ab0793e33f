/**
 * Tells whether a node reports a decision just after its vote, as one does that stores a copied
 * entry and then delivers it. It may store several entries before it delivers the first.
 */
import type { Ballot } from '../../../model/types.js';
import type { Trace } from '../../trace/trace.js';
import type { BallotToken, TraceEvent, TraceHeader } from '../../trace/wire/wire.js';

const DECISION_KINDS: ReadonlySet<string> = new Set(['decided', 'chosen', 'applied']);

/** A node that takes one of these steps has moved on from its votes. */
const OTHER_STEP_KINDS: ReadonlySet<string> = new Set(['prepare', 'promise', 'accept', 'nack']);

/** The decision may be missing here. A node that is killed logs only its restart. */
const INTERRUPTION_KINDS: ReadonlySet<string> = new Set(['crash', 'restart', 'lost']);

export interface AwaitingVote {
  readonly slot: number;
  /** True if another node has the decision, so that this one can have heard of it. */
  readonly hasSource: boolean;
  readonly settle: (isLearned: boolean) => void;
}

interface AwaitingNode {
  readonly votesBySlot: Map<number, AwaitingVote[]>;
  isDeciding: boolean;
}

export class AwaitedDecisions {
  private readonly nodes = new Map<string, AwaitingNode>();
  /** Votes without a source, all by the node of the latest event. */
  private firstToKnow: { readonly at: string; readonly slots: number[] } | undefined;

  constructor(private readonly isInOrder: boolean) {}

  /** The votes after which their nodes have taken no other step. */
  get pending(): AwaitingVote[] {
    return [...this.nodes.values()].flatMap(({ votesBySlot }) => [...votesBySlot.values()].flat());
  }

  /** Call this after `feed` has seen the vote. */
  add(at: string, vote: AwaitingVote): void {
    const node: AwaitingNode = this.nodes.get(at) ?? { votesBySlot: new Map(), isDeciding: false };
    this.nodes.set(at, node);
    if (!node.votesBySlot.has(vote.slot)) node.votesBySlot.set(vote.slot, []);
    node.votesBySlot.get(vote.slot)!.push(vote);
    if (this.isInOrder && !vote.hasSource)
      (this.firstToKnow ??= { at, slots: [] }).slots.push(vote.slot);
  }

  feed(event: TraceEvent): void {
    if (this.nodes.size === 0) return;
    const { at, kind } = event;
    // A node that is the first to know has counted the votes itself, and so decides at once.
    if (this.firstToKnow !== undefined && this.firstToKnow.at !== at) {
      this.settle(this.firstToKnow.at, this.firstToKnow.slots, () => false);
      this.firstToKnow = undefined;
    }
    const node = this.nodes.get(at);
    if (node === undefined) return;
    if (DECISION_KINDS.has(kind)) {
      node.isDeciding = true;
      this.settle(at, [Number((event as { slot?: unknown }).slot ?? 0)], () => true);
    } else if (INTERRUPTION_KINDS.has(kind))
      this.settle(at, node.votesBySlot.keys(), ({ hasSource }) => hasSource);
    else if (OTHER_STEP_KINDS.has(kind) || (kind === 'accepted' && node.isDeciding))
      this.settle(at, node.votesBySlot.keys(), () => false);
  }

  private settle(
    at: string,
    slots: Iterable<number>,
    isLearned: (vote: AwaitingVote) => boolean,
  ): void {
    const votesBySlot = this.nodes.get(at)?.votesBySlot;
    if (votesBySlot === undefined) return;
    for (const slot of slots) {
      for (const vote of votesBySlot.get(slot) ?? []) vote.settle(isLearned(vote));
      votesBySlot.delete(slot);
    }
    if (votesBySlot.size === 0) this.nodes.delete(at);
  }
}

/**
 * When a node decides after its vote. If its events end with the vote, that is `unknown` once another
 * node has the decision, and `not yet` otherwise. A decision that may be unlogged is `assumed`.
 */
export type Learning = 'next' | 'assumed' | 'not next' | 'unknown' | 'not yet';

/** A symbol survives copies of a header, but cannot come from a file. */
const OVERRIDES = Symbol('learnings');
type MarkedHeader = TraceHeader & { readonly [OVERRIDES]?: ReadonlyMap<string, Learning> };

/** Overrides what a trace shows of these nodes, for a caller that knows it to lack events. */
export const withLearning = (
  header: TraceHeader,
  nodes: readonly string[],
  learning: Learning,
): MarkedHeader => ({ ...header, [OVERRIDES]: new Map(nodes.map((node) => [node, learning])) });

/** Returns what follows each node's first vote in a ballot, in the trace of one consensus instance. */
export function findLearnings(
  { header, events }: Pick<Trace, 'header' | 'events'>,
  rankOf: (token: BallotToken) => Ballot,
): (node: string, ballot: Ballot) => Learning {
  const isInOrder = header.order === 'total' && header.linearized !== true;
  const awaited = new AwaitedDecisions(isInOrder);
  const learnings = new Map<string, Learning>();
  const firstDecision = events.findIndex(({ event }) => DECISION_KINDS.has(event.kind));
  for (const [index, { event }] of events.entries()) {
    awaited.feed({ ...event, slot: 0 } as TraceEvent);
    if (event.kind !== 'accepted') continue;
    const key = `${rankOf(event.ballot)} ${event.at}`;
    if (learnings.has(key)) continue;
    const hasSource = firstDecision >= 0 && (firstDecision < index || !isInOrder);
    learnings.set(key, hasSource ? 'unknown' : 'not yet');
    const settle = (isLearned: boolean): void =>
      void learnings.set(key, isLearned ? 'next' : 'not next');
    awaited.add(event.at, { slot: 0, hasSource, settle });
  }
  const overrides = (header as MarkedHeader)[OVERRIDES];
  return (node, ballot) => {
    const shown = learnings.get(`${ballot} ${node}`) ?? 'not next';
    const override = overrides?.get(node);
    return override === 'assumed' && shown === 'next' ? shown : (override ?? shown);
  };
}
