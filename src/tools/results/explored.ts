/** What `paxcheck explore` says of each known bug, and of variants that are safe, kept because some have millions of states. */
import { leaseProtocol } from '../../../model/lease/lease.js';
import { LEASE_MUTANTS } from '../../../model/lease/mutants.js';
import { KNOWN_LENGTHS } from '../../../model/mutants/known-lengths.js';
import { BALLOTS_OF_FAST_MUTANTS, FAST_MUTANTS } from '../../../model/mutants/fast-mutants.js';
import { BALLOTS_OF_LOG_MUTANTS, LOG_MUTANTS } from '../../../model/mutants/log-mutants.js';
import type { Mutant } from '../../../model/mutants/mutant.js';
import { synodWith } from '../../../model/mutants/mutant.js';
import { MUTANTS, mutantNamed } from '../../../model/mutants/mutants.js';
import {
  BOUNDS_OF_RECONFIGURATION,
  RECONFIGURATION_MUTANTS,
} from '../../../model/mutants/reconfiguration-mutants.js';
import { ballotsFor, REGISTER_MUTANTS } from '../../../model/mutants/register-mutants.js';
import type { WholeMutantId } from '../../../model/whole-log/mutants.js';
import { WHOLE_MUTANTS } from '../../../model/whole-log/mutants.js';
import { REPLICA_MUTANTS } from '../../../model/replica/mutants.js';
import { replicas } from '../../../model/replica/replica.js';
import { synod } from '../../../model/synod.js';
import { wholeCluster } from '../../../model/whole-log/cluster.js';
import type { Exploration } from '../../engine/engine.js';
import { explore } from '../../engine/engine.js';
import type { Relative } from '../../engine/recipe.js';
import { protocolOf } from '../../engine/recipe.js';
import { exploreProtocol } from '../../engine/protocol.js';

/** Acceptors, ballots, slots where there are any, and values where they are no ballots. */
export type Bounds = readonly number[];

/** A known bug, wherever the model has its list. */
type Bug = Pick<Mutant, 'id' | 'title' | 'breaks'>;

interface Found extends Pick<Exploration, 'distinct' | 'depth'> {
  readonly properties: readonly {
    readonly name: string;
    readonly holds: boolean | null;
    readonly run?: { readonly transitions: readonly unknown[] };
  }[];
}

interface Family {
  /** The heading in spec/results.md. */
  readonly title: string;
  /** What the bounds of its rows are. */
  readonly boundsAre: string;
  readonly bugs: readonly Bug[];
  /** What is asked of a bug. */
  readonly bounds: (id: string) => readonly Bounds[];
  readonly find: (id: string, bounds: Bounds) => Found;
}

const named = <M extends Bug>(mutants: readonly M[], id: string): M =>
  mutants.find((one) => one.id === id)!;

/** Other numbers of ballots: A24 breaks nothing in two, A25 more in three, and H8 has few states. */
const MORE: Readonly<Record<string, readonly Bounds[]>> = {
  A24: [[3, 2, 2]],
  A25: [[3, 3, 2]],
  H8: [[3, 4, 2]],
};

/** With three acceptors, wherever something is known. */
const atThree = (id: string): readonly Bounds[] => {
  const known = KNOWN_LENGTHS.filter((row) => row.id === id && row.acceptors === 3).map(
    ({ acceptors, ballots, values }) => [acceptors, ballots, values],
  );
  return [
    ...new Map([...known, ...(MORE[id] ?? [])].map((bounds) => [bounds.join(), bounds])).values(),
  ].sort(([, one], [, other]) => one! - other!);
};

const RECONFIGURED = [BOUNDS_OF_RECONFIGURATION.acceptors, BOUNDS_OF_RECONFIGURATION.ballots, 2, 2];
const LEASE_TITLES = Object.keys(LEASE_MUTANTS) as (keyof typeof LEASE_MUTANTS)[];

/** Bounds are acceptors, ballots, slots where there are any, and values where they are no ballots. */
const inCluster =
  (protocol?: Relative): Family['find'] =>
  (mutant, [acceptors = 0, ballots = 0, ...more]) =>
    explore(
      protocolOf({
        ...(protocol !== undefined && { protocol }),
        mutant,
        acceptors,
        ballots,
        values: more.at(-1) ?? 0,
        ...(more.length > 1 && { slots: more[0]! }),
      }),
    );

