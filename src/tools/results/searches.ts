/**
 * Defines and runs the `paxcheck explore` searches of every mutant and safe variant. The results
 * are recorded because some searches have millions of states.
 */

import { deletableRegister } from '../../../model/deletion/deletion.js';
import { DELETION_MUTANTS } from '../../../model/deletion/mutants.js';
import { leaseProtocol } from '../../../model/lease/lease.js';
import { LEASE_MUTANTS } from '../../../model/lease/mutants.js';
import { boundsOfMutant } from '../../../model/mutants/bounds.js';
import { FAST_MUTANTS } from '../../../model/mutants/fast-mutants.js';
import { KNOWN_LENGTHS } from '../../../model/mutants/known-lengths.js';
import { LOG_MUTANTS } from '../../../model/mutants/log-mutants.js';
import { type Mutant, synodWith } from '../../../model/mutants/mutant.js';
import { MUTANTS, mutantNamed } from '../../../model/mutants/mutants.js';
import { RECONFIGURATION_MUTANTS } from '../../../model/mutants/reconfiguration-mutants.js';
import { REGISTER_MUTANTS } from '../../../model/mutants/register-mutants.js';
import { REPLICA_MUTANTS } from '../../../model/replica/mutants.js';
import { replicas } from '../../../model/replica/replica.js';
import { SERVICE_MUTANTS } from '../../../model/replica/service-mutants.js';
import { service } from '../../../model/replica/service.js';
import { synod } from '../../../model/synod.js';
import { wholeCluster } from '../../../model/whole-log/cluster.js';
import { membershipCluster } from '../../../model/whole-log/membership-cluster.js';
import { MEMBERSHIP_MUTANTS } from '../../../model/whole-log/membership-mutants.js';
import { WHOLE_LOG_MUTANTS } from '../../../model/whole-log/mutants.js';
import { WHOLE_SERVICE_MUTANTS } from '../../../model/whole-log/service/mutants.js';
import { type FeatureName, wholeService } from '../../../model/whole-log/service/service.js';
import { exploreProtocol } from '../../engine/general/protocol.js';
import { type Exploration, explore } from '../../engine/paxos/engine.js';
import { type ProtocolFamily, buildProtocol } from '../../engine/paxos/model-config.js';

/** The bounds of a search. Each family's `boundsLegend` says what the numbers mean. */
export type SearchBounds = readonly number[];

/** The fields that the mutants of all protocol families share. */
type MutantSummary = Pick<Mutant, 'id' | 'breaks'>;

interface SearchOutcome extends Pick<Exploration, 'distinct' | 'depth'> {
  readonly properties: readonly {
    readonly name: string;
    readonly holds: boolean | null;
    readonly run?: { readonly transitions: readonly unknown[] };
  }[];
}

interface Family {
  /** The family's name in docs/reference/measurements.md. */
  readonly title: string;
  /** The meaning of the numbers in the family's bounds. */
  readonly boundsLegend: string;
  readonly mutants: readonly MutantSummary[];
  /** Returns the bounds at which a mutant is explored. */
  readonly bounds: (id: string) => readonly SearchBounds[];
  readonly explore: (id: string, bounds: SearchBounds) => SearchOutcome;
}

/**
 * Additional bounds to explore, by mutant id. Mutant A24, which refuses a second value, violates
 * nothing in two ballots. Mutant A25, which votes for its old value, violates more properties in
 * three ballots. The safe variant H8 has few enough states to explore four ballots.
 */
const EXTRA_BOUNDS: Readonly<Record<string, readonly SearchBounds[]>> = {
  A24: [[3, 2, 2]],
  A25: [[3, 3, 2]],
  H8: [[3, 4, 2]],
};

/** Returns the three-acceptor bounds that have a known result for this mutant. */
const threeAcceptorBounds = (id: string): readonly SearchBounds[] => {
  const knownBounds = KNOWN_LENGTHS.filter((row) => row.id === id && row.acceptors === 3).map(
    ({ acceptors, ballots, values }) => [acceptors, ballots, values],
  );
  return [
    ...new Map(
      [...knownBounds, ...(EXTRA_BOUNDS[id] ?? [])].map((bounds) => [bounds.join(), bounds]),
    ).values(),
  ].sort(([, left], [, right]) => left! - right!);
};

