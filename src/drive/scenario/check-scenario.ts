/**
 * Checks the history of a leader or learner test with the trace checker, which also determines
 * whether a rule violation can lead to disagreement.
 */
import type { CheckResult } from '../../check/types/result.js';
import { createImpactBudget } from '../../check/types/result.js';
import type { Finding } from '../../check/rules/finding.js';
import { possiblyChosenValues } from '../../../model/fast.js';
import { majorities } from '../../../model/quorum.js';
import type { Vote } from '../../../model/types.js';
import type { DriveAnnouncement } from '../../trace/wire/wire.js';
import { checkTrace } from '../../check/pipeline.js';
import { projectOntoSlot } from '../../check/profiles/multi/slots/projection.js';
import { compileTrace } from '../../check/rules/compile.js';
import { createCheckerContext } from '../../check/rules/context.js';
import { checkEvent } from '../../check/rules/check-event.js';
import type { Trace } from '../../trace/trace.js';
import { initialFastBallots } from './fast.js';
import { reduceToSingleDecree, votesReportedFor } from './lineages.js';
import type { ScenarioConfig } from './trace.js';
import {
  bestSupportedBallot,
  scenarioToTrace,
  findFastBallots,
  activeNode,
  votesInReplies,
} from './trace.js';
import type { Scenario } from './scenario.js';

/**
 * The result of checking the implementation's latest outputs: the rules that they violate and the
 * rules that they could have violated.
 */
export interface StepCheckResult {
  readonly findings: readonly Finding[];
  /** The ids of the rules that were applied to the implementation's latest outputs. */
  readonly exercisedRules: readonly string[];
  /**
   * True if a rule other than `ballot-owned` (a leader uses only its own ballots) is violated.
   * Ballots have no owners in Paxos.tla, so violating that rule alone cannot cause disagreement.
   */
  readonly mayHaveImpact: boolean;
}

const EMPTY_RESULT: StepCheckResult = { findings: [], exercisedRules: [], mayHaveImpact: false };

/**
 * Returns trace checker options that turn off the model checker's search for a disagreement after a
 * violation.
 */
const optionsWithoutImpactSearch = () => ({ explorations: { left: 0 }, maxErrors: 50 });

/**
 * Returns the scenario in the form that the checker needs. A register scenario is reduced to a
 * single-decree scenario, and others are returned unchanged.
 */
export const toCheckedScenario = (config: ScenarioConfig, scenario: Scenario): Scenario =>
  config.isRegister === true ? reduceToSingleDecree(config, scenario) : scenario;

/** Checks the outputs of the scenario's last step. Earlier steps have been checked already. */
export function checkLastStep(config: ScenarioConfig, originalScenario: Scenario): StepCheckResult {
  const lastStep = originalScenario.at(-1);
  if (lastStep?.kind !== 'input' || lastStep.outcome.out.length === 0) return EMPTY_RESULT;
  const scenario = toCheckedScenario(config, originalScenario);
  const { trace } = scenarioToTrace(config, scenario, config.node);
  const firstNewEventIndex = trace.events.length - lastStep.outcome.out.length;
  const slotResults = affectedSlots(config, lastStep.outcome.out).map((slot) =>
    checkLastStepInSlot(config, scenario, {
      trace: projectTraceOntoSlot(trace, slot),
      firstNewEvent: firstNewEventIndex,
      slot,
    }),
  );
  if (slotResults.length === 1) return slotResults[0]!;
  return {
    findings: slotResults.flatMap(({ findings }) => findings),
    exercisedRules: slotResults.flatMap(({ exercisedRules }) => exercisedRules),
    mayHaveImpact: slotResults.some(({ mayHaveImpact }) => mayHaveImpact),
  };
}

/**
 * Returns the slots that the outputs concern, or `[undefined]` for single-decree. A prepare covers
 * all slots and is checked in slot 1.
 */
function affectedSlots(
  { values }: ScenarioConfig,
  out: readonly DriveAnnouncement[],
): (number | undefined)[] {
  return values.isMultiPaxos
    ? [...new Set(out.map((message) => (message.kind === 'prepare' ? 1 : (message.slot ?? 1))))]
    : [undefined];
}

