/**
 * A cheap heuristic for whether a rule violation can lead to disagreement. The number of model
 * checker runs is limited, so the most promising violations are checked first.
 */

import type { AcceptorState } from '../../../model/acceptor.js';
import { hasVote } from '../../../model/history.js';
import { chosenVotes } from '../../../model/learner.js';
import { noneOtherChoosableAt } from '../../../model/properties/invariants.js';
import { membersOf } from '../../../model/quorum.js';
import { messageHistoryOf } from '../../../model/synod.js';
import type { Ballot, Value, Vote } from '../../../model/types.js';
import { type SimulatedEnvironment, projectEnvironmentOntoSlot } from './scenario/environment.js';
import type { Scenario } from './scenario/scenario.js';
import type { ScenarioConfig } from './scenario/trace.js';

/**
 * The state just after the implementation sent a violating output. It holds the simulated cluster,
 * including the implementation's proposals, and the values that the implementation has declared
 * chosen or decided.
 */
export interface ViolationSnapshot {
  readonly environment: SimulatedEnvironment;
  readonly decidedValues: readonly Value[];
}

/** Returns the snapshot at the end of the scenario, projected onto `slot` for Multi-Paxos. */
export function takeSnapshot(
  { values }: ScenarioConfig,
  environment: SimulatedEnvironment,
  scenario: Scenario,
  slot?: number,
): ViolationSnapshot {
  const decisions = scenario.flatMap((step) =>
    step.kind === 'input'
      ? step.outcome.out.flatMap((message) =>
          message.kind === 'chosen' || message.kind === 'decided' ? [message] : [],
        )
      : [],
  );
  if (slot === undefined)
    return { environment, decidedValues: decisions.map(({ value }) => values.indexOf(value)) };
  return {
    environment: projectEnvironmentOntoSlot(environment, slot - 1),
    decidedValues: decisions
      .filter((message) => (message.slot ?? 1) === slot)
      .map(({ value }) => values.indexOf(value)),
  };
}

/**
 * How likely a disagreement is. `likely`: a conflicting value can still be chosen. `open`: a
 * proposal is unsafe, but no conflicting value has been proposed yet. `unlikely`: all proposals are
 * safe.
 */
export type ImpactLikelihood = 'likely' | 'open' | 'unlikely';

export function estimateImpact({
  environment: { protocol, cluster },
  decidedValues,
}: ViolationSnapshot): ImpactLikelihood {
  const messageHistory = messageHistoryOf(protocol, cluster);
  const hasChoosableRival = (ballot: Ballot, value: Value): boolean =>
    cluster.accepts.some(
      (otherProposal) =>
        otherProposal.value !== value &&
        otherProposal.ballot <= ballot &&
        (otherProposal.ballot === ballot ||
          !noneOtherChoosableAt(messageHistory, otherProposal.ballot, value)),
    );
  if (cluster.accepts.some(({ ballot, value }) => hasChoosableRival(ballot, value)))
    return 'likely';
  if (chosenVotes(messageHistory).some((vote) => isHiddenByVoter(cluster, vote))) return 'likely';
  if (
    decidedValues.some(
      (value) =>
        hasChoosableRival(Infinity, value) || canBeOverwritten({ protocol, cluster }, value),
    )
  )
    return 'likely';
  return cluster.accepts.every(({ ballot, value }) =>
    relevantBallotsBelow(ballot, cluster).every((lowerBallot) =>
      noneOtherChoosableAt(messageHistory, lowerBallot, value),
    ),
  )
    ? 'unlikely'
    : 'open';
}

/** Returns true if a colocated node cast this vote, and left it out of a higher promise. */
const isHiddenByVoter = ({ acceptors }: SimulatedEnvironment['cluster'], vote: Vote): boolean =>
  acceptors.some(
    ({ history }) =>
      hasVote(history, vote) &&
      history.promises.some(
        (promise) => promise.ballot > vote.ballot && (promise.vote?.ballot ?? 0) < vote.ballot,
      ),
  );

/**
 * Returns the lower ballots to examine when showing that a value is safe at `ballot`, since there
 * may be billions of lower ballots. The result contains every ballot that has a proposal. It also
 * contains the highest ballot without a proposal, because the fewest acceptors have promised to
 * reject that ballot.
 */
function relevantBallotsBelow(
  ballot: Ballot,
  { accepts }: SimulatedEnvironment['cluster'],
): Ballot[] {
  const proposedBallots = accepts.map((proposal) => proposal.ballot);
  let highestUnusedBallot = ballot - 1;
  while (proposedBallots.includes(highestUnusedBallot)) highestUnusedBallot--;
  return [
    ...proposedBallots.filter((proposedBallot) => proposedBallot < ballot),
    ...(highestUnusedBallot > 0 ? [highestUnusedBallot] : []),
  ];
}

/**
 * Returns true if a new leader could propose a value other than `value`. It could if some quorum
 * may report no vote for `value`, or may report a vote for another value in an equal or higher
 * ballot. Votes that acceptors can still cast count too.
 */
const canBeOverwritten = (
  { protocol, cluster }: Pick<SimulatedEnvironment, 'protocol' | 'cluster'>,
  value: Value,
): boolean =>
  protocol.quorums.phase1.some((quorum) => {
    const states = membersOf(quorum).map(
      (acceptor) => cluster.acceptors[acceptor]!.state as AcceptorState,
    );
    const votes = states.flatMap(({ vote }) => vote ?? []);
    const possibleVotes = states.flatMap(({ promised }) =>
      cluster.accepts.filter(({ ballot }) => ballot >= promised),
    );
    const highestBallot = (candidates: readonly Vote[]): Ballot =>
      Math.max(...candidates.map(({ ballot }) => ballot));
    const highestBallotForValue = highestBallot(votes.filter((vote) => vote.value === value));
    return (
      highestBallotForValue === -Infinity ||
      highestBallot([...votes, ...possibleVotes].filter((vote) => vote.value !== value)) >=
        highestBallotForValue
    );
  });

/** Returns a key that is equal for snapshots that differ only in acceptor names. */
export const snapshotKey = ({
  environment: { cluster },
  decidedValues,
}: ViolationSnapshot): string =>
  JSON.stringify([
    cluster.prepares,
    cluster.accepts,
    cluster.acceptors.map((acceptor) => JSON.stringify(acceptor)).sort(),
    decidedValues,
  ]);
