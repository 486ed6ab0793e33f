/**
 * Describes which unlogged events would make an event of a whole-log trace valid. The checker then
 * tests whether they could lie in a part of the run that the trace does not cover.
 */

import {
  type AcceptorSet,
  type Quorums,
  includesQuorum,
  majorities,
  setOf,
} from '../../../../model/quorum.js';
import type { TracedEvent } from '../../../trace/trace.js';
import type { BallotToken } from '../../../trace/wire/wire.js';
import type { CandidateNode, MissingEvents } from '../../evidence/resolution.js';
import type { Boundary } from './boundary.js';
import type { WholeLogSymbols } from './symbols.js';

/**
 * The facts that the checker uses to decide which of an event's prerequisites may have happened
 * without being logged.
 */
export interface EventSituation {
  /** The acceptors whose logged promises or votes already count toward the event's quorum. */
  readonly counted: AcceptorSet;
  /** The quorums in force at the event's leader. The default is the header's. */
  readonly quorums?: Quorums;
  /** The nodes that have never been voters, whose missing votes explain nothing. */
  readonly learners?: readonly string[];
  /**
   * The leader of the event's ballot, if known. `hasLed` is true if that leader has already logged
   * an `accept`.
   */
  readonly leader: string | undefined;
  readonly hasLed: boolean;
  /** The nodes whose promise for the event's ballot is logged. */
  readonly promised: ReadonlySet<string>;
  readonly boundary: Boundary;
  /** The logged event that the missing events must come after, if there is one. */
  readonly after?: TracedEvent | undefined;
  /**
   * Returns true if the missing event may have happened after the end of the node's log file: the
   * file ends before the checked event, and no promise in it forbids the missing event.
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
  checkedEvent: TracedEvent,
  symbols: WholeLogSymbols,
  situation: EventSituation,
): MissingEvents[] {
  const { acceptors, header } = symbols;
  const { counted, promised, leader, hasLed, boundary, after, fitsAfterEnd } = situation;
  const { quorums = symbols.quorums, learners = [] } = situation;
  const {
    ballot,
    from,
    upto = from,
    quorum,
  } = checkedEvent.event as {
    from?: number | string;
    ballot?: BallotToken;
    upto?: number | string;
    quorum?: string[];
  };
  const sharedFields = { ballot, slot: Number(upto), before: checkedEvent, after };
  const needsVotes = checkedEvent.event.kind === 'chosen' || checkedEvent.event.kind === 'decided';
  const toCandidateNodes = (nodes: readonly string[], mayPrecedeStart = true): CandidateNode[] =>
    nodes.map((node) => ({
      node,
      fitsBeforeStart:
        mayPrecedeStart &&
        (ballot === undefined || boundary.mayHaveReached(node, ballot)) &&
        (!needsVotes || boundary.mayHaveHeld(node, Number(upto))),
      fitsAfterEnd: fitsAfterEnd(node),
    }));
  const clusterNodes = header.nodes
    .filter(({ roles }) => roles.includes('acceptor') || roles.includes('leader'))
    .map(({ id }) => id);
  const restOfQuorum = (kind: string, phase: 'phase1' | 'phase2'): MissingEvents => ({
    ...sharedFields,
    kind,
    candidates: toCandidateNodes(
      acceptors.filter(
        (id, index) =>
          ((counted >> index) & 1) === 0 &&
          (quorum?.includes(id) ?? true) &&
          !(kind === 'promise' && promised.has(id)),
      ),
    ),
    suffices(nodes, withUnknownMember) {
      const supporters = counted | setOf(nodes.map((node) => acceptors.indexOf(node)));
      if (!withUnknownMember) return includesQuorum(quorums[phase], supporters);
      return includesQuorum(
        majorities(acceptors.length + 1)[phase],
        supporters | (1 << acceptors.length),
      );
    },
  });
  switch (checkedEvent.event.kind) {
    case 'accept':
      return [restOfQuorum('promise', 'phase1')];
    case 'accepted':
      return leader === undefined
        ? [
            {
              ...sharedFields,
              kind: 'accept',
              candidates: toCandidateNodes(clusterNodes),
              suffices: anyNodeSuffices,
            },
          ]
        : [
            {
              ...sharedFields,
              kind: 'accept',
              candidates: toCandidateNodes([leader], !hasLed),
              suffices: (nodes) => nodes.length > 0,
            },
          ];
    case 'chosen':
      return [restOfQuorum('accepted', 'phase2')];
    case 'configure':
    case 'decided':
      return [
        {
          ...sharedFields,
          kind: 'accepted',
          candidates: toCandidateNodes(clusterNodes.filter((id) => !learners.includes(id))),
          suffices: anyNodeSuffices,
        },
      ];
    default:
      return [];
  }
}
