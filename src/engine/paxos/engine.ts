/**
 * The model checker's entry point. Explores a protocol exhaustively within its bounds and returns a
 * shortest counterexample for each violated property.
 *
 * Start with reference-explorer.ts, a slow reference implementation of the same job. This file
 * combines the parts of the fast engine:
 *
 * - space/ tabulates the protocol and packs cluster states into machine words;
 * - invariants/ checks properties on packed states;
 * - bfs/ is the breadth-first search, which works for every protocol;
 * - sweep/ enumerates states in bitsets, without a queue or a hash table;
 * - count/ counts states combinatorially, without visiting them;
 * - counterexample/ reconstructs the run that leads to a violation.
 *
 * custom-cluster.ts is the entry point for models that users supply.
 * walk/ and state-graph.ts use the same tables. threads/ runs the strategies on worker
 * threads, and liveness/ is a separate checker for runs that never decide.
 */

import { namesOf } from '../../../model/names.js';
import { safetyPropertyNames, propertiesOf } from '../../../model/properties/invariants.js';
import type {
  Property,
  StateInvariant,
  StepInvariant,
} from '../../../model/properties/properties.js';
import type { Verdict } from '../../../model/rules/rules.js';
import type { Cluster, Synod } from '../../../model/synod.js';
import type { Names } from '../../../model/types.js';
import {
  type StopReason,
  type Progress,
  type SearchLimits,
  type SetupLimits,
  type TaskListener,
  runToCompletion,
  setUpWithin,
} from '../search-limits.js';
import type { LevelFilter } from './bfs/level-queue.js';
import {
  type ActionCounts,
  type StrategyOutcome,
  type PartialSweep,
  type SearchGoal,
  type SearchOptions,
  type SearchResult,
  Search,
  noActions,
  sumArrays,
  isOutOfMemory,
} from './bfs/search.js';
import { reorderForReading } from './counterexample/reorder.js';
import { type Run, replayActions, buildCounterexample } from './counterexample/run.js';
import { shortenCounterexample } from './counterexample/shorten.js';
import {
  findViolatingTransition,
  isCustomStepInvariant,
  toCheckedForm,
} from './invariants/outgoing-steps.js';
import {
  adaptToProtocol,
  propertiesToCheck,
  soundSymmetryFor,
  withBuiltInProperties,
} from './invariants/selection.js';
import { type AppliedReductions, IRREDUCIBLE_PROPERTIES } from './space/reduce.js';
import { buildStateSpace, type StateSpace } from './space/space.js';
import type { Symmetry } from './space/symmetry.js';
import { planSweepLayout, type SweepLayout } from './sweep/sweep-layout.js';
import { Sweep } from './sweep/sweep.js';

export interface ExploreOptions extends SearchLimits {
  /**
   * The properties to check. The safety properties that decide the verdict are always checked too:
   * Agreement and Validity, or NoLostUpdate and AppliedOnce for a register. Custom properties are
   * allowed. Default: all properties of the model.
   */
  readonly properties?: readonly Property[];
  /**
   * The symmetry reduction to apply. Default: full. Symmetry reduction is turned off if a custom
   * property is not declared symmetric. Only custom-cluster.ts verifies such declarations.
   */
  readonly symmetry?: Symmetry;
  /** Whether to explore the whole state space even after a safety violation. Default: false. */
  readonly exhaust?: boolean;
  /**
   * The names of the properties whose violation ends the search. Default: Agreement and Validity.
   */
  readonly until?: readonly string[];
  /**
   * Whether to skip states and steps that are not needed to find any violation (see
   * space/reduce.ts). Default: false. The results are the same, except that the property
   * FreshBallotDecides is not checked. State and step counts refer to the reduced state space. A
   * counterexample may contain more prepare messages than the shortest one, but none of its actions
   * can be removed.
   */
  readonly reduce?: boolean;
  /** The state to explore from. Default: the initial state. */
  readonly start?: Cluster;
  /**
   * Set to false to use only breadth-first search, instead of enumerating states in bitsets or
   * counting them combinatorially. Default: true. The results are the same. Breadth-first search
   * has the advantage that, if interrupted, it has covered all runs up to some length.
   */
  readonly sweep?: boolean;
}

