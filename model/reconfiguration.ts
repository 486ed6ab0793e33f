/**
 * Multi-Paxos with reconfiguration ("Paxos Made Simple", section 3; Lamport, Malkhi and Zhou,
 * "Reconfiguring a State Machine", 2010). A configuration chosen in slot i governs the slots from i
 * + window on. A leader cannot propose in a slot until every slot that could change its
 * configuration is decided, so all nodes use the same quorums there.
 *
 * The acceptors are those of log.ts and need not know the membership. This file defines how the
 * quorums of each slot are determined; each mutant replaces one part of that.
 */

import { type Configuration, configurationInForce } from './configuration.js';
import type { Conjunct } from './guard.js';
import { type Leader, type ProposalContext, promisesForBallot, referenceLeader } from './leader.js';
import { distinct, tally } from './learner.js';
import { log } from './log.js';
import {
  type AcceptorSet,
  type ObservedVotes,
  type Quorums,
  formatAcceptors,
  includesQuorum,
  setsOfSize,
  sizeOf,
} from './quorum.js';
import { promisesIn, slotOf, slotsOf, valuesInSlot } from './slots.js';
import type { Synod } from './synod.js';
import { type PromiseMessage, type Slots, type Value, NO_BALLOT, PLAIN_NAMES } from './types.js';

/** The initial members, and the members after a reconfiguration is chosen. */
export interface Members {
  readonly initialMembers: AcceptorSet;
  readonly newMembers: AcceptorSet;
}

/**
 * Returns the initial configuration plus the configurations chosen early enough to govern `slot`.
 * Returns null while an earlier slot that could change the configuration is undecided.
 */
export type DecidedConfigurations = (slot: number) => readonly Configuration[] | null;

export interface ReconfigurationParts {
  /**
   * The reconfiguration window (Lamport's alpha): the number of slots that may be undecided at
   * once.
   */
  readonly windowSlots: number;
  /**
   * Returns the configurations that nodes use in a slot; more than one means that nodes disagree.
   * The `candidates` argument lists every configuration that could exist.
   */
  readonly configurationsForSlot: (
    slot: number,
    decidedConfigurations: DecidedConfigurations,
    candidates: readonly Configuration[],
  ) => readonly Configuration[];
  /**
   * Returns the values treated as decided in a slot, given the values chosen and proposed there.
   */
  readonly decidedValues: (
    chosenValues: readonly Value[],
    proposedValues: readonly Value[],
  ) => readonly Value[];
  /** Returns the minimal phase 2 quorums for `members`, out of `acceptors` acceptors in total. */
  readonly phase2Quorums: (members: AcceptorSet, acceptors: number) => readonly AcceptorSet[];
  readonly leader: Leader;
}

export const majoritiesOf = (members: AcceptorSet, acceptors: number): AcceptorSet[] =>
  setsOfSize(acceptors, Math.floor(sizeOf(members) / 2) + 1).filter(
    (set) => (set & members) === set,
  );

/**
 * Returns true if the value stands for the reconfiguration command, which the model encodes as each
 * slot's highest value index.
 */
export const isConfiguration = (layout: Slots, value: Value): boolean =>
  value % valuesInSlot(layout) === valuesInSlot(layout) - 1;

/** All that the choice of a slot's quorums reads. Both lists are ascending and cover all slots. */
export interface ObservedValues {
  readonly proposed: () => readonly Value[];
  /** Returns the values that one of these quorums voted for in a single ballot. */
  readonly chosenBy: (phase2: readonly AcceptorSet[]) => readonly Value[];
}

const observedValuesIn = (observedVotes: ObservedVotes): ObservedValues => ({
  proposed: () => distinct(observedVotes.accepts.map(({ value }) => value)),
  chosenBy: (phase2) =>
    distinct(
      tally(observedVotes)
        .filter(({ voters }) => includesQuorum(phase2, voters))
        .map(({ vote }) => vote.value),
    ),
});

/** The definition behind a `Quorums.inForce` function of this file. */
export interface QuorumRule {
  readonly layout: Slots;
  readonly quorumsInSlot: (observed: ObservedValues, slot: number) => Quorums;
}

const rulesByFunction = new WeakMap<object, QuorumRule>();

