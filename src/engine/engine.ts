/**
 * Exhaustive exploration of a protocol within its bounds: what holds, what breaks and by which shortest run.
 *
 * To read the engine, begin with toy.ts: the same in forty lines, and slow. Then this file, which puts the rooms together: a cluster as
 * numbers (space/), what must hold of it (invariants/), the search that visits states one by one (search/), the sweep that needs no
 * search (sweep/), the count that needs no visits (count/), and the way from a finding back to a run (run/). random-walk.ts and state-graph.ts use the same tables. Apart from
 * them are several threads (threads/) and runs that never decide (liveness/).
 */
import type { Property, StateInvariant, StepInvariant } from '../../model/properties/properties.js';
import { promisesOf, propertiesOf } from '../../model/properties/invariants.js';
import { namesOf } from '../../model/names.js';
import type { Cluster, Synod } from '../../model/synod.js';
import type { Verdict } from '../../model/rules/rules.js';
import type { Names } from '../../model/words.js';
import type {
  ActionCounts,
  Explored,
  Glimpse,
  Limit,
  Progress,
  SearchGoal,
  SearchLimits,
  SearchOptions,
  SearchResult,
} from './bfs/search.js';
import { Search, added, isOutOfMemory, toItsEnd } from './bfs/search.js';
import { sheetsOf } from './sweep/sheets.js';
import type { Sheets } from './sweep/sheets.js';
import { Sweep } from './sweep/sweep.js';
import type { Run } from './counterexample/run.js';
import { replay, runTo } from './counterexample/run.js';
import type { Reduced } from './space/reduce.js';
import { NOT_REDUCIBLE } from './space/reduce.js';
import { asAsked, lookedAt, symmetryFor, withOwn } from './invariants/asked.js';
import { spaceOf } from './space/space.js';
import type { Space } from './space/space.js';
import type { Symmetry } from './space/symmetry.js';
import { tidy } from './counterexample/tidy.js';
import { shortened } from './counterexample/shorten.js';
import type { Among } from './bfs/levels.js';

export interface ExploreOptions extends SearchLimits {
  /**
   * What to look at besides Agreement and Validity (of a register: NoLostUpdate and AppliedOnce), which are always looked at: the verdict needs them. Properties of your own are
   * welcome; a step invariant sees the acceptor that takes the step, and of it what it has said. Default: all of the model.
   */
  readonly properties?: readonly Property[];
  /** Default: full. Nothing is merged if some property of your own may tell names apart. */
  readonly symmetry?: Symmetry;
  /** Go on after Agreement or Validity is broken, to the end of the space. Default: false. */
  readonly exhaust?: boolean;
  /** Names of the properties at which the search ends. Default: Agreement and Validity. */
  readonly until?: readonly string[];
  /**
   * Leaves out what no violation needs (see reduce.ts). The answers are the same, except that FreshBallotDecides is not
   * looked at. Counts are those of what is left; a run has no action that it could do without, and may yet be longer than
   * the shortest, by prepares. Default: false.
   */
  readonly reduce?: boolean;
  /** Where to start. Default: the initial state. */
  readonly start?: Cluster;
  /** False: only search. Default: true. The results are the same; a search that is ended early has covered all short runs. */
  readonly sweep?: boolean;
}

export interface PropertyResult {
  readonly name: string;
  readonly kind: Property['kind'];
  /** Null: not known, for the search ended before it had seen everything, or leaves out what the property asks for. */
  readonly holds: boolean | null;
  /** The shortest run that breaks it; for a possibility, that shows it. */
  readonly run?: Run;
  readonly because?: string;
}

export interface Exploration {
  readonly verdict: Verdict;
  readonly distinct: number;
  /** As TLC counts it: the number of states on the longest shortest path. */
  readonly depth: number;
  readonly transitions: number;
  readonly actions: ActionCounts;
  /** How many states have so many steps out; the last number counts those with more. */
  readonly degrees: Float64Array;
  /** True if every state within the bounds was seen. */
  readonly complete: boolean;
  /** What ended the search before that, if it was not a finding. */
  readonly limit: Limit | null;
  /** States that were found but not expanded. */
  readonly frontier: number;
  /**
   * States that were met after that by a sweep, until it was interrupted: what breaks in them is told, nothing is claimed
   * of them otherwise, and no other number counts them.
   */
  readonly glimpsed: number;
  /** Every run of at most this many actions was explored. */
  readonly exploredLength: number;
  /** Renamings under which states were merged. */
  readonly merged: { readonly acceptors: boolean; readonly values: boolean };
  /** What was left out, as far as it could be proved; null if nothing was to be. */
  readonly reduced: Reduced | null;
  readonly properties: readonly PropertyResult[];
  /** Memory held for states, in bytes. */
  readonly bytes: number;
}

