/**
 * Generates a test suite that is complete for acceptors with a bounded number of states. This is
 * the W-method (Chow 1978) with harmonised state identifiers (Luo, Petrenko, Bochmann 1994),
 * restricted to input sequences that a correct cluster can send. Each test is a sequence from the
 * state cover, then up to k + 1 arbitrary inputs, then a suffix that separates the expected state
 * from the other states. The suite therefore has on the order of cover size × inputs^(k + 1) ×
 * identifiers sequences.
 *
 * Why it is complete: suppose the learned machine has n states, the acceptor has at most n + k, and
 * they answer `q w` differently, where q is in the state cover and w is as short as possible. If w
 * has at most k + 1 inputs, the suite contains `q w`. Otherwise, consider the k + 1 acceptor states
 * reached by the first k + 1 prefixes of w. Where the machine is in the same state after two
 * prefixes, the acceptor is not, or the inputs between them could be removed. Each acceptor state
 * also differs from the one that the cover reaches for the same machine state with no more ballots
 * bound to values, or w could start there. Where the machine states differ, the identifiers have
 * separated the acceptor states. With the n states of the cover, the acceptor would have n + k + 1
 * states, a contradiction.
 *
 * complete-suite.slow.test.ts compares the suite with a search of the product machine, on random faulty
 * acceptors.
 */
import type { Alphabet, ProposalCode, InputWord } from '../acceptor/alphabet.js';
import { NO_PROPOSALS } from '../acceptor/alphabet.js';
import type { Hypothesis } from './hypothesis.js';
import { StateIdentifiers } from './state-identifiers.js';

export interface CompleteSuiteOptions {
  /**
   * The bound k: how many more states than the learned machine the acceptor may have. With -1, the
   * suite only separates the states and does not test the transitions.
   */
  readonly extraStates: number;
  /** Excludes sequences that contain a restart, and states that only such sequences reach. */
  readonly withoutRestarts: boolean;
}

export interface CompleteSuite extends CompleteSuiteOptions {
  /** The test sequences. No sequence is a prefix of another. */
  readonly words: readonly InputWord[];
  /** The number n of machine states that the sequences reach. */
  readonly states: number;
  /**
   * The state cover: sequences that reach each state while binding as few ballots to values as
   * possible.
   */
  readonly cover: readonly InputWord[];
  /**
   * False if some pair of states cannot always be separated by inputs from a correct cluster. The
   * suite then gives no completeness guarantee.
   */
  readonly isComplete: boolean;
}

/**
 * A machine state, the value bound to each ballot so far, and the input sequence that reached them.
 */
interface SearchNode {
  readonly state: number;
  readonly proposals: ProposalCode;
  readonly word: InputWord;
}

/** Generates the complete test suite for a learned machine. */
export function generateCompleteSuite(
  alphabet: Alphabet,
  machine: Hypothesis,
  options: CompleteSuiteOptions,
): CompleteSuite {
  const allowedInputs = [...alphabet.inputs.keys()].filter(
    (index) => !(options.withoutRestarts && alphabet.isRestart(index)),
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
    ...identifiers.forState(state, proposals).map((suffix) => [...word, ...suffix]),
  ]);
  return {
    ...options,
    words: removePrefixes(words),
    states: new Set(cover.map(({ state }) => state)).size,
    cover: cover.map(({ word }) => word),
    isComplete: identifiers.isComplete,
  };
}

/**
 * Applies one input. Returns null if a correct cluster cannot send it here or the machine has no
 * transition for it.
 */
function applyInput(
  alphabet: Alphabet,
  machine: Hypothesis,
  { state, proposals, word }: SearchNode,
  index: number,
): SearchNode | null {
  const nextProposals = alphabet.addProposal(proposals, index);
  const transition = machine[state]!.moves.get(index);
  return nextProposals === null || transition === undefined
    ? null
    : { state: transition.to, proposals: nextProposals, word: [...word, index] };
}

/** Returns `start` and every search node within `maxInputs` inputs of it. */
function nodesWithin(
  alphabet: Alphabet,
  machine: Hypothesis,
  allowedInputs: readonly number[],
  start: SearchNode,
  maxInputs: number,
): SearchNode[] {
  const reachedNodes = [start];
  let frontier = [start];
  for (let depth = 0; depth < maxInputs; depth++) {
    frontier = frontier.flatMap((node) =>
      allowedInputs.flatMap((index) => applyInput(alphabet, machine, node, index) ?? []),
    );
    reachedNodes.push(...frontier);
  }
  return reachedNodes;
}

/**
 * Computes the state cover. For each state it keeps the search nodes with minimal ballot-value
 * bindings: any suffix that is legal in that state is also legal after one of them.
 */
function computeStateCover(
  alphabet: Alphabet,
  machine: Hypothesis,
  allowedInputs: readonly number[],
): SearchNode[] {
  const nodes: SearchNode[] = [{ state: 0, proposals: NO_PROPOSALS, word: [] }];
  const visited = new Set(['0/0']);
  for (const node of nodes) {
    for (const index of allowedInputs) {
      const next = applyInput(alphabet, machine, node, index);
      if (next === null || visited.has(`${next.state}/${next.proposals}`)) continue;
      visited.add(`${next.state}/${next.proposals}`);
      nodes.push(next);
    }
  }
  const hasMinimalBindings = ({ state, proposals }: SearchNode): boolean =>
    !nodes.some(
      (other) =>
        other.state === state &&
        other.proposals !== proposals &&
        alphabet.extends(proposals, other.proposals),
    );
  return nodes.filter(hasMinimalBindings);
}

/**
 * Removes duplicates and sequences that are a prefix of another, because running the longer
 * sequence also tests its prefixes.
 */
function removePrefixes(words: readonly InputWord[]): InputWord[] {
  const sorted = [...new Map(words.map((word) => [`${word.join()},`, word]))].sort(([a], [b]) =>
    a < b ? -1 : 1,
  );
  return sorted.flatMap(([text, word], position) =>
    word.length === 0 || sorted[position + 1]?.[0].startsWith(text) === true ? [] : [word],
  );
}
