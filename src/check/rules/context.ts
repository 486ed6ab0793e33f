/**
 * The context shared by all rule checks, and `checkRule`, which evaluates one rule and records a
 * finding.
 */

import { type Guard, allows, blockedBy } from '../../../model/guard.js';
import { highestPromise } from '../../../model/history.js';
import type { ExceptionId } from '../../../model/rules/exceptions.js';
import { type RuleId, CHECKED_RULE_IDS, ruleNamed } from '../../../model/rules/rules.js';
import type { Ballot, Vote } from '../../../model/types.js';
import type { TraceEvent } from '../../trace/wire/wire.js';
import type { ExceptionSite, ExceptionUses } from './exception-uses.js';
import type { Finding } from './finding.js';
import type { Prerequisite } from './prerequisites.js';
import type { ShortQuorum } from './short-quorum.js';
import { CheckState } from './state.js';
import type { SymbolTable } from './symbol-table.js';

/**
 * How often each rule was exercised, by rule id. Every rule has an entry. So has each exception that
 * was used, until `decideVerdict` turns those into assumptions.
 */
export type ExerciseCounts = Record<string, number>;

export const createExerciseCounts = (): ExerciseCounts => ({ ...ZERO_EXERCISE_COUNTS });

const ZERO_EXERCISE_COUNTS: ExerciseCounts = Object.fromEntries(
  CHECKED_RULE_IDS.map((ruleId) => [ruleId, 0]),
);

/**
 * The state of the rule checker for one consensus instance, with its findings and rule coverage so
 * far.
 */
export interface CheckerContext<T extends SymbolTable = SymbolTable> {
  readonly symbols: T;
  readonly state: CheckState;
  readonly findings: Finding[];
  readonly exercised: ExerciseCounts;
  readonly exceptionUses?: ExceptionUses;
  /**
   * If this callback is set, it is called for every violation and no finding is built. It serves
   * callers that only need to know whether a rule is violated.
   */
  readonly suspect?: (rule: RuleId, line: number) => void;
  readonly stream?: StreamCallbacks;
  /**
   * A callback that receives each new finding and the events that would have prevented it. It runs
   * before the offending event changes the state.
   */
  readonly onFinding?: (finding: Finding, prerequisites: readonly Prerequisite[]) => void;
  /** If set, collects the acceptors that violations of quorum rules relied on. */
  readonly shortQuorums?: Map<Finding, ShortQuorum>;
  /** Called for a proposal whose value the promises of its own ballot do not justify. */
  readonly onUnreportedValue?: (proposal: Vote, line: number) => void;
  /** Called for a leader's own vote that counts as its proposal. */
  readonly onOwnProposal?: (proposal: Vote) => void;
  /** Called for a promise that is valid only as a report of a substitute for the node's vote. */
  readonly onSubstituteReport?: (proposal: Vote) => void;
}

/**
 * The questions that a rule leaves open in the first pass over a Multi-Paxos trace, where it has no
 * `Lookahead`. The stream settles them from later events, or has the slot checked again.
 */
interface StreamCallbacks {
  /** Called for a stored entry that is valid only if its node reports the decision next. */
  readonly onAwaitedDecision: () => void;
  /** Called for a stored entry that would be a vote if its proposal were logged. */
  readonly onUnproposedEntry: () => void;
  /** Called for an event that is valid only if its node leads the ballot, which nothing shows yet. */
  readonly onPresumedLeader: (ballot: Ballot) => void;
  /** Called if the event's violations may vanish once the trace shows who leads a ballot. */
  readonly onUnknownLeader: () => void;
}

/** The details of a violation for the report. They are built only when a rule is violated. */
export interface ViolationDetails {
  readonly at: string;
  readonly got: string;
  readonly expected: string;
  /**
   * The numbers of the earlier trace lines that contribute to the violation, as returned by
   * `CheckState.lineOf`.
   */
  readonly because?: readonly (number | undefined)[];
  /**
   * Returns alternative sets of earlier events, any of which would have satisfied the rule. Absent
   * if no additional event could satisfy it.
   */
  readonly needs?: () => readonly Prerequisite[];
  readonly shortQuorum?: () => ShortQuorum | undefined;
}

