/**
 * Builds a hypothesis for automaton learning: a Mealy machine that is meant to reproduce the
 * acceptor's observed answers. Two input sequences lead to the same state unless an observation
 * distinguishes them. The builder queries the acceptor where the observations are insufficient.
 */

import type { AcceptorAnswer } from '../acceptor.js';
import { type ProposalCode, type InputWord, NO_PROPOSALS } from '../alphabet.js';
import { type ObservationNode, type Observations, answerKey } from '../observations.js';
import { findWitness } from './apartness.js';

export interface MealyTransition {
  readonly to: number;
  readonly answer: AcceptorAnswer;
}

export interface MachineState {
  /** The access sequence: the inputs that first reached this state. */
  readonly access: InputWord;
  /**
   * Transitions by input index. Inputs that a correct cluster cannot send in this state are absent.
   */
  readonly moves: Map<number, MealyTransition>;
}

/** A learned Mealy machine, indexed by state number. State 0 is the initial state. */
export type Hypothesis = readonly MachineState[];

export interface HypothesisOptions {
  readonly maxStates: number;
  readonly mergePolicy: MergePolicy;
  /** Returns true once the query budget is exhausted. */
  readonly isBudgetExhausted: () => boolean;
}

/**
 * Determines when the learner treats two input sequences as reaching the same state.
 * - `quick`: no existing observation tells the sequences apart.
 * - `careful`: extra queries that extend both sequences do not tell them apart either.
 * - `separate`: no observation tells them apart, and they propose the same values in the same
 *   ballots. This creates more states, but a correct cluster can continue both sequences with the
 *   same inputs.
 */
export type MergePolicy = 'quick' | 'careful' | 'separate';

class HypothesisBuilder {
  readonly states: MachineState[] = [{ access: [], moves: new Map() }];

  constructor(
    private readonly observations: Observations,
    private readonly options: HypothesisOptions,
  ) {}

  /**
   * Builds the machine by visiting every reachable combination of a state and the values proposed
   * in each ballot. This defines every transition that a correct cluster can trigger. Returns null
   * if the state limit or the query budget is exceeded.
   */
  async build(): Promise<Hypothesis | null> {
    const { alphabet } = this.observations;
    const queue: { state: number; proposals: ProposalCode; word: InputWord }[] = [
      { state: 0, proposals: NO_PROPOSALS, word: [] },
    ];
    const visitedKeys = new Set(['0/0']);
    for (const { state, proposals, word } of queue) {
      for (const inputIndex of alphabet.inputs.keys()) {
        const nextProposals = alphabet.addProposal(proposals, inputIndex);
        if (nextProposals === null) continue;
        const extendedWord = [...word, inputIndex];
        const transition =
          this.states[state]!.moves.get(inputIndex) ??
          (await this.defineTransition(state, inputIndex, extendedWord, nextProposals));
        if (this.states.length > this.options.maxStates || this.options.isBudgetExhausted())
          return null;
        const key = `${transition.to}/${nextProposals}`;
        if (!visitedKeys.has(key)) {
          visitedKeys.add(key);
          queue.push({ state: transition.to, proposals: nextProposals, word: extendedWord });
        }
      }
    }
    return this.states;
  }

  private async defineTransition(
    state: number,
    inputIndex: number,
    word: InputWord,
    proposals: ProposalCode,
  ): Promise<MealyTransition> {
    const answers = await this.observations.query(word);
    const transition = { to: await this.identifyState(word, proposals), answer: answers.at(-1)! };
    this.states[state]!.moves.set(inputIndex, transition);
    return transition;
  }

  /**
   * Returns the machine state that the input sequence leads to. Creates a new state if observations
   * distinguish the sequence from every existing state.
   */
  private async identifyState(word: InputWord, proposals: ProposalCode): Promise<number> {
    const { alphabet } = this.observations;
    const mustMatchBindings = this.options.mergePolicy === 'separate';
    const eligibleStates = [...this.states.keys()].filter(
      (state) =>
        !mustMatchBindings || alphabet.proposalsIn(this.states[state]!.access) === proposals,
    );
    let [candidateState] = await this.narrowCandidates(word, eligibleStates);
    for (
      let needsConfirmation = this.options.mergePolicy === 'careful';
      needsConfirmation && candidateState !== undefined;
    ) {
      const previousCandidate = candidateState;
      await this.probeSuccessors(word, this.states[previousCandidate]!.access);
      [candidateState] = await this.narrowCandidates(word, eligibleStates);
      needsConfirmation = candidateState !== previousCandidate;
    }
    return candidateState ?? this.states.push({ access: word, moves: new Map() }) - 1;
  }

