/**
 * Searches for the safety impact of a violation. The model checker starts from the state just after
 * the offending event, with every node correct from then on, and looks for two chosen values. The
 * outcome separates `unsafe` from `deviates`.
 */
import { chosenValues } from '../../../model/learner.js';
import type { Quorums } from '../../../model/quorum.js';
import { setOf } from '../../../model/quorum.js';
import type { Property } from '../../../model/properties/properties.js';
import type { Cluster, Synod } from '../../../model/synod.js';
import { messageHistoryOf } from '../../../model/synod.js';
import type { Ballot, Names, Value } from '../../../model/types.js';
import { explore } from '../../engine/engine.js';
import type { Run } from '../../engine/counterexample/run.js';
import { propertyNamed } from '../../../model/properties/invariants.js';
import type { CompiledTrace } from '../rules/compile.js';
import type { SearchBounds, ContinuationOptions } from './correct-protocol.js';
import { renumberFastBallots, withAnyValue } from '../rules/fast-renumbering.js';
import { createCorrectProtocol } from './correct-protocol.js';
import { hasBallotBetween } from './unseen-ballots.js';
import {
  relevantBallotFloor,
  withLatestBallots,
  withoutSettledBallots,
} from './relevant-ballots.js';
import type { ImpactSearchLimits, StateSnapshot } from './snapshot.js';
import {
  usedBallotsAndValues,
  lowestPromise,
  withActiveBallotsOnly,
  withoutIrrelevantParts,
} from './snapshot.js';
import type { Renumbering } from './renumbering.js';
import { renumber, withPrepares, namesOf } from './renumbering.js';

export type { ImpactSearchLimits };

/** The largest model in which an impact is searched for. */
const MAX_ACCEPTORS = 5;
const MAX_BALLOTS = 6;
const MAX_VALUES = 3;
const MAX_STATES = 1_000_000;
/** Fewer ballots can hide a bug: mutant A1 is safe with two. */
const MIN_BALLOTS = 3;

export type Consequence =
  | {
      readonly kind: 'disagreement';
      /**
       * The property that the run violates: two values are chosen or decided, or one that no client
       * requested.
       */ readonly breaks: 'agreement' | 'validity';
      readonly bounds: SearchBounds;
      readonly run: Run;
      readonly protocol: Synod;
      readonly names: Names;
    }
  | { readonly kind: 'none'; readonly bounds: SearchBounds }
  | { readonly kind: 'unknown'; readonly reason: string };

/** Ranks the impacts by severity. Reports show the most severe one. */
export const IMPACT_SEVERITY: Readonly<Record<Consequence['kind'], number>> = {
  none: 0,
  unknown: 1,
  disagreement: 2,
};

/**
 * Returns true if an impact is unknown because the state limit was reached, so that a higher limit
 * would help.
 */
export const isStateLimitReason = (reason: string): boolean => /^more than \d+ states/.test(reason);

/**
 * Returns the ballot lists to search with, in growing order: the existing ballots; plus a new one
 * above; plus a new one in every gap above `floor`. `isExhaustive` is false if the last list
 * exceeds MAX_BALLOTS and was dropped.
 */
function planSearchStages(
  compiled: CompiledTrace,
  ballots: readonly Ballot[],
  floor: Ballot,
): { readonly isExhaustive: boolean; readonly stages: (readonly (Ballot | null)[])[] } {
  const { header } = compiled.trace;
  const newBallotBetween = (low: Ballot | undefined, high: Ballot | undefined): null[] =>
    hasBallotBetween(
      header,
      low === undefined ? undefined : compiled.tokenOf(low),
      high === undefined ? undefined : compiled.tokenOf(high),
    )
      ? [null]
      : [];
  const newHighest = newBallotBetween(ballots.at(-1), undefined);
  const withAllGaps = [
    ...ballots.flatMap((ballot, index) => [
      ...(ballot <= floor ? [] : newBallotBetween(ballots[index - 1], ballot)),
      ballot,
    ]),
    ...newHighest,
  ];
  const paddingBallots = Array.from(
    { length: Math.max(0, MIN_BALLOTS - ballots.length - newHighest.length) },
    () => null,
  );
  const stages = [ballots, [...ballots, ...newHighest, ...paddingBallots], withAllGaps].filter(
    (stage) => stage.length > 0 && stage.length <= MAX_BALLOTS,
  );
  return { isExhaustive: withAllGaps.length <= MAX_BALLOTS, stages };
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
  /** The trace rank of each ballot, or null for a new ballot. */
  readonly ballots: readonly (Ballot | null)[];
}

/**
 * Returns a model state from which the snapshot can be continued, with a new highest ballot if one
 * can exist. Returns null if the state is too large to explore, or has fast ballots, which the
 * teaching page does not support.
 */
