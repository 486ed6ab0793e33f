/**
 * Derives the conditions on an acceptor's messages. Each condition is found by evaluating one of the
 * model's guards on a history that holds a single earlier message.
 */

import { allows } from '../../../model/guard.js';
import { EMPTY_HISTORY, addReply, type History } from '../../../model/history.js';
import {
  hiddenVoteWasPossible,
  promiseKept,
  promiseReportsHighestVote,
  voteHasProposal,
} from '../../../model/rules/acceptor-rules.js';
import { appliedIsDecided, trimmedIsChosen } from '../../../model/rules/log-rules.js';
import type { PromiseMessage, Vote } from '../../../model/types.js';
import { range } from '../../../model/util/lists.js';
import type { Prohibition, Requirement } from './format.js';
import { LITERAL_BALLOTS as notation, acceptorName } from './notation.js';
import { possiblePromises } from './possible-promises.js';
import { type OutputConditions, type Role, distinctBy, toModelVote, valueIndex } from './role.js';
import {
  type ClusterShape,
  type Input,
  type PromiseOutput,
  type SlotVote,
  type TestCase,
  inputsOf,
} from './steps.js';

type Decision = Extract<Input, { kind: 'decided' }>;

/** The inputs of one case, and the promises that the acceptor may send in it. */
interface CaseEvents {
  readonly proposals: readonly SlotVote[];
  readonly heldProposals: readonly SlotVote[];
  readonly decisions: readonly Decision[];
  readonly promises: readonly PromiseOutput[];
}

const proposalName = (vote: SlotVote): string => notation.inputName({ kind: 'accept', vote });
const voteName = (vote: SlotVote): string => notation.outputName({ kind: 'accepted', vote });
const chosenFact = (slot: number): string => `chosen@${slot}`;

/** A promise does not apply to the trimmed slots below its floor (spec/multi.md). */
const firstSlotOf = ({ from = 1, floor = 1 }: PromiseOutput): number => Math.max(from, floor);

function promisedFact(promise: PromiseOutput): string {
  const firstSlot = firstSlotOf(promise);
  return `promised(${promise.ballot}${firstSlot === 1 ? '' : `,from${firstSlot}`})`;
}

const historyWith = (vote: Vote): History => addReply(EMPTY_HISTORY, { kind: 'accepted', ...vote });

/** Returns true if an acceptor that has cast the vote may not make the promise. */
export const hidesVote = (promise: PromiseMessage, vote: Vote): boolean =>
  !promiseReportsHighestVote['no-higher-vote-was-cast']!.holds({
    history: historyWith(vote),
    promise,
  });

const coversSlot = (promise: PromiseOutput, slot: number | undefined): boolean =>
  slot === undefined || slot >= firstSlotOf(promise);

/** Projects a promise onto one slot. Returns null if the promise makes no report about the slot. */
function reportInSlot(promise: PromiseOutput, slot: number | undefined): PromiseMessage | null {
  const { ballot, votes, decided = [] } = promise;
  if (!coversSlot(promise, slot)) return null;
  if (decided.some((decision) => decision.slot === slot)) return null;
  const vote = votes.find((reportedVote) => reportedVote.slot === slot);
  return { kind: 'promise', ballot, vote: vote === undefined ? null : toModelVote(vote) };
}

function voteConditions(vote: SlotVote, { proposals, promises }: CaseEvents): OutputConditions {
  const modelVote = toModelVote(vote);
  const justifyingProposals = proposals.filter(
    (proposal) =>
      proposal.slot === vote.slot &&
      allows(voteHasProposal, { accepts: [toModelVote(proposal)], vote: modelVote }),
  );
  const violatedPromises = distinctBy(promises, promisedFact).filter((promise) => {
    const history = addReply(EMPTY_HISTORY, { ...promise, vote: null });
    return coversSlot(promise, vote.slot) && !allows(promiseKept, { history, vote: modelVote });
  });
  return {
    output: { kind: 'accepted', vote },
    facts: [],
    needs: [
      {
        rule: 'vote-has-proposal',
        anyOf: justifyingProposals.map((proposal) => [proposalName(proposal)]),
      },
    ],
    notAfter: [{ rule: 'promise-kept', names: violatedPromises.map(promisedFact) }],
  };
}

/** A pending write can delay the announcement of a vote, or a crash can prevent it. */
function reportedVoteRequirement(
  promise: PromiseOutput,
  slot: number | undefined,
  { proposals, heldProposals }: CaseEvents,
): Requirement {
  const justifiesReport = (vote: SlotVote): boolean =>
    vote.slot === slot &&
    promiseReportsHighestVote['reported-vote-was-cast']!.holds({
      history: historyWith(toModelVote(vote)),
      promise: reportInSlot(promise, slot)!,
    });
  return {
    rule: 'promise-reports-highest-vote',
    anyOf: [
      ...proposals.filter(justifiesReport).map((vote) => [voteName(vote)]),
      ...heldProposals
        .filter(justifiesReport)
        .map((vote) => [notation.inputName({ kind: 'accept', vote, hold: true })]),
    ],
  };
}

/** The table cannot express "never voted", so a trimmed slot is treated as one with a vote. */
const trimmedSlotRequirement = (slot: number): Requirement => ({
  rule: 'promise-covers-slots',
  anyOf: [[], [chosenFact(slot)]].filter((facts) =>
    allows(trimmedIsChosen, { hasVoted: true, chosen: facts.map((_, index) => index) }),
  ),
});

