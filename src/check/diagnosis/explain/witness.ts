/**
 * Turns a successful search into a witness: a complete trace with the hidden steps filled in, and
 * with numbered ballots and values. Checking the witness with the ordinary rules guards against
 * bugs in the search.
 */

import { isSafetySeverity } from '../../../../model/rules/rules.js';
import type { Ballot, Names } from '../../../../model/types.js';
import type { Trace, TracedEvent } from '../../../trace/trace.js';
import { withCompleteLogging } from '../../../trace/wire/fields.js';
import type {
  PromiseEvent,
  PromiseVote,
  ReportedVote,
  TraceEvent,
  TraceHeader,
} from '../../../trace/wire/wire.js';
import { checkEvent } from '../../rules/check-event.js';
import { type CompiledTrace, compileTrace } from '../../rules/compile.js';
import { type CheckerContext, createCheckerContext } from '../../rules/context.js';
import { isReplyWithoutValue } from '../../rules/learner.js';
import { withOutsideFacts } from '../../rules/outside-facts.js';
import { isNoBallot } from '../../rules/symbol-table.js';
import { findViolations } from '../contradiction.js';
import type { CandidateRun } from './candidate-run.js';
import { isTrimmedPromise } from './facts.js';

/**
 * The rules that are not checked on a trace completed with assumed steps. The assumed steps do not
 * model ballot ownership, client requests or quorum intersection.
 */
const IGNORED_RULES: ReadonlySet<string> = new Set([
  'ballot-owned',
  'validity',
  'quorums-intersect',
]);

/** The fields that hold ballots and values, across all kinds of event. */
interface BallotAndValueFields {
  readonly ballot?: TraceEventBallot;
  readonly promised?: TraceEventBallot | [];
  readonly votes?: readonly PromiseVote[];
  readonly value?: unknown;
  readonly decided?: readonly { readonly value: unknown }[];
}
type TraceEventBallot = ReportedVote['ballot'];

export interface Witness {
  readonly trace: Trace;
  /**
   * Translates an event of the original trace into the ballot and value numbers of the completed
   * trace.
   */
  readonly translateEvent: (event: TraceEvent) => TraceEvent;
  /**
   * Maps the ballot and value numbers of the completed trace back to their names in the original
   * trace.
   */
  readonly names: Names;
  /** False if the original trace may omit proposals. */
  readonly logsProposals: boolean;
}

/**
 * Builds the witness, a complete trace with the unlogged steps filled in, from a successful search.
 */
export function buildWitness(steps: CandidateRun): Witness {
  const { facts } = steps;
  const { compiledTrace } = facts;
  const traceBallots = Array.from({ length: compiledTrace.ballots }, (_, index) => index + 1);
  const ballots = [...new Set([...traceBallots, ...steps.values.keys()])].sort((a, b) => a - b);
  const rankOf = (ballot: Ballot): number => ballots.indexOf(ballot) + 1;
  const translateEvent = (event: TraceEvent): TraceEvent =>
    renumberEvent(compiledTrace, rankOf, event);
  const completeHeader = withCompleteLogging(compiledTrace.header);
  // The search does not say who led an unlogged ballot. That matters for a substitute, and for what
  // a leader that is no acceptor can remember, so prepares then stay incomplete.
  const dependsOnOwners =
    facts.substitutes.size > 0 ||
    completeHeader.nodes.some(
      ({ roles }) => roles.includes('leader') && !roles.includes('acceptor'),
    );
  const header: TraceHeader = {
    // The witness numbers its ballots anew, so the other slots say nothing about them.
    ...withOutsideFacts(completeHeader, { leadersOf: () => [] }),
    complete: completeHeader.complete.filter((kind) => kind !== 'prepare' || !dependsOnOwners),
    ballots: { kind: 'integer' },
    order: 'total',
    linearized: false,
  };
  const events = [...witnessEvents(steps, rankOf, translateEvent)].map(
    (event, index): TracedEvent => ({
      event,
      line: index + 2,
    }),
  );
  const nameOf = (rank: Ballot): string =>
    rank > 0 && ballots[rank - 1] !== undefined && !Number.isInteger(ballots[rank - 1])
      ? '(not logged)'
      : compiledTrace.names.ballot(
          ballots[rank - 1] ?? (rank === 0 ? 0 : compiledTrace.ballots + 1),
        );
  return {
    trace: { file: compiledTrace.trace.file, header, headerLine: 1, events, warnings: [] },
    translateEvent,
    names: { ...compiledTrace.names, ballot: nameOf },
    logsProposals: compiledTrace.isComplete('accept'),
  };
}

