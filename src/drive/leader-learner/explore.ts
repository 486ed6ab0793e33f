/**
 * Searches breadth-first through all behaviours of a correct cluster towards a leader or learner
 * under test, and checks each answer. The search depth is the number of inputs to the
 * implementation. Cluster steps that send it no input do not add depth, so the first violation
 * found has the fewest inputs.
 */

import { ruleNamed } from '../../../model/rules/rules.js';
import { increment } from '../../base/counts.js';
import type { UnknownImpact } from '../../check/diagnosis/impact-search.js';
import type { Finding } from '../../check/rules/finding.js';
import type { CheckResult } from '../../check/types/result.js';
import { situationsOfDecision } from './decision-coverage.js';
import {
  type ImpactLikelihood,
  takeSnapshot,
  snapshotKey,
  estimateImpact,
} from './impact-heuristic.js';
import { findScenarioImpact, checkLastStep } from './scenario/check-scenario.js';
import { type ReportUse, reportUsesOf } from './scenario/colocated.js';
import type { SimulatedEnvironment } from './scenario/environment.js';
import type { ScenarioRunner } from './scenario/runner.js';
import { type Scenario, type ScenarioStep, inputsOf, inputsKeyOf } from './scenario/scenario.js';
import { type RoleInput, type RoleOutcome, hasSlotNumber, isSilent } from './scenario/subject.js';
import type { ScenarioConfig } from './scenario/trace.js';

/**
 * The first half of a search step: the state after the simulated cluster has acted, and the input,
 * if any, that the implementation has yet to receive.
 */
export interface PreparedMove<S> {
  readonly state: S;
  readonly input: RoleInput | null;
}

/**
 * The state space of the simulated cluster around a leader or learner. States are immutable, and
 * `key` returns the same key for states that have the same possible continuations.
 */
export interface RoleStateSpace<S, M> {
  readonly config: ScenarioConfig;
  moves(state: S): M[];
  /**
   * Applies the simulated cluster's part of a move, without calling the implementation. Returns
   * null if the move is not enabled.
   */
  prepare(state: S, move: M): PreparedMove<S> | null;
  applyOutcome(preparedMove: PreparedMove<S>, outcome: RoleOutcome): S;
  /**
   * Returns the move that the simulated cluster must take next after the implementation has ignored
   * an input, or null if there is no such move.
   */
  forcedMove?(state: S): M | null;
  scenarioOf(state: S): Scenario;
  environmentOf(state: S): SimulatedEnvironment;
  key(state: S): string;
}

/** A scenario whose last output violates a rule. */
export interface RoleViolation {
  readonly config: ScenarioConfig;
  readonly scenario: Scenario;
  readonly finding: Finding;
  /**
   * The result of model-checking whether this violation can lead to disagreement; undefined if that
   * check has not run.
   */
  impact?: CheckResult;
}

/**
 * A rule violation that will be model-checked later, because a heuristic expects it not to lead to
 * disagreement.
 */
interface DeferredViolation {
  readonly violation: RoleViolation;
  readonly likelihood: ImpactLikelihood;
}

/**
 * Added to a violation's sort key to put it last. This number exceeds the length of any scenario.
 */
const UNLIKELY_RANK_PENALTY = 1000;

const isSafetyFinding = ({ severity }: Finding): boolean =>
  severity === 'safety' || severity === 'consensus';

/**
 * Sets the budget of counterexample searches: the `maxStates` option divided by this number,
 * rounded up.
 */
const STATES_PER_IMPACT_SEARCH = 33_333;

/** The rules that even a correct step can violate, once a safety rule has been violated. */
const CONSEQUENT_RULES = ['agreement', 'decision-stable'];

/** Whether a prepare is allowed depends only on its ballot. Returns undefined for other outputs. */
function preparesKeyOf(scenario: Scenario): string | undefined {
  const lastStep = scenario.at(-1);
  if (lastStep?.kind !== 'input' || lastStep.outcome.replies !== undefined) return undefined;
  const { out } = lastStep.outcome;
  return out.every(({ kind }) => kind === 'prepare') ? JSON.stringify(out) : undefined;
}

