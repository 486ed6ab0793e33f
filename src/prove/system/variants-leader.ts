/**
 * First-order definitions of the buggy leaders (ids starting with P), the buggy learners (ids
 * starting with L) and the safe variant H6. Each definition lists only what differs from the
 * correct protocol.
 */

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
  type Formula,
  type Term,
} from '../formula/formula.js';
import { chosen, INVARIANT } from './invariant.js';
import {
  type ActionCase,
  type SystemParts,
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
import { type Conditions, type Move, type Relation, type Updates, relation } from './system.js';

const [A, B, C, E] = [acceptor('A'), ballot('B'), ballot('C'), ballot('E')];

const adoptionCase = (
  label: string,
  parameters: readonly Term[],
  condition: Formula,
): ActionCase => ({
  label,
  parameters,
  condition,
});
const forAllMembers = (condition: (member: Term) => Formula): Formula =>
  all([A], implies(member1(A, q), condition(A)));
const { 'accept-has-quorum': quorumCondition, ...guardWithoutQuorum } = REFERENCE.mayAccept;
const oneValuePerBallotGuard: Conditions = { 'one-value-per-ballot': otherProposalsAgree };
const anyValueCases: readonly ActionCase[] = [{ label: '', parameters: [], condition: TRUE }];

/**
 * States that acceptor a promised b and reported no vote above c, where ballots are compared as
 * strings (the bug of mutant P6). Ballots 1, 2, 3 are written "9", "10", "11", so the lowest ballot
 * sorts highest. The term `d` stands for the lowest ballot.
 */
const quietAsString = relation('quietAsString');
const QUIET_AS_STRING: Relation = {
  sorts: ['acceptor', 'ballot', 'ballot'],
  isInitiallyTrue: false,
  holdsInCluster: (cluster, [x, y, z]) =>
    cluster.acceptors[x!]!.history.promises.some(
      ({ ballot: promisedBallot, vote }) =>
        promisedBallot === y &&
        (vote === null || z === 1 || (z! > 1 && vote.ballot !== 1 && vote.ballot <= z!)),
    ),
};
const promiseWithStringOrder = (isQuiet: (z: Term) => Formula): Updates => ({
  ...REFERENCE.promiseUpdates,
  quietAsString: (x, y, z) => or(quietAsString(x, y, z), and(equal(x, a), equal(y, b), isQuiet(z))),
});
const reportAsString = (z: Term): Formula => or(equal(z, d), and(not(equal(c, d)), notAbove(c, z)));

/**
 * States that acceptor a sent a nack for ballot b. The leader of mutant P11 counts such a nack as a
 * promise without a vote.
 */
const hasSentNack = relation('refused');
const REFUSED: Relation = {
  sorts: ['acceptor', 'ballot'],
  isInitiallyTrue: false,
  holdsInCluster: (cluster, [x, y]) => cluster.acceptors[x!]!.history.nacks.includes(y!),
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
  updates: { refused: (x, y) => or(hasSentNack(x, y), and(equal(x, a), equal(y, b))) },
});
const allMembersRefusedOr = (formula: (member: Term) => Formula): Formula =>
  forAllMembers((member) => or(hasSentNack(member, b), formula(member)));