export const FAMILIES = {
  synod: {
    title: 'One decision',
    boundsAre: 'acceptors, ballots, values',
    bugs: MUTANTS,
    bounds: atThree,
    find: inCluster(),
  },
  register: {
    title: 'Registers',
    boundsAre: 'acceptors, ballots',
    bugs: REGISTER_MUTANTS,
    bounds: (id) => [[3, ballotsFor(named(REGISTER_MUTANTS, id))]],
    find: inCluster('register'),
  },
  multi: {
    title: 'Logs of many decisions',
    boundsAre: 'acceptors, ballots, slots, values of each slot',
    bugs: LOG_MUTANTS,
    bounds: () => [[3, BALLOTS_OF_LOG_MUTANTS, 2, 2]],
    find: inCluster('multi'),
  },
  execution: {
    title: 'Nodes that execute a log',
    boundsAre: 'nodes, slots',
    bugs: REPLICA_MUTANTS.map(({ id, title }) => ({ id, title, breaks: 'agreement' })),
    bounds: () => [[2, 2]],
    find: (id, [nodes, slots]) =>
      exploreProtocol(
        replicas(nodes!, slots!, REPLICA_MUTANTS.find((mutant) => mutant.id === id)!.parts),
      ),
  },
  reconfiguration: {
    title: 'Logs that decide about their members',
    boundsAre: 'acceptors, ballots, slots, values of each slot',
    bugs: RECONFIGURATION_MUTANTS,
    // With five acceptors {a1, a2, a3} become {a3, a4, a5}.
    bounds: (id) => [RECONFIGURED, ...(id === 'R1' ? [[5, 2, 1, 2]] : [])],
    find: inCluster('reconfiguration'),
  },
  fast: {
    title: 'Fast ballots',
    boundsAre: 'acceptors, ballots, values',
    bugs: FAST_MUTANTS,
    bounds: (id) => [[named(FAST_MUTANTS, id).acceptors, BALLOTS_OF_FAST_MUTANTS, 2]],
    find: inCluster('fast'),
  },
  lease: {
    title: 'Reads under a lease',
    boundsAre: 'ticks of the term and of the drift',
    // They have no ids.
    bugs: LEASE_TITLES.map((title) => ({ id: title, title, breaks: 'agreement' })),
    bounds: () => [[3, 1]],
    find: (id, [term, drift]) =>
      exploreProtocol(
        leaseProtocol(
          { term: term!, drift: drift!, bounds: { time: 3, slots: 1 } },
          LEASE_MUTANTS[id as keyof typeof LEASE_MUTANTS],
        ),
      ),
  },
  whole: {
    title: 'Logs that are adopted as a whole',
    boundsAre: 'acceptors, ballots, entries',
    bugs: WHOLE_MUTANTS.map(({ id }) => ({ id, title: id, breaks: 'agreement' })),
    bounds: (id) =>
      WHOLE_MUTANTS.filter((mutant) => mutant.id === id).map(({ ballots, length }) => [
        3,
        ballots,
        length,
      ]),
    find: (id, [acceptors, ballots, length]) =>
      exploreProtocol(
        wholeCluster({
          stamp: 'entry',
          acceptors: acceptors!,
          ballots: ballots!,
          length: length!,
          without: id as WholeMutantId,
        }),
        { maxStates: Infinity },
      ),
  },
} satisfies Readonly<Record<string, Family>>;

export type FamilyName = keyof typeof FAMILIES;

export interface Search {
  readonly protocol: FamilyName;
  /** Absent: the reference, with `--reduce`. */
  readonly id?: string;
  readonly bounds: Bounds;
}

export interface RecordedSearch extends Search {
  /** Actions in the shortest run to each property that breaks, in that order; null: what should be possible never is. */
  readonly breaks: Readonly<Record<string, number | null>>;
  /** Of what is safe: states, and the same up to renaming. */
  readonly states?: number;
  readonly renamed?: number;
  readonly depth?: number;
}

const REDUCED: readonly Bounds[] = [
  [3, 3, 2],
  [3, 4, 2],
  [5, 3, 2],
  [7, 3, 2],
  [5, 4, 2],
];

const isWrong = ({ breaks }: Bug): boolean => breaks !== 'nothing';

/** Of variants that are safe the page has counts, and only where there is one decision. */
const bugsOf = (protocol: FamilyName): readonly Bug[] =>
  FAMILIES[protocol].bugs.filter((bug) => isWrong(bug) || protocol === 'synod');

export const SEARCHES: readonly Search[] = [
  ...(Object.keys(FAMILIES) as FamilyName[]).flatMap((protocol) =>
    bugsOf(protocol).flatMap(({ id }) =>
      FAMILIES[protocol].bounds(id).map((bounds) => ({ protocol, id, bounds })),
    ),
  ),
  ...REDUCED.map((bounds) => ({ protocol: 'synod' as const, bounds })),
];

export const isSameSearch = (one: Search, other: Search): boolean =>
  one.protocol === other.protocol &&
  one.id === other.id &&
  one.bounds.join() === other.bounds.join();

export function askExplore(search: Search): RecordedSearch {
  const { protocol, id, bounds } = search;
  const [acceptors, ballots, values] = bounds as [number, number, number];
  if (id === undefined)
    return {
      ...search,
      breaks: {},
      renamed: explore(synod(acceptors, ballots, values), {
        properties: [],
        exhaust: true,
        reduce: true,
      }).distinct,
    };
  const { properties, distinct, depth } = FAMILIES[protocol].find(id, bounds);
  const broken = properties
    .filter(({ holds }) => holds === false)
    .map(({ name, run }) => [name, run?.transitions.length ?? null] as const);
  const breaks = Object.fromEntries(
    broken.sort(([, one], [, other]) => (one ?? Infinity) - (other ?? Infinity)),
  );
  if (broken.length > 0) return { ...search, breaks };
  return {
    ...search,
    breaks,
    states: explore(synodWith(mutantNamed(id)!, acceptors, ballots, values), {
      properties: [],
      symmetry: 'none',
    }).distinct,
    renamed: distinct,
    depth,
  };
}
