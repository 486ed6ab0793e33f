/**
 * Searches for the safety impact of a violation. The model checker starts from the state just after
 * the offending event, with every node correct from then on, and looks for two chosen values. The
 * outcome separates `unsafe` from `deviates`.
 */
import type { AcceptorState } from '../../../model/acceptor.js';
import { chosenValues, distinct } from '../../../model/learner.js';
import type { AcceptorSet, Quorums } from '../../../model/quorum.js';
import { membersOf, setOf, setsOfSize, sizeOf } from '../../../model/quorum.js';
import type { Property } from '../../../model/properties/properties.js';
import type { Cluster, Synod } from '../../../model/synod.js';
import { saidIn } from '../../../model/synod.js';
import type { Ballot, Names, Value } from '../../../model/words.js';
import { explore } from '../../engine/engine.js';
import type { Run } from '../../engine/counterexample/run.js';
import { propertyNamed } from '../../../model/properties/invariants.js';
import type { Compiled } from '../rules/compile.js';
import type { Bounds, Circumstances } from './correct.js';
import { quorumsOfStage, withAny } from '../rules/fast-stages.js';
import { correctFrom } from './correct.js';
import { hasRoom } from './unseen-ballots.js';
import { floorOf, withLatestBallots, withoutSettledBallots } from './relevant-ballots.js';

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
      readonly bounds: Bounds;
      readonly run: Run;
      readonly protocol: Synod;
      readonly names: Names;
    }
  | { readonly kind: 'none'; readonly bounds: Bounds }
  | { readonly kind: 'unknown'; readonly reason: string };

/** Ranks the impacts by severity. Reports show the most severe one. */
export const GRAVITY: Readonly<Record<Consequence['kind'], number>> = {
  none: 0,
  unknown: 1,
  disagreement: 2,
};

export interface CostLimits {
  /** Is polled during a search. Returning true stops the search, and the impact is then unknown. */
  readonly isLate?: (() => boolean) | undefined;
  /** The state limit of one search. The default is one million. */
  readonly maxStates?: number | undefined;
}

/**
 * Returns true if an impact is unknown because the state limit was reached, so that a higher limit
 * would help.
 */
export const isForStates = (reason: string): boolean => /^more than \d+ states/.test(reason);

interface StateSnapshot {
  readonly cluster: Cluster;
  readonly decided: readonly Value[];
  /** Ballots that a restarted leader prepared again after proposing in them. */
  readonly begunAgain?: readonly Ballot[];
  /** Values that no client is known to have requested. */
  readonly madeUp?: readonly Value[];
  readonly limits?: CostLimits;
}

/**
 * Maps the search's ballots and values to the trace's. `ballots` is ascending and holds trace
 * ranks, or null for a new ballot.
 */
interface Renumbering {
  readonly ballots: readonly (Ballot | null)[];
  readonly values: readonly Value[];
}

/** Returns the ballots and values that occur in the snapshot, ascending. */
function usedBallotsAndValues({ cluster, decided }: StateSnapshot): {
  readonly ballots: Ballot[];
  readonly values: Value[];
} {
  const acceptors = cluster.acceptors.map(({ state, history }) => ({
    ...(state as AcceptorState),
    history,
  }));
  const votes = [
    ...cluster.accepts,
    ...acceptors.flatMap(({ vote, history }) => [
      ...history.votes,
      ...history.promises.flatMap((promise) => promise.vote ?? []),
      ...(vote === null ? [] : [vote]),
    ]),
  ];
  const promised = acceptors.flatMap((acceptor) => [
    acceptor.promised,
    ...acceptor.history.promises.map(({ ballot }) => ballot),
  ]);
  return {
    ballots: distinct(
      [...cluster.prepares, ...promised, ...votes.map(({ ballot }) => ballot)].filter(
        (ballot) => ballot > 0,
      ),
    ),
    values: distinct([...decided, ...votes.map(({ value }) => value)]),
  };
}

/**
 * Returns a deep copy of `data` with consecutively numbered ballots and values. Ballot 0 stays 0.
 */
