/**
 * Leaders that compete for shared ballots. A ballot of the model has one leader, so the model's
 * ballots 1 and 2 stand for two leaders that both drew the number 1, ballots 3 and 4 for the number
 * 2, and so on. Acceptors and leaders compare only those numbers.
 */

import {
  type AcceptorMachine,
  type AcceptorState,
  type PrepareContext,
  mayPromise,
  mayVote,
} from '../acceptor.js';
import type { Guard } from '../guard.js';
import {
  type Adopts,
  type Leader,
  acceptGuard,
  adoptsHighest,
  quorumOfPhase1,
  referenceLeader,
  someQuorumAdopts,
} from '../leader.js';
import type { Ballot } from '../types.js';
import { type Mutant, acceptorWith } from './mutant.js';
import { mayPromiseAgain } from './mutants.js';

export const sharedNumberOf = (ballot: Ballot): Ballot => Math.ceil(ballot / 2);

function comparingNumbers<C extends PrepareContext<AcceptorState>>(guard: Guard<C>): Guard<C> {
  const renumber = (context: C): C => ({
    ...context,
    ballot: sharedNumberOf(context.ballot),
    state: { ...context.state, promised: sharedNumberOf(context.state.promised) },
  });
  return Object.fromEntries(
    Object.entries(guard).map(([id, conjunct]) => [
      id,
      {
        ...conjunct,
        holds: (context: C) => conjunct.holds(renumber(context)),
        numbers: (context, names) => conjunct.numbers(renumber(context), names),
      } satisfies typeof conjunct,
    ]),
  );
}

const acceptorPromising = (guard: typeof mayPromise): AcceptorMachine =>
  acceptorWith({ mayPromise: comparingNumbers(guard), mayVote: comparingNumbers(mayVote) });

const adoptsHighestNumber: Adopts = (promises, value, ballot) =>
  adoptsHighest(
    promises.map(({ vote, ...promise }) => ({
      ...promise,
      vote: vote && { ...vote, ballot: sharedNumberOf(vote.ballot) },
    })),
    value,
    ballot,
  );

const competingLeader: Leader = {
  ...referenceLeader,
  mayAccept: acceptGuard(quorumOfPhase1, (context) =>
    someQuorumAdopts(context, quorumOfPhase1, adoptsHighestNumber),
  ),
};

export const SHARED_BALLOT_VARIANTS: readonly Mutant[] = [
  {
    id: 'H15',
    role: 'legitimate',
    title:
      'two leaders share each ballot number (1 and 2, 3 and 4), and an acceptor promises it only once',
    breaks: 'invariant',
    machine: () => acceptorPromising(mayPromise),
    leader: competingLeader,
  },
  {
    id: 'A28',
    role: 'acceptor',
    title:
      'two leaders share each ballot number (1 and 2, 3 and 4), and an acceptor promises it again',
    breaks: 'agreement',
    rule: 'ballot-owned',
    machine: () => acceptorPromising(mayPromiseAgain),
    leader: competingLeader,
  },
];
