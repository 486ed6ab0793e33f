/**
 * Runs a schedule of messages against a Multi-Paxos acceptor, in a simulated cluster with two
 * correct acceptors and correct leaders. The simulation keeps one single-decree Paxos model per
 * slot, and feeds the real acceptor's replies into those models.
 */

import { type AcceptorMachine, referenceAcceptor } from '../../../../model/acceptor.js';
import { highestPromise, highestVoteBelow } from '../../../../model/history.js';
import { chosenValues } from '../../../../model/learner.js';
import { namesIn, repliesIn, slotOf } from '../../../../model/slots.js';
import {
  type Action,
  type Cluster,
  type Transition,
  afterStep,
  initialCluster,
  isEnabled,
  messageHistoryOf,
  synod,
  take,
} from '../../../../model/synod.js';
import type { Reply, Value } from '../../../../model/types.js';
import { DriverError } from '../../adapter/error.js';
import type { AcceptorAnswer, AcceptorSubject } from '../acceptor.js';
import type { Input } from '../alphabet.js';
import {
  type AcceptorViolation,
  INITIAL_ACCEPTOR_CONTEXT,
  findReplyViolations,
  checkDecisionIsChosen,
} from '../check-answer.js';
import { CLUSTER_SIZE } from '../impact.js';
import { isSafetyRule } from '../review.js';
import { repliesOutsideSlots } from '../slot-projection.js';
import { type LogMove, LOG_TEST_BALLOTS, SUBJECT_INDEX, VALUES_PER_SLOT } from './log-schedules.js';
import type { InputFailure } from './refusals.js';

/**
 * A model acceptor that never replies. It stands in for the acceptor under test, so that only
 * observed replies enter the model.
 */
const silentAcceptor: AcceptorMachine<null> = {
  initial: null,
  prepare: (state) => ({ state, replies: [] }),
  accept: (state) => ({ state, replies: [] }),
  restart: (state) => state,
};

export const SINGLE_SLOT_PROTOCOL = synod(CLUSTER_SIZE, LOG_TEST_BALLOTS, VALUES_PER_SLOT, {
  machines: [silentAcceptor, referenceAcceptor, referenceAcceptor],
});
const INITIAL_CLUSTER = initialCluster(SINGLE_SLOT_PROTOCOL);

/** The first answer in a schedule that violates a safety rule. */
export interface LogViolation {
  readonly ruleViolation: AcceptorViolation;
  /** Equal for violations of one condition by the same ballots and values, in whichever slot. */
  readonly kind: string;
  /** Undefined if the answer names a slot or value that the test does not have. */
  readonly slot: number | undefined;
  /** The value that the acceptor wrongly reported as decided, if that is the violation. */
  readonly reportedDecision?: Value;
  /** The steps that the single-decree model of the affected slot took, up to the violation. */
  readonly transitions: readonly Transition[];
  readonly steps: readonly { readonly input: Input; readonly answer: AcceptorAnswer }[];
}

export interface LogOutcome {
  readonly violation?: LogViolation | undefined;
  readonly failure?: InputFailure;
  /** The highest slot in which the acceptor voted, or -1. */
  readonly highestVotedSlot: number;
}

/** Runs the schedule on a fresh acceptor, up to its first safety violation or error. */
export async function runLogSchedule(
  subject: AcceptorSubject,
  moves: readonly LogMove[],
): Promise<LogOutcome> {
  await subject.startFresh();
  const runner = new ScheduleRunner(subject);
  try {
    for (const move of moves) if (runner.violation === undefined) await runner.execute(move);
    return runner;
  } catch (error) {
    if (!(error instanceof DriverError)) throw error;
    await subject.restartAfterFailure();
    const { violation, inputs, highestVotedSlot } = runner;
    return { violation, failure: { error, inputs }, highestVotedSlot };
  }
}

/** Returns the ballots and values that make a reply violate this condition. */
function operandsOf(
  { conjunct }: AcceptorViolation,
  reply: Reply,
  { acceptors, accepts }: Cluster,
): unknown[] {
  const { history } = acceptors[SUBJECT_INDEX]!;
  if (reply.kind === 'promise')
    return conjunct === 'reported-vote-was-cast'
      ? [reply.vote, history.votes]
      : [reply.vote, reply.ballot, highestVoteBelow(history, reply.ballot)];
  return conjunct === 'promise-kept' ? [reply.ballot, highestPromise(history)] : [reply, accepts];
}

