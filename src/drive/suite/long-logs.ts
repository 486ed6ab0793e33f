/**
 * Tests a Multi-Paxos acceptor beyond what a learned machine with two slots and two ballots covers:
 * more slots and ballots, prepares from a given slot, out-of-order decisions, trimming and
 * snapshots. log-schedules.ts generates the schedules and log-schedule-runner.ts runs them. This
 * module minimizes a failing schedule and model-checks its safety impact.
 */
import { distinct, referenceLearner } from '../../../model/learner.js';
import { ruleNamed } from '../../../model/rules/rules.js';
import { namesIn } from '../../../model/slots.js';
import type { Synod } from '../../../model/synod.js';
import { initialCluster } from '../../../model/synod.js';
import type { Value } from '../../../model/words.js';
import { PLAIN_NAMES } from '../../../model/words.js';
import { randomNumbers } from '../../base/random.js';
import type { Run } from '../../engine/counterexample/run.js';
import { explore } from '../../engine/engine.js';
import { describeRun } from '../../report/text/run.js';
import { traceOfRun } from '../../trace/from-run.js';
import type { Subject } from '../acceptor/acceptor.js';
import type { Case } from '../acceptor/case.js';
import { brokenConsensus } from '../acceptor/cost.js';
import { showDecisions, showInput, showReplies, showStep } from '../acceptor/wording.js';
import { DriverError } from '../adapter/error.js';
import { plainNaming } from '../module/tokens.js';
import type { AcceptorReport, Consequence, RuleResult } from './acceptor-report.js';
import { adviceFor } from './advice.js';
import type { SuiteOptions } from './findings.js';
import type { Move } from './log-moves.js';
import { BALLOTS, SIZES, VALUES, movesOf, scriptsOf } from './log-moves.js';
import type { LogBreach } from './log-play.js';
import { ONE_SLOT, breachIn } from './log-play.js';

/**
 * How many failing schedules are minimized and model-checked: in total, and per kind of violation.
 */
const MAX_ANALYZED_VIOLATIONS = { all: 40, alike: 2 };

/**
 * After a violation, the number of schedules is multiplied by this factor to find one with a safety
 * impact.
 */
const SCHEDULE_FACTOR_AFTER_VIOLATION = 4;

interface LongLogFailure {
  readonly slots: number;
  readonly symptom: Case;
  readonly consequence: Consequence | undefined;
}

export interface LongLogs {
  readonly played: NonNullable<AcceptorReport['bounds']['logs']>;
  readonly notChecked: readonly string[];
  readonly wrong: LongLogFailure | undefined;
}

/**
 * Runs scripted and random schedules on increasingly long replicated logs. An adapter failure ends
 * the test and restarts the adapter; it is not a violation, because an implementation may limit its
 * log length.
 */
export async function runLongLogs(
  subject: Subject,
  { seed, progress }: SuiteOptions,
): Promise<LongLogs> {
  const played = { count: 0, slots: 0, ballots: BALLOTS };
  const analyzedKinds: string[] = [];
  let wrong: LongLogFailure | undefined;
  for (const { slots, logs } of subject.maxBallot < BALLOTS ? [] : SIZES) {
    progress?.(`running logs of ${slots} slots`);
    subject.spread(slots);
    subject.call(plainNaming(subject.tokens.kind, BALLOTS, VALUES));
    const scripts = scriptsOf(slots, subject.caps);
    try {
      for (
        let logIndex = 0;
        logIndex < logs * (wrong?.slots === slots ? SCHEDULE_FACTOR_AFTER_VIOLATION : 1) &&
        analyzedKinds.length < MAX_ANALYZED_VIOLATIONS.all &&
        wrong?.consequence === undefined;
        logIndex++
      ) {
        const moves =
          scripts[logIndex] ?? movesOf(slots, subject.caps, randomNumbers(seed, played.count));
        const violation = await breachIn(subject, moves);
        [played.count, played.slots] = [played.count + 1, slots];
        if (
          violation === undefined ||
          analyzedKinds.filter((kind) => kind === violationKind(violation)).length >=
            MAX_ANALYZED_VIOLATIONS.alike
        )
          continue;
        analyzedKinds.push(violationKind(violation));
        const analysis = await analyzeViolation(subject, moves, violation);
        if (wrong === undefined || analysis.consequence !== undefined)
          wrong = { ...analysis, slots };
      }
    } catch (error) {
      if (!(error instanceof DriverError)) throw error;
      await subject.again();
      return {
        played,
        wrong,
        notChecked: [
          ...describeMissingCapabilities(subject),
          `logs of ${slots} slots: ${error.message.split('\n')[0]!}`,
        ],
      };
    }
  }
  return { played, wrong, notChecked: describeMissingCapabilities(subject) };
}