export const LEADER_FORMULAS: Readonly<Record<string, Partial<SystemParts>>> = {
  P1: { adoptionCases: anyValueCases },
  P2: {
    adoptionCases: [
      adoptionCase(
        'one promise looked at, reports no vote',
        [r],
        and(member1(r, q), quiet(r, b, NONE)),
      ),
      adoptionCase(
        'one promise looked at, reports v',
        [c, r],
        and(member1(r, q), reported(r, b, c, v)),
      ),
    ],
  },
  P3: {
    adoptionCases: [
      nothingReported,
      adoptionCase('any vote reported', [c, r], and(member1(r, q), reported(r, b, c, v))),
    ],
  },
  P4: {
    adoptionCases: [
      nothingReported,
      adoptionCase(
        'one of two votes reported',
        [c, r, s],
        and(
          member1(r, q),
          reported(r, b, c, v),
          forAllMembers((member) => or(equal(member, r), equal(member, s), quiet(member, b, NONE))),
        ),
      ),
    ],
  },
  P6: {
    relations: { quietAsString: QUIET_AS_STRING },
    reportCases: [
      { ...reportsStored[0]!, promiseUpdates: promiseWithStringOrder(() => TRUE) },
      {
        ...reportsStored[1]!,
        parameters: [c, w, d],
        condition: and(reportsStored[1]!.condition, isLowest(d)),
        promiseUpdates: promiseWithStringOrder(reportAsString),
      },
    ],
    adoptionCases: [
      nothingReported,
      adoptionCase(
        'the vote reported that is highest as a string',
        [c, r],
        and(
          member1(r, q),
          reported(r, b, c, v),
          forAllMembers((member) => quietAsString(member, b, c)),
        ),
      ),
    ],
  },
  P8: {
    mayAccept: {
      ...guardWithoutQuorum,
      'accept-has-quorum': forAllMembers((member) => or(promised(member, b), promised(member, d))),
    },
    adoptionCases: [
      adoptionCase(
        'nothing reported in b or lower',
        [d],
        and(
          not(equal(d, NONE)),
          notAbove(d, b),
          forAllMembers((member) => or(quiet(member, b, NONE), quiet(member, d, NONE))),
        ),
      ),
      adoptionCase(
        'the highest vote reported in b or lower',
        [c, d, r],
        and(
          notAbove(d, b),
          member1(r, q),
          or(reported(r, b, c, v), reported(r, d, c, v)),
          forAllMembers((member) => or(quiet(member, b, c), quiet(member, d, c))),
        ),
      ),
    ],
  },
  P9: { mayAccept: oneValuePerBallotGuard, adoptionCases: anyValueCases },
  P10: { mayAccept: { 'ballot-opened': prepared(b), 'accept-has-quorum': quorumCondition! } },
  P11: {
    relations: { refused: REFUSED },
    mayAccept: {
      ...guardWithoutQuorum,
      'accept-has-quorum': allMembersRefusedOr((member) => promised(member, b)),
    },
    adoptionCases: [
      adoptionCase(
        'nothing reported, or refused',
        [],
        allMembersRefusedOr((member) => quiet(member, b, NONE)),
      ),
      adoptionCase(
        'the highest vote reported, or refused',
        [c, r],
        and(
          member1(r, q),
          reported(r, b, c, v),
          allMembersRefusedOr((member) => quiet(member, b, c)),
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
        sentence: 'An acceptor that refused a ballot has promised that ballot or a higher one.',
        formula: all([A, B, C], implies(and(hasSentNack(A, B), below(C, B)), barred(A, C))),
      },
    ],
  },
  P12: {
    mayAccept: guardWithoutQuorum,
    adoptionCases: [
      adoptionCase('one promise is enough, reports no vote', [r], quiet(r, b, NONE)),
      adoptionCase(
        'one promise is enough, reports v',
        [c, r],
        and(reported(r, b, c, v), quiet(r, b, c)),
      ),
    ],
  },
  P14: {
    adoptionCases: [
      adoptionCase(
        'nothing reported above the lowest ballot',
        [d],
        and(isLowest(d), quorumQuietAbove(d)),
      ),
      {
        ...highestAdopted,
        parameters: [c, r],
        condition: and(not(isLowest(c)), highestAdopted.condition),
      },
    ],
  },
  H6: {
    adoptionCases: REFERENCE.adoptionCases,
    moves: [
      {
        name: 'accept, in the lowest ballot without phase 1',
        kind: 'accept',
        parameters: [b, v],
        guard: { 'is-lowest': isLowest(b), ...oneValuePerBallotGuard },
        updates: { proposed: (x, y) => or(proposed(x, y), and(equal(x, b), equal(y, v))) },
      },
    ],
  },
};

/**
 * The bound variables of the learner formulas. Their names are unique, so that an enclosing formula
 * cannot capture them.
 */
const [AL, BL, CL, DL] = [acceptor('AL'), ballot('BL'), ballot('CL'), ballot('DL')];
const [WL, UL] = [value('WL'), value('UL')];
const RL = term('RL', 'quorum2');

const votersInQuorum = (condition: (member: Term) => Formula): Formula =>
  some([RL], all([AL], implies(member2(AL, RL), condition(AL))));

export const LEARNER_FORMULAS: Readonly<Record<string, (v: Term) => Formula>> = {
  L1: (x) => some([AL, BL], voted(AL, BL, x)),
  L2: (x) =>
    some(
      [BL, CL],
      votersInQuorum((member) => or(voted(member, BL, x), voted(member, CL, x))),
    ),
  L4: (x) =>
    some(
      [BL, CL, DL, WL],
      and(
        proposed(BL, WL),
        votersInQuorum((member) => or(reported(member, BL, CL, x), reported(member, BL, DL, x))),
      ),
    ),
  L5: (x) =>
    some(
      [BL, CL, DL, WL, UL],
      and(
        proposed(BL, x),
        notAbove(CL, BL),
        notAbove(DL, BL),
        votersInQuorum((member) => or(voted(member, CL, WL), voted(member, DL, UL))),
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