class ScheduleRunner {
  violation: LogViolation | undefined;
  highestVotedSlot = -1;
  readonly inputs: Input[] = [];
  private readonly transitionsBySlot: Transition[][];
  private readonly steps: LogViolation['steps'][number][] = [];
  /** The slots that the acceptor under test has been told are decided. */
  private readonly decidedSlots = new Set<number>();

  constructor(private readonly subject: AcceptorSubject) {
    this.transitionsBySlot = Array.from(
      { length: subject.tokens.values / VALUES_PER_SLOT },
      () => [],
    );
  }

  execute(move: LogMove): Promise<void> {
    if (move.kind === 'prepare') return this.prepare(move);
    if (move.kind === 'accept') return this.accept(move);
    return move.kind === 'restart' ? this.sendInput(move) : this.sendDecision(move.kind, move.slot);
  }

  private async prepare({
    to,
    ballot,
    from,
  }: Extract<LogMove, { kind: 'prepare' }>): Promise<void> {
    for (let slot = from; slot < this.transitionsBySlot.length; slot++) {
      if (!this.clusterAt(slot).prepares.includes(ballot))
        this.applyAction(slot, { kind: 'prepare', ballot });
      if (to !== SUBJECT_INDEX) this.applyAction(slot, { kind: 'promise', acceptor: to, ballot });
    }
    if (to === SUBJECT_INDEX)
      await this.sendInput({ kind: 'prepare', ballot, ...(from > 0 && { from }) });
  }

  private async accept({
    to,
    ballot,
    slot,
    preferredValue,
  }: Extract<LogMove, { kind: 'accept' }>): Promise<void> {
    const proposedValue = this.clusterAt(slot).accepts.find(
      (proposal) => proposal.ballot === ballot,
    )?.value;
    const value =
      proposedValue ??
      [preferredValue, (preferredValue + 1) % VALUES_PER_SLOT].find((candidate) =>
        isEnabled(SINGLE_SLOT_PROTOCOL, this.clusterAt(slot), {
          kind: 'accept',
          ballot,
          value: candidate,
        }),
      );
    if (value === undefined) return;
    if (proposedValue === undefined) this.applyAction(slot, { kind: 'accept', ballot, value });
    if (to === SUBJECT_INDEX)
      await this.sendInput({ kind: 'accept', ballot, value: slot * VALUES_PER_SLOT + value });
    else this.applyAction(slot, { kind: 'vote', acceptor: to, ballot, value });
  }

  private async sendDecision(kind: 'decided' | 'trim' | 'install', slot: number): Promise<void> {
    const {
      decidedSlots,
      subject: { caps },
    } = this;
    const slotsUpTo = Array.from({ length: slot + 1 }, (_, coveredSlot) => coveredSlot);
    const slots = kind === 'decided' ? [slot] : slotsUpTo;
    if (slots.some((coveredSlot) => this.chosenValuesAt(coveredSlot).length === 0)) return;
    if (
      kind === 'decided' &&
      (decidedSlots.has(slot) || (caps.gaps !== true && decidedSlots.size < slot))
    )
      return;
    if (
      kind === 'trim' &&
      caps.decided === true &&
      !slotsUpTo.every((coveredSlot) => decidedSlots.has(coveredSlot))
    )
      return;
    for (const coveredSlot of slots) decidedSlots.add(coveredSlot);
    await this.sendInput({
      kind: 'decided',
      value: slot * VALUES_PER_SLOT + this.chosenValuesAt(slot)[0]!,
      ...(kind !== 'decided' && { upto: kind, slot }),
    });
  }

