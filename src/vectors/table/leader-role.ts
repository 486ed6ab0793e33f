/**
 * Derives the conditions on a leader's messages. For each proposal, it evaluates the model's guard on
 * every quorum of promises in the case, and lists the quorums under which the guard holds.
 */

import { allows } from '../../../model/guard.js';
import {
  type LeaderKnowledge,
  type ProposalContext,
  lenientLeader,
} from '../../../model/leader.js';
import { type Quorums, majorities, membersOf } from '../../../model/quorum.js';
import { validity } from '../../../model/rules/cluster-rules.js';
import { NO_KNOWLEDGE, usingKnownValues } from '../../../model/rules/known-values.js';
import { endingPhase1Early, isConclusive } from '../../../model/rules/report-rules.js';
import type { Ballot } from '../../../model/types.js';
import { combinationsOf, range } from '../../../model/util/lists.js';
import {
  type KnownVote,
  decisionConditions,
  knownVoteName,
  knownVotesOf,
  proofsOfChoice,
} from './decisions.js';
import { RELATIVE_BALLOTS as notation, acceptorName, slotSuffix, valueName } from './notation.js';
import { type OutputConditions, type Role, distinctBy, toModelVote, valueIndex } from './role.js';
import {
  type ClusterShape,
  type Input,
  type Slot,
  type SlotVote,
  type TestCase,
  LEADER_COUNT,
  NOOP,
  inputsOf,
} from './steps.js';

/** A case's ballot `b - 1` is the leader's own ballot minus one, so no ballot lies in between. */
const { mayAccept } = usingKnownValues(
  endingPhase1Early(lenientLeader, (promise) =>
    isConclusive(promise, promise.vote?.ballot === promise.ballot - 1),
  ),
);

/** The most own ballots that get promises in one case. */
const MAX_PROMISED_BALLOTS = 4;
/**
 * A leader may open two ballots more than the cases refer to, and each of them enlarges the table.
 * The cases of clusters with more than three acceptors refer to at most three ballots.
 */
const defaultOwnBallots = (acceptors: number): number =>
  (acceptors > 3 ? 3 : MAX_PROMISED_BALLOTS) + 2;

/** Every promise covers the slots from this one on, so they share one fact. */
const HIGHEST_FLOOR = 10;

/** One acceptor's promise, projected onto one slot. */
interface Report {
  readonly acceptor: number;
  readonly ballot: Ballot;
  readonly slot: Slot;
  readonly vote: SlotVote | undefined;
}

/** The events of a case that can justify a proposal in one slot. */
interface SlotEvents {
  readonly slot: Slot;
  readonly reports: readonly Report[];
  readonly knownVotes: readonly KnownVote[];
  readonly values: readonly string[];
  /** The ballots in which the leader receives promises. */
  readonly ballots: readonly Ballot[];
}

// Failures never show these facts, and a file repeats them thousands of times, so they are terse.
const reportName = ({ acceptor, ballot, slot }: Report): string =>
  `${acceptorName(acceptor)}${notation.ballotName(ballot)}${slotSuffix(slot)}`;
const promisedFact = (report: Report): string =>
  reportName({ ...report, slot: report.slot && Math.min(report.slot, HIGHEST_FLOOR) });
const reportFact = (report: Report): string =>
  `${reportName(report)}=${report.vote ? notation.ballotName(report.vote.ballot) + valueName(report.vote.value) : ''}`;
export const voteFact = (vote: SlotVote): string => `vote(${notation.voteName(vote)})`;
const valueFact = (value: string): string => `=${valueName(value)}`;
const acceptName = (vote: SlotVote): string => notation.outputName({ kind: 'accept', vote });

function reportsOf(input: Input, slots: readonly Slot[]): Report[] {
  if (input.kind !== 'promise') return [];
  const { acceptor, ballot, votes, floor = 1 } = input;
  if (floor > HIGHEST_FLOOR) throw new Error('a promise has too high a floor');
  return slots
    .filter((slot) => (slot ?? floor) >= floor)
    .map((slot) => ({ acceptor, ballot, slot, vote: votes.find((vote) => vote.slot === slot) }));
}

const valuesOf = (input: Input): string[] =>
  input.kind === 'propose' ? [input.value] : knownVotesOf(input).map(({ vote }) => vote.value);

function contextOf(
  proposal: SlotVote,
  reports: readonly Report[],
  { acceptors, quorums }: Cluster,
  knowledge: Partial<LeaderKnowledge> = {},
): ProposalContext {
  const heard = range(0, acceptors - 1).map((acceptor) =>
    reports
      .filter((report) => report.acceptor === acceptor)
      .map(({ ballot, vote }) => ({
        kind: 'promise' as const,
        ballot,
        vote: vote === undefined ? null : toModelVote(vote),
      })),
  );
  const known = { ...NO_KNOWLEDGE, ...knowledge };
  const { ballot, value } = toModelVote(proposal);
  return { ballot, value, opened: true, proposed: [], heard, quorums, known };
}

