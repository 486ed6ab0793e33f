/**
 * What a broken rule can cost: the explorer goes on from the state just after the wrong line, with everybody correct
 * from then on, and looks for two chosen values. That, and not an opinion, tells `unsafe` from `deviates`.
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

/** The bounds within which a consequence is looked for at all. */
const MAX_ACCEPTORS = 5;
const MAX_BALLOTS = 6;
const MAX_VALUES = 3;
const MAX_STATES = 1_000_000;
/** Fewer ballots show too little: the blog post's acceptor is safe with two. */
const MIN_BALLOTS = 3;

export type Consequence =
  | {
      readonly kind: 'disagreement';
      /** What the run ends in: two values chosen or decided, or one that nobody put forward. */ readonly breaks:
        'agreement' | 'validity';
      readonly bounds: Bounds;
      readonly run: Run;
      readonly protocol: Synod;
      readonly names: Names;
    }
  | { readonly kind: 'none'; readonly bounds: Bounds }
  | { readonly kind: 'unknown'; readonly reason: string };

/** The worst is told: what can cost agreement, then what may. */
export const GRAVITY: Readonly<Record<Consequence['kind'], number>> = {
  none: 0,
  unknown: 1,
  disagreement: 2,
};

export interface CostLimits {
  /** Asked now and then: true ends an exploration under way, and what it looked for is not known. */
  readonly isLate?: (() => boolean) | undefined;
  /** Of one exploration. Default: a million. */
  readonly maxStates?: number | undefined;
}

/** Whether this is why a cost is not known: then a higher limit helps. */
export const isForStates = (reason: string): boolean => /^more than \d+ states/.test(reason);

interface Moment {
  readonly cluster: Cluster;
  readonly decided: readonly Value[];
  /** Ballots whose leader has begun them again, though it had proposed in them. */
  readonly begunAgain?: readonly Ballot[];
  /** Values that nobody put forward, as far as that is known. */
  readonly madeUp?: readonly Value[];
  readonly limits?: CostLimits;
}

/** Ballots of the trace by rank, and new ones (null) below, between and above them, in their order. */
interface Renaming {
  readonly ballots: readonly (Ballot | null)[];
  readonly values: readonly Value[];
}