/** Projects a Multi-Paxos trace onto one slot, which gives a single-decree trace. */
function projectTraceOntoSlot(trace: Trace, slot: number | undefined): Trace {
  if (slot === undefined) return trace;
  const events = trace.events.flatMap(({ event, line }) => {
    const projectedEvent = projectOntoSlot(event, slot);
    return projectedEvent === null ? [] : [{ event: projectedEvent, line }];
  });
  return { ...trace, header: { ...trace.header, profile: 'synod' }, events };
}

function checkLastStepInSlot(
  config: ScenarioConfig,
  scenario: Scenario,
  {
    trace,
    firstNewEvent: firstNewEventIndex,
    slot,
  }: { readonly trace: Trace; readonly firstNewEvent: number; readonly slot: number | undefined },
): StepCheckResult {
  const { exercisedRules, violatedRules } = quickCheck(trace, firstNewEventIndex);
  const unexcusedRules = violatedRules.filter((rule) => !isExcused(config, scenario, rule, slot));
  if (unexcusedRules.length === 0) return { findings: [], exercisedRules, mayHaveImpact: false };
  const findings = checkTrace(trace, 'harness', optionsWithoutImpactSearch()).findings.filter(
    ({ line, at, rule }) =>
      at === activeNode(config, scenario) &&
      line > firstNewEventIndex + 1 &&
      !isExcused(config, scenario, rule, slot),
  );
  return {
    findings: findings.map((finding) => ({ ...finding, ...(slot !== undefined && { slot }) })),
    exercisedRules,
    mayHaveImpact: unexcusedRules.some((rule) => rule !== 'ballot-owned'),
  };
}

/**
 * Returns true if an apparent rule violation is safe because of what the leader learned in earlier
 * ballots. The rules consider only the promises of the current ballot, but a leader may know more.
 */
function isExcused(
  config: ScenarioConfig,
  scenario: Scenario,
  rule: string,
  slot: number | undefined,
): boolean {
  if (rule === 'accept-takes-highest-vote') return isJustifiedByEarlierVote(config, scenario, slot);
  return (
    rule === 'accept-has-quorum' &&
    slot !== undefined &&
    proposesKnownChosenValue(config, scenario, slot)
  );
}

/** Returns the proposals among the outputs for this slot. */
function proposalsIn(
  { ballots, values }: ScenarioConfig,
  out: readonly DriveAnnouncement[],
  slot: number,
): Vote[] {
  return out
    .flatMap((message) =>
      message.kind === 'accept'
        ? [{ ballot: ballots.rankOf(message.ballot), value: values.decodeProposal(message) }]
        : [],
    )
    .filter(({ value }) => values.slotOf(value) === slot);
}

/**
 * Returns true if the leader has seen a majority of votes for the value that it proposes in this
 * slot. The leader then needs no promises for the slot. This matters because acceptors that have
 * trimmed the slot cannot give such promises.
 */
function proposesKnownChosenValue(
  config: ScenarioConfig,
  scenario: Scenario,
  slot: number,
): boolean {
  const { receivedReplies, outcome } = scenario.filter((step) => step.kind === 'input').at(-1)!;
  return proposalsIn(config, outcome.out, slot).every(
    ({ value }) => bestSupportedBallot(receivedReplies, value).voters.length * 2 > config.acceptors,
  );
}

/**
 * Returns true if the leader's proposal is justified by an earlier ballot in which it proposed the
 * same value or saw a vote for it. That ballot must be at least as high as every vote reported now,
 * so that no other value can have been chosen. In Fast Paxos it must be strictly higher, because a
 * fast ballot can hold several values.
 */
