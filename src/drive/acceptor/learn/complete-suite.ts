/**
 * Generates a test suite that is complete for acceptors with a bounded number of states. This is
 * the W-method (Chow 1978) with harmonised state identifiers (Luo, Petrenko, Bochmann 1994),
 * restricted to input sequences that a correct cluster can send. Each test is a sequence from the
 * state cover, then up to k + 1 arbitrary inputs, then a suffix that separates the expected state
 * from the other states. The suite therefore has on the order of cover size × inputs^(k + 1) ×
 * identifiers sequences.
 *
 * Why it is complete: suppose the learned machine has n states, the acceptor has at most n + k and
 * passes the suite, and yet they answer `q w` differently. Here q is in the state cover and w is as
 * short as possible. If w has at most k + 1 inputs, the suite contains `q w`, so w must be longer.
 * Consider the k + 1 acceptor states reached by the first k + 1 prefixes of w. If two prefixes lead
 * to the same machine state, they lead to different acceptor states; otherwise the inputs between
 * them could be removed from w. Each of these acceptor states also differs from the acceptor state
 * that a cover sequence reaches for the same machine state without binding additional ballots to
 * values; otherwise a shorter w could start from that cover sequence. If two sequences lead to
 * different machine states, the identifiers have shown that their acceptor states differ. Together
 * with the n states of the cover, the acceptor would have n + k + 1 states, a contradiction.
 *
 * complete-suite.slow.test.ts compares the suite with a search of the product machine, on random
 * faulty acceptors.
 */

import { removePrefixes } from '../../../vectors/cases/separating-words.js';
import { type Alphabet, type ProposalCode, type InputWord, NO_PROPOSALS } from '../alphabet.js';
import type { Hypothesis } from './hypothesis.js';
import { StateIdentifiers } from './state-identifiers.js';

export interface CompleteSuiteOptions {
  /**
   * How many more states than the learned state machine the acceptor may have, with the suite still
   * detecting every difference. With -1, the suite only checks that the states are distinct, and
   * does not test the transitions.
   */
  readonly extraStates: number;
  /** Excludes sequences that contain a restart, and states that only such sequences reach. */
  readonly withoutRestarts: boolean;
}

export interface CompleteSuite extends CompleteSuiteOptions {
  /** The test sequences. No sequence is a prefix of another. */
  readonly words: readonly InputWord[];
  /** The number of states of the learned machine that the test sequences reach. */
  readonly states: number;
  /**
   * The state cover: input sequences that together reach every state of the learned machine. Each
   * sequence proposes values in as few ballots as possible, because proposing a value in a ballot
   * rules out later inputs with another value in that ballot.
   */
  readonly stateCover: readonly InputWord[];
  /**
   * False if, for some pair of states, the inputs that a correct cluster can send do not always
   * tell the two states apart. The suite then gives no completeness guarantee.
   */
  readonly isComplete: boolean;
}

/**
 * A node of the search: a machine state, the value proposed in each ballot so far, and the input
 * sequence that reached this state.
 */
interface SearchNode {
  readonly state: number;
  readonly proposals: ProposalCode;
  readonly word: InputWord;
}

/** Generates a conformance test suite for a learned state machine, using the W-method. */
export function generateCompleteSuite(
  alphabet: Alphabet,
  machine: Hypothesis,
  options: CompleteSuiteOptions,
): CompleteSuite {
  const allowedInputs = [...alphabet.inputs.keys()].filter(
    (inputIndex) => !(options.withoutRestarts && alphabet.isRestart(inputIndex)),
  );
  const cover = computeStateCover(alphabet, machine, allowedInputs);
  const nodesByWord = new Map(
    cover
      .flatMap((node) =>
        nodesWithin(alphabet, machine, allowedInputs, node, options.extraStates + 1),
      )
      .map((node) => [node.word.join(), node]),
  );
  const nodes = [...nodesByWord.values()];
  const identifiers = new StateIdentifiers(alphabet, machine, allowedInputs, nodes);
  const words = nodes.flatMap(({ state, proposals, word }) => [
    word,
    ...identifiers.distinguishingSuffixes(state, proposals).map((suffix) => [...word, ...suffix]),
  ]);
  return {
    ...options,
    words: removePrefixes(words),
    states: new Set(cover.map(({ state }) => state)).size,
    stateCover: cover.map(({ word }) => word),
    isComplete: identifiers.isComplete,
  };
}

/**
 * Returns the search node reached by one more input. Returns null if a correct cluster cannot send
 * that input after the earlier inputs, or if the learned state machine has no transition for it.
 */
function applyInput(
  alphabet: Alphabet,
  machine: Hypothesis,
  { state, proposals, word }: SearchNode,
  inputIndex: number,
): SearchNode | null {
  const nextProposals = alphabet.addProposal(proposals, inputIndex);
  const transition = machine[state]!.moves.get(inputIndex);
  return nextProposals === null || transition === undefined
    ? null
    : { state: transition.to, proposals: nextProposals, word: [...word, inputIndex] };
}

/** Returns `start` and every search node within `maxInputs` inputs of it. */
function nodesWithin(
  alphabet: Alphabet,
  machine: Hypothesis,
  allowedInputs: readonly number[],
  startNode: SearchNode,
  maxInputs: number,
): SearchNode[] {
  const reachedNodes = [startNode];
  let frontier = [startNode];
  for (let depth = 0; depth < maxInputs; depth++) {
    frontier = frontier.flatMap((node) =>
      allowedInputs.flatMap((inputIndex) => applyInput(alphabet, machine, node, inputIndex) ?? []),
    );
    reachedNodes.push(...frontier);
  }
  return reachedNodes;
}

/**
 * Computes the state cover: input sequences that together reach every state of the learned machine.
 * A ballot can carry only one value, so each (ballot, value) pair that a sequence proposes
 * restricts the inputs that may follow. For each state, only the sequences with a minimal set of
 * such pairs are kept, because they allow every possible continuation.
 */
function computeStateCover(
  alphabet: Alphabet,
  machine: Hypothesis,
  allowedInputs: readonly number[],
): SearchNode[] {
  const nodes: SearchNode[] = [{ state: 0, proposals: NO_PROPOSALS, word: [] }];
  const visitedKeys = new Set(['0/0']);
  for (const node of nodes) {
    for (const inputIndex of allowedInputs) {
      const nextNode = applyInput(alphabet, machine, node, inputIndex);
      if (nextNode === null || visitedKeys.has(`${nextNode.state}/${nextNode.proposals}`)) continue;
      visitedKeys.add(`${nextNode.state}/${nextNode.proposals}`);
      nodes.push(nextNode);
    }
  }
  const hasMinimalBindings = ({ state, proposals }: SearchNode): boolean =>
    !nodes.some(
      (otherNode) =>
        otherNode.state === state &&
        otherNode.proposals !== proposals &&
        alphabet.containsProposals(proposals, otherNode.proposals),
    );
  return nodes.filter(hasMinimalBindings);
}
