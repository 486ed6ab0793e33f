/**
 * The behaviour of acceptors, leaders and learners as first-order formulas. The structure mirrors
 * `AcceptorParts` and `Leader` in the executable model, so a mutant changes the same component in
 * both. `systemOf` assembles the formulas into transitions.
 */

import {
  acceptor,
  all,
  and,
  ballot,
  below,
  equal,
  FALSE,
  implies,
  NONE,
  not,
  some,
  term,
  TRUE,
  value,
  type Formula,
  type Term,
} from '../formula/formula.js';
import { goalsFor, INVARIANT, quorumAxiom, type QuorumRule } from './invariant.js';
import {
  barred,
  member1,
  never,
  prepared,
  promised,
  promisesBallot,
  proposed,
  quiet,
  RELATIONS,
  reported,
  sendsPromise,
  sendsVote,
  stored,
  storesVote,
  type StoredVote,
} from './relations.js';
import type { Clause, Conditions, Move, Relation, System, Updates } from './system.js';

/**
 * The parameters of transitions (moves): acceptor a, ballot b, value v and phase 1 quorum q. The
 * branches of an action may also use the ballots c and d, values w and u, and acceptors r and s.
 */
export const a = acceptor('a');
export const b = ballot('b');
export const v = value('v');
export const q = term('q', 'quorum1');
export const c = ballot('c');
export const d = ballot('d');
export const w = value('w');
export const u = value('u');
export const r = acceptor('r');
export const s = acceptor('s');

const [A, E, W] = [acceptor('A'), ballot('E'), value('W')];

/**
 * One branch of a protocol action, taken when the formula `condition` holds. `parameters` lists the
 * branch's additional parameters.
 */
export interface ActionCase {
  readonly label: string;
  readonly parameters: readonly Term[];
  readonly condition: Formula;
}

export interface ReportCase extends ActionCase {
  readonly report: StoredVote | null;
  /** The updates that store the acceptor's promise, if they differ from the default. */
  readonly promiseUpdates?: Updates;
}

export interface StepCase extends ActionCase {
  /** The updates to the acceptor's variables. */
  readonly updates: Updates;
  readonly announcedVote: StoredVote | null;
}

export interface SystemParts {
  readonly mayPromise: Conditions;
  readonly promiseUpdates: Updates;
  readonly reportCases: readonly ReportCase[];
  readonly mayVote: Conditions;
  readonly votes: readonly StepCase[];
  readonly crashCases: readonly StepCase[];
  readonly internalStepCases: readonly StepCase[];
  /**
   * The leader's preconditions for sending accept (phase 2a) that apply however it selects the
   * value. The conditions on the value are in `adoptionCases`.
   */
  readonly mayAccept: Conditions;
  readonly adoptionCases: readonly ActionCase[];
  /** The additional state updates made when the leader sends accept. */
  readonly proposalUpdates: Updates;
  /** Returns the formula that is true when a learner may decide value v. */
  readonly decisionRule: (v: Term) => Formula;
  /** Additional transitions that are specific to a mutant. */
  readonly moves: readonly Move[];
  readonly relations: Readonly<Record<string, Relation>>;
  readonly axioms: readonly Clause[];
  readonly clauses: readonly Clause[];
  /**
   * Returns the safety properties that the invariant must imply, given the learner's decision rule.
   */
  readonly goals: (decides: SystemParts['decisionRule']) => readonly Clause[];
}

const isBallot: Conditions = { 'is-ballot': not(equal(b, NONE)) };

/**
 * States that every member of quorum q promised ballot b and reported no vote above the given
 * ballot.
 */
export const quorumQuietAbove = (highestReportedBallot: Term): Formula =>
  all([A], implies(member1(A, q), quiet(A, b, highestReportedBallot)));

export const quorumPromised: Formula = all([A], implies(member1(A, q), promised(A, b)));

export const otherProposalsAgree: Formula = all([W], implies(proposed(b, W), equal(W, v)));

/**
 * States that ballot b is above acceptor a's promise: some ballot below b is at least promised[a].
 */
export const abovePromise: Formula = some([E], and(below(E, b), not(barred(a, E))));

export const reportsStored: readonly ReportCase[] = [
  { label: 'reports no vote', parameters: [], condition: never(a), report: null },
  {
    label: 'reports its vote',
    parameters: [c, w],
    condition: stored(a, c, w),
    report: { ballot: c, value: w },
  },
];

export const nothingReported: ActionCase = {
  label: 'nothing reported',
  parameters: [],
  condition: quorumQuietAbove(NONE),
};
export const highestAdopted: ActionCase = {
  label: 'the highest vote reported',
  parameters: [c, r],
  condition: and(member1(r, q), reported(r, b, c, v), quorumQuietAbove(c)),
};