function isJustifiedByEarlierVote(config: ScenarioConfig, scenario: Scenario, slot = 1): boolean {
  const inputSteps = scenario.filter((step) => step.kind === 'input');
  const { receivedReplies, outcome } = inputSteps.at(-1)!;
  const knownVotes = [
    ...receivedReplies.flatMap(({ replies }) => votesInReplies(replies)),
    ...inputSteps.slice(0, -1).flatMap((step) => proposalsIn(config, step.outcome.out, slot)),
  ];
  return proposalsIn(config, outcome.out, slot).every(({ ballot, value }) => {
    const reportedBallots = votesReportedFor(ballot, receivedReplies)
      .filter((vote) => config.values.slotOf(vote.value) === slot)
      .map((vote) => vote.ballot);
    if (config.values.isFast && isOnlyChoosableFastValue(config, scenario, { ballot, value }))
      return true;
    return knownVotes.some(
      (vote) =>
        vote.value === value &&
        (config.values.isFast
          ? vote.ballot > Math.max(...reportedBallots)
          : vote.ballot >= Math.max(...reportedBallots)),
    );
  });
}

/**
 * Returns true if the highest reported vote is from a fast ballot in which only the leader's
 * proposed value can be chosen. This uses all votes that the leader has ever seen in that ballot,
 * since an acceptor votes only once in a fast ballot.
 */
function isOnlyChoosableFastValue(
  config: ScenarioConfig,
  scenario: Scenario,
  { ballot, value }: Vote,
): boolean {
  const { receivedReplies } = scenario.filter((step) => step.kind === 'input').at(-1)!;
  const highestBallot = Math.max(
    ...votesReportedFor(ballot, receivedReplies).map((vote) => vote.ballot),
  );
  if (!findFastBallots(config, scenario).includes(highestBallot)) return false;
  const promisingAcceptors = receivedReplies.flatMap(({ from, replies: [reply] }) =>
    reply?.kind === 'promise' && reply.ballot === ballot ? [[from, null] as const] : [],
  );
  const votesInHighestBallot = receivedReplies.flatMap(({ from, replies }) =>
    votesInReplies(replies).flatMap((vote) =>
      vote.ballot === highestBallot ? [[from, vote] as const] : [],
    ),
  );
  const quorums = {
    ...majorities(config.acceptors),
    fast: { ...initialFastBallots(config.acceptors), ballots: [highestBallot] },
  };
  return possiblyChosenValues(
    quorums,
    highestBallot,
    new Map<number, Vote | null>([...promisingAcceptors, ...votesInHighestBallot]),
  ).every((choosableValue) => choosableValue === value);
}

/**
 * Checks each trace event once, skipping the trace checker's other stages. Returns the violated
 * rules, and the rules applied to events from `firstNewEventIndex` on. For a complete trace without
 * violations, this is equivalent to `paxcheck check`.
 */
function quickCheck(
  trace: Trace,
  firstNewEventIndex: number,
): { readonly exercisedRules: string[]; readonly violatedRules: string[] } {
  const context = createCheckerContext(compileTrace(trace));
  const isNew = ({ line }: { readonly line: number }): boolean => line > firstNewEventIndex + 1;
  for (const { event, line } of trace.events.filter((entry) => !isNew(entry)))
    checkEvent(context, event, line);
  const exercisedCountsBefore = { ...context.exercised };
  for (const { event, line } of trace.events.filter(isNew)) checkEvent(context, event, line);
  return {
    exercisedRules: Object.keys(context.exercised).filter(
      (rule) => context.exercised[rule]! > exercisedCountsBefore[rule]!,
    ),
    violatedRules: context.findings.map(({ rule }) => rule),
  };
}

/**
 * Checks the whole scenario, then model-checks whether its rule violations can lead to disagreement
 * if all nodes behave correctly afterwards. For Multi-Paxos, only the given slot is checked.
 */
export const findScenarioImpact = (
  config: ScenarioConfig,
  scenario: Scenario,
  slot?: number,
  maxStates?: number,
): CheckResult =>
  checkTrace(
    projectTraceOntoSlot(
      scenarioToTrace(config, toCheckedScenario(config, scenario), config.node).trace,
      slot,
    ),
    'harness',
    {
      explorations: { ...createImpactBudget(), maxStates },
    },
  );
