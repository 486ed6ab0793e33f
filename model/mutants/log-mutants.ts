/**
 * Multi-Paxos mutants, whose bugs span slots. The mutants that execute the log incorrectly (M10,
 * M11 and M14) are in `model/replica`. M12, which exceeds the reconfiguration window, is in
 * reconfiguration-mutants.ts.
 */

import type { AcceptorMachine } from '../acceptor.js';
import { isFinished } from '../draft.js';
import { type Leader, type ProposalContext, reportedVotes, referenceLeader } from '../leader.js';
import { type Learner, distinct } from '../learner.js';
import { type LogParts, log, logAcceptor, trimmingAcceptor } from '../log.js';
import { includesQuorum, setOf } from '../quorum.js';
import { slotOf, valuesInSlot } from '../slots.js';
import type { Synod } from '../synod.js';
import { type PromiseMessage, type Slots, type Vote, NO_BALLOT } from '../types.js';
import { type Mutant, unsafeMutant } from './mutant.js';

export interface LogMutant extends Mutant {
  /**
   * Returns the buggy components (such as the acceptors or leader) that replace the correct ones,
   * given the log's size and the number of acceptors.
   */
  readonly parts: (layout: Slots, acceptors: number) => Partial<Synod>;
}

const replaceAcceptor =
  (createMachine: (layout: Slots) => AcceptorMachine): LogMutant['parts'] =>
  (layout, acceptors) => {
    const machine = createMachine(layout);
    return { machines: Array.from({ length: acceptors }, () => machine) };
  };
const overrideAcceptorParts = (parts: Partial<LogParts>): LogMutant['parts'] =>
  replaceAcceptor((layout) => logAcceptor(layout, parts));

const adoption = referenceLeader.mayAccept['accept-takes-highest-vote']!;

/**
 * Creates a buggy leader that uses `holds` to decide which values its promises allow it to propose.
 */
const withAdoptionRule = (holds: (context: ProposalContext) => boolean): LogMutant['parts'] => {
  const leader: Leader = {
    ...referenceLeader,
    mayAccept: {
      ...referenceLeader.mayAccept,
      'accept-takes-highest-vote': { ...adoption, holds },
    },
  };
  return () => ({ leader });
};

/**
 * Creates a buggy leader that adopts one acceptor's whole log (the highest by `rank`) instead of
 * the highest vote per slot. It loses the votes that the other acceptors reported.
 */
const takesOneLog = (rank: (votes: readonly Vote[], layout: Slots) => number): LogMutant['parts'] =>
  withAdoptionRule((context) => {
    const { heard, slots } = context.log!;
    const rankOf = (promises: readonly PromiseMessage[]): number =>
      promises.length === 0 ? -1 : rank(reportedVotes(promises), slots);
    const bestRank = Math.max(...heard.map(rankOf));
    return heard.some(
      (promises, a) =>
        rankOf(promises) === bestRank &&
        adoption.holds({
          ...context,
          heard: context.heard.map((ownPromises) =>
            ownPromises.length === 0 ? [] : context.heard[a]!,
          ),
        }),
    );
  });

const highestBallot = (votes: readonly Vote[]): number =>
  Math.max(NO_BALLOT, ...votes.map(({ ballot }) => ballot));
const logLength = (votes: readonly Vote[], layout: Slots): number =>
  Math.max(0, ...votes.map(({ value }) => slotOf(layout, value) + 1));

/**
 * Mutant M7: the leader may propose a no-op (encoded as the slot's last value) in any slot below a
 * slot with a reported vote.
 */
const fillsGaps = (context: ProposalContext): boolean => {
  const { slot, slots, heard } = context.log!;
  const isNoop = context.value === valuesInSlot(slots) - 1;
  return (
    (isNoop && reportedVotes(heard.flat()).some(({ value }) => slotOf(slots, value) > slot)) ||
    adoption.holds(context)
  );
};

/**
 * Mutant M13: votes do not name their slot, so the learner also counts a vote from the previous
 * slot in the same ballot.
 */
