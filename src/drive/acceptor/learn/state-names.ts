/**
 * Names the states of a learned machine. A state that behaves like a state of the reference
 * acceptor is named after that state's promised ballot and vote.
 */

import {
  type AcceptorMachine,
  type AcceptorState,
  referenceAcceptor,
} from '../../../../model/acceptor.js';
import { type Reply, showVote } from '../../../../model/types.js';
import type { Alphabet, ProposalCode, InputWord } from '../alphabet.js';
import { formatAcceptorInput } from '../format.js';
import type { Hypothesis } from './hypothesis.js';
import { stepModelAcceptor } from './minimal-machine.js';

const reference = referenceAcceptor as AcceptorMachine;
const nonNackRepliesKey = (replies: readonly Reply[]): string =>
  JSON.stringify(replies.filter(({ kind }) => kind !== 'nack'));

/**
 * Returns true if the learned state and the reference acceptor's state give the same answers to
 * every input sequence that a correct cluster can send.
 */
function isEquivalentToReference(
  alphabet: Alphabet,
  machine: Hypothesis,
  state: number,
  referenceState: unknown,
  proposals: ProposalCode,
): boolean {
  const queue = [{ state, other: referenceState, proposals }];
  const visitedKeys = new Set([JSON.stringify(queue[0])]);
  for (const statePair of queue) {
    for (const [index, { to, answer }] of machine[statePair.state]!.moves) {
      const nextProposals = alphabet.addProposal(statePair.proposals, index);
      if (nextProposals === null) continue;
      const step = stepModelAcceptor(reference, alphabet, statePair.other, index);
      if (
        answer.skipped !== undefined ||
        nonNackRepliesKey(answer.replies) !== nonNackRepliesKey(step.replies)
      )
        return false;
      const nextPair = { state: to, other: step.state, proposals: nextProposals };
      if (visitedKeys.has(JSON.stringify(nextPair))) continue;
      visitedKeys.add(JSON.stringify(nextPair));
      queue.push(nextPair);
    }
  }
  return true;
}

/**
 * Returns a name for a learned state, such as `promised 2, x in ballot 1`. If the state behaves
 * differently from the reference acceptor, the name lists the inputs that reach it, such as `after
 * accept(2, y), accept(1, x)`.
 */
function describeState(alphabet: Alphabet, machine: Hypothesis, state: number): string {
  const accessWord: InputWord = machine[state]!.access;
  const referenceState = accessWord.reduce<unknown>(
    (acceptorState, index) => stepModelAcceptor(reference, alphabet, acceptorState, index).state,
    reference.initial,
  ) as AcceptorState;
  if (
    isEquivalentToReference(
      alphabet,
      machine,
      state,
      referenceState,
      alphabet.proposalsIn(accessWord) ?? 0,
    )
  )
    return `promised ${referenceState.promised}, ${showVote(referenceState.vote)}`;
  return accessWord.length === 0
    ? 'initial state'
    : `after ${accessWord.map((index) => formatAcceptorInput(alphabet.inputAt(index), alphabet.names)).join(', ')}`;
}

/** Returns a unique name for each state. */
export function stateNames(alphabet: Alphabet, machine: Hypothesis): string[] {
  const names = machine.map((_, state) => describeState(alphabet, machine, state));
  return names.map((name, state) =>
    names.indexOf(name) === names.lastIndexOf(name) ? name : `${name} (${state})`,
  );
}
