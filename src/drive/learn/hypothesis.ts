/**
 * Builds a hypothesis: a Mealy machine that is meant to agree with the observations. Input
 * sequences that no observation separates share a state. The builder queries the acceptor where the
 * observations are insufficient.
 */
import type { Carried, Word } from '../acceptor/alphabet.js';
import { NOTHING_CARRIED } from '../acceptor/alphabet.js';
import { witness } from './apartness.js';
import type { Node, Observations } from '../acceptor/observations.js';
import { keyOf } from '../acceptor/observations.js';
import type { Answer } from '../acceptor/acceptor.js';

export interface Move {
  readonly to: number;
  readonly answer: Answer;
}

export interface MachineState {
  /** The access sequence: the inputs that first reached this state. */
  readonly access: Word;
  /**
   * Transitions by input index. Inputs that a correct cluster cannot send in this state are absent.
   */
  readonly moves: Map<number, Move>;
}

/** A learned Mealy machine, indexed by state number. State 0 is the initial state. */
export type Hypothesis = readonly MachineState[];

export interface BuildOptions {
  readonly maxStates: number;
  readonly care: Care;
  /** Returns true once the query budget is exhausted. */
  readonly isSpent: () => boolean;
}

/**
 * Determines when two input sequences are merged into one state.
 * - `quick`: no existing observation separates them.
 * - `careful`: additional queries, one input deeper, do not separate them either.
 * - `separate`: no observation separates them and they bind the same values to the same ballots.
 *   This creates more states, but every suffix that is legal after one sequence is legal after the
 *   other.
 */
export type Care = 'quick' | 'careful' | 'separate';

class HypothesisBuilder {
  readonly states: MachineState[] = [{ access: [], moves: new Map() }];

  constructor(
    private readonly observations: Observations,
    private readonly options: BuildOptions,
  ) {}

  /**
   * Visits every reachable pair of a state and its ballot-value bindings, so that every transition
   * a correct cluster can trigger is defined. Returns null if a limit is exceeded.
   */
  async build(): Promise<Hypothesis | null> {
    const { alphabet } = this.observations;
    const queue: { state: number; carried: Carried; word: Word }[] = [
      { state: 0, carried: NOTHING_CARRIED, word: [] },
    ];
    const visited = new Set(['0/0']);
    for (const { state, carried: proposals, word } of queue) {
      for (const index of alphabet.inputs.keys()) {
        const nextProposals = alphabet.carry(proposals, index);
        if (nextProposals === null) continue;
        const extendedWord = [...word, index];
        const transition =
          this.states[state]!.moves.get(index) ??
          (await this.define(state, index, extendedWord, nextProposals));
        if (this.states.length > this.options.maxStates || this.options.isSpent()) return null;
        const key = `${transition.to}/${nextProposals}`;
        if (!visited.has(key)) {
          visited.add(key);
          queue.push({ state: transition.to, carried: nextProposals, word: extendedWord });
        }
      }
    }
    return this.states;
  }

  private async define(
    state: number,
    index: number,
    word: Word,
    proposals: Carried,
  ): Promise<Move> {
    const answers = await this.observations.ask(word);
    const transition = { to: await this.identify(word, proposals), answer: answers.at(-1)! };
    this.states[state]!.moves.set(index, transition);
    return transition;
  }

  /**
   * Returns the state that the sequence leads to, creating a new state if the sequence is apart
   * from all existing ones.
   */
  private async identify(word: Word, proposals: Carried): Promise<number> {
    const { alphabet } = this.observations;
    const mustMatchBindings = this.options.care === 'separate';
    const eligibleStates = [...this.states.keys()].filter(
      (state) => !mustMatchBindings || alphabet.carriedBy(this.states[state]!.access) === proposals,
    );
    let [candidate] = await this.candidates(word, eligibleStates);
    for (
      let needsConfirmation = this.options.care === 'careful';
      needsConfirmation && candidate !== undefined;
    ) {
      const previousCandidate = candidate;
      await this.compare(word, this.states[previousCandidate]!.access);
      [candidate] = await this.candidates(word, eligibleStates);
      needsConfirmation = candidate !== previousCandidate;
    }
    return candidate ?? this.states.push({ access: word, moves: new Map() }) - 1;
  }

