/**
 * The CASPaxos-style register as a first-order transition system. Acceptors, messages, quorums and
 * their mutants are those of single-decree Paxos. A value is represented by the ballot whose value
 * it updates (see `model/register.ts`). The relation contains(b, c) tracks whether ballot b's value
 * includes ballot c's update.
 */

import { ballotsApplyingChange } from '../../../model/properties/register.js';
import { lineageOf } from '../../../model/register.js';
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
  substitute,
  some,
  term,
  value,
  type Formula,
  type Term,
} from '../formula/formula.js';
import { chosenAt, goalsFor, INVARIANT, type QuorumRule } from './invariant.js';
import { type ActionCase, type SystemParts, b, c, REFERENCE, systemOf, v, w } from './parts.js';
import { left, member2, proposed, voted } from './relations.js';
import { type Clause, type Relation, type System, relation } from './system.js';

const A = acceptor('A');
const [B, C] = [ballot('B'), ballot('C')];
const [V, W, X] = [value('V'), value('W'), value('X')];
const R = term('R', 'quorum2');

/**
 * contains(b, c): the value proposed in b includes the update of ballot c, which may be b itself. A
 * ballot without a proposal contains nothing.
 */
const contains = relation('contains');
const CONTAINS: Relation = {
  sorts: ['ballot', 'ballot'],
  isInitiallyTrue: false,
  holdsInCluster: ({ accepts }, [x, y]) =>
    y !== 0 &&
    accepts.some((proposal) => proposal.ballot === x) &&
    lineageOf(accepts, x!).includes(y!),
};

/**
 * Records which updates a proposal in ballot b includes. Every value that includes b's update now
 * also includes the updates of the value that b built on. With correct leaders, only b's own value
 * is affected.
 */
const lineageUpdates: SystemParts['proposalUpdates'] = {
  contains: (x, y) =>
    or(
      contains(x, y),
      and(
        or(equal(x, b), contains(x, b)),
        or(equal(y, b), and(equal(y, v), not(equal(y, NONE))), contains(v, y)),
      ),
    ),
};

/**
 * twice(b): the value proposed in b includes a client's change twice, assuming that all ballots
 * retried the same change.
 */
const twice = relation('twice');
const TWICE: Relation = {
  sorts: ['ballot'],
  isInitiallyTrue: false,
  holdsInCluster: ({ accepts }, [x], protocol) =>
    accepts.some(({ ballot: targetBallot }) => targetBallot === x) &&
    ballotsApplyingChange(protocol, accepts, x!).length > 1,
};
const inheritsDoubleApplication: SystemParts['proposalUpdates'] = {
  twice: (x) => or(twice(x), and(equal(x, b), twice(v))),
};
/**
 * Mutant C1: the leader reapplies the client's change to any value other than the initial one, so
 * the result includes the change twice.
 */
export const appliesAgain: SystemParts['proposalUpdates'] = {
  twice: (x) => or(twice(x), and(equal(x, b), not(equal(v, NONE)))),
};

/**
 * States that nothing can be chosen in the ballot: every phase 2 quorum has a member that promised
 * a higher ballot without voting in this one.
 */
const passedOver = (ballotTerm: Term): Formula =>
  all([W, R], some([A], and(member2(A, R), left(A, ballotTerm), not(voted(A, ballotTerm, W)))));

/** States that `origin` is the initial value or a ballot with a proposal. */
const originExists = (origin: Term): Formula => or(equal(origin, NONE), contains(origin, origin));

/**
 * The invariant clauses about which updates each register value includes. They take the place of
 * the SafeAt clause of single-decree Paxos.
 */
