/** Bugs that only registers have (C..), and those that are another one there, as formulas: what each changes of the reference. */
import type { Cluster } from '../../../model/synod.js';
import {
  acceptor,
  all,
  and,
  ballot,
  below,
  equal,
  implies,
  not,
  notAbove,
  or,
  some,
  term,
  value,
} from '../formula/formula.js';
import type { Formula, Term } from '../formula/formula.js';
import type { Parts, StepCase } from './parts.js';
import { a, b, c, d, localMove, reportsStored, v, w } from './parts.js';
import {
  barred,
  forgetsPromise,
  forgetsVote,
  member1,
  member2,
  never,
  promisesBallot,
  quiet,
  reported,
  stored,
  storesVote,
  voted,
} from './relations.js';
import { appliesAgain } from './register.js';
import type { Move, Relation, Updates } from './system.js';
import { relation } from './system.js';
import { LEADERS } from './variants-leader.js';

const [A, C, E, W] = [acceptor('A'), ballot('C'), ballot('E'), value('W')];
const t = term('t', 'quorum2');

const asked = { ballot: b, value: v };
const vote = (
  label: string,
  parameters: readonly Term[],
  when: Formula,
  updates: Updates,
): StepCase => ({
  label,
  with: parameters,
  when,
  updates: { ...promisesBallot(a, b), ...updates },
  announces: asked,
});
const local = (
  label: string,
  parameters: readonly Term[],
  when: Formula,
  updates: Updates,
): StepCase => ({ label, with: parameters, when, updates, announces: null });

/** It is told that its highest vote, the one in c, is chosen. */
const isChosen = and(
  voted(a, c, w),
  all([C, W], implies(voted(a, C, W), notAbove(C, c))),
  all([A], implies(member2(A, t), voted(A, c, w))),
);
const learns = (updates: Updates): Move =>
  localMove('learn', local('', [c, w, t], isChosen, updates));

/** C5: it knows that its vote is chosen. */
const committed = relation('committed');
const COMMITTED: Relation = {
  sorts: ['acceptor'],
  initially: false,
  of: (cluster: Cluster, [x]) =>
    (cluster.acceptors[x!]!.state as { isCommitted: boolean }).isCommitted,
};
const notCommitted: Updates = { committed: (x) => and(not(equal(x, a)), committed(x)) };

/** Names of their own: see LEARNERS. */
const [AL, ML, BL, WL, QL] = [
  acceptor('AL'),
  acceptor('ML'),
  ballot('BL'),
  value('WL'),
  term('QL', 'quorum1'),
];

export const IN_REGISTERS: Readonly<Record<string, Partial<Parts>>> = {
  A9: {
    reports: [
      reportsStored[0]!,
      {
        label: 'reports its vote as one in the ballot promised before',
        with: [c, w, d],
        when: and(stored(a, c, w), not(barred(a, d)), all([E], implies(below(E, d), barred(a, E)))),
        report: { ballot: d, value: w },
      },
    ],
  },
  C1: { proposes: appliesAgain },
  C2: {
    decides: (x) =>
      some(
        [BL, QL, ML, WL],
        and(
          all([AL], implies(member1(AL, QL), quiet(AL, BL, x))),
          member1(ML, QL),
          reported(ML, BL, x, WL),
        ),
      ),
  },
  C3: {
    votes: [
      vote('the first', [], never(a), storesVote(a, asked)),
      vote('above its highest', [c, w], and(stored(a, c, w), below(c, b)), storesVote(a, asked)),
      vote('not above its highest', [c, w], and(stored(a, c, w), notAbove(b, c)), {}),
    ],
    moves: [learns(forgetsPromise(a))],
  },
  C4: { adopts: LEADERS.P3!.adopts! },
  C5: {
    relations: { committed: COMMITTED },
    votes: [
      vote('the first', [], never(a), { ...storesVote(a, asked), ...notCommitted }),
      vote('in another ballot', [c, w], and(stored(a, c, w), not(equal(c, b))), {
        ...storesVote(a, asked),
        ...notCommitted,
      }),
      vote('again in the same ballot', [w], stored(a, b, w), storesVote(a, asked)),
    ],
    acts: [
      local('all expires', [], not(committed(a)), { ...forgetsPromise(a), ...forgetsVote(a) }),
      local(
        'its promise falls to its vote',
        [c, w],
        and(committed(a), stored(a, c, w)),
        promisesBallot(a, c),
      ),
      local('its promise expires', [], and(committed(a), never(a)), forgetsPromise(a)),
    ],
    moves: [learns({ committed: (x) => or(committed(x), equal(x, a)) })],
  },
};
