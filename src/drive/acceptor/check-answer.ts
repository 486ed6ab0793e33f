/**
 * Checks an acceptor's answers against the model's acceptor rules, given the history of earlier
 * answers.
 */

import { type FailedConjunct, type Guard, blockedBy } from '../../../model/guard.js';
import { EMPTY_HISTORY, addReply } from '../../../model/history.js';
import { propertyNamed } from '../../../model/properties/invariants.js';
import type { StateInvariant } from '../../../model/properties/properties.js';
import {
  nackPromiseKept,
  oneVotePerBallot,
  promiseKept,
  promiseMonotone,
  promiseReportsHighestVote,
  restartRemembers,
  voteHasProposal,
  voteMonotone,
} from '../../../model/rules/acceptor-rules.js';
import { promiseHasPrepare } from '../../../model/rules/cluster-rules.js';
import { appliedIsDecided } from '../../../model/rules/log-rules.js';
import { synod } from '../../../model/synod.js';
import {
  type Ballot,
  type Names,
  type PromiseMessage,
  type Reply,
  type Value,
  PLAIN_NAMES,
} from '../../../model/types.js';
import type { BallotMention } from '../adapter/module/tokens.js';
import type { AcceptorAnswer } from './acceptor.js';
import type { Input } from './alphabet.js';
import { type AcceptorHistory, type CheckingBounds, projectOntoSlots } from './slot-projection.js';

/** Everything that the tester has sent to an acceptor and received from it so far. */
export interface AcceptorContext extends AcceptorHistory {
  /**
   * Set if a nack reported a promise for a ballot above all ballots that the test had sent so far.
   * Some acceptors reserve ballots ahead in this way.
   */
  readonly reservedPromise?: BallotMention;
}

export const INITIAL_ACCEPTOR_CONTEXT: AcceptorContext = {
  history: EMPTY_HISTORY,
  prepares: [],
  accepts: [],
};

/** A rule that an acceptor's answer violates, with the condition of the rule that does not hold. */
export interface AcceptorViolation extends FailedConjunct {
  readonly rule: string;
  /**
   * Set if the acceptor lost state in a restart (rule `restart-remembers`). Holds the id of the
   * rule whose violation revealed the loss.
   */
  readonly shownBy?: string;
}

/**
 * The rule id under which malformed answers are reported, such as an answer that mentions a ballot
 * that the test never sent.
 */
export const TYPE_OK_RULE = 'TypeOK';

const typeOk = propertyNamed('TypeOK') as StateInvariant;

/** Returns the preconditions for sending a promise or a vote, each with the id of its rule. */
function guardsOf(
  context: AcceptorContext,
  reply: Reply,
  names?: Names,
): readonly (readonly [rule: string, findFalseConjuncts: () => FailedConjunct[]])[] {
  const { history, prepares, accepts } = context;
  const entry = <C>(rule: string, guard: Guard<C>, guardContext: C) =>
    [rule, () => blockedBy(guard, guardContext, names)] as const;
  if (reply.kind === 'promise') {
    const promise: PromiseMessage = reply;
    return [
      entry('promise-reports-highest-vote', promiseReportsHighestVote, { history, promise }),
      entry('promise-monotone', promiseMonotone, { history, promise }),
      entry('promise-has-prepare', promiseHasPrepare, { ballot: promise.ballot, prepares }),
    ];
  }
  if (reply.kind === 'nack') return [];
  const vote = { ballot: reply.ballot, value: reply.value };
  return [
    entry('promise-kept', promiseKept, { history, vote }),
    entry('vote-has-proposal', voteHasProposal, { accepts, vote }),
    entry('one-vote-per-ballot', oneVotePerBallot, { history, vote }),
    entry('vote-monotone', voteMonotone, { history, vote }),
  ];
}

/** Returns the rules that this reply would violate, given the earlier history. */
export const findReplyViolations = (
  context: AcceptorContext,
  reply: Reply,
  names?: Names,
): AcceptorViolation[] =>
  guardsOf(context, reply, names).flatMap(([rule, findFalseConjuncts]) =>
    findFalseConjuncts().map((conjunct) => ({ rule, ...conjunct })),
  );

/**
 * Returns a violation if the acceptor reports a decision for a value that is not known to be
 * chosen.
 */
export const checkDecisionIsChosen = (
  value: Value,
  chosenValues: readonly Value[],
  names: Names,
): AcceptorViolation[] =>
  blockedBy(appliedIsDecided, { value, decided: chosenValues }, names).map((conjunct) => ({
    ...conjunct,
    rule: 'decision-has-quorum',
    numbers:
      `the acceptor reports ${names.value(value)} as decided; values known to be chosen: ` +
      (chosenValues.map(names.value).join(', ') || 'nothing'),
  }));

/** Returns the acceptor's history with this input added to the inputs that the test has sent. */
export function recordInput(context: AcceptorContext, input: Input): AcceptorContext {
  if (input.kind === 'prepare' && !context.prepares.includes(input.ballot))
    return { ...context, prepares: [...context.prepares, input.ballot].sort((a, b) => a - b) };
  if (
    input.kind !== 'accept' ||
    context.accepts.some(({ ballot, value }) => ballot === input.ballot && value === input.value)
  )
    return context;
  const accepts = [...context.accepts, { ballot: input.ballot, value: input.value }];
  return {
    ...context,
    accepts: accepts.sort((a, b) => a.ballot - b.ballot || a.value - b.value),
  };
}