/** Accumulates the violations and rule coverage found in all tests of a leader or learner. */
export class RoleFindings {
  /** The shortest violating scenario for each rule. */
  readonly shortestViolations = new Map<string, RoleViolation>();
  readonly exercisedCounts = new Map<string, number>();
  readonly violationCounts = new Map<string, number>();
  /** The number of checked outputs of each kind. */
  readonly outputCounts = new Map<string, number>();
  /** The `SITUATIONS` in which a learner has announced a decision. */
  readonly situationsWithDecision = new Set<string>();
  /** The shortest violation that can lead to disagreement. A new one replaces a known failure. */
  unsafeViolation: RoleViolation | undefined;
  /**
   * The number of safety rule violations that were not model-checked for disagreement because the
   * search budget was exhausted.
   */
  skippedImpactSearches = 0;
  /** The searches that could not determine a violation's safety impact, by their reason. */
  readonly unknownImpacts = new Map<string, UnknownImpact>();
  /** The first violation whose search was skipped or did not finish. */
  violationOfUnknownImpact: RoleViolation | undefined;
  /** True once any output of the implementation has included a slot number. */
  hasNamedSlots = false;
  /** The violations of safety rules, in order. A suite removes those that it has followed up. */
  readonly newViolations: RoleViolation[] = [];
  /** How a colocated node has used the votes in promises. */
  readonly reportUses = new Set<ReportUse>();
  /** The rules whose violations were put down to a known failure in the same scenario. */
  readonly excusedRules = new Set<string>();
  private readonly stepsWithKnownFailure = new WeakSet<ScenarioStep>();
  private impactSearchCount = 0;
  private readonly deferredViolations: DeferredViolation[] = [];
  private readonly violationFreeInputs = new Set<string>();
  /** For each cluster state after a violation, the fewest inputs that have led to it. */
  private readonly seenSnapshots = new Map<string, number>();
  private readonly maxImpactSearches: number;

  /**
   * `maxStates` limits the states explored in each test case, and in each model checker run that
   * searches for a disagreement.
   */
  constructor(
    private readonly maxStates: number,
    private readonly knownFailures: readonly string[] = [],
  ) {
    this.maxImpactSearches = Math.ceil(maxStates / STATES_PER_IMPACT_SEARCH);
  }

  /** The unsafe violation, unless it is a known failure. Only this one cuts the test short. */
  get newUnsafeViolation(): RoleViolation | undefined {
    const violation = this.unsafeViolation;
    return violation && this.isKnown(violation.finding) ? undefined : violation;
  }

  private isKnown({ rule }: Finding): boolean {
    return this.knownFailures.includes(rule);
  }

  /** One counterexample is enough for the known failures. */
  private needsCounterexample(finding: Finding): boolean {
    return this.unsafeViolation === undefined || !this.isKnown(finding);
  }

  /** Drops the findings that only repeat the harm of a known failure. */
  private withoutConsequences(
    scenario: Scenario,
    findings: readonly Finding[],
  ): readonly Finding[] {
    if (findings.some((finding) => isSafetyFinding(finding) && this.isKnown(finding)))
      this.stepsWithKnownFailure.add(scenario.at(-1)!);
    if (
      this.unsafeViolation === undefined ||
      !scenario.some((step) => this.stepsWithKnownFailure.has(step))
    )
      return findings;
    const consequences = findings.filter(
      (finding) => CONSEQUENT_RULES.includes(finding.rule) && !this.isKnown(finding),
    );
    for (const { rule } of consequences) this.excusedRules.add(rule);
    return findings.filter((finding) => !consequences.includes(finding));
  }

  /**
   * Checks the last step of the scenario. Returns true if it violates a rule, can lead to
   * disagreement and is no known failure.
   */
  checkLastStep<S>(
    {
      config,
      scenarioOf,
      environmentOf,
    }: Pick<RoleStateSpace<S, never>, 'config' | 'scenarioOf' | 'environmentOf'>,
    state: S,
  ): boolean {
    // Whether a rule is violated mostly depends only on the implementation's inputs, so input sequences
    // without a violation can be cached. Violations are not cached, because whether they lead to
    // disagreement also depends on the rest of the cluster.
    const scenario = scenarioOf(state);
    const inputsKey = `${config.acceptors} ${config.node} ${preparesKeyOf(scenario) ?? inputsKeyOf(scenario)}`;
    if (this.violationFreeInputs.has(inputsKey)) return false;
    const lastStep = scenario.at(-1);
    if (lastStep?.kind === 'input')
      for (const { kind } of lastStep.outcome.out) increment(this.outputCounts, kind);
    if (lastStep?.kind === 'input') this.hasNamedSlots ||= lastStep.outcome.out.some(hasSlotNumber);
    const { findings, exercisedRules, mayHaveImpact, dependsOnCluster } = checkLastStep(
      config,
      scenario,
    );
    if (findings.length === 0 && !dependsOnCluster) this.violationFreeInputs.add(inputsKey);
    for (const use of reportUsesOf(config, scenario)) this.reportUses.add(use);
    if (config.role === 'learner' && exercisedRules.includes('decision-has-quorum'))
      for (const situation of situationsOfDecision(scenario, environmentOf(state)))
        this.situationsWithDecision.add(situation);
    for (const rule of exercisedRules) increment(this.exercisedCounts, rule);
    const causes = this.withoutConsequences(scenario, findings);
    for (const finding of causes) {
      increment(this.violationCounts, finding.rule);
      const shortestKnownViolation = this.shortestViolations.get(finding.rule);
      if (
        shortestKnownViolation === undefined ||
        inputsOf(scenario).length < inputsOf(shortestKnownViolation.scenario).length
      )
        this.shortestViolations.set(finding.rule, { config, scenario, finding });
    }
    const safetyFinding = causes.find(
      (finding) => isSafetyFinding(finding) && this.needsCounterexample(finding),
    );
    if (safetyFinding === undefined) return false;
    const violation: RoleViolation = { config, scenario, finding: safetyFinding };
    this.newViolations.push(violation);
    if (!mayHaveImpact) return false;
    const snapshot = takeSnapshot(config, environmentOf(state), scenario, safetyFinding.slot);
    const key = `${safetyFinding.rule} ${config.acceptors} ${snapshotKey(snapshot)}`;
    const [inputCount, earlierCount] = [inputsOf(scenario).length, this.seenSnapshots.get(key)];
    // The same state has the same impact, so it is of use again only to shorten a counterexample.
    if (
      earlierCount !== undefined &&
      (this.newUnsafeViolation === undefined || earlierCount <= inputCount)
    )
      return false;
    this.seenSnapshots.set(key, inputCount);
    const likelihood = estimateImpact(snapshot);
    if (likelihood === 'likely') return this.searchImpact(violation);
    this.deferredViolations.push({ violation, likelihood });
    return false;
  }

