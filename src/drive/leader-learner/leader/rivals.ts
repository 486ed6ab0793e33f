/** The steps of the simulated competing leaders ("rivals") in a leader test. */

import { membersOf } from '../../../../model/quorum.js';
import { isEnabled } from '../../../../model/synod.js';
import type { Ballot, Value, Vote } from '../../../../model/types.js';
import {
  type EnvironmentUpdate,
  type SimulatedEnvironment,
  applyAction,
  emptyUpdate,
  openFastBallot,
  openRivalBallot,
  promisedBy,
  proposalFor,
  rivalBallots,
  voteFor,
} from '../scenario/environment.js';
import { withFastBallot } from '../scenario/fast.js';
import { type ScenarioConfig, ownAcceptorOf } from '../scenario/trace.js';
import { ANY_VALUE, FAST_CLIENT_VALUES, Y, Z } from '../scenario/values.js';

/**
 * Returns true if a rival may use the ballot. Many implementations reserve the counter 0 for "no
 * ballot", so rivals use that counter only if one of the leader's `ownBallots` has it.
 */
export function isRivalBallot(
  { ballots, node }: ScenarioConfig,
  ownBallots: readonly Ballot[],
  ballot: Ballot,
): boolean {
  const countsFromZero = ownBallots.some((own) => own < ballots.firstRivalRank);
  const lowestBallot = countsFromZero ? ballots.lowestRank : ballots.firstRivalRank;
  return ballot >= lowestBallot && ballots.ownerOf(ballot) !== node;
}

/** Makes the ballot's owner send its prepare, and these simulated acceptors promise if they can. */
export function prepareAsRival(
  config: ScenarioConfig,
  update: EnvironmentUpdate,
  ballot: Ballot,
  acceptors: readonly number[],
): EnvironmentUpdate {
  const { environment } = update;
  return acceptors
    .filter((acceptor) => acceptor !== ownAcceptorOf(config))
    .filter((acceptor) => promisedBy(environment, acceptor) < ballot)
    .reduce(
      (updateSoFar, acceptor) => applyAction(updateSoFar, { kind: 'promise', acceptor, ballot }),
      environment.cluster.prepares.includes(ballot)
        ? update
        : applyAction(update, { kind: 'prepare', ballot }),
    );
}

const withRivalProposals = (
  { environment, steps }: EnvironmentUpdate,
  proposals: readonly Vote[],
): EnvironmentUpdate => ({
  environment: { ...environment, rivalProposals: [...environment.rivalProposals, ...proposals] },
  steps,
});

function mayPropose({ protocol, cluster }: SimulatedEnvironment, proposal: Vote): boolean {
  const isOpening = protocol.quorums.fast !== undefined && proposal.value === ANY_VALUE;
  return isEnabled(isOpening ? withFastBallot(protocol, proposal.ballot) : protocol, cluster, {
    kind: 'accept',
    ...proposal,
  });
}

/** Proposes the value, or else the value that the promises force on the rival. */
function propose(
  { values }: ScenarioConfig,
  update: EnvironmentUpdate,
  wanted: Vote,
): EnvironmentUpdate {
  const { environment } = update;
  const { ballot } = wanted;
  if (values.isFast && wanted.value === ANY_VALUE)
    return mayPropose(environment, wanted)
      ? withRivalProposals(
          openFastBallot(update, ballot),
          FAST_CLIENT_VALUES.map((value) => ({ ballot, value })),
        )
      : update;
  const proposal = proposalFor(environment, wanted);
  return proposal === undefined
    ? update
    : withRivalProposals(applyAction(update, { kind: 'accept', ...proposal }), [proposal]);
}

/** Returns the rival's proposal of this value, or else its proposal in the value's slot. */
export function findRivalProposal(
  { values }: ScenarioConfig,
  { rivalProposals }: SimulatedEnvironment,
  { ballot, value }: Vote,
): Vote | undefined {
  const inSlot = rivalProposals.filter(
    (proposal) =>
      proposal.ballot === ballot && values.slotOf(proposal.value) === values.slotOf(value),
  );
  return inSlot.find((proposal) => proposal.value === value) ?? inSlot[0];
}

/**
 * Makes the ballot's owner propose these values, one per slot. It asks a smallest quorum that
 * allows them, preferably one with all `voters`, so that other acceptors can still vote in lower
 * ballots.
 */
export function proposeAsRival(
  config: ScenarioConfig,
  update: EnvironmentUpdate,
  ballot: Ballot,
  values: readonly Value[],
  voters: readonly number[] = [],
): EnvironmentUpdate {
  const { protocol, cluster } = update.environment;
  const proposals = values
    .map((value) => ({ ballot, value }))
    .filter((proposal) => findRivalProposal(config, update.environment, proposal) === undefined);
  if (proposals.length === 0) return update;
  const voterCount = (quorum: readonly number[]): number =>
    quorum.filter((acceptor) => voters.includes(acceptor)).length;
  const quorum = protocol.quorums.phase1
    .map(membersOf)
    .sort((a, b) => voterCount(b) - voterCount(a))
    .find((members) => {
      const { environment } = prepareAsRival(config, update, ballot, members);
      return proposals.every((proposal) => mayPropose(environment, proposal));
    });
  return proposals.reduce(
    (updateSoFar, proposal) => propose(config, updateSoFar, proposal),
    prepareAsRival(config, update, ballot, quorum ?? [...cluster.acceptors.keys()]),
  );
}

/** Search states share their cluster, and the rival's ballot does not depend on the next message. */
const nextBallotCache = new WeakMap<SimulatedEnvironment, Map<string, EnvironmentUpdate | null>>();

/**
 * Makes a rival run its next ballot with this quorum, and `voter` vote in all slots. The two rivals
 * take turns. Returns null if the rival cannot propose or the acceptor cannot vote.
 */
export function runNextRivalBallot(
  config: ScenarioConfig,
  environment: SimulatedEnvironment,
  quorum: readonly number[],
  voter: number | undefined,
): EnvironmentUpdate | null {
  const cache = nextBallotCache.get(environment) ?? new Map<string, EnvironmentUpdate | null>();
  nextBallotCache.set(environment, cache);
  const key = `${quorum.join()} ${voter}`;
  if (!cache.has(key)) cache.set(key, computeNextRivalBallot(config, environment, quorum, voter));
  return cache.get(key)!;
}

function computeNextRivalBallot(
  { ballots, node }: ScenarioConfig,
  environment: SimulatedEnvironment,
  quorum: readonly number[],
  voter: number | undefined,
): EnvironmentUpdate | null {
  const turn = rivalBallots(environment).length % 2;
  const rival = {
    leader: ballots.leaderIds.filter((leader) => leader !== node)[turn]!,
    value: turn === 0 ? Y : Z,
    minBallot: ballots.firstRivalRank,
  };
  const opened = openRivalBallot(emptyUpdate(environment), ballots, rival, quorum);
  if (opened === null || voter === undefined) return opened;
  return opened.environment.rivalProposals
    .slice(environment.rivalProposals.length)
    .reduce<EnvironmentUpdate | null>(
      (update, proposal) => update && voteFor(update, voter, proposal),
      opened,
    );
}
