/**
 * Describes the guarantee given by the conformance suite that compares an acceptor with its learned
 * state machine.
 */

import { count } from '../../../base/base.js';
import type { AcceptorStudy } from './study.js';

export interface SuiteBounds {
  readonly sequences: number;
  /** The number of states of the learned machine that the test sequences reach. */
  readonly states: number;
  /**
   * The number of extra states allowed. The suite detects any acceptor that differs from the
   * learned machine and has at most `states + extraStates` states.
   */
  readonly extraStates: number;
  /**
   * True if the suite includes restarts. If false, the guarantee covers only sequences without
   * restarts.
   */
  readonly restarts: boolean;
  /** The number of ballots in the test sequences. */
  readonly ballots: number;
  readonly values: number;
  /**
   * True if sequences that differ only by renaming values were run once. The guarantee then covers
   * only acceptors that treat values symmetrically.
   */
  readonly valuesAlike: boolean;
  /**
   * True if every pair of learned states can be distinguished by inputs that a correct cluster can
   * send. If false, passing the suite guarantees nothing.
   */
  readonly complete: boolean;
}

export function suiteBoundsOf({
  machine,
  suite,
  restarts,
  alphabet,
  observations,
}: AcceptorStudy): SuiteBounds | null {
  if (machine === null || suite === null) return null;
  const { words, states, extraStates, isComplete, withoutRestarts } = suite;
  return {
    sequences: words.length,
    states,
    extraStates,
    restarts: restarts !== 'none' && !withoutRestarts,
    ballots: alphabet.ballots,
    values: alphabet.values,
    valuesAlike: observations.useValueSymmetry,
    complete: isComplete,
  };
}

/**
 * Describes the suite's guarantee in one sentence. `restartMode` is how the acceptor was restarted.
 */
export function describeSuiteGuarantee(
  { sequences, states, extraStates, restarts, ballots, values, valuesAlike, complete }: SuiteBounds,
  restartMode: AcceptorStudy['restarts'],
): string {
  const introduction = `${count(sequences)} sequences compared the acceptor with its learned state machine`;
  if (!complete)
    return (
      `${introduction}. The comparison is not exhaustive, because a correct ` +
      "cluster's messages cannot always distinguish two of the states."
    );
  const restartClause = restarts || restartMode === 'none' ? '' : ' without restarts,';
  const symmetryClause = valuesAlike ? ', treats all values alike' : '';
  return (
    `${introduction}. They detect any difference in a sequence of any length${restartClause} ` +
    `with ${ballots} ballots and ${values} values, if the acceptor is ` +
    `deterministic${symmetryClause} and has at most ${states} + ${extraStates} states.`
  );
}