  /**
   * Model-checks whether the postponed rule violations can lead to disagreement, shortest scenario
   * first. After finding one that can, it skips scenarios that are not shorter or that the
   * heuristic rates as unlikely to cause disagreement.
   */
  searchDeferredImpacts(): void {
    const rank = ({ violation, likelihood }: DeferredViolation): number =>
      inputsOf(violation.scenario).length + (likelihood === 'open' ? 0 : UNLIKELY_RANK_PENALTY);
    for (const { violation, likelihood } of this.deferredViolations.sort(
      (a, b) => rank(a) - rank(b),
    )) {
      if (this.newUnsafeViolation === undefined || likelihood === 'open')
        this.searchImpact(violation);
    }
  }

  private searchImpact(violation: RoleViolation): boolean {
    if (!this.needsCounterexample(violation.finding)) return false;
    if (
      this.newUnsafeViolation !== undefined &&
      inputsOf(this.newUnsafeViolation.scenario).length <= inputsOf(violation.scenario).length
    )
      return false;
    if (++this.impactSearchCount > this.maxImpactSearches) {
      this.skippedImpactSearches++;
      this.violationOfUnknownImpact ??= violation;
      return false;
    }
    violation.impact = findScenarioImpact(
      violation.config,
      violation.scenario,
      violation.finding,
      this.maxStates,
    );
    if (violation.impact.verdict === 'inconclusive') {
      const impact = unknownImpactOf(violation.impact);
      this.unknownImpacts.set(impact.reason, impact);
      this.violationOfUnknownImpact ??= violation;
    }
    if (violation.impact.verdict !== 'unsafe') return false;
    this.unsafeViolation = violation;
    return !this.isKnown(violation.finding);
  }
}

function unknownImpactOf({ consequence }: CheckResult): UnknownImpact {
  const impact = consequence?.consequence;
  return impact?.kind === 'unknown'
    ? impact
    : { kind: 'unknown', reason: 'the trace checker was inconclusive' };
}

export const severityOf = (rule: string) => ruleNamed(rule).severity;

/**
 * The result of a move. `hadInput` is true if the implementation received an input, and `isSilent`
 * if it sent nothing.
 */
interface MoveResult<S> {
  readonly state: S;
  readonly hadInput: boolean;
  readonly isSilent: boolean;
}

/**
 * Takes one move, including the implementation's answer. Returns null if the move is not enabled.
 */
export async function takeMove<S, M>(
  space: RoleStateSpace<S, M>,
  runner: ScenarioRunner,
  state: S,
  move: M,
): Promise<MoveResult<S> | null> {
  const preparedMove = space.prepare(state, move);
  return preparedMove === null ? null : runPreparedMove(space, runner, preparedMove);
}

const inputsEndingWith = <S, M>(
  space: RoleStateSpace<S, M>,
  state: S,
  input: RoleInput,
): RoleInput[] => [...inputsOf(space.scenarioOf(state)), input];

async function runPreparedMove<S, M>(
  space: RoleStateSpace<S, M>,
  runner: ScenarioRunner,
  preparedMove: PreparedMove<S>,
): Promise<MoveResult<S> | null> {
  if (preparedMove.input === null)
    return { state: preparedMove.state, hadInput: false, isSilent: true };
  const outcome = await runner.outcome(
    inputsEndingWith(space, preparedMove.state, preparedMove.input),
  );
  const nextState = space.applyOutcome(preparedMove, outcome);
  const forcedMove = isSilent(outcome) ? (space.forcedMove?.(nextState) ?? null) : null;
  return forcedMove === null
    ? { state: nextState, hadInput: true, isSilent: isSilent(outcome) }
    : takeMove(space, runner, nextState, forcedMove);
}