  private async sendInput(input: Input): Promise<void> {
    const { tokens, caps } = this.subject;
    this.inputs.push(input);
    const answer = await this.subject.sendInput(input);
    this.steps.push({ input, answer });
    const { decisions = [], replies } = answer.reportedDecisions ?? { replies: answer.replies };
    for (const reply of replies)
      if (reply.kind === 'accepted' && reply.value < tokens.values)
        this.highestVotedSlot = Math.max(this.highestVotedSlot, slotOf(tokens, reply.value));
    for (const { slot, value } of decisions) {
      if (slot >= this.transitionsBySlot.length) {
        this.recordViolation(undefined, checkDecisionIsChosen(value, [], tokens.names), []);
        continue;
      }
      const reportedDecision = value - slot * VALUES_PER_SLOT;
      this.recordViolation(
        slot,
        checkDecisionIsChosen(
          reportedDecision,
          this.chosenValuesAt(slot),
          namesIn(tokens, tokens.names, slot),
        ),
        [reportedDecision, this.chosenValuesAt(slot)],
        { reportedDecision },
      );
    }
    const slots = replies.some(({ kind }) => kind === 'promise')
      ? this.transitionsBySlot.keys()
      : new Set(
          replies.flatMap((reply) =>
            reply.kind === 'accepted' && reply.value < tokens.values
              ? [slotOf(tokens, reply.value)]
              : [],
          ),
        );
    for (const slot of slots) {
      // Selects the replies that a leader acts on in this slot. Votes always count. A promise
      // counts only if the leader's prepare covered the slot and the acceptor did not report the
      // slot as already decided.
      const isUsedByLeader = ({ kind, ballot }: Reply): boolean =>
        kind === 'accepted' ||
        (kind === 'promise' &&
          this.clusterAt(slot).prepares.includes(ballot) &&
          !decisions.some((decision) => decision.slot === slot));
      for (const reply of repliesIn(tokens, replies, slot).filter(isUsedByLeader))
        this.recordReply(slot, reply);
    }
    for (const reply of repliesOutsideSlots(tokens, replies)) {
      const violations = findReplyViolations(INITIAL_ACCEPTOR_CONTEXT, reply, tokens.names);
      this.recordViolation(
        undefined,
        violations.filter(({ rule }) => isSafetyRule(rule)),
        [],
      );
    }
    if (
      caps.persist === true &&
      input.kind !== 'persist' &&
      input.kind !== 'restart' &&
      this.violation === undefined
    )
      await this.sendInput({ kind: 'persist' });
  }

  private recordReply(slot: number, reply: Reply): void {
    const { tokens } = this.subject;
    const previousCluster = this.clusterAt(slot);
    const { history } = previousCluster.acceptors[SUBJECT_INDEX]!;
    const { ballot } = reply;
    const action: Action =
      reply.kind === 'accepted'
        ? { kind: 'vote', acceptor: SUBJECT_INDEX, ballot, value: reply.value }
        : { kind: 'promise', acceptor: SUBJECT_INDEX, ballot };
    const acceptors = previousCluster.acceptors.map((acceptor, index) =>
      index === SUBJECT_INDEX
        ? afterStep(SINGLE_SLOT_PROTOCOL.leader, history, { state: null, replies: [reply] })
        : acceptor,
    );
    this.transitionsBySlot[slot]!.push({
      action,
      replies: [reply],
      next: { ...previousCluster, acceptors },
    });
    const safetyViolations = (names?: AcceptorSubject['tokens']['names']): AcceptorViolation[] =>
      findReplyViolations({ ...previousCluster, history }, reply, names).filter(({ rule }) =>
        isSafetyRule(rule),
      );
    const [violation] = safetyViolations();
    if (violation !== undefined)
      this.recordViolation(
        slot,
        safetyViolations(namesIn(tokens, tokens.names, slot)),
        operandsOf(violation, reply, previousCluster),
      );
  }

  private recordViolation(
    slot: number | undefined,
    [ruleViolation]: readonly AcceptorViolation[],
    operands: readonly unknown[],
    details: Pick<LogViolation, 'reportedDecision'> = {},
  ): void {
    if (ruleViolation !== undefined)
      this.violation ??= {
        ruleViolation,
        kind: JSON.stringify([ruleViolation.conjunct, operands]),
        slot,
        transitions: slot === undefined ? [] : [...this.transitionsBySlot[slot]!],
        steps: this.steps,
        ...details,
      };
  }

  private clusterAt(slot: number): Cluster {
    return this.transitionsBySlot[slot]!.at(-1)?.next ?? INITIAL_CLUSTER;
  }

  private applyAction(slot: number, action: Action): void {
    this.transitionsBySlot[slot]!.push(take(SINGLE_SLOT_PROTOCOL, this.clusterAt(slot), action));
  }

  private chosenValuesAt(slot: number): Value[] {
    return chosenValues(messageHistoryOf(SINGLE_SLOT_PROTOCOL, this.clusterAt(slot)));
  }
}
