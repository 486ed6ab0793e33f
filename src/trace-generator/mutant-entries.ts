/**
 * Converts each mutant's counterexample into a corpus trace. The expected violation is the first
 * step that the correct model could not have taken, so it does not depend on the trace checker.
 */

import { chosenValues } from '../../model/learner.js';
import { smallestBounds } from '../../model/mutants/known-lengths.js';
import { LOWEST_BALLOT_WITHOUT_PHASE1 } from '../../model/mutants/leader-mutants.js';
import { type Mutant, synodWith } from '../../model/mutants/mutant.js';
import { MUTANTS } from '../../model/mutants/mutants.js';
import { PROPERTIES, propertyNamed } from '../../model/properties/invariants.js';
import { disjointQuorums } from '../../model/quorum.js';
import type { Verdict } from '../../model/rules/rules.js';
import {
  type Cluster,
  type Synod,
  type Transition,
  blockers,
  messageHistoryOf,
  synod,
} from '../../model/synod.js';
import type { Run } from '../engine/paxos/counterexample/run.js';
import { explore } from '../engine/paxos/engine.js';
import { selectViolation } from '../report/explore/explore-report.js';
import { traceOfRun } from '../trace/from-run.js';
import type { CorpusEntry } from './corpus.js';

/**
 * The expected verdict for a mutant's trace, keyed by the mutant's worst effect. The only mutant
 * with effect `invariant` is A25, an acceptor that votes for its old value in a new ballot. Its
 * trace is expected to be unsafe: trace checking assumes that the other acceptors are correct, and
 * in that mixed cluster the bug can violate agreement.
 */
const EXPECTED_VERDICTS: Readonly<Record<Mutant['breaks'], Verdict>> = {
  agreement: 'unsafe',
  validity: 'unsafe',
  invariant: 'unsafe',
  progress: 'conforms',
  nothing: 'conforms',
};

/** Maps invariant names to the ids of the equivalent rules. */
const RULE_BY_INVARIANT: Readonly<Record<string, string>> = {
  PromiseKept: 'promise-kept',
  PromiseReportsHighestVote: 'promise-reports-highest-vote',
  OneVotePerBallot: 'one-vote-per-ballot',
  VoteHasProposal: 'vote-has-proposal',
};

/**
 * Returns the rule that a step violates, or undefined if the correct model allows the step.
 * Skipping phase 1 in the lowest ballot is not a violation.
 */
function violatedRuleOf(
  protocol: Synod,
  stateBefore: Cluster,
  transition: Transition,
): string | undefined {
  const { action, next } = transition;
  const referenceProtocol = synod(protocol.machines.length, protocol.ballots, protocol.values, {
    quorums: protocol.quorums,
    leader: LOWEST_BALLOT_WITHOUT_PHASE1,
  });
  if (action.kind === 'accept') {
    const falseConjuncts = blockers(referenceProtocol, stateBefore, action).map(
      ({ conjunct }) => conjunct,
    );
    if (falseConjuncts.length > 0)
      return falseConjuncts.find((rule) => rule !== 'ballot-opened') ?? falseConjuncts[0];
  }
  if (
    action.kind === 'crash' &&
    JSON.stringify(stateBefore.acceptors[action.acceptor]!.state) !==
      JSON.stringify(next.acceptors[action.acceptor]!.state)
  )
    return 'restart-remembers';
  const property = PROPERTIES.find((candidate) =>
    candidate.kind === 'step'
      ? !candidate.holds(stateBefore, transition)
      : candidate.name === 'VoteHasProposal' &&
        candidate.kind === 'state' &&
        !candidate.holds(protocol, next),
  );
  if (property !== undefined) return RULE_BY_INVARIANT[property.name];
  const messages = messageHistoryOf(protocol, next);
  return protocol.learner(messages).some((value) => !chosenValues(messages).includes(value))
    ? 'decision-has-quorum'
    : undefined;
}

/**
 * Finds the first violating line of the run's trace. The steps before the violation produce a
 * prefix of the trace, so the length of that prefix gives the line number.
 */
function findFirstViolation(protocol: Synod, run: Run): CorpusEntry['firstViolation'] {
  if (disjointQuorums(protocol.quorums) !== null) return { line: 1, rule: 'quorums-intersect' };
  const linesAfter = (steps: number): number =>
    traceOfRun(protocol, { start: run.start, transitions: run.transitions.slice(0, steps) }).length;
  let stateBefore = run.start;
  for (const [index, transition] of run.transitions.entries()) {
    const rule = violatedRuleOf(protocol, stateBefore, transition);
    const isLastLineOfStep = rule === 'decision-has-quorum' || rule === 'restart-remembers';
    if (rule !== undefined)
      return { line: isLastLineOfStep ? linesAfter(index + 1) : linesAfter(index) + 1, rule };
    stateBefore = transition.next;
  }
  return undefined;
}

/**
 * Returns the corpus entry for the mutant's counterexample, or null if the mutant is safe or only
 * fails to make progress.
 */
function entryFor(mutant: Mutant): CorpusEntry | null {
  const knownLength = smallestBounds(mutant.id);
  if (knownLength === undefined || mutant.breaks === 'nothing' || mutant.breaks === 'progress')
    return null;
  const { acceptors, ballots, values } = knownLength;
  const protocol = synodWith(mutant, acceptors, ballots, values);
  const violation = selectViolation(
    explore(
      protocol,
      knownLength.length === null
        ? {}
        : { properties: [propertyNamed(knownLength.property ?? 'Agreement')!] },
    ).properties,
    knownLength.property === undefined ? undefined : [knownLength.property],
  );
  if (violation?.run === undefined) return null;
  const id = `mutant-${mutant.id}`;
  const firstViolation = findFirstViolation(protocol, violation.run);
  return {
    id,
    about:
      `${mutant.title}; ${violation.name} is violated after ` +
      `${violation.run.transitions.length} actions`,
    lines: traceOfRun(protocol, violation.run, { id, title: mutant.title }),
    bounds: { acceptors, ballots, values },
    expectedVerdict: knownLength.length === null ? 'deviates' : EXPECTED_VERDICTS[mutant.breaks],
    ...(firstViolation !== undefined && { firstViolation }),
  };
}

export const mutantEntries = (): CorpusEntry[] =>
  MUTANTS.flatMap((mutant) => entryFor(mutant) ?? []);