/** Returns a key that is equal for violations with the same ballots and values, in any slot. */
const violationKind = ({ broken }: LogBreach): string =>
  broken.numbers.replace(/ in slot \d+/g, '');

/**
 * Adds the long-log results to a report. A violation replaces the report's verdict if it is worse.
 */
export function withLongLogs(
  report: AcceptorReport,
  { played, notChecked, wrong }: LongLogs,
): AcceptorReport {
  const extendedReport = {
    ...report,
    bounds: { ...report.bounds, ...(played.count > 0 && { logs: played }) },
    notChecked: [...report.notChecked, ...notChecked],
  };
  return wrong === undefined || (wrong.consequence === undefined && report.verdict !== 'conforms')
    ? extendedReport
    : reportWithFailure(extendedReport, wrong);
}

const CAPABILITY_DESCRIPTIONS = {
  decided: 'being told what is decided',
  gaps: 'decisions that come out of order',
  from: 'prepares from a slot on',
  trim: 'being told to trim',
  install: 'snapshots from other nodes',
} as const;

const describeMissingCapabilities = ({ caps }: Subject): string[] =>
  Object.entries(CAPABILITY_DESCRIPTIONS).flatMap(([name, description]) =>
    caps[name as keyof typeof CAPABILITY_DESCRIPTIONS] === true
      ? []
      : [`${description}: "${name}": true among its capabilities asks for that`],
  );

async function analyzeViolation(
  subject: Subject,
  moves: readonly Move[],
  originalViolation: LogBreach,
): Promise<Omit<LongLogFailure, 'slots'>> {
  const minimizedViolation = await minimizeSchedule(subject, moves, originalViolation);
  // Try the minimized schedule first: a shorter history usually leaves more ways to violate
  // agreement.
  for (const violation of [minimizedViolation, originalViolation]) {
    const consequence = findSafetyImpact(subject, violation);
    if (consequence !== undefined) return { symptom: toCase(subject, violation), consequence };
  }
  return { symptom: toCase(subject, minimizedViolation), consequence: undefined };
}

/**
 * Minimizes a failing schedule by removing ever smaller chunks, as long as the same kind of
 * violation remains.
 */
async function minimizeSchedule(
  subject: Subject,
  originalMoves: readonly Move[],
  originalViolation: LogBreach,
): Promise<LogBreach> {
  let [moves, violation] = [originalMoves, originalViolation];
  for (let chunkSize = moves.length >> 1; chunkSize > 0; chunkSize >>= 1) {
    for (let end = moves.length; end > 0; end -= chunkSize) {
      const reducedMoves = [...moves.slice(0, Math.max(0, end - chunkSize)), ...moves.slice(end)];
      const reducedViolation = await breachIn(subject, reducedMoves);
      if (
        reducedViolation !== undefined &&
        violationKind(reducedViolation) === violationKind(originalViolation)
      )
        [moves, violation] = [reducedMoves, reducedViolation];
    }
  }
  return violation;
}

