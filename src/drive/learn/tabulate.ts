/** An acceptor of the model as the machine that would be learned of it, without asking anybody: states that answer alike are one. */
import type { AcceptorMachine, Step } from '../../../model/acceptor.js';
import type { Alphabet, Word } from '../acceptor/alphabet.js';
import type { Hypothesis } from './hypothesis.js';

/** What the acceptor does with the input. */
export function stepOf(
  machine: AcceptorMachine,
  alphabet: Alphabet,
  state: unknown,
  index: number,
): Step<unknown> {
  const input = alphabet.input(index);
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

interface Reached {
  readonly state: unknown;
  readonly access: Word;
}

/** The states that some sequence leads to, in the order of their shortest one. */
function reachable(machine: AcceptorMachine, alphabet: Alphabet): Map<string, Reached> {
  const states = new Map<string, Reached>([
    [JSON.stringify(machine.initial), { state: machine.initial, access: [] }],
  ]);
  for (const { state, access } of states.values()) {
    for (const index of alphabet.inputs.keys()) {
      const next = stepOf(machine, alphabet, state, index).state;
      if (!states.has(JSON.stringify(next)))
        states.set(JSON.stringify(next), { state: next, access: [...access, index] });
    }
  }
  return states;
}

/** The smallest machine with the same answers to every sequence (Moore 1956). */
export function tabulate(machine: AcceptorMachine, alphabet: Alphabet): Hypothesis {
  const states = [...reachable(machine, alphabet)];
  const inputs = [...alphabet.inputs.keys()];
  const steps = states.map(([, { state }]) =>
    inputs.map((index) => stepOf(machine, alphabet, state, index)),
  );
  const number = new Map(states.map(([key], at) => [key, at]));
  const nexts = steps.map((row) => row.map((step) => number.get(JSON.stringify(step.state))!));
  let classes = states.map(() => 0);
  for (let count = 0; ;) {
    const ids = new Map<string, number>();
    const refined = nexts.map((row, at) => {
      const signature = JSON.stringify([
        classes[at],
        row.map((next, input) => [steps[at]![input]!.replies, classes[next]]),
      ]);
      if (!ids.has(signature)) ids.set(signature, ids.size);
      return ids.get(signature)!;
    });
    classes = refined;
    if (ids.size === count) break;
    count = ids.size;
  }
  return [...new Set(classes)].map((one) => {
    const at = classes.indexOf(one);
    const moves = inputs.map(
      (index) =>
        [
          index,
          {
            to: classes[nexts[at]![index]!]!,
            answer: { replies: steps[at]![index]!.replies, claims: [] },
          },
        ] as const,
    );
    return { access: states[at]![1].access, moves: new Map(moves) };
  });
}
