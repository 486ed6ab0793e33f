/**
 * Reconfiguration: a log decides about its own members ("Paxos Made Simple", section 3; Lamport, Malkhi, Zhou, "Reconfiguring a State
 * Machine", 2010). A value chosen in slot i may be a configuration, and its members decide from slot i + window on. So nobody can
 * propose in a slot before all slots that have a say in it are decided, and then everybody goes by the same quorums there.
 *
 * Acceptors are those of a log (log.ts): they need not know who is a member. Seen from one slot there is one decision, by the quorums
 * of its configuration. Who finds out which these are, and how, is said here, and each mutant replaces one of these decisions.
 */
import type { Configuration } from './configuration.js';
import { configurationOf } from './configuration.js';
import type { Conjunct } from './guard.js';
import type { Leader, ProposalContext } from './leader.js';
import { hearsOwnBallot, referenceLeader } from './leader.js';
import { tally } from './learner.js';
import { log } from './log.js';
import type { AcceptorSet, Known, Quorums } from './quorum.js';
import { includesQuorum, membersOf, setsOfSize, sizeOf } from './quorum.js';
import { promisesIn, slotOf, slotsOf, valuesInSlot } from './slots.js';
import type { Synod } from './synod.js';
import type { PromiseMessage, Slots, Value } from './words.js';
import { NO_BALLOT, PLAIN_NAMES } from './words.js';

/** The members at first, and those that take over once a slot has decided so. */
export interface Members {
  readonly old: AcceptorSet;
  readonly new: AcceptorSet;
}

/** The configurations that the slots with a say in this one have decided on, and the first; null as long as one of these slots is open. */
export type DecidedBy = (slot: number) => readonly Configuration[] | null;

export interface ReconfigurationParts {
  /** Lamport's alpha: how many slots can be open at once. */
  readonly window: number;
  /** The configurations by which nodes go in a slot. More than one: not all go by the same. `all`: those that there can be. */
  readonly inForce: (
    slot: number,
    decidedBy: DecidedBy,
    all: readonly Configuration[],
  ) => readonly Configuration[];
  /** What is taken for the decision of a slot, of what is chosen and what is proposed in it. */
  readonly decision: (chosen: readonly Value[], proposed: readonly Value[]) => readonly Value[];
  /** The smallest sets whose votes choose, among so many acceptors. */
  readonly choosing: (members: AcceptorSet, acceptors: number) => readonly AcceptorSet[];
  readonly leader: Leader;
}

export const majoritiesOf = (members: AcceptorSet, acceptors: number): AcceptorSet[] =>
  setsOfSize(acceptors, Math.floor(sizeOf(members) / 2) + 1).filter(
    (set) => (set & members) === set,
  );

/** The last value of a slot is the new configuration; the others are commands. */
export const isConfiguration = (all: Slots, value: Value): boolean =>
  value % valuesInSlot(all) === valuesInSlot(all) - 1;

/** The quorums of each slot, by what somebody knows of the slots before it. As long as its members are not known, it has none. */
function quorumsBySlot(
  all: Slots,
  acceptors: number,
  members: Members,
  { window, inForce, decision, choosing }: ReconfigurationParts,
): Quorums {
  const everybody = [(1 << acceptors) - 1];
  const name = `majorities of ${showSet(members.old)}; of ${showSet(members.new)} ${window > 1 ? `from ${window} slots ` : ''}after a slot that chooses ${PLAIN_NAMES.value(valuesInSlot(all) - 1)}`;
  const quorums: Quorums = {
    name,
    acceptors,
    phase1: everybody,
    phase2: everybody,
    symmetric: false,
  };
  const quorumsOf = (set: AcceptorSet): Quorums => ({
    ...quorums,
    phase1: majoritiesOf(set, acceptors),
    phase2: choosing(set, acceptors),
  });
  const first: Configuration = {
    epoch: 0,
    from: 0,
    members: members.old,
    quorums: quorumsOf(members.old),
  };
  const later = { members: members.new, quorums: quorumsOf(members.new) };
  /** What each slot can decide on. */
  const next = slotsOf(all).map((slot): Configuration => ({
    ...later,
    epoch: slot + 1,
    from: slot + window,
  }));

  /** Slot after slot, each by the quorums that the slots before it have put in force. */
  const decidedBy = (known: Known, last: number): readonly Configuration[] | null => {
    const decided = [first];
    const votes = last < 0 ? [] : tally(known);
    for (let slot = 0; slot <= last; slot++) {
      const { phase2 } = configurationOf(slot, decided)!.quorums;
      const isHere = (value: Value): boolean => slotOf(all, value) === slot;
      const chosen = votes
        .filter(({ vote, voters }) => isHere(vote.value) && includesQuorum(phase2, voters))
        .map(({ vote }) => vote.value);
      const values = decision(chosen, known.accepts.map(({ value }) => value).filter(isHere));
      if (values.length === 0) return null;
      if (values.some((value) => isConfiguration(all, value))) decided.push(next[slot]!);
    }
    return decided;
  };
  return {
    ...quorums,
    inForce: (known, value) => {
      const found = inForce(slotOf(all, value), (slot) => decidedBy(known, slot - window), [
        first,
        ...next,
      ]);
      return found.length === 1
        ? found[0]!.quorums
        : {
            ...quorums,
            phase1: found.flatMap((one) => one.quorums.phase1),
            phase2: found.flatMap((one) => one.quorums.phase2),
          };
    },
  };
}

