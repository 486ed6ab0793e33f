/**
 * Computes the minimal Mealy machine of an acceptor that is defined in paxcheck's Paxos model. No
 * learning is needed, because the acceptor's states can be enumerated directly.
 */

import type { AcceptorMachine, Step } from '../../../../model/acceptor.js';
import type { Alphabet, InputWord } from '../alphabet.js';
import type { Hypothesis } from './hypothesis.js';

/** Applies the input with this index to a model acceptor. */
export function stepModelAcceptor(
  machine: AcceptorMachine,
  alphabet: Alphabet,
  state: unknown,
  index: number,
): Step<unknown> {
  const input = alphabet.inputAt(index);
  switch (input.kind) {
    case 'prepare':
      return machine.prepare(state, input.ballot);
    case 'accept':
      return machine.accept(state, input.ballot, input.value);
    case 'restart':
      return { state: machine.restart(state), replies: [] };
    case 'persist':
      return machine.act?.(state) ?? { state, replies: [] };
    case 'decided':
      return {
        state: machine.learn === undefined ? state : machine.learn(state, input.value),
        replies: [],
      };
  }
}

interface ReachedState {
  readonly state: unknown;
  readonly access: InputWord;
}

/**
 * Returns the reachable states in breadth-first order, each with a shortest input sequence that
 * reaches it.
 */
function findReachableStates(
  machine: AcceptorMachine,
  alphabet: Alphabet,
): Map<string, ReachedState> {
  const states = new Map<string, ReachedState>([
    [JSON.stringify(machine.initial), { state: machine.initial, access: [] }],
  ]);
  for (const { state, access } of states.values()) {
    for (const index of alphabet.inputs.keys()) {
      const nextState = stepModelAcceptor(machine, alphabet, state, index).state;
      if (!states.has(JSON.stringify(nextState)))
        states.set(JSON.stringify(nextState), { state: nextState, access: [...access, index] });
    }
  }
  return states;
}

/**
 * Returns the minimal machine that gives the same answers as the model acceptor, using partition
 * refinement (Moore 1956).
 */
export function computeMinimalMachine(machine: AcceptorMachine, alphabet: Alphabet): Hypothesis {
  const states = [...findReachableStates(machine, alphabet)];
  const inputs = [...alphabet.inputs.keys()];
  const steps = states.map(([, { state }]) =>
    inputs.map((index) => stepModelAcceptor(machine, alphabet, state, index)),
  );
  const indexByKey = new Map(states.map(([key], stateIndex) => [key, stateIndex]));
  const successorsByState = steps.map((stateRow) =>
    stateRow.map((step) => indexByKey.get(JSON.stringify(step.state))!),
  );
  let classByState = states.map(() => 0);
  for (let classCount = 0; ;) {
    const classBySignature = new Map<string, number>();
    const refinedClasses = successorsByState.map((stateRow, stateIndex) => {
      const signature = JSON.stringify([
        classByState[stateIndex],
        stateRow.map((nextState, input) => [
          steps[stateIndex]![input]!.replies,
          classByState[nextState],
        ]),
      ]);
      if (!classBySignature.has(signature)) classBySignature.set(signature, classBySignature.size);
      return classBySignature.get(signature)!;
    });
    classByState = refinedClasses;
    if (classBySignature.size === classCount) break;
    classCount = classBySignature.size;
  }
  return [...new Set(classByState)].map((classId) => {
    const stateIndex = classByState.indexOf(classId);
    const moves = inputs.map(
      (index) =>
        [
          index,
          {
            to: classByState[successorsByState[stateIndex]![index]!]!,
            answer: { replies: steps[stateIndex]![index]!.replies, ballotMentions: [] },
          },
        ] as const,
    );
    return { access: states[stateIndex]![1].access, moves: new Map(moves) };
  });
}
