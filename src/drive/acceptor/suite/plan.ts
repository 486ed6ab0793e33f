/**
 * Computes the size and coverage of the acceptor suite for the reference acceptor, without running
 * an implementation. The output format is `paxcheck-suite` version 1.
 */

import { referenceAcceptor } from '../../../../model/acceptor.js';
import { permutationsOf } from '../../../../model/util/lists.js';
import { count, plural } from '../../../base/base.js';
import { increment } from '../../../base/counts.js';
import { type ProposalCode, type InputWord, Alphabet, NO_PROPOSALS } from '../alphabet.js';
import { INITIAL_ACCEPTOR_CONTEXT, checkAnswer } from '../check-answer.js';
import { findExercisedRules } from '../exercised-rules.js';
import { generateCompleteSuite } from '../learn/complete-suite.js';
import { type Hypothesis, runMachine } from '../learn/hypothesis.js';
import { computeMinimalMachine } from '../learn/minimal-machine.js';
import { enumerateSequences } from '../sequences.js';
import { canonicalizeWord } from '../value-symmetry.js';

export interface PlanOptions {
  readonly ballots: number;
  readonly values: number;
  readonly length: number;
  readonly extraStates: number;
  readonly restarts: boolean;
}

/**
 * The size and coverage of a set of sequences. Sequences that differ only by renaming values count
 * once.
 */
export interface SuiteCoverage {
  readonly sequences: number;
  /** The number of sequences of each length, starting at length 1. */
  readonly byLength: readonly number[];
  /** The number of sequences that contain a restart. */
  readonly withRestart: number;
  /** The number of states of the reference acceptor that the test sequences reach. */
  readonly states: number;
  readonly transitions: number;
  /** For each rule, the number of inputs that exercise it. Shared prefixes count once. */
  readonly tempted: Readonly<Record<string, number>>;
}

export interface SuitePlan extends PlanOptions {
  readonly format: 'paxcheck-suite';
  readonly version: 1;
  readonly role: 'acceptor';
  /** The size of the reference acceptor's state machine within the ballot and value bounds. */
  readonly reference: { readonly states: number; readonly transitions: number };
  /** The coverage of all sequences of the configured length. */
  readonly all: SuiteCoverage;
  /**
   * The coverage of the conformance suite, which detects every differing acceptor that has at most
   * `extraStates` more states than the reference acceptor.
   */
  readonly complete: SuiteCoverage & { readonly cover: number };
}

export function planSuite(options: PlanOptions): SuitePlan {
  const { ballots, values, length, extraStates, restarts } = options;
  const alphabet = new Alphabet({
    ballots,
    values,
    includesRestart: restarts,
    includesPersist: false,
  });
  const machine = computeMinimalMachine(referenceAcceptor, alphabet);
  const suite = generateCompleteSuite(alphabet, machine, { extraStates, withoutRestarts: false });
  const words = [
    ...new Map(
      suite.words
        .map((word) => canonicalizeWord(alphabet, word, true))
        .map((word) => [word.join(), word]),
    ).values(),
  ];
  return {
    ...{
      format: 'paxcheck-suite',
      version: 1,
      role: 'acceptor',
      ballots,
      values,
      length,
      extraStates,
      restarts,
    },
    reference: {
      states: machine.length,
      transitions: countReachableTransitions(alphabet, machine),
    },
    all: measureCoverage(alphabet, machine, [
      ...enumerateSequences(alphabet, { length, useValueSymmetry: true }),
    ]),
    complete: { ...measureCoverage(alphabet, machine, words), cover: suite.stateCover.length },
  };
}

const renameValues = (alphabet: Alphabet, word: InputWord, values: readonly number[]): InputWord =>
  word.map((index) => {
    const input = alphabet.inputAt(index);
    return input.kind === 'accept'
      ? alphabet.acceptIndex(input.ballot, values[input.value]!)
      : index;
  });

