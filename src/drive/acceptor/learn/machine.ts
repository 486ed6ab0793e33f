/**
 * Wraps a learned state machine in the model checker's acceptor interface, so that a cluster of
 * such acceptors can be model-checked.
 */

import type { AcceptorMachine, Step } from '../../../../model/acceptor.js';
import type { Alphabet } from '../alphabet.js';
import type { Hypothesis } from './hypothesis.js';

/**
 * Returns an acceptor for the model checker that follows the learned state machine. Its state is
 * the machine's state number. It ignores inputs that no correct cluster can send.
 */
export function toModelAcceptor(
  alphabet: Alphabet,
  learnedMachine: Hypothesis,
): AcceptorMachine<number> {
  const applyInput = (state: number, index: number): Step<number> => {
    const transition = learnedMachine[state]!.moves.get(index);
    return transition === undefined
      ? { state, replies: [] }
      : { state: transition.to, replies: transition.answer.replies };
  };
  const restartIndex = alphabet.indexOfKind('restart');
  const persistIndex = alphabet.indexOfKind('persist');
  return {
    initial: 0,
    prepare: (state, ballot) => applyInput(state, alphabet.prepareIndex(ballot)),
    // Ignore an accept for a value that was not used in learning, because the learned machine has
    // no transition for it.
    accept: (state, ballot, value) =>
      value < alphabet.values
        ? applyInput(state, alphabet.acceptIndex(ballot, value))
        : { state, replies: [] },
    restart: (state) => (restartIndex < 0 ? state : applyInput(state, restartIndex).state),
    ...(alphabet.decidedInputIndex(0) >= 0 && {
      learn: (state: number, value = 0) =>
        applyInput(state, alphabet.decidedInputIndex(value)).state,
    }),
    ...(persistIndex >= 0 && { act: (state: number) => applyInput(state, persistIndex) }),
  };
}
