/** What a cluster could do: all of it, within bounds. */
import type { AcceptorMachine } from '../../model/acceptor.js';
import type { Leader } from '../../model/leader.js';
import { synodWith } from '../../model/mutants/mutant.js';
import { mutantNamed, MUTANTS } from '../../model/mutants/mutants.js';
import type { Protocol } from '../../model/protocol.js';
import { PROPERTIES, REGISTER_PROPERTIES } from '../../model/properties/invariants.js';
import type { Property } from '../../model/properties/properties.js';
import type { Quorums } from '../../model/quorum.js';
import type { Verdict } from '../../model/rules/rules.js';
import type { Synod } from '../../model/synod.js';
import { synod } from '../../model/synod.js';
import type { Names } from '../../model/words.js';
import { counting } from '../engine/count/count.js';
import type { ExploreOptions as EngineOptions, Exploration } from '../engine/engine.js';
import { explore as exploreAll } from '../engine/engine.js';
import type { ProtocolExploration } from '../engine/protocol.js';
import { exploreProtocol as exploreAny } from '../engine/protocol.js';
import type { Run } from '../engine/counterexample/run.js';
import { mindingFavourites } from '../engine/space/leader-favourites.js';
import { exploreJson as reportJson } from '../report/explore/explore.js';
import { describeRun as runLines } from '../report/text/run.js';
import {
  aFlag,
  aFunction,
  aLimit,
  ArgumentError,
  aText,
  expectArguments,
  given,
  having,
  isObject,
  listOf,
  oneOf,
  optionsOf,
  orNothing,
  releasedOptionsOf,
  want,
  wholeNumber,
  withFields,
} from './arguments.js';
import { aLeader, aMachine, aRun, isProtocol, someQuorums } from './wanted.js';

/** What is to be explored. */
export interface ClusterParts {
  /** Default: 3 acceptors, 3 ballots and 2 values. */
  readonly acceptors?: number;
  readonly ballots?: number;
  readonly values?: number;
  /** Default: majorities. `flexible` and `grid` of `paxcheck/model` make others. */
  readonly quorums?: Quorums;
  /** The id of a known bug, as `paxcheck mutants` lists them. */
  readonly mutant?: string;
  /** An acceptor of your own, for all of them. Its states are plain JSON. */
  readonly acceptor?: AcceptorMachine;
  /** The rules of a leader of your own. */
  readonly leader?: Leader;
}

const aMutant = (id: unknown): ReturnType<typeof aText> =>
  typeof id === 'string' && mutantNamed(id) !== undefined
    ? null
    : oneOf(MUTANTS.map((mutant) => mutant.id))(id);
const someParts = optionsOf({
  acceptors: wholeNumber(1),
  ballots: wholeNumber(1),
  values: wholeNumber(1),
  quorums: someQuorums,
  mutant: aMutant,
  acceptor: aMachine,
  leader: aLeader,
});

/**
 * A cluster to explore: the protocol as it is in the paper, with a known bug, or with an acceptor or leader of your own.
 *
 * ```ts
 * import { clusterOf, explore } from 'paxcheck';
 * import { referenceAcceptor } from 'paxcheck/model';
 *
 * explore(clusterOf({ acceptors: 3, ballots: 2 })).verdict; // => 'conforms'
 * explore(clusterOf({ ballots: 2, mutant: 'A4' })).verdict; // => 'unsafe'
 * const forgetful = { ...referenceAcceptor, restart: () => referenceAcceptor.initial };
 * explore(clusterOf({ ballots: 2, acceptor: forgetful })).verdict; // => 'unsafe'
 * ```
 */
export function clusterOf(parts: ClusterParts = {}): Synod {
  expectArguments('clusterOf', { parts: [parts, someParts] });
  const { acceptors = 3, ballots = 3, values = 2, mutant, acceptor, leader, quorums } = parts;
  if (mutant !== undefined && (acceptor ?? leader) !== undefined)
    throw new ArgumentError(
      'clusterOf: parts.mutant',
      'none, or neither acceptor nor leader',
      mutant,
      'a known bug brings its own',
    );
  if (quorums !== undefined && quorums.acceptors !== acceptors)
    throw new ArgumentError(
      'clusterOf: parts.quorums',
      `quorums of ${acceptors} acceptors`,
      `some of ${quorums.acceptors}`,
    );
  const own = given({
    quorums,
    leader,
    machines: acceptor && Array.from({ length: acceptors }, () => acceptor),
  }) as Partial<Synod>;
  return mutant === undefined
    ? synod(acceptors, ballots, values, own)
    : synodWith(mutantNamed(mutant)!, acceptors, ballots, values, own);
}

const KINDS = ['state', 'step', 'possibility'];
const aProperty = withFields({
  name: aText,
  kind: oneOf(KINDS),
  holds: aFunction,
  because: orNothing(aFunction),
});
const someOptions = releasedOptionsOf({
  properties: listOf(aProperty),
  symmetry: oneOf(['none', 'acceptors', 'values', 'full']),
  exhaust: aFlag,
  reduce: aFlag,
  sweep: aFlag,
  start: want('a state', isObject),
  maxStates: aLimit,
  maxBytes: aLimit,
  interrupted: aFunction,
  progress: aFunction,
});

/** A property of your own: of the texts that those of the model have only what you wish to give. */
export type OwnProperty = Property extends infer P
  ? P extends Property
    ? Pick<P, 'name' | 'kind' | 'holds'> & Partial<P>
    : never
  : never;

