/**
 * Deliberately buggy variants (mutants) of the CASPaxos-style register. Most are reused from
 * single-decree Paxos, because the acceptors are the same; ids starting with C are specific to
 * registers.
 *
 * The register model identifies a value by its ballot, so it omits the mutants that pair a value
 * with the wrong ballot. The exception is A9 (a promise reports its vote with the wrong ballot),
 * which has its own register version.
 */

import {
  type AcceptorMachine,
  type AcceptorState,
  acceptorMachine,
  referenceAcceptor,
  referenceParts,
} from '../acceptor.js';
import { type Adopts, referenceLeader, reportedVotes } from '../leader.js';
import { type Learner, distinct } from '../learner.js';
import { membersOf } from '../quorum.js';
import {
  derivesFromHighest,
  register,
  registerLeader,
  registerLeaderWith,
  registerLearner,
} from '../register.js';
import type { Synod } from '../synod.js';
import { type Ballot, NO_BALLOT } from '../types.js';
import { THREE_BALLOT_IDS } from './measured.js';
import { type Mutant, acceptorWith, synodWith } from './mutant.js';
import { MUTANTS } from './mutants.js';

const lastVoteBallot = ({ vote }: AcceptorState): Ballot => vote?.ballot ?? NO_BALLOT;

/**
 * The register version of mutant A9, which reports its vote with the wrong ballot. It reports the
 * previously promised ballot, because the newly promised ballot has no value yet.
 */
const A9 = acceptorWith({ report: ({ promised, vote }) => vote && { ...vote, ballot: promised } });

/** Mutant C2: a read returns the highest vote that a quorum reports, without writing it back. */
const readsWithoutWriteBack: Learner = (messages) => {
  const ballots = distinct(
    messages.histories.flatMap(({ promises }) => promises.map(({ ballot }) => ballot)),
  );
  const readBallots = ballots.flatMap((ballot) =>
    messages.quorums.phase1.flatMap((quorum) => {
      const quorumPromises = membersOf(quorum).map((member) =>
        messages.histories[member]!.promises.filter((promise) => promise.ballot === ballot),
      );
      return quorumPromises.every((promises) => promises.length > 0)
        ? [Math.max(NO_BALLOT, ...reportedVotes(quorumPromises.flat()).map((vote) => vote.ballot))]
        : [];
    }),
  );
  return distinct([
    ...registerLearner(messages),
    ...readBallots.filter((ballot) => ballot !== NO_BALLOT),
  ]);
};

/** An acceptor that keeps its highest vote even after voting in a lower ballot. */
const keepsHighest = acceptorMachine<AcceptorState>({
  ...referenceParts,
  vote: (state, vote) => ({
    promised: vote.ballot,
    vote: vote.ballot > lastVoteBallot(state) ? vote : state.vote,
  }),
});
const forgetsPromise: AcceptorMachine<AcceptorState> = {
  ...keepsHighest,
  learn: (state) => ({ ...state, promised: NO_BALLOT }),
};

/**
 * The state of mutant C5, an acceptor whose promises and votes expire. `isCommitted` means that its
 * vote is known to be chosen, so the value is stored with the data and does not expire.
 */
interface ExpiringState extends AcceptorState {
  readonly isCommitted: boolean;
}
const withCommitFlag = (state: AcceptorState, isCommitted: boolean): ExpiringState => ({
  ...state,
  isCommitted,
});
const expiringAcceptor: AcceptorMachine<ExpiringState> = {
  initial: withCommitFlag(referenceAcceptor.initial, false),
  prepare({ isCommitted, ...state }, ballot) {
    const step = referenceAcceptor.prepare(state, ballot);
    return { ...step, state: withCommitFlag(step.state, isCommitted) };
  },
  accept({ isCommitted, ...state }, ballot, value) {
    const step = referenceAcceptor.accept(state, ballot, value);
    return {
      ...step,
      state: withCommitFlag(
        step.state,
        isCommitted && lastVoteBallot(step.state) === lastVoteBallot(state),
      ),
    };
  },
  restart: (state) => state,
  learn: (state) => ({ ...state, isCommitted: true }),
  act: ({ isCommitted, vote }) => ({
    state: isCommitted
      ? { promised: lastVoteBallot({ promised: NO_BALLOT, vote }), vote, isCommitted }
      : withCommitFlag(referenceAcceptor.initial, false),
    replies: [],
  }),
};