export const REFERENCE: SystemParts = {
  mayPromise: { 'ballot-above-promise': abovePromise },
  promiseUpdates: promisesBallot(a, b),
  reportCases: reportsStored,
  mayVote: { 'ballot-not-below-promise': not(barred(a, b)) },
  votes: [
    {
      label: '',
      parameters: [],
      condition: TRUE,
      updates: { ...promisesBallot(a, b), ...storesVote(a, { ballot: b, value: v }) },
      announcedVote: { ballot: b, value: v },
    },
  ],
  crashCases: [{ label: '', parameters: [], condition: TRUE, updates: {}, announcedVote: null }],
  internalStepCases: [],
  mayAccept: {
    'ballot-opened': prepared(b),
    'one-value-per-ballot': otherProposalsAgree,
    'accept-has-quorum': quorumPromised,
  },
  adoptionCases: [nothingReported, highestAdopted],
  proposalUpdates: {},
  decisionRule: () => FALSE,
  moves: [],
  relations: {},
  axioms: [],
  clauses: INVARIANT,
  goals: goalsFor,
};

const moveName = (name: string, { label }: ActionCase): string =>
  label === '' ? name : `${name}, ${label}`;

const caseGuard = ({ condition }: ActionCase, name = 'case'): Conditions =>
  condition === TRUE ? {} : { [name]: condition };

const prepareMove: Move = {
  name: 'prepare',
  kind: 'prepare',
  parameters: [b],
  guard: isBallot,
  updates: { prepared: (x) => ({ op: 'or', of: [prepared(x), equal(x, b)] }) },
};

const wasPrepared: Conditions = { ...isBallot, 'message-was-sent': prepared(b) };
export const wasProposed: Conditions = { ...isBallot, 'message-was-sent': proposed(b, v) };

export const promiseMove = (
  mayPromise: Conditions,
  promise: Updates,
  report: ReportCase,
): Move => ({
  name: moveName('promise', report),
  kind: 'promise',
  parameters: [a, b, ...report.parameters],
  guard: { ...wasPrepared, ...mayPromise, ...caseGuard(report) },
  updates: { ...sendsPromise(a, b, report.report, NONE), ...(report.promiseUpdates ?? promise) },
});

const announcementUpdates = ({ announcedVote }: StepCase): Updates =>
  announcedVote === null ? {} : sendsVote(a, announcedVote);

export const voteMove = (mayVote: Conditions, step: StepCase): Move => ({
  name: moveName('vote', step),
  kind: 'vote',
  parameters: [a, b, v, ...step.parameters],
  guard: { ...wasProposed, ...mayVote, ...caseGuard(step) },
  updates: { ...announcementUpdates(step), ...step.updates },
});

export const localMove = (kind: 'crash' | 'act' | 'learn', step: StepCase): Move => ({
  name: moveName(kind, step),
  kind,
  parameters: [a, ...step.parameters],
  guard: caseGuard(step),
  updates: { ...announcementUpdates(step), ...step.updates },
});

const acceptMove = (
  { mayAccept, proposalUpdates }: SystemParts,
  adoptionCase: ActionCase,
): Move => ({
  name: moveName('accept', adoptionCase),
  kind: 'accept',
  parameters: [b, v, q, ...adoptionCase.parameters],
  guard: { ...isBallot, ...mayAccept, ...caseGuard(adoptionCase, 'accept-takes-highest-vote') },
  updates: {
    proposed: (x, y) => ({ op: 'or', of: [proposed(x, y), and(equal(x, b), equal(y, v))] }),
    ...proposalUpdates,
  },
});

export function systemOf(
  id: string,
  overrides: Partial<SystemParts> = {},
  rule: QuorumRule = 'majority',
  partialModelNote?: string,
): System {
  const parts: SystemParts = { ...REFERENCE, ...overrides };
  return {
    id,
    relations: { ...RELATIONS, ...parts.relations },
    axioms: [quorumAxiom(rule), ...parts.axioms],
    moves: [
      prepareMove,
      ...parts.reportCases.map((report) =>
        promiseMove(parts.mayPromise, parts.promiseUpdates, report),
      ),
      ...parts.adoptionCases.map((adoptionCase) => acceptMove(parts, adoptionCase)),
      ...parts.votes.map((step) => voteMove(parts.mayVote, step)),
      ...parts.crashCases.map((step) => localMove('crash', step)),
      ...parts.internalStepCases.map((step) => localMove('act', step)),
      ...parts.moves,
    ],
    clauses: parts.clauses,
    goals: parts.goals(parts.decisionRule),
    ...(partialModelNote !== undefined && { partialModelNote }),
  };
}