export interface PropertyResult {
  readonly name: string;
  readonly kind: Property['kind'];
  /**
   * Whether the property holds. Null means unknown: the search was incomplete, or the state-space
   * reduction removed information that the property needs.
   */
  readonly holds: boolean | null;
  /** A shortest counterexample, if the property is violated. */
  readonly run?: Run;
  readonly because?: string;
}

export interface Exploration {
  readonly verdict: Verdict;
  readonly distinct: number;
  /**
   * The search depth, as the TLC model checker reports it: the number of states on a shortest path
   * to the most distant state.
   */
  readonly depth: number;
  readonly transitions: number;
  readonly actions: ActionCounts;
  /** A histogram of states by out-degree. The last bucket also counts all higher degrees. */
  readonly degrees: Float64Array;
  /** True if every state within the bounds was explored. */
  readonly complete: boolean;
  /** The resource limit that ended the search early, or null if no limit was reached. */
  readonly limit: StopReason | null;
  /** The number of states that were found but not expanded. */
  readonly frontier: number;
  /**
   * The number of states that bitset enumeration visited before it was interrupted. Violations in
   * these states are reported, but the states are not included in any other count.
   */
  readonly glimpsed: number;
  /** The length up to which every run was explored, in actions. */
  readonly exploredLength: number;
  /** Whether symmetry reduction was applied to acceptors and to values. */
  readonly merged: { readonly acceptors: boolean; readonly values: boolean };
  /** The reductions that were proved sound and applied, or null if none was requested. */
  readonly reduced: AppliedReductions | null;
  readonly properties: readonly PropertyResult[];
  /** The memory used to store states, in bytes. */
  readonly bytes: number;
}

const isReduced = ({ appliedReductions }: StateSpace): boolean =>
  appliedReductions !== null && (appliedReductions.prepares || appliedReductions.steps);
const isStepInvariant = (property: Property): property is StepInvariant => property.kind === 'step';

/**
 * Explores the protocol exhaustively. Throws LimitError if the bounds are too large for the engine.
 */
export function explore(
  protocol: Synod,
  options: ExploreOptions = {},
  countStrategy?: CountStrategy,
): Exploration {
  const plan = planExploration(protocol, options);
  return buildExploration(
    plan,
    runToCompletion(runStrategies(plan, options, { count: countStrategy })),
  );
}

/** Like `explore` with `sweep: false`, but a bundle that calls only this omits the sweep's code. */
export function exploreBreadthFirst(protocol: Synod, options: ExploreOptions): Exploration {
  const plan = planExploration(protocol, options);
  const search = new Search({ space: plan.space, goal: plan.goal, limits: options });
  return buildExploration(plan, outcomeOf(search, runToCompletion(search.run())));
}

const outcomeOf = ({ partition }: Search, result: SearchResult): StrategyOutcome => ({
  result,
  tallies: [partition],
  filterInLevel: (keys, level) => partition.filterInLevel(keys, level),
});

/**
 * A strategy that counts states instead of visiting them. It returns null if the space cannot be
 * counted. Callers inject it because count/count.ts takes longer to load than a small exploration
 * takes to run.
 */
export type CountStrategy = (
  space: StateSpace,
  goal: SearchGoal,
  maxBytes: number,
) => Generator<Progress, StrategyOutcome | null>;

/**
 * The number of states that breadth-first search explores before the engine tries a faster
 * strategy: combinatorial counting (`count`) or bitset enumeration (`sweep`). If the faster
 * strategy is interrupted, the result reports what the initial search covered.
 */
const PROBE_STATES = { count: 1 << 8, sweep: 1 << 12 };
/**
 * The default memory limit for the counting strategy and the sweep (bitset enumeration) strategy.
 */
