/**
 * Checks the values that learners, leaders and clients report as decided against the values that
 * are chosen.
 */

import { distinct } from '../../../model/learner.js';
import {
  type AcceptorSet,
  includesQuorum,
  isFastIn,
  membersOf,
  quorumsIn,
  setOf,
  sizeOf,
} from '../../../model/quorum.js';
import { voteHasProposal } from '../../../model/rules/acceptor-rules.js';
import { repliedSlotIsChosen } from '../../../model/rules/client-rules.js';
import {
  agreement,
  countedIsQuorum,
  decisionHasQuorum,
  decisionStable,
  decisionWasPossible,
  validity,
} from '../../../model/rules/cluster-rules.js';
import { appliedIsDecided } from '../../../model/rules/log-rules.js';
import { reportedValueIsChosen } from '../../../model/rules/report-rules.js';
import type { Ballot, Value } from '../../../model/types.js';
import { isMultiPaxos } from '../../trace/wire/profiles.js';
import type { AppliedEvent, BallotToken, TraceEvent } from '../../trace/wire/wire.js';
import {
  type CheckerContext,
  type EventSite,
  acceptLines,
  markException,
  markExercised,
  isComplete,
  valuesProposedIn,
  checkRule,
} from './context.js';
import { isSafetyFinding } from './finding.js';
import { possibleQuorums } from './hidden-votes.js';
import { checkProposal } from './leader.js';
import {
  anyDecision,
  anyPhase2Event,
  clientRequest,
  largerCluster,
  leaderMessage,
  proposalFor,
  quorumOfVotes,
  unknownFastBallots,
  type Prerequisite,
} from './prerequisites.js';
import { hasFinalValue } from './reports.js';
import type { ShortQuorum } from './short-quorum.js';
import { maySubstituteHide } from './substitute-reports.js';
import type { SymbolTable } from './symbol-table.js';

/**
 * Checks agreement among all chosen and decided values. The rule is evaluated only if there are
 * several values.
 */
export function checkAgreement(checker: CheckerContext, site: EventSite): void {
  const { state } = checker;
  if (state.chosenOrDecided.length === 1) markExercised(checker, 'agreement');
  if (state.chosenOrDecided.length < 2) return;
  checkRule(checker, {
    rule: 'agreement',
    guard: agreement,
    context: { chosen: state.chosen, decided: state.decided },
    line: site.line,
    describeViolation: () => {
      const quorumTallies = state.tallies.filter(({ vote, voters }) =>
        includesQuorum(quorumsIn(state.quorums, vote.ballot).phase2, voters),
      );
      const votes = quorumTallies.flatMap(({ vote, voters }) =>
        membersOf(voters).map((acceptor) => state.lineOf('accepted', acceptor, vote.ballot)),
      );
      return {
        at: site.at,
        got: site.got(),
        expected: 'at most one value chosen or decided',
        because: [
          ...votes,
          ...state.decisionsByNode.map(({ node }) => state.lineOf('decided', node)),
        ],
        needs: () => [
          largerCluster(checker),
          ...(distinct(state.decided).length < 2 ? unknownFastBallots(checker) : []),
        ],
      };
    },
  });
}

/** Checks validity and agreement after a vote, which may have chosen a new value. */
export function checkChosenAfterVote(
  checker: CheckerContext,
  previouslyChosenValues: readonly Value[],
  site: EventSite,
): void {
  const { state, symbols } = checker;
  for (const value of state.chosen.slice(previouslyChosenValues.length)) {
    if (symbols.isProposedLater?.(value) !== true)
      checkValidity(checker, value, {
        ...site,
        got: () => `${site.got()}, which makes ${symbols.names.value(value)} chosen`,
      });
  }
  checkAgreement(checker, site);
}

/**
 * The fields of an event that reports a decision: the value, and optionally the ballot and the
 * voters.
 */