/**
 * Returns the rule behind `inForce`, so that the model checker can memoize it by the values that it
 * reads. Returns undefined for a function that was not built here.
 */
export const quorumRuleOf = ({ inForce }: Quorums): QuorumRule | undefined =>
  inForce && rulesByFunction.get(inForce);

/**
 * Builds quorums that depend on the decisions observed in earlier slots. A slot has no quorums
 * until its configuration is known.
 */
function quorumsBySlot(
  layout: Slots,
  acceptors: number,
  members: Members,
  { windowSlots, configurationsForSlot, decidedValues, phase2Quorums }: ReconfigurationParts,
): Quorums {
  const allAcceptors = [(1 << acceptors) - 1];
  const name =
    `majorities of ${formatAcceptors(members.initialMembers)}, then of ` +
    `${formatAcceptors(members.newMembers)} ` +
    `${windowSlots > 1 ? `from ${windowSlots} slots ` : ''}after a slot that chooses ` +
    PLAIN_NAMES.value(valuesInSlot(layout) - 1);
  const quorums: Quorums = {
    name,
    acceptors,
    phase1: allAcceptors,
    phase2: allAcceptors,
    symmetric: false,
  };
  const quorumsOf = (set: AcceptorSet): Quorums => ({
    ...quorums,
    phase1: majoritiesOf(set, acceptors),
    phase2: phase2Quorums(set, acceptors),
  });
  const initialConfiguration: Configuration = {
    epoch: 0,
    from: 0,
    members: members.initialMembers,
    quorums: quorumsOf(members.initialMembers),
  };
  const newMembership = { members: members.newMembers, quorums: quorumsOf(members.newMembers) };
  /**
   * For each slot, the configuration that takes effect if a reconfiguration command is chosen in
   * that slot.
   */
  const configurationBySlot = slotsOf(layout).map((slot): Configuration => ({
    ...newMembership,
    epoch: slot + 1,
    from: slot + windowSlots,
  }));

  /**
   * Collects the configurations decided in the slots up to `lastSlot`. Each slot's decision is
   * evaluated with the quorums that the earlier slots determine.
   */
  const decidedConfigurations = (
    observed: ObservedValues,
    lastSlot: number,
  ): readonly Configuration[] | null => {
    const decidedConfigurations = [initialConfiguration];
    for (let slot = 0; slot <= lastSlot; slot++) {
      const { phase2 } = configurationInForce(slot, decidedConfigurations)!.quorums;
      const isInSlot = (value: Value): boolean => slotOf(layout, value) === slot;
      const values = decidedValues(
        observed.chosenBy(phase2).filter(isInSlot),
        observed.proposed().filter(isInSlot),
      );
      if (values.length === 0) return null;
      if (values.some((value) => isConfiguration(layout, value)))
        decidedConfigurations.push(configurationBySlot[slot]!);
    }
    return decidedConfigurations;
  };
  const quorumsInSlot: QuorumRule['quorumsInSlot'] = (observed, slot) => {
    const activeConfigurations = configurationsForSlot(
      slot,
      (targetSlot) => decidedConfigurations(observed, targetSlot - windowSlots),
      [initialConfiguration, ...configurationBySlot],
    );
    return activeConfigurations.length === 1
      ? activeConfigurations[0]!.quorums
      : {
          ...quorums,
          phase1: activeConfigurations.flatMap((configuration) => configuration.quorums.phase1),
          phase2: activeConfigurations.flatMap((configuration) => configuration.quorums.phase2),
        };
  };
  const inForce = (observedVotes: ObservedVotes, value: Value): Quorums =>
    quorumsInSlot(observedValuesIn(observedVotes), slotOf(layout, value));
  rulesByFunction.set(inForce, { layout, quorumsInSlot });
  return { ...quorums, inForce };
}

/**
 * Returns the messages that a reconfiguring leader receives from an acceptor. The leader must know
 * which slots are decided, so it receives votes as well as promises. Each vote is encoded as a
 * promise of ballot 0, which counts toward no quorum.
 */
const receivedMessages: Leader['hears'] = (history, ballot) => [
  ...promisesForBallot(history, ballot),
  ...history.votes.map((vote): PromiseMessage => ({ kind: 'promise', ballot: NO_BALLOT, vote })),
];

