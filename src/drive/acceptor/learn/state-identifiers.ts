/**
 * Computes harmonised state identifiers: for each pair of states, input suffixes that separate
 * them. Both states of a pair are tested with the same suffixes.
 */

import { type PairedMachine, findSeparatingWord } from '../../../vectors/cases/separating-words.js';
import { type Alphabet, type ProposalCode, type InputWord, NO_PROPOSALS } from '../alphabet.js';
import { answerKey } from '../observations.js';
import { type Hypothesis, runMachineFrom } from './hypothesis.js';

interface StateWithBindings {
  readonly state: number;
  readonly proposals: ProposalCode;
}

/**
 * Returns a string that encodes the machine's answers to the input sequence, starting in `state`.
 * Returns null if the machine lacks a transition for one of the inputs.
 */
const answersKey = (machine: Hypothesis, state: number, word: InputWord): string | null =>
  runMachineFrom(machine, state, word)?.answers.map(answerKey).join() ?? null;

/**
 * Returns the shortest sequence of allowed inputs that a correct cluster can send in both states
 * and that the two states answer differently. Returns null if there is none.
 */
function separateStates(
  alphabet: Alphabet,
  machine: Hypothesis,
  allowedInputs: readonly number[],
  firstState: StateWithBindings,
  secondState: StateWithBindings,
): InputWord | null {
  const paired: PairedMachine<readonly [StateWithBindings, StateWithBindings]> = {
    inputsOf: () => allowedInputs,
    step([a, b], index) {
      const left = machine[a.state]!.moves.get(index);
      const right = machine[b.state]!.moves.get(index);
      const leftProposals = alphabet.addProposal(a.proposals, index);
      const rightProposals = alphabet.addProposal(b.proposals, index);
      if (!left || !right || leftProposals === null || rightProposals === null) return null;
      if (answerKey(left.answer) !== answerKey(right.answer)) return 'separated';
      if (left.to === right.to) return null;
      return [
        { state: left.to, proposals: leftProposals },
        { state: right.to, proposals: rightProposals },
      ];
    },
    keyOf: ([a, b]) => `${a.state} ${b.state} ${a.proposals} ${b.proposals}`,
  };
  return findSeparatingWord(paired, [firstState, secondState]);
}

/**
 * Holds, for each state of a learned machine, input suffixes whose answers distinguish it from the
 * other states. A ballot can carry only one value, so the usable suffixes depend on the values that
 * the preceding inputs proposed.
 */
export class StateIdentifiers {
  /**
   * True if every two states can be distinguished by inputs that a correct cluster can send,
   * whichever values the preceding inputs proposed.
   */
  isComplete = true;
  private readonly wordsByPair = new Map<string, readonly InputWord[]>();
  private readonly bindingsByState = new Map<number, ReadonlySet<ProposalCode>>();
  /**
   * Caches the distinguishing suffixes of each state, because the suite reaches a state many times
   * with different proposed values.
   */
  private readonly wordsByState = new Map<number, readonly InputWord[]>();

  constructor(
    private readonly alphabet: Alphabet,
    private readonly machine: Hypothesis,
    private readonly allowedInputs: readonly number[],
    reachedStates: readonly StateWithBindings[],
  ) {
    for (const { state, proposals } of reachedStates)
      this.bindingsByState.set(
        state,
        new Set([...(this.bindingsByState.get(state) ?? []), proposals]),
      );
    const states = [...this.bindingsByState.keys()].sort(
      (firstState, secondState) => firstState - secondState,
    );
    const pairs = states.flatMap((firstState) =>
      states
        .filter((secondState) => secondState > firstState)
        .map((secondState) => [firstState, secondState] as const),
    );
    const acceptFreeWords = this.findAcceptFreeWords(pairs);
    for (const [firstState, secondState] of pairs)
      this.wordsByPair.set(
        `${firstState}/${secondState}`,
        this.separatePair(firstState, secondState, acceptFreeWords),
      );
  }

