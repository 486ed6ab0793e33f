/** How logs go wrong between their slots. M10, M11 and M14 are about what nodes execute (`model/replica`), M12 about members (reconfiguration-mutants.ts). */
import { isFinished } from '../draft.js';
import type { AcceptorMachine } from '../acceptor.js';
import type { Leader, ProposalContext } from '../leader.js';
import { reportedVotes, referenceLeader } from '../leader.js';
import type { Learner } from '../learner.js';
import { distinct } from '../learner.js';
import type { LogParts } from '../log.js';
import { log, logAcceptor, trimmingAcceptor } from '../log.js';
import { includesQuorum, setOf } from '../quorum.js';
import { slotOf, valuesInSlot } from '../slots.js';
import type { Synod } from '../synod.js';
import type { PromiseMessage, Slots, Vote } from '../words.js';
import { NO_BALLOT } from '../words.js';
import type { Mutant } from './mutant.js';

export interface LogMutant extends Mutant {
  /** What takes the place of the reference, in a log with so many slots. */
  readonly parts: (all: Slots, acceptors: number) => Partial<Synod>;
}

const inAll =
  (make: (all: Slots) => AcceptorMachine): LogMutant['parts'] =>
  (all, acceptors) => {
    const machine = make(all);
    return { machines: Array.from({ length: acceptors }, () => machine) };
  };
const inAcceptors = (parts: Partial<LogParts>): LogMutant['parts'] =>
  inAll((all) => logAcceptor(all, parts));

const adoption = referenceLeader.mayAccept['accept-takes-highest-vote']!;

/** A leader with another way to adopt what was reported. */
const adopting = (holds: (context: ProposalContext) => boolean): LogMutant['parts'] => {
  const leader: Leader = {
    ...referenceLeader,
    mayAccept: {
      ...referenceLeader.mayAccept,
      'accept-takes-highest-vote': { ...adoption, holds },
    },
  };
  return () => ({ leader });
};

/** Takes one of the best logs for all that was reported: what others voted for is lost. */
const takesOneLog = (rank: (votes: readonly Vote[], all: Slots) => number): LogMutant['parts'] =>
  adopting((context) => {
    const { heard, slots } = context.log!;
    const rankOf = (promises: readonly PromiseMessage[]): number =>
      promises.length === 0 ? -1 : rank(reportedVotes(promises), slots);
    const best = Math.max(...heard.map(rankOf));
    return heard.some(
      (promises, a) =>
        rankOf(promises) === best &&
        adoption.holds({
          ...context,
          heard: context.heard.map((others) => (others.length === 0 ? [] : context.heard[a]!)),
        }),
    );
  });

const highestBallot = (votes: readonly Vote[]): number =>
  Math.max(NO_BALLOT, ...votes.map(({ ballot }) => ballot));
const length = (votes: readonly Vote[], all: Slots): number =>
  Math.max(0, ...votes.map(({ value }) => slotOf(all, value) + 1));

/** The last value of a slot is the no-op. */
const fillsGaps = (context: ProposalContext): boolean => {
  const { slot, slots, heard } = context.log!;
  const isNoop = context.value === valuesInSlot(slots) - 1;
  return (
    (isNoop && reportedVotes(heard.flat()).some(({ value }) => slotOf(slots, value) > slot)) ||
    adoption.holds(context)
  );
};

/** Counts the votes of a ballot for the slot that it waits for, or the one before it: they do not say which. */
const countsForNext =
  (all: Slots): Learner =>
  ({ accepts, histories, quorums }) => {
    const isCounted = (vote: Vote, proposal: Vote): boolean =>
      vote.ballot === proposal.ballot &&
      (vote.value === proposal.value ||
        slotOf(all, vote.value) === slotOf(all, proposal.value) - 1);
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

const M = (
  id: string,
  role: Mutant['role'],
  title: string,
  rule: string,
  parts: LogMutant['parts'],
): LogMutant => ({ id, role, title, breaks: 'agreement', rule, parts });

const ALL: readonly LogMutant[] = [
  M(
    'M1',
    'acceptor',
    'the promise is kept in the first slot only',
    'promise-kept',
    inAcceptors({
      promisedIn: ({ promised, votes }, slot) =>
        slot === 0 ? promised : (votes[slot]?.ballot ?? NO_BALLOT),
    }),
  ),
  M(
    'M2',
    'acceptor',
    'a promise reports the last slot only',
    'promise-covers-slots',
    inAcceptors({
      report: (votes) =>
        votes.map((vote, slot) =>
          votes.slice(slot + 1).some((later) => later !== null) ? null : vote,
        ),
    }),
  ),
  M(
    'M3',
    'acceptor',
    'a promise reports up to the first gap',
    'promise-covers-slots',
    inAcceptors({
      report: (votes) =>
        votes.map((vote, slot) => (votes.slice(0, slot).includes(null) ? null : vote)),
    }),
  ),
  M(
    'M4',
    'leader',
    'adopts the log with the highest ballot, and no other',
    'accept-takes-highest-vote',
    takesOneLog(highestBallot),
  ),
  M(
    'M5',
    'leader',
    'adopts the longest log, and no other',
    'accept-takes-highest-vote',
    takesOneLog(length),
  ),
  M(
    'M7',
    'leader',
    'fills a gap with a no-op although a vote is reported there',
    'accept-takes-highest-vote',
    adopting(fillsGaps),
  ),
  M(
    'M8',
    'acceptor',
    'a slot that is known to be decided is left out of promises: trimmed, or executed',
    'promise-covers-slots',
    inAcceptors({
      trim: (votes, slot) => votes.map((vote, other) => (other === slot ? null : vote)),
    }),
  ),
  M(
    'M9',
    'leader',
    'takes over what is reported in the first slot only',
    'accept-takes-highest-vote',
    adopting((context) => context.log!.slot > 0 || adoption.holds(context)),
  ),
  M(
    'M13',
    'learner',
    'votes that do not say which slot they are for count for the next one',
    'decision-has-quorum',
    (all) => ({ learner: countsForNext(all) }),
  ),
  {
    id: 'H10',
    role: 'legitimate',
    title: 'acknowledges an accept in a slot that it has trimmed, and stores no vote',
    breaks: 'nothing',
    parts: inAll((all) => trimmingAcceptor(all, true)),
  },
  {
    id: 'H12',
    role: 'legitimate',
    title: 'trims slots that it knows to be decided, and says from which slot on its promise tells',
    breaks: 'nothing',
    parts: inAll(trimmingAcceptor),
  },
];

export const LOG_MUTANTS: readonly LogMutant[] = ALL.filter(isFinished);

/** Enough to see what each does, in two slots. */
export const BALLOTS_OF_LOG_MUTANTS = 2;

/** Drafts included. */
export const logMutantNamed = (id: string): LogMutant | undefined =>
  ALL.find((mutant) => mutant.id === id);

/** The log with the mutant's decision in place of the reference's. */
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