/** Returns the quorums of a slot according to the votes that the leader has received. */
export function quorumsKnownToLeader(
  { ballot, quorums, log: logContext }: ProposalContext,
  slot: number,
): Quorums {
  const { slots, proposed: proposedValues, heard } = logContext!;
  const histories = heard.map((messages) => ({
    votes: messages.flatMap((message) =>
      message.ballot === NO_BALLOT && message.vote !== null ? [message.vote] : [],
    ),
  }));
  return quorums.inForce!(
    { accepts: proposedValues.map((value) => ({ ballot, value })), histories },
    slot * valuesInSlot(slots),
  );
}

/**
 * Returns the leader's state for the one slot it is proposing in, using that slot's quorums, so
 * that the single-decree rules can be applied.
 */
function slotContext(context: ProposalContext): ProposalContext {
  const { slot, slots, heard } = context.log!;
  const { ballot, value, opened, proposed: proposedValues } = context;
  const promises = heard.map((messages) =>
    promisesIn(
      slots,
      messages.filter((message) => message.ballot === ballot),
      slot,
    ),
  );
  return {
    ballot,
    value,
    opened,
    proposed: proposedValues,
    heard: promises,
    quorums: quorumsKnownToLeader(context, slot),
  };
}

const evaluatedInSlot = (conjunct: Conjunct<ProposalContext>): Conjunct<ProposalContext> => ({
  ...conjunct,
  holds: (context) => conjunct.holds(slotContext(context)),
  numbers: (context, names) => conjunct.numbers(slotContext(context), names),
});

/**
 * The reconfiguring leader has the same preconditions as the single-decree leader, but evaluates
 * them with the quorums of the slot.
 */
const {
  'accept-has-quorum': quorumConjunct,
  'accept-takes-highest-vote': adoptionConjunct,
  ...otherConjuncts
} = referenceLeader.mayAccept;
export const reconfiguringLeader: Leader = {
  hears: receivedMessages,
  mayAccept: {
    ...otherConjuncts,
    'accept-has-quorum': evaluatedInSlot(quorumConjunct!),
    'accept-takes-highest-vote': evaluatedInSlot(adoptionConjunct!),
  },
};

const slotConditions = new Set(
  Object.values(reconfiguringLeader.mayAccept).map(({ holds }) => holds),
);

/**
 * Returns true if the leader is built from the conditions above. They read only the quorums,
 * promises and proposals of the slot that the leader proposes in.
 */
export const readsOnlyItsSlot = ({ hears, mayAccept }: Leader): boolean =>
  hears === receivedMessages &&
  Object.values(mayAccept).every(({ holds }) => slotConditions.has(holds));

/**
 * Returns the one configuration that governs `slot`, or none while an earlier slot that could
 * change it is undecided.
 */
export function configurationsInForce(
  slot: number,
  decidedConfigurations: DecidedConfigurations,
): readonly Configuration[] {
  const activeConfiguration = configurationInForce(slot, decidedConfigurations(slot) ?? []);
  return activeConfiguration === undefined ? [] : [activeConfiguration];
}

export const referenceReconfiguration: ReconfigurationParts = {
  windowSlots: 1,
  configurationsForSlot: configurationsInForce,
  decidedValues: (chosenValues) => chosenValues,
  phase2Quorums: majoritiesOf,
  leader: reconfiguringLeader,
};

/**
 * Splits the acceptors into old members (the first half) and new members (the last half), rounding
 * up. Two acceptors give {a1} and {a2}; five give {a1, a2, a3} and {a3, a4, a5}.
 */
export function splitMembership(acceptors: number): Members {
  const size = Math.ceil(acceptors / 2);
  const oldMembers = 2 ** size - 1;
  return { initialMembers: oldMembers, newMembers: oldMembers << (acceptors - size) };
}

/**
 * Creates a Multi-Paxos model in which the last value of each slot is a reconfiguration command.
 */
export function reconfiguration(
  acceptors: number,
  ballots: number,
  slots: number,
  values: number,
  parts: Partial<ReconfigurationParts> = {},
  members = splitMembership(acceptors),
): Synod {
  const allParts = { ...referenceReconfiguration, ...parts };
  return log(acceptors, ballots, slots, values, {
    leader: allParts.leader,
    quorums: quorumsBySlot({ slots, values: slots * values }, acceptors, members, allParts),
  });
}