interface Cluster {
  readonly acceptors: number;
  readonly quorums: Quorums;
  readonly ownBallots: number;
}

/** Returns each smallest set of reports for the proposal's ballot that the guard takes for a quorum. */
function quorumsOfReports(proposal: SlotVote, events: SlotEvents, cluster: Cluster): Report[][] {
  const reports = events.reports.filter(({ ballot }) => ballot === proposal.ballot);
  return cluster.quorums.phase1
    .flatMap((quorum) =>
      combinationsOf(
        membersOf(quorum).map((member) => reports.filter(({ acceptor }) => acceptor === member)),
      ),
    )
    .filter((quorum) =>
      mayAccept['accept-has-quorum']!.holds(contextOf(proposal, quorum, cluster)),
    );
}

/**
 * Returns the sets of names under which a quorum's reports allow the proposal: the reports alone, or
 * else together with one vote or own proposal that the leader may remember.
 */
function adoptionsOf(
  proposal: SlotVote,
  quorum: readonly Report[],
  events: SlotEvents,
  cluster: Cluster,
): string[][] {
  const context = contextOf(proposal, quorum, cluster);
  const isAllowedWith = (...proposals: SlotVote[]): boolean =>
    allows(mayAccept, {
      ...context,
      known: { ...NO_KNOWLEDGE, proposals: proposals.map(toModelVote) },
    });
  const reportFacts = quorum.map(reportFact);
  if (isAllowedWith()) return [reportFacts];
  return [
    ...events.knownVotes.map(({ vote }) => ({ vote, name: voteFact(vote) })),
    ...events.ballots
      .map((ballot) => ({ ...proposal, ballot }))
      .map((vote) => ({ vote, name: acceptName(vote) })),
  ]
    .filter(({ vote }) => isAllowedWith(vote))
    .map(({ name }) => [...reportFacts, name]);
}

/** Returns the sets of votes after which the guard allows the proposal without any promise. */
const choicesOf = (proposal: SlotVote, events: SlotEvents, cluster: Cluster): string[][] =>
  proofsOfChoice(events.knownVotes, cluster.quorums, proposal)
    .filter(([firstVote]) => {
      const { ballot, value } = toModelVote(firstVote!.vote);
      // The votes of the proposal's own ballot come after the proposal.
      if (ballot === proposal.ballot) return false;
      const knowledge = { chosen: [value], decision: { value, hasSeenVotes: true } };
      return allows(mayAccept, contextOf(proposal, [], cluster, knowledge));
    })
    .map((votes) => votes.map((vote) => knownVoteName(notation, vote)));

/** Returns the reports that are enough on their own for the proposal. */
const conclusiveReportsOf = (proposal: SlotVote, events: SlotEvents, cluster: Cluster): Report[] =>
  events.reports.filter(
    (report) =>
      report.ballot === proposal.ballot &&
      allows(mayAccept, contextOf(proposal, [report], cluster)),
  );

function proposalConditions(
  proposal: SlotVote,
  events: SlotEvents,
  cluster: Cluster,
): OutputConditions {
  const value = valueIndex(proposal.value);
  const quorums = quorumsOfReports(proposal, events, cluster);
  const shortcuts = [
    ...choicesOf(proposal, events, cluster),
    ...conclusiveReportsOf(proposal, events, cluster).map((report) => [reportFact(report)]),
  ];
  const validValues = events.values.filter((known) =>
    allows(validity, { value, proposed: [valueIndex(known)] }),
  );
  const context = contextOf(proposal, [], cluster);
  const conflictingValues = events.values.filter(
    (earlierValue) =>
      !mayAccept['one-value-per-ballot']!.holds({
        ...context,
        proposed: [valueIndex(earlierValue)],
      }),
  );
  return {
    output: { kind: 'accept', vote: proposal },
    facts: [],
    needs: [
      {
        rule: 'accept-has-quorum',
        anyOf: [...quorums.map((quorum) => quorum.map(promisedFact)), ...shortcuts],
      },
      {
        rule: 'accept-takes-highest-vote',
        anyOf: [
          ...quorums.flatMap((quorum) => adoptionsOf(proposal, quorum, events, cluster)),
          ...shortcuts,
        ],
      },
      {
        rule: 'validity',
        anyOf: validValues.map((known) => (known === NOOP ? [] : [valueFact(known)])),
      },
    ],
    notAfter: [
      {
        rule: 'one-value-per-ballot',
        names: conflictingValues.map((other) => acceptName({ ...proposal, value: other })),
      },
    ],
  };
}

