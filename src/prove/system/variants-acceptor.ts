/**
 * First-order definitions of the buggy acceptors (ids starting with A or D) and the safe acceptor
 * variants (ids starting with H). Each definition lists only what differs from the correct
 * acceptor.
 */

import type { AcceptorState } from '../../../model/acceptor.js';
import { isOwnBallot } from '../../../model/mutants/mutant.js';
import type { Cluster } from '../../../model/synod.js';
import type { Vote } from '../../../model/types.js';
import {
  acceptor,
  all,
  and,
  ballot,
  below,
  equal,
  implies,
  isLowest,
  not,
  notAbove,
  or,
  TRUE,
  value,
  type Term,
} from '../formula/formula.js';
import { MESSAGE_CLAUSES, INVARIANT, ACCEPTOR_CLAUSES } from './invariant.js';
import {
  type SystemParts,
  type ReportCase,
  type StepCase,
  a,
  abovePromise,
  b,
  c,
  d,
  promiseMove,
  REFERENCE,
  reportsStored,
  u,
  v,
  voteMove,
  w,
} from './parts.js';
import {
  barred,
  forgetsPromise,
  forgetsVote,
  never,
  promisesBallot,
  proposed,
  stored,
  storesVote,
  variablesOf,
  voted,
} from './relations.js';
import { type Clause, type Relation, type Updates, relation } from './system.js';

const [A, B, C, E] = [acceptor('A'), ballot('B'), ballot('C'), ballot('E')];
const [V, W] = [value('V'), value('W')];

const requestedVote = { ballot: b, value: v };
const voteCase = (updates: Updates, parts: Partial<StepCase> = {}): StepCase => ({
  label: '',
  parameters: [],
  condition: TRUE,
  announcedVote: requestedVote,
  updates,
  ...parts,
});
const localCase = (updates: Updates, parts: Partial<StepCase> = {}): StepCase =>
  voteCase(updates, { announcedVote: null, ...parts });
const promisesAndStores = (storedVote: { ballot: Term; value: Term }): Updates => ({
  ...promisesBallot(a, b),
  ...storesVote(a, storedVote),
});

/**
 * The guard of mutants A3 and A6, which compare a request with the ballot of the last vote instead
 * of the promise.
 */
const aboveLastVoteGuard = all([C, W], implies(stored(a, C, W), below(C, b)));
const firstVote = { label: 'the first', parameters: [], condition: never(a) };
const laterVote = { label: 'a later one', parameters: [c, w], condition: stored(a, c, w) };
const oldValue = { ballot: b, value: w };

/**
 * States that the leader of ballot b runs on the same node as acceptor a. Mutants A19 and A20 skip
 * a rule for such ballots.
 */
const ownsBallot = relation('own');
const BALLOT_OWNERSHIP: Partial<SystemParts> = {
  relations: {
    own: {
      sorts: ['acceptor', 'ballot'],
      isInitiallyTrue: false,
      isConstant: true,
      holdsInCluster: (cluster, [x, y]) => y! > 0 && isOwnBallot(x!, cluster.acceptors.length, y!),
    },
  },
  axioms: [
    {
      name: 'OneOwner',
      sentence: 'A ballot has one leader.',
      formula: all(
        [A, acceptor('E'), B],
        implies(and(ownsBallot(A, B), ownsBallot(acceptor('E'), B)), equal(A, acceptor('E'))),
      ),
    },
  ],
};

/**
 * The accept request that passed the promise check and is waiting to be stored. Used by mutant A21,
 * which has a check-then-act race.
 */
const pendingVote = relation('checked');
const PENDING_VOTE: Relation = {
  sorts: ['acceptor', 'ballot', 'value'],
  isInitiallyTrue: false,
  holdsInCluster: (cluster, [x, y, z]) =>
    isVote((stateOf(cluster, x!) as { checked: Vote | null }).checked, y!, z!),
};
const stateOf = (cluster: Cluster, x: number): unknown => cluster.acceptors[x]!.state;
const isVote = (candidate: Vote | null, y: number, z: number): boolean =>
  candidate?.ballot === y && candidate.value === z;
const setsPendingVote: Updates = {
  checked: (x, y, z) => or(pendingVote(x, y, z), and(equal(x, a), equal(y, b), equal(z, v))),
};
const clearsPendingVote: Updates = {
  checked: (x, y, z) => and(not(equal(x, a)), pendingVote(x, y, z)),
};