/** The approximate number of moves that are pipelined together. */
const MOVES_PER_BATCH = 128;

/**
 * Yields the enabled moves of these states in order, including states appended during the
 * iteration.
 */
function* moveBatches<S, M>(
  space: RoleStateSpace<S, M>,
  states: readonly S[],
): Generator<PreparedMove<S>[]> {
  for (let stateIndex = 0; stateIndex < states.length;) {
    const batch: PreparedMove<S>[] = [];
    while (stateIndex < states.length && batch.length < MOVES_PER_BATCH) {
      const state = states[stateIndex++]!;
      batch.push(
        ...space
          .moves(state)
          .map((move) => space.prepare(state, move))
          .filter((preparedMove) => preparedMove !== null),
      );
    }
    yield batch;
  }
}

/**
 * Explores all scenarios of up to `length` further inputs. Stops early at a violation that can lead
 * to disagreement, or after `maxStates` states. In the result, `complete` is false if the state
 * limit or nondeterminism ended the search.
 */
export async function exploreAll<S, M>(
  space: RoleStateSpace<S, M>,
  runner: ScenarioRunner,
  findings: RoleFindings,
  startState: S,
  length: number,
  maxStates: number,
): Promise<{ readonly complete: boolean; readonly states: number }> {
  const visitedKeys = new Set([space.key(startState)]);
  let level = [startState];
  for (let depth = 0; depth < length; depth++) {
    const nextLevel: S[] = [];
    // The current BFS level grows during this loop, because moves that give the implementation no
    // input add states to the same level.
    for (const batch of moveBatches(space, level)) {
      // Forced follow-up moves depend on the answer, so they cannot be pipelined.
      const isPipelined =
        space.forcedMove === undefined &&
        runner.pipeline(
          batch
            .filter(({ input }) => input !== null)
            .map(({ state, input }) => inputsEndingWith(space, state, input!)),
        );
      for (const preparedMove of batch) {
        const result = await runPreparedMove(space, runner, preparedMove);
        if (result === null) continue;
        if (runner.nondeterminism !== undefined)
          return { complete: false, states: visitedKeys.size };
        // At the maximum depth, an input that got no answer leaves nothing to check and needs no
        // successors.
        if (depth === length - 1 && result.hadInput && result.isSilent) continue;
        const key = space.key(result.state);
        if (visitedKeys.has(key)) continue;
        visitedKeys.add(key);
        if (result.hadInput && findings.checkLastStep(space, result.state))
          return { complete: true, states: visitedKeys.size };
        if (visitedKeys.size >= maxStates) return { complete: false, states: visitedKeys.size };
        if (result.hadInput && !isPipelined)
          await prefetchOutcomes(space, runner, result.state, length - depth - 1, visitedKeys);
        if (result.hadInput) nextLevel.push(result.state);
        else level.push(result.state);
      }
    }
    level = nextLevel;
  }
  return { complete: true, states: visitedKeys.size };
}

/**
 * Runs ahead on the current instance of the implementation with the inputs that the search will try
 * next, which avoids replaying their common prefix later. The answers are cached, and the search
 * checks them when it reaches those inputs.
 */
async function prefetchOutcomes<S, M>(
  space: RoleStateSpace<S, M>,
  runner: ScenarioRunner,
  startState: S,
  length: number,
  visitedKeys: ReadonlySet<string>,
): Promise<void> {
  // Do not prefetch if the simulated cluster can have mandatory follow-up moves (`forcedMove`),
  // because the loop below would skip them.
  if (space.forcedMove !== undefined) return;
  let state = startState;
  for (
    let remainingInputs = length;
    remainingInputs > 0 && runner.nondeterminism === undefined;
    remainingInputs--
  ) {
    const nextMove = firstMoveWithInput(space, state);
    if (nextMove?.input == null) return;
    state = space.applyOutcome(
      nextMove,
      await runner.outcome(inputsEndingWith(space, nextMove.state, nextMove.input)),
    );
    if (visitedKeys.has(space.key(state))) return;
  }
}

/** Returns the first enabled move that gives the implementation an input. */
function firstMoveWithInput<S, M>(space: RoleStateSpace<S, M>, state: S): PreparedMove<S> | null {
  for (const move of space.moves(state)) {
    const preparedMove = space.prepare(state, move);
    if (preparedMove !== null && preparedMove.input !== null) return preparedMove;
  }
  return null;
}