export interface DecisionEvent {
  readonly value?: unknown;
  readonly ballot?: BallotToken;
  readonly quorum?: readonly string[];
}

/** Translates a decision event into the model's value, ballot rank and acceptor set. */
export const translateDecision = (
  { valueOf, rankOf, acceptors }: SymbolTable,
  { value, ballot, quorum }: DecisionEvent,
): {
  readonly value: Value;
  readonly ballot: Ballot | undefined;
  readonly counted: AcceptorSet | undefined;
} => ({
  value: valueOf(value),
  ballot: ballot === undefined ? undefined : rankOf(ballot),
  counted: quorum === undefined ? undefined : setOf(quorum.map((id) => acceptors.indexOf(id))),
});

/**
 * Returns true if a client received no value, as for a read before any decision. A null result is
 * treated as a real value only if an earlier event carried null as its value.
 */
export function isEmptyResult({ state, symbols }: CheckerContext, value: unknown): boolean {
  if (value !== null) return value === undefined;
  const nullValue = symbols.valueOf(null);
  return (
    !state.requestedValues.includes(nullValue) &&
    !state.chosenOrDecided.includes(nullValue) &&
    !state.accepts.some((accept) => accept.value === nullValue) &&
    !(symbols.proposed?.(nullValue) ?? []).includes(nullValue)
  );
}

export const isReplyWithoutValue = (event: TraceEvent | undefined): boolean =>
  event?.kind === 'returned' && event.value === undefined;

/** True for a `returned` event that names a slot but no value. Other replies reach no slot. */
export const isBareReply = ({ symbols }: CheckerContext, event: TraceEvent): boolean =>
  isReplyWithoutValue(event) && isMultiPaxos(symbols.header);

/**
 * Checks that some value is chosen in the slot that a reply without a value names. ../clients
 * checks that this value holds the reply's request.
 */
export function onReplied(checker: CheckerContext, at: string, line: number): void {
  const { state, symbols } = checker;
  const areVotesComplete = isComplete(checker, 'accepted');
  if (!areVotesComplete && !(isComplete(checker, 'accept') && symbols.isInOrder)) return;
  const chosen = areVotesComplete
    ? state.chosen
    : possibleQuorums(checker, state.accepts, undefined).possible.map(({ vote }) => vote.value);
  checkRule(checker, {
    rule: 'decision-has-quorum',
    guard: repliedSlotIsChosen,
    context: { chosen },
    line,
    describeViolation: () => ({
      at,
      got: 'a reply that names the slot',
      expected: 'earlier votes from a quorum in one ballot',
      because: state.tallies.flatMap(({ vote, voters }) =>
        membersOf(voters).map((acceptor) => state.lineOf('accepted', acceptor, vote.ballot)),
      ),
      needs: () =>
        areVotesComplete ? quorumOfVotes(checker, undefined) : [leaderMessage(checker, 'accept')],
    }),
  });
}

/** A decision that names no ballot is taken to rest on the ballot with the most votes. */
function shortDecision(
  checker: CheckerContext,
  value: Value,
  ballot?: Ballot,
  counted?: AcceptorSet,
): ShortQuorum | undefined {
  const { state, symbols } = checker;
  const [tally, rival] = state.tallies
    .filter(({ vote }) => vote.value === value && (ballot ?? vote.ballot) === vote.ballot)
    .filter(({ voters }) => counted === undefined || (voters & counted) === counted)
    .sort((a, b) => sizeOf(b.voters) - sizeOf(a.voters));
  if (tally === undefined || !isComplete(checker, 'accepted')) return undefined;
  const isAmbiguous =
    counted === undefined &&
    rival !== undefined &&
    rival.voters !== tally.voters &&
    sizeOf(rival.voters) === sizeOf(tally.voters);
  return {
    phase: 2,
    acceptors: counted ?? tally.voters,
    declared: state.quorums,
    isFast: isFastIn(state.quorums, tally.vote.ballot),
    leader: counted === undefined ? state.ownerOf(tally.vote.ballot)?.at : undefined,
    isNeedless:
      isAmbiguous || (hasFinalValue(symbols.header) && state.chosenOrDecided.includes(value)),
  };
}

