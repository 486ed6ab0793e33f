/** A learned machine as an acceptor of the model, so that the explorer can make a cluster of it. */
import type { AcceptorMachine, Step } from '../../../model/acceptor.js';
import type { Alphabet } from '../acceptor/alphabet.js';
import type { Hypothesis } from './hypothesis.js';

/** The state is the number of a learned state. What no correct cluster can send is answered with silence. */
export function machineFrom(alphabet: Alphabet, learned: Hypothesis): AcceptorMachine<number> {
  const take = (state: number, index: number): Step<number> => {
    const move = learned[state]!.moves.get(index);
    return move === undefined
      ? { state, replies: [] }
      : { state: move.to, replies: move.answer.replies };
  };
  const restart = alphabet.own('restart');
  const persist = alphabet.own('persist');
  return {
    initial: 0,
    prepare: (state, ballot) => take(state, alphabet.prepare(ballot)),
    // A value that was never given to it has no input of its own.
    accept: (state, ballot, value) =>
      value < alphabet.values
        ? take(state, alphabet.accept(ballot, value))
        : { state, replies: [] },
    restart: (state) => (restart < 0 ? state : take(state, restart).state),
    ...(alphabet.decided(0) >= 0 && {
      learn: (state: number, value = 0) => take(state, alphabet.decided(value)).state,
    }),
    ...(persist >= 0 && { act: (state: number) => take(state, persist) }),
  };
}