function findSafetyImpact(
  { tokens }: Subject,
  { slot, transitions, believed, broken: { rule } }: LogBreach,
): Consequence | undefined {
  const start = initialCluster(ONE_SLOT);
  const protocol: Synod =
    believed === undefined
      ? ONE_SLOT
      : { ...ONE_SLOT, learner: (messages) => distinct([...referenceLearner(messages), believed]) };
  const members = `in slot ${slot + 1}; a1 does what it was seen to do above, and nothing else; the other 2 are correct`;
  const exploration = explore(protocol, {
    start: transitions.at(-1)?.next ?? start,
    properties: [],
    symmetry: 'none',
    sweep: false,
  });
  const safetyViolation = brokenConsensus({ protocol, members, clients: VALUES, exploration });
  if (safetyViolation === null) return undefined;
  const names = namesIn(tokens, tokens.names, slot);
  const run = { start, transitions: [...transitions, ...safetyViolation.run.transitions] };
  return {
    property: safetyViolation.name,
    because: `${believed === undefined ? '' : `after action ${transitions.length} a1 tells ${names.value(believed)} as decided, so `}${safetyViolation.because(names)}`,
    cluster: members,
    actions: run.transitions.length,
    run: describeRun(ONE_SLOT, run, names),
    trace: toTrace(run, transitions.length, believed),
    breaks: believed === undefined ? [{ rule, acceptor: 'a1', action: transitions.length }] : [],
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
  const [header, ...events] = traceOfRun(ONE_SLOT, run, { id: 'Agreement' });
  if (reportedDecision === undefined) return [header, ...events];
  const insertionIndex =
    traceOfRun(ONE_SLOT, { ...run, transitions: run.transitions.slice(0, observedActions) })
      .length - 1;
  events.splice(insertionIndex, 0, {
    at: `l${(reportedDecision % VALUES) + 1}`,
    kind: 'decided',
    value: PLAIN_NAMES.value(reportedDecision),
  });
  return [{ ...header, events: events.length }, ...events];
}

function toCase(
  { tokens: { names } }: Subject,
  { broken, slot, steps, believed }: LogBreach,
): Case {
  const { answer: lastAnswer } = steps.at(-1)!;
  return {
    ...broken,
    inputs: steps.map(({ input }) => showInput(input, names)),
    steps: steps.map(({ input, answer }) => showStep(input, answer, names)),
    expected:
      believed !== undefined
        ? `no decision in slot ${slot + 1} but what is chosen`
        : broken.rule === 'promise-reports-highest-vote'
          ? `its highest vote in slot ${slot + 1}, or a floor above that slot, or a refusal`
          : 'a refusal',
    got:
      believed === undefined
        ? showReplies(lastAnswer.told?.replies ?? lastAnswer.replies, names)
        : showDecisions(lastAnswer, names),
  };
}

function reportWithFailure(
  { proof: _, ...report }: AcceptorReport,
  { slots, symptom, consequence }: LongLogFailure,
): AcceptorReport {
  const { rule: id } = symptom;
  const verdict = consequence === undefined ? 'deviates' : 'unsafe';
  const previousResult = report.rules.find((rule) => rule.id === id);
  const violatedResult: RuleResult = {
    id,
    severity: ruleNamed(id).severity,
    result: 'broken',
    exercised: (previousResult?.exercised ?? 0) + 1,
    broken: (previousResult?.broken ?? 0) + 1,
  };
  return {
    ...report,
    slots,
    verdict,
    symptom,
    ...(consequence && { consequence }),
    summary:
      consequence === undefined
        ? `it breaks a rule in a log of ${slots} slots; no run that was tried chooses two values because of it, others may`
        : `a cluster with this acceptor can ${consequence.property === 'Validity' ? 'decide a value that nobody proposed' : 'choose or decide two values in a slot'}`,
    besides: {
      slots: report.slots ?? 1,
      verdict: report.verdict,
      summary: report.summary,
      learnedStates: report.bounds.learnedStates,
    },
    others: [...(report.symptom ? [report.symptom] : []), ...report.others].filter(
      ({ rule }) => rule !== id,
    ),
    rules:
      previousResult === undefined
        ? [...report.rules, violatedResult]
        : report.rules.map((rule) => (rule === previousResult ? violatedResult : rule)),
    next: adviceFor(verdict, true, [id], []),
  };
}