/** Returns true for a decision that its node reached by counting the votes itself. */
export const showsVotesSeen = (event: {
  readonly kind: string;
  readonly quorum?: unknown;
}): boolean => event.kind === 'chosen' || event.quorum !== undefined;

export function onDecided(
  checker: CheckerContext,
  event: DecisionEvent & { readonly at: string; readonly kind: string },
  line: number,
): void {
  const { symbols, state } = checker;
  const { at } = event;
  const { value, ballot, counted } = translateDecision(symbols, event);
  const site: EventSite = {
    line,
    at,
    got: () =>
      `${event.kind}: ${symbols.names.value(value)}` +
      (ballot === undefined || symbols.notation?.omitsDecisionBallots === true
        ? ''
        : ` in ballot ${symbols.names.ballot(ballot)}`),
  };
  const { tallies, quorums } = state;
  if (isComplete(checker, 'accepted')) {
    checkRule(checker, {
      rule: 'decision-has-quorum',
      guard: decisionHasQuorum,
      context: { tallies, quorums, value, ballot, counted },
      line,
      describeViolation: () => {
        const voteLines = tallies
          .filter(({ vote }) => vote.value === value)
          .flatMap((tally) =>
            membersOf(tally.voters).map((acceptor) =>
              state.lineOf('accepted', acceptor, tally.vote.ballot),
            ),
          );
        return {
          at,
          got: site.got(),
          expected: 'earlier votes from a quorum in one ballot',
          because: voteLines,
          needs: () => quorumOfVotes(checker, value, ballot, counted),
          shortQuorum: () => shortDecision(checker, value, ballot, counted),
        };
      },
    });
  } else if (counted !== undefined)
    checkRule(checker, {
      rule: 'decision-has-quorum',
      guard: countedIsQuorum,
      context: { counted, quorums },
      line,
      describeViolation: () => ({
        at,
        got: site.got(),
        expected: 'a phase 2 quorum',
        shortQuorum: () => ({ phase: 2, acceptors: counted, declared: quorums }),
      }),
    });
  checkDecisionWasPossible(checker, { value, ballot, counted }, site);
  if (isComplete(checker, 'accept') && ballot !== undefined) {
    checkRule(checker, {
      rule: 'vote-has-proposal',
      guard: voteHasProposal,
      context: { accepts: state.accepts, vote: { ballot, value }, any: symbols.fast?.anyValue },
      line,
      describeViolation: () => ({
        at,
        got: site.got(),
        expected: 'an earlier accept with this ballot and value',
        because: acceptLines(checker, ballot),
        needs: () => proposalFor(checker, { ballot, value }),
      }),
    });
  } else if (
    ballot !== undefined &&
    symbols.isInOrder &&
    !valuesProposedIn(checker, ballot).includes(value)
  ) {
    // A decision in this ballot implies votes, and the votes imply a proposal.
    checkProposal(
      checker,
      { ballot, value },
      {
        ...site,
        got: () =>
          `${site.got()}, which implies that ` +
          `accept(${symbols.names.ballot(ballot)}, ` +
          `${symbols.names.value(value)}) was sent`,
      },
    );
  }
  recordDecision(checker, value, site, ballot, showsVotesSeen(event));
}

/**
 * Checks that the votes needed for a decision can have been cast. Applies only if the trace logs
 * every proposal but not every vote.
 */
