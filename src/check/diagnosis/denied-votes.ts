/** Finds the acceptors whose promises deny that they helped to choose a value before the trace. */

import type { Ballot, Value } from '../../../model/types.js';
import type { TracedEvent } from '../../trace/trace.js';
import type { BlindSpots } from '../evidence/blind-spots.js';
import { type CompiledTrace, hasInferredReport } from '../rules/compile.js';
import { isEmptyPromise } from '../rules/forgotten-votes.js';
import { isPlausibleTrim } from './silent-trims.js';

interface AssumedChoice {
  readonly slot: number;
  readonly value: Value;
  /** Undefined if any ballot will do. */
  readonly ballot: Ballot | undefined;
  /** The line that relies on the choice. */
  readonly line: number;
}

/** Stands for a ballot that precedes all those in the trace. */
const UNSEEN_BALLOT = 0;

/** Returns the deniers of each ballot that may have made the choice, as a quorum votes in one. */
export function deniersByBallot(
  choice: AssumedChoice,
  compiledTrace: CompiledTrace,
  spots: BlindSpots,
): Set<string>[] {
  const { trace, rankOf, valueOf } = compiledTrace;
  const loggedBallots = trace.events.flatMap(({ event }) =>
    (event.kind === 'accept' || event.kind === 'accepted') && valueOf(event.value) === choice.value
      ? rankOf(event.ballot)
      : [],
  );
  const ballots =
    choice.ballot === undefined ? [UNSEEN_BALLOT, ...new Set(loggedBallots)] : [choice.ballot];
  return ballots.map((ballot) => {
    // A ballot that was known before the decision has a prerequisite of its own.
    const isRecovery = choice.ballot === undefined || loggedBallots.some((other) => other < ballot);
    return acceptorsThatDeny({ ...choice, ballot, isRecovery }, compiledTrace, spots);
  });
}

/**
 * Every member of the quorum that chose a value reports that value in all higher ballots. And if a
 * ballot recovers the value, an acceptor that logged an earlier step would have logged its vote. A
 * denial is no proof, because the line may be a resend, or follow a silent trim after all.
 */
function acceptorsThatDeny(
  choice: AssumedChoice & { readonly ballot: Ballot; readonly isRecovery: boolean },
  { trace, rankOf, valueOf }: CompiledTrace,
  spots: BlindSpots,
): Set<string> {
  const { slot, value, ballot, isRecovery } = choice;
  const isDenial = ({ event, line }: TracedEvent): boolean => {
    if (event.kind === 'accepted') return isRecovery && rankOf(event.ballot) < ballot;
    if (event.kind !== 'promise' || (rankOf(event.ballot) <= ballot && !isRecovery)) return false;
    // The first ballot's promises precede all votes, which need not be logged below `since`.
    if (
      spots.since !== undefined &&
      spots.survey.isInitialBallot(event.ballot) &&
      ballot === UNSEEN_BALLOT
    )
      return false;
    if (event.votes === undefined || event.floor !== undefined || hasInferredReport(event))
      return false;
    if (isEmptyPromise(event) && isPlausibleTrim(trace, line, { spots, slot })) return false;
    return event.votes.every((vote) => valueOf(vote.value) !== value);
  };
  const deniers = new Set(trace.events.filter(isDenial).map(({ event }) => event.at));
  for (const { event, line } of trace.events) {
    const mayPrecede = !spots.isTotalOrder || line < choice.line;
    if (event.kind !== 'accepted' || !mayPrecede) continue;
    if (rankOf(event.ballot) === ballot && valueOf(event.value) === value) deniers.delete(event.at);
  }
  return deniers;
}