const lowestReport = (label: string): readonly ReportCase[] => [
  reportsStored[0]!,
  {
    label,
    parameters: [c, w, d],
    condition: and(stored(a, c, w), isLowest(d)),
    report: { ballot: d, value: w },
  },
];
const votesAsStored = REFERENCE.votes[0]!;

export const ACCEPTOR_FORMULAS: Readonly<Record<string, Partial<SystemParts>>> = {
  A1: { votes: [voteCase(storesVote(a, requestedVote))] },
  A2: { mayVote: {} },
  A3: { mayVote: { 'ballot-above-vote': aboveLastVoteGuard } },
  A4: { promiseUpdates: {} },
  A5: { mayPromise: {} },
  A6: { mayPromise: { 'ballot-above-vote': aboveLastVoteGuard } },
  A7: {
    reportCases: [{ label: 'reports no vote', parameters: [], condition: TRUE, report: null }],
  },
  A8: { reportCases: lowestReport('reports its vote as one in the lowest ballot') },
  A9: {
    reportCases: [
      reportsStored[0]!,
      {
        label: 'reports its vote as one in b',
        parameters: [c, w],
        condition: stored(a, c, w),
        report: { ballot: b, value: w },
      },
    ],
  },
  A12: { promiseUpdates: { ...promisesBallot(a, b), ...forgetsVote(a) } },
  A13: { votes: [voteCase({ ...forgetsPromise(a), ...storesVote(a, requestedVote) })] },
  A14: {
    votes: [
      voteCase(promisesAndStores(requestedVote), firstVote),
      voteCase(promisesBallot(a, b), laterVote),
    ],
  },
  A15: {
    votes: [
      voteCase(promisesAndStores(requestedVote), firstVote),
      voteCase(promisesAndStores(oldValue), laterVote),
    ],
  },
  A18: {
    moves: [
      voteMove(
        { 'is-refused': barred(a, b) },
        voteCase({}, { label: 'acknowledged though refused' }),
      ),
    ],
  },
  A19: {
    ...BALLOT_OWNERSHIP,
    moves: [
      voteMove(
        { 'is-own-ballot': ownsBallot(a, b) },
        { ...votesAsStored, label: 'unchecked in its own ballot' },
      ),
    ],
  },
  A20: {
    ...BALLOT_OWNERSHIP,
    mayPromise: {
      'ballot-above-promise': abovePromise,
      'is-not-own-ballot': not(ownsBallot(a, b)),
    },
    moves: reportsStored.map((report) =>
      promiseMove(
        { 'ballot-above-promise': abovePromise, 'is-own-ballot': ownsBallot(a, b) },
        {},
        { ...report, label: `${report.label}, not recorded in its own ballot` },
      ),
    ),
  },
  A21: {
    relations: { checked: PENDING_VOTE },
    mayVote: { ...REFERENCE.mayVote, 'nothing-waits': all([C, W], not(pendingVote(a, C, W))) },
    votes: [localCase(setsPendingVote, { label: 'checked and put off' })],
    crashCases: [localCase(clearsPendingVote)],
    internalStepCases: [
      voteCase(
        {
          ...promisesBallot(a, c),
          ...storesVote(a, { ballot: c, value: w }),
          ...clearsPendingVote,
        },
        {
          label: 'votes as it checked before',
          parameters: [c, w],
          condition: pendingVote(a, c, w),
          announcedVote: { ballot: c, value: w },
        },
      ),
    ],
    clauses: [
      ...INVARIANT,
      {
        name: 'CheckedWasProposed',
        sentence: 'Every pending vote is for a proposed value.',
        formula: all([A, B, V], implies(pendingVote(A, B, V), proposed(B, V))),
      },
    ],
  },
  A23: { mayVote: { 'ballot-above-promise': abovePromise } },
  A24: {
    mayVote: {
      ...REFERENCE.mayVote,
      'same-value': all([C, W], implies(stored(a, C, W), equal(W, v))),
    },
  },
  A25: {
    votes: [
      voteCase(promisesAndStores(requestedVote), firstVote),
      voteCase(promisesAndStores(oldValue), { ...laterVote, announcedVote: oldValue }),
    ],
  },
  A26: {
    votes: [
      voteCase(promisesAndStores(oldValue), {
        label: 'for another value',
        parameters: [w],
        condition: not(equal(w, v)),
        announcedVote: oldValue,
      }),
    ],
  },
};