/** The ballots and values that occur in this state, ascending. */
function used({ cluster, decided }: Moment): {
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

/** The same state with dense ballots and values; ballot 0 stays 0. */
function rename(data: unknown, { ballots, values }: Renaming, key = ''): unknown {
  const rank = (ballot: number): number => (ballot === 0 ? 0 : ballots.indexOf(ballot) + 1);
  if (Array.isArray(data)) return data.map((item) => rename(item, { ballots, values }, key));
  if (typeof data === 'number') return key === 'value' ? values.indexOf(data) : rank(data);
  if (data === null || typeof data !== 'object') return data;
  return Object.fromEntries(
    Object.entries(data).map(([name, item]) => [name, rename(item, { ballots, values }, name)]),
  );
}

/** Whoever promised a ballot was asked to, whether the log has it or not. */
const withPrepares = (cluster: Cluster): Cluster => ({
  ...cluster,
  prepares: distinct([
    ...cluster.prepares,
    ...cluster.acceptors.flatMap(({ history }) => history.promises.map(({ ballot }) => ballot)),
  ]),
});

function namesOf({ names, trace }: Compiled, renaming: Renaming): Names {
  const top = renaming.ballots.filter((ballot) => ballot !== null).at(-1);
  const highest = top === undefined ? '0' : names.ballot(top);
  const nameOfNew = (place: number): string => {
    const above = place - (top === undefined ? -1 : renaming.ballots.indexOf(top));
    if (above > 0 && trace.header.ballots.kind === 'integer' && highest.length < 30)
      return String(BigInt(highest) + BigInt(above));
    return renaming.ballots.filter((ballot) => ballot === null).length === 1
      ? 'new'
      : `new${renaming.ballots.slice(0, place + 1).filter((ballot) => ballot === null).length}`;
  };
  const ballotName = (ballot: Ballot): string => {
    const known = renaming.ballots[ballot - 1];
    return ballot === 0 ? 'none' : known == null ? nameOfNew(ballot - 1) : names.ballot(known);
  };
  return {
    acceptor: names.acceptor,
    ballot: ballotName,
    value: (value) =>
      renaming.values[value] !== undefined
        ? names.value(renaming.values[value])
        : value === 0
          ? '"a value"'
          : '"another value"',
  };
}

/** The lowest of the highest ballots promised. Nobody votes below it any more. */
const lowestPromise = ({ cluster }: Moment): Ballot =>
  Math.min(...cluster.acceptors.map(({ state }) => (state as AcceptorState).promised));

/** The ballots in which votes were cast, or perhaps not all that was said of them is known. */
const voted = ({ cluster }: Moment): Set<Ballot> =>
  new Set(
    cluster.acceptors.flatMap(({ state, history }) =>
      [
        ...history.votes,
        ...history.promises.map(({ vote }) => vote),
        (state as AcceptorState).vote,
      ].flatMap((vote) => (vote === null ? [] : [vote.ballot])),
    ),
  );

/** The same moment without what was asked, promised and proposed in other ballots than these. */
const only = ({ cluster, ...known }: Moment, isKept: (ballot: Ballot) => boolean): Moment => ({
  ...known,
  cluster: {
    ...cluster,
    prepares: cluster.prepares.filter(isKept),
    accepts: cluster.accepts.filter(({ ballot }) => isKept(ballot)),
    acceptors: cluster.acceptors.map(({ state, history }) => ({
      state,
      history: { ...history, promises: history.promises.filter(({ ballot }) => isKept(ballot)) },
    })),
  },
});

/** Without ballots in which nobody voted and nobody is going to vote: nothing depends on them. */
function living(moment: Moment): Moment {
  const [lowest, votes] = [lowestPromise(moment), voted(moment)];
  return only(moment, (ballot) => ballot >= lowest || votes.has(ballot));
}

/** With no more leaders than have proposed something, or are the last that an acceptor promised: they may do less, and nothing else. */
function fewest(moment: Moment): Moment {
  const kept = new Set([
    ...voted(moment),
    ...moment.cluster.accepts.map(({ ballot }) => ballot),
    ...moment.cluster.acceptors.map(({ state }) => (state as AcceptorState).promised),
  ]);
  return only(moment, (ballot) => kept.has(ballot));
}

/** The ballots to explore with, stage by stage: those there are, a new one above, then new ones wherever there is room from `lowest` on. */
function stages(
  compiled: Compiled,
  ballots: readonly Ballot[],
  lowest: Ballot,
): { readonly all: boolean; readonly list: (readonly (Ballot | null)[])[] } {
  const { header } = compiled.trace;
  const room = (low: Ballot | undefined, high: Ballot | undefined): null[] =>
    hasRoom(
      header,
      low === undefined ? undefined : compiled.tokenOf(low),
      high === undefined ? undefined : compiled.tokenOf(high),
    )
      ? [null]
      : [];
  const above = room(ballots.at(-1), undefined);
  const everywhere = [
    ...ballots.flatMap((ballot, index) => [
      ...(ballot <= lowest ? [] : room(ballots[index - 1], ballot)),
      ballot,
    ]),
    ...above,
  ];
  const fill = Array.from(
    { length: Math.max(0, MIN_BALLOTS - ballots.length - above.length) },
    () => null,
  );
  const list = [ballots, [...ballots, ...above, ...fill], everywhere].filter(
    (stage) => stage.length > 0 && stage.length <= MAX_BALLOTS,
  );
  return { all: everywhere.length <= MAX_BALLOTS, list };
}

/** Without acceptors that are in no quorum: no correct leader goes by what they say. */
function ofThoseThatCount(compiled: Compiled): Compiled {
  const { quorums, acceptors, names } = compiled;
  const counting = membersOf(
    [...quorums.phase1, ...quorums.phase2].reduce((all, set) => all | set, 0),
  );
  if (counting.length === acceptors.length || quorums.fast !== undefined) return compiled;
  const renumbered = (sets: readonly AcceptorSet[]): AcceptorSet[] =>
    sets.map((set) => setOf(membersOf(set).map((member) => counting.indexOf(member))));
  const [phase1, phase2] = [renumbered(quorums.phase1), renumbered(quorums.phase2)];
  const areAll = (sets: readonly AcceptorSet[]): boolean =>
    sets.length === setsOfSize(counting.length, sizeOf(sets[0]!)).length &&
    sets.every((set) => sizeOf(set) === sizeOf(sets[0]!));
  return {
    ...compiled,
    acceptors: counting.map((index) => acceptors[index]!),
    quorums: {
      ...quorums,
      acceptors: counting.length,
      phase1,
      phase2,
      symmetric: areAll(phase1) && areAll(phase2),
    },
    names: { ...names, acceptor: (index) => names.acceptor(counting[index] ?? index) },
  };
}

/** The moment without whom and what nothing depends on. */
function essential(
  given: Compiled,
  { cluster, ...known }: Moment,
): { readonly compiled: Compiled; readonly whole: Moment } {
  const compiled = ofThoseThatCount(given);
  return {
    compiled,
    whole: living({
      ...known,
      cluster: {
        ...cluster,
        acceptors: compiled.acceptors.map((id) => cluster.acceptors[given.acceptors.indexOf(id)]!),
      },
    }),
  };
}

/** A state of a log from which a cluster can go on, with ballots and values that are dense. */
export interface Ground {
  readonly start: Cluster;
  readonly decided: readonly Value[];
  readonly bounds: Bounds;
  readonly quorums: Quorums;
  readonly names: Names;
  /** The ballots of the log, by rank; null: a new one. */
  readonly ballots: readonly (Ballot | null)[];
}

/** Where this moment leads on from, with a new ballot above all others if there is room for one; null if it is too large to be explored, or has fast ballots, which the page does not know. */
export function groundOf(given: Compiled, moment: Moment): Ground | null {
  if (given.fast !== undefined) return null;
  const { compiled, whole } = essential(given, moment);
  return ground(compiled, whole) ?? ground(compiled, fewest(whole));
}

function ground(compiled: Compiled, whole: Moment): Ground | null {
  const { ballots, values: seen } = used(whole);
  const { list } = stages(compiled, ballots, lowestPromise(whole));
  const stage = list.find((one) => one.length > ballots.length) ?? list[0];
  const bounds = {
    acceptors: compiled.acceptors.length,
    ballots: stage?.length ?? Infinity,
    values: Math.max(2, seen.length),
  };
  if (stage === undefined || bounds.acceptors > MAX_ACCEPTORS || bounds.values > MAX_VALUES)
    return null;
  const renaming = { ballots: stage, values: seen };
  return {
    start: rename(withPrepares(whole.cluster), renaming) as Cluster,
    decided: whole.decided.map((value) => seen.indexOf(value)),
    bounds,
    quorums: compiled.quorums,
    names: namesOf(compiled, renaming),
    ballots: stage,
  };
}

/** Looks for a continuation to two chosen or decided values; the shortest of those with the fewest ballots. */
export function consequenceOf(given: Compiled, moment: Moment): Consequence {
  // Whoever has trimmed this slot of a log may refuse to vote there, as most do: a run that needs no vote of theirs is preferred.
  const trimmed = setOf(
    given.trace.events.flatMap(({ event }) =>
      'floor' in event ? given.acceptors.indexOf(event.at) : [],
    ),
  );
  const phase2 = given.quorums.phase2.filter((quorum) => (quorum & trimmed) === 0);
  const outcome =
    trimmed !== 0 &&
    phase2.length > 0 &&
    continuationOf({ ...given, quorums: { ...given.quorums, phase2, symmetric: false } }, moment);
  return outcome && outcome.kind === 'disagreement' ? outcome : continuationOf(given, moment);
}

function continuationOf(given: Compiled, moment: Moment): Consequence {
  const { compiled, whole } = essential(given, moment);
  // Quick, and finds most.
  const few = fewest(whole);
  if (used(few).ballots.length < used(whole).ballots.length) {
    const outcome = within(compiled, few, false);
    if (outcome.kind === 'disagreement') return outcome;
  }
  const outcome = within(compiled, whole, true);
  return outcome.kind === 'unknown' && isTooLarge(compiled, whole)
    ? fromRelevantBallots(compiled, whole)
    : outcome;
}

function isTooLarge(compiled: Compiled, moment: Moment): boolean {
  const { ballots, values } = used(moment);
  return values.length > MAX_VALUES || !stages(compiled, ballots, lowestPromise(moment)).all;
}

/** Searches without the ballots that cannot matter; if too many remain, with the latest ones only. */
export function fromRelevantBallots(compiled: Compiled, whole: Moment): Consequence {
  const relevant = withoutSettledBallots(whole, compiled.quorums);
  const outcome = within(compiled, relevant, true, floorOf(relevant.cluster, compiled.quorums));
  if (outcome.kind !== 'unknown') return outcome;
  const partial = fromLatestBallots(compiled, relevant, MAX_BALLOTS - 1);
  return partial?.kind === 'disagreement' ? partial : outcome;
}

/** Searches with at most `most` of the log's ballots, and new ones above them only. Just a counterexample is conclusive. */
export function fromLatestBallots(
  compiled: Compiled,
  moment: Moment,
  most: number,
): Consequence | undefined {
  for (let count = most; count > 0; count--) {
    const latest = withLatestBallots(moment, count);
    if (used(latest).ballots.length <= most) return within(compiled, latest, false);
  }
  return undefined;
}

/** `everywhere`: new ballots wherever there is room, not above only. */
function within(
  compiled: Compiled,
  moment: Moment,
  everywhere: boolean,
  floor = lowestPromise(moment),
): Consequence {
  const { ballots, values: all } = used(moment);
  const seen = all.filter((value) => value !== compiled.fast?.any);
  const { begunAgain = [], madeUp = [] } = moment;
  // Besides what was made up there is something that a leader may propose.
  const values = Math.max(2, seen.length + (seen.every((value) => madeUp.includes(value)) ? 1 : 0));
  const acceptors = compiled.acceptors.length;
  if (acceptors > MAX_ACCEPTORS || ballots.length > MAX_BALLOTS || values > MAX_VALUES) {
    return {
      kind: 'unknown',
      reason: `${acceptors} acceptors, ${ballots.length} ballots and ${values} values are more than is explored (${MAX_ACCEPTORS}, ${MAX_BALLOTS}, ${MAX_VALUES})`,
    };
  }
  const placesOf = (list: readonly Value[]): Value[] =>
    list.flatMap((value) => (seen.includes(value) ? [seen.indexOf(value)] : []));
  let outcome: Consequence = {
    kind: 'unknown',
    reason: `more than ${MAX_BALLOTS} ballots would have to be explored`,
  };
  const { all: areAll, list } = stages(compiled, ballots, floor);
  for (const stage of everywhere ? list : list.slice(0, 2)) {
    const renaming = { ballots: stage, values: withAny(seen, values, compiled) };
    const start = rename(withPrepares(moment.cluster), renaming) as Cluster;
    outcome = from(
      compiled,
      renaming,
      start,
      {
        quorums: quorumsOfStage(compiled.quorums, stage),
        bounds: { acceptors, ballots: stage.length, values },
        decided: placesOf(moment.decided),
        madeUp: placesOf(madeUp),
        begunAgain: stage.flatMap((ballot, place) =>
          ballot !== null && begunAgain.includes(ballot) ? [place + 1] : [],
        ),
      },
      moment.limits,
    );
    if (outcome.kind !== 'none') return outcome;
  }
  return areAll
    ? outcome
    : {
        kind: 'unknown',
        reason: `there is room for more ballots between those of the log than the ${MAX_BALLOTS} that are explored`,
      };
}

function from(
  compiled: Compiled,
  renaming: Renaming,
  start: Cluster,
  circumstances: Circumstances,
  { isLate = (): boolean => false, maxStates = MAX_STATES }: CostLimits = {},
): Consequence {
  const { bounds, decided, madeUp = [] } = circumstances;
  const protocol = correctFrom(circumstances);
  const told = [propertyNamed('Agreement')!, ...(madeUp.length > 0 ? [choosesNone(madeUp)] : [])];
  const names = (): Names => namesOf(compiled, renaming);
  // Values are no longer alike where one of them is decided, whatever is chosen, or made up: to swap them would hide that another one is.
  const symmetry = decided.length + madeUp.length > 0 ? 'acceptors' : 'full';
  const result = explore(protocol, {
    start,
    properties: told,
    maxStates,
    symmetry,
    until: told.map(({ name }) => name),
    interrupted: () => (isLate() ? 'time' : null),
  });
  for (const { name } of told) {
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

const choosesNone = (madeUp: readonly Value[]): Property => ({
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