function checkDecisionWasPossible(
  checker: CheckerContext,
  { value, ballot, counted }: ReturnType<typeof translateDecision>,
  { at, line, got }: EventSite,
): void {
  const { state, symbols } = checker;
  if (isComplete(checker, 'accepted') || !isComplete(checker, 'accept') || !symbols.isInOrder)
    return;
  // The value is decided already, and the search for unlogged events checks the ballot.
  if (ballot !== undefined && maySubstituteHide(checker, { ballot, value })) return;
  const proposals = state.accepts.filter(
    (accept) => accept.value === value && (ballot === undefined || accept.ballot === ballot),
  );
  checkRule(checker, {
    rule: 'decision-has-quorum',
    guard: decisionWasPossible,
    context: { value, ...possibleQuorums(checker, proposals, counted) },
    line,
    describeViolation: () => {
      const promises = state.acceptors.flatMap(({ history }, acceptor) =>
        history.promises.map((promise) => state.lineOf('promise', acceptor, promise.ballot)),
      );
      return {
        at,
        got: got(),
        expected: 'a quorum whose promises allowed it to vote for this value',
        because: [
          ...promises,
          ...proposals.map((accept) => state.lineOf('accept', accept.ballot, accept.value)),
        ],
        needs: () =>
          ballot === undefined
            ? [leaderMessage(checker, 'accept')]
            : proposals.length === 0
              ? proposalFor(checker, { ballot, value })
              : anyPhase2Event(checker),
      };
    },
  });
}

/** Checks an event that reports a value as chosen. The report counts as the node's decision. */
export function checkChosenReport(
  checker: CheckerContext,
  rule: 'promise-reports-highest-vote' | 'restart-remembers',
  value: Value,
  site: EventSite,
): void {
  const { state, symbols } = checker;
  markException(checker, 'reported-choice');
  if (isComplete(checker, 'accepted'))
    checkRule(checker, {
      rule,
      guard: reportedValueIsChosen,
      context: { value, chosen: state.chosen },
      line: site.line,
      describeViolation: () => ({
        at: site.at,
        got: site.got(),
        expected: `the acceptor's own vote, or earlier votes for ${symbols.names.value(value)} from a quorum`,
        because: state.tallies.flatMap(({ vote, voters }) =>
          membersOf(voters).map((acceptor) => state.lineOf('accepted', acceptor, vote.ballot)),
        ),
        needs: () => quorumOfVotes(checker, value),
        shortQuorum: () => shortDecision(checker, value),
      }),
    });
  checkDecisionWasPossible(checker, { value, ballot: undefined, counted: undefined }, site);
  recordDecision(checker, value, site);
}

/** Checks that a node's state machine applies only a chosen value. */
export function onApplied(checker: CheckerContext, event: AppliedEvent, line: number): void {
  const { symbols, state } = checker;
  const value = symbols.valueOf(event.value);
  const site: EventSite = {
    line,
    at: event.at,
    got: () => `applied: ${symbols.names.value(value)}`,
  };
  const [areVotesComplete, areDecisionsComplete] = [
    isComplete(checker, 'accepted'),
    isComplete(checker, 'decided'),
  ];
  if (areVotesComplete || areDecisionsComplete) {
    const applicableValues = areVotesComplete ? state.chosen : state.chosenOrDecided;
    checkRule(checker, {
      rule: 'applied-is-decided',
      guard: appliedIsDecided,
      context: { value, decided: applicableValues },
      line,
      describeViolation: () => ({
        at: event.at,
        got: site.got(),
        expected: 'the value chosen in this slot',
        needs: () => (areVotesComplete ? quorumOfVotes(checker, value) : [anyDecision(checker)]),
        shortQuorum: () => shortDecision(checker, value),
        because: state.decisionsByNode.map(({ node }) => state.lineOf('decided', node)),
      }),
    });
  }
  recordDecision(checker, value, site);
}

