/**
 * Tests a Multi-Paxos acceptor on longer replicated logs than state-machine learning can handle
 * (two slots and two ballots). The tests add prepares that start at a given slot, out-of-order
 * decisions, log truncation and snapshots. log-schedules.ts generates the schedules and
 * log-schedule-runner.ts runs them. This module minimizes a failing schedule and model-checks
 * whether it can lead to disagreement.
 */

import { distinct, referenceLearner } from '../../../../model/learner.js';
import { namesIn, slotOf } from '../../../../model/slots.js';
import { type Synod, initialCluster } from '../../../../model/synod.js';
import { type Value, PLAIN_NAMES } from '../../../../model/types.js';
import { withoutEachChunk } from '../../../base/minimize.js';
import { randomNumbers } from '../../../base/random.js';
import type { Run } from '../../../engine/paxos/counterexample/run.js';
import { explore } from '../../../engine/paxos/engine.js';
import { describeRun } from '../../../report/text/run.js';
import { traceOfRun } from '../../../trace/from-run.js';
import { type DriverError, isRepeatable } from '../../adapter/error.js';
import { defaultNaming } from '../../adapter/module/tokens.js';
import type { AcceptorSubject } from '../acceptor.js';
import { unequalNaming } from '../alternative-namings.js';
import type { ViolationCase } from '../case.js';
import {
  formatDecisions,
  formatAcceptorInput,
  formatAcceptorReplies,
  formatAcceptorStep,
} from '../format.js';
import { findSafetyViolation } from '../impact.js';
import type { AcceptorReport, Consequence } from '../report/acceptor-report.js';
import type { SuiteOptions } from './findings.js';
import {
  type LogOutcome,
  type LogViolation,
  SINGLE_SLOT_PROTOCOL,
  runLogSchedule,
} from './log-schedule-runner.js';
import {
  type LogMove,
  LOG_TEST_BALLOTS,
  LOG_TEST_SIZES,
  VALUES_PER_SLOT,
  generateSchedule,
  scriptedSchedules,
} from './log-schedules.js';
import { type InputFailure, explainFailure, failsOnFirstVote, findFailure } from './refusals.js';

/**
 * The maximum number of failing schedules that are minimized and model-checked, both in total and
 * per kind of violation.
 */
const MAX_ANALYZED_VIOLATIONS = { total: 40, perKind: 2 };

/**
 * Once a rule violation is found, this many times the usual number of schedules are run, in search
 * of a violation that can lead to disagreement.
 */
const SCHEDULE_FACTOR_AFTER_VIOLATION = 4;

export interface LongLogFailure {
  readonly slots: number;
  readonly symptom: ViolationCase;
  readonly consequence: Consequence | undefined;
}

export interface LongLogResults {
  readonly testedBounds: NonNullable<AcceptorReport['bounds']['logs']>;
  readonly notChecked: readonly string[];
  readonly failure: LongLogFailure | undefined;
  /** The first error that was no refusal. */
  readonly error?: DriverError | undefined;
}

/**
 * Runs scripted and random schedules on increasingly long replicated logs. An error ends the tests
 * of that length.
 */
export async function runLongLogs(
  subject: AcceptorSubject,
  { seed, progress, laterViolations }: SuiteOptions,
): Promise<LongLogResults> {
  const testedBounds = { count: 0, slots: 0, ballots: LOG_TEST_BALLOTS };
  const analyzedKinds: string[] = [];
  let failure: LongLogFailure | undefined;
  let error: DriverError | undefined;
  let highestVotedSlot = -1;
  const notChecked = describeMissingCapabilities(subject);
  for (const { slots, logs, hasUnequalLengths } of subject.maxBallot < LOG_TEST_BALLOTS
    ? []
    : LOG_TEST_SIZES) {
    progress?.(`testing replicated logs of ${slots} slots`);
    subject.setSlotCount(slots);
    const {
      tokens: { kind },
      maxBallot,
      valueKind,
    } = subject;
    const [ballots, values] = [LOG_TEST_BALLOTS, VALUES_PER_SLOT];
    subject.setNaming(
      hasUnequalLengths
        ? unequalNaming({ kind, ballots, values, maxBallot, valueKind })
        : defaultNaming(kind, ballots, values),
    );
    const scripts = scriptedSchedules(slots, subject.caps);
    for (
      let logIndex = 0;
      logIndex < logs * (failure?.slots === slots ? SCHEDULE_FACTOR_AFTER_VIOLATION : 1) &&
      analyzedKinds.length < MAX_ANALYZED_VIOLATIONS.total &&
      failure?.consequence === undefined;
      logIndex++
    ) {
      const moves =
        scripts[logIndex] ??
        generateSchedule(slots, subject.caps, randomNumbers(seed, testedBounds.count));
      let outcome = await runLogSchedule(subject, moves);
      // A busy machine causes timeouts too, so only one that recurs shows a limit on the length.
      if (hasTimedOutInNewSlot(subject, outcome, highestVotedSlot))
        outcome = await runLogSchedule(subject, moves);
      const { violation } = outcome;
      highestVotedSlot = Math.max(highestVotedSlot, outcome.highestVotedSlot);
      if (violation === undefined && outcome.failure !== undefined) {
        if (!(await isRefusal(subject, outcome.failure, highestVotedSlot)))
          error ??= await shrinkFailure(subject, moves, outcome.failure);
        notChecked.push(`replicated logs of ${slots} slots: ${reasonOf(outcome.failure)}`);
        break;
      }
      [testedBounds.count, testedBounds.slots] = [testedBounds.count + 1, slots];
      if (
        violation === undefined ||
        laterViolations?.record(toViolationCase(subject, violation)) === 'known' ||
        analyzedKinds.filter((analyzed) => analyzed === violation.kind).length >=
          MAX_ANALYZED_VIOLATIONS.perKind
      )
        continue;
      analyzedKinds.push(violation.kind);
      const analysis = await analyzeViolation(subject, moves, violation);
      if (failure === undefined || analysis.consequence !== undefined)
        failure = { ...analysis, slots };
    }
  }
  return { testedBounds, failure, error, notChecked };
}

