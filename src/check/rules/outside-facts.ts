/** Carries facts from the whole replicated log into the trace of one slot, on its header. */

import type { BallotToken, TraceHeader } from '../../trace/wire/wire.js';

/**
 * Whether a node decides next after its entry. That is `unknown` if its events end there, and another
 * node has the decision.
 */
export type Learning = 'next' | 'not next' | 'unknown';

/** What the rules need to know about a consensus instance, but its own events cannot show. */
interface OutsideFacts {
  /** What followed the slot's entries, by `entryKeyOf`. */
  readonly learnings?: ReadonlyMap<string, Learning>;
  /** Returns the nodes that lead the ballot in the other slots. */
  readonly leadersOf?: (token: BallotToken) => readonly string[];
  /** True if the trace may lack the decisions and promises from which its nodes took entries. */
  readonly assumesSources?: boolean;
  /** The acceptors that have no events in any slot, although they may have run. */
  readonly absentAcceptors?: readonly string[];
}

/** A symbol survives copies of a header, but cannot come from a file. */
const OUTSIDE_FACTS = Symbol('outside facts');
type MarkedHeader = TraceHeader & { readonly [OUTSIDE_FACTS]?: OutsideFacts };

export const outsideFactsOf = (header: MarkedHeader): OutsideFacts => header[OUTSIDE_FACTS] ?? {};

/** Keeps the header's other facts. */
export const withOutsideFacts = (header: TraceHeader, facts: OutsideFacts): MarkedHeader => ({
  ...header,
  [OUTSIDE_FACTS]: { ...outsideFactsOf(header), ...facts },
});