const showSet = (set: AcceptorSet): string =>
  `{${membersOf(set).map(PLAIN_NAMES.acceptor).join(', ')}}`;

/** A leader must know what is decided, so it hears votes as well. They promise nothing: they come as reports of no ballot. */
const hears: Leader['hears'] = (said, ballot) => [
  ...hearsOwnBallot(said, ballot),
  ...said.votes.map((vote): PromiseMessage => ({ kind: 'promise', ballot: NO_BALLOT, vote })),
];

/** The quorums of a slot, as far as the leader knows them. */
export function quorumsKnown(
  { ballot, quorums, log: all }: ProposalContext,
  slot: number,
): Quorums {
  const { slots, proposed, heard } = all!;
  const histories = heard.map((messages) => ({
    votes: messages.flatMap((message) =>
      message.ballot === NO_BALLOT && message.vote !== null ? [message.vote] : [],
    ),
  }));
  return quorums.inForce!(
    { accepts: proposed.map((value) => ({ ballot, value })), histories },
    slot * valuesInSlot(slots),
  );
}

/** What it would know if there was this slot only, with its quorums. */
function inItsSlot(context: ProposalContext): ProposalContext {
  const { slot, slots, heard } = context.log!;
  const { ballot, value, opened, proposed } = context;
  const promises = heard.map((messages) =>
    promisesIn(
      slots,
      messages.filter((message) => message.ballot === ballot),
      slot,
    ),
  );
  return { ballot, value, opened, proposed, heard: promises, quorums: quorumsKnown(context, slot) };
}

const asked = (conjunct: Conjunct<ProposalContext>): Conjunct<ProposalContext> => ({
  ...conjunct,
  holds: (context) => conjunct.holds(inItsSlot(context)),
  numbers: (context, names) => conjunct.numbers(inItsSlot(context), names),
});

/** It proposes as any other, by the quorums of the slot. */
const {
  'accept-has-quorum': hasQuorum,
  'accept-takes-highest-vote': adopts,
  ...others
} = referenceLeader.mayAccept;
export const reconfiguringLeader: Leader = {
  hears,
  mayAccept: {
    ...others,
    'accept-has-quorum': asked(hasQuorum!),
    'accept-takes-highest-vote': asked(adopts!),
  },
};

/** As soon as all slots that have a say in it are decided, everybody goes by the same configuration. */
export function inForceIn(slot: number, decidedBy: DecidedBy): readonly Configuration[] {
  const found = configurationOf(slot, decidedBy(slot) ?? []);
  return found === undefined ? [] : [found];
}

export const referenceReconfiguration: ReconfigurationParts = {
  window: 1,
  inForce: inForceIn,
  decision: (chosen) => chosen,
  choosing: majoritiesOf,
  leader: reconfiguringLeader,
};

/** The first half of the acceptors, and the last: {a1} and {a2}, {a1, a2, a3} and {a3, a4, a5}. */
export function halves(acceptors: number): Members {
  const size = Math.ceil(acceptors / 2);
  const first = 2 ** size - 1;
  return { old: first, new: first << (acceptors - size) };
}

/** A log as in log.ts, in which the last value of a slot is the new configuration. */
export function reconfiguration(
  acceptors: number,
  ballots: number,
  slots: number,
  values: number,
  parts: Partial<ReconfigurationParts> = {},
  members = halves(acceptors),
): Synod {
  const all = { ...referenceReconfiguration, ...parts };
  return log(acceptors, ballots, slots, values, {
    leader: all.leader,
    quorums: quorumsBySlot({ slots, values: slots * values }, acceptors, members, all),
  });
}