const DEFAULT_MAX_BYTES = 2 ** 31;

/**
 * A strategy that enumerates the states in bitsets, yielding periodically. It returns null if it
 * cannot handle the state space, and a partial result if it is interrupted.
 */
export type SweepStrategy = () => Generator<undefined, StrategyOutcome | PartialSweep | null>;

interface Strategies extends Pick<SearchOptions, 'save' | 'wantsToSave'> {
  readonly count?: CountStrategy | undefined;
  readonly sweep?: SweepStrategy;
}

/**
 * Runs a short breadth-first search. If that search does not finish, tries combinatorial counting
 * and then bitset enumeration. If neither applies, continues the search. Yields periodically so
 * that the caller can stay responsive.
 */
export function* runStrategies(
  plan: ExplorationPlan,
  limits: StrategyLimits,
  {
    count,
    sweep = () => sweepOnOneThread(plan, planSweep(plan, limits), limits),
    ...checkpointHooks
  }: Strategies = {},
): Generator<undefined, StrategyOutcome> {
  const search = setUpWithin(
    limits,
    () => new Search({ space: plan.space, goal: plan.goal, limits, ...checkpointHooks }),
  );
  const rounds = search.run();
  let partialSweep: PartialSweep | null = null;
  let pendingCount = canSweep(limits) ? count : undefined;
  for (let isSweepPending = canSweep(limits); ;) {
    const { done, value } = rounds.next();
    if (done) return addPartialSweep(outcomeOf(search, value), partialSweep);
    yield;
    if (pendingCount !== undefined && search.partition.storedCount >= PROBE_STATES.count) {
      const countResult = yield* runUntilInterrupted(
        pendingCount(plan.space, plan.goal, limits.maxBytes ?? DEFAULT_MAX_BYTES),
        limits,
      );
      if (countResult !== null) return countResult;
      pendingCount = undefined;
    }
    if (!isSweepPending || search.partition.storedCount < PROBE_STATES.sweep) continue;
    isSweepPending = false;
    const sweepResult = yield* sweep();
    if (sweepResult !== null && 'result' in sweepResult) return sweepResult;
    partialSweep = sweepResult;
  }
}

/**
 * Merges the counterexamples and witnesses from an interrupted bitset enumeration into the result
 * of an incomplete breadth-first search.
 */
function addPartialSweep(
  searchOutcome: StrategyOutcome,
  partialSweep: PartialSweep | null,
): StrategyOutcome {
  const { result, filterInLevel } = searchOutcome;
  if (partialSweep === null || result.limit === null) return searchOutcome;
  const extraFindings = partialSweep.findings.filter(
    ({ property }) =>
      !result.findings.some((existingFinding) => existingFinding.property === property),
  );
  return {
    ...searchOutcome,
    partialSweepStates: partialSweep.visitedCount,
    result: { ...result, findings: [...result.findings, ...extraFindings] },
    filterInLevel: (keys, level) => [
      ...filterInLevel(keys, level),
      ...partialSweep.filterInLevel(keys, level),
    ],
  };
}

type StrategyLimits = SearchLimits & SetupLimits & Pick<ExploreOptions, 'sweep'>;

/**
 * Returns whether the options allow combinatorial counting and bitset enumeration. Only
 * breadth-first search can honour `maxStates`.
 */
export const canSweep = ({ sweep, maxStates }: StrategyLimits): boolean =>
  sweep !== false && maxStates === undefined;

export const planSweep = (
  { space }: ExplorationPlan,
  { maxBytes = DEFAULT_MAX_BYTES }: SearchLimits,
): SweepLayout | null => planSweepLayout(space, maxBytes);