function renumber(data: unknown, { ballots, values }: Renumbering, key = ''): unknown {
  const rank = (ballot: number): number => (ballot === 0 ? 0 : ballots.indexOf(ballot) + 1);
  if (Array.isArray(data)) return data.map((item) => renumber(item, { ballots, values }, key));
  if (typeof data === 'number') return key === 'value' ? values.indexOf(data) : rank(data);
  if (data === null || typeof data !== 'object') return data;
  return Object.fromEntries(
    Object.entries(data).map(([name, item]) => [name, renumber(item, { ballots, values }, name)]),
  );
}

/** Adds the prepare for every promised ballot, whether or not it was logged. */
const withPrepares = (cluster: Cluster): Cluster => ({
  ...cluster,
  prepares: distinct([
    ...cluster.prepares,
    ...cluster.acceptors.flatMap(({ history }) => history.promises.map(({ ballot }) => ballot)),
  ]),
});

function namesOf({ names, trace }: Compiled, renumbering: Renumbering): Names {
  const highestTraceBallot = renumbering.ballots.filter((ballot) => ballot !== null).at(-1);
  const highest = highestTraceBallot === undefined ? '0' : names.ballot(highestTraceBallot);
  const nameOfNewBallot = (index: number): string => {
    const distanceAboveTop =
      index -
      (highestTraceBallot === undefined ? -1 : renumbering.ballots.indexOf(highestTraceBallot));
    if (distanceAboveTop > 0 && trace.header.ballots.kind === 'integer' && highest.length < 30)
      return String(BigInt(highest) + BigInt(distanceAboveTop));
    return renumbering.ballots.filter((ballot) => ballot === null).length === 1
      ? 'new'
      : `new${renumbering.ballots.slice(0, index + 1).filter((ballot) => ballot === null).length}`;
  };
  const ballotName = (ballot: Ballot): string => {
    const traceBallot = renumbering.ballots[ballot - 1];
    return ballot === 0
      ? 'none'
      : traceBallot == null
        ? nameOfNewBallot(ballot - 1)
        : names.ballot(traceBallot);
  };
  return {
    acceptor: names.acceptor,
    ballot: ballotName,
    value: (value) =>
      renumbering.values[value] !== undefined
        ? names.value(renumbering.values[value])
        : value === 0
          ? '"a value"'
          : '"another value"',
  };
}

/**
 * Returns the lowest ballot that any acceptor currently promises. No acceptor can vote below it.
 */
const lowestPromise = ({ cluster }: StateSnapshot): Ballot =>
  Math.min(...cluster.acceptors.map(({ state }) => (state as AcceptorState).promised));

/** Returns the ballots in which an acceptor has cast, reported or recovered a vote. */
const votedBallots = ({ cluster }: StateSnapshot): Set<Ballot> =>
  new Set(
    cluster.acceptors.flatMap(({ state, history }) =>
      [
        ...history.votes,
        ...history.promises.map(({ vote }) => vote),
        (state as AcceptorState).vote,
      ].flatMap((vote) => (vote === null ? [] : [vote.ballot])),
    ),
  );

/** Returns the snapshot with only the prepares, promises and proposals of the selected ballots. */
const filterBallots = (
  { cluster, ...otherFields }: StateSnapshot,
  shouldKeep: (ballot: Ballot) => boolean,
): StateSnapshot => ({
  ...otherFields,
  cluster: {
    ...cluster,
    prepares: cluster.prepares.filter(shouldKeep),
    accepts: cluster.accepts.filter(({ ballot }) => shouldKeep(ballot)),
    acceptors: cluster.acceptors.map(({ state, history }) => ({
      state,
      history: {
        ...history,
        promises: history.promises.filter(({ ballot }) => shouldKeep(ballot)),
      },
    })),
  },
});

/** Drops the ballots that have no votes and can never get one. They cannot affect the outcome. */
function withoutDeadBallots(snapshot: StateSnapshot): StateSnapshot {
  const [floor, votes] = [lowestPromise(snapshot), votedBallots(snapshot)];
  return filterBallots(snapshot, (ballot) => ballot >= floor || votes.has(ballot));
}