/**
 * Checks one acceptor answer against the rules. Returns the updated history of the acceptor and any
 * violations, formatted with `alphabet.names`.
 */
export function checkAnswer(
  contextBefore: AcceptorContext,
  input: Input,
  answer: AcceptorAnswer,
  alphabet: CheckingBounds,
): { readonly context: AcceptorContext; readonly violations: readonly AcceptorViolation[] } {
  const { values, names } = alphabet;
  let context = recordInput(contextBefore, input);
  const violations: AcceptorViolation[] = [
    ...checkTypeOk(context, answer, values, names),
    ...checkRecoveredState(context, input, answer, names),
  ];
  for (const projection of projectOntoSlots(alphabet, context, answer.replies)) {
    let { history } = projection.context;
    for (const reply of projection.replies) {
      violations.push(
        ...findReplyViolations({ ...projection.context, history }, reply, projection.names),
        ...(projection.slot === 0 ? checkReservedPromise(context, reply, names) : []),
      );
      history = addReply(history, reply);
    }
  }
  context = { ...context, history: answer.replies.reduce(addReply, context.history) };
  const reservedPromise = findReservedPromise(context, answer);
  return {
    context: reservedPromise === undefined ? context : { ...context, reservedPromise },
    violations,
  };
}

const highestUsedBallot = ({ prepares, accepts }: AcceptorContext): Ballot =>
  Math.max(0, ...prepares, ...accepts.map(({ ballot }) => ballot));

/**
 * Finds a nack in which the acceptor claims to have promised a ballot that the test has not sent
 * yet. The acceptor must honour that promise in later replies.
 */
const findReservedPromise = (
  context: AcceptorContext,
  { ballotMentions }: AcceptorAnswer,
): BallotMention | undefined =>
  ballotMentions.find(
    ({ minAllowedBallot = 0 }) =>
      minAllowedBallot >
      Math.max(highestUsedBallot(context), context.reservedPromise?.minAllowedBallot ?? 0),
  );

/**
 * Checks that a reply honours the promise that the acceptor reported in an earlier nack, for a
 * ballot that the test had not sent yet.
 */
function checkReservedPromise(
  { reservedPromise, history }: AcceptorContext,
  reply: Reply,
  names: Names = PLAIN_NAMES,
): AcceptorViolation[] {
  if (reservedPromise?.minAllowedBallot === undefined) return [];
  const { ballot: reported, minAllowedBallot: lowestAllowed } = reservedPromise;
  return blockedBy(nackPromiseKept, { history, reply, reported, lowestAllowed }, names).map(
    (conjunct) => ({ rule: TYPE_OK_RULE, ...conjunct }),
  );
}

/** Checks that the answer mentions only ballots used so far and values that can be proposed. */
function checkTypeOk(
  context: AcceptorContext,
  answer: AcceptorAnswer,
  values: number,
  names: Names,
): AcceptorViolation[] {
  const claims = answer.ballotMentions.filter(
    ({ minAllowedBallot }) => minAllowedBallot === undefined,
  );
  if (claims.length === 0) return [];
  const { prepares, accepts } = context;
  const highestBallot = highestUsedBallot(context);
  const protocol = synod(1, highestBallot, values);
  const cluster = {
    prepares,
    accepts,
    acceptors: [{ state: null, history: claims.reduce(addReply, EMPTY_HISTORY) }],
  };
  if (typeOk.holds(protocol, cluster)) return [];
  return [
    {
      rule: TYPE_OK_RULE,
      conjunct: TYPE_OK_RULE,
      formula: typeOk.formula,
      numbers:
        `${typeOk.because(protocol, cluster, names)}; ballots used so far: ` +
        (highestBallot === 0 ? 'none' : `${names.ballot(1)} to ${names.ballot(highestBallot)}`),
    },
  ];
}

/** Checks the state that a restarted acceptor reports against its earlier promises and votes. */
function checkRecoveredState(
  { history }: AcceptorContext,
  input: Input,
  { recoveredState }: AcceptorAnswer,
  names: Names,
): AcceptorViolation[] {
  if (input.kind !== 'restart' || recoveredState === undefined) return [];
  return blockedBy(
    restartRemembers,
    { history, promised: recoveredState.promised, vote: recoveredState.vote },
    names,
  ).map((conjunct) => ({ rule: 'restart-remembers', ...conjunct }));
}

/**
 * Given a violation of `rule` that occurs only after a restart, reports it as state lost in the
 * restart (rule `restart-remembers`). Returns null if the answer shows no lost state.
 */
export function attributeToRestart(
  contextBefore: AcceptorContext,
  answer: AcceptorAnswer,
  rule: string,
  alphabet: CheckingBounds,
): AcceptorViolation | null {
  const slotReplies = projectOntoSlots(alphabet, contextBefore, answer.replies).flatMap(
    ({ context, replies, names }) => replies.map((reply) => ({ context, reply, names })),
  );
  for (const { context, reply, names } of slotReplies) {
    if (reply.kind === 'nack') continue;
    const isVoteReport = rule === 'promise-reports-highest-vote' && reply.kind === 'promise';
    const impliedState = isVoteReport
      ? { promised: undefined, vote: reply.vote }
      : { promised: reply.ballot, vote: undefined };
    const [conjunct] = blockedBy(
      restartRemembers,
      { history: context.history, ...impliedState },
      names,
    );
    if (conjunct !== undefined) return { rule: 'restart-remembers', shownBy: rule, ...conjunct };
  }
  return null;
}