/** Returns a function that gives the bounds that expose a mutant of the protocol. */
const exposingBounds =
  (protocol: Parameters<typeof boundsOfMutant>[0]): Family['bounds'] =>
  (id) => [Object.values({ ...boundsOfMutant(protocol, id)! })];

/** Returns the searches of a family whose mutants are all unsafe and run on the general engine. */
const generalSearches = <M extends { readonly id: string }>(
  protocol: Parameters<typeof boundsOfMutant>[0],
  mutants: readonly M[],
  exploreMutant: (mutant: M, bounds: readonly [number, number, number]) => SearchOutcome,
): Omit<Family, 'title' | 'boundsLegend'> => ({
  mutants: mutants.map(({ id }) => ({ id, breaks: 'agreement' })),
  bounds: exposingBounds(protocol),
  explore: (id, bounds) =>
    exploreMutant(
      mutants.find((mutant) => mutant.id === id)!,
      bounds as [number, number, number],
    ),
});

const wholeServiceFamily = (feature: FeatureName, title: string): Family => ({
  title,
  boundsLegend: 'acceptors, ballots, entries',
  ...generalSearches(
    feature,
    WHOLE_SERVICE_MUTANTS[feature],
    ({ parts }, [acceptors, ballots, length]) =>
      exploreProtocol(wholeService(feature, { stamp: 'entry', acceptors, ballots, length }, parts)),
  ),
});

const LEASE_TITLES = Object.keys(LEASE_MUTANTS) as (keyof typeof LEASE_MUTANTS)[];

/**
 * Returns a function that explores a mutant with the main model checking engine. The bounds are
 * acceptors and ballots, followed by slots and values if the protocol has them.
 */
const exploreWithEngine =
  (protocol?: ProtocolFamily): Family['explore'] =>
  (mutant, [acceptors = 0, ballots = 0, ...otherBounds]) =>
    explore(
      buildProtocol({
        ...(protocol !== undefined && { protocol }),
        mutant,
        acceptors,
        ballots,
        values: otherBounds.at(-1) ?? 0,
        ...(otherBounds.length > 1 && { slots: otherBounds[0]! }),
      }),
    );

export const FAMILIES = {
  synod: {
    title: 'Single-decree Paxos',
    boundsLegend: 'acceptors, ballots, values',
    mutants: MUTANTS,
    bounds: threeAcceptorBounds,
    explore: exploreWithEngine(),
  },
  register: {
    title: 'Registers',
    boundsLegend: 'acceptors, ballots',
    mutants: REGISTER_MUTANTS,
    bounds: exposingBounds('register'),
    explore: exploreWithEngine('register'),
  },
  multi: {
    title: 'Multi-Paxos',
    boundsLegend: 'acceptors, ballots, slots, values per slot',
    mutants: LOG_MUTANTS,
    bounds: exposingBounds('multi'),
    explore: exploreWithEngine('multi'),
  },
  execution: {
    title: 'State machines',
    boundsLegend: 'nodes, slots',
    ...generalSearches('execution', REPLICA_MUTANTS, ({ parts }, [nodes, slots]) =>
      exploreProtocol(replicas(nodes, slots, parts)),
    ),
  },
  commands: {
    title: 'Clients and commands',
    boundsLegend: 'nodes, slots, requests',
    ...generalSearches('commands', SERVICE_MUTANTS, ({ parts }, [nodes, slots, requests]) =>
      exploreProtocol(service({ nodes, slots, requests }, parts)),
    ),
  },
  deletion: {
    title: 'Deleting a key',
    boundsLegend: 'acceptors, ballots',
    ...generalSearches('deletion', DELETION_MUTANTS, ({ mayDelete }, [acceptors, ballots]) =>
      exploreProtocol(deletableRegister(acceptors, ballots, mayDelete)),
    ),
  },
  reconfiguration: {
    title: 'Reconfiguration',
    boundsLegend: 'acceptors, ballots, slots, values per slot',
    mutants: RECONFIGURATION_MUTANTS,
    // In the five-acceptor search, the reconfiguration replaces the members {a1, a2, a3} with {a3,
    // a4, a5}.
    bounds: (id) => [
      ...exposingBounds('reconfiguration')(id),
      ...(id === 'R1' ? [[5, 2, 1, 2]] : []),
    ],
    explore: exploreWithEngine('reconfiguration'),
  },
  fast: {
    title: 'Fast Paxos',
    boundsLegend: 'acceptors, ballots, values',
    mutants: FAST_MUTANTS,
    bounds: exposingBounds('fast'),
    explore: exploreWithEngine('fast'),
  },
  lease: {
    title: 'Lease reads',
    boundsLegend: 'lease term, clock drift',
    // Lease mutants have no ids, so their titles are used.
    mutants: LEASE_TITLES.map((title) => ({ id: title, breaks: 'agreement' })),
    bounds: () => [[3, 1]],
    explore: (id, [term, drift]) =>
      exploreProtocol(
        leaseProtocol(
          { term: term!, drift: drift!, bounds: { time: 3, slots: 1 } },
          LEASE_MUTANTS[id as keyof typeof LEASE_MUTANTS],
        ),
        // A lemma is violated before a read is stale, and both lengths are recorded.
        { exhaust: true },
      ),
  },
  whole: {
    title: 'Whole-log protocol (Raft)',
    boundsLegend: 'acceptors, ballots, entries',
    ...generalSearches(
      'whole-log',
      WHOLE_LOG_MUTANTS,
      ({ id, stamp }, [acceptors, ballots, length]) =>
        exploreProtocol(
          wholeCluster({ stamp: stamp ?? 'entry', acceptors, ballots, length, without: id }),
        ),
    ),
  },
  membership: {
    title: 'Whole-log membership changes',
    boundsLegend: 'acceptors, ballots, entries',
    ...generalSearches(
      'membership',
      MEMBERSHIP_MUTANTS,
      ({ bounds }, [acceptors, ballots, length]) =>
        exploreProtocol(membershipCluster({ ...bounds, acceptors, ballots, length })),
    ),
  },
  snapshots: wholeServiceFamily('snapshots', 'Whole-log snapshots'),
  reads: wholeServiceFamily('reads', 'Whole-log reads'),
} satisfies Readonly<Record<string, Family>>;

