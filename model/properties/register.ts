/**
 * The properties of a register, where "no update is lost" replaces Agreement. A chosen value need
 * not derive directly from the previous chosen value: it may derive from an intermediate ballot
 * that was never chosen. As in single-decree Paxos, the weaker properties are lemmas for the main
 * safety property and fail in shorter runs.
 */

import { SET } from '../bit-register.js';
import { cannotVoteAt } from '../history.js';
import { type MessageHistory, chosenVotes, distinct } from '../learner.js';
import { includesQuorum, setOf } from '../quorum.js';
import { lineageOf } from '../register.js';
import { type Cluster, type Synod, messageHistoryOf } from '../synod.js';
import { type Ballot, type Names, type Vote, NO_BALLOT, PLAIN_NAMES } from '../types.js';
import type { StateInvariant } from './properties.js';

const chosenBallots = (messages: MessageHistory): Ballot[] =>
  distinct(chosenVotes(messages).map(({ ballot }) => ballot));

/**
 * Returns true if nothing can be chosen in the ballot, because a phase 1 quorum has moved past it
 * without voting in it.
 */
export const isPassedOver = ({ histories, quorums }: MessageHistory, ballot: Ballot): boolean =>
  includesQuorum(
    quorums.phase1,
    setOf(
      histories.flatMap((history, acceptor) => (cannotVoteAt(history, ballot) ? [acceptor] : [])),
    ),
  );

/**
 * Returns the ballots strictly between the ballot from which a proposal was derived and the
 * proposal's own ballot.
 */
export const ballotsBetween = ({ ballot, value: origin }: Vote): Ballot[] =>
  Array.from({ length: Math.max(0, ballot - origin - 1) }, (_, index) => origin + 1 + index);

/**
 * Finds a lost update: a ballot in `committedBallots` whose update is missing from the value of a
 * higher ballot in `laterBallots`. Returns the first such pair of ballots, or null if no update is
 * lost.
 */
export function lostUpdate(
  accepts: readonly Vote[],
  committedBallots: readonly Ballot[],
  laterBallots: readonly Ballot[],
): readonly [Ballot, Ballot] | null {
  for (const earlierBallot of committedBallots)
    for (const laterBallot of laterBallots)
      if (earlierBallot < laterBallot && !lineageOf(accepts, laterBallot).includes(earlierBallot))
        return [earlierBallot, laterBallot];
  return null;
}

const describeLostUpdate = (
  lostPair: readonly [Ballot, Ballot] | null,
  names: Names = PLAIN_NAMES,
): string =>
  lostPair === null
    ? ''
    : `the update of ballot ${names.ballot(lostPair[0])} is lost: the value of ` +
      `ballot ${names.ballot(lostPair[1])} does not include it`;

const proposedBallots = ({ accepts }: Cluster): Ballot[] =>
  distinct(accepts.map(({ ballot }) => ballot));

/**
 * Returns the ballots whose results clients may have observed: those chosen or returned by the
 * learner.
 */
export const observedBallots = (protocol: Synod, cluster: Cluster): Ballot[] =>
  distinct([
    ...chosenBallots(messageHistoryOf(protocol, cluster)),
    ...protocol.learner(messageHistoryOf(protocol, cluster)),
  ]);

const findOrphanProposal = ({ accepts }: Cluster): Vote | undefined =>
  accepts.find(
    ({ value: origin }) => origin !== NO_BALLOT && accepts.every(({ ballot }) => ballot !== origin),
  );

const MadeFromProposal: StateInvariant = {
  name: 'MadeFromProposal',
  kind: 'state',
  symmetric: 'acceptors',
  formula: '2a(c, p) in msgs => p = 0 or a value was proposed in p',
  sentence: 'Every new value is derived from the initial value or from a proposed value.',
  source: 'CASPaxos.tla, Phase2a',
  holds: (_protocol, cluster) => findOrphanProposal(cluster) === undefined,
  because: (_protocol, cluster, names = PLAIN_NAMES) => {
    const { ballot, value: origin } = findOrphanProposal(cluster)!;
    return (
      `the value of ballot ${names.ballot(ballot)} was derived from ballot ` +
      `${names.ballot(origin)}, which proposed no value`
    );
  },
};