/** Records that a node treats the value as chosen, and checks validity, stability and agreement. */
function recordDecision(
  checker: CheckerContext,
  value: number,
  site: EventSite,
  ballot?: Ballot,
  hasSeenVotes = false,
): void {
  const { state } = checker;
  const { at, line } = site;
  checkValidity(checker, value, site, ballot);
  const previousDecision = state.decisionOf(at);
  checkRule(checker, {
    rule: 'decision-stable',
    guard: decisionStable,
    context: { value, before: previousDecision },
    isExercised: previousDecision !== undefined,
    line,
    describeViolation: () => ({
      at,
      got: site.got(),
      expected: 'the value that this learner decided earlier',
      because: [state.lineOf('decided', at)],
    }),
  });
  state.decide(at, value, line, hasSeenVotes);
  checkAgreement(checker, site);
}

/** Returns true if every value that acceptors can receive appears in a logged proposal. */
const areAllValuesLogged = (checker: CheckerContext): boolean =>
  isComplete(checker, 'accept') && checker.symbols.fast === undefined;

function checkValidity(
  checker: CheckerContext,
  value: number,
  { at, line, got }: EventSite,
  ballot?: Ballot,
): void {
  if (!isComplete(checker, 'propose') && !areAllValuesLogged(checker)) return;
  const validValues = isComplete(checker, 'propose')
    ? requestedValues(checker, value)
    : checker.state.accepts.map((accept) => accept.value);
  // A no-op needs no request. If no leader proposed it, the fault is that it has no quorum.
  const isNoop = !validValues.includes(value) && checker.symbols.isNoop?.(value) === true;
  if (
    isNoop &&
    checker.findings.some((finding) => finding.line === line && isSafetyFinding(finding))
  )
    return;
  checkRule(checker, {
    rule: isNoop ? 'decision-has-quorum' : 'validity',
    guard: validity,
    context: { value, proposed: validValues },
    line,
    describeViolation: () => ({
      at,
      got: got(),
      expected:
        isMultiPaxos(checker.symbols.header) && isComplete(checker, 'propose')
          ? 'a proposed value, or a batch that lists its requests in "ops"'
          : 'a proposed value',
      needs: () => [
        isComplete(checker, 'propose')
          ? clientRequest(checker)
          : proposalOfValue(checker, value, ballot),
      ],
    }),
  });
}

/**
 * Describes the missing proposal of a decided value. Its ballot is the one that the decision names,
 * or else the ballot of a vote for that value.
 */
const proposalOfValue = (
  checker: CheckerContext,
  value: Value,
  ballot: Ballot | undefined,
): Prerequisite =>
  leaderMessage(
    checker,
    'accept',
    ballot ?? checker.state.tallies.find(({ vote }) => vote.value === value)?.vote.ballot,
  );

/** Returns the values that clients have requested so far, plus `value` if it needs no request. */
export const requestedValues = (
  { state, symbols }: CheckerContext,
  value: number,
): readonly number[] => [...state.requestedValues, ...(symbols.proposed?.(value) ?? [])];

/**
 * Returns the values in proposals, votes and reports that no client requested. A correct leader may
 * adopt such a value, so it can become chosen.
 */
export function unrequestedValues(checker: CheckerContext): number[] {
  const [areRequestsComplete, areProposalsComplete] = [
    isComplete(checker, 'propose'),
    areAllValuesLogged(checker),
  ];
  if (!areRequestsComplete && !areProposalsComplete) return [];
  const { state, symbols } = checker;
  const knownVotes = state.acceptors.flatMap(({ history }) => [
    ...history.votes,
    ...history.promises.flatMap(({ vote }) => vote ?? []),
  ]);
  const seenValues = distinct([...state.accepts, ...knownVotes].map(({ value }) => value));
  const validValues = areRequestsComplete
    ? state.requestedValues
    : state.accepts.map(({ value }) => value);
  return seenValues.filter(
    (value) =>
      value !== symbols.fast?.anyValue &&
      !validValues.includes(value) &&
      !(symbols.proposed?.(value) ?? []).includes(value) &&
      symbols.isProposedLater?.(value) !== true,
  );
}
