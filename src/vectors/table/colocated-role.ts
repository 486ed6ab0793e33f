/**
 * Derives the conditions on the messages of a node that is leader and acceptor in one. The node's
 * replies to itself are invisible, so its leader half is judged as if they had arrived and reported
 * nothing. Each visible message that such a reply would contradict then conflicts with the proposal
 * or decision, unless the node did not need that reply.
 */

import { majorities } from '../../../model/quorum.js';
import type { Ballot } from '../../../model/types.js';
import { range } from '../../../model/util/lists.js';
import {
  type AnyOf,
  type Choice,
  type Proposal,
  ADOPTION_RULE,
  ownBallotsBelow,
  ownVote,
  promisesFor,
  slotConditions,
  voteNameOf,
} from './colocated-slot.js';
import { knownVotesOf, proofsOfChoice } from './decisions.js';
import { leaderRole } from './leader-role.js';
import { COLOCATED_BALLOTS as notation, acceptorName } from './notation.js';
import { type OutputConditions, type Role, distinctBy } from './role.js';
import {
  type ClusterShape,
  type Input,
  type Slot,
  type SlotVote,
  type TestCase,
  LEADER_COUNT,
  OWN_ACCEPTOR,
  PROMISE_SLOTS,
  inputsOf,
  isOwnBallot,
} from './steps.js';

const isOwnFact = (name: string): boolean => name.startsWith(acceptorName(OWN_ACCEPTOR));

const ownPromise = (ballot: Ballot, ...votes: SlotVote[]): Input => ({
  kind: 'promise',
  acceptor: OWN_ACCEPTOR,
  ballot,
  votes,
});

/** Returns the replies that the node may give to itself without any trace. */
function implicitReplies(inputs: readonly Input[]): Input[] {
  const lastBallot = Math.max(
    0,
    ...inputs.map((input) => (input.kind === 'promise' ? input.ballot : 0)),
    ...conclusivePromises(inputs).map(({ ballot }) => ballot),
  );
  const ownProposals = inputs.flatMap(knownVotesOf).filter(({ vote }) => isOwnBallot(vote.ballot));
  return [
    ...ownBallotsBelow(lastBallot + 1).map((ballot) => ownPromise(ballot)),
    ...ownProposals.map(({ vote }) => ownVote(vote)),
  ];
}

const offersOf = (inputs: readonly Input[]): SlotVote[] =>
  inputs.flatMap((input) => (input.kind === 'accept' ? input.vote : []));

/** The node's own promise ends phase 1 if it reports a vote from the ballot just below. */
const conclusivePromises = (inputs: readonly Input[]): { ballot: Ballot; vote: SlotVote }[] =>
  offersOf(inputs)
    .map((vote) => ({ ballot: vote.ballot + 1, vote }))
    .filter(({ ballot }) => isOwnBallot(ballot));

/** Returns the distinct votes or proposals of the slot. */
const inSlot = (slot: Slot, votes: readonly SlotVote[]): SlotVote[] =>
  distinctBy(
    votes.filter((vote) => vote.slot === slot),
    (vote) => notation.voteName(vote),
  );