/**
 * Keeps only the ballots that have a proposal or vote, or are some acceptor's current promise. This
 * removes runs but adds none.
 */
function withActiveBallotsOnly(snapshot: StateSnapshot): StateSnapshot {
  const activeBallots = new Set([
    ...votedBallots(snapshot),
    ...snapshot.cluster.accepts.map(({ ballot }) => ballot),
    ...snapshot.cluster.acceptors.map(({ state }) => (state as AcceptorState).promised),
  ]);
  return filterBallots(snapshot, (ballot) => activeBallots.has(ballot));
}

/**
 * Returns the ballot lists to search with, in growing order: the existing ballots; plus a new one
 * above; plus a new one in every gap above `floor`. `isExhaustive` is false if the last list
 * exceeds MAX_BALLOTS and was dropped.
 */
function planSearchStages(
  compiled: Compiled,
  ballots: readonly Ballot[],
  floor: Ballot,
): { readonly isExhaustive: boolean; readonly stages: (readonly (Ballot | null)[])[] } {
  const { header } = compiled.trace;
  const newBallotBetween = (low: Ballot | undefined, high: Ballot | undefined): null[] =>
    hasRoom(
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

/** Removes the acceptors that belong to no quorum, because no correct leader uses their replies. */
function withoutNonVotingAcceptors(compiled: Compiled): Compiled {
  const { quorums, acceptors, names } = compiled;
  const quorumMembers = membersOf(
    [...quorums.phase1, ...quorums.phase2].reduce((union, set) => union | set, 0),
  );
  if (quorumMembers.length === acceptors.length || quorums.fast !== undefined) return compiled;
  const renumberMembers = (sets: readonly AcceptorSet[]): AcceptorSet[] =>
    sets.map((set) => setOf(membersOf(set).map((member) => quorumMembers.indexOf(member))));
  const [phase1, phase2] = [renumberMembers(quorums.phase1), renumberMembers(quorums.phase2)];
  const areAllOfOneSize = (sets: readonly AcceptorSet[]): boolean =>
    sets.length === setsOfSize(quorumMembers.length, sizeOf(sets[0]!)).length &&
    sets.every((set) => sizeOf(set) === sizeOf(sets[0]!));
  return {
    ...compiled,
    acceptors: quorumMembers.map((index) => acceptors[index]!),
    quorums: {
      ...quorums,
      acceptors: quorumMembers.length,
      phase1,
      phase2,
      symmetric: areAllOfOneSize(phase1) && areAllOfOneSize(phase2),
    },
    names: { ...names, acceptor: (index) => names.acceptor(quorumMembers[index] ?? index) },
  };
}

/** Removes the acceptors and ballots that cannot affect the outcome. */
function withoutIrrelevantParts(
  original: Compiled,
  { cluster, ...otherFields }: StateSnapshot,
): { readonly compiled: Compiled; readonly whole: StateSnapshot } {
  const compiled = withoutNonVotingAcceptors(original);
  return {
    compiled,
    whole: withoutDeadBallots({
      ...otherFields,
      cluster: {
        ...cluster,
        acceptors: compiled.acceptors.map(
          (id) => cluster.acceptors[original.acceptors.indexOf(id)]!,
        ),
      },
    }),
  };
}

/**
 * A state from a trace, with consecutively numbered ballots and values, from which the model can
 * continue.
 */
export interface Ground {
  readonly start: Cluster;
  readonly decided: readonly Value[];
  readonly bounds: Bounds;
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
export function groundOf(original: Compiled, snapshot: StateSnapshot): Ground | null {
  if (original.fast !== undefined) return null;
  const { compiled, whole } = withoutIrrelevantParts(original, snapshot);
  return (
    buildContinuationStart(compiled, whole) ??
    buildContinuationStart(compiled, withActiveBallotsOnly(whole))
  );
}

function buildContinuationStart(compiled: Compiled, whole: StateSnapshot): Ground | null {
  const { ballots, values: seenValues } = usedBallotsAndValues(whole);
  const { stages } = planSearchStages(compiled, ballots, lowestPromise(whole));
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
    start: renumber(withPrepares(whole.cluster), renumbering) as Cluster,
    decided: whole.decided.map((value) => seenValues.indexOf(value)),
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
export function consequenceOf(original: Compiled, snapshot: StateSnapshot): Consequence {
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

function searchContinuation(original: Compiled, snapshot: StateSnapshot): Consequence {
  const { compiled, whole } = withoutIrrelevantParts(original, snapshot);
  // This smaller search is fast and finds most counterexamples.
  const activeSnapshot = withActiveBallotsOnly(whole);
  if (
    usedBallotsAndValues(activeSnapshot).ballots.length < usedBallotsAndValues(whole).ballots.length
  ) {
    const outcome = searchInStages(compiled, activeSnapshot, false);
    if (outcome.kind === 'disagreement') return outcome;
  }
  const outcome = searchInStages(compiled, whole, true);
  return outcome.kind === 'unknown' && isTooLarge(compiled, whole)
    ? fromRelevantBallots(compiled, whole)
    : outcome;
}

function isTooLarge(compiled: Compiled, snapshot: StateSnapshot): boolean {
  const { ballots, values } = usedBallotsAndValues(snapshot);
  return (
    values.length > MAX_VALUES || !planSearchStages(compiled, ballots, lowestPromise(snapshot)).isExhaustive
  );
}

/** Searches without the ballots that cannot matter; if too many remain, with the latest ones only. */
export function fromRelevantBallots(compiled: Compiled, whole: StateSnapshot): Consequence {
  const relevant = withoutSettledBallots(whole, compiled.quorums);
  const outcome = searchInStages(
    compiled,
    relevant,
    true,
    floorOf(relevant.cluster, compiled.quorums),
  );
  if (outcome.kind !== 'unknown') return outcome;
  const partial = fromLatestBallots(compiled, relevant, MAX_BALLOTS - 1);
  return partial?.kind === 'disagreement' ? partial : outcome;
}

/**
 * Searches with at most `maxBallots` of the trace's ballots, adding new ones only above them. Only
 * a counterexample is conclusive.
 */
export function fromLatestBallots(
  compiled: Compiled,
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
  compiled: Compiled,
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
      reason: `${acceptors} acceptors, ${ballots.length} ballots and ${values} values are more than is explored (${MAX_ACCEPTORS}, ${MAX_BALLOTS}, ${MAX_VALUES})`,
    };
  }
  const indicesOf = (list: readonly Value[]): Value[] =>
    list.flatMap((value) => (seenValues.includes(value) ? [seenValues.indexOf(value)] : []));
  let outcome: Consequence = {
    kind: 'unknown',
    reason: `more than ${MAX_BALLOTS} ballots would have to be explored`,
  };
  const { isExhaustive, stages } = planSearchStages(compiled, ballots, floor);
  for (const stage of fillsGaps ? stages : stages.slice(0, 2)) {
    const renumbering = { ballots: stage, values: withAny(seenValues, values, compiled) };
    const start = renumber(withPrepares(snapshot.cluster), renumbering) as Cluster;
    outcome = exploreContinuation(
      compiled,
      renumbering,
      start,
      {
        quorums: quorumsOfStage(compiled.quorums, stage),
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
  compiled: Compiled,
  renumbering: Renumbering,
  start: Cluster,
  options: Circumstances,
  { isLate = (): boolean => false, maxStates = MAX_STATES }: CostLimits = {},
): Consequence {
  const { bounds, decided, madeUp = [] } = options;
  const protocol = correctFrom(options);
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
      reason: `more than ${maxStates} states with ${bounds.acceptors} acceptors, ${bounds.ballots} ballots, ${bounds.values} values`,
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
    !chosenValues(saidIn(protocol, cluster)).some((value) => madeUp.includes(value)),
  because: () => 'a value that nobody put forward is chosen',
});