export function continuationStartOf(
  original: CompiledTrace,
  snapshot: StateSnapshot,
): ContinuationStart | null {
  if (original.fast !== undefined) return null;
  const { compiled, reduced } = withoutIrrelevantParts(original, snapshot);
  return (
    buildContinuationStart(compiled, reduced) ??
    buildContinuationStart(compiled, withActiveBallotsOnly(reduced))
  );
}

function buildContinuationStart(
  compiled: CompiledTrace,
  reduced: StateSnapshot,
): ContinuationStart | null {
  const { ballots, values: seenValues } = usedBallotsAndValues(reduced);
  const { stages } = planSearchStages(compiled, ballots, lowestPromise(reduced));
  const stage = stages.find((candidate) => candidate.length > ballots.length) ?? stages[0];
  const bounds = {
    acceptors: compiled.acceptors.length,
    ballots: stage?.length ?? Infinity,
    values: Math.max(2, seenValues.length),
  };
  if (stage === undefined || bounds.acceptors > MAX_ACCEPTORS || bounds.values > MAX_VALUES)
    return null;
  const renumbering = { ballots: stage, values: seenValues };
  return {
    start: renumber(withPrepares(reduced.cluster), renumbering) as Cluster,
    decided: reduced.decided.map((value) => seenValues.indexOf(value)),
    bounds,
    quorums: compiled.quorums,
    names: namesOf(compiled, renumbering),
    ballots: stage,
  };
}

/**
 * Searches for a continuation in which two values are chosen or decided. Returns the shortest one
 * among those with the fewest ballots.
 */
export function searchImpact(original: CompiledTrace, snapshot: StateSnapshot): Consequence {
  // Most acceptors refuse to vote in a slot that they have trimmed, so prefer a counterexample that
  // needs no such vote.
  const trimmedAcceptors = setOf(
    original.trace.events.flatMap(({ event }) =>
      'floor' in event ? original.acceptors.indexOf(event.at) : [],
    ),
  );
  const phase2 = original.quorums.phase2.filter((quorum) => (quorum & trimmedAcceptors) === 0);
  const outcome =
    trimmedAcceptors !== 0 &&
    phase2.length > 0 &&
    searchContinuation(
      { ...original, quorums: { ...original.quorums, phase2, symmetric: false } },
      snapshot,
    );
  return outcome && outcome.kind === 'disagreement'
    ? outcome
    : searchContinuation(original, snapshot);
}

function searchContinuation(original: CompiledTrace, snapshot: StateSnapshot): Consequence {
  const { compiled, reduced } = withoutIrrelevantParts(original, snapshot);
  // This smaller search is fast and finds most counterexamples.
  const activeSnapshot = withActiveBallotsOnly(reduced);
  if (
    usedBallotsAndValues(activeSnapshot).ballots.length <
    usedBallotsAndValues(reduced).ballots.length
  ) {
    const outcome = searchInStages(compiled, activeSnapshot, false);
    if (outcome.kind === 'disagreement') return outcome;
  }
  const outcome = searchInStages(compiled, reduced, true);
  return outcome.kind === 'unknown' && isTooLarge(compiled, reduced)
    ? searchRelevantBallots(compiled, reduced)
    : outcome;
}

function isTooLarge(compiled: CompiledTrace, snapshot: StateSnapshot): boolean {
  const { ballots, values } = usedBallotsAndValues(snapshot);
  return (
    values.length > MAX_VALUES ||
    !planSearchStages(compiled, ballots, lowestPromise(snapshot)).isExhaustive
  );
}

/** Searches without the ballots that cannot matter; if too many remain, with the latest ones only. */
export function searchRelevantBallots(
  compiled: CompiledTrace,
  reduced: StateSnapshot,
): Consequence {
  const relevant = withoutSettledBallots(reduced, compiled.quorums);
  const outcome = searchInStages(
    compiled,
    relevant,
    true,
    relevantBallotFloor(relevant.cluster, compiled.quorums),
  );
  if (outcome.kind !== 'unknown') return outcome;
  const partial = searchLatestBallots(compiled, relevant, MAX_BALLOTS - 1);
  return partial?.kind === 'disagreement' ? partial : outcome;
}

/**
 * Searches with at most `maxBallots` of the trace's ballots, adding new ones only above them. Only
 * a counterexample is conclusive.
 */
export function searchLatestBallots(
  compiled: CompiledTrace,
  snapshot: StateSnapshot,
  maxBallots: number,
): Consequence | undefined {
  for (let count = maxBallots; count > 0; count--) {
    const latest = withLatestBallots(snapshot, count);
    if (usedBallotsAndValues(latest).ballots.length <= maxBallots)
      return searchInStages(compiled, latest, false);
  }
  return undefined;
}

