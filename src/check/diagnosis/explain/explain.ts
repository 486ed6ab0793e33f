/**
 * Searches for a correct run that could have produced a trace in which some kinds of event are not
 * logged. The rules infer only what each single event forces, so they can miss a contradiction that
 * involves several hidden steps.
 *
 * The search is a constraint problem. Logged events create obligations: a decision needs a quorum
 * of votes, and a proposal needs a quorum of promises. Meeting one may assume hidden steps, which
 * create further obligations (steps.ts, choices.ts). The invariant is that the ordering constraints
 * between all steps stay acyclic (partial-order.ts). search.ts backtracks with conflict-directed
 * backjumping, and witness.ts re-checks the resulting run with the ordinary rules. The worst case
 * is exponential, so a budget bounds the work. explain.test.ts and src/check/hidden.test.ts test
 * the search.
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

/** The remaining search effort, counted in choices tried and steps visited. */
export interface Budget {
  left: number;
}

export type Outcome =
  | { readonly kind: 'explained'; readonly witness: Witness }
  | { readonly kind: 'contradiction' }
  | { readonly kind: 'spent' };

/**
 * Returns true if the event-by-event rules may miss a contradiction, so that the search is needed.
 *
 * It is not needed if all votes are logged in the order in which they were cast. Each proposal's
 * promises are then independent of the others: a hidden promise can come from any acceptor that
 * casts no lower vote afterwards, and it reports the earlier votes (hidden-promises.ts). A hidden
 * proposal is placed at its first vote. If a proposal names its quorum, or the order between nodes
 * is reconstructed, the promises must be logged as well.
 */
export function isVague(facts: Facts): boolean {
  const { hides, acceptors, compiled, proposals } = facts;
  if (hides.votes || acceptors.some(({ stops }) => stops.length > 0)) return true;
  return (
    hides.promises &&
    (!compiled.isInOrder || proposals.some(({ usedQuorum }) => usedQuorum !== undefined))
  );
}

/**
 * Longer traces are not searched, because their dependencies grow quadratically with the number of
 * events.
 */
export const MAX_LINES = 20_000;

/**
 * Searches for a correct run that explains the given events of the trace. Subtracts the effort from
 * `budget`.
 */
export function explain(
  compiled: Compiled,
  events: readonly TracedEvent[],
  budget: Budget,
  leniency: Leniency = {},
): Outcome {
  if (events.length > MAX_LINES) return { kind: 'spent' };
  const facts = factsOf(compiled, events);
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