  /**
   * Returns the state's distinguishing suffixes that a correct cluster can still send, given the
   * values already proposed in each ballot.
   */
  distinguishingSuffixes(state: number, proposals: ProposalCode): InputWord[] {
    const words = this.wordsByState.get(state) ?? this.collectIdentifiers(state);
    this.wordsByState.set(state, words);
    return words.filter((word) => this.isLegalAfter(proposals, word));
  }

  private collectIdentifiers(state: number): InputWord[] {
    const words = [...this.bindingsByState.keys()].flatMap(
      (secondState) =>
        this.wordsByPair.get(
          state < secondState ? `${state}/${secondState}` : `${secondState}/${state}`,
        ) ?? [],
    );
    return [...new Map(words.map((word) => [word.join(), word])).values()];
  }

  private isLegalAfter(proposals: ProposalCode, word: InputWord): boolean {
    return (
      word.reduce<ProposalCode | null>(
        (currentProposals, index) =>
          currentProposals === null ? null : this.alphabet.addProposal(currentProposals, index),
        proposals,
      ) !== null
    );
  }

  /**
   * Greedily collects a small set of input sequences that contain no accept messages and
   * distinguish as many pairs of states as possible. These sequences propose no values, so they
   * cannot conflict with earlier proposals and may follow any prefix.
   */
  private findAcceptFreeWords(pairs: readonly (readonly [number, number])[]): InputWord[] {
    const { alphabet, machine } = this;
    const nonAcceptInputs = this.allowedInputs.filter(
      (index) => alphabet.inputAt(index).kind !== 'accept',
    );
    const acceptFreeWords: InputWord[] = [];
    for (const [firstState, secondState] of pairs) {
      if (acceptFreeWords.some((word) => this.canDistinguish(word, firstState, secondState)))
        continue;
      const word = separateStates(
        alphabet,
        machine,
        nonAcceptInputs,
        { state: firstState, proposals: NO_PROPOSALS },
        { state: secondState, proposals: NO_PROPOSALS },
      );
      if (word !== null) acceptFreeWords.push(word);
    }
    return acceptFreeWords.sort(
      (firstState, secondState) => firstState.length - secondState.length,
    );
  }

  private canDistinguish(word: InputWord, firstState: number, secondState: number): boolean {
    const [firstAnswers, secondAnswers] = [
      answersKey(this.machine, firstState, word),
      answersKey(this.machine, secondState, word),
    ];
    return firstAnswers !== null && secondAnswers !== null && firstAnswers !== secondAnswers;
  }

  /**
   * Returns input suffixes that distinguish two states. Several may be needed, because a suffix is
   * unusable if it conflicts with a value proposed earlier in the same ballot. Sets `isComplete` to
   * false if some earlier proposals leave no suffix that is usable in both states.
   */
  private separatePair(
    firstState: number,
    secondState: number,
    acceptFreeWords: readonly InputWord[],
  ): InputWord[] {
    const acceptFreeWord = acceptFreeWords.find((word) =>
      this.canDistinguish(word, firstState, secondState),
    );
    if (acceptFreeWord !== undefined) return [acceptFreeWord];
    const separatingWords: InputWord[] = [];
    for (const firstProposals of this.bindingsByState.get(firstState)!) {
      for (const secondProposals of this.bindingsByState.get(secondState)!) {
        if (
          separatingWords.some(
            (word) =>
              this.isLegalAfter(firstProposals, word) && this.isLegalAfter(secondProposals, word),
          )
        )
          continue;
        const word = separateStates(
          this.alphabet,
          this.machine,
          this.allowedInputs,
          { state: firstState, proposals: firstProposals },
          { state: secondState, proposals: secondProposals },
        );
        if (word === null) this.isComplete = false;
        else separatingWords.push(word);
      }
    }
    return separatingWords;
  }
}