/** Creates the checker context as it is before the first event. */
export const createCheckerContext = <T extends SymbolTable>(symbols: T): CheckerContext<T> => ({
  symbols,
  state: new CheckState(symbols.quorums),
  findings: [],
  exercised: createExerciseCounts(),
});

/** Increments the number of times that the trace has exercised the rule. */
export const markExercised = ({ exercised }: CheckerContext, ruleId: RuleId): void =>
  void (exercised[ruleId]! += 1);

/** Records that an event, by default the current one, is valid only by an exception. */
export function markException(
  { exercised, exceptionUses }: Pick<CheckerContext, 'exercised' | 'exceptionUses'>,
  id: ExceptionId,
  site?: Partial<ExceptionSite>,
): void {
  exercised[id] = 1;
  exceptionUses?.add(id, site);
}

/** One application of a rule to the event on `line`. */
interface RuleCheck<C> {
  readonly rule: RuleId;
  readonly guard: Guard<C>;
  /** The facts that the guard reads. */
  readonly context: C;
  /**
   * False if no earlier event could have made the rule fail, so that a pass does not count towards
   * rule coverage. The default is true.
   */
  readonly isExercised?: boolean;
  readonly line: number;
  readonly describeViolation: () => ViolationDetails;
}

/** Evaluates a rule's guard and records a finding if it does not hold. */
export function checkRule<C>(checker: CheckerContext, check: RuleCheck<C>): void {
  const { rule, guard, context, isExercised = true } = check;
  const isSatisfied = allows(guard, context);
  if (isExercised || !isSatisfied) checker.exercised[rule] = (checker.exercised[rule] ?? 0) + 1;
  if (!isSatisfied) recordViolation(checker, check);
}

function recordViolation<C>(checker: CheckerContext, check: RuleCheck<C>): void {
  const { rule, guard, context, line, describeViolation } = check;
  if (checker.suspect !== undefined) {
    checker.suspect(rule, line);
    return;
  }
  const { at, got, expected, because = [], needs, shortQuorum } = describeViolation();
  const lines = [
    ...new Set(
      because.filter(
        (earlierLine) => earlierLine !== undefined && earlierLine !== line,
      ) as number[],
    ),
  ].sort((a, b) => a - b);
  const finding = {
    line,
    rule,
    severity: ruleNamed(rule).severity,
    at,
    blocked: blockedBy(guard, context, checker.symbols.names),
    expected,
    got,
    because: lines,
  };
  checker.findings.push(finding);
  const usedQuorum = checker.shortQuorums && shortQuorum?.();
  if (usedQuorum !== undefined) checker.shortQuorums?.set(finding, usedQuorum);
  checker.onFinding?.(finding, needs?.() ?? []);
}

/** Returns true if every event of this kind so far is known to have been logged. */
export const isComplete = ({ symbols, state }: CheckerContext, kind: TraceEvent['kind']): boolean =>
  symbols.isComplete(kind) && !state.nodes.lostKinds.has(kind);

/** Returns the line at which the acceptor first voted in the ballot of `vote`. */
export const voteLine = (
  { state }: CheckerContext,
  acceptor: number,
  vote: Vote | null,
): number | undefined =>
  vote === null ? undefined : state.lineOf('accepted', acceptor, vote.ballot);

export const highestPromiseLine = (
  { state }: CheckerContext,
  acceptor: number,
): number | undefined =>
  state.lineOf('promise', acceptor, highestPromise(state.acceptors[acceptor]!.history));

/** Returns the lines of the proposals in this ballot. */
export const acceptLines = (checker: CheckerContext, ballot: number): (number | undefined)[] =>
  valuesProposedIn(checker, ballot).map((value) => checker.state.lineOf('accept', ballot, value));

const NO_VALUES: readonly number[] = [];

/** Returns the values proposed in this ballot. */
export function valuesProposedIn({ state }: CheckerContext, ballot: number): readonly number[] {
  let values = NO_VALUES;
  for (const vote of state.accepts)
    if (vote.ballot === ballot)
      values = values === NO_VALUES ? [vote.value] : [...values, vote.value];
  return values;
}

/** The node and line of the event being checked. `got` describes the event for a report. */
export interface EventSite {
  readonly at: string;
  readonly line: number;
  readonly got: () => string;
}