/**
 * The acceptor's state on disk, which may lag behind its state in memory. Used by mutant D4, which
 * replies before its write is durable.
 */
const [diskBarred, diskNever, diskStored] = [
  relation('diskBarred'),
  relation('diskNever'),
  relation('diskStored'),
];
const diskStateOf = (cluster: Cluster, x: number): AcceptorState =>
  (stateOf(cluster, x) as { durable: AcceptorState }).durable;
const DISK: Readonly<Record<string, Relation>> = {
  diskBarred: {
    sorts: ['acceptor', 'ballot'],
    isInitiallyTrue: false,
    holdsInCluster: (cluster, [x, y]) => diskStateOf(cluster, x!).promised > y!,
  },
  diskNever: {
    sorts: ['acceptor'],
    isInitiallyTrue: true,
    holdsInCluster: (cluster, [x]) => diskStateOf(cluster, x!).vote === null,
  },
  diskStored: {
    sorts: ['acceptor', 'ballot', 'value'],
    isInitiallyTrue: false,
    holdsInCluster: (cluster, [x, y, z]) => isVote(diskStateOf(cluster, x!).vote, y!, z!),
  },
};
type AtomBuilder = ReturnType<typeof relation>;
const copyRelation =
  (targetRelation: AtomBuilder, sourceRelation: AtomBuilder) => (x?: Term, y?: Term, z?: Term) => {
    const args = [x, y, z].filter((candidate) => candidate !== undefined);
    return or(
      and(equal(x!, a), sourceRelation(...args)),
      and(not(equal(x!, a)), targetRelation(...args)),
    );
  };

/**
 * The ballot of the acceptor's previous vote. Used by mutant D6, whose torn write pairs that ballot
 * with the new value.
 */
const previousVoteBallot = relation('before');
const PREVIOUS_VOTE_BALLOT: Relation = {
  sorts: ['acceptor', 'ballot'],
  isInitiallyTrue: false,
  holdsInCluster: (cluster, [x, y]) =>
    y! > 0 && (stateOf(cluster, x!) as { before: number }).before === y,
};
const storesPreviousBallot: Updates = {
  before: (x, y) =>
    or(and(equal(x, a), equal(y, c)), and(not(equal(x, a)), previousVoteBallot(x, y))),
};
const clearsPreviousBallot: Updates = {
  before: (x, y) => and(not(equal(x, a)), previousVoteBallot(x, y)),
};

export const DURABILITY_FORMULAS: Readonly<Record<string, Partial<SystemParts>>> = {
  D1: {
    crashCases: [
      localCase(promisesBallot(a, c), {
        label: 'its promise falls to its vote',
        parameters: [c, w],
        condition: stored(a, c, w),
      }),
      localCase(forgetsPromise(a), { label: 'its promise is lost', condition: never(a) }),
    ],
  },
  D2: { crashCases: [localCase(forgetsVote(a), { label: 'its vote is lost' })] },
  D3: {
    crashCases: [localCase({ ...forgetsVote(a), ...forgetsPromise(a) }, { label: 'all is lost' })],
  },
  D4: {
    relations: DISK,
    crashCases: [
      localCase(
        {
          barred: copyRelation(barred, diskBarred),
          never: copyRelation(never, diskNever),
          stored: copyRelation(stored, diskStored),
        },
        { label: 'back to what is on disk' },
      ),
    ],
    internalStepCases: [
      localCase(
        {
          diskBarred: copyRelation(diskBarred, barred),
          diskNever: copyRelation(diskNever, never),
          diskStored: copyRelation(diskStored, stored),
        },
        { label: 'writes to disk' },
      ),
    ],
    clauses: [
      ...INVARIANT,
      {
        name: 'DiskPromiseIsOld',
        sentence: 'The promise on disk is not above the one in memory.',
        formula: all([A, B], implies(diskBarred(A, B), barred(A, B))),
      },
      {
        name: 'DiskPromiseIsOneBallot',
        sentence: 'If the promise on disk rejects a ballot, it also rejects all lower ballots.',
        formula: all([A, B, C], implies(and(diskBarred(A, B), below(C, B)), diskBarred(A, C))),
      },
      {
        name: 'DiskVoteWasCast',
        sentence: 'The vote on disk was cast.',
        formula: all([A, B, V], implies(diskStored(A, B, V), voted(A, B, V))),
      },
    ],
  },
  D6: {
    relations: { before: PREVIOUS_VOTE_BALLOT },
    votes: [
      voteCase({ ...promisesAndStores(requestedVote), ...clearsPreviousBallot }, firstVote),
      voteCase(
        { ...promisesAndStores(requestedVote), ...storesPreviousBallot },
        {
          label: 'after one in another ballot',
          parameters: [c, w],
          condition: and(stored(a, c, w), not(equal(c, b))),
        },
      ),
      voteCase(promisesAndStores(requestedVote), {
        label: 'again in the same ballot',
        parameters: [u],
        condition: stored(a, b, u),
      }),
    ],
    crashCases: [
      localCase(storesVote(a, { ballot: d, value: w }), {
        label: 'the new value beside the old ballot',
        parameters: [c, w, d],
        condition: and(stored(a, c, w), previousVoteBallot(a, d)),
      }),
    ],
  },
  D7: {
    crashCases: [
      localCase(storesVote(a, { ballot: d, value: w }), {
        label: 'its vote comes back as one in the lowest ballot',
        parameters: [c, w, d],
        condition: and(stored(a, c, w), isLowest(d)),
      }),
    ],
  },
};