export function* sweepOnOneThread(
  plan: ExplorationPlan,
  sweepLayout: SweepLayout | null,
  limits: SearchLimits,
): ReturnType<SweepStrategy> {
  if (sweepLayout === null) return null;
  const sweep = new Sweep(plan.space, plan.goal, sweepLayout);
  const sweepTally = yield* runUntilInterrupted(sweep.run(), limits);
  return sweepTally === null
    ? sweep.partialResult([sweep.threadResult])
    : sweep.combineThreadResults([sweepTally]);
}

/** Runs a generator to completion. Returns null if it is interrupted or runs out of memory. */
export function* runUntilInterrupted<T>(
  generator: Generator<Progress, T>,
  { interrupted, progress }: SearchLimits,
): Generator<undefined, T | null> {
  for (;;) {
    const iteration = nullIfOutOfMemory(() => generator.next());
    if (iteration === null) return null;
    const { done, value } = iteration;
    if (done) return value;
    if ((interrupted?.() ?? null) !== null) return null;
    progress?.(value);
    yield;
  }
}

/** Returns the result of `action`, or null if it runs out of memory. */
export function nullIfOutOfMemory<T>(action: () => T): T | null {
  try {
    return action();
  } catch (error) {
    if (isOutOfMemory(error)) return null;
    throw error;
  }
}

/** The state space to explore and the properties to check in it. */
export interface ExplorationPlan {
  readonly space: StateSpace;
  readonly goal: SearchGoal;
  /** The properties that the caller asked for. The safety properties are checked in addition. */
  readonly requestedProperties: readonly Property[];
}

export function planExploration(
  protocol: Synod,
  options: ExploreOptions,
  onProgress?: TaskListener,
): ExplorationPlan {
  const builtInProperties = propertiesOf(protocol);
  const requestedProperties = adaptToProtocol(protocol, options.properties ?? builtInProperties);
  const checkedProperties = propertiesToCheck(protocol, requestedProperties).map((property) =>
    toCheckedForm(protocol, property),
  );
  const space = buildStateSpace(
    protocol,
    soundSymmetryFor(options.symmetry ?? 'full', checkedProperties),
    checkedProperties.filter(isStepInvariant),
    options.start,
    options.reduce,
    onProgress,
  );
  const isSkippedByReduction = (property: Property): boolean =>
    isReduced(space) &&
    (IRREDUCIBLE_PROPERTIES.has(property.name) || !builtInProperties.includes(property));
  const properties = checkedProperties.filter((property) => !isSkippedByReduction(property));
  const stoppingProperties = options.until ?? safetyPropertyNames(protocol);
  const shouldStopAt = (name: string): boolean =>
    options.exhaust !== true && stoppingProperties.includes(name);
  return { space, goal: { properties, shouldStopAt }, requestedProperties };
}

/**
 * Builds the public exploration result, with verdict and counterexamples, from the raw outcome of
 * searching, enumerating or counting the states.
 */
export function buildExploration(
  { space, goal, requestedProperties }: ExplorationPlan,
  { result, tallies, filterInLevel, partialSweepStates = 0 }: StrategyOutcome,
): Exploration {
  const properties = withBuiltInProperties(space.protocol, requestedProperties)
    .filter(
      (property) =>
        requestedProperties.includes(property) ||
        result.findings.some((finding) => finding.property === property.name),
    )
    .map((property) =>
      goal.properties.some(({ name }) => name === property.name)
        ? buildPropertyResult(space, result, property, filterInLevel)
        : { name: property.name, kind: property.kind, holds: null },
    );
  const counts = sumArrays(tallies.map(({ counts: partitionCounts }) => partitionCounts));
  const actions = countActionsByKind(space, counts);
  return {
    verdict: verdictOf(space.protocol, result, properties),
    distinct: result.distinct,
    depth: result.levels.length,
    transitions: counts.reduce((sum, steps) => sum + steps, 0),
    actions,
    degrees: sumArrays(tallies.map(({ degrees }) => degrees)),
    complete: result.complete,
    limit: result.limit,
    exploredLength: result.exploredLength,
    frontier: result.frontier,
    glimpsed: partialSweepStates,
    merged: space.canonicalizer.appliedSymmetries,
    reduced: space.appliedReductions,
    properties,
    bytes: result.bytes,
  };
}

