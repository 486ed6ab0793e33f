/**
 * Searches for the safety impact of a violation. The model checker starts from the state just after
 * the offending event, with every node correct from then on, and looks for two chosen values. The
 * outcome decides whether the trace's verdict is `unsafe` or only `deviates`.
 */

import { chosenWasRequested } from '../../../model/properties/client-validity.js';
import { propertyNamed } from '../../../model/properties/invariants.js';
import { type Quorums, setOf } from '../../../model/quorum.js';
import {
  type SearchBounds,
  type ContinuationOptions,
  createCorrectProtocol,
} from '../../../model/rules/correct-protocol.js';
import { type Cluster, type Synod, messageHistoryOf } from '../../../model/synod.js';
import type { Ballot, Names, Value } from '../../../model/types.js';
import { plural } from '../../base/base.js';
import type { Run } from '../../engine/paxos/counterexample/run.js';
import { exploreBreadthFirst } from '../../engine/paxos/engine.js';
import { type LimitName, limitOf } from '../evidence/limits.js';
import type { CompiledTrace } from '../rules/compile.js';
import { renumberFastBallots, withAnyValue } from '../rules/fast-renumbering.js';
import { type SearchOutcome, searchQuorums } from './quorum-search.js';
import {
  relevantBallotFloor,
  withLatestBallots,
  withoutSettledBallots,
} from './relevant-ballots.js';
import { type Renumbering, renumber, withPrepares, namesOf } from './renumbering.js';
import {
  type ImpactSearchLimits,
  type StartState,
  usedBallotsAndValues,
  ballotWithoutPhase1,
  lowestPromise,
  withActiveBallotsOnly,
  withoutIrrelevantParts,
} from './start-state.js';
import { hasBallotBetween } from './unseen-ballots.js';

export type { ImpactSearchLimits };

/**
 * The largest model for the model checker. The search over quorums is far cheaper and runs first; the
 * model checker then looks for a shortest counterexample, or decides what that search left open.
 */
const MAX_ACCEPTORS = 5;
const MAX_BALLOTS = 6;
const MAX_VALUES = 3;
/** Once a counterexample is known, a shorter one is worth only this many states. */
const MAX_SHORTENING_STATES = 20_000;
/** With more ballots, the model checker may need seconds to prepare its first state. */
const MAX_SHORTENING_BALLOTS = 5;
/** A state of the search over quorums takes about this many times as long as one of the model checker. */
const QUORUM_STATE_COST = 20;
/**
 * The search uses at least three ballots, because some bugs need three ballots to cause a
 * disagreement. One example is an acceptor that does not raise its promise when it votes.
 */
const MIN_BALLOTS = 3;

export type Consequence =
  | {
      readonly kind: 'disagreement';
      /**
       * The property that the counterexample violates: `agreement` if two values are chosen or
       * decided, `validity` if the chosen value was requested by no client.
       */ readonly breaks: 'agreement' | 'validity';
      readonly bounds: SearchBounds;
      readonly run: Run;
      readonly protocol: Synod;
      readonly names: Names;
    }
  | {
      readonly kind: 'none';
      readonly bounds: SearchBounds;
      /** Set if a rule of the model shows without a search that the violation is harmless. */
      readonly reason?: string;
    }
  | UnknownImpact;

export interface UnknownImpact {
  readonly kind: 'unknown';
  readonly reason: string;
  /** The limit to raise, if one was reached. */
  readonly limit?: LimitName;
  /** Set if the search was stopped by its caller's deadline. */
  readonly isOutOfTime?: true;
}

/** Ranks the impacts by severity. Reports show the most severe one. */
export const IMPACT_SEVERITY: Readonly<Record<Consequence['kind'], number>> = {
  none: 0,
  unknown: 1,
  disagreement: 2,
};

/**
 * Returns up to three ballot lists for successive counterexample searches. The first list has the
 * trace's own ballots. The second adds a new highest ballot. The third also adds a new ballot
 * between each pair of neighbouring ballots above `floor`. Lists longer than `maxBallots` are
 * dropped; `requiredBallots` is the length of the third.
 */
