/**
 * Safe designs that change phase 1, each with an unsafe twin. `explore --mutant` finds them by
 * id. They have no inductive proofs and no TLA+ modules, so the main catalogue does not list them.
 */

import { type AcceptorMachine, type AcceptorState, referenceAcceptor } from '../acceptor.js';
import { referenceLeader } from '../leader.js';
import { endingPhase1Early, isConclusive, promiseOfChosen } from '../rules/report-rules.js';
import type { Mutant } from './mutant.js';
import { SHARED_BALLOT_VARIANTS } from './shared-ballots.js';

interface LearningState {
  readonly acceptor: AcceptorState;
  readonly isVoteChosen: boolean;
}

/** Returns an acceptor that reports its vote as chosen whenever `claimsChosen` holds. */
function reportingChosen(claimsChosen: (state: LearningState) => boolean): AcceptorMachine {
  const machine: AcceptorMachine<LearningState> = {
    initial: { acceptor: referenceAcceptor.initial, isVoteChosen: false },
    prepare(state, ballot) {
      const { state: acceptor, replies } = referenceAcceptor.prepare(state.acceptor, ballot);
      return {
        state: { ...state, acceptor },
        replies: replies.map((reply) =>
          reply.kind === 'promise' && reply.vote !== null && claimsChosen(state)
            ? promiseOfChosen(ballot, reply.vote.value)
            : reply,
        ),
      };
    },
    accept(state, ballot, value) {
      const { state: acceptor, replies } = referenceAcceptor.accept(state.acceptor, ballot, value);
      return { state: { ...state, acceptor }, replies };
    },
    restart: (state) => state,
    learn: (state) => ({ ...state, isVoteChosen: true }),
  };
  return machine;
}

const endsOnPreviousBallot = endingPhase1Early(referenceLeader, (promise) =>
  isConclusive(promise, promise.vote?.ballot === promise.ballot - 1),
);

export const DESIGN_VARIANTS: readonly Mutant[] = [
  {
    id: 'H13',
    role: 'legitimate',
    title: 'the leader ends phase 1 once a promise reports a vote in the previous ballot',
    breaks: 'invariant',
    leader: endsOnPreviousBallot,
  },
  {
    id: 'P16',
    role: 'leader',
    title: 'the leader ends phase 1 once a promise reports any vote',
    breaks: 'agreement',
    rule: 'accept-has-quorum',
    leader: endingPhase1Early(referenceLeader, () => true),
  },
  {
    id: 'H14',
    role: 'legitimate',
    title: 'the acceptor reports a value that it knows to be chosen, and that report ends phase 1',
    breaks: 'invariant',
    machine: () => reportingChosen(({ isVoteChosen }) => isVoteChosen),
    leader: endingPhase1Early(referenceLeader, (promise) => isConclusive(promise, false)),
  },
  {
    id: 'A27',
    role: 'acceptor',
    title: 'the acceptor reports every vote as chosen',
    breaks: 'agreement',
    rule: 'promise-reports-highest-vote',
    machine: () => reportingChosen(() => true),
  },
  ...SHARED_BALLOT_VARIANTS,
];