const LINEAGE_CLAUSES: readonly Clause[] = [
  {
    name: 'ContainsItself',
    property: 'MadeFromProposal',
    sentence: 'A proposal contains its own update, and so does the proposal that it derives from.',
    formula: all([B, V], implies(proposed(B, V), and(contains(B, B), originExists(V)))),
  },
  {
    name: 'SafeOrigin',
    property: 'SafeOrigin',
    sentence:
      'A new value derives from the latest value that was or can be chosen in a lower ballot.',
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
  sentence: 'Each client update is applied at most once.',
  formula: all([B], not(twice(B))),
};

const withLineageClauses = (clauses: readonly Clause[]): readonly Clause[] =>
  clauses.flatMap((clause) =>
    clause.name === 'SafeAt' ? [...LINEAGE_CLAUSES, APPLIED_ONCE] : [clause],
  );

/**
 * Adapts one case of the leader's value selection rule to registers. The new value updates the
 * value of the reported ballot c, or the initial value if no vote is reported.
 */
function toRegisterCase({ label, parameters, condition }: ActionCase): ActionCase {
  const isReported = parameters.some(({ name }) => name === c.name);
  return isReported
    ? {
        label,
        parameters: [...parameters, w],
        condition: and(equal(v, c), substitute(condition, [v], [w])),
      }
    : { label, parameters, condition: and(equal(v, NONE), condition) };
}

/**
 * Returns the safety properties to prove for a register. `decides` says which ballots' values
 * clients may observe; chosen values can always be observed.
 */
function registerGoals(decides: (b: Term) => Formula): readonly Clause[] {
  const isChosen = (targetBallot: Term): Formula => some([X], chosenAt(targetBallot, X));
  const isObserved = (targetBallot: Term): Formula =>
    or(isChosen(targetBallot), decides(targetBallot));
  return [
    goalsFor(decides).find(({ name }) => name === 'OneValuePerBallot')!,
    {
      name: 'MadeFromProposal',
      property: 'MadeFromProposal',
      sentence: 'A new value derives from the initial value or from a proposed value.',
      formula: all([B, V], implies(proposed(B, V), originExists(V))),
    },
    {
      name: 'OriginIsLastChosen',
      property: 'SafeOrigin',
      sentence: 'No value is chosen between a value and the value that it derives from.',
      formula: all(
        [B, C, V],
        implies(and(proposed(B, V), below(C, B), isChosen(C)), not(below(V, C))),
      ),
    },
    {
      name: 'ChosenIsKept',
      property: 'ChosenIsKept',
      sentence: 'Every proposal above a chosen ballot contains the update of that ballot.',
      formula: all(
        [B, C, W],
        implies(and(isChosen(B), below(B, C), proposed(C, W)), contains(C, B)),
      ),
    },
    {
      name: 'ReadIsChosen',
      property: 'ReadIsChosen',
      sentence: 'Clients read only chosen values.',
      formula: all([B], implies(decides(B), isChosen(B))),
    },
    {
      name: 'AppliedOnce',
      property: 'AppliedOnce',
      sentence: 'No client receives a value that contains its update twice.',
      formula: all([B], implies(isObserved(B), not(twice(B)))),
    },
    {
      name: 'NoLostUpdate',
      property: 'NoLostUpdate',
      sentence: 'No update is lost: every chosen value derives from all values chosen before it.',
      formula: all([B, C], implies(and(isObserved(B), isObserved(C), below(B, C)), contains(C, B))),
    },
  ];
}

/**
 * Creates the first-order transition system of the register, with the given components replacing
 * the correct ones.
 */
export const registerOf = (
  id: string,
  overrides: Partial<SystemParts>,
  rule: QuorumRule,
  partial?: string,
): System => ({
  ...systemOf(
    id,
    {
      ...overrides,
      relations: { ...overrides.relations, contains: CONTAINS, twice: TWICE },
      adoptionCases: (overrides.adoptionCases ?? REFERENCE.adoptionCases).map(toRegisterCase),
      clauses: withLineageClauses(overrides.clauses ?? INVARIANT),
      proposalUpdates: {
        ...lineageUpdates,
        ...inheritsDoubleApplication,
        ...overrides.proposalUpdates,
      },
      goals: registerGoals,
    },
    rule,
    partial,
  ),
  profile: 'register',
});