  /**
   * Runs separating queries after the sequence, and returns the states that it may still lead to.
   */
  private async candidates(word: Word, eligibleStates: readonly number[]): Promise<number[]> {
    const compatibleStates = (stateNumbers: readonly number[]): number[] =>
      stateNumbers.filter(
        (state) => witness(this.observations, word, this.states[state]!.access) === null,
      );
    let remainingStates = compatibleStates(eligibleStates);
    for (
      let suffix = this.question(remainingStates, word);
      suffix !== null;
      suffix = this.question(remainingStates, word)
    ) {
      await this.observations.ask([...word, ...suffix]);
      remainingStates = compatibleStates(remainingStates);
    }
    return remainingStates;
  }

  /**
   * Extends both sequences by each legal input and then by the identifiers of the expected next
   * state, to expose a difference between them.
   */
  private async compare(word: Word, access: Word): Promise<void> {
    const { observations } = this;
    const isLegal = (sequence: Word): boolean => observations.alphabet.carriedBy(sequence) !== null;
    for (const index of observations.alphabet.inputs.keys()) {
      const [extendedWord, extendedAccess] = [
        [...word, index],
        [...access, index],
      ];
      if (!isLegal(extendedWord) || !isLegal(extendedAccess)) continue;
      await observations.ask(extendedWord);
      await observations.ask(extendedAccess);
      const [state] = await this.candidates(extendedAccess, [...this.states.keys()]);
      for (const suffix of state === undefined ? [] : this.identifiers(state)) {
        if (!isLegal([...extendedWord, ...suffix]) || !isLegal([...extendedAccess, ...suffix]))
          continue;
        await observations.ask([...extendedWord, ...suffix]);
        await observations.ask([...extendedAccess, ...suffix]);
      }
    }
  }

  /** Returns the observed suffixes that separate the state from the other states. */
  private identifiers(state: number): Word[] {
    const words = this.states.flatMap((otherState, stateNumber) => {
      const separatingSuffix =
        stateNumber === state
          ? null
          : witness(this.observations, this.states[state]!.access, otherState.access);
      return separatingSuffix === null ? [] : [separatingSuffix];
    });
    return [...new Map(words.map((word) => [word.join(), word])).values()];
  }

  /**
   * Returns a suffix that separates two of the candidate states and is legal after `word`, or null
   * if there is none.
   */
  private question(candidates: readonly number[], word: Word): Word | null {
    for (const firstState of candidates) {
      for (const secondState of candidates) {
        if (secondState <= firstState) continue;
        const separatingSuffix = witness(
          this.observations,
          this.states[firstState]!.access,
          this.states[secondState]!.access,
        );
        if (
          separatingSuffix !== null &&
          this.observations.alphabet.carriedBy([...word, ...separatingSuffix]) !== null
        )
          return separatingSuffix;
      }
    }
    return null;
  }
}

/**
 * Builds a hypothesis from the observations. Returns null if the state limit or the query budget is
 * exceeded.
 */
export const buildHypothesis = (
  observations: Observations,
  options: BuildOptions,
): Promise<Hypothesis | null> => new HypothesisBuilder(observations, options).build();

/**
 * Runs an input sequence from the initial state. Returns null if the machine lacks a transition for
 * it.
 */
export const follow = (machine: Hypothesis, word: Word): Path | null =>
  followFrom(machine, 0, word);

/** The states that a run visits, including the first, and the answer to each input. */
export interface Path {
  readonly states: readonly number[];
  readonly answers: readonly Answer[];
}

export function followFrom(machine: Hypothesis, state: number, word: Word): Path | null {
  const states = [state];
  const answers: Answer[] = [];
  for (const index of word) {
    const transition = machine[states.at(-1)!]!.moves.get(index);
    if (transition === undefined) return null;
    states.push(transition.to);
    answers.push(transition.answer);
  }
  return { states, answers };
}

/**
 * Returns the shortest observed sequence that the machine answers differently, or null if the
 * machine agrees with all observations.
 */
export function counterexample(observations: Observations, machine: Hypothesis): Word | null {
  let frontier: { readonly node: Node; readonly state: number; readonly word: Word }[] = [
    { node: observations.root, state: 0, word: [] },
  ];
  while (frontier.length > 0) {
    const nextFrontier: typeof frontier = [];
    for (const { node, state, word } of frontier) {
      for (const [index, edge] of node.edges) {
        const transition = machine[state]!.moves.get(index);
        if (transition === undefined || keyOf(transition.answer) !== keyOf(edge.answer))
          return [...word, index];
        nextFrontier.push({ node: edge.node, state: transition.to, word: [...word, index] });
      }
    }
    frontier = nextFrontier;
  }
  return null;
}
