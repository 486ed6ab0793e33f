/**
 * A register of one bit, which clients read or set. It shows every update that a register can lose: let the client of that ballot set the
 * bit, and all others read it. Its values are passed on by acceptors as they are, where those of register.ts are ballots: so it takes
 * acceptors that know two values and no more, such as those that were learned from an implementation.
 */
import type { Adopts, Leader } from './leader.js';
import {
  acceptGuard,
  adoptsHighest,
  quorumOfPhase1,
  referenceLeader,
  someQuorumAdopts,
} from './leader.js';
import type { Synod } from './synod.js';
import { synod } from './synod.js';
import type { Value } from './words.js';

/** What the bit is at first, and what it is once somebody has set it. */
export const [CLEAR, SET]: readonly [Value, Value] = [0, 1];

/** Whoever sets the bit need not know what it was; whoever reads it proposes what the highest vote says. */
const readsOrSets: Adopts = (promises, value, ballot) =>
  value === SET || adoptsHighest(promises, value, ballot);

export const bitLeader: Leader = {
  ...referenceLeader,
  mayAccept: acceptGuard(quorumOfPhase1, (context) =>
    someQuorumAdopts(context, quorumOfPhase1, readsOrSets),
  ),
};

/** Defaults: the reference, majorities. */
export const bitRegister = (
  acceptors: number,
  ballots: number,
  parts: Partial<Synod> = {},
): Synod => synod(acceptors, ballots, 2, { profile: 'bit', leader: bitLeader, ...parts });
