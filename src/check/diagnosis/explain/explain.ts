/**
 * Of logs that leave kinds of event out, and in which the judges find nothing seriously wrong: could some run have left this log?
 * The judges infer what is forced, line by line; this looks for the whole run, so that what they overlook does not pass.
 */
import type { TracedEvent } from '../../../trace/trace.js';
import { ballotsUnseen } from './ballots.js';
import type { Leniency } from './choices.js';
import type { Facts } from './facts.js';
import { factsOf } from './facts.js';
import { searchFor } from './search.js';
import type { Witness } from './witness.js';
import { objectionsTo, witnessOf } from './witness.js';
import type { Compiled } from '../../rules/compile.js';

/** Counts down what may still be looked at. */
export interface Budget {
  left: number;
}

export type Outcome =
  | { readonly kind: 'explained'; readonly witness: Witness }
  | { readonly kind: 'contradiction' }
  | { readonly kind: 'spent' };

/**
 * Where the judges see all there is to see: all votes are in the log, in the order in which they were cast. Then each proposal
 * has its own promises to find, whatever others went by: one that is not in the log can have been given by any acceptor which
 * casts no lower vote afterwards, and reports the votes cast before (hidden-promises.ts). Hidden proposals are
 * made with the first vote for them. Where the log names the quorum of a proposal, or has no order between nodes, this is so if the promises are in it as well.
 */
export function isVague(facts: Facts): boolean {
  const { hides, acceptors, compiled, proposals } = facts;
  if (hides.votes || acceptors.some(({ stops }) => stops.length > 0)) return true;
  return (
    hides.promises && (!compiled.isInOrder || proposals.some(({ used }) => used !== undefined))
  );
}

/** In longer logs no run is searched for: what depends on each other there grows with the square of the lines. */
export const MAX_LINES = 20_000;

/** Whether some run explains these lines of the trace. `budget`: what is spent is taken off. */
export function explain(
  compiled: Compiled,
  lines: readonly TracedEvent[],
  budget: Budget,
  leniency: Leniency = {},
): Outcome {
  if (lines.length > MAX_LINES) return { kind: 'spent' };
  const facts = factsOf(compiled, lines);
  for (const { room, lowest } of ballotsUnseen(facts)) {
    const { isExplained, steps, spent } = searchFor(
      facts,
      lowest,
      { ...leniency, room },
      budget.left,
    );
    budget.left -= spent;
    if (isExplained === undefined) return { kind: 'spent' };
    if (!isExplained) continue;
    if (leniency.unfounded === true || leniency.anyValue === true)
      return { kind: 'explained', witness: witnessOf(steps) };
    const witness = witnessOf(steps);
    return objectionsTo(witness).length === 0 ? { kind: 'explained', witness } : { kind: 'spent' };
  }
  return { kind: 'contradiction' };
}
