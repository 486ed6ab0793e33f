/** Describes the events that a whole log's event depends on, for comparison with the blind spots. */
import type { AcceptorSet } from '../../../../model/quorum.js';
import { includesQuorum, majorities, setOf } from '../../../../model/quorum.js';
import type { TracedEvent } from '../../../trace/trace.js';
import type { BallotToken, TraceEvent } from '../../../trace/wire/wire.js';
import type { Candidate, MissingEvents } from '../../evidence/resolution.js';
import type { WholeTerms } from './terms.js';

/**
 * A vote covers all entries up to its length, so a node's votes grow with its log. Only answers to
 * duplicated messages are lower. After this many growing votes, the node is taken to have caught up
 * with whatever it voted for before its log file starts.
 */
const MAX_STALE_VOTES = 16;

export class VoteProgress {
  private readonly nodes = new Map<string, { upto: number; increases: number }>();

  see(event: TraceEvent): void {
    if (event.kind !== 'accepted') return;
    const { upto, increases } = this.nodes.get(event.at) ?? { upto: 0, increases: 0 };
    if (increases <= MAX_STALE_VOTES && Number(event.upto) > upto)
      this.nodes.set(event.at, { upto: Number(event.upto), increases: increases + 1 });
  }

  /** Returns the nodes whose open start cannot hold a vote for more entries than they have voted for since. */
  caughtUp(): Set<string> {
    return new Set(
      [...this.nodes]
        .filter(([, { increases }]) => increases > MAX_STALE_VOTES)
        .map(([node]) => node),
    );
  }
}

/** What is known when the event arrives. */
export interface Situation {
  /** The acceptors whose promises or votes already count. */
  readonly counted: AcceptorSet;
  /** The leader of the event's ballot, if it is known, and whether it has logged an `accept` yet. */
  readonly leader: string | undefined;
  readonly hasLed: boolean;
  /** The nodes whose promise for the event's ballot is logged. */
  readonly promised: ReadonlySet<string>;
  /** See VoteProgress. */
  readonly caughtUp: ReadonlySet<string>;
  /** The event that the missing ones follow, if it is logged. */
  readonly after?: TracedEvent | undefined;
  /** Whether the node's log ends before the event, without a promise that forbids the missing one. */
  readonly fitsAfterEnd: (node: string) => boolean;
}

const anyNode: MissingEvents['suffices'] = (nodes, withUnknownMember) =>
  nodes.length > 0 || withUnknownMember;

/** Returns the promises of an `accept`, the proposal of a vote, or the votes of a decision. */
export function missingFor(
  before: TracedEvent,
  terms: WholeTerms,
  situation: Situation,
): MissingEvents[] {
  const { acceptors, header } = terms;
  const { counted, promised, leader, hasLed, caughtUp, after, fitsAfterEnd } = situation;
  const { ballot, upto, quorum } = before.event as {
    ballot?: BallotToken;
    upto?: number | string;
    quorum?: string[];
  };
  const common = { ballot, slot: Number(upto), before, after };
  const needsVotes = before.event.kind === 'chosen' || before.event.kind === 'decided';
  const at = (nodes: readonly string[], mayPrecedeStart = true): Candidate[] =>
    nodes.map((node) => ({
      node,
      fitsBeforeStart: mayPrecedeStart && !(needsVotes && caughtUp.has(node)),
      fitsAfterEnd: fitsAfterEnd(node),
    }));
  const everyNode = header.nodes.map(({ id }) => id);
  const restOfQuorum = (kind: string, phase: 'phase1' | 'phase2'): MissingEvents => ({
    ...common,
    kind,
    candidates: at(
      acceptors.filter(
        (id, index) =>
          ((counted >> index) & 1) === 0 &&
          (quorum?.includes(id) ?? true) &&
          !(kind === 'promise' && promised.has(id)),
      ),
    ),
    suffices(nodes, withUnknownMember) {
      const known = counted | setOf(nodes.map((node) => acceptors.indexOf(node)));
      if (!withUnknownMember) return includesQuorum(terms.quorums[phase], known);
      return includesQuorum(
        majorities(acceptors.length + 1)[phase],
        known | (1 << acceptors.length),
      );
    },
  });
  switch (before.event.kind) {
    case 'accept':
      return [restOfQuorum('promise', 'phase1')];
    case 'accepted':
      return leader === undefined
        ? [{ ...common, kind: 'accept', candidates: at(everyNode), suffices: anyNode }]
        : [
            {
              ...common,
              kind: 'accept',
              candidates: at([leader], !hasLed),
              suffices: (nodes) => nodes.length > 0,
            },
          ];
    case 'chosen':
      return [restOfQuorum('accepted', 'phase2')];
    case 'decided':
      return [{ ...common, kind: 'accepted', candidates: at(everyNode), suffices: anyNode }];
    default:
      return [];
  }
}
