/**
 * How registers go wrong. Their acceptors are those of one decision, and so are most bugs; C.. are their own. A value is known by its
 * ballot here (register.ts), so that acceptors are left out which tell it with the number of another ballot, but for A9.
 */
import type { AcceptorMachine, AcceptorState } from '../acceptor.js';
import { acceptorMachine, referenceAcceptor, referenceParts } from '../acceptor.js';
import type { Adopts } from '../leader.js';
import { referenceLeader, reportedVotes } from '../leader.js';
import type { Learner } from '../learner.js';
import { distinct } from '../learner.js';
import { membersOf } from '../quorum.js';
import {
  madeFromHighest,
  register,
  registerLeader,
  registerLeaderWith,
  registerLearner,
} from '../register.js';
import type { Synod } from '../synod.js';
import type { Ballot } from '../words.js';
import { NO_BALLOT } from '../words.js';
import type { Mutant } from './mutant.js';
import { acceptorWith, synodWith } from './mutant.js';
import { MUTANTS } from './mutants.js';

const votedIn = ({ vote }: AcceptorState): Ballot => vote?.ballot ?? NO_BALLOT;

/** The ballot promised before: that of the promise itself has no value yet. */
const A9 = acceptorWith({ report: ({ promised, vote }) => vote && { ...vote, ballot: promised } });

/** What a client is given that asked a quorum and did not finish what it found there. */
const readsWhatIsReported: Learner = (said) => {
  const ballots = distinct(
    said.histories.flatMap(({ promises }) => promises.map(({ ballot }) => ballot)),
  );
  const found = ballots.flatMap((ballot) =>
    said.quorums.phase1.flatMap((quorum) => {
      const heard = membersOf(quorum).map((member) =>
        said.histories[member]!.promises.filter((promise) => promise.ballot === ballot),
      );
      return heard.every((promises) => promises.length > 0)
        ? [Math.max(NO_BALLOT, ...reportedVotes(heard.flat()).map((vote) => vote.ballot))]
        : [];
    }),
  );
  return distinct([...registerLearner(said), ...found.filter((ballot) => ballot !== NO_BALLOT)]);
};

/** Keeps the value of its highest vote, whatever it votes for afterwards. */
const keepsHighest = acceptorMachine<AcceptorState>({
  ...referenceParts,
  vote: (state, vote) => ({
    promised: vote.ballot,
    vote: vote.ballot > votedIn(state) ? vote : state.vote,
  }),
});
const forgetsPromise: AcceptorMachine<AcceptorState> = {
  ...keepsHighest,
  learn: (state) => ({ ...state, promised: NO_BALLOT }),
};

/** `isCommitted`: it knows that its vote was chosen, so that the value is with the data, which does not expire. */
interface Expiring extends AcceptorState {
  readonly isCommitted: boolean;
}
const committed = (state: AcceptorState, isCommitted: boolean): Expiring => ({
  ...state,
  isCommitted,
});
const expires: AcceptorMachine<Expiring> = {
  initial: committed(referenceAcceptor.initial, false),
  prepare({ isCommitted, ...state }, ballot) {
    const step = referenceAcceptor.prepare(state, ballot);
    return { ...step, state: committed(step.state, isCommitted) };
  },
  accept({ isCommitted, ...state }, ballot, value) {
    const step = referenceAcceptor.accept(state, ballot, value);
    return {
      ...step,
      state: committed(step.state, isCommitted && votedIn(step.state) === votedIn(state)),
    };
  },
  restart: (state) => state,
  learn: (state) => ({ ...state, isCommitted: true }),
  act: ({ isCommitted, vote }) => ({
    state: isCommitted
      ? { promised: votedIn({ promised: NO_BALLOT, vote }), vote, isCommitted }
      : committed(referenceAcceptor.initial, false),
    replies: [],
  }),
};

const anyReported: Adopts = (promises, origin, ballot) =>
  reportedVotes(promises).some((vote) => vote.ballot === origin) ||
  madeFromHighest(promises, origin, ballot);

const OWN: readonly Mutant[] = [
  {
    id: 'C1',
    role: 'leader',
    title: 'a change that is tried again is applied to a value that has it',
    breaks: 'agreement',
    leader: { ...registerLeader, appliesAgain: true },
  },
  {
    id: 'C2',
    role: 'learner',
    title: 'a read returns the highest value reported, and does not write it back',
    breaks: 'agreement',
    learner: readsWhatIsReported,
  },
  {
    id: 'C3',
    role: 'acceptor',
    title: 'the promise is forgotten once the value is committed, and an older ballot gets in',
    breaks: 'agreement',
    rule: 'promise-kept',
    machine: () => forgetsPromise,
  },
  {
    id: 'C4',
    role: 'leader',
    title: 'the new value is made from any value reported',
    breaks: 'agreement',
    rule: 'accept-takes-highest-vote',
    leader: registerLeaderWith(anyReported),
  },
  {
    id: 'C5',
    role: 'acceptor',
    title: 'promises and votes expire by the clock',
    breaks: 'agreement',
    rule: 'promise-reports-highest-vote',
    machine: () => expires,
  },
];

/** Acceptors that compare values, or tell the value of one ballot with the number of another. */
const MISNAMES = new Set(['A8', 'A15', 'A24', 'A25', 'A26', 'D6', 'D7']);

/** The same bug in a register; none if it has no meaning there. */
function inRegister(mutant: Mutant): Mutant[] {
  if (mutant.id === 'A9') return [{ ...mutant, machine: () => A9 }];
  if (mutant.machine !== undefined || mutant.quorums !== undefined)
    return MISNAMES.has(mutant.id) ? [] : [mutant];
  // It counts other promises, and goes by them as it should.
  return mutant.leader?.mayAccept === referenceLeader.mayAccept
    ? [{ ...mutant, leader: { ...mutant.leader, mayAccept: registerLeader.mayAccept } }]
    : [];
}

export const REGISTER_MUTANTS: readonly Mutant[] = [...MUTANTS.flatMap(inRegister), ...OWN];

/** Needs a third ballot to lose an update. */
const IN_THREE: ReadonlySet<string> = new Set(['A1', 'A9', 'A12', 'A14', 'C4']);

/** Enough to see what the mutant does; with three some have more states than one waits for. */
export const ballotsFor = ({ id, breaks }: Mutant): number =>
  IN_THREE.has(id) || (breaks === 'nothing' && id !== 'H3' && id !== 'H4') ? 3 : 2;

/** The register with the mutant's decision in place of the reference's. Its promises may report votes in any ballot: a value can be made from each. */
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
