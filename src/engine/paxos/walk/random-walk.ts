/**
 * Seeded random walks of a `Synod`, for bounds too large to explore exhaustively. Each violation is
 * replayed and shortened in the model (see random-walk.slow.test.ts). Random walks can find
 * violations but never prove their absence.
 */

import { propertiesOf } from '../../../../model/properties/invariants.js';
import type { Property } from '../../../../model/properties/properties.js';
import { type Action, type Synod, initialCluster } from '../../../../model/synod.js';
import { type WalkCounts, type WalkOptions, runWalks } from '../../general/random/walk-loop.js';
import {
  type SetupLimits,
  type StopReason,
  SetupStopped,
  setUpWithin,
} from '../../search-limits.js';
import { type ActionCounts, noActions } from '../bfs/search.js';
import { reorderForReading } from '../counterexample/reorder.js';
import { type Run, replayActions } from '../counterexample/run.js';
import { shortenCounterexample } from '../counterexample/shorten.js';
import { describeViolation, withViolatingStep } from '../engine.js';
import { toCheckedForm } from '../invariants/outgoing-steps.js';
import { adaptToProtocol, propertiesToCheck } from '../invariants/selection.js';
import { ModelStepper } from './model-stepper.js';
import type { SynodStepper, WalkFinding } from './synod-stepper.js';
import { TabulatedStepper } from './tabulated-stepper.js';

export interface SynodWalkOptions extends WalkOptions, SetupLimits {
  /** The properties to check besides Agreement and Validity. Default: all. */
  readonly properties?: readonly Property[];
  /** The maximum number of distinct states to count. The default depends on the stepper. */
  readonly maxDistinct?: number;
}

export interface WalkPropertyResult {
  readonly name: string;
  readonly kind: Property['kind'];
  /**
   * False if a random walk violated the property. True if it is a reachability property and a walk
   * satisfied it. Otherwise null (unknown).
   */
  readonly holds: boolean | null;
  /**
   * The shortened counterexample. No action can be removed from it, but a shorter one may exist.
   */
  readonly run?: Run;
  readonly because?: string;
  /** The 1-based number of the random walk that produced the counterexample or witness. */
  readonly walk?: number;
  /**
   * The number of actions in the counterexample or witness as the random walk found it, before it
   * was shortened.
   */
  readonly foundLength?: number;
}

export interface WalkResult extends Readonly<WalkCounts> {
  /**
   * `unsafe` if a safety property was violated, else `inconclusive`: random walks prove nothing.
   */
  readonly verdict: 'unsafe' | 'inconclusive';
  /** The number of distinct states visited. It is a lower bound unless `exact` is true. */
  readonly distinct: { readonly count: number; readonly exact: boolean };
  readonly actions: ActionCounts;
  /**
   * The number of distinct actions that can change a state. `never` lists those that no walk took.
   */
  readonly kinds: number;
  readonly never: readonly Action[];
  readonly properties: readonly WalkPropertyResult[];
}

/**
 * Runs random walks, choosing uniformly among the state-changing steps. Throws LimitError if the
 * bounds are too large for the engine.
 */
export function* walkSynod(
  protocol: Synod,
  options: SynodWalkOptions,
): Generator<undefined, WalkResult> {
  const checkedProperties = propertiesToCheck(
    protocol,
    adaptToProtocol(protocol, options.properties ?? propertiesOf(protocol)),
  );
  const checkedForms = checkedProperties.map((property) => toCheckedForm(protocol, property));
  let stepper: SynodStepper;
  try {
    stepper = setUpWithin(options, () =>
      isTooLargeToTabulate(protocol)
        ? new ModelStepper(protocol, checkedForms, options.maxDistinct)
        : new TabulatedStepper(protocol, checkedForms, options.maxDistinct),
    );
  } catch (error) {
    if (!(error instanceof SetupStopped)) throw error;
    return unstartedWalks(checkedProperties, error.limit);
  }
  const counts = yield* runWalks(stepper, options);
  const { firstFindings, visitedStates, maxDistinctStates } = stepper;
  const timesTaken = stepper.countActions();
  const actions = noActions();
  for (const [{ kind }, times] of timesTaken) actions[kind] = (actions[kind] ?? 0) + times;
  const properties = checkedProperties.map((property, index) =>
    buildPropertyResult(protocol, firstFindings.get(checkedForms[index]!), property),
  );
  return {
    verdict: stepper.isUnsafe ? 'unsafe' : 'inconclusive',
    ...counts,
    distinct: { count: visitedStates.size, exact: visitedStates.size < maxDistinctStates },
    actions,
    kinds: timesTaken.size,
    never: [...timesTaken.keys()].filter((action) => timesTaken.get(action) === 0),
    properties,
  };
}

const unstartedWalks = (properties: readonly Property[], limit: StopReason): WalkResult => ({
  verdict: 'inconclusive',
  walks: 0,
  steps: 0,
  longest: 0,
  limit,
  distinct: { count: 0, exact: true },
  actions: noActions(),
  kinds: 0,
  never: [],
  properties: properties.map(({ name, kind }) => ({ name, kind, holds: null })),
});

/**
 * Returns whether a replicated log has so many acceptor states that tabulating them takes seconds.
 */
const isTooLargeToTabulate = ({ slots, ballots, values }: Synod): boolean =>
  slots !== undefined && (values / slots + 1) ** (slots * ballots) * 2 ** ballots > 50_000;

const MAX_REORDERED_ACTIONS = 500;

function buildPropertyResult(
  protocol: Synod,
  finding: WalkFinding | undefined,
  property: Property,
): WalkPropertyResult {
  const { name, kind } = property;
  if (finding === undefined) return { name, kind, holds: null };
  const start = initialCluster(protocol);
  const actions = withViolatingStep(
    protocol,
    replayActions({ protocol }, start, finding.actions),
    property,
  ).transitions.map(({ action }) => action);
  const location = { walk: finding.walk, foundLength: actions.length };
  if (property.kind === 'possibility') return { name, kind, holds: true, ...location };
  const shortenedRun = replayActions(
    { protocol },
    start,
    shortenCounterexample(protocol, start, actions, property),
  );
  // Reorder only short runs for readability. Reordering thousands of actions would take longer than
  // finding them, and a run of that length is unreadable anyway.
  const run =
    shortenedRun.transitions.length <= MAX_REORDERED_ACTIONS
      ? reorderForReading(protocol, shortenedRun)
      : shortenedRun;
  return {
    name,
    kind,
    holds: false,
    run,
    because: describeViolation(protocol, property, run),
    ...location,
  };
}
