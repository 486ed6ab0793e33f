/** Recognises the slots that only repeat the use of an undeclared quorum. */

import { setOf } from '../../../../../model/quorum.js';
import type { TraceEvent } from '../../../../trace/wire/wire.js';
import { isDecisionKind } from '../../../clients/verbatim.js';
import type { CheckState } from '../../../rules/state.js';

/** Undeclared quorums violate these rules in every slot, so such slots are examined in groups. */
export const QUORUM_RULES = ['accept-has-quorum', 'decision-has-quorum', 'applied-is-decided'];

/**
 * Adds a violation of one of those rules to a slot's `earlierCause`. Returns undefined unless the
 * sets alone decide the impact: the slot has one proposal, and they meet every declared quorum of
 * the other phase.
 */
export function extendQuorumCause(
  earlierCause: string,
  event: TraceEvent,
  { accepts, acceptors, tallies, quorums, decided, isTrimmed }: CheckState,
): string | undefined {
  if (accepts.length !== 1 || isTrimmed || 'quorum' in event) return undefined;
  const { ballot, value } = accepts[0]!;
  if (decided.some((other) => other !== value)) return undefined;
  const isDecision = isDecisionKind(event.kind);
  if (!isDecision && event.kind !== 'accept') return undefined;
  // A later step of the same phase has at least the answers of the first.
  const phase = isDecision ? 'votes' : 'promises';
  if (earlierCause.includes(phase)) return earlierCause;
  const hasPromised = (acceptor: number): boolean =>
    acceptors[acceptor]!.history.promises.some((promise) => promise.ballot === ballot);
  const set = isDecision
    ? (tallies[0]?.voters ?? 0)
    : setOf([...acceptors.keys()].filter(hasPromised));
  return (isDecision ? quorums.phase1 : quorums.phase2).every((quorum) => (quorum & set) !== 0)
    ? `${earlierCause} ${phase} ${set}`
    : undefined;
}