export interface ExploreOptions extends Omit<EngineOptions, 'properties'> {
  /**
   * What to look at besides Agreement and Validity, which are always looked at: those of the model (`PROPERTIES` of `paxcheck/model`), and your own. A step
   * invariant sees the acceptor that takes the step, and of it what it has said. Default: all of the model.
   */
  readonly properties?: readonly OwnProperty[];
}

const OF_THE_MODEL: readonly OwnProperty[] = [...PROPERTIES, ...REGISTER_PROPERTIES];
const isOwn = (property: OwnProperty): boolean => !OF_THE_MODEL.includes(property);
const TEXTS = { formula: '', sentence: '', source: '', because: () => '' };
const whole = (property: OwnProperty): Property =>
  (isOwn(property) ? { ...TEXTS, ...property } : property) as Property;

/**
 * Explores every state that the cluster can reach: what holds, what breaks, and a shortest run to it. Throws LimitError if the bounds are too large.
 *
 * ```ts
 * import { clusterOf, explore } from 'paxcheck';
 *
 * const { verdict, properties } = explore(clusterOf({ ballots: 2 }), {
 *   properties: [{ name: 'NobodyVotes', kind: 'state', holds: (_protocol, { acceptors }) => acceptors.every(({ history }) => history.votes.length === 0) }],
 * });
 * verdict; // => 'deviates'
 * properties[0]!.run!.transitions.map(({ action }) => action.kind); // => ['prepare', 'promise', 'promise', 'accept', 'vote']
 * ```
 */
export function explore(protocol: Synod, options: ExploreOptions = {}): Exploration {
  expectArguments('explore', { protocol: [protocol, isProtocol], options: [options, someOptions] });
  const { properties, ...rest } = given(options);
  const own = properties?.find(isOwn);
  if (rest.reduce === true && own !== undefined)
    throw new ArgumentError(
      'explore: options.reduce',
      'none with a property of your own',
      `true, and ${own.name}`,
      'what it leaves out may be what that property asks for',
    );
  return mindingFavourites(protocol, (minded) =>
    exploreAll(
      minded,
      { ...rest, ...(properties && { properties: properties.map(whole) }) },
      counting,
    ),
  );
}

/**
 * A run as numbered lines, with what came of each step.
 *
 * ```ts
 * import { clusterOf, describeRun, explore } from 'paxcheck';
 *
 * const cluster = clusterOf({ ballots: 2, mutant: 'A4' });
 * const broken = explore(cluster).properties.find(({ name }) => name === 'Agreement');
 * describeRun(cluster, broken!.run!)[0]!.trim(); // => '1. the leader of ballot 1 sends prepare(1)'
 * ```
 */
export function describeRun(protocol: Synod, run: Run, names?: Names): string[] {
  const someNames = orNothing(
    withFields({ acceptor: aFunction, ballot: aFunction, value: aFunction }),
  );
  expectArguments('describeRun', {
    protocol: [protocol, isProtocol],
    run: [run, aRun],
    names: [names, someNames],
  });
  return runLines(protocol, run, names);
}

/** The object that `paxcheck explore --json` prints; spec/json.md, has all of its fields. */
export interface ExploreJson {
  readonly format: 'paxcheck-exploration';
  readonly version: 1;
  readonly verdict: Verdict;
  readonly statement: string;
  readonly distinct: number;
  readonly [field: string]: unknown;
}

/** What an exploration does not know of itself. */
export interface ExploreJsonAbout {
  readonly mutant?: string;
  /** How long it took. */
  readonly seconds?: number;
}

/**
 * What came of an exploration, for programs: as `paxcheck explore --json` prints it. `seconds` is null if you do not say it.
 *
 * ```ts
 * import { clusterOf, explore, exploreJson } from 'paxcheck';
 *
 * const cluster = clusterOf({ ballots: 2 });
 * const { format, distinct } = exploreJson(cluster, explore(cluster));
 * [format, distinct]; // => ['paxcheck-exploration', 443]
 * ```
 */
export function exploreJson(
  protocol: Synod,
  exploration: Exploration,
  about: ExploreJsonAbout = {},
): ExploreJson {
  const anExploration = having(
    'an exploration',
    { properties: listOf(want('a property', isObject)), verdict: aText },
    'explore gives one',
  );
  const isTime = want('a number of seconds', (time) => typeof time === 'number' && time >= 0);
  expectArguments('exploreJson', {
    protocol: [protocol, isProtocol],
    exploration: [exploration, anExploration],
    about: [about, optionsOf({ mutant: aMutant, seconds: isTime })],
  });
  const { mutant, seconds } = about;
  const report = reportJson({
    protocol,
    exploration,
    mutant: mutant === undefined ? undefined : mutantNamed(mutant),
    seconds: seconds ?? 0,
  });
  return { ...report, ...(seconds === undefined && { seconds: null }) } as ExploreJson;
}

/**
 * Explores a protocol of your own, whatever it is: its states are plain data. `explore` is for Paxos, and much faster.
 *
 * ```ts
 * import { exploreProtocol } from 'paxcheck';
 *
 * const clock = exploreProtocol({
 *   initial: 0,
 *   next: (hour: number) => [{ action: 'tick', next: (hour + 1) % 12 }],
 *   properties: [{ name: 'Hour', kind: 'state', holds: (hour) => hour < 12 }],
 * });
 * [clock.verdict, clock.distinct]; // => ['conforms', 12]
 * ```
 */
export function exploreProtocol<S, A>(
  protocol: Protocol<S, A>,
  options: { readonly maxStates?: number } = {},
): ProtocolExploration<S, A> {
  expectArguments('exploreProtocol', {
    protocol: [protocol, withFields({ next: aFunction, properties: listOf(aProperty) })],
    options: [options, optionsOf({ maxStates: aLimit })],
  });
  return exploreAny(protocol, given(options));
}