function planSearchStages(
  compiledTrace: CompiledTrace,
  ballots: readonly Ballot[],
  floor: Ballot,
  maxBallots: number,
): { readonly requiredBallots: number; readonly stages: (readonly (Ballot | null)[])[] } {
  const { header } = compiledTrace.trace;
  const newBallotBetween = (
    lowerBallot: Ballot | undefined,
    upperBallot: Ballot | undefined,
  ): null[] =>
    hasBallotBetween(
      header,
      lowerBallot === undefined ? undefined : compiledTrace.tokenOf(lowerBallot),
      upperBallot === undefined ? undefined : compiledTrace.tokenOf(upperBallot),
    )
      ? [null]
      : [];
  const newHighestBallot = newBallotBetween(ballots.at(-1), undefined);
  const ballotsWithGapsFilled = [
    ...ballots.flatMap((ballot, index) => [
      ...(ballot <= floor ? [] : newBallotBetween(ballots[index - 1], ballot)),
      ballot,
    ]),
    ...newHighestBallot,
  ];
  const paddingBallots = Array.from(
    { length: Math.max(0, MIN_BALLOTS - ballots.length - newHighestBallot.length) },
    () => null,
  );
  const stages = [
    ballots,
    [...ballots, ...newHighestBallot, ...paddingBallots],
    ballotsWithGapsFilled,
  ].filter((stage) => stage.length > 0 && stage.length <= maxBallots);
  return { requiredBallots: ballotsWithGapsFilled.length, stages };
}

/**
 * A state from a trace, with consecutively numbered ballots and values, from which the model can
 * continue.
 */
export interface ContinuationStart {
  readonly start: Cluster;
  readonly decided: readonly Value[];
  readonly bounds: SearchBounds;
  readonly quorums: Quorums;
  readonly names: Names;
  /**
   * For each ballot of the model, its position in the trace's ballot order, or null if the trace
   * does not contain that ballot.
   */
  readonly ballots: readonly (Ballot | null)[];
}

/**
 * Converts a cluster state from a trace into a start state for the interactive teaching page,
 * adding a new highest ballot if one can exist. Returns null if the state is too large to explore
 * or has Fast Paxos ballots, which the page does not support.
 */
export function continuationStartOf(
  originalTrace: CompiledTrace,
  startState: StartState,
): ContinuationStart | null {
  if (originalTrace.fast !== undefined) return null;
  const { compiledTrace, reducedState } = withoutIrrelevantParts(originalTrace, startState);
  return (
    buildContinuationStart(compiledTrace, reducedState) ??
    buildContinuationStart(compiledTrace, withActiveBallotsOnly(reducedState))
  );
}

function buildContinuationStart(
  compiledTrace: CompiledTrace,
  reducedState: StartState,
): ContinuationStart | null {
  const { ballots, values: seenValues } = usedBallotsAndValues(reducedState);
  const { stages } = planSearchStages(
    compiledTrace,
    ballots,
    lowestPromise(reducedState),
    MAX_BALLOTS,
  );
  const stage = stages.find((candidate) => candidate.length > ballots.length) ?? stages[0];
  const bounds = {
    acceptors: compiledTrace.acceptors.length,
    ballots: stage?.length ?? Infinity,
    values: Math.max(2, seenValues.length),
  };
  if (stage === undefined || bounds.acceptors > MAX_ACCEPTORS || bounds.values > MAX_VALUES)
    return null;
  const renumbering = { ballots: stage, values: seenValues };
  return {
    start: renumber(withPrepares(reducedState.cluster), renumbering) as Cluster,
    decided: reducedState.decided.map((value) => seenValues.indexOf(value)),
    bounds,
    quorums: compiledTrace.quorums,
    names: namesOf(compiledTrace, renumbering),
    ballots: stage,
  };
}

/**
 * Searches for a continuation of the start state in which two values are chosen or decided. Prefers
 * counterexamples with the fewest ballots, and among those a short one.
 */
export function searchImpact(originalTrace: CompiledTrace, startState: StartState): Consequence {
  // Most acceptors refuse to vote in a slot that they have trimmed (compacted) from their
  // replicated log, so prefer a counterexample without a vote in a trimmed slot.
  const trimmedAcceptors = setOf(
    originalTrace.trace.events.flatMap(({ event }) =>
      'floor' in event ? originalTrace.acceptors.indexOf(event.at) : [],
    ),
  );
  const phase2 = originalTrace.quorums.phase2.filter((quorum) => (quorum & trimmedAcceptors) === 0);
  const outcome =
    trimmedAcceptors !== 0 &&
    phase2.length > 0 &&
    searchContinuation(
      { ...originalTrace, quorums: { ...originalTrace.quorums, phase2, symmetric: false } },
      startState,
    );
  return outcome && outcome.kind === 'disagreement'
    ? outcome
    : searchContinuation(originalTrace, startState);
}

