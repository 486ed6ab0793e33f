/**
 * Searches for a correct run that could have produced a trace in which some kinds of event are not
 * logged. The rules infer only what each single event forces, so they can miss a contradiction that
 * involves several hidden steps.
 *
 * The search is a constraint problem. Logged events create obligations: a decision needs a quorum
 * of votes, and a proposal needs a quorum of promises. Meeting one may assume hidden steps, which
 * create further obligations (candidate-run.ts, choices.ts). The invariant is that the ordering constraints
 * between all steps stay acyclic (partial-order.ts). search.ts backtracks with conflict-directed
 * backjumping, and witness.ts re-checks the resulting run with the ordinary rules. The worst case
 * is exponential, so a budget bounds the work. explain.slow.test.ts and src/check/hidden.slow.test.ts test
 * the search.
 */

import { setOf } from '../../../../model/quorum.js';
import type { Ballot, Value, Vote } from '../../../../model/types.js';
import type { TracedEvent } from '../../../trace/trace.js';
import type { PromiseVote } from '../../../trace/wire/wire.js';
import type { EvidenceGap } from '../../evidence/types.js';
import type { CompiledTrace } from '../../rules/compile.js';
import { unseenBallotOptions } from './ballots.js';
import type { AssumedException, Leniency } from './choices.js';
import { type TraceFacts, extractFacts } from './facts.js';
import { searchHiddenSteps } from './search.js';
import { substituteReadings } from './substitutes.js';
import { textbookEvents } from './textbook-events.js';
import { type Witness, violationsInWitness, buildWitness } from './witness.js';

/** The remaining search effort, counted in choices tried and steps visited. */
export interface ExplanationBudget {
  left: number;
}

export type ExplanationOutcome =
  | {
      readonly kind: 'explained';
      readonly witness: Witness;
      readonly gaps: readonly EvidenceGap[];
      readonly exceptions: readonly AssumedException[];
    }
  | { readonly kind: 'contradiction' }
  /** No answer: the budget ran out or, with `isRunRejected`, the run found failed its re-check. */
  | { readonly kind: 'spent'; readonly isRunRejected?: true };

/**
 * Returns true if the event-by-event rules may miss a contradiction, so that the search for
 * unlogged steps is needed.
 *
 * The search is not needed if all votes are logged in the order in which they were cast. Each
 * proposal can then be checked on its own (hidden-promises.ts): an unlogged promise can come from
 * any acceptor that casts no lower vote afterwards. An unlogged proposal is placed at its first
 * vote. However, the promises must be logged as well if a proposal names its quorum, or if the
 * order between nodes was reconstructed.
 */
export function needsExplanationSearch(facts: TraceFacts): boolean {
  const { mayBeUnlogged, acceptors, compiledTrace, proposals } = facts;
  if (mayBeUnlogged.votes || acceptors.some(({ crashIndices }) => crashIndices.length > 0))
    return true;
  return (
    mayBeUnlogged.promises &&
    (!compiledTrace.isInOrder || proposals.some(({ usedQuorum }) => usedQuorum !== undefined))
  );
}

/**
 * Returns true if events that satisfy the event-by-event rules are themselves a correct run, because
 * only a crash could have left a step unlogged and every reported vote was logged before.
 */
export function explainsItself({ mayBeUnlogged, compiledTrace, lines }: TraceFacts): boolean {
  const { rankOf, valueOf, hasInferredReports } = compiledTrace;
  if (Object.values(mayBeUnlogged).includes(true) || hasInferredReports === true) return false;
  const loggedVotes = new Set<string>();
  const keyOf = (node: string, { ballot, value }: PromiseVote): string =>
    `${rankOf(ballot!)} ${valueOf(value)} ${node}`;
  return lines.every(({ event }) => {
    if (event.kind === 'accepted') loggedVotes.add(keyOf(event.at, event));
    const reports: readonly PromiseVote[] = ('votes' in event ? event.votes : undefined) ?? [];
    return reports.every((vote) => !vote.chosen && loggedVotes.has(keyOf(event.at, vote)));
  });
}