export type FamilyName = keyof typeof FAMILIES;

export interface SearchSpec {
  readonly protocol: FamilyName;
  /**
   * The id of the mutant to explore. A search without an id explores the reference protocol with
   * `--reduce`.
   */
  readonly id?: string;
  readonly bounds: SearchBounds;
}

export interface RecordedSearch extends SearchSpec {
  /**
   * The counterexample length of each violated property, shortest first. Null marks a reachability
   * property that no reachable state satisfies.
   */
  readonly breaks: Readonly<Record<string, number | null>>;
  /**
   * For a protocol variant that is safe, the number of reachable states. The `renamed` field has
   * the number after symmetry reduction.
   */
  readonly states?: number;
  readonly renamed?: number;
  readonly depth?: number;
}

const REDUCED_BOUNDS: readonly SearchBounds[] = [
  [3, 3, 2],
  [3, 4, 2],
  [5, 3, 2],
  [7, 3, 2],
  [5, 4, 2],
];

const isFaulty = ({ breaks }: MutantSummary): boolean => breaks !== 'nothing';

/** Returns the family's mutants. Safe variants are included only for single-decree Paxos. */
const mutantsToExplore = (protocol: FamilyName): readonly MutantSummary[] =>
  FAMILIES[protocol].mutants.filter((mutant) => isFaulty(mutant) || protocol === 'synod');

export const SEARCHES: readonly SearchSpec[] = [
  ...(Object.keys(FAMILIES) as FamilyName[]).flatMap((protocol) =>
    mutantsToExplore(protocol).flatMap(({ id }) =>
      FAMILIES[protocol].bounds(id).map((bounds) => ({ protocol, id, bounds })),
    ),
  ),
  ...REDUCED_BOUNDS.map((bounds) => ({ protocol: 'synod' as const, bounds })),
];

export const isSameSearch = (left: SearchSpec, right: SearchSpec): boolean =>
  left.protocol === right.protocol &&
  left.id === right.id &&
  left.bounds.join() === right.bounds.join();

export function runSearch(search: SearchSpec): RecordedSearch {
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
  const { properties, distinct, depth } = FAMILIES[protocol].explore(id, bounds);
  const violations = properties
    .filter(({ holds }) => holds === false)
    .map(({ name, run }) => [name, run?.transitions.length ?? null] as const);
  const breaks = Object.fromEntries(
    violations.sort(([, left], [, right]) => (left ?? Infinity) - (right ?? Infinity)),
  );
  if (violations.length > 0) return { ...search, breaks };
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