const choosableBetween = (
  protocol: Synod,
  cluster: Cluster,
): readonly [Vote, Ballot] | undefined => {
  const messages = messageHistoryOf(protocol, cluster);
  return cluster.accepts.flatMap((proposal) =>
    ballotsBetween(proposal).flatMap((skippedBallot) =>
      isPassedOver(messages, skippedBallot) ? [] : [[proposal, skippedBallot] as const],
    ),
  )[0];
};

const SafeOrigin: StateInvariant = {
  name: 'SafeOrigin',
  kind: 'state',
  symmetric: 'acceptors',
  formula: '2a(c, p) in msgs and p < b < c => nothing was or can be chosen in b',
  sentence:
    'Every new value is derived from the latest value that was ' +
    'or can be chosen in a lower ballot.',
  source: 'Paxos.tla, MsgInv (2a), adapted to registers',
  holds: (protocol, cluster) => choosableBetween(protocol, cluster) === undefined,
  because: (protocol, cluster, names = PLAIN_NAMES) => {
    const [{ ballot, value: origin }, skippedBallot] = choosableBetween(protocol, cluster)!;
    const originText =
      origin === NO_BALLOT ? 'the initial value' : `the value of ballot ${names.ballot(origin)}`;
    return (
      `the value of ballot ${names.ballot(ballot)} was derived from ` +
      `${originText}, but another value was or can still be chosen in ` +
      `ballot ${names.ballot(skippedBallot)}`
    );
  },
};

const ChosenIsKept: StateInvariant = {
  name: 'ChosenIsKept',
  kind: 'state',
  symmetric: 'acceptors',
  formula: 'ChosenAt(b) and 2a(c, p) in msgs and b < c => c descends from b',
  sentence: "Every proposal above a chosen ballot includes that ballot's update.",
  source: 'PMS 2.2, P2b, adapted to registers',
  holds: (protocol, cluster) =>
    lostUpdate(
      cluster.accepts,
      chosenBallots(messageHistoryOf(protocol, cluster)),
      proposedBallots(cluster),
    ) === null,
  because: (protocol, cluster, names) =>
    describeLostUpdate(
      lostUpdate(
        cluster.accepts,
        chosenBallots(messageHistoryOf(protocol, cluster)),
        proposedBallots(cluster),
      ),
      names,
    ),
};

const findUnchosenRead = (protocol: Synod, cluster: Cluster): Ballot | undefined => {
  const messages = messageHistoryOf(protocol, cluster);
  return protocol.learner(messages).find((ballot) => !chosenBallots(messages).includes(ballot));
};

const ReadIsChosen: StateInvariant = {
  name: 'ReadIsChosen',
  kind: 'state',
  symmetric: 'acceptors',
  formula: 'a client receives the value of b => ChosenAt(b)',
  sentence: 'Clients receive only chosen values.',
  source: 'DecidedIsChosen, adapted to registers',
  holds: (protocol, cluster) => findUnchosenRead(protocol, cluster) === undefined,
  because: (protocol, cluster, names = PLAIN_NAMES) =>
    'a client can be given the value of ballot ' +
    `${names.ballot(findUnchosenRead(protocol, cluster)!)}, which is not ` +
    'chosen',
};

const NoLostUpdate: StateInvariant = {
  name: 'NoLostUpdate',
  kind: 'state',
  symmetric: 'acceptors',
  formula: 'b and c are chosen or returned to clients, and b < c => c descends from b',
  sentence: 'No update is lost: every chosen value includes all updates chosen before it.',
  source: 'PMS 2.2, P2, adapted to registers',
  holds: (protocol, cluster) =>
    lostUpdate(
      cluster.accepts,
      observedBallots(protocol, cluster),
      observedBallots(protocol, cluster),
    ) === null,
  because: (protocol, cluster, names) =>
    describeLostUpdate(
      lostUpdate(
        cluster.accepts,
        observedBallots(protocol, cluster),
        observedBallots(protocol, cluster),
      ),
      names,
    ),
};