export function colocatedRole(shape: ClusterShape): Role {
  const leader = leaderRole(shape);
  const quorums = majorities(shape.acceptors);
  const promiseSlots: Slot[] =
    shape.slots === undefined ? [undefined] : range(1, shape.promiseSlots ?? PROMISE_SLOTS);
  const ownFactsOf = (input: Input): string[] => leader.factsOf(input).filter(isOwnFact);

  /** The facts of the node's replies to itself, and the visible names that they stand for. */
  const namesByOwnFact = new Map<string, readonly string[]>();
  const promiseFacts = new Set<string>();
  // The leader role returns the same object for the same conditions, and the builder relies on it.
  const visibleConditions = new Map<OutputConditions, OutputConditions>();
  const conditionsByEvents = new Map<string, OutputConditions[]>();

  function repliesToItself(inputs: readonly Input[]): Input[] {
    const register = (reply: Input, names: readonly string[]): Input => {
      for (const fact of ownFactsOf(reply)) {
        if (namesByOwnFact.has(fact)) continue;
        namesByOwnFact.set(fact, names);
        if (reply.kind === 'promise') promiseFacts.add(fact);
      }
      return reply;
    };
    return [
      ...implicitReplies(inputs).map((reply) => register(reply, [])),
      ...offersOf(inputs).map((vote) => register(ownVote(vote), [voteNameOf(ownVote(vote))])),
      ...conclusivePromises(inputs).map(({ ballot, vote }) =>
        register(ownPromise(ballot, vote), [voteNameOf(ownVote(vote))]),
      ),
    ];
  }

  const visible = (anyOf: AnyOf): AnyOf =>
    anyOf.map((names) => names.flatMap((name) => namesByOwnFact.get(name) ?? name));

  function withVisibleNames(conditions: OutputConditions): OutputConditions {
    if (!visibleConditions.has(conditions)) {
      const needs = conditions.needs.map(({ rule, anyOf }) => ({ rule, anyOf: visible(anyOf) }));
      visibleConditions.set(conditions, { ...conditions, needs });
    }
    return visibleConditions.get(conditions)!;
  }

  function proposalsIn(slot: Slot, possible: readonly OutputConditions[]): Proposal[] {
    return possible.flatMap(({ output, needs }) => {
      const adoption = needs.find(({ rule }) => rule === ADOPTION_RULE);
      if (output.kind !== 'accept' || output.vote.slot !== slot || !adoption) return [];
      const byOthers = adoption.anyOf.filter((names) => !names.some((n) => promiseFacts.has(n)));
      return { vote: output.vote, byOthers: visible(byOthers) };
    });
  }

  function conditionsOf(testCase: TestCase): OutputConditions[] {
    const inputs = inputsOf(testCase);
    const replies = repliesToItself(inputs);
    const leaderConditions = leader.conditionsOf([...testCase, ...replies]);
    const possible = leaderConditions.filter(({ needs }) =>
      needs.every(({ anyOf }) => anyOf.length > 0),
    );
    const knownVotes = [...inputs, ...replies].flatMap(knownVotesOf);
    const heardOf = knownVotes.map(({ vote }) => vote);
    const prepared = new Set(
      inputs.flatMap((input) => (input.kind === 'prepare' ? input.ballot : [])),
    );
    const slots = new Set([...promiseSlots, ...heardOf.map(({ slot }) => slot)]);
    const ownConditions = [...slots].flatMap((slot) => {
      const proposals = proposalsIn(slot, possible);
      const rivalProposals = inSlot(slot, heardOf).filter(({ ballot }) => !isOwnBallot(ballot));
      const choices = possible.flatMap(({ output }): Choice[] =>
        output.kind === 'chosen' && output.slot === slot
          ? [{ output, proofs: proofsOfChoice(knownVotes, quorums, output) }]
          : [],
      );
      const reports = [...rivalProposals, ...proposals.map(({ vote }) => vote)];
      const promises = [...(promiseSlots.includes(slot) ? prepared : [])].flatMap((ballot) =>
        promisesFor(ballot, slot, reports, choices),
      );
      const offers = inSlot(slot, offersOf(inputs));
      const events = { slot, offers, rivalProposals, proposals, choices, promises };
      const key = JSON.stringify(events);
      if (!conditionsByEvents.has(key)) conditionsByEvents.set(key, slotConditions(events));
      return conditionsByEvents.get(key)!;
    });
    return [...leaderConditions.map(withVisibleNames), ...ownConditions];
  }

  return {
    ...leader,
    init: {
      ...leader.init,
      role: 'colocated',
      node: acceptorName(OWN_ACCEPTOR),
      leaders: range(0, LEADER_COUNT - 1).map(acceptorName),
    },
    ignored: ['nack'],
    unlisted: {
      ...leader.unlisted,
      accepted: 'vote-has-proposal',
      promise: 'promise-reports-highest-vote',
    },
    notation,
    replyKinds: ['promise', 'accepted'],
    ...(shape.slots !== undefined && { promiseSlots: promiseSlots.length }),
    factsOf: (input) =>
      input.kind === 'accept'
        ? leader.factsOf(ownVote(input.vote)).filter((fact) => !isOwnFact(fact))
        : leader.factsOf(input),
    conditionsOf,
  };
}
