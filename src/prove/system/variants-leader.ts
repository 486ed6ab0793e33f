/** Leaders (P..), learners (L..) and the legitimate H6 as formulas: what each changes of the reference. */
import {
  acceptor,
  all,
  and,
  ballot,
  below,
  equal,
  implies,
  isLowest,
  NONE,
  not,
  notAbove,
  or,
  some,
  term,
  TRUE,
  value,
} from '../formula/formula.js';
import type { Formula, Term } from '../formula/formula.js';
import { chosen, INVARIANT } from './invariant.js';
import type { Case, Parts } from './parts.js';
import {
  a,
  b,
  c,
  d,
  highestAdopted,
  nothingReported,
  otherProposalsAgree,
  q,
  quorumQuietAbove,
  r,
  REFERENCE,
  reportsStored,
  s,
  v,
  w,
  wasProposed,
} from './parts.js';
import {
  barred,
  member1,
  member2,
  prepared,
  promised,
  proposed,
  quiet,
  reported,
  voted,
} from './relations.js';
import type { Conditions, Move, Relation, Updates } from './system.js';
import { relation } from './system.js';

const [A, B, C, E] = [acceptor('A'), ballot('B'), ballot('C'), ballot('E')];

const whoever = (label: string, parameters: readonly Term[], when: Formula): Case => ({
  label,
  with: parameters,
  when,
});
const forAllOf = (condition: (who: Term) => Formula): Formula =>
  all([A], implies(member1(A, q), condition(A)));
const { 'accept-has-quorum': hasQuorum, ...noQuorum } = REFERENCE.mayAccept;
const oneValue: Conditions = { 'one-value-per-ballot': otherProposalsAgree };
const anyValue: readonly Case[] = [{ label: '', with: [], when: TRUE }];

/** P6: ballots 1, 2, 3 are written "9", "10", "11" and compared as strings, so that the lowest is the highest. `d` is the lowest. */
const quietAsString = relation('quietAsString');
const QUIET_AS_STRING: Relation = {
  sorts: ['acceptor', 'ballot', 'ballot'],
  initially: false,
  of: (cluster, [x, y, z]) =>
    cluster.acceptors[x!]!.history.promises.some(
      ({ ballot: of, vote }) =>
        of === y &&
        (vote === null || z === 1 || (z! > 1 && vote.ballot !== 1 && vote.ballot <= z!)),
    ),
};
const saysAsString = (isQuiet: (z: Term) => Formula): Updates => ({
  ...REFERENCE.promise,
  quietAsString: (x, y, z) => or(quietAsString(x, y, z), and(equal(x, a), equal(y, b), isQuiet(z))),
});
const reportAsString = (z: Term): Formula => or(equal(z, d), and(not(equal(c, d)), notAbove(c, z)));

/** P11: a refusal, taken for an empty promise. */
const refused = relation('refused');
const REFUSED: Relation = {
  sorts: ['acceptor', 'ballot'],
  initially: false,
  of: (cluster, [x, y]) => cluster.acceptors[x!]!.history.nacks.includes(y!),
};
const refusal = (
  kind: 'promise' | 'vote',
  parameters: readonly Term[],
  guard: Conditions,
): Move => ({
  name: `${kind}, refused`,
  kind,
  parameters: [a, b, ...parameters],
  guard,
  updates: { refused: (x, y) => or(refused(x, y), and(equal(x, a), equal(y, b))) },
});
const orRefused = (formula: (who: Term) => Formula): Formula =>
  forAllOf((who) => or(refused(who, b), formula(who)));