/**
 * Runs the searches of growing size until one has a result. With `fillsGaps`, new ballots are also
 * inserted between existing ones.
 */
function searchInStages(
  compiled: CompiledTrace,
  snapshot: StateSnapshot,
  fillsGaps: boolean,
  floor = lowestPromise(snapshot),
): Consequence {
  const { ballots, values: allValues } = usedBallotsAndValues(snapshot);
  const seenValues = allValues.filter((value) => value !== compiled.fast?.any);
  const { begunAgain = [], madeUp = [] } = snapshot;
  // Leaders need at least one requested value that they may propose.
  const values = Math.max(
    2,
    seenValues.length + (seenValues.every((value) => madeUp.includes(value)) ? 1 : 0),
  );
  const acceptors = compiled.acceptors.length;
  if (acceptors > MAX_ACCEPTORS || ballots.length > MAX_BALLOTS || values > MAX_VALUES) {
    return {
      kind: 'unknown',
      reason:
        `${acceptors} acceptors, ${ballots.length} ballots and ${values} values are more ` +
        `than is explored (${MAX_ACCEPTORS}, ${MAX_BALLOTS}, ${MAX_VALUES})`,
    };
  }
  const indicesOf = (subset: readonly Value[]): Value[] =>
    subset.flatMap((value) => (seenValues.includes(value) ? [seenValues.indexOf(value)] : []));
  let outcome: Consequence = {
    kind: 'unknown',
    reason: `more than ${MAX_BALLOTS} ballots would have to be explored`,
  };
  const { isExhaustive, stages } = planSearchStages(compiled, ballots, floor);
  for (const stage of fillsGaps ? stages : stages.slice(0, 2)) {
    const renumbering = { ballots: stage, values: withAnyValue(seenValues, values, compiled) };
    const start = renumber(withPrepares(snapshot.cluster), renumbering) as Cluster;
    outcome = exploreContinuation(
      compiled,
      renumbering,
      start,
      {
        quorums: renumberFastBallots(compiled.quorums, stage),
        bounds: { acceptors, ballots: stage.length, values },
        decided: indicesOf(snapshot.decided),
        madeUp: indicesOf(madeUp),
        begunAgain: stage.flatMap((ballot, index) =>
          ballot !== null && begunAgain.includes(ballot) ? [index + 1] : [],
        ),
      },
      snapshot.limits,
    );
    if (outcome.kind !== 'none') return outcome;
  }
  return isExhaustive
    ? outcome
    : {
        kind: 'unknown',
        reason: `there is room for more ballots between those of the log than the ${MAX_BALLOTS} that are explored`,
      };
}

function exploreContinuation(
  compiled: CompiledTrace,
  renumbering: Renumbering,
  start: Cluster,
  options: ContinuationOptions,
  { isLate = (): boolean => false, maxStates = MAX_STATES }: ImpactSearchLimits = {},
): Consequence {
  const { bounds, decided, madeUp = [] } = options;
  const protocol = createCorrectProtocol(options);
  const properties = [
    propertyNamed('Agreement')!,
    ...(madeUp.length > 0 ? [noUnrequestedValueChosen(madeUp)] : []),
  ];
  const names = (): Names => namesOf(compiled, renumbering);
  // Decided and unrequested values are not interchangeable with others, so value symmetry would
  // hide counterexamples.
  const symmetry = decided.length + madeUp.length > 0 ? 'acceptors' : 'full';
  const result = explore(protocol, {
    start,
    properties,
    maxStates,
    symmetry,
    until: properties.map(({ name }) => name),
    interrupted: () => (isLate() ? 'time' : null),
  });
  for (const { name } of properties) {
    const run = result.properties.find((property) => property.name === name)?.run;
    if (run !== undefined)
      return {
        kind: 'disagreement',
        breaks: name === 'Agreement' ? 'agreement' : 'validity',
        bounds,
        run,
        protocol,
        names: names(),
      };
  }
  if (!result.complete && isLate())
    return { kind: 'unknown', reason: 'there was no time left to explore it' };
  if (!result.complete)
    return {
      kind: 'unknown',
      reason:
        `more than ${maxStates} states with ${bounds.acceptors} acceptors, ` +
        `${bounds.ballots} ballots, ${bounds.values} values`,
    };
  return { kind: 'none', bounds };
}

const noUnrequestedValueChosen = (madeUp: readonly Value[]): Property => ({
  name: 'ChoosesNothingMadeUp',
  kind: 'state',
  symmetric: true,
  formula: 'v in chosen => v was put forward',
  sentence: 'No value is chosen that nobody put forward.',
  source: 'PMS 2.1',
  holds: (protocol, cluster) =>
    !chosenValues(messageHistoryOf(protocol, cluster)).some((value) => madeUp.includes(value)),
  because: () => 'a value that nobody put forward is chosen',
});