const reasonOf = ({ error }: InputFailure): string => error.message.split('\n')[0]!;

const lastRequestOf = ({ inputs }: InputFailure) =>
  inputs.filter((sent) => sent.kind !== 'persist').at(-1)!;

function failsInNewSlot(
  subject: AcceptorSubject,
  failure: InputFailure,
  highestVotedSlot: number,
): boolean {
  const input = lastRequestOf(failure);
  if (input.kind === 'restart') return false;
  const slot = input.kind === 'prepare' ? (input.from ?? 0) : slotOf(subject.tokens, input.value);
  return slot > highestVotedSlot;
}

const hasTimedOutInNewSlot = (
  subject: AcceptorSubject,
  { violation, failure, highestVotedSlot }: LogOutcome,
  earlierHighestSlot: number,
): boolean =>
  violation === undefined &&
  failure?.error.code === 'ADAPTER_TIMEOUT' &&
  failsInNewSlot(subject, failure, Math.max(highestVotedSlot, earlierHighestSlot));

/** An acceptor may limit the length of its log, and refuse a ballot or value altogether. */
async function isRefusal(
  subject: AcceptorSubject,
  failure: InputFailure,
  highestVotedSlot: number,
): Promise<boolean> {
  if (failsInNewSlot(subject, failure, highestVotedSlot)) return true;
  const input = lastRequestOf(failure);
  if (input.kind === 'restart') return false;
  const ballot = 'ballot' in input ? input.ballot : 1;
  if (input.kind === 'prepare')
    return (await findFailure(subject, [{ kind: 'prepare', ballot }])) !== undefined;
  return !('upto' in input) && failsOnFirstVote(subject, ballot, input.value % VALUES_PER_SLOT);
}

async function shrinkFailure(
  subject: AcceptorSubject,
  moves: readonly LogMove[],
  original: InputFailure,
): Promise<DriverError> {
  const shortest = isRepeatable(original.error)
    ? await minimizeSchedule(subject, moves, original, ({ failure }) =>
        failure && reasonOf(failure) === reasonOf(original) ? failure : undefined,
      )
    : original;
  return explainFailure(
    subject,
    shortest,
    'The acceptor supports these slots, so this error is no limit on the length of its log. Fix ' +
      'it, or answer with "skip" if the implementation does not expect the last input.',
  );
}

const CAPABILITY_DESCRIPTIONS = {
  decided: 'decision notifications',
  gaps: 'out-of-order decisions',
  from: 'prepares that start at a later slot',
  trim: 'trimming',
  install: 'snapshots from other nodes',
} as const;

const describeMissingCapabilities = ({ caps, terms }: AcceptorSubject): string[] =>
  Object.entries(CAPABILITY_DESCRIPTIONS).flatMap(([name, description]) =>
    caps[name as keyof typeof CAPABILITY_DESCRIPTIONS] === true
      ? []
      : [
          `${description} (to test this, ${terms.enable(name as keyof typeof CAPABILITY_DESCRIPTIONS)})`,
        ],
  );

async function analyzeViolation(
  subject: AcceptorSubject,
  moves: readonly LogMove[],
  originalViolation: LogViolation,
): Promise<Omit<LongLogFailure, 'slots'>> {
  const minimizedViolation = await minimizeSchedule(
    subject,
    moves,
    originalViolation,
    ({ violation }) => (violation?.kind === originalViolation.kind ? violation : undefined),
  );
  // Try the minimized schedule first: a shorter history usually leaves more ways to violate
  // agreement.
  for (const violation of [minimizedViolation, originalViolation]) {
    const consequence = findSafetyImpact(subject, violation);
    if (consequence !== undefined)
      return { symptom: toViolationCase(subject, violation), consequence };
  }
  return { symptom: toViolationCase(subject, minimizedViolation), consequence: undefined };
}

