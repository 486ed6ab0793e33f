/**
 * A replicated register (CASPaxos, lightweight transactions): a single value that is updated
 * repeatedly. Acceptors and quorums are those of single-decree Paxos. Only the leader differs: it
 * derives the next value from the highest reported vote.
 *
 * Only the derivation order of values matters, so a proposal's "value" is its origin: the ballot
 * whose value it was derived from. Value 2 in ballot 3 means ballot 3's change applied to ballot
 * 2's value. Origin 0 is the initial value.
 */

import {
  type Adopts,
  type Leader,
  acceptGuard,
  quorumOfPhase1,
  referenceLeader,
  reportedVotes,
  someQuorumAdopts,
} from './leader.js';
import { type Learner, chosenVotes, distinct } from './learner.js';
import { type Synod, synod } from './synod.js';
import { type Ballot, type Names, type Vote, NO_BALLOT, PLAIN_NAMES } from './types.js';

/**
 * The adoption rule for registers: the new value derives from the highest reported vote, or from
 * the initial value if no vote is reported.
 */
export const derivesFromHighest: Adopts = (promises, origin) =>
  origin === Math.max(NO_BALLOT, ...reportedVotes(promises).map(({ ballot }) => ballot));

/**
 * Creates a register leader. The `adopts` rule decides which earlier ballot's value the leader may
 * apply its client's change to.
 */
export function registerLeaderWith(adopts: Adopts): Leader {
  const guard = acceptGuard(quorumOfPhase1, (context) =>
    someQuorumAdopts(context, quorumOfPhase1, adopts),
  );
  const formula =
    'for some quorum of promises for b: the new value is derived from the highest ' +
    'reported vote, or from the initial value if no vote is reported';
  return {
    ...referenceLeader,
    mayAccept: {
      ...guard,
      'accept-takes-highest-vote': { ...guard['accept-takes-highest-vote']!, formula },
    },
  };
}

export const registerLeader: Leader = registerLeaderWith(derivesFromHighest);

/**
 * The correct register learner. Instead of values, it returns the ballots whose value is chosen and
 * may therefore be returned to clients.
 */
export const registerLearner: Learner = (messages) =>
  distinct(chosenVotes(messages).map(({ ballot }) => ballot));

/**
 * Creates a register model, by default with the reference roles and majority quorums. A model value
 * is the number of the ballot from which a proposal was derived. That ballot is always lower than
 * the proposal's own, so values range from 0 to `ballots` - 1.
 */
export const register = (acceptors: number, ballots: number, parts: Partial<Synod> = {}): Synod =>
  synod(acceptors, ballots, ballots, {
    profile: 'register',
    leader: registerLeader,
    learner: registerLearner,
    ...parts,
  });

/** Returns the ballots whose changes are contained in the value of `ballot`, newest first. */
export function lineageOf(accepts: readonly Vote[], ballot: Ballot): Ballot[] {
  const lineage: Ballot[] = [];
  for (
    let ancestor = ballot;
    ancestor !== NO_BALLOT && !lineage.includes(ancestor);
    ancestor = accepts.find((proposal) => proposal.ballot === ancestor)?.value ?? NO_BALLOT
  )
    lineage.push(ancestor);
  return lineage;
}

/** Display names for registers: `f(v1)` is a ballot's change applied to the value of ballot 1. */
export const REGISTER_NAMES: Names = { ...PLAIN_NAMES, value: (origin) => `f(v${origin})` };