/**
 * States that ballot b is below the ballot of acceptor a's stored vote. Used by the safe variants
 * H1 and H11, whose votes do not raise the promise.
 */
const belowStoredVote = relation('under');
const BELOW_STORED_VOTE: Relation = {
  sorts: ['acceptor', 'ballot'],
  isInitiallyTrue: false,
  holdsInCluster: (cluster, [x, y]) => (variablesOf(cluster, x!).vote?.ballot ?? 0) > y!,
};
const raisesStoredVote: Updates = {
  under: (x, y) => or(and(equal(x, a), below(y, b)), and(not(equal(x, a)), belowStoredVote(x, y))),
};
const STORED_VOTE_CLAUSES: readonly Clause[] = [
  ...MESSAGE_CLAUSES,
  ...ACCEPTOR_CLAUSES.filter(
    ({ name }) => name !== 'VoteRaisesPromise' && name !== 'StoredIsHighest',
  ),
  {
    name: 'StoredNotBelowVotes',
    property: 'PromiseReportsHighestVote',
    sentence: 'The stored vote is at least as high as every vote that the acceptor cast.',
    formula: all([A, B, C, V], implies(and(voted(A, B, V), below(C, B)), belowStoredVote(A, C))),
  },
  {
    name: 'UnderIsBelowStored',
    sentence: 'Every ballot marked as below the stored vote is lower than the ballot of that vote.',
    formula: all([A, B, C, V], implies(and(stored(A, B, V), belowStoredVote(A, C)), below(C, B))),
  },
];

export const SAFE_VARIANT_FORMULAS: Readonly<Record<string, Partial<SystemParts>>> = {
  H1: {
    relations: { under: BELOW_STORED_VOTE },
    mayVote: { ...REFERENCE.mayVote, 'ballot-not-below-vote': not(belowStoredVote(a, b)) },
    votes: [voteCase({ ...storesVote(a, requestedVote), ...raisesStoredVote })],
    clauses: STORED_VOTE_CLAUSES,
  },
  H3: { mayPromise: { 'ballot-not-below-promise': not(barred(a, b)) } },
  H4: {
    mayPromise: {},
    promiseUpdates: { barred: (x, y) => or(barred(x, y), and(equal(x, a), below(y, b))) },
  },
  H8: {
    mayVote: {
      'ballot-is-promised': and(not(barred(a, b)), all([E], implies(below(E, b), barred(a, E)))),
    },
  },
  H9: {},
  H11: {
    relations: { under: BELOW_STORED_VOTE },
    votes: [
      voteCase({ ...storesVote(a, requestedVote), ...raisesStoredVote }, firstVote),
      voteCase(
        { ...storesVote(a, requestedVote), ...raisesStoredVote },
        {
          label: 'above its highest',
          parameters: [c, w],
          condition: and(stored(a, c, w), below(c, b)),
        },
      ),
      voteCase(
        {},
        {
          label: 'not above its highest',
          parameters: [c, w],
          condition: and(stored(a, c, w), notAbove(b, c)),
        },
      ),
    ],
    clauses: STORED_VOTE_CLAUSES,
  },
};
