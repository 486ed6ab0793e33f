/**
 * Computes harmonised state identifiers: for each pair of states, input suffixes that separate
 * them. Both states of a pair are tested with the same suffixes.
 */
import type { Alphabet, Carried, Word } from '../acceptor/alphabet.js';
import { NOTHING_CARRIED } from '../acceptor/alphabet.js';
import type { Hypothesis } from './hypothesis.js';
import { followFrom } from './hypothesis.js';
import { keyOf } from '../acceptor/observations.js';

interface StateWithBindings {
  readonly state: number;
  readonly carried: Carried;
}

/**
 * Returns a key for the machine's answers to the sequence from this state, or null if a transition
 * is missing.
 */
const answersKey = (machine: Hypothesis, state: number, word: Word): string | null =>
  followFrom(machine, state, word)?.answers.map(keyOf).join() ?? null;

/**
 * Returns the shortest sequence of allowed inputs that is legal in both states and gets different
 * answers, or null if there is none.
 */
function findSeparatingWord(
  alphabet: Alphabet,
  machine: Hypothesis,
  allowedInputs: readonly number[],
  firstState: StateWithBindings,
  secondState: StateWithBindings,
): Word | null {
  const queue = [{ a: firstState, b: secondState, word: [] as Word }];
  const visited = new Set<string>();
  for (const { a, b, word } of queue) {
    for (const index of allowedInputs) {
      const [leftTransition, rightTransition] = [
        machine[a.state]!.moves.get(index),
        machine[b.state]!.moves.get(index),
      ];
      const [leftProposals, rightProposals] = [
        alphabet.carry(a.carried, index),
        alphabet.carry(b.carried, index),
      ];
      if (!leftTransition || !rightTransition || leftProposals === null || rightProposals === null)
        continue;
      const extendedWord = [...word, index];
      if (keyOf(leftTransition.answer) !== keyOf(rightTransition.answer)) return extendedWord;
      const key = `${leftTransition.to} ${rightTransition.to} ${leftProposals} ${rightProposals}`;
      if (leftTransition.to === rightTransition.to || visited.has(key)) continue;
      visited.add(key);
      queue.push({
        a: { state: leftTransition.to, carried: leftProposals },
        b: { state: rightTransition.to, carried: rightProposals },
        word: extendedWord,
      });
    }
  }
  return null;
}

/**
 * Holds the separating suffixes of a machine's states, for the ballot-value bindings with which the
 * test suite reaches them.
 */
export class Identifiers {
  /**
   * True if every pair of different states can be separated, under all of their ballot-value
   * bindings.
   */
  complete = true;
  private readonly words = new Map<string, readonly Word[]>();
  private readonly carriedIn = new Map<number, ReadonlySet<Carried>>();
  /** Caches all identifiers of a state, which is reached many times with different bindings. */
  private readonly byState = new Map<number, readonly Word[]>();

  constructor(
    private readonly alphabet: Alphabet,
    private readonly machine: Hypothesis,
    private readonly usable: readonly number[],
    reachedStates: readonly StateWithBindings[],
  ) {
    for (const { state, carried: proposals } of reachedStates)
      this.carriedIn.set(state, new Set([...(this.carriedIn.get(state) ?? []), proposals]));
    const states = [...this.carriedIn.keys()].sort(
      (firstState, secondState) => firstState - secondState,
    );
    const pairs = states.flatMap((firstState) =>
      states
        .filter((secondState) => secondState > firstState)
        .map((secondState) => [firstState, secondState] as const),
    );
    const acceptFreeWords = this.freePool(pairs);
    for (const [firstState, secondState] of pairs)
      this.words.set(
        `${firstState}/${secondState}`,
        this.between(firstState, secondState, acceptFreeWords),
      );
  }

  /**
   * Returns the state's identifiers that a correct cluster can send under these ballot-value
   * bindings.
   */
  of(state: number, proposals: Carried): Word[] {
    const words = this.byState.get(state) ?? this.fromAllOthers(state);
    this.byState.set(state, words);
    return words.filter((word) => this.mayFollow(proposals, word));
  }

  private fromAllOthers(state: number): Word[] {
    const words = [...this.carriedIn.keys()].flatMap(
      (secondState) =>
        this.words.get(
          state < secondState ? `${state}/${secondState}` : `${secondState}/${state}`,
        ) ?? [],
    );
    return [...new Map(words.map((word) => [word.join(), word])).values()];
  }

  private mayFollow(proposals: Carried, word: Word): boolean {
    return (
      word.reduce<Carried | null>(
        (currentProposals, index) =>
          currentProposals === null ? null : this.alphabet.carry(currentProposals, index),
        proposals,
      ) !== null
    );
  }

  /**
   * Greedily collects a small set of sequences without accepts that separates every pair such
   * sequences can separate. They bind no values, so they are legal everywhere.
   */
  private freePool(pairs: readonly (readonly [number, number])[]): Word[] {
    const { alphabet, machine } = this;
    const nonAcceptInputs = this.usable.filter((index) => alphabet.input(index).kind !== 'accept');
    const acceptFreeWords: Word[] = [];
    for (const [firstState, secondState] of pairs) {
      if (acceptFreeWords.some((word) => this.separates(word, firstState, secondState))) continue;
      const word = findSeparatingWord(
        alphabet,
        machine,
        nonAcceptInputs,
        { state: firstState, carried: NOTHING_CARRIED },
        { state: secondState, carried: NOTHING_CARRIED },
      );
      if (word !== null) acceptFreeWords.push(word);
    }
    return acceptFreeWords.sort(
      (firstState, secondState) => firstState.length - secondState.length,
    );
  }

  private separates(word: Word, firstState: number, secondState: number): boolean {
    const [firstAnswers, secondAnswers] = [
      answersKey(this.machine, firstState, word),
      answersKey(this.machine, secondState, word),
    ];
    return firstAnswers !== null && secondAnswers !== null && firstAnswers !== secondAnswers;
  }

  /**
   * Returns separating suffixes for two states, such that every combination of their bindings
   * permits at least one. Clears `isComplete` if that is impossible.
   */
  private between(
    firstState: number,
    secondState: number,
    acceptFreeWords: readonly Word[],
  ): Word[] {
    const acceptFreeWord = acceptFreeWords.find((word) =>
      this.separates(word, firstState, secondState),
    );
    if (acceptFreeWord !== undefined) return [acceptFreeWord];
    const separatingWords: Word[] = [];
    for (const firstProposals of this.carriedIn.get(firstState)!) {
      for (const secondProposals of this.carriedIn.get(secondState)!) {
        if (
          separatingWords.some(
            (word) => this.mayFollow(firstProposals, word) && this.mayFollow(secondProposals, word),
          )
        )
          continue;
        const word = findSeparatingWord(
          this.alphabet,
          this.machine,
          this.usable,
          { state: firstState, carried: firstProposals },
          { state: secondState, carried: secondProposals },
        );
        if (word === null) this.complete = false;
        else separatingWords.push(word);
      }
    }
    return separatingWords;
  }
}