/**
 * Returns the ballots that applied a client's change while producing this ballot's register value.
 * All of those ballots are assumed to be retries of the same change, because a client that gets no
 * reply always retries.
 */
export function ballotsApplyingChange(
  { leader }: Pick<Synod, 'leader'>,
  accepts: readonly Vote[],
  ballot: Ballot,
): Ballot[] {
  const lineage = lineageOf(accepts, ballot).reverse();
  return leader.appliesAgain === true ? lineage : lineage.slice(0, 1);
}

const findDoubleApplication = (protocol: Synod, cluster: Cluster): Ballot | undefined =>
  observedBallots(protocol, cluster).find(
    (ballot) => ballotsApplyingChange(protocol, cluster.accepts, ballot).length > 1,
  );

const AppliedOnce: StateInvariant = {
  name: 'AppliedOnce',
  kind: 'state',
  symmetric: 'acceptors',
  formula:
    'c is returned to a client, descends from b and retries the ' +
    'update of b => c does not apply that update again',
  sentence: 'Each client update is applied at most once.',
  source: 'RIFL (2015), exactly-once semantics',
  holds: (protocol, cluster) => findDoubleApplication(protocol, cluster) === undefined,
  because: (protocol, cluster, names = PLAIN_NAMES) => {
    const observedBallot = findDoubleApplication(protocol, cluster)!;
    const [firstApplyingBallot, secondApplyingBallot] = ballotsApplyingChange(
      protocol,
      cluster.accepts,
      observedBallot,
    );
    return (
      `the value of ballot ${names.ballot(observedBallot)} includes an update ` +
      `twice if ballot ${names.ballot(secondApplyingBallot!)} retried the update ` +
      `of ballot ${names.ballot(firstApplyingBallot!)}`
    );
  },
};

/** Returns a chosen vote that sets the bit and a later chosen vote that does not, or null. */
export function findClearedBit(votesChosen: readonly Vote[]): readonly [Vote, Vote] | null {
  for (const setVote of votesChosen)
    for (const laterVote of votesChosen)
      if (setVote.value === SET && setVote.ballot < laterVote.ballot && laterVote.value !== SET)
        return [setVote, laterVote];
  return null;
}

/** NoLostUpdate for the one-bit register: once the bit is set, it stays set. */
export const SetIsKept: StateInvariant = {
  name: 'SetIsKept',
  kind: 'state',
  symmetric: 'acceptors',
  formula: 'ChosenAt(b, set) and ChosenAt(c, v) and b < c => v = set',
  sentence: 'Once a write is chosen, every later chosen value includes it.',
  source: 'NoLostUpdate, for a register of one bit',
  holds: (protocol, cluster) =>
    findClearedBit(chosenVotes(messageHistoryOf(protocol, cluster))) === null,
  because: (protocol, cluster, names = PLAIN_NAMES) => {
    const [setVote, laterVote] = findClearedBit(chosenVotes(messageHistoryOf(protocol, cluster)))!;
    return (
      `the update of ballot ${names.ballot(setVote.ballot)} is lost: it wrote ` +
      `${names.value(setVote.value)}, but ballot ${names.ballot(laterVote.ballot)} has ` +
      `${names.value(laterVote.value)}, which does not include that write`
    );
  },
};

/** The properties specific to registers, weakest first. */
export const REGISTER_INVARIANTS: readonly StateInvariant[] = [
  MadeFromProposal,
  SafeOrigin,
  ChosenIsKept,
  ReadIsChosen,
  AppliedOnce,
  NoLostUpdate,
];
