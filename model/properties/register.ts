/**
 * What must hold of a register in place of Agreement: no update is lost. It may well change after a decision, and not everything that
 * is chosen is made from what was chosen last: a ballot in between may have been made from it, and never be chosen itself.
 * As for one decision, the properties above the last one say why it holds, and break earlier.
 */
import { cannotVoteAt } from '../history.js';
import { SET } from '../bit.js';
import type { Said } from '../learner.js';
import { chosenVotes, distinct } from '../learner.js';
import { includesQuorum, setOf } from '../quorum.js';
import { lineOf } from '../register.js';
import type { Cluster, Synod } from '../synod.js';
import { saidIn } from '../synod.js';
import type { Ballot, Names, Vote } from '../words.js';
import { NO_BALLOT, PLAIN_NAMES } from '../words.js';
import type { StateInvariant } from './properties.js';

const chosenBallots = (said: Said): Ballot[] =>
  distinct(chosenVotes(said).map(({ ballot }) => ballot));

/** Nothing was or can be chosen in this ballot: a quorum of phase 1 has gone past it without a vote there. */
export const isPassedOver = ({ histories, quorums }: Said, ballot: Ballot): boolean =>
  includesQuorum(
    quorums.phase1,
    setOf(
      histories.flatMap((history, acceptor) => (cannotVoteAt(history, ballot) ? [acceptor] : [])),
    ),
  );

/** The ballots above the one that a value was made from, and below its own. */
export const ballotsBetween = ({ ballot, value: origin }: Vote): Ballot[] =>
  Array.from({ length: Math.max(0, ballot - origin - 1) }, (_, index) => origin + 1 + index);

/** The first of these ballots whose update is not in the value of a later one, with that one; null if there is none. */
export function lostUpdate(
  accepts: readonly Vote[],
  kept: readonly Ballot[],
  later: readonly Ballot[],
): readonly [Ballot, Ballot] | null {
  for (const one of kept)
    for (const other of later)
      if (one < other && !lineOf(accepts, other).includes(one)) return [one, other];
  return null;
}

const lostText = (lost: readonly [Ballot, Ballot] | null, names: Names = PLAIN_NAMES): string =>
  lost === null
    ? ''
    : `the update of ballot ${names.ballot(lost[0])} is lost: the value of ballot ${names.ballot(lost[1])} was made without it`;

const proposedBallots = ({ accepts }: Cluster): Ballot[] =>
  distinct(accepts.map(({ ballot }) => ballot));

/** What clients may have been given, or told that it was done. */
export const toldBallots = (protocol: Synod, cluster: Cluster): Ballot[] =>
  distinct([
    ...chosenBallots(saidIn(protocol, cluster)),
    ...protocol.learner(saidIn(protocol, cluster)),
  ]);

const madeFromNothing = ({ accepts }: Cluster): Vote | undefined =>
  accepts.find(
    ({ value: origin }) => origin !== NO_BALLOT && accepts.every(({ ballot }) => ballot !== origin),
  );

const MadeFromProposal: StateInvariant = {
  name: 'MadeFromProposal',
  kind: 'state',
  symmetric: 'acceptors',
  formula: '2a(c, p) in msgs => p = 0 or something was proposed in p',
  sentence: 'A new value is made from one that there is.',
  source: 'CASPaxos.tla, Phase2a',
  holds: (_protocol, cluster) => madeFromNothing(cluster) === undefined,
  because: (_protocol, cluster, names = PLAIN_NAMES) => {
    const { ballot, value: origin } = madeFromNothing(cluster)!;
    return `the value of ballot ${names.ballot(ballot)} was made from that of ballot ${names.ballot(origin)}, in which nothing was proposed`;
  },
};

const choosableBetween = (
  protocol: Synod,
  cluster: Cluster,
): readonly [Vote, Ballot] | undefined => {
  const said = saidIn(protocol, cluster);
  return cluster.accepts.flatMap((proposal) =>
    ballotsBetween(proposal).flatMap((between) =>
      isPassedOver(said, between) ? [] : [[proposal, between] as const],
    ),
  )[0];
};

const SafeOrigin: StateInvariant = {
  name: 'SafeOrigin',
  kind: 'state',
  symmetric: 'acceptors',
  formula: '2a(c, p) in msgs and p < b < c => nothing was or can be chosen in b',
  sentence: 'A new value is made from the last one that was or can be chosen below it.',
  source: 'Paxos.tla, MsgInv (2a), for one decision',
  holds: (protocol, cluster) => choosableBetween(protocol, cluster) === undefined,
  because: (protocol, cluster, names = PLAIN_NAMES) => {
    const [{ ballot, value: origin }, between] = choosableBetween(protocol, cluster)!;
    const from =
      origin === NO_BALLOT ? 'the initial one' : `that of ballot ${names.ballot(origin)}`;
    return `the value of ballot ${names.ballot(ballot)} was made from ${from}, and another was or can still be chosen in ballot ${names.ballot(between)}`;
  },
};