/** Returns the result of an exploration that a limit ended before its first state. */
export const unstartedExploration = (
  protocol: Synod,
  { properties = propertiesOf(protocol) }: ExploreOptions,
  limit: StopReason,
): Exploration => ({
  verdict: 'inconclusive',
  distinct: 0,
  depth: 0,
  transitions: 0,
  actions: noActions(),
  degrees: new Float64Array(1),
  complete: false,
  limit,
  exploredLength: 0,
  frontier: 0,
  glimpsed: 0,
  merged: { acceptors: false, values: false },
  reduced: null,
  properties: properties.map(({ name, kind }) => ({ name, kind, holds: null })),
  bytes: 0,
});

function countActionsByKind({ inputs }: StateSpace, counts: Float64Array): ActionCounts {
  const actions = { ...noActions(), prepare: counts.at(-2)!, accept: counts.at(-1)! };
  inputs.actions.forEach(
    ({ kind }, input) => (actions[kind] = (actions[kind] ?? 0) + counts[input]!),
  );
  return actions;
}

function buildPropertyResult(
  space: StateSpace,
  result: SearchResult,
  property: Property,
  levelFilter: LevelFilter,
): PropertyResult {
  const { name, kind } = property;
  const finding = result.findings.find((candidate) => candidate.property === name);
  if (kind === 'possibility')
    return { name, kind, holds: finding !== undefined ? true : result.complete ? false : null };
  if (finding === undefined) return { name, kind, holds: result.complete ? true : null };
  const rawRun = buildCounterexample(space, levelFilter, finding);
  const run = reorderForReading(
    space.protocol,
    isReduced(space)
      ? dropUnneededActions(space, rawRun, property)
      : withViolatingStep(space.protocol, rawRun, property),
  );
  return {
    name,
    kind,
    holds: false,
    run,
    because: describeViolation(space.protocol, property, run),
  };
}

/** Completes the counterexample of a custom step invariant, which ends before the violating step. */
export function withViolatingStep(protocol: Synod, run: Run, property: Property): Run {
  if (!isCustomStepInvariant(protocol, property)) return run;
  const { start, transitions } = run;
  const step = findViolatingTransition(protocol, transitions.at(-1)?.next ?? start, property);
  if (step === undefined)
    throw new Error(`Cannot reconstruct the step that violates ${property.name}.`);
  return { start, transitions: [...transitions, step] };
}

/**
 * Shortens a counterexample that was found with state-space reduction. Removes the unnecessary
 * prepare messages and the actions that depend only on those prepares.
 */
function dropUnneededActions(
  space: StateSpace,
  { start, transitions }: Run,
  property: StateInvariant | StepInvariant,
): Run {
  const actions = transitions.map(({ action }) => action);
  return replayActions(
    space,
    start,
    shortenCounterexample(space.protocol, start, actions, property),
  );
}

/** Describes the violation at the end of a counterexample. */
export function describeViolation(
  protocol: Synod,
  property: Property,
  run: Run,
  names: Names = namesOf(protocol),
): string {
  const lastTransition = run.transitions.at(-1);
  if (property.kind === 'state')
    return property.because(protocol, lastTransition?.next ?? run.start, names);
  if (property.kind === 'step' && lastTransition !== undefined)
    return property.because(run.transitions.at(-2)?.next ?? run.start, lastTransition, names);
  return '';
}

function verdictOf(
  protocol: Synod,
  result: SearchResult,
  properties: readonly PropertyResult[],
): Verdict {
  const safetyProperties = safetyPropertyNames(protocol);
  if (properties.some(({ name, holds }) => holds === false && safetyProperties.includes(name)))
    return 'unsafe';
  if (!result.complete) return 'inconclusive';
  return properties.some(({ holds }) => holds === false) ? 'deviates' : 'conforms';
}