const isReduced = ({ reduced }: Space): boolean =>
  reduced !== null && (reduced.prepares || reduced.steps);
const isStep = (property: Property): property is StepInvariant => property.kind === 'step';

/** Explores exhaustively. Throws LimitError if the bounds do not fit into the engine. */
export function explore(
  protocol: Synod,
  options: ExploreOptions = {},
  count?: Counting,
): Exploration {
  const plan = planOf(protocol, options);
  return explorationOf(plan, toItsEnd(exploring(plan, options, { count })));
}

/** Adds up the states instead of visiting them; null if that is not possible: see count/count.ts, which is larger than all of a small exploration. */
export type Counting = (
  space: Space,
  goal: SearchGoal,
  maxBytes: number,
) => Generator<Progress, Explored | null>;

/** States that are searched before a count begins, and before a sweep does: what is known of them is said when that is interrupted. */
const PROBED = { count: 1 << 8, sweep: 1 << 12 };
/** For the states of a sweep, in bytes, if nothing else is said. */
const SWEPT_BYTES = 2 ** 31;

/** Sweeps the space: null if it cannot, a glimpse if it was interrupted. Yields now and then. */
export type Sweeping = () => Generator<undefined, Explored | Glimpse | null>;

interface Ways extends Pick<SearchOptions, 'save' | 'wantsToSave'> {
  readonly count?: Counting | undefined;
  readonly sweeping?: Sweeping;
}

/** Searches a little; if that is not the end, counts or sweeps the whole space, and if that is not possible goes on searching. Yields now and then. */
export function* exploring(
  plan: Plan,
  limits: Limits,
  {
    count,
    sweeping = () => sweepingAlone(plan, sheetsFor(plan, limits), limits),
    ...saving
  }: Ways = {},
): Generator<undefined, Explored> {
  const search = new Search({ space: plan.space, goal: plan.goal, limits, ...saving });
  const rounds = search.run();
  let glimpse: Glimpse | null = null;
  let untried = maySweep(limits) ? count : undefined;
  for (let probing = maySweep(limits); ;) {
    const { done, value } = rounds.next();
    if (done)
      return withGlimpse(
        {
          result: value,
          tallies: [search.part],
          among: (keys, level) => search.part.among(keys, level),
        },
        glimpse,
      );
    yield;
    if (untried !== undefined && search.part.stored >= PROBED.count) {
      const counted = yield* untilInterrupted(
        untried(plan.space, plan.goal, limits.maxBytes ?? SWEPT_BYTES),
        limits,
      );
      if (counted !== null) return counted;
      untried = undefined;
    }
    if (!probing || search.part.stored < PROBED.sweep) continue;
    probing = false;
    const swept = yield* sweeping();
    if (swept !== null && 'result' in swept) return swept;
    glimpse = swept;
  }
}

/** What the interrupted sweep had found is not lost, if the search does not come to its end either. */
function withGlimpse(searched: Explored, glimpse: Glimpse | null): Explored {
  const { result, among } = searched;
  if (glimpse === null || result.limit === null) return searched;
  const more = glimpse.findings.filter(
    ({ property }) => !result.findings.some((known) => known.property === property),
  );
  return {
    ...searched,
    glimpsed: glimpse.met,
    result: { ...result, findings: [...result.findings, ...more] },
    among: (keys, level) => [...among(keys, level), ...glimpse.among(keys, level)],
  };
}

type Limits = SearchLimits & Pick<ExploreOptions, 'sweep'>;

/** A limit on states is one of a search: it is told how far it came. */
export const maySweep = ({ sweep, maxStates }: Limits): boolean =>
  sweep !== false && maxStates === undefined;

export const sheetsFor = (
  { space }: Plan,
  { maxBytes = SWEPT_BYTES }: SearchLimits,
): Sheets | null => sheetsOf(space, maxBytes);

export function* sweepingAlone(
  plan: Plan,
  sheets: Sheets | null,
  limits: SearchLimits,
): ReturnType<Sweeping> {
  if (sheets === null) return null;
  const sweep = new Sweep(plan.space, plan.goal, sheets);
  const part = yield* untilInterrupted(sweep.run(), limits);
  return part === null ? sweep.glimpse([sweep.part]) : sweep.sum([part]);
}

/** Goes on to the end; null if it was interrupted, or there was no memory left. */
export function* untilInterrupted<T>(
  passes: Generator<Progress, T>,
  { interrupted, progress }: SearchLimits,
): Generator<undefined, T | null> {
  for (;;) {
    const next = orOutOfMemory(() => passes.next());
    if (next === null) return null;
    const { done, value } = next;
    if (done) return value;
    if ((interrupted?.() ?? null) !== null) return null;
    progress?.(value);
    yield;
  }
}

