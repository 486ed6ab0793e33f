/** What it means to pass the suite that compares an acceptor with its machine. */
import { count } from '../../base/base.js';
import type { Study } from './study.js';

export interface SuiteBounds {
  readonly sequences: number;
  /** n: states of the machine that the sequences reach. */
  readonly states: number;
  /** k: any acceptor with at most n + k states that answers otherwise would have been found. */
  readonly extraStates: number;
  /** True if its sequences have restarts; false if that holds of sequences without only. */
  readonly restarts: boolean;
  /** The ballots and values used. */
  readonly ballots: number;
  readonly values: number;
  /** True if of sequences that differ in the names of the values only one was run: what is said is said of acceptors that treat values alike. */
  readonly valuesAlike: boolean;
  /** False if two states cannot always be told apart: then it is no more than a number of sequences. */
  readonly complete: boolean;
}

export function suiteBoundsOf({
  machine,
  suite,
  restarts,
  alphabet,
  observations,
}: Study): SuiteBounds | null {
  if (machine === null || suite === null) return null;
  const { words, states, extraStates, complete, withoutRestarts } = suite;
  return {
    sequences: words.length,
    states,
    extraStates,
    restarts: restarts !== 'none' && !withoutRestarts,
    ballots: alphabet.ballots,
    values: alphabet.values,
    valuesAlike: observations.exchange,
    complete,
  };
}

/** The same as a sentence; `restarts`: how they are made. */
export function suiteSentence(
  { sequences, states, extraStates, restarts, ballots, values, valuesAlike, complete }: SuiteBounds,
  made: Study['restarts'],
): string {
  const asked = `${count(sequences)} sequences compare the acceptor with its machine`;
  if (!complete)
    return `${asked}; two of its states cannot always be told apart by what a correct cluster sends, so nothing follows for other acceptors`;
  const limited = restarts || made === 'none' ? '' : ' without a restart';
  const alike = valuesAlike ? ', treats values alike' : '';
  return `${asked}: any deterministic acceptor that has at most ${states} + ${extraStates} states${alike}, and answers otherwise in some sequence${limited} of ${ballots} ballots and ${values} values, however long, would have been found`;
}
