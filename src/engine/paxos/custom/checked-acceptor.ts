/**
 * Wraps a user's acceptor so that it meets the assumptions of the transition tables. The tables
 * identify a state by its JSON text and call each step once, so a step must be a pure function of
 * plain data.
 */

import type { AcceptorMachine, Step } from '../../../../model/acceptor.js';
import type { Reply } from '../../../../model/types.js';
import { ModelError } from '../../general/model-error.js';
import { canonicalText } from '../../general/plain-data.js';

/** Returns canonical JSON text. If the data is not plain, the ModelError names `origin`. */
function textOf(data: unknown, origin: string): string {
  try {
    // An acceptor that remembers nothing may have no state at all.
    return data === undefined ? '' : canonicalText(data);
  } catch (error) {
    if (!(error instanceof ModelError)) throw error;
    throw new ModelError(error.code, `${origin}: ${error.message}`, error.hint);
  }
}

const parse = (text: string): unknown => (text === '' ? undefined : JSON.parse(text));

/** Returns a deep copy with sorted keys, so that equal states serialize identically. */
export const copyPlainData = (data: unknown, origin: string): unknown =>
  parse(textOf(data, origin));

/**
 * Runs a step twice, on copies of the state, and returns a copy of its result. Throws ModelError if
 * the step modifies the state or gives two results.
 */
function runPureStep<R>(call: string, state: unknown, step: (state: unknown) => R): R {
  const stateText = textOf(state, "The acceptor's state");
  const origin = `The acceptor's ${call} in state ${stateText}`;
  const runOnCopy = (): string => {
    const argument = parse(stateText);
    const result = step(argument);
    const textAfter = textOf(argument, origin);
    if (textAfter !== stateText)
      throw new ModelError(
        'STATE_MODIFIED',
        `${origin} modified that state to ${textAfter}.`,
        'Return a new state, such as { ...state, promised: ballot }, and copy nested parts too.',
      );
    return textOf(result, origin);
  };
  const [firstText, secondText] = [runOnCopy(), runOnCopy()];
  if (firstText !== secondText)
    throw new ModelError(
      'NOT_DETERMINISTIC',
      `${origin} returned ${firstText}, and then ${secondText}.`,
      'Keep everything that the acceptor remembers in its state, and use no clock or randomness.',
    );
  return parse(firstText) as R;
}

/**
 * Returns a function that throws ModelError if two promises differ only in fields that the model
 * does not define. A message history would treat those promises as one message.
 */
function createPromiseCheck(): (reply: Reply) => void {
  const textByIdentity = new Map<string, string>();
  return (reply) => {
    if (reply.kind !== 'promise') return;
    const identity = [reply.ballot, reply.vote?.ballot, reply.vote?.value, reply.floor].join();
    const text = JSON.stringify(reply);
    const earlierText = textByIdentity.get(identity) ?? text;
    textByIdentity.set(identity, text);
    if (earlierText !== text)
      throw new ModelError(
        'PROMISE_HAS_EXTRA_FIELDS',
        `The acceptor sends the promises ${earlierText} and ${text}, which the model cannot ` +
          'tell apart: it compares only ballot, vote and floor.',
        'Remove the other fields, or model the protocol with exploreProtocol.',
      );
  };
}

/** Returns an acceptor that behaves like `machine`, with the keys of its states sorted. */
export function toCheckedAcceptor(machine: AcceptorMachine): AcceptorMachine {
  const checkPromise = createPromiseCheck();
  // Custom step invariants and FreshBallotDecides repeat the same steps in many cluster states.
  const results = new Map<string, unknown>();
  const run = <R>(call: string, state: unknown, step: (state: unknown) => R): R => {
    const key = call + JSON.stringify(state);
    if (!results.has(key)) results.set(key, runPureStep(call, state, step));
    return results.get(key) as R;
  };
  const withCheckedReplies = <R extends Step<unknown> | null>(step: R): R => {
    step?.replies.forEach(checkPromise);
    return step;
  };
  return {
    initial: copyPlainData(machine.initial, "The acceptor's initial state"),
    prepare: (state, ballot) =>
      withCheckedReplies(run(`prepare(${ballot})`, state, (copy) => machine.prepare(copy, ballot))),
    accept: (state, ballot, value) =>
      withCheckedReplies(
        run(`accept(${ballot}, ${value})`, state, (copy) => machine.accept(copy, ballot, value)),
      ),
    restart: (state) => run('restart()', state, (copy) => machine.restart(copy)),
    ...(machine.act && {
      act: (state: unknown) =>
        withCheckedReplies(run('act()', state, (copy) => machine.act!(copy))),
    }),
    ...(machine.learn && {
      learn: (state: unknown, value?: number) =>
        run(`learn(${value ?? ''})`, state, (copy) => machine.learn!(copy, value)),
    }),
    ...(machine.refusal && { refusal: machine.refusal }),
  };
}
