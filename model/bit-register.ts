/**
 * A model of a replicated one-bit register that clients read or set. One bit is enough to expose
 * any lost update: one client sets the bit, and a later read finds it clear. This model needs only
 * two values, whereas register.ts needs one per ballot. It can therefore use acceptor state
 * machines inferred from a real implementation.
 */

import {
  type Adopts,
  type Leader,
  acceptGuard,
  adoptsHighest,
  quorumOfPhase1,
  referenceLeader,
  someQuorumAdopts,
} from './leader.js';
import { type Synod, synod } from './synod.js';
import type { Value } from './types.js';

/** The two values of the one-bit register, which starts as `CLEAR`. */
export const [CLEAR, SET]: readonly [Value, Value] = [0, 1];

/**
 * The leader's value selection rule. A write may always propose `SET`; a read must propose the
 * value of the highest vote reported in phase 1.
 */
const readsOrSets: Adopts = (promises, value, ballot) =>
  value === SET || adoptsHighest(promises, value, ballot);

export const bitLeader: Leader = {
  ...referenceLeader,
  mayAccept: acceptGuard(quorumOfPhase1, (context) =>
    someQuorumAdopts(context, quorumOfPhase1, readsOrSets),
  ),
};

/** Creates a one-bit register, by default with the reference roles and majority quorums. */
export const bitRegister = (
  acceptors: number,
  ballots: number,
  parts: Partial<Synod> = {},
): Synod => synod(acceptors, ballots, 2, { profile: 'bit', leader: bitLeader, ...parts });
