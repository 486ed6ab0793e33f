/**
 * The state of single-decree Paxos as first-order relations, each with a function that evaluates it
 * in a state of the executable model. Three relations encode the acceptor's stored promise and
 * vote; the others describe the messages sent. Using relations instead of functions keeps the proof
 * decidable (see src/prove/README.md).
 */

import type { AcceptorState } from '../../../model/acceptor.js';
import { hasVote } from '../../../model/history.js';
import type { Cluster } from '../../../model/synod.js';
import { NO_BALLOT } from '../../../model/types.js';
import {
  type Formula,
  type Term,
  and,
  below,
  equal,
  not,
  notAbove,
  or,
} from '../formula/formula.js';
import { type Relation, type Updates, relation } from './system.js';

export const prepared = relation('prepared');
export const promised = relation('promised');
export const quiet = relation('quiet');
export const reported = relation('reported');
export const proposed = relation('proposed');
export const voted = relation('voted');
export const left = relation('left');
export const barred = relation('barred');
export const never = relation('never');
export const stored = relation('stored');
export const member1 = relation('member1');
export const member2 = relation('member2');

/**
 * Returns an acceptor's `promised` and `vote` variables, which the state of every mutant also has.
 */
export const variablesOf = (cluster: Cluster, acceptor: number): AcceptorState =>
  cluster.acceptors[acceptor]!.state as AcceptorState;

const promisesOf = (cluster: Cluster, acceptor: number) =>
  cluster.acceptors[acceptor]!.history.promises;

export const RELATIONS: Readonly<Record<string, Relation>> = {
  /** prepared(b): prepare(b) was sent. */
  prepared: {
    sorts: ['ballot'],
    isInitiallyTrue: false,
    holdsInCluster: ({ prepares }, [b]) => prepares.includes(b!),
  },
  /** promised(a, b): acceptor a promised ballot b. */
  promised: {
    sorts: ['acceptor', 'ballot'],
    isInitiallyTrue: false,
    holdsInCluster: (cluster, [a, b]) => promisesOf(cluster, a!).some(({ ballot }) => ballot === b),
  },
  /** quiet(a, b, c): acceptor a promised b and reported no vote above c. */
  quiet: {
    sorts: ['acceptor', 'ballot', 'ballot'],
    isInitiallyTrue: false,
    holdsInCluster: (cluster, [a, b, c]) =>
      promisesOf(cluster, a!).some(
        ({ ballot, vote }) => ballot === b && (vote?.ballot ?? NO_BALLOT) <= c!,
      ),
  },
  /** reported(a, b, c, v): acceptor a promised b and reported a vote for v in c. */
  reported: {
    sorts: ['acceptor', 'ballot', 'ballot', 'value'],
    isInitiallyTrue: false,
    holdsInCluster: (cluster, [a, b, c, v]) =>
      promisesOf(cluster, a!).some(
        ({ ballot, vote }) => ballot === b && vote?.ballot === c && vote?.value === v,
      ),
  },
  /** proposed(b, v): accept(b, v) was sent. */
  proposed: {
    sorts: ['ballot', 'value'],
    isInitiallyTrue: false,
    holdsInCluster: ({ accepts }, [b, v]) =>
      accepts.some(({ ballot, value }) => ballot === b && value === v),
  },
  /** voted(a, b, v): acceptor a announced a vote for v in b. */
  voted: {
    sorts: ['acceptor', 'ballot', 'value'],
    isInitiallyTrue: false,
    holdsInCluster: (cluster, [a, b, v]) =>
      hasVote(cluster.acceptors[a!]!.history, { ballot: b!, value: v! }),
  },
  /**
   * The relation left(a, b) means that acceptor a has left ballot b by promising a higher ballot.
   */
  left: {
    sorts: ['acceptor', 'ballot'],
    isInitiallyTrue: false,
    holdsInCluster: (cluster, [a, b]) => promisesOf(cluster, a!).some(({ ballot }) => ballot > b!),
  },
  /** The relation barred(a, b) means that ballot b is below acceptor a's stored promise. */
  barred: {
    sorts: ['acceptor', 'ballot'],
    isInitiallyTrue: false,
    holdsInCluster: (cluster, [a, b]) => variablesOf(cluster, a!).promised > b!,
  },
  /** The relation never(a) means that acceptor a has no stored vote. */
  never: {
    sorts: ['acceptor'],
    isInitiallyTrue: true,
    holdsInCluster: (cluster, [a]) => variablesOf(cluster, a!).vote === null,
  },
  /** stored(a, b, v): acceptor a stores a vote for v in b. */
  stored: {
    sorts: ['acceptor', 'ballot', 'value'],
    isInitiallyTrue: false,
    holdsInCluster: (cluster, [a, b, v]) => {
      const { vote } = variablesOf(cluster, a!);
      return vote?.ballot === b && vote?.value === v;
    },
  },
};

/**
 * A symbolic vote, whose ballot and value are logical variables or constants, usually parameters of
 * a transition.
 */
export interface StoredVote {
  readonly ballot: Term;
  readonly value: Term;
}

const matchesPair =
  (a: Term, b: Term) =>
  (x: Term, y: Term): Formula =>
    and(equal(x, a), equal(y, b));

/**
 * Returns the relation updates for acceptor a sending a promise of ballot b. `report` is null if no
 * vote is reported.
 */
export const sendsPromise = (a: Term, b: Term, report: StoredVote | null, none: Term): Updates => ({
  promised: (x, y) => or(promised(x, y), matchesPair(a, b)(x, y)),
  quiet: (x, y, z) =>
    or(quiet(x, y, z), and(matchesPair(a, b)(x, y), notAbove(report?.ballot ?? none, z))),
  ...(report && {
    reported: (x, y, z, u) =>
      or(
        reported(x, y, z, u),
        and(matchesPair(a, b)(x, y), equal(z, report.ballot), equal(u, report.value)),
      ),
  }),
  left: (x, y) => or(left(x, y), and(equal(x, a), below(y, b))),
});

export const sendsVote = (a: Term, { ballot, value }: StoredVote): Updates => ({
  voted: (x, y, z) => or(voted(x, y, z), and(matchesPair(a, ballot)(x, y), equal(z, value))),
});

/** Returns the update that sets promised[a] to b. */
export const promisesBallot = (a: Term, b: Term): Updates => ({
  barred: (x, y) => or(and(equal(x, a), below(y, b)), and(not(equal(x, a)), barred(x, y))),
});

/** Returns the update that resets promised[a] to "no ballot". */
export const forgetsPromise = (a: Term): Updates => ({
  barred: (x, y) => and(not(equal(x, a)), barred(x, y)),
});

/** Returns the updates that replace the stored vote of acceptor a. */
export const storesVote = (a: Term, { ballot, value }: StoredVote): Updates => ({
  stored: (x, y, z) =>
    or(and(equal(x, a), equal(y, ballot), equal(z, value)), and(not(equal(x, a)), stored(x, y, z))),
  never: (x) => and(not(equal(x, a)), never(x)),
});

export const forgetsVote = (a: Term): Updates => ({
  stored: (x, y, z) => and(not(equal(x, a)), stored(x, y, z)),
  never: (x) => or(equal(x, a), never(x)),
});