function searchContinuation(originalTrace: CompiledTrace, startState: StartState): Consequence {
  const { compiledTrace, reducedState } = withoutIrrelevantParts(originalTrace, startState);
  // Search first with only the ballots that have a proposal, a vote or a current promise. That
  // smaller search is fast and finds most counterexamples.
  const activeState = withActiveBallotsOnly(reducedState);
  if (
    usedBallotsAndValues(activeState).ballots.length <
    usedBallotsAndValues(reducedState).ballots.length
  ) {
    const outcome = searchInStages(compiledTrace, activeState, false);
    if (outcome.kind === 'disagreement') return outcome;
  }
  const outcome = searchInStages(compiledTrace, reducedState, true);
  return outcome.kind === 'unknown' && isTooLarge(compiledTrace, reducedState)
    ? searchRelevantBallots(compiledTrace, reducedState)
    : outcome;
}

const limitIn = ({ limits }: StartState, name: LimitName): number => limitOf(limits?.limits, name);

function isTooLarge(compiledTrace: CompiledTrace, startState: StartState): boolean {
  const { ballots, values } = usedBallotsAndValues(startState);
  const maxBallots = limitIn(startState, 'impact-ballots');
  return (
    values.length > limitIn(startState, 'impact-values') ||
    planSearchStages(compiledTrace, ballots, lowestPromise(startState), maxBallots)
      .requiredBallots > maxBallots
  );
}

/**
 * Searches for a counterexample after dropping the old ballots that cannot affect the outcome. If
 * the result is still unknown, retries with only the highest ballots.
 */
export function searchRelevantBallots(
  compiledTrace: CompiledTrace,
  reducedState: StartState,
): Consequence {
  const relevantState = withoutSettledBallots(reducedState, compiledTrace.quorums);
  const outcome = searchInStages(
    compiledTrace,
    relevantState,
    true,
    relevantBallotFloor(relevantState.cluster, compiledTrace.quorums),
  );
  if (outcome.kind !== 'unknown') return outcome;
  const partialOutcome = searchLatestBallots(
    compiledTrace,
    relevantState,
    limitIn(relevantState, 'impact-ballots') - 1,
  );
  return partialOutcome?.kind === 'disagreement' ? partialOutcome : outcome;
}

/**
 * Searches with at most `maxBallots` of the trace's ballots, adding new ballots only above them.
 * The search is incomplete, so finding no counterexample proves nothing.
 */
export function searchLatestBallots(
  compiledTrace: CompiledTrace,
  startState: StartState,
  maxBallots: number,
): Consequence | undefined {
  for (let count = maxBallots; count > 0; count--) {
    const latestBallotsState = withLatestBallots(startState, count);
    if (usedBallotsAndValues(latestBallotsState).ballots.length <= maxBallots)
      return searchInStages(compiledTrace, latestBallotsState, false);
  }
  return undefined;
}

/**
 * Runs searches with more and more ballots until one finds a counterexample or reaches a limit.
 * With `fillsGaps`, new ballots are also inserted between the trace's ballots.
 */
function searchInStages(
  compiledTrace: CompiledTrace,
  startState: StartState,
  fillsGaps: boolean,
  lowestRelevantBallot = lowestPromise(startState),
): Consequence {
  const floor = Math.max(lowestRelevantBallot, ballotWithoutPhase1(compiledTrace, startState));
  const { ballots, values: allValues } = usedBallotsAndValues(startState);
  const seenValues = allValues.filter((value) => value !== compiledTrace.fast?.anyValue);
  const { unrequestedValues = [] } = startState;
  // Leaders need at least one requested value that they may propose.
  const values = Math.max(
    2,
    seenValues.length + (seenValues.every((value) => unrequestedValues.includes(value)) ? 1 : 0),
  );
  const acceptors = compiledTrace.acceptors.length;
  const limitReached = (limit: LimitName, unit: string, detail: string): Consequence => ({
    kind: 'unknown',
    limit,
    reason: `the counterexample search is limited to ${plural(limitIn(startState, limit), unit)}, ${detail}`,
  });
  if (values > limitIn(startState, 'impact-values'))
    return limitReached('impact-values', 'value', `but this violation involves ${values}`);
  const maxBallots = limitIn(startState, 'impact-ballots');
  const indicesOf = (subset: readonly Value[]): Value[] =>
    subset.flatMap((value) => (seenValues.includes(value) ? [seenValues.indexOf(value)] : []));
  const { requiredBallots, stages } = planSearchStages(compiledTrace, ballots, floor, maxBallots);
  const tooManyBallots = limitReached(
    'impact-ballots',
    'ballot',
    `but this violation needs ${requiredBallots}`,
  );
  let outcome = tooManyBallots;
  for (const stage of fillsGaps ? stages : stages.slice(0, 2)) {
    const renumbering = { ballots: stage, values: withAnyValue(seenValues, values, compiledTrace) };
    const start = renumber(withPrepares(startState.cluster), renumbering) as Cluster;
    outcome = exploreContinuation(
      compiledTrace,
      renumbering,
      start,
      {
        quorums: renumberFastBallots(compiledTrace.quorums, stage),
        bounds: { acceptors, ballots: stage.length, values },
        decided: indicesOf(startState.decided),
        unrequestedValues: indicesOf(unrequestedValues),
      },
      startState.limits,
    );
    if (outcome.kind !== 'none') return outcome;
  }
  return requiredBallots <= maxBallots ? outcome : tooManyBallots;
}

