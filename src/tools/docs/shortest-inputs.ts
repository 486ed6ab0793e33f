/** Finds the shortest input sequence that exposes an acceptor mutant, for the list of known bugs. */

import { referenceAcceptor, type AcceptorMachine } from '../../../model/acceptor.js';
import { allows } from '../../../model/guard.js';
import { EMPTY_HISTORY, addReply } from '../../../model/history.js';
import { referenceLeader } from '../../../model/leader.js';
import type { Mutant } from '../../../model/mutants/mutant.js';
import {
  promiseKept,
  promiseReportsHighestVote,
  voteHasProposal,
} from '../../../model/rules/acceptor-rules.js';
import { type Action, afterStep, localStep } from '../../../model/synod.js';

type Input = Action & { readonly notation: string };

const MAX_INPUTS = 5;
const BALLOTS = [1, 2, 3];

const INPUTS: readonly Input[] = [
  ...BALLOTS.map((ballot): Input => ({
    notation: `P${ballot}`,
    kind: 'promise',
    acceptor: 0,
    ballot,
  })),
  ...BALLOTS.flatMap((ballot): Input[] => [
    { notation: `A${ballot}a`, kind: 'vote', acceptor: 0, ballot, value: 0 },
    { notation: `A${ballot}b`, kind: 'vote', acceptor: 0, ballot, value: 1 },
  ]),
  { notation: 'X', kind: 'crash', acceptor: 0 },
  { notation: '!', kind: 'act', acceptor: 0 },
];

const areConflicting = (first: Action, second: Action): boolean =>
  first.kind === 'vote' &&
  second.kind === 'vote' &&
  first.ballot === second.ballot &&
  first.value !== second.value;

/** Yields the sequences of the given length in which each ballot proposes a single value. */
function* sequences(alphabet: readonly Input[], length: number): Generator<Input[]> {
  if (length === 0) {
    yield [];
    return;
  }
  for (const prefix of sequences(alphabet, length - 1))
    for (const input of alphabet)
      if (!prefix.some((earlier) => areConflicting(earlier, input))) yield [...prefix, input];
}

function violatesRule(machine: AcceptorMachine, inputs: readonly Action[]): boolean {
  let state = machine.initial;
  let history = EMPTY_HISTORY;
  for (const [index, input] of inputs.entries()) {
    const accepts = inputs.slice(0, index + 1).filter((request) => request.kind === 'vote');
    const step = localStep(machine, state, input);
    for (const reply of step.replies) {
      if (
        reply.kind === 'promise' &&
        !allows(promiseReportsHighestVote, { history, promise: reply })
      )
        return true;
      if (reply.kind !== 'accepted') continue;
      const context = { history, accepts, vote: reply };
      if (!allows(voteHasProposal, context) || !allows(promiseKept, context)) return true;
      history = addReply(history, reply);
    }
    ({ state, history } = afterStep(referenceLeader, history, step));
  }
  return false;
}

function refusesAny(machine: AcceptorMachine, inputs: readonly Action[]): boolean {
  let state = machine.initial;
  for (const input of inputs) {
    const step = localStep(machine, state, input);
    if (step.replies.some(({ kind }) => kind === 'nack')) return true;
    state = step.state;
  }
  return false;
}

const refusesNeedlessly = (machine: AcceptorMachine, inputs: readonly Action[]): boolean =>
  refusesAny(machine, inputs) && !refusesAny(referenceAcceptor, inputs);

/** Names the values only if the sequence needs both. */
function formatInputs(inputs: readonly Input[]): string {
  const text = inputs.map(({ notation }) => notation).join(' ');
  return text.includes('b') ? text : text.replaceAll('a', '');
}

/** Returns a sequence such as `P2 A1`, or undefined if no short one exposes the mutant's acceptor. */
export function shortestInputs(mutant: Mutant): string | undefined {
  const machine = mutant.machine?.(0, 1);
  if (machine === undefined) return undefined;
  const alphabet = INPUTS.filter(({ kind }) => kind !== 'act' || machine.act !== undefined);
  const isExposed = mutant.breaks === 'progress' ? refusesNeedlessly : violatesRule;
  for (let length = 1; length <= MAX_INPUTS; length++)
    for (const inputs of sequences(alphabet, length))
      if (isExposed(machine, inputs)) return formatInputs(inputs);
  return undefined;
}
