/** Describes the events that a whole-log event depends on, for comparison with the blind spots. */
import type { AcceptorSet } from '../../../../model/quorum.js';
import { includesQuorum, majorities, setOf } from '../../../../model/quorum.js';
import type { TracedEvent } from '../../../trace/trace.js';
import type { BallotToken, TraceEvent } from '../../../trace/wire/wire.js';
import type { CandidateNode, MissingEvents } from '../../evidence/resolution.js';
import type { WholeLogSymbols } from './symbols.js';

/**
 * A vote covers all entries up to its length, so a node's votes grow with its log. Only answers to
 * duplicated messages are lower. After this many growing votes, the node is taken to have caught up
 * with whatever it voted for before its log file starts.
 */
const MAX_STALE_VOTES = 16;

export class VoteProgress {
  private readonly nodes = new Map<string, { upto: number; increases: number }>();

  record(event: TraceEvent): void {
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

/** The checker's knowledge at the time when an event arrives. */
export interface EventSituation {
  /** The acceptors whose promises or votes already count. */
  readonly counted: AcceptorSet;
  /** The leader of the event's ballot, if it is known, and whether it has logged an `accept` yet. */
  readonly leader: string | undefined;
  readonly hasLed: boolean;
  /** The nodes whose promise for the event's ballot is logged. */
  readonly promised: ReadonlySet<string>;
  /**
   * The nodes that cannot have a relevant vote before their log file starts; see `VoteProgress`.
   */
  readonly caughtUp: ReadonlySet<string>;
  /** The event that the missing events must follow, if it is logged. */
  readonly after?: TracedEvent | undefined;
  /**
   * Returns true if the node's log file ends before the event, without a promise that forbids the
   * missing event.
   */
  readonly fitsAfterEnd: (node: string) => boolean;
}

const anyNodeSuffices: MissingEvents['suffices'] = (nodes, withUnknownMember) =>
  nodes.length > 0 || withUnknownMember;

/**
 * Returns the events that may be missing: the promises for an `accept`, the proposal for a vote, or
 * the votes for a decision.
 */
export function describeMissingEvents(
  before: TracedEvent,
  symbols: WholeLogSymbols,
  situation: EventSituation,
): MissingEvents[] {
  const { acceptors, header } = symbols;
  const { counted, promised, leader, hasLed, caughtUp, after, fitsAfterEnd } = situation;
  const { ballot, upto, quorum } = before.event as {
    ballot?: BallotToken;
    upto?: number | string;
    quorum?: string[];
  };
  const sharedFields = { ballot, slot: Number(upto), before, after };
  const needsVotes = before.event.kind === 'chosen' || before.event.kind === 'decided';
  const candidatesAt = (nodes: readonly string[], mayPrecedeStart = true): CandidateNode[] =>
    nodes.map((node) => ({
      node,
      fitsBeforeStart: mayPrecedeStart && !(needsVotes && caughtUp.has(node)),
      fitsAfterEnd: fitsAfterEnd(node),
    }));
  const everyNode = header.nodes.map(({ id }) => id);
  const restOfQuorum = (kind: string, phase: 'phase1' | 'phase2'): MissingEvents => ({
    ...sharedFields,
    kind,
    candidates: candidatesAt(
      acceptors.filter(
        (id, index) =>
          ((counted >> index) & 1) === 0 &&
          (quorum?.includes(id) ?? true) &&
          !(kind === 'promise' && promised.has(id)),
      ),
    ),
    suffices(nodes, withUnknownMember) {
      const supporters = counted | setOf(nodes.map((node) => acceptors.indexOf(node)));
      if (!withUnknownMember) return includesQuorum(symbols.quorums[phase], supporters);
      return includesQuorum(
        majorities(acceptors.length + 1)[phase],
        supporters | (1 << acceptors.length),
      );
    },
  });
  switch (before.event.kind) {
    case 'accept':
      return [restOfQuorum('promise', 'phase1')];
    case 'accepted':
      return leader === undefined
        ? [
            {
              ...sharedFields,
              kind: 'accept',
              candidates: candidatesAt(everyNode),
              suffices: anyNodeSuffices,
            },
          ]
        : [
            {
              ...sharedFields,
              kind: 'accept',
              candidates: candidatesAt([leader], !hasLed),
              suffices: (nodes) => nodes.length > 0,
            },
          ];
    case 'chosen':
      return [restOfQuorum('accepted', 'phase2')];
    case 'decided':
      return [
        {
          ...sharedFields,
          kind: 'accepted',
          candidates: candidatesAt(everyNode),
          suffices: anyNodeSuffices,
        },
      ];
    default:
      return [];
  }
}