export const LEADERS: Readonly<Record<string, Partial<Parts>>> = {
  P1: { adopts: anyValue },
  P2: {
    adopts: [
      whoever('one promise looked at, reports no vote', [r], and(member1(r, q), quiet(r, b, NONE))),
      whoever('one promise looked at, reports v', [c, r], and(member1(r, q), reported(r, b, c, v))),
    ],
  },
  P3: {
    adopts: [
      nothingReported,
      whoever('any vote reported', [c, r], and(member1(r, q), reported(r, b, c, v))),
    ],
  },
  P4: {
    adopts: [
      nothingReported,
      whoever(
        'one of two votes reported',
        [c, r, s],
        and(
          member1(r, q),
          reported(r, b, c, v),
          forAllOf((who) => or(equal(who, r), equal(who, s), quiet(who, b, NONE))),
        ),
      ),
    ],
  },
  P6: {
    relations: { quietAsString: QUIET_AS_STRING },
    reports: [
      { ...reportsStored[0]!, promise: saysAsString(() => TRUE) },
      {
        ...reportsStored[1]!,
        with: [c, w, d],
        when: and(reportsStored[1]!.when, isLowest(d)),
        promise: saysAsString(reportAsString),
      },
    ],
    adopts: [
      nothingReported,
      whoever(
        'the vote reported that is highest as a string',
        [c, r],
        and(
          member1(r, q),
          reported(r, b, c, v),
          forAllOf((who) => quietAsString(who, b, c)),
        ),
      ),
    ],
  },
  P8: {
    mayAccept: {
      ...noQuorum,
      'accept-has-quorum': forAllOf((who) => or(promised(who, b), promised(who, d))),
    },
    adopts: [
      whoever(
        'nothing reported in b or lower',
        [d],
        and(
          not(equal(d, NONE)),
          notAbove(d, b),
          forAllOf((who) => or(quiet(who, b, NONE), quiet(who, d, NONE))),
        ),
      ),
      whoever(
        'the highest vote reported in b or lower',
        [c, d, r],
        and(
          notAbove(d, b),
          member1(r, q),
          or(reported(r, b, c, v), reported(r, d, c, v)),
          forAllOf((who) => or(quiet(who, b, c), quiet(who, d, c))),
        ),
      ),
    ],
  },
  P9: { mayAccept: oneValue, adopts: anyValue },
  P10: { mayAccept: { 'ballot-opened': prepared(b), 'accept-has-quorum': hasQuorum! } },
  P11: {
    relations: { refused: REFUSED },
    mayAccept: { ...noQuorum, 'accept-has-quorum': orRefused((who) => promised(who, b)) },
    adopts: [
      whoever(
        'nothing reported, or refused',
        [],
        orRefused((who) => quiet(who, b, NONE)),
      ),
      whoever(
        'the highest vote reported, or refused',
        [c, r],
        and(
          member1(r, q),
          reported(r, b, c, v),
          orRefused((who) => quiet(who, b, c)),
        ),
      ),
    ],
    moves: [
      refusal('promise', [], {
        'is-ballot': not(equal(b, NONE)),
        'message-was-sent': prepared(b),
        'is-refused': all([E], implies(below(E, b), barred(a, E))),
      }),
      refusal('vote', [v], { ...wasProposed, 'is-refused': barred(a, b) }),
    ],
    clauses: [
      ...INVARIANT,
      {
        name: 'RefusedIsBarred',
        sentence: 'Who refused a ballot promised it or a higher one.',
        formula: all([A, B, C], implies(and(refused(A, B), below(C, B)), barred(A, C))),
      },
    ],
  },
  P12: {
    mayAccept: noQuorum,
    adopts: [
      whoever('one promise is enough, reports no vote', [r], quiet(r, b, NONE)),
      whoever(
        'one promise is enough, reports v',
        [c, r],
        and(reported(r, b, c, v), quiet(r, b, c)),
      ),
    ],
  },
  P14: {
    adopts: [
      whoever(
        'nothing reported above the lowest ballot',
        [d],
        and(isLowest(d), quorumQuietAbove(d)),
      ),
      { ...highestAdopted, with: [c, r], when: and(not(isLowest(c)), highestAdopted.when) },
    ],
  },
  H6: {
    adopts: REFERENCE.adopts,
    moves: [
      {
        name: 'accept, in the lowest ballot without phase 1',
        kind: 'accept',
        parameters: [b, v],
        guard: { 'is-lowest': isLowest(b), ...oneValue },
        updates: { proposed: (x, y) => or(proposed(x, y), and(equal(x, b), equal(y, v))) },
      },
    ],
  },
};

/** Names of their own: the formulas are put into others, which must not bind what is free here. */
const [AL, BL, CL, DL] = [acceptor('AL'), ballot('BL'), ballot('CL'), ballot('DL')];
const [WL, UL] = [value('WL'), value('UL')];
const RL = term('RL', 'quorum2');

const votersInQuorum = (condition: (who: Term) => Formula): Formula =>
  some([RL], all([AL], implies(member2(AL, RL), condition(AL))));

export const LEARNERS: Readonly<Record<string, (v: Term) => Formula>> = {
  L1: (x) => some([AL, BL], voted(AL, BL, x)),
  L2: (x) =>
    some(
      [BL, CL],
      votersInQuorum((who) => or(voted(who, BL, x), voted(who, CL, x))),
    ),
  L4: (x) =>
    some(
      [BL, CL, DL, WL],
      and(
        proposed(BL, WL),
        votersInQuorum((who) => or(reported(who, BL, CL, x), reported(who, BL, DL, x))),
      ),
    ),
  L5: (x) =>
    some(
      [BL, CL, DL, WL, UL],
      and(
        proposed(BL, x),
        notAbove(CL, BL),
        notAbove(DL, BL),
        votersInQuorum((who) => or(voted(who, CL, WL), voted(who, DL, UL))),
      ),
    ),
  L6: (x) =>
    and(
      some([WL], chosen(WL)),
      some(
        [AL, BL],
        and(voted(AL, BL, x), all([CL, WL], implies(voted(AL, CL, WL), notAbove(CL, BL)))),
      ),
    ),
  L7: (x) => some([BL], proposed(BL, x)),
};