/** Null if there was no memory left. */
export function orOutOfMemory<T>(act: () => T): T | null {
  try {
    return act();
  } catch (error) {
    if (isOutOfMemory(error)) return null;
    throw error;
  }
}

/** What is to be searched, and for what. */
export interface Plan {
  readonly space: Space;
  readonly goal: SearchGoal;
  /** What was asked for; Agreement and Validity are watched besides. */
  readonly wanted: readonly Property[];
}

export function planOf(protocol: Synod, options: ExploreOptions): Plan {
  const own = propertiesOf(protocol);
  const wanted = asAsked(protocol, options.properties ?? own);
  const asked = lookedAt(protocol, wanted);
  const space = spaceOf(
    protocol,
    symmetryFor(options.symmetry ?? 'full', asked),
    asked.filter(isStep),
    options.start,
    options.reduce,
  );
  const isLeftOut = (property: Property): boolean =>
    isReduced(space) && (NOT_REDUCIBLE.has(property.name) || !own.includes(property));
  const properties = asked.filter((property) => !isLeftOut(property));
  const last = options.until ?? promisesOf(protocol);
  const stopAt = (name: string): boolean => options.exhaust !== true && last.includes(name);
  return { space, goal: { properties, stopAt }, wanted };
}

/** What is to be said about it. */
export function explorationOf(
  { space, goal, wanted }: Plan,
  { result, tallies, among, glimpsed = 0 }: Explored,
): Exploration {
  const properties = withOwn(space.protocol, wanted)
    .filter(
      (property) =>
        wanted.includes(property) ||
        result.findings.some((finding) => finding.property === property.name),
    )
    .map((property) =>
      goal.properties.includes(property)
        ? resultOf(space, result, property, among)
        : { name: property.name, kind: property.kind, holds: null },
    );
  const counts = added(tallies.map(({ counts: part }) => part));
  const actions = actionCounts(space, counts);
  return {
    verdict: verdictOf(space.protocol, result, properties),
    distinct: result.distinct,
    depth: result.levels.length,
    transitions: counts.reduce((sum, steps) => sum + steps, 0),
    actions,
    degrees: added(tallies.map(({ degrees }) => degrees)),
    complete: result.complete,
    limit: result.limit,
    exploredLength: result.exploredLength,
    frontier: result.frontier,
    glimpsed,
    merged: space.canonical.applied,
    reduced: space.reduced,
    properties,
    bytes: result.bytes,
  };
}

function actionCounts({ inputs }: Space, counts: Float64Array): ActionCounts {
  const actions: ActionCounts = {
    prepare: counts.at(-2)!,
    promise: 0,
    accept: counts.at(-1)!,
    vote: 0,
    crash: 0,
    act: 0,
  };
  inputs.actions.forEach(
    ({ kind }, input) => (actions[kind] = (actions[kind] ?? 0) + counts[input]!),
  );
  return actions;
}

function resultOf(
  space: Space,
  result: SearchResult,
  property: Property,
  among: Among,
): PropertyResult {
  const { name, kind } = property;
  const finding = result.findings.find((candidate) => candidate.property === name);
  if (kind === 'possibility')
    return { name, kind, holds: finding !== undefined ? true : result.complete ? false : null };
  if (finding === undefined) return { name, kind, holds: result.complete ? true : null };
  const found = runTo(space, among, finding);
  const run = tidy(space.protocol, isReduced(space) ? needed(space, found, property) : found);
  return { name, kind, holds: false, run, because: becauseOf(space.protocol, property, run) };
}

/** Without the prepares that it does not need, and whatever only they made useful. */
function needed(
  space: Space,
  { start, transitions }: Run,
  property: StateInvariant | StepInvariant,
): Run {
  const actions = transitions.map(({ action }) => action);
  return replay(space, start, shortened(space.protocol, start, actions, property));
}

/** What is wrong at the end of a run that breaks the property. */
export function becauseOf(
  protocol: Synod,
  property: Property,
  run: Run,
  names: Names = namesOf(protocol),
): string {
  const last = run.transitions.at(-1);
  if (property.kind === 'state') return property.because(protocol, last?.next ?? run.start, names);
  if (property.kind === 'step' && last !== undefined)
    return property.because(run.transitions.at(-2)?.next ?? run.start, last, names);
  return '';
}

function verdictOf(
  protocol: Synod,
  result: SearchResult,
  properties: readonly PropertyResult[],
): Verdict {
  const promised = promisesOf(protocol);
  if (properties.some(({ name, holds }) => holds === false && promised.includes(name)))
    return 'unsafe';
  if (!result.complete) return 'inconclusive';
  return properties.some(({ holds }) => holds === false) ? 'deviates' : 'conforms';
}
