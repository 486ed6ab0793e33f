/**
 * A register as formulas: acceptors, messages and quorums are those of one decision, and so are the mutants of them. A value is the
 * ballot that it was made from (`model/register.ts`), and `contains` says whose updates are in it.
 */
import { appliedIn } from '../../../model/properties/register.js';
import { lineOf } from '../../../model/register.js';
import {
  acceptor,
  all,
  and,
  ballot,
  below,
  equal,
  implies,
  NONE,
  not,
  or,
  renamed,
  some,
  term,
  value,
} from '../formula/formula.js';
import type { Formula, Term } from '../formula/formula.js';
import { chosenAt, goalsFor, INVARIANT } from './invariant.js';
import type { QuorumRule } from './invariant.js';
import type { Case, Parts } from './parts.js';
import { b, c, REFERENCE, systemOf, v, w } from './parts.js';
import { left, member2, proposed, voted } from './relations.js';
import type { Clause, Relation, System } from './system.js';
import { relation } from './system.js';

const A = acceptor('A');
const [B, C] = [ballot('B'), ballot('C')];
const [V, W, X] = [value('V'), value('W'), value('X')];
const R = term('R', 'quorum2');

/** The value proposed in a ballot contains the update of another, or its own. A ballot without a proposal contains nothing. */
const contains = relation('contains');
const CONTAINS: Relation = {
  sorts: ['ballot', 'ballot'],
  initially: false,
  of: ({ accepts }, [x, y]) =>
    y !== 0 &&
    accepts.some((proposal) => proposal.ballot === x) &&
    lineOf(accepts, x!).includes(y!),
};

/** What contains b contains now what b was made from, too: of correct leaders that is b alone. */
const proposes: Parts['proposes'] = {
  contains: (x, y) =>
    or(
      contains(x, y),
      and(
        or(equal(x, b), contains(x, b)),
        or(equal(y, b), and(equal(y, v), not(equal(y, NONE))), contains(v, y)),
      ),
    ),
};

/** The value proposed in a ballot has the change of a client twice, if all ballots tried the same one. */
const twice = relation('twice');
const TWICE: Relation = {
  sorts: ['ballot'],
  initially: false,
  of: ({ accepts }, [x], protocol) =>
    accepts.some(({ ballot: of }) => of === x) && appliedIn(protocol, accepts, x!).length > 1,
};
const inherits: Parts['proposes'] = { twice: (x) => or(twice(x), and(equal(x, b), twice(v))) };
/** C1: whatever is not the initial value has the change already. */
export const appliesAgain: Parts['proposes'] = {
  twice: (x) => or(twice(x), and(equal(x, b), not(equal(v, NONE)))),
};

/** Nothing was or can be chosen in this ballot: in every quorum of phase 2 somebody has left it without a vote. */
const passedOver = (ballotOf: Term): Formula =>
  all([W, R], some([A], and(member2(A, R), left(A, ballotOf), not(voted(A, ballotOf, W)))));

/** The initial value, or one that was proposed. */
const isThere = (origin: Term): Formula => or(equal(origin, NONE), contains(origin, origin));

/** In place of SafeAt. */
const LINES: readonly Clause[] = [
  {
    name: 'ContainsItself',
    property: 'MadeFromProposal',
    sentence: 'A proposal contains its own update, and so does the one that it was made from.',
    formula: all([B, V], implies(proposed(B, V), and(contains(B, B), isThere(V)))),
  },
  {
    name: 'SafeOrigin',
    property: 'SafeOrigin',
    sentence: 'A new value is made from the last one that was or can be chosen below it.',
    formula: all([B, C, V], implies(and(proposed(B, V), below(V, C), below(C, B)), passedOver(C))),
  },
  {
    name: 'UpdateIsKept',
    property: 'ChosenIsKept',
    sentence: 'A proposal contains every lower update that was or can be chosen.',
    formula: all(
      [B, C, V],
      implies(
        and(proposed(B, V), not(equal(C, NONE)), below(C, B), not(contains(B, C))),
        passedOver(C),
      ),
    ),
  },
];

const APPLIED_ONCE: Clause = {
  name: 'AppliedOnce',
  property: 'AppliedOnce',
  sentence: 'Each change of a client is applied at most once.',
  formula: all([B], not(twice(B))),
};

const withLines = (clauses: readonly Clause[]): readonly Clause[] =>
  clauses.flatMap((clause) => (clause.name === 'SafeAt' ? [...LINES, APPLIED_ONCE] : [clause]));

/** What is reported in c makes c the ballot from which the new value is made, whatever value c had; nothing reported: the initial value. */
function madeFrom({ label, with: parameters, when }: Case): Case {
  const isReported = parameters.some(({ name }) => name === c.name);
  return isReported
    ? { label, with: [...parameters, w], when: and(equal(v, c), renamed(when, [v], [w])) }
    : { label, with: parameters, when: and(equal(v, NONE), when) };
}

/** What the clauses imply, for clients that are given the values of the ballots that `decides` says. What is chosen they may be told in any case. */
function registerGoals(decides: (b: Term) => Formula): readonly Clause[] {
  const isChosen = (of: Term): Formula => some([X], chosenAt(of, X));
  const told = (of: Term): Formula => or(isChosen(of), decides(of));
  return [
    goalsFor(decides).find(({ name }) => name === 'OneValuePerBallot')!,
    {
      name: 'MadeFromProposal',
      property: 'MadeFromProposal',
      sentence: 'A new value is made from one that there is.',
      formula: all([B, V], implies(proposed(B, V), isThere(V))),
    },
    {
      name: 'OriginIsLastChosen',
      property: 'SafeOrigin',
      sentence: 'Nothing is chosen between a value and the one that it was made from.',
      formula: all(
        [B, C, V],
        implies(and(proposed(B, V), below(C, B), isChosen(C)), not(below(V, C))),
      ),
    },
    {
      name: 'ChosenIsKept',
      property: 'ChosenIsKept',
      sentence: 'Whatever is proposed above a chosen ballot contains its update.',
      formula: all(
        [B, C, W],
        implies(and(isChosen(B), below(B, C), proposed(C, W)), contains(C, B)),
      ),
    },
    {
      name: 'ReadIsChosen',
      property: 'ReadIsChosen',
      sentence: 'Clients are given nothing that is not chosen.',
      formula: all([B], implies(decides(B), isChosen(B))),
    },
    {
      name: 'AppliedOnce',
      property: 'AppliedOnce',
      sentence: 'No client is told of a value that has its change twice.',
      formula: all([B], implies(told(B), not(twice(B)))),
    },
    {
      name: 'NoLostUpdate',
      property: 'NoLostUpdate',
      sentence: 'No update is lost: what is chosen was made from all that was chosen before it.',
      formula: all([B, C], implies(and(told(B), told(C), below(B, C)), contains(C, B))),
    },
  ];
}

/** The register whose acceptors, leaders or learners are changed so. */
export const registerOf = (
  id: string,
  changed: Partial<Parts>,
  rule: QuorumRule,
  partial?: string,
): System => ({
  ...systemOf(
    id,
    {
      ...changed,
      relations: { ...changed.relations, contains: CONTAINS, twice: TWICE },
      adopts: (changed.adopts ?? REFERENCE.adopts).map(madeFrom),
      clauses: withLines(changed.clauses ?? INVARIANT),
      proposes: { ...proposes, ...inherits, ...changed.proposes },
      goals: registerGoals,
    },
    rule,
    partial,
  ),
  profile: 'register',
});
