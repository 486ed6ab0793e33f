/** Fast Paxos quorums and fast ballots for the simulated cluster. */

import { fastQuorums } from '../../../../model/fast.js';
import { type FastBallots, majorities } from '../../../../model/quorum.js';
import type { Synod } from '../../../../model/synod.js';
import type { Ballot } from '../../../../model/types.js';

/** Returns the model's fast quorums, with no ballot marked as fast yet. */
export const initialFastBallots = (acceptors: number): FastBallots => ({
  ballots: [],
  phase1: majorities(acceptors).phase1,
  sets: fastQuorums(acceptors),
});

/** Returns the protocol with this ballot marked as fast. */
export function withFastBallot(protocol: Synod, ballot: Ballot): Synod {
  const { fast, ...classicQuorums } = protocol.quorums;
  return fast === undefined || fast.ballots.includes(ballot)
    ? protocol
    : {
        ...protocol,
        quorums: { ...classicQuorums, fast: { ...fast, ballots: [...fast.ballots, ballot] } },
      };
}
