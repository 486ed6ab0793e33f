/**
 * A register: one value that changes, decided again and again (CASPaxos, lightweight transactions). Acceptors, promises, votes and
 * quorums are those of one decision; only the leader differs. It makes the next value from that of the highest vote reported.
 *
 * What the values are does not matter, only which was made from which. So the "value" that a ballot proposes is the ballot that its
 * own was made from: 2 in ballot 3 is the change of ballot 3, applied to the value of ballot 2. 0 stands for the initial value.
 */
import type { Adopts, Leader } from './leader.js';
import {
  acceptGuard,
  quorumOfPhase1,
  referenceLeader,
  reportedVotes,
  someQuorumAdopts,
} from './leader.js';
import type { Learner } from './learner.js';
import { chosenVotes, distinct } from './learner.js';
import type { Synod } from './synod.js';
import { synod } from './synod.js';
import type { Ballot, Names, Vote } from './words.js';
import { NO_BALLOT, PLAIN_NAMES } from './words.js';

/** P2c for a value that changes: the new one is made from that of the highest vote, or from the initial one if none is reported. */
export const madeFromHighest: Adopts = (promises, origin) =>
  origin === Math.max(NO_BALLOT, ...reportedVotes(promises).map(({ ballot }) => ballot));

/** The leader of a register who makes the new value from one that `adopts` allows. */
export function registerLeaderWith(adopts: Adopts): Leader {
  const guard = acceptGuard(quorumOfPhase1, (context) =>
    someQuorumAdopts(context, quorumOfPhase1, adopts),
  );
  const formula =
    'for some quorum of promises of b: the new value is made from that of the highest vote that they report, or from the initial one';
  return {
    ...referenceLeader,
    mayAccept: {
      ...guard,
      'accept-takes-highest-vote': { ...guard['accept-takes-highest-vote']!, formula },
    },
  };
}

export const registerLeader: Leader = registerLeaderWith(madeFromHighest);

/** Here learners tell ballots: those whose values clients may be given. Correct ones tell what is chosen. */
export const registerLearner: Learner = (said) =>
  distinct(chosenVotes(said).map(({ ballot }) => ballot));

/** Defaults: the reference, majorities. A vote reported is below the ballot, so that no value is made from that of the last one. */
export const register = (acceptors: number, ballots: number, parts: Partial<Synod> = {}): Synod =>
  synod(acceptors, ballots, ballots, {
    profile: 'register',
    leader: registerLeader,
    learner: registerLearner,
    ...parts,
  });

/** The ballots whose changes are in the value of this one, its own first. */
export function lineOf(accepts: readonly Vote[], ballot: Ballot): Ballot[] {
  const line: Ballot[] = [];
  for (
    let at = ballot;
    at !== NO_BALLOT && !line.includes(at);
    at = accepts.find((proposal) => proposal.ballot === at)?.value ?? NO_BALLOT
  )
    line.push(at);
  return line;
}

/** `f(v1)`: the change of a ballot, applied to the value of ballot 1. */
export const REGISTER_NAMES: Names = { ...PLAIN_NAMES, value: (origin) => `f(v${origin})` };