/**
 * Compiles `events`, which use the witness's ballot and value numbers, with the names of the original
 * trace. Compiling numbers the ballots and values again, so each name takes two lookups.
 */
function compileWitness({ trace, names }: Witness, events: readonly TracedEvent[]): CompiledTrace {
  const compiledWitness = compileTrace({ ...trace, events });
  return {
    ...compiledWitness,
    names: {
      ...names,
      ballot: (ballot) => names.ballot(Number(compiledWitness.tokenOf(ballot) ?? ballot)),
      value: (value) => names.value(Number(compiledWitness.names.value(value))),
    },
  };
}

/** Returns the checker's state after the witness and further events of the original trace. */
export function continueWitness(
  witness: Witness,
  laterEvents: readonly TracedEvent[],
): CheckerContext<CompiledTrace> {
  const { trace, translateEvent, logsProposals } = witness;
  const translated = laterEvents.map(({ event }) => ({ event: translateEvent(event), line: 0 }));
  const symbols = compileWitness(witness, [...trace.events, ...translated]);
  const checker = createCheckerContext(symbols);
  for (const { event, line } of trace.events) checkEvent(checker, event, line);
  // A later vote still implies its proposal, if proposals are unlogged.
  const isComplete = (kind: TraceEvent['kind']): boolean =>
    kind === 'accept' ? logsProposals : symbols.isComplete(kind);
  const laterChecker = { ...checker, symbols: { ...symbols, isComplete } };
  for (const { event, line } of translated) checkEvent(laterChecker, event, line);
  return checker;
}

/** Yields the logged events and the assumed steps in a topological order. */
function* witnessEvents(
  steps: CandidateRun,
  rankOf: (ballot: Ballot) => number,
  translateEvent: (event: TraceEvent) => TraceEvent,
): Generator<TraceEvent> {
  const { facts } = steps;
  const { acceptors: acceptorIds, header } = facts.compiledTrace;
  const eventsByStep = new Map(
    steps.eventSteps.map((step, index) => [step, facts.lines[index]!.event]),
  );
  const leaders = new Map(
    // A proposal overrides the prepares, which in a shared ballot may be those of rivals.
    (['prepare', 'accept'] as const).flatMap((kind) =>
      facts.lines.flatMap(({ event }) =>
        event.kind === kind ? [[facts.compiledTrace.rankOf(event.ballot), event.at] as const] : [],
      ),
    ),
  );
  const anyLeader =
    header.nodes.find(({ roles }) => roles.includes('leader'))?.id ?? acceptorIds[0]!;
  const castVotes = acceptorIds.map((): ReportedVote[] => []);
  const promises = Map.groupBy(
    steps.promises.flatMap((acceptorSteps, acceptor) =>
      acceptorSteps.map((promise) => ({ ...promise, acceptor })),
    ),
    ({ step }) => step,
  );
  const votes = Map.groupBy(
    steps.votes.flatMap((acceptorSteps, acceptor) =>
      [...acceptorSteps.values()].map((vote) => ({ ...vote, acceptor })),
    ),
    ({ step }) => step,
  );
  const proposals = Map.groupBy(
    [...steps.proposals].map(([ballot, step]) => ({ ballot, step })),
    ({ step }) => step,
  );
  const leaderDecisions = Map.groupBy(steps.leaderDecisions, ({ step }) => step);
  for (const step of steps.order.sortedSteps()) {
    const loggedEvent = eventsByStep.get(step);
    for (const { acceptor, ballot, maxReportedBallot } of promises.get(step) ?? [])
      yield buildHiddenPromise(
        acceptorIds[acceptor]!,
        rankOf(ballot),
        rankOf(maxReportedBallot),
        castVotes[acceptor]!,
      );
    // The search has applied the exception for chosen values, but to events that the witness may lack.
    for (const { ballot, value } of leaderDecisions.get(step) ?? [])
      yield { at: leaders.get(ballot) ?? anyLeader, kind: 'chosen', value };
    for (const { ballot } of loggedEvent === undefined ? (proposals.get(step) ?? []) : [])
      yield {
        at: leaders.get(ballot) ?? anyLeader,
        kind: 'accept',
        ballot: rankOf(ballot),
        value: steps.values.get(ballot)!.value,
      };
    for (const { acceptor, ballot, value } of votes.get(step) ?? []) {
      castVotes[acceptor]!.push({ ballot: rankOf(ballot), value });
      if (loggedEvent === undefined)
        yield { at: acceptorIds[acceptor]!, kind: 'accepted', ballot: rankOf(ballot), value };
    }
    // The completed trace contains the events that were lost, so the `lost` markers are dropped.
    if (loggedEvent === undefined || loggedEvent.kind === 'lost') continue;
    if (!isTrimmedPromise(loggedEvent)) yield translateEvent(loggedEvent);
  }
}