function exploreContinuation(
  compiledTrace: CompiledTrace,
  renumbering: Renumbering,
  start: Cluster,
  options: ContinuationOptions,
  {
    isLate = (): boolean => false,
    limits,
    maxStates = limitOf(limits, 'impact-states'),
  }: ImpactSearchLimits = {},
): Consequence {
  const { bounds } = options;
  const protocol = createCorrectProtocol(options);
  const fitsModelChecker =
    bounds.acceptors <= MAX_ACCEPTORS &&
    bounds.ballots <= MAX_BALLOTS &&
    bounds.values <= MAX_VALUES;
  let quorumStates = 0;
  const isOutOfStates = (): boolean => quorumStates * QUORUM_STATE_COST > maxStates;
  let outcome = searchQuorums(protocol, start, options, (stateCount) => {
    quorumStates = stateCount;
    return isOutOfStates() || isLate();
  });
  const needsModelChecker =
    outcome.run === undefined ? !outcome.isComplete : bounds.ballots <= MAX_SHORTENING_BALLOTS;
  if (fitsModelChecker && needsModelChecker) {
    const stateLimit =
      outcome.run === undefined ? maxStates : Math.min(maxStates, MAX_SHORTENING_STATES);
    const modelOutcome = modelCheck(protocol, start, options, stateLimit, isLate);
    if (outcome.run === undefined || modelOutcome.run !== undefined) outcome = modelOutcome;
  }
  const { run, isComplete } = outcome;
  if (run !== undefined) {
    const end = run.transitions.at(-1)?.next ?? start;
    const breaks =
      protocol.learner(messageHistoryOf(protocol, end)).length > 1 ? 'agreement' : 'validity';
    const names = namesOf(compiledTrace, renumbering);
    return { kind: 'disagreement', breaks, bounds, run, protocol, names };
  }
  if (isComplete) return { kind: 'none', bounds };
  if (isLate())
    return {
      kind: 'unknown',
      reason: 'the counterexample search ran out of time',
      isOutOfTime: true,
    };
  return fitsModelChecker || isOutOfStates()
    ? {
        kind: 'unknown',
        limit: 'impact-states',
        reason:
          `the counterexample search reached its limit of ${maxStates} states ` +
          `(${bounds.acceptors} acceptors, ${bounds.ballots} ballots, ${bounds.values} values)`,
      }
    : {
        kind: 'unknown',
        reason:
          'an acceptor may promise a ballot twice, which the counterexample search for large Fast Paxos clusters does not cover',
      };
}

function modelCheck(
  protocol: Synod,
  start: Cluster,
  { decided, unrequestedValues = [] }: ContinuationOptions,
  maxStates: number,
  isLate: () => boolean,
): SearchOutcome {
  const validity = {
    ...chosenWasRequested((value) => !unrequestedValues.includes(value)),
    symmetric: true, // in the acceptors, which is the only symmetry that is used with it
  };
  const properties = [
    propertyNamed('Agreement')!,
    ...(unrequestedValues.length > 0 ? [validity] : []),
  ];
  // Values that are already decided, or that no client requested, are not interchangeable with
  // other values. Symmetry reduction over values would therefore hide counterexamples.
  const symmetry = decided.length + unrequestedValues.length > 0 ? 'acceptors' : 'full';
  const result = exploreBreadthFirst(protocol, {
    start,
    properties,
    maxStates,
    symmetry,
    until: properties.map(({ name }) => name),
    interrupted: () => (isLate() ? 'time' : null),
  });
  const [run] = properties.flatMap(
    ({ name }) => result.properties.find((property) => property.name === name)?.run ?? [],
  );
  return { run, isComplete: result.complete };
}
