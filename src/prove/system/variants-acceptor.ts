/** Acceptors of the catalogue (A.., D.., and the legitimate H..) as formulas: what each changes of the reference. */
import type { AcceptorState } from '../../../model/acceptor.js';
import { isOwnBallot } from '../../../model/mutants/mutant.js';
import type { Cluster } from '../../../model/synod.js';
import type { Vote } from '../../../model/words.js';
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
} from '../formula/formula.js';
import type { Term } from '../formula/formula.js';
import { CORE, INVARIANT, LOCAL } from './invariant.js';
import type { Parts, ReportCase, StepCase } from './parts.js';
import {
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
import type { Clause, Relation, Updates } from './system.js';
import { relation } from './system.js';

const [A, B, C, E] = [acceptor('A'), ballot('B'), ballot('C'), ballot('E')];
const [V, W] = [value('V'), value('W')];

const asked = { ballot: b, value: v };
const vote = (updates: Updates, parts: Partial<StepCase> = {}): StepCase => ({
  label: '',
  with: [],
  when: TRUE,
  announces: asked,
  updates,
  ...parts,
});
const local = (updates: Updates, parts: Partial<StepCase> = {}): StepCase =>
  vote(updates, { announces: null, ...parts });
const promisesAndStores = (kept: { ballot: Term; value: Term }): Updates => ({
  ...promisesBallot(a, b),
  ...storesVote(a, kept),
});

/** A3, A6: in place of the promise the ballot of the last vote is looked at. */
const aboveVote = all([C, W], implies(stored(a, C, W), below(C, b)));
const firstVote = { label: 'the first', with: [], when: never(a) };
const laterVote = { label: 'a later one', with: [c, w], when: stored(a, c, w) };
const oldValue = { ballot: b, value: w };

/** A19, A20: the leader of the ballot shares its node with the acceptor. */
const own = relation('own');
const OWN: Partial<Parts> = {
  relations: {
    own: {
      sorts: ['acceptor', 'ballot'],
      initially: false,
      fixed: true,
      of: (cluster, [x, y]) => y! > 0 && isOwnBallot(x!, cluster.acceptors.length, y!),
    },
  },
  axioms: [
    {
      name: 'OneOwner',
      sentence: 'A ballot has one leader.',
      formula: all(
        [A, acceptor('E'), B],
        implies(and(own(A, B), own(acceptor('E'), B)), equal(A, acceptor('E'))),
      ),
    },
  ],
};

/** A21: the accept that was checked, and waits for its vote. */
const checked = relation('checked');
const CHECKED: Relation = {
  sorts: ['acceptor', 'ballot', 'value'],
  initially: false,
  of: (cluster, [x, y, z]) =>
    isVote((stateOf(cluster, x!) as { checked: Vote | null }).checked, y!, z!),
};
const stateOf = (cluster: Cluster, x: number): unknown => cluster.acceptors[x]!.state;
const isVote = (one: Vote | null, y: number, z: number): boolean =>
  one?.ballot === y && one.value === z;
const setsChecked: Updates = {
  checked: (x, y, z) => or(checked(x, y, z), and(equal(x, a), equal(y, b), equal(z, v))),
};
const clearsChecked: Updates = { checked: (x, y, z) => and(not(equal(x, a)), checked(x, y, z)) };

const lowestReport = (label: string): readonly ReportCase[] => [
  reportsStored[0]!,
  {
    label,
    with: [c, w, d],
    when: and(stored(a, c, w), isLowest(d)),
    report: { ballot: d, value: w },
  },
];
const votesAsStored = REFERENCE.votes[0]!;

export const ACCEPTORS: Readonly<Record<string, Partial<Parts>>> = {
  A1: { votes: [vote(storesVote(a, asked))] },
  A2: { mayVote: {} },
  A3: { mayVote: { 'ballot-above-vote': aboveVote } },
  A4: { promise: {} },
  A5: { mayPromise: {} },
  A6: { mayPromise: { 'ballot-above-vote': aboveVote } },
  A7: { reports: [{ label: 'reports no vote', with: [], when: TRUE, report: null }] },
  A8: { reports: lowestReport('reports its vote as one in the lowest ballot') },
  A9: {
    reports: [
      reportsStored[0]!,
      {
        label: 'reports its vote as one in b',
        with: [c, w],
        when: stored(a, c, w),
        report: { ballot: b, value: w },
      },
    ],
  },
  A12: { promise: { ...promisesBallot(a, b), ...forgetsVote(a) } },
  A13: { votes: [vote({ ...forgetsPromise(a), ...storesVote(a, asked) })] },
  A14: {
    votes: [vote(promisesAndStores(asked), firstVote), vote(promisesBallot(a, b), laterVote)],
  },
  A15: {
    votes: [
      vote(promisesAndStores(asked), firstVote),
      vote(promisesAndStores(oldValue), laterVote),
    ],
  },
  A18: {
    moves: [
      voteMove({ 'is-refused': barred(a, b) }, vote({}, { label: 'acknowledged though refused' })),
    ],
  },
  A19: {
    ...OWN,
    moves: [
      voteMove(
        { 'is-own-ballot': own(a, b) },
        { ...votesAsStored, label: 'unchecked in its own ballot' },
      ),
    ],
  },
  A20: {
    ...OWN,
    mayPromise: { 'ballot-above-promise': abovePromise, 'is-not-own-ballot': not(own(a, b)) },
    moves: reportsStored.map((report) =>
      promiseMove(
        { 'ballot-above-promise': abovePromise, 'is-own-ballot': own(a, b) },
        {},
        { ...report, label: `${report.label}, not recorded in its own ballot` },
      ),
    ),
  },
  A21: {
    relations: { checked: CHECKED },
    mayVote: { ...REFERENCE.mayVote, 'nothing-waits': all([C, W], not(checked(a, C, W))) },
    votes: [local(setsChecked, { label: 'checked and put off' })],
    crashes: [local(clearsChecked)],
    acts: [
      vote(
        { ...promisesBallot(a, c), ...storesVote(a, { ballot: c, value: w }), ...clearsChecked },
        {
          label: 'votes as it checked before',
          with: [c, w],
          when: checked(a, c, w),
          announces: { ballot: c, value: w },
        },
      ),
    ],
    clauses: [
      ...INVARIANT,
      {
        name: 'CheckedWasProposed',
        sentence: 'What waits for its vote was proposed.',
        formula: all([A, B, V], implies(checked(A, B, V), proposed(B, V))),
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
      vote(promisesAndStores(asked), firstVote),
      vote(promisesAndStores(oldValue), { ...laterVote, announces: oldValue }),
    ],
  },
  A26: {
    votes: [
      vote(promisesAndStores(oldValue), {
        label: 'for another value',
        with: [w],
        when: not(equal(w, v)),
        announces: oldValue,
      }),
    ],
  },
};

/** D4: what is on disk, behind what is in memory. */
const [diskBarred, diskNever, diskStored] = [
  relation('diskBarred'),
  relation('diskNever'),
  relation('diskStored'),
];
const disk = (cluster: Cluster, x: number): AcceptorState =>
  (stateOf(cluster, x) as { durable: AcceptorState }).durable;
const DISK: Readonly<Record<string, Relation>> = {
  diskBarred: {
    sorts: ['acceptor', 'ballot'],
    initially: false,
    of: (cluster, [x, y]) => disk(cluster, x!).promised > y!,
  },
  diskNever: {
    sorts: ['acceptor'],
    initially: true,
    of: (cluster, [x]) => disk(cluster, x!).vote === null,
  },
  diskStored: {
    sorts: ['acceptor', 'ballot', 'value'],
    initially: false,
    of: (cluster, [x, y, z]) => isVote(disk(cluster, x!).vote, y!, z!),
  },
};
type OfTerms = ReturnType<typeof relation>;
const copies = (to: OfTerms, from: OfTerms) => (x?: Term, y?: Term, z?: Term) => {
  const args = [x, y, z].filter((one) => one !== undefined);
  return or(and(equal(x!, a), from(...args)), and(not(equal(x!, a)), to(...args)));
};

/** D6: the ballot of the vote before the last. */
const before = relation('before');
const BEFORE: Relation = {
  sorts: ['acceptor', 'ballot'],
  initially: false,
  of: (cluster, [x, y]) => y! > 0 && (stateOf(cluster, x!) as { before: number }).before === y,
};
const remembersBefore: Updates = {
  before: (x, y) => or(and(equal(x, a), equal(y, c)), and(not(equal(x, a)), before(x, y))),
};
const nothingBefore: Updates = { before: (x, y) => and(not(equal(x, a)), before(x, y)) };

export const DURABILITY: Readonly<Record<string, Partial<Parts>>> = {
  D1: {
    crashes: [
      local(promisesBallot(a, c), {
        label: 'its promise falls to its vote',
        with: [c, w],
        when: stored(a, c, w),
      }),
      local(forgetsPromise(a), { label: 'its promise is lost', when: never(a) }),
    ],
  },
  D2: { crashes: [local(forgetsVote(a), { label: 'its vote is lost' })] },
  D3: { crashes: [local({ ...forgetsVote(a), ...forgetsPromise(a) }, { label: 'all is lost' })] },
  D4: {
    relations: DISK,
    crashes: [
      local(
        {
          barred: copies(barred, diskBarred),
          never: copies(never, diskNever),
          stored: copies(stored, diskStored),
        },
        { label: 'back to what is on disk' },
      ),
    ],
    acts: [
      local(
        {
          diskBarred: copies(diskBarred, barred),
          diskNever: copies(diskNever, never),
          diskStored: copies(diskStored, stored),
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
        sentence: 'What is below a ballot barred by the promise on disk is barred there, too.',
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
    relations: { before: BEFORE },
    votes: [
      vote({ ...promisesAndStores(asked), ...nothingBefore }, firstVote),
      vote(
        { ...promisesAndStores(asked), ...remembersBefore },
        {
          label: 'after one in another ballot',
          with: [c, w],
          when: and(stored(a, c, w), not(equal(c, b))),
        },
      ),
      vote(promisesAndStores(asked), {
        label: 'again in the same ballot',
        with: [u],
        when: stored(a, b, u),
      }),
    ],
    crashes: [
      local(storesVote(a, { ballot: d, value: w }), {
        label: 'the new value beside the old ballot',
        with: [c, w, d],
        when: and(stored(a, c, w), before(a, d)),
      }),
    ],
  },
  D7: {
    crashes: [
      local(storesVote(a, { ballot: d, value: w }), {
        label: 'its vote comes back as one in the lowest ballot',
        with: [c, w, d],
        when: and(stored(a, c, w), isLowest(d)),
      }),
    ],
  },
};

/** H1, H11: the promise is not raised on a vote; what is below the stored vote is a relation of its own. */
const under = relation('under');
const UNDER: Relation = {
  sorts: ['acceptor', 'ballot'],
  initially: false,
  of: (cluster, [x, y]) => (variablesOf(cluster, x!).vote?.ballot ?? 0) > y!,
};
const raisesUnder: Updates = {
  under: (x, y) => or(and(equal(x, a), below(y, b)), and(not(equal(x, a)), under(x, y))),
};
const UNDER_CLAUSES: readonly Clause[] = [
  ...CORE,
  ...LOCAL.filter(({ name }) => name !== 'VoteRaisesPromise' && name !== 'StoredIsHighest'),
  {
    name: 'StoredNotBelowVotes',
    property: 'PromiseReportsHighestVote',
    sentence: 'The stored vote is not below a vote cast.',
    formula: all([A, B, C, V], implies(and(voted(A, B, V), below(C, B)), under(A, C))),
  },
  {
    name: 'UnderIsBelowStored',
    sentence: 'What is under the stored vote is below its ballot.',
    formula: all([A, B, C, V], implies(and(stored(A, B, V), under(A, C)), below(C, B))),
  },
];

export const LEGITIMATE: Readonly<Record<string, Partial<Parts>>> = {
  H1: {
    relations: { under: UNDER },
    mayVote: { ...REFERENCE.mayVote, 'ballot-not-below-vote': not(under(a, b)) },
    votes: [vote({ ...storesVote(a, asked), ...raisesUnder })],
    clauses: UNDER_CLAUSES,
  },
  H3: { mayPromise: { 'ballot-not-below-promise': not(barred(a, b)) } },
  H4: {
    mayPromise: {},
    promise: { barred: (x, y) => or(barred(x, y), and(equal(x, a), below(y, b))) },
  },
  H8: {
    mayVote: {
      'ballot-is-promised': and(not(barred(a, b)), all([E], implies(below(E, b), barred(a, E)))),
    },
  },
  H9: {},
  H11: {
    relations: { under: UNDER },
    votes: [
      vote({ ...storesVote(a, asked), ...raisesUnder }, firstVote),
      vote(
        { ...storesVote(a, asked), ...raisesUnder },
        { label: 'above its highest', with: [c, w], when: and(stored(a, c, w), below(c, b)) },
      ),
      vote(
        {},
        {
          label: 'not above its highest',
          with: [c, w],
          when: and(stored(a, c, w), notAbove(b, c)),
        },
      ),
    ],
    clauses: UNDER_CLAUSES,
  },
};