/**
 * Builds an assumed promise that reports the acceptor's highest vote at or below
 * `highestReportedBallot`.
 */
function buildHiddenPromise(
  acceptorId: string,
  ballot: number,
  highestReportedBallot: number,
  castVotes: readonly ReportedVote[],
): PromiseEvent {
  const votes = castVotes
    .filter((vote) => Number(vote.ballot) <= highestReportedBallot)
    .sort((a, b) => Number(b.ballot) - Number(a.ballot));
  return { at: acceptorId, kind: 'promise', ballot, votes: votes.slice(0, 1) };
}

/** Returns the event with numbered ballots and values, and without its `i` and `cause` fields. */
function renumberEvent(
  { rankOf, valueOf }: CompiledTrace,
  newRank: (ballot: Ballot) => number,
  event: TraceEvent,
): TraceEvent {
  const { i: _, cause: __, ...remainingFields } = event;
  const { ballot, promised, votes, decided } = remainingFields as BallotAndValueFields;
  const numberOf = (token: TraceEventBallot): number => newRank(rankOf(token));
  return {
    ...remainingFields,
    ...(ballot !== undefined && { ballot: numberOf(ballot) }),
    ...(promised !== undefined && { promised: isNoBallot(promised) ? [] : numberOf(promised) }),
    ...(votes !== undefined && {
      votes: votes.map((vote) => ({
        ...(vote.chosen ? { chosen: true } : { ballot: numberOf(vote.ballot!) }),
        value: valueOf(vote.value),
      })),
    }),
    ...('value' in remainingFields && { value: valueOf(remainingFields.value) }),
    ...(decided !== undefined && {
      decided: decided.map(({ value }) => ({ value: valueOf(value) })),
    }),
  } as unknown as TraceEvent;
}

/**
 * Returns the safety violations in a witness as "rule line" strings. There are none unless the
 * search has a bug. The search adds no votes for a reply without a value, so such replies are left out.
 */
export const violationsInWitness = ({ trace }: Witness): string[] =>
  findViolations(
    compileTrace(trace),
    trace.events.filter(({ event }) => !isReplyWithoutValue(event)),
  )
    .filter(({ severity, rule }) => isSafetySeverity(severity) && !IGNORED_RULES.has(rule))
    .map(({ rule, line }) => `${rule} ${line}`);
