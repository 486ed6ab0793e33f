/**
 * Checks the history of a leader or learner test with the trace checker, which also determines
 * whether a rule violation can lead to disagreement.
 */
import type { CheckResult } from '../../check/types/result.js';
import { createImpactBudget } from '../../check/types/result.js';
import type { Finding } from '../../check/rules/finding.js';
import type { DriveAnnouncement } from '../../trace/wire/wire.js';
import { checkTrace } from '../../check/pipeline.js';
import { projectOntoSlot } from '../../check/profiles/multi/slots/projection.js';
import { compileTrace } from '../../check/rules/compile.js';
import { createCheckerContext } from '../../check/rules/context.js';
import { checkEvent } from '../../check/rules/check-event.js';
import type { Trace } from '../../trace/trace.js';
import { reduceToSingleDecree } from './lineages.js';
import type { ScenarioConfig } from './trace.js';
import { scenarioToTrace, activeNode } from './trace.js';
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
  const { trace, eventCountAfterStep } = scenarioToTrace(config, scenario, config.node);
  const firstNewEventIndex =
    eventCountAfterStep.at(-2) ?? trace.events.length - lastStep.outcome.out.length;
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
  if (violatedRules.length === 0) return { findings: [], exercisedRules, mayHaveImpact: false };
  const findings = checkTrace(trace, 'harness', optionsWithoutImpactSearch()).findings.filter(
    ({ line, at }) => at === activeNode(config, scenario) && line > firstNewEventIndex + 1,
  );
  return {
    findings: findings.map((finding) => ({ ...finding, ...(slot !== undefined && { slot }) })),
    exercisedRules,
    mayHaveImpact: violatedRules.some((rule) => rule !== 'ballot-owned'),
  };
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