/** Counts the transitions that inputs from a correct cluster can trigger. */
function countReachableTransitions(alphabet: Alphabet, machine: Hypothesis): number {
  const queue: { readonly state: number; readonly proposals: ProposalCode }[] = [
    { state: 0, proposals: NO_PROPOSALS },
  ];
  const visitedKeys = new Set(['0/0']);
  const reachedTransitions = new Set<string>();
  for (const { state, proposals } of queue) {
    for (const [index, { to }] of machine[state]!.moves) {
      const nextProposals = alphabet.addProposal(proposals, index);
      if (nextProposals === null) continue;
      reachedTransitions.add(`${state}/${index}`);
      if (visitedKeys.has(`${to}/${nextProposals}`)) continue;
      visitedKeys.add(`${to}/${nextProposals}`);
      queue.push({ state: to, proposals: nextProposals });
    }
  }
  return reachedTransitions.size;
}

function measureCoverage(
  alphabet: Alphabet,
  machine: Hypothesis,
  words: readonly InputWord[],
): SuiteCoverage {
  const sequenceCountByLength: number[] = [];
  const states = new Set([0]);
  const transitions = new Set<string>();
  const valuePermutations = permutationsOf(
    Array.from({ length: alphabet.values }, (_, value) => value),
  );
  for (const word of words) {
    sequenceCountByLength[word.length - 1] = (sequenceCountByLength[word.length - 1] ?? 0) + 1;
    // Symmetry reduction keeps only one of the sequences that differ by a permutation of the
    // values. Count the coverage of every permutation of the kept sequence.
    for (const renamedWord of valuePermutations.map((values) =>
      renameValues(alphabet, word, values),
    )) {
      const path = runMachine(machine, renamedWord)!;
      for (const [position, index] of renamedWord.entries()) {
        transitions.add(`${path.states[position]!}/${index}`);
        states.add(path.states[position + 1]!);
      }
    }
  }
  return {
    sequences: words.length,
    byLength: Array.from(
      { length: sequenceCountByLength.length },
      (_, position) => sequenceCountByLength[position] ?? 0,
    ),
    withRestart: words.filter((word) => word.some((index) => alphabet.isRestart(index))).length,
    states: states.size,
    transitions: transitions.size,
    tempted: countExercisedRules(alphabet, machine, words),
  };
}

function countExercisedRules(
  alphabet: Alphabet,
  machine: Hypothesis,
  words: readonly InputWord[],
): Record<string, number> {
  const counts = new Map<string, number>();
  const visitedKeys = new Set<string>();
  for (const word of words) {
    const { answers } = runMachine(machine, word)!;
    let context = INITIAL_ACCEPTOR_CONTEXT;
    for (const [position, index] of word.entries()) {
      const key = word.slice(0, position + 1).join();
      const input = alphabet.inputAt(index);
      if (!visitedKeys.has(key))
        for (const rule of findExercisedRules(alphabet, context, input)) increment(counts, rule);
      visitedKeys.add(key);
      ({ context } = checkAnswer(context, input, answers[position]!, alphabet));
    }
  }
  return Object.fromEntries([...counts].sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Formats the suite plan as lines of text. */
export function describePlan({
  ballots,
  values,
  length,
  extraStates,
  restarts,
  reference,
  all,
  complete,
}: SuitePlan): string[] {
  const formatCoverage = (
    title: string,
    { sequences, byLength, withRestart, states, transitions, tempted: rules }: SuiteCoverage,
  ): string[] => [
    '',
    title,
    `  sequences    ${count(sequences)}: ` +
      byLength
        .flatMap((sequenceCount, position) =>
          sequenceCount === 0 ? [] : [`${count(sequenceCount)} of length ${position + 1}`],
        )
        .join(', ') +
      `; ${count(withRestart)} with a restart`,
    `  coverage     ${states} of ${reference.states} states, ${transitions} of ` +
      `${reference.transitions} transitions of the reference acceptor`,
    ...Object.entries(rules).map(
      ([rule, exercisedCount]) =>
        `  ${rule.padEnd(29)} exercised ${plural(exercisedCount, 'time')}`,
    ),
  ];
  return [
    `Acceptor test suite: ${ballots} ballots, ${values} values, ` +
      `${restarts ? 'with' : 'without'} restarts`,
    ...formatCoverage(`Part 1: all sequences of ${length} inputs`, all),
    ...formatCoverage(
      `Part 2: conformance tests for up to ${reference.states} + ${extraStates} states ` +
        `(${complete.cover} sequences reach the reference acceptor's states)`,
      complete,
    ),
    '',
    'The counts omit prefixes of other sequences, and sequences that only rename values.',
    'In a real run, drive generates part 2 from the state machine of your acceptor.',
  ];
}