const countsPreviousSlot =
  (layout: Slots): Learner =>
  ({ accepts, histories, quorums }) => {
    const isCounted = (vote: Vote, proposal: Vote): boolean =>
      vote.ballot === proposal.ballot &&
      (vote.value === proposal.value ||
        slotOf(layout, vote.value) === slotOf(layout, proposal.value) - 1);
    const votersFor = (proposal: Vote): number =>
      setOf(
        histories.flatMap(({ votes }, a) =>
          votes.some((vote) => isCounted(vote, proposal)) ? [a] : [],
        ),
      );
    return distinct(
      accepts
        .filter((proposal) => includesQuorum(quorums.phase2, votersFor(proposal)))
        .map(({ value }) => value),
    );
  };

const ALL_WITH_DRAFTS: readonly LogMutant[] = [
  unsafeMutant(
    'M1',
    'acceptor',
    'the acceptor enforces its promise only in the first slot',
    'promise-kept',
    overrideAcceptorParts({
      promisedIn: ({ promised, votes }, slot) =>
        slot === 0 ? promised : (votes[slot]?.ballot ?? NO_BALLOT),
    }),
  ),
  unsafeMutant(
    'M2',
    'acceptor',
    'the acceptor reports only the last slot in its promise',
    'promise-covers-slots',
    overrideAcceptorParts({
      report: (votes) =>
        votes.map((vote, slot) =>
          votes.slice(slot + 1).some((laterVote) => laterVote !== null) ? null : vote,
        ),
    }),
  ),
  unsafeMutant(
    'M3',
    'acceptor',
    'the acceptor reports only the slots before its first gap',
    'promise-covers-slots',
    overrideAcceptorParts({
      report: (votes) =>
        votes.map((vote, slot) => (votes.slice(0, slot).includes(null) ? null : vote)),
    }),
  ),
  unsafeMutant(
    'M4',
    'leader',
    'the leader adopts only the replicated log with the highest ballot',
    'accept-takes-highest-vote',
    takesOneLog(highestBallot),
  ),
  unsafeMutant(
    'M5',
    'leader',
    'the leader adopts only the longest replicated log',
    'accept-takes-highest-vote',
    takesOneLog(logLength),
  ),
  unsafeMutant(
    'M7',
    'leader',
    'the leader proposes a no-op in a slot that has a reported vote',
    'accept-takes-highest-vote',
    withAdoptionRule(fillsGaps),
  ),
  unsafeMutant(
    'M8',
    'acceptor',
    'the acceptor omits decided slots from its promise after trimming or executing them',
    'promise-covers-slots',
    overrideAcceptorParts({
      trim: (votes, slot) => votes.map((vote, index) => (index === slot ? null : vote)),
    }),
  ),
  unsafeMutant(
    'M9',
    'leader',
    'the leader adopts reported votes only in the first slot',
    'accept-takes-highest-vote',
    withAdoptionRule((context) => context.log!.slot > 0 || adoption.holds(context)),
  ),
  unsafeMutant(
    'M13',
    'learner',
    'votes carry no slot number and are counted for the next slot',
    'decision-has-quorum',
    (layout) => ({ learner: countsPreviousSlot(layout) }),
  ),
  {
    id: 'H10',
    role: 'legitimate',
    title: 'the acceptor acknowledges an accept in a trimmed slot without storing the vote',
    breaks: 'nothing',
    parts: replaceAcceptor((layout) => trimmingAcceptor(layout, true)),
  },
  {
    id: 'H12',
    role: 'legitimate',
    title: 'the acceptor trims decided slots, and its promise names the first slot it covers',
    breaks: 'nothing',
    parts: replaceAcceptor(trimmingAcceptor),
  },
];

export const LOG_MUTANTS: readonly LogMutant[] = ALL_WITH_DRAFTS.filter(isFinished);

/** The number of ballots needed to trigger every Multi-Paxos mutant's bug in a log of two slots. */
export const BALLOTS_OF_LOG_MUTANTS = 2;

/** Finds a Multi-Paxos mutant by id, including drafts. */
export const logMutantNamed = (id: string): LogMutant | undefined =>
  ALL_WITH_DRAFTS.find((mutant) => mutant.id === id);

/** Creates a Multi-Paxos model that contains the mutant's bug. */
export const logWith = (
  mutant: LogMutant,
  acceptors: number,
  ballots: number,
  slots: number,
  values: number,
  parts: Partial<Synod> = {},
): Synod =>
  log(acceptors, ballots, slots, values, {
    ...parts,
    ...mutant.parts({ slots, values: slots * values }, acceptors),
  });