const decisionRequirement = (
  { slot, value }: Pick<SlotVote, 'slot' | 'value'>,
  { decisions }: CaseEvents,
): Requirement => ({
  rule: 'decision-has-quorum',
  anyOf: decisions
    .filter(
      (decision) =>
        decision.slot === slot &&
        allows(appliedIsDecided, {
          value: valueIndex(value),
          decided: [valueIndex(decision.value)],
        }),
    )
    .map((decision) => [notation.inputName(decision)]),
});

function hiddenVoteProhibitions(promise: PromiseOutput, { proposals }: CaseEvents): Prohibition[] {
  return proposals.flatMap((vote) => {
    const report = reportInSlot(promise, vote.slot);
    if (report === null || !hidesVote(report, toModelVote(vote))) return [];
    const omitsSlot = vote.slot !== undefined && report.vote === null;
    const rule = omitsSlot ? 'promise-covers-slots' : 'promise-reports-highest-vote';
    return [{ rule, names: [voteName(vote)] }];
  });
}

/** A promise can be the first sign of a held vote, which must then fit the earlier promises. */
function unannouncedVoteProhibitions(
  { votes }: PromiseOutput,
  { heldProposals, promises }: CaseEvents,
): Prohibition[] {
  const heldVotes = votes.filter((vote) => heldProposals.map(voteName).includes(voteName(vote)));
  return heldVotes.flatMap((vote) =>
    promises.flatMap((earlierPromise) => {
      const report = reportInSlot(earlierPromise, vote.slot);
      if (report === null) return [];
      const history = addReply(EMPTY_HISTORY, report);
      const context = { history, vote: toModelVote(vote), cameLate: false };
      if (allows(hiddenVoteWasPossible, context)) return [];
      return [{ rule: 'promise-kept', names: [notation.outputName(earlierPromise)] }];
    }),
  );
}

const promiseConditions = (promise: PromiseOutput, events: CaseEvents): OutputConditions => ({
  output: promise,
  // A reported vote counts as announced, so that the acceptor may still announce it afterwards.
  facts: [promisedFact(promise), ...promise.votes.map(voteName)],
  needs: [
    ...promise.votes.map(({ slot }) => reportedVoteRequirement(promise, slot, events)),
    ...range(1, (promise.floor ?? 1) - 1).map(trimmedSlotRequirement),
    ...(promise.decided ?? []).map((decision) => decisionRequirement(decision, events)),
  ],
  notAfter: [
    ...hiddenVoteProhibitions(promise, events),
    ...unannouncedVoteProhibitions(promise, events),
  ],
});

function eventsOf(testCase: TestCase): CaseEvents {
  const inputs = distinctBy(inputsOf(testCase), (input) => notation.inputName(input));
  const accepts = inputs.filter((input) => input.kind === 'accept');
  return {
    proposals: distinctBy(
      accepts.map(({ vote }) => vote),
      voteName,
    ),
    heldProposals: accepts.filter(({ hold }) => hold).map(({ vote }) => vote),
    decisions: inputs.filter((input) => input.kind === 'decided'),
    promises: possiblePromises(testCase),
  };
}

function conditionsAmong(events: CaseEvents): OutputConditions[] {
  return [
    ...events.proposals.map((vote) => voteConditions(vote, events)),
    ...events.promises.map((promise) => promiseConditions(promise, events)),
    ...events.decisions.map((decision) => ({
      output: decision,
      facts: [],
      needs: [decisionRequirement(decision, events)],
      notAfter: [],
    })),
  ];
}

/** Many cases differ only in the order of their inputs, and can share their conditions. */
function cachedConditions(): Role['conditionsOf'] {
  const conditionsByKey = new Map<string, OutputConditions[]>();
  return (testCase) => {
    const events = eventsOf(testCase);
    const key = [
      ...events.proposals.map(voteName),
      ...events.heldProposals.map(proposalName),
      ...[...events.decisions, ...events.promises].map((output) => notation.outputName(output)),
    ]
      .sort()
      .join(' ');
    if (!conditionsByKey.has(key)) conditionsByKey.set(key, conditionsAmong(events));
    return conditionsByKey.get(key)!;
  };
}

function factsOf(input: Input): string[] {
  if (input.kind === 'accept' && input.hold) return [proposalName(input.vote)];
  if (input.kind === 'decided') return [chosenFact(input.slot)];
  if (input.kind === 'trim' || input.kind === 'install')
    return range(1, input.upto).map(chosenFact);
  return [];
}

export const acceptorRole = ({ acceptors, slots }: ClusterShape): Role => ({
  init: {
    role: 'acceptor',
    profile: slots === undefined ? 'synod' : 'multi',
    node: acceptorName(0),
    nodes: range(0, acceptors - 1).map(acceptorName),
  },
  ignored: ['nack'],
  unlisted: {
    accepted: 'vote-has-proposal',
    promise: slots === undefined ? 'promise-reports-highest-vote' : 'promise-covers-slots',
    decided: 'decision-has-quorum',
  },
  limits: {},
  notation,
  factsOf,
  conditionsOf: cachedConditions(),
});