/**
 * Lists the proposals in ballots without promises, where only a chosen value is legal. The others
 * are listed too, so that an unlisted proposal is always one with an unknown value.
 */
function unpromisedConditions(events: SlotEvents, cluster: Cluster): OutputConditions[] {
  const { slot, ballots, values } = events;
  return values.flatMap((value) => {
    const slotValue = { ...(slot !== undefined && { slot }), value };
    const anyOf = choicesOf({ ...slotValue, ballot: Infinity }, events, cluster);
    // The awkward values are long, and their cases use only the first slot.
    if (anyOf.length === 0 && (slot ?? 1) > 1 && valueName(value) !== value) return [];
    return range(ballots.length + 1, cluster.ownBallots).map((own): OutputConditions => {
      const vote = { ...slotValue, ballot: own * LEADER_COUNT };
      if (own <= MAX_PROMISED_BALLOTS) return proposalConditions(vote, events, cluster);
      // The other rules hold for any chosen value, and leaving them out halves these entries.
      const needs = [{ rule: 'accept-has-quorum', anyOf }];
      return { output: { kind: 'accept', vote }, facts: [], needs, notAfter: [] };
    });
  });
}

function slotConditions(events: SlotEvents, cluster: Cluster): OutputConditions[] {
  const { slot, ballots, values } = events;
  if (ballots.length > MAX_PROMISED_BALLOTS) throw new Error('a case has too many own ballots');
  const proposals = ballots.flatMap((ballot) =>
    values.map((value) =>
      proposalConditions({ ...(slot !== undefined && { slot }), ballot, value }, events, cluster),
    ),
  );
  return [...proposals, ...unpromisedConditions(events, cluster)];
}

export function leaderRole(shape: ClusterShape): Role {
  const { acceptors, slots: slotCount, ownBallots = defaultOwnBallots(acceptors) } = shape;
  const cluster = { acceptors, quorums: majorities(acceptors), ownBallots };
  const slots: Slot[] = slotCount === undefined ? [undefined] : range(1, slotCount);
  const fillers = slotCount === undefined ? [] : [NOOP];
  // Many cases differ only in the order of their inputs, or in other slots.
  const conditionsByEvents = new Map<string, OutputConditions[]>();

  function conditionsOf(testCase: TestCase): OutputConditions[] {
    const inputs = inputsOf(testCase);
    const reports = distinctBy(
      inputs.flatMap((input) => reportsOf(input, slots)),
      reportFact,
    );
    const knownVotes = distinctBy(inputs.flatMap(knownVotesOf), (vote) =>
      knownVoteName(notation, vote),
    );
    const values = [...new Set([...inputs.flatMap(valuesOf), ...fillers])].sort();
    const highestBallot = Math.max(0, ...reports.map(({ ballot }) => ballot));
    const ballots = range(1, highestBallot / LEADER_COUNT).map((own) => own * LEADER_COUNT);
    const proposals = slots.flatMap((slot) => {
      const events: SlotEvents = {
        slot,
        reports: reports.filter((report) => report.slot === slot),
        knownVotes: knownVotes.filter(({ vote }) => vote.slot === slot),
        values,
        ballots,
      };
      const key = JSON.stringify([
        slot,
        events.reports.map(reportFact).sort(),
        events.knownVotes.map((vote) => knownVoteName(notation, vote)).sort(),
        values,
        highestBallot,
      ]);
      if (!conditionsByEvents.has(key))
        conditionsByEvents.set(key, slotConditions(events, cluster));
      return conditionsByEvents.get(key)!;
    });
    // A decision without any proof would violate the same rule if it were unlisted.
    const decisions = decisionConditions('chosen', notation, knownVotes, cluster.quorums).filter(
      ({ needs }) => needs.every(({ anyOf }) => anyOf.length > 0),
    );
    return [...proposals, ...decisions];
  }

  return {
    init: {
      role: 'leader',
      profile: slotCount === undefined ? 'synod' : 'multi',
      node: `p${LEADER_COUNT - 1}`,
      nodes: range(0, acceptors - 1).map(acceptorName),
      leaders: range(0, LEADER_COUNT - 1).map((index) => `p${index}`),
      ...(slotCount !== undefined && { noop: NOOP }),
    },
    ignored: [],
    unlisted: { accept: 'validity', chosen: 'decision-has-quorum' },
    limits: slotCount === undefined ? {} : { slot: slotCount },
    notation,
    ownBallotCount: ownBallots,
    factsOf: (input) => [
      ...reportsOf(input, slots).flatMap((report) => [promisedFact(report), reportFact(report)]),
      ...knownVotesOf(input).flatMap((known) => [
        knownVoteName(notation, known),
        voteFact(known.vote),
      ]),
      ...valuesOf(input).map(valueFact),
    ],
    conditionsOf,
  };
}