const ChosenIsKept: StateInvariant = {
  name: 'ChosenIsKept',
  kind: 'state',
  symmetric: 'acceptors',
  formula: 'ChosenAt(b) and 2a(c, p) in msgs and b < c => c descends from b',
  sentence: 'Whatever is proposed above a chosen ballot contains its update.',
  source: 'PMS 2.2, P2b, for one decision',
  holds: (protocol, cluster) =>
    lostUpdate(
      cluster.accepts,
      chosenBallots(saidIn(protocol, cluster)),
      proposedBallots(cluster),
    ) === null,
  because: (protocol, cluster, names) =>
    lostText(
      lostUpdate(
        cluster.accepts,
        chosenBallots(saidIn(protocol, cluster)),
        proposedBallots(cluster),
      ),
      names,
    ),
};

const onlyRead = (protocol: Synod, cluster: Cluster): Ballot | undefined => {
  const said = saidIn(protocol, cluster);
  return protocol.learner(said).find((ballot) => !chosenBallots(said).includes(ballot));
};

const ReadIsChosen: StateInvariant = {
  name: 'ReadIsChosen',
  kind: 'state',
  symmetric: 'acceptors',
  formula: 'a client is given the value of b => ChosenAt(b)',
  sentence: 'Clients are given nothing that is not chosen.',
  source: 'DecidedIsChosen, for one decision',
  holds: (protocol, cluster) => onlyRead(protocol, cluster) === undefined,
  because: (protocol, cluster, names = PLAIN_NAMES) =>
    `a client can be given the value of ballot ${names.ballot(onlyRead(protocol, cluster)!)}, which is not chosen`,
};

const NoLostUpdate: StateInvariant = {
  name: 'NoLostUpdate',
  kind: 'state',
  symmetric: 'acceptors',
  formula: 'b and c are chosen, or clients were given their values, and b < c => c descends from b',
  sentence: 'No update is lost: what is chosen was made from all that was chosen before it.',
  source: 'PMS 2.2, P2, for one decision',
  holds: (protocol, cluster) =>
    lostUpdate(cluster.accepts, toldBallots(protocol, cluster), toldBallots(protocol, cluster)) ===
    null,
  because: (protocol, cluster, names) =>
    lostText(
      lostUpdate(cluster.accepts, toldBallots(protocol, cluster), toldBallots(protocol, cluster)),
      names,
    ),
};

/**
 * The ballots whose changes were applied on the way to this value, if all of them tried the same one: no client need ever hear what became
 * of its change, and whoever does not know tries it again.
 */
export function appliedIn(
  { leader }: Pick<Synod, 'leader'>,
  accepts: readonly Vote[],
  ballot: Ballot,
): Ballot[] {
  const line = lineOf(accepts, ballot).reverse();
  return leader.appliesAgain === true ? line : line.slice(0, 1);
}

const appliedTwice = (protocol: Synod, cluster: Cluster): Ballot | undefined =>
  toldBallots(protocol, cluster).find(
    (ballot) => appliedIn(protocol, cluster.accepts, ballot).length > 1,
  );

const AppliedOnce: StateInvariant = {
  name: 'AppliedOnce',
  kind: 'state',
  symmetric: 'acceptors',
  formula:
    'a client is told of c, and c descends from b and tried the change of b again => c did not apply it',
  sentence: 'Each change of a client is applied at most once.',
  source: 'RIFL (2015), exactly-once semantics',
  holds: (protocol, cluster) => appliedTwice(protocol, cluster) === undefined,
  because: (protocol, cluster, names = PLAIN_NAMES) => {
    const told = appliedTwice(protocol, cluster)!;
    const [first, second] = appliedIn(protocol, cluster.accepts, told);
    return `the value of ballot ${names.ballot(told)} has a change twice, if ballot ${names.ballot(second!)} tried that of ballot ${names.ballot(first!)} again`;
  },
};

/** A vote that sets the bit, and one that was chosen later and does not; null if there is none. */
export function clearedAgain(chosen: readonly Vote[]): readonly [Vote, Vote] | null {
  for (const set of chosen)
    for (const later of chosen)
      if (set.value === SET && set.ballot < later.ballot && later.value !== SET)
        return [set, later];
  return null;
}

/** The last of the above for a register of one bit (bit.ts), whose values say themselves what they were made from. */
export const SetIsKept: StateInvariant = {
  name: 'SetIsKept',
  kind: 'state',
  symmetric: 'acceptors',
  formula: 'ChosenAt(b, set) and ChosenAt(c, v) and b < c => v = set',
  sentence: 'Once a write is chosen, nothing is chosen that was made without it.',
  source: 'NoLostUpdate, for a register of one bit',
  holds: (protocol, cluster) => clearedAgain(chosenVotes(saidIn(protocol, cluster))) === null,
  because: (protocol, cluster, names = PLAIN_NAMES) => {
    const [set, later] = clearedAgain(chosenVotes(saidIn(protocol, cluster)))!;
    return `the update of ballot ${names.ballot(set.ballot)} is lost: it wrote ${names.value(set.value)}, and the value of ballot ${names.ballot(later.ballot)}, ${names.value(later.value)}, was made without it`;
  },
};

/** The weakest first. */
export const OF_REGISTERS: readonly StateInvariant[] = [
  MadeFromProposal,
  SafeOrigin,
  ChosenIsKept,
  ReadIsChosen,
  AppliedOnce,
  NoLostUpdate,
];