/** Minimizes a failing schedule by removing ever smaller chunks, as long as the same fault remains. */
async function minimizeSchedule<Fault>(
  subject: AcceptorSubject,
  originalMoves: readonly LogMove[],
  originalFault: Fault,
  findSameFault: (outcome: LogOutcome) => Fault | undefined,
): Promise<Fault> {
  let [moves, fault] = [originalMoves, originalFault];
  for (let chunkSize = moves.length >> 1; chunkSize > 0; chunkSize >>= 1) {
    for (const reducedMoves of withoutEachChunk(() => moves, chunkSize)) {
      const reducedFault = findSameFault(await runLogSchedule(subject, reducedMoves));
      if (reducedFault !== undefined) [moves, fault] = [reducedMoves, reducedFault];
    }
  }
  return fault;
}

function findSafetyImpact(
  { tokens }: AcceptorSubject,
  { slot, transitions, reportedDecision, ruleViolation: { rule } }: LogViolation,
): Consequence | undefined {
  if (slot === undefined) return undefined;
  const start = initialCluster(SINGLE_SLOT_PROTOCOL);
  const protocol: Synod =
    reportedDecision === undefined
      ? SINGLE_SLOT_PROTOCOL
      : {
          ...SINGLE_SLOT_PROTOCOL,
          learner: (messages) => distinct([...referenceLearner(messages), reportedDecision]),
        };
  const clusterDescription = `in slot ${slot + 1}; a1 repeats the answers above; the other 2 acceptors are correct`;
  const exploration = explore(protocol, {
    start: transitions.at(-1)?.next ?? start,
    properties: [],
    symmetry: 'none',
    sweep: false,
  });
  const safetyViolation = findSafetyViolation({
    protocol,
    clusterDescription,
    clientValueCount: VALUES_PER_SLOT,
    exploration,
  });
  if (safetyViolation === null) return undefined;
  const names = namesIn(tokens, tokens.names, slot);
  const run = { start, transitions: [...transitions, ...safetyViolation.run.transitions] };
  return {
    property: safetyViolation.name,
    because:
      (reportedDecision === undefined
        ? ''
        : `after step ${transitions.length}, a1 reports ` +
          `${names.value(reportedDecision)} as decided, so `) + safetyViolation.because(names),
    cluster: clusterDescription,
    actions: run.transitions.length,
    run: describeRun(SINGLE_SLOT_PROTOCOL, run, names),
    trace: toTrace(run, transitions.length, reportedDecision),
    breaks:
      reportedDecision === undefined ? [{ rule, acceptor: 'a1', action: transitions.length }] : [],
  };
}

/**
 * Converts the run to a trace. If the acceptor reported a wrong decision, a learner's `decided`
 * event is inserted after the first `observedActions` actions.
 */
function toTrace(
  run: Run,
  observedActions: number,
  reportedDecision: Value | undefined,
): Consequence['trace'] {
  const [header, ...events] = traceOfRun(SINGLE_SLOT_PROTOCOL, run, { id: 'Agreement' });
  if (reportedDecision === undefined) return [header, ...events];
  const insertionIndex =
    traceOfRun(SINGLE_SLOT_PROTOCOL, {
      ...run,
      transitions: run.transitions.slice(0, observedActions),
    }).length - 1;
  events.splice(insertionIndex, 0, {
    at: `l${(reportedDecision % VALUES_PER_SLOT) + 1}`,
    kind: 'decided',
    value: PLAIN_NAMES.value(reportedDecision),
  });
  return [{ ...header, events: events.length }, ...events];
}

function toViolationCase(
  { tokens: { names } }: AcceptorSubject,
  { ruleViolation, slot, steps, reportedDecision }: LogViolation,
): ViolationCase {
  const { answer: lastAnswer } = steps.at(-1)!;
  return {
    ...ruleViolation,
    inputs: steps.map(({ input }) => formatAcceptorInput(input, names)),
    steps: steps.map(({ input, answer }) => formatAcceptorStep(input, answer, names)),
    expected:
      slot === undefined
        ? 'only values that were proposed, each in the slot of its proposal'
        : reportedDecision !== undefined
          ? `no decision in slot ${slot + 1} other than the chosen value`
          : ruleViolation.rule === 'promise-reports-highest-vote'
            ? `the highest vote in slot ${slot + 1}, a floor above that slot, or a refusal`
            : 'a refusal',
    got:
      ruleViolation.rule === 'decision-has-quorum'
        ? formatDecisions(lastAnswer, names)
        : formatAcceptorReplies(lastAnswer.reportedDecisions?.replies ?? lastAnswer.replies, names),
  };
}

export const summarizeLongLogFailure = ({ slots, consequence }: LongLogFailure): string =>
  consequence === undefined
    ? `the acceptor violates a rule in a replicated log of ${slots} slots; no ` +
      'tested run is unsafe as a result, but other runs might be'
    : 'a cluster with this acceptor can ' +
      (consequence.property === 'Validity'
        ? 'decide a value that nobody proposed'
        : 'choose or decide two values in a slot');
