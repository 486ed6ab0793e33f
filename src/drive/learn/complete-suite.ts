/**
 * A suite that is complete for a number of states, as the W-method is (Chow 1978) with harmonised identifiers (Luo, Petrenko,
 * Bochmann 1994), restricted to what a correct cluster can give. After each state, and after every k + 1 further
 * inputs and all shorter ones, it asks what tells the state that the machine says from every other one.
 *
 * Why it suffices. Let the acceptor have at most n + k states and q w be a sequence that it answers otherwise, q in the
 * state cover, w the shortest of all. If w has at most k + 1 inputs, it is in the suite. If not, the first k + 1
 * beginnings of w lead to k + 1 states of the acceptor. They differ from each other where the machine is in the same
 * state, or else what lies between could be left out; they differ from the one that the cover reaches there with no more
 * ballots used up, or else w would begin later; and where the machine's states differ, the identifiers have told them
 * apart. With the n states of the cover these are n + k + 1: too many.
 */
import type { Alphabet, Carried, Word } from '../acceptor/alphabet.js';
import { NOTHING_CARRIED } from '../acceptor/alphabet.js';
import type { Hypothesis } from './hypothesis.js';
import { Identifiers } from './identifiers.js';

export interface SuiteRequest {
  /** k: the acceptor may have this many states more than the machine. With -1 only its states are told apart, and nothing follows for its moves. */
  readonly extraStates: number;
  /** Sequences with restarts are left out, and what only they reach. */
  readonly withoutRestarts: boolean;
}

export interface CompleteSuite extends SuiteRequest {
  /** None of them is the beginning of another one. */
  readonly words: readonly Word[];
  /** n: states of the machine that the sequences reach. */
  readonly states: number;
  /** Sequences to each state, with as few ballots used up as it can be reached. */
  readonly cover: readonly Word[];
  /** False if two states cannot always be told apart by what a correct cluster can give: then nothing is claimed. */
  readonly complete: boolean;
}

/** A state of the machine with the values that ballots carry there. */
interface Place {
  readonly state: number;
  readonly carried: Carried;
  readonly word: Word;
}

/** The suite for this machine. */
export function completeSuite(
  alphabet: Alphabet,
  machine: Hypothesis,
  request: SuiteRequest,
): CompleteSuite {
  const usable = [...alphabet.inputs.keys()].filter(
    (index) => !(request.withoutRestarts && alphabet.isRestart(index)),
  );
  const cover = coverOf(alphabet, machine, usable);
  const reached = new Map(
    cover
      .flatMap((place) => after(alphabet, machine, usable, place, request.extraStates + 1))
      .map((place) => [place.word.join(), place]),
  );
  const places = [...reached.values()];
  const identifiers = new Identifiers(alphabet, machine, usable, places);
  const words = places.flatMap(({ state, carried, word }) => [
    word,
    ...identifiers.of(state, carried).map((question) => [...word, ...question]),
  ]);
  return {
    ...request,
    words: longest(words),
    states: new Set(cover.map(({ state }) => state)).size,
    cover: cover.map(({ word }) => word),
    complete: identifiers.complete,
  };
}

/** The place after one more input; null if a correct cluster cannot give it here. */
function step(
  alphabet: Alphabet,
  machine: Hypothesis,
  { state, carried, word }: Place,
  index: number,
): Place | null {
  const after = alphabet.carry(carried, index);
  const move = machine[state]!.moves.get(index);
  return after === null || move === undefined
    ? null
    : { state: move.to, carried: after, word: [...word, index] };
}

/** The place and all those within so many inputs from it. */
function after(
  alphabet: Alphabet,
  machine: Hypothesis,
  usable: readonly number[],
  start: Place,
  inputs: number,
): Place[] {
  const found = [start];
  let last = [start];
  for (let n = 0; n < inputs; n++) {
    last = last.flatMap((place) =>
      usable.flatMap((index) => step(alphabet, machine, place, index) ?? []),
    );
    found.push(...last);
  }
  return found;
}

/** For each state the places in which it is reached with the least carried: whatever may follow it elsewhere may follow it there. */
function coverOf(alphabet: Alphabet, machine: Hypothesis, usable: readonly number[]): Place[] {
  const places: Place[] = [{ state: 0, carried: NOTHING_CARRIED, word: [] }];
  const seen = new Set(['0/0']);
  for (const place of places) {
    for (const index of usable) {
      const next = step(alphabet, machine, place, index);
      if (next === null || seen.has(`${next.state}/${next.carried}`)) continue;
      seen.add(`${next.state}/${next.carried}`);
      places.push(next);
    }
  }
  const isLeast = ({ state, carried }: Place): boolean =>
    !places.some(
      (other) =>
        other.state === state &&
        other.carried !== carried &&
        alphabet.extends(carried, other.carried),
    );
  return places.filter(isLeast);
}

/** Leaves out what is the beginning of another word: asking that answers it. */
function longest(words: readonly Word[]): Word[] {
  const sorted = [...new Map(words.map((word) => [`${word.join()},`, word]))].sort(
    ([one], [other]) => (one < other ? -1 : 1),
  );
  return sorted.flatMap(([text, word], at) =>
    word.length === 0 || sorted[at + 1]?.[0].startsWith(text) === true ? [] : [word],
  );
}
