/** An acceptor may refuse an unusual input with an error, but only before it has taken it. */

import type { Ballot, Value } from '../../../../model/types.js';
import { DriverError } from '../../adapter/error.js';
import type { AcceptorSubject } from '../acceptor.js';
import type { Input } from '../alphabet.js';
import { formatAcceptorInput } from '../format.js';

export interface InputFailure {
  readonly error: DriverError;
  /** The acceptor fails on the last of these. */
  readonly inputs: readonly Input[];
}

/** Sends the inputs to a new acceptor. After a failure, the adapter is ready for another test. */
export async function findFailure(
  subject: AcceptorSubject,
  inputs: readonly Input[],
): Promise<InputFailure | undefined> {
  await subject.startFresh();
  for (const [index, input] of inputs.entries()) {
    try {
      await subject.sendInput(input);
    } catch (error) {
      if (!(error instanceof DriverError)) throw error;
      await subject.restartAfterFailure();
      return { error, inputs: inputs.slice(0, index + 1) };
    }
  }
  return undefined;
}

/** Returns true if even a new acceptor fails on this ballot or value, and so never takes it. */
export async function failsOnFirstVote(
  subject: AcceptorSubject,
  ballot: Ballot,
  value: Value,
): Promise<boolean> {
  const persist: Input[] = subject.caps.persist === true ? [{ kind: 'persist' }] : [];
  const inputs: Input[] = [
    { kind: 'prepare', ballot },
    ...persist,
    { kind: 'accept', ballot, value },
    ...persist,
  ];
  return (await findFailure(subject, inputs)) !== undefined;
}

export function explainFailure(
  { tokens }: AcceptorSubject,
  { error, inputs }: InputFailure,
  hint: string,
): DriverError {
  const texts = inputs.map((input) => formatAcceptorInput(input, tokens.names));
  const [reason = '', ...stack] = error.message.split('\n');
  const message = [`${reason} (with the inputs ${texts.join('; ')})`, ...stack].join('\n');
  return new DriverError(error.code, message, error, hint);
}