/**
 * Returns true if every phase 1 quorum has a known voter of one ballot, and yet a higher ballot has
 * another value. No run explains that: the earliest such proposal would have had to adopt the voted
 * value. The search would prove the same only by trying every chain of unmentioned ballots.
 */
function overridesBindingVotes({ compiledTrace, acceptors, proposals }: TraceFacts): boolean {
  const votes = acceptors.flatMap((acceptor) => [...acceptor.votes.values()]);
  const lastBallotByValue = new Map<Value, Ballot>();
  for (const { ballot, value } of [...proposals, ...votes])
    lastBallotByValue.set(value, Math.max(ballot, lastBallotByValue.get(value) ?? 0));
  const isOverridden = (vote: Vote): boolean =>
    [...lastBallotByValue].some(([value, ballot]) => value !== vote.value && ballot > vote.ballot);
  return votes.filter(isOverridden).some(({ ballot, value }) => {
    const voters = setOf(
      acceptors.flatMap((acceptor, index) =>
        acceptor.votes.get(ballot)?.value === value ? index : [],
      ),
    );
    return compiledTrace.quorums.phase1.every((quorum) => (quorum & voters) !== 0);
  });
}

/**
 * Searches for a correct run that explains the given events of the trace. Subtracts the effort from
 * `budget`.
 */
export function findExplanation(
  compiledTrace: CompiledTrace,
  events: readonly TracedEvent[],
  budget: ExplanationBudget,
  leniency: Leniency = {},
): ExplanationOutcome {
  const strictEvents = textbookEvents(compiledTrace, events);
  const outcome = explainEvents(compiledTrace, strictEvents, budget, leniency);
  if (isFinal(outcome, leniency)) return outcome;
  const fewerEvents = textbookEvents(compiledTrace, events, true);
  return fewerEvents.length < strictEvents.length
    ? explainEvents(compiledTrace, fewerEvents, budget, leniency)
    : outcome;
}

/** A laxer reading of the events would only replace a forbidden exception with another. */
const isFinal = ({ kind }: ExplanationOutcome, { forbiddenExceptions }: Leniency): boolean =>
  kind !== 'contradiction' || forbiddenExceptions !== undefined;

function explainEvents(
  compiledTrace: CompiledTrace,
  events: readonly TracedEvent[],
  budget: ExplanationBudget,
  leniency: Leniency,
): ExplanationOutcome {
  for (const substitutes of substituteReadings(compiledTrace, events)) {
    const outcome = explainFacts(
      extractFacts(compiledTrace, events, substitutes),
      budget,
      leniency,
    );
    if (isFinal(outcome, leniency)) return outcome;
  }
  return { kind: 'contradiction' };
}

/** If votes are unlogged, a proposal that a node passed on looks like a vote that broke a promise. */
function ambiguousReportsIn({ compiledTrace, substitutes, lines }: TraceFacts): EvidenceGap[] {
  const [index] =
    [...substitutes].find(([, entries]) => entries.some(({ isChoice }) => !isChoice)) ?? [];
  return index === undefined || compiledTrace.isComplete('accepted')
    ? []
    : [{ kind: 'ambiguous-report', at: lines[index]!.event.at }];
}

function explainFacts(
  facts: TraceFacts,
  budget: ExplanationBudget,
  leniency: Leniency,
): ExplanationOutcome {
  const isLenient = leniency.ignoresPromises === true || leniency.allowsAnyValue === true;
  if (!isLenient && overridesBindingVotes(facts)) return { kind: 'contradiction' };
  for (const { gapCapacities, lowestBallot } of unseenBallotOptions(facts)) {
    const {
      isExplained,
      candidateRun,
      usedBudget,
      exceptions = [],
    } = searchHiddenSteps(facts, lowestBallot, { ...leniency, gapCapacities }, budget.left);
    budget.left -= usedBudget;
    if (isExplained === undefined) return { kind: 'spent' };
    if (!isExplained) continue;
    const witness = buildWitness(candidateRun);
    return isLenient || violationsInWitness(witness).length === 0
      ? { kind: 'explained', witness, gaps: ambiguousReportsIn(facts), exceptions }
      : { kind: 'spent', isRunRejected: true };
  }
  return { kind: 'contradiction' };
}