  /**
   * Narrows down which existing state the input sequence `word` leads to. Queries the acceptor with
   * `word` followed by suffixes that distinguish the candidate states, and returns the candidates
   * that remain possible.
   */
  private async narrowCandidates(
    word: InputWord,
    eligibleStates: readonly number[],
  ): Promise<number[]> {
    const compatibleStates = (stateNumbers: readonly number[]): number[] =>
      stateNumbers.filter(
        (state) => findWitness(this.observations, word, this.states[state]!.access) === null,
      );
    let remainingStates = compatibleStates(eligibleStates);
    for (
      let suffix = this.findSeparatingSuffix(remainingStates, word);
      suffix !== null;
      suffix = this.findSeparatingSuffix(remainingStates, word)
    ) {
      await this.observations.query([...word, ...suffix]);
      remainingStates = compatibleStates(remainingStates);
    }
    return remainingStates;
  }

  /**
   * Tries to show that the input sequences `word` and `accessWord` lead to different acceptor
   * states. It extends both sequences by one input, then by suffixes that identify the expected
   * next state, and sends the extended sequences to the acceptor.
   */
  private async probeSuccessors(word: InputWord, accessWord: InputWord): Promise<void> {
    const { observations } = this;
    const isLegal = (sequence: InputWord): boolean =>
      observations.alphabet.proposalsIn(sequence) !== null;
    for (const inputIndex of observations.alphabet.inputs.keys()) {
      const [extendedWord, extendedAccess] = [
        [...word, inputIndex],
        [...accessWord, inputIndex],
      ];
      if (!isLegal(extendedWord) || !isLegal(extendedAccess)) continue;
      await observations.query(extendedWord);
      await observations.query(extendedAccess);
      const [state] = await this.narrowCandidates(extendedAccess, [...this.states.keys()]);
      for (const suffix of state === undefined ? [] : this.identifiers(state)) {
        if (!isLegal([...extendedWord, ...suffix]) || !isLegal([...extendedAccess, ...suffix]))
          continue;
        await observations.query([...extendedWord, ...suffix]);
        await observations.query([...extendedAccess, ...suffix]);
      }
    }
  }

  /**
   * Returns the observed input suffixes whose answers distinguish this state from the other states.
   */
  private identifiers(state: number): InputWord[] {
    const words = this.states.flatMap((otherState, stateNumber) => {
      const separatingSuffix =
        stateNumber === state
          ? null
          : findWitness(this.observations, this.states[state]!.access, otherState.access);
      return separatingSuffix === null ? [] : [separatingSuffix];
    });
    return [...new Map(words.map((word) => [word.join(), word])).values()];
  }

  /**
   * Returns an input suffix that two of the candidate states answer differently, and that a correct
   * cluster can send after `word`. Returns null if there is none.
   */
  private findSeparatingSuffix(
    candidateStates: readonly number[],
    word: InputWord,
  ): InputWord | null {
    for (const firstState of candidateStates) {
      for (const secondState of candidateStates) {
        if (secondState <= firstState) continue;
        const separatingSuffix = findWitness(
          this.observations,
          this.states[firstState]!.access,
          this.states[secondState]!.access,
        );
        if (
          separatingSuffix !== null &&
          this.observations.alphabet.proposalsIn([...word, ...separatingSuffix]) !== null
        )
          return separatingSuffix;
      }
    }
    return null;
  }
}

/**
 * Builds a candidate Mealy machine from the acceptor's observed answers. Returns null if the state
 * limit or the query budget is exceeded.
 */
export const buildHypothesis = (
  observations: Observations,
  options: HypothesisOptions,
): Promise<Hypothesis | null> => new HypothesisBuilder(observations, options).build();

/**
 * Runs an input sequence from the initial state. Returns null if the machine lacks a transition for
 * it.
 */
export const runMachine = (machine: Hypothesis, word: InputWord): MachineRun | null =>
  runMachineFrom(machine, 0, word);

/**
 * The result of running an input sequence on a machine: the states visited, including the starting
 * state, and the answer to each input.
 */
export interface MachineRun {
  readonly states: readonly number[];
  readonly answers: readonly AcceptorAnswer[];
}

export function runMachineFrom(
  machine: Hypothesis,
  state: number,
  word: InputWord,
): MachineRun | null {
  const states = [state];
  const answers: AcceptorAnswer[] = [];
  for (const inputIndex of word) {
    const transition = machine[states.at(-1)!]!.moves.get(inputIndex);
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
export function findDisagreement(
  observations: Observations,
  machine: Hypothesis,
): InputWord | null {
  let frontier: {
    readonly node: ObservationNode;
    readonly state: number;
    readonly word: InputWord;
  }[] = [{ node: observations.root, state: 0, word: [] }];
  while (frontier.length > 0) {
    const nextFrontier: typeof frontier = [];
    for (const { node, state, word } of frontier) {
      for (const [inputIndex, edge] of node.edges) {
        const transition = machine[state]!.moves.get(inputIndex);
        if (transition === undefined || answerKey(transition.answer) !== answerKey(edge.answer))
          return [...word, inputIndex];
        nextFrontier.push({ node: edge.node, state: transition.to, word: [...word, inputIndex] });
      }
    }
    frontier = nextFrontier;
  }
  return null;
}
