/** Finds the acceptors whose promises deny that they helped to choose a value before the trace. */
import type { Ballot, Value } from '../../../model/types.js';
import type { TracedEvent } from '../../trace/trace.js';
import type { BlindSpots } from '../evidence/blind-spots.js';
import type { CompiledTrace } from '../rules/compile.js';
import { hasInferredReport } from '../rules/compile.js';
import { isInProgressAfter, silentTrimLines } from './silent-trims.js';

interface AssumedChoice {
  readonly slot: number;
  readonly value: Value;
  /** Undefined for a ballot that the trace does not show. */
  readonly ballot: Ballot | undefined;
  /** The line that relies on the choice. */
  readonly line: number;
}

/**
 * Every member of the quorum that chose a value reports that value in all higher ballots. A denial
 * is no proof, because the promise may be a resend, or follow a silent trim after all.
 */
export function acceptorsThatDeny(
  { slot, value, ballot = 0, line: dependentLine }: AssumedChoice,
  { trace, rankOf, valueOf }: CompiledTrace,
  spots: BlindSpots,
): Set<string> {
  const trimLines = silentTrimLines(trace, { spots, slot }, true);
  const isDenial = ({ event, line }: TracedEvent): boolean => {
    if (event.kind !== 'promise' || rankOf(event.ballot) <= ballot) return false;
    if (event.votes === undefined || event.floor !== undefined || hasInferredReport(event))
      return false;
    if (trimLines.includes(line) && !isInProgressAfter(trace, line, spots)) return false;
    return event.votes.every((vote) => valueOf(vote.value) !== value);
  };
  const deniers = new Set<string>();
  for (const tracedEvent of trace.events) {
    const { event, line } = tracedEvent;
    const mayPrecede = !spots.isTotalOrder || line < dependentLine;
    if (isDenial(tracedEvent)) deniers.add(event.at);
    else if (event.kind === 'accepted' && mayPrecede && valueOf(event.value) === value)
      deniers.delete(event.at);
  }
  return deniers;
}
