/**
 * Learns an acceptor's Mealy machine by active automaton learning. The algorithm follows L#
 * (Vaandrager, Garhewal, Rot, Wißmann 2022), which replaces the table of L* with an observation
 * tree. Each round builds a hypothesis in which a sequence gets a new state only if it is apart
 * from the existing candidates, then looks for an observed sequence that the hypothesis answers
 * wrongly. Queries derived from that counterexample split a state in the next round. A round that
 * adds no observation switches to a stricter merge policy.
 *
 * A returned machine agrees with every observation. The observations already include all sequences
 * up to a fixed length, and serve as the equivalence oracle; the complete suite and random walks
 * test longer ones. Each round queries every transition, plus the suffixes needed to identify its
 * target state. `maxStates` and the query budget bound the cost. learn.slow.test.ts compares the result
 * with partition refinement and a product-machine search.
 *
 * In this folder, hypothesis.ts and apartness.ts build the machine. complete-suite.ts,
 * state-identifiers.ts and random-walks.ts look for counterexamples. machine.ts converts the
 * machine to a model acceptor, and machine-check.ts checks it against the rules. machine-file.ts,
 * machine-dot.ts, reference-differences.ts and dialect.ts produce output.
 */

import type { InputWord } from '../alphabet.js';
import { type Observations, answerKey } from '../observations.js';
import {
  type MergePolicy,
  type Hypothesis,
  buildHypothesis,
  findDisagreement,
  runMachine,
} from './hypothesis.js';

export interface LearnOptions {
  /** Learning fails if the machine would need more states than this. Default: 400. */
  readonly maxStates?: number;
  /**
   * Additional input sequences on which the learned machine must agree with the acceptor. They are
   * checked separately, because the stored observations may contain only an equivalent sequence
   * with the proposed values swapped.
   */
  readonly requiredWords?: readonly InputWord[];
  /** Returns true once the query budget is exhausted. Default: no budget. */
  readonly isBudgetExhausted?: () => boolean;
}

/** The learned machine, or the reason why learning failed. */
export type LearningOutcome =
  | { readonly machine: Hypothesis }
  | { readonly failure: 'too many states' | 'too many questions' | 'no machine explains it' };

/**
 * Learns a machine that agrees with every observation, querying the acceptor where the observations
 * are insufficient.
 */
export async function learnMachine(
  observations: Observations,
  { maxStates = 400, requiredWords = [], isBudgetExhausted = () => false }: LearnOptions = {},
): Promise<LearningOutcome> {
  const mergePolicies: MergePolicy[] = ['quick', 'careful', 'separate'];
  for (;;) {
    const observationCount = observations.size;
    const machine = await buildHypothesis(observations, {
      maxStates,
      mergePolicy: mergePolicies[0]!,
      isBudgetExhausted,
    });
    if (machine === null)
      return { failure: isBudgetExhausted() ? 'too many questions' : 'too many states' };
    const counterexample =
      findDisagreement(observations, machine) ??
      requiredWords.find((word) => !agreesWithObservation(observations, machine, word)) ??
      null;
    if (counterexample === null) return { machine };
    await queryCounterexampleSuffixes(observations, machine, counterexample);
    // The queries of this learning round produced new observations, which may distinguish states
    // that were treated as equal. Try again with them before switching to a stricter test of state
    // equality.
    if (observations.size > observationCount) continue;
    mergePolicies.shift();
    if (mergePolicies.length === 0) return { failure: 'no machine explains it' };
  }
}

/**
 * Returns true if the machine answers the sequence as the acceptor did, or if the sequence has not
 * been observed.
 */
export function agreesWithObservation(
  observations: Observations,
  machine: Hypothesis,
  word: InputWord,
): boolean {
  const observedAnswers = observations.cachedAnswers(word);
  const machineRun = runMachine(machine, word);
  return (
    observedAnswers === null ||
    (machineRun !== null &&
      machineRun.answers.map(answerKey).join() === observedAnswers.map(answerKey).join())
  );
}

/**
 * Splits the counterexample at each position, replaces the prefix with the sequence that first
 * reached the same learned state, and sends the result to the acceptor. The answers show which
 * learned state must be split in two (Rivest, Schapire 1993).
 */
async function queryCounterexampleSuffixes(
  observations: Observations,
  machine: Hypothesis,
  counterexample: InputWord,
): Promise<void> {
  const machineRun = runMachine(machine, counterexample.slice(0, -1));
  for (const [position, state] of (machineRun?.states ?? []).entries()) {
    const word = [...machine[state]!.access, ...counterexample.slice(position)];
    if (observations.alphabet.proposalsIn(word) !== null) await observations.query(word);
  }
}