const derivesFromAnyReported: Adopts = (promises, origin, ballot) =>
  reportedVotes(promises).some((vote) => vote.ballot === origin) ||
  derivesFromHighest(promises, origin, ballot);

const REGISTER_ONLY_MUTANTS: readonly Mutant[] = [
  {
    id: 'C1',
    role: 'leader',
    title: 'a retried update is applied twice',
    breaks: 'agreement',
    leader: { ...registerLeader, appliesAgain: true },
  },
  {
    id: 'C2',
    role: 'learner',
    title: 'a read returns the highest reported value without writing it back',
    breaks: 'agreement',
    learner: readsWithoutWriteBack,
  },
  {
    id: 'C3',
    role: 'acceptor',
    title: 'the acceptor forgets its promise after a commit, so it votes in an older ballot',
    breaks: 'agreement',
    rule: 'promise-kept',
    machine: () => forgetsPromise,
  },
  {
    id: 'C4',
    role: 'leader',
    title: 'the leader updates any reported value instead of the highest',
    breaks: 'agreement',
    rule: 'accept-takes-highest-vote',
    leader: registerLeaderWith(derivesFromAnyReported),
  },
  {
    id: 'C5',
    role: 'acceptor',
    title: "the acceptor's promises and votes expire after a timeout",
    breaks: 'agreement',
    rule: 'promise-reports-highest-vote',
    machine: () => expiringAcceptor,
  },
];

/**
 * Mutants that compare values or pair a value with another ballot, which the register model cannot
 * express.
 */
const INEXPRESSIBLE_IDS = new Set(['A8', 'A15', 'A24', 'A25', 'A26', 'D6', 'D7']);

/**
 * Returns the register version of a single-decree mutant, or nothing if the bug does not apply to
 * registers.
 */
function toRegisterMutant(mutant: Mutant): Mutant[] {
  if (mutant.id === 'A9') return [{ ...mutant, machine: () => A9 }];
  if (mutant.machine !== undefined || mutant.quorums !== undefined)
    return INEXPRESSIBLE_IDS.has(mutant.id) ? [] : [mutant];
  // A leader mutant applies to registers only if it keeps the correct leader's guard and merely
  // changes which promises count toward a quorum.
  return mutant.leader?.mayAccept === referenceLeader.mayAccept
    ? [{ ...mutant, leader: { ...mutant.leader, mayAccept: registerLeader.mayAccept } }]
    : [];
}

export const REGISTER_MUTANTS: readonly Mutant[] = [
  ...MUTANTS.flatMap(toRegisterMutant),
  ...REGISTER_ONLY_MUTANTS,
];

/**
 * Returns the number of ballots needed to expose the mutant. It returns two where possible, because
 * three ballots make some state spaces too large.
 */
export const ballotsForRegisterMutant = ({ id, breaks }: Mutant): number =>
  THREE_BALLOT_IDS.includes(id) || (breaks === 'nothing' && id !== 'H3' && id !== 'H4') ? 3 : 2;

/**
 * Creates a register model that contains the mutant's bug. Each value is represented by the number
 * of the ballot whose value it updates. A buggy acceptor may report a vote in the highest ballot,
 * so this model needs one more value than the correct one.
 */
export const registerWith = (
  mutant: Mutant,
  acceptors: number,
  ballots: number,
  parts: Partial<Synod> = {},
): Synod =>
  synodWith(mutant, acceptors, ballots, ballots + 1, {
    ...register(acceptors, ballots),
    values: ballots + 1,
    ...parts,
  });
