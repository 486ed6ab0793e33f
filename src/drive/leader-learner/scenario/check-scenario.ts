/**
 * Checks the history of a leader or learner test with the trace checker, which also determines
 * whether a rule violation can lead to disagreement.
 */

import { hasTrait } from '../../../../model/rules/attributes.js';
import { checkTrace } from '../../../check/pipeline.js';
import { projectOntoSlot } from '../../../check/profiles/multi/slots/projection.js';
import { withSlot } from '../../../check/profiles/multi/stream/slot-analyses.js';
import { checkEvent } from '../../../check/rules/check-event.js';
import { compileTrace } from '../../../check/rules/compile.js';
import { createCheckerContext } from '../../../check/rules/context.js';
import type { Finding } from '../../../check/rules/finding.js';
import { type CheckResult, DEFAULT_MAX_IMPACT_SEARCHES } from '../../../check/types/result.js';
import type { Trace } from '../../../trace/trace.js';
import { declaringRunStart } from '../../../trace/wire/versions.js';
import { reduceToSingleDecree } from './lineages.js';
import { nodeActionsOf } from './own-replies.js';
import type { NodeAction, Scenario } from './scenario.js';
import {
  type ScenarioConfig,
  type ScenarioTrace,
  scenarioToTrace,
  activeNode,
  votesInReplies,
} from './trace.js';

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
  /**
   * True if a proposal or report rests on messages of other ballots. The node may not have received
   * them, so the same inputs can violate a rule in another cluster.
   */
  readonly dependsOnCluster: boolean;
}

const EMPTY_RESULT: StepCheckResult = {
  findings: [],
  exercisedRules: [],
  mayHaveImpact: false,
  dependsOnCluster: false,
};

/**
 * Returns trace checker options that turn off the model checker's search for a disagreement after a
 * violation.
 */
const optionsWithoutImpactSearch = () => ({ explorations: { left: 0 }, maxErrors: 50 });

/** Returns the trace in which each step is checked. A register's is reduced to single-decree. */
function toCheckedTrace(config: ScenarioConfig, scenario: Scenario, name: string): ScenarioTrace {
  const logged = scenarioToTrace(config, scenario, nodeActionsOf(config, scenario), name);
  return config.values.profile.hasMutableValue
    ? { ...logged, trace: reduceToSingleDecree(config, scenario, logged.trace) }
    : logged;
}

/**
 * Returns the trace that shows a violation and its impact. For a register this is a `register`
 * trace, in which the checker follows each update, unless that profile does not check the rule.
 */
export function toCaseTrace(
  config: ScenarioConfig,
  scenario: Scenario,
  { rule }: Pick<Finding, 'rule'>,
  implementation = config.node,
): Trace {
  if (!config.values.profile.hasMutableValue || hasTrait(rule, 'fixed-value')) {
    const { trace } = toCheckedTrace(config, scenario, implementation);
    return { ...trace, header: declaringRunStart(trace.header) };
  }
  const { trace } = scenarioToTrace(
    config,
    scenario,
    nodeActionsOf(config, scenario),
    implementation,
  );
  const complete = trace.header.complete.filter((kind) => kind !== 'propose');
  return {
    ...trace,
    header: declaringRunStart({ ...trace.header, profile: 'register', complete }),
  };
}

/** Checks the outputs of the scenario's last step. Earlier steps have been checked already. */
export function checkLastStep(config: ScenarioConfig, scenario: Scenario): StepCheckResult {
  const actionsByStep = nodeActionsOf(config, scenario);
  const lastActions = actionsByStep.at(-1) ?? [];
  if (lastActions.length === 0) return EMPTY_RESULT;
  const { trace, eventCountAfterStep } = toCheckedTrace(config, scenario, config.node);
  const firstNewEventIndex = eventCountAfterStep.at(-2) ?? trace.events.length - lastActions.length;
  const slotResults = affectedSlots(config, actionsByStep).map((slot) =>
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
    dependsOnCluster: slotResults.some(({ dependsOnCluster }) => dependsOnCluster),
  };
}

/**
 * Returns the slots that the last step's actions concern, or `[undefined]` for single-decree. A
 * prepare covers all slots and is checked in slot 1. A promise to a rival is also checked in each
 * slot in which the node has cast or reported a vote.
 */
function affectedSlots(
  { values }: ScenarioConfig,
  actionsByStep: readonly (readonly NodeAction[])[],
): (number | undefined)[] {
  if (!values.isMultiPaxos) return [undefined];
  const slotsWithOwnVotes = (actions: readonly NodeAction[]): number[] =>
    actions
      .flatMap((action) => (action.kind === 'own' ? votesInReplies(action.replies) : []))
      .map(({ value }) => values.slotOf(value));
  const slots = actionsByStep.at(-1)!.flatMap((action) => {
    if (action.kind !== 'own') return action.kind === 'prepare' ? 1 : (action.slot ?? 1);
    if (action.replies[0]!.kind === 'accepted') return slotsWithOwnVotes([action]);
    return action.isInferred ? [] : [1, ...slotsWithOwnVotes(actionsByStep.flat())];
  });
  return [...new Set(slots)];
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
  const { exercisedRules, violatedRules, dependsOnCluster } = quickCheck(trace, firstNewEventIndex);
  if (violatedRules.length === 0) return { ...EMPTY_RESULT, exercisedRules, dependsOnCluster };
  const findings = checkTrace(trace, 'harness', optionsWithoutImpactSearch()).findings.filter(
    ({ line, at }) => at === activeNode(config, scenario) && line > firstNewEventIndex + 1,
  );
  const linesOmittingSlot = new Set(
    trace.events.flatMap(({ event, line }) =>
      event.kind === 'promise' && event.votes?.length === 0 ? line : [],
    ),
  );
  return {
    findings: findings.map((finding) =>
      slot === undefined ? finding : withSlot(finding, slot, linesOmittingSlot),
    ),
    exercisedRules,
    dependsOnCluster,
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
): Pick<StepCheckResult, 'exercisedRules' | 'dependsOnCluster'> & {
  readonly violatedRules: string[];
} {
  const context = createCheckerContext(compileTrace(trace));
  const isNew = ({ line }: { readonly line: number }): boolean => line > firstNewEventIndex + 1;
  for (const { event, line } of trace.events.filter((entry) => !isNew(entry)))
    checkEvent(context, event, line);
  const exercisedCountsBefore = { ...context.exercised };
  let dependsOnCluster = false;
  const onException = (): void => void (dependsOnCluster = true);
  const observedContext = {
    ...context,
    onUnreportedValue: onException,
    onSubstituteReport: onException,
  };
  for (const { event, line } of trace.events.filter(isNew))
    checkEvent(observedContext, event, line);
  return {
    exercisedRules: Object.keys(context.exercised).filter(
      (rule) => context.exercised[rule]! > exercisedCountsBefore[rule]!,
    ),
    dependsOnCluster,
    violatedRules: context.findings.map(({ rule }) => rule),
  };
}

/**
 * Checks the whole scenario, then model-checks whether its rule violations can lead to disagreement
 * if all nodes behave correctly afterwards. For Multi-Paxos, only the finding's slot is checked.
 */
export function findScenarioImpact(
  config: ScenarioConfig,
  scenario: Scenario,
  finding: Finding,
  maxStates?: number,
): CheckResult {
  const trace = projectTraceOntoSlot(toCaseTrace(config, scenario, finding), finding.slot);
  const left = DEFAULT_MAX_IMPACT_SEARCHES * config.values.profile.searchesPerViolation;
  return checkTrace(trace, 'harness', { explorations: { left, maxStates } });
}
