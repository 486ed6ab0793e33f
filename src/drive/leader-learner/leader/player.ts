/**
 * Plays a generated case against the leader under test. The case only steers the simulated cluster:
 * every reply comes from the model's acceptors and answers a message that the leader really sent.
 * A step that the leader's own choices have made impossible is skipped.
 *
 * A case numbers the leader's ballots 3, 6, 9 and so on, and the rivals' ballots in between. The
 * cluster runs these ballots one after another, and holds back the replies that arrive late.
 */

import type { Ballot, Value } from '../../../../model/types.js';
import { range } from '../../../../model/util/lists.js';
import {
  type AcceptorReply as ReplyStep,
  type Input,
  type SlotVote,
  type TestCase,
  type Wait,
  LEADER_COUNT,
  NOOP,
  isOwnBallot,
} from '../../../vectors/table/steps.js';
import { takeMove } from '../explore.js';
import {
  type EnvironmentUpdate,
  emptyUpdate,
  trimDecidedSlots,
  voteFor,
} from '../scenario/environment.js';
import type { ScenarioRunner } from '../scenario/runner.js';
import type { AcceptorReply, SentLeaderMessage } from '../scenario/scenario.js';
import { ownAcceptorOf } from '../scenario/trace.js';
import { ANY_VALUE, VALUES_IN_SLOT, Y } from '../scenario/values.js';
import { type CaseVote, type PromiseStep, votesBehind } from './history.js';
import type { Patience } from './positions.js';
import { findRivalProposal, isRivalBallot, prepareAsRival, proposeAsRival } from './rivals.js';
import type { LeaderStateSpace } from './space.js';
import {
  type LeaderMove,
  type LeaderSetting,
  type LeaderState,
  messageKey,
  ownBallotsOf,
  recordUpdate,
} from './state.js';

export interface LeaderCase {
  /** The id of the case's group. */
  readonly group: string;
  readonly steps: TestCase;
  readonly acceptors: number;
  /** The index of the leader under test among the leaders. By default it is the last. */
  readonly leader?: number;
  /** The only acceptors that the leader's messages reach. By default they reach all. */
  readonly reachableAcceptors?: readonly number[];
  /** True if acceptors promise a ballot again even if no step shows that they do. */
  readonly allowsRepeatedPromises?: boolean;
  /** For Fast Paxos: the rival's ballot in which clients propose. */
  readonly fastBallot?: number;
  /** The slot in which rivals also propose in the ballots that the leader never hears of. */
  readonly contestedSlot?: number;
  /** Set if `null` replaces the empty string. */
  readonly hasNullForEmpty?: true;
}

/** What a player needs besides the case. */
export interface PlayContext {
  readonly space: LeaderStateSpace;
  readonly runner: ScenarioRunner;
  readonly patience: Patience;
  /** Receives the state after each input. Returns true to end the case. */
  readonly observe: (state: LeaderState, isSilent: boolean) => boolean;
}

/** Returns true if the acceptor promises a ballot again, after it has voted in that ballot. */
export const isRepeatedPromise = ({ ballot, votes }: PromiseStep): boolean =>
  votes.some((vote) => vote.ballot === ballot);

/** A value that no case uses. */
const UNSEEN_VALUE = 'other';

export class CasePlayer {
  private readonly setting: LeaderSetting;
  private readonly votes: readonly CaseVote[];
  private readonly rivalBallots = new Map<number, Ballot>();
  private stepIndex = 0;
  /** The highest case ballot in which all acceptors have acted. */
  private finishedBallot = 0;
  private lastRequest: Input = { kind: 'propose', value: 'x' };
  private isStopped = false;

  constructor(
    private readonly context: PlayContext,
    private readonly testCase: LeaderCase,
    public state: LeaderState,
  ) {
    this.setting = context.space.config;
    const { acceptors } = this.setting;
    const simulatedAcceptors = range(0, acceptors - 1).filter(
      (acceptor) => acceptor !== ownAcceptorOf(this.setting),
    );
    this.votes = votesBehind(testCase.steps, simulatedAcceptors, Math.floor(acceptors / 2) + 1);
  }

  /** Returns false if the case ended early, because the leader did not open a ballot. */
  async play(): Promise<boolean> {
    for (const [index, step] of this.testCase.steps.entries()) {
      if (this.isStopped) break;
      this.stepIndex = index;
      if (step.kind === 'propose') this.lastRequest = step;
      if (step.kind !== 'wait') await this.give(step);
      else if (step.until[0]?.kind === 'accept') await this.awaitProposal(step);
      else if (step.until[0]?.kind === 'prepare' && !(await this.waitFor(step))) return false;
    }
    return true;
  }

  private async take(move: LeaderMove): Promise<void> {
    const { space, runner, observe } = this.context;
    const result = this.isStopped ? null : await takeMove(space, runner, this.state, move);
    if (result === null) return;
    this.state = result.state;
    if (result.hadInput) this.isStopped = observe(result.state, result.isSilent);
  }

  private updateCluster(change: (update: EnvironmentUpdate) => EnvironmentUpdate | null): void {
    const update = change(emptyUpdate(this.state.environment));
    if (update !== null && update.steps.length > 0) this.state = recordUpdate(this.state, update);
  }

  private async give(input: Input): Promise<void> {
    switch (input.kind) {
      case 'propose':
        return this.take({ kind: 'propose', value: this.valueOf(input) });
      case 'timeout':
        return this.context.patience.hasTimer ? this.take({ kind: 'fire' }) : undefined;
      case 'restart':
        return this.take({ kind: 'restart' });
      case 'promise':
      case 'accepted':
      case 'nack':
        return this.deliverReply(input);
      case 'prepare': {
        const ballot = this.rivalBallot(input.ballot);
        return ballot === undefined ? undefined : this.take({ kind: 'rival-prepare', ballot });
      }
      case 'accept': {
        await this.finishBallotsUpTo(input.vote.ballot);
        const [ballot, value] = [this.rivalBallot(input.vote.ballot), this.valueOf(input.vote)];
        return ballot === undefined
          ? undefined
          : this.take({ kind: 'rival-accept', ballot, value });
      }
      default:
        throw new Error(`a leader case contains the input "${input.kind}"`);
    }
  }

  /** Waits for a proposal. If none comes, the case goes on as if it had not waited. */
  private async awaitProposal(wait: Wait): Promise<void> {
    const stateBefore = this.state;
    if (await this.waitFor(wait)) return;
    this.state = stateBefore;
    const [output] = wait.until;
    if (output?.kind !== 'accept' || this.proposalsIn(output.vote.ballot).length > 0) return;
    // The leader may be waiting for all acceptors.
    const { ballot } = output.vote;
    for (const acceptor of range(0, this.setting.acceptors - 1))
      await this.exchange('exchange', acceptor, this.prepareIn(ballot), { isNewOnly: true });
    if (this.proposalsIn(ballot).length === 0) this.state = stateBefore;
  }

  private hasSent({ until }: Wait): boolean {
    return until.some((output) =>
      output.kind === 'accept'
        ? this.proposalsLike(output.vote).length > 0
        : output.kind === 'prepare' && this.ownBallot(output.ballot) !== undefined,
    );
  }

  /**
   * Returns false if the leader does not send what the case waits for. If a long wait is in vain,
   * a short one takes its place, in which the client repeats its request.
   */
  private async waitFor(wait: Wait): Promise<boolean> {
    if (this.hasSent(wait)) return true;
    const { patience } = this.context;
    const stateBefore = this.state;
    const inputs = range(1, wait.times).flatMap(() => wait.retry);
    if (!patience.isFutile(stateBefore, wait)) {
      const firstInputs = inputs.filter(
        ({ kind }) => wait.hasProbes === true || kind !== 'propose',
      );
      if (await this.giveUntil(wait, firstInputs, Infinity)) return true;
      patience.recordFailure(stateBefore, wait);
      this.state = stateBefore;
    }
    if (inputs.every(({ kind }) => kind !== 'propose')) inputs.push(this.lastRequest);
    return this.giveUntil(wait, inputs, patience.shortWait);
  }

  private async giveUntil(
    wait: Wait,
    inputs: readonly Input[],
    maxTimeouts: number,
  ): Promise<boolean> {
    const ballotCount = ownBallotsOf(this.state).length;
    let timeouts = 0;
    for (const input of inputs) {
      if (input.kind === 'timeout') timeouts++;
      else if (wait.hasProbes !== true) timeouts = 0;
      if (timeouts > maxTimeouts) continue;
      await this.give(input);
      if (this.isStopped || this.hasSent(wait)) {
        this.context.patience.recordBackoff(timeouts);
        return true;
      }
      // A leader that has moved on will not propose in the awaited ballot.
      if (wait.until[0]?.kind === 'accept' && ownBallotsOf(this.state).length > ballotCount) break;
    }
    return false;
  }

  private ownBallot(caseBallot: number): Ballot | undefined {
    return ownBallotsOf(this.state)[caseBallot / LEADER_COUNT - 1];
  }

  /**
   * Returns the ballot just below the leader's next one or, if that is not open yet, just above its
   * last. Returns undefined if no rival owns that ballot.
   */
  private rivalBallot(caseBallot: number): Ballot | undefined {
    const offset = caseBallot % LEADER_COUNT;
    const next = this.ownBallot(caseBallot - offset + LEADER_COUNT);
    const last =
      caseBallot === offset
        ? this.setting.ballots.firstRivalRank - 1
        : this.ownBallot(caseBallot - offset);
    const base = next === undefined ? last : next - LEADER_COUNT;
    if (base === undefined) return undefined;
    const ballot = this.rivalBallots.get(caseBallot) ?? base + offset;
    this.rivalBallots.set(caseBallot, ballot);
    return isRivalBallot(this.setting, ownBallotsOf(this.state), ballot) ? ballot : undefined;
  }

  private valueOf({ slot = 1, value }: Pick<SlotVote, 'slot' | 'value'>): Value {
    const { values, noop = NOOP } = this.setting;
    const isNull = value === '' && this.testCase.hasNullForEmpty === true;
    return values.decodeProposal({ slot, value: value === NOOP ? noop : isNull ? null : value });
  }

  private prepareIn(caseBallot: number): SentLeaderMessage | undefined {
    const ballot = this.ownBallot(caseBallot);
    return this.state.sentMessages.find(
      (sent) => sent.kind === 'prepare' && sent.ballot === ballot,
    );
  }

  private proposalsIn(caseBallot: number): Extract<SentLeaderMessage, { kind: 'accept' }>[] {
    const ballot = this.ownBallot(caseBallot);
    return this.state.sentMessages
      .filter((sent) => sent.kind === 'accept')
      .filter((sent) => sent.ballot === ballot);
  }

  /**
   * Returns the leader's proposals that stand for the case's proposal. If it has chosen otherwise,
   * say by proposing a no-op first, these are its proposals in that slot and of that value.
   */
  private proposalsLike(vote: SlotVote): Extract<SentLeaderMessage, { kind: 'accept' }>[] {
    const { values } = this.setting;
    const [proposals, wanted] = [this.proposalsIn(vote.ballot), this.valueOf(vote)];
    const exact = proposals.filter(({ value }) => value === wanted);
    if (exact.length > 0) return exact;
    const inSlot = proposals.find(({ value }) => values.slotOf(value) === values.slotOf(wanted));
    const ofValue = proposals.find(({ value }) => (value - wanted) % VALUES_IN_SLOT === 0);
    return [inSlot, ofValue].filter((proposal) => proposal !== undefined);
  }

  /** Delivers the leader's message to the acceptor. `hold` keeps the reply in the network. */
  private async exchange(
    kind: 'exchange' | 'hold',
    acceptor: number,
    sentMessage: SentLeaderMessage | undefined,
    { isNewOnly = kind === 'hold' } = {},
  ): Promise<void> {
    if (sentMessage === undefined) return;
    if (this.testCase.reachableAcceptors?.includes(acceptor) === false) return;
    const message = messageKey(sentMessage);
    if (isNewOnly && this.state.deliveryKeys.includes(`${acceptor} ${message}`)) return;
    await this.take({ kind, acceptor, message, interference: { kind: 'nothing' } });
  }

  /** Delivers the acceptor's earlier reply to the message, or else makes it reply now. */
  private async deliverAnswer(acceptor: number, sentMessage: SentLeaderMessage): Promise<void> {
    const isAnswer = ({ from, replies: [reply] }: AcceptorReply): boolean =>
      from === acceptor &&
      reply?.ballot === sentMessage.ballot &&
      (sentMessage.kind === 'prepare'
        ? reply.kind === 'promise'
        : reply.kind === 'accepted' && reply.value === sentMessage.value);
    const delayedIndex = this.state.delayedReplies.findIndex(isAnswer);
    const receivedIndex = this.state.receivedReplies.findIndex(isAnswer);
    if (delayedIndex >= 0) await this.take({ kind: 'arrive', replyIndex: delayedIndex });
    else if (receivedIndex >= 0) await this.take({ kind: 'again', replyIndex: receivedIndex });
    else await this.exchange('exchange', acceptor, sentMessage);
  }

  private async deliverReply(step: ReplyStep): Promise<void> {
    const { acceptor } = step;
    const caseBallot = step.kind === 'accepted' ? step.vote.ballot : step.ballot;
    if (this.ownBallot(caseBallot) === undefined) return;
    await this.finishBallotsUpTo(caseBallot - 1);
    if (step.kind === 'nack') return this.deliverRefusal(step);
    if (step.kind === 'accepted') {
      await this.holdLaterPromise(acceptor, caseBallot);
      for (const proposal of this.proposalsLike(step.vote))
        await this.deliverAnswer(acceptor, proposal);
      return;
    }
    const prepare = this.prepareIn(caseBallot);
    if (prepare === undefined) return;
    if (isRepeatedPromise(step)) {
      await this.holdLaterReplies(acceptor, caseBallot);
      return this.exchange('exchange', acceptor, prepare);
    }
    this.trimFor(step);
    await this.deliverAnswer(acceptor, prepare);
  }

  private async deliverRefusal(step: Extract<ReplyStep, { kind: 'nack' }>): Promise<void> {
    const { acceptor, slot = 1, gap, gapFrom: caseBallot = step.ballot } = step;
    if (this.ownBallot(caseBallot) === undefined) return;
    const proposals = step.of === 'accept' ? this.proposalsIn(step.ballot) : [];
    const inSlot = proposals.filter(({ value }) => this.setting.values.slotOf(value) === slot);
    const request = inSlot.at(-1) ?? proposals.at(-1) ?? this.prepareIn(step.ballot);
    await this.finishBallotsUpTo(caseBallot - 1);
    await this.holdLaterReplies(acceptor, caseBallot);
    if (gap === 0) await this.exchange('hold', acceptor, this.prepareIn(caseBallot));
    else {
      // A distant pair ballot must cross the same limit with its counter alone.
      const isScaled = this.setting.ballots.kind === 'pair' && gap > LEADER_COUNT;
      const promised =
        this.ownBallot(caseBallot)! + (isScaled ? (gap - 1) * LEADER_COUNT + 1 : gap);
      if (isRivalBallot(this.setting, ownBallotsOf(this.state), promised))
        this.updateCluster((update) => prepareAsRival(this.setting, update, promised, [acceptor]));
    }
    await this.exchange('exchange', acceptor, request);
  }

  private trimFor({ acceptor, floor = 1 }: PromiseStep): void {
    if (floor > 1) this.updateCluster((update) => trimDecidedSlots(update, acceptor, floor - 1));
  }

  private async holdLaterPromise(acceptor: number, caseBallot: number): Promise<void> {
    const promise = this.testCase.steps.find(
      (step, index): step is PromiseStep =>
        index > this.stepIndex &&
        step.kind === 'promise' &&
        step.acceptor === acceptor &&
        step.ballot === caseBallot,
    );
    if (promise === undefined || isRepeatedPromise(promise)) return;
    this.trimFor(promise);
    await this.exchange('hold', acceptor, this.prepareIn(caseBallot));
  }

  /** Makes the acceptor promise and vote in the leader's ballot, if the case shows that later. */
  private async holdLaterReplies(acceptor: number, caseBallot: number): Promise<void> {
    await this.holdLaterPromise(acceptor, caseBallot);
    for (const vote of this.votes)
      if (vote.acceptor === acceptor && vote.ballot === caseBallot)
        for (const proposal of this.proposalsLike(vote))
          await this.exchange('hold', acceptor, proposal);
  }

  private async finishBallotsUpTo(lastBallot: number): Promise<void> {
    while (this.finishedBallot < lastBallot) {
      const caseBallot = ++this.finishedBallot;
      if (isOwnBallot(caseBallot))
        for (const acceptor of range(0, this.setting.acceptors - 1))
          await this.holdLaterReplies(acceptor, caseBallot);
      else this.runRivalBallot(caseBallot);
      if (isOwnBallot(caseBallot + 1)) this.contestForeignBallot(caseBallot + 1);
    }
  }

  private runRivalBallot(caseBallot: number): void {
    const { setting } = this;
    const { contestedSlot } = this.testCase;
    const votes = this.votes.filter((vote) => vote.ballot === caseBallot);
    if (votes.length === 0 && contestedSlot === undefined) return;
    const ballot = this.rivalBallot(caseBallot);
    if (ballot === undefined) return;
    if (contestedSlot !== undefined && votes.every(({ slot = 1 }) => slot !== contestedSlot))
      this.proposeUnseenValue(ballot, contestedSlot);
    const values =
      caseBallot === this.testCase.fastBallot
        ? [ANY_VALUE]
        : [...new Set(votes.map((vote) => this.valueOf(vote)))];
    const voters = votes.flatMap(({ acceptor }) => acceptor ?? []);
    this.updateCluster((update) => proposeAsRival(setting, update, ballot, values, voters));
    for (const { acceptor, ...vote } of votes) {
      const wanted = { ballot, value: this.valueOf(vote) };
      const proposal = findRivalProposal(setting, this.state.environment, wanted);
      if (acceptor !== undefined && proposal !== undefined)
        this.updateCluster((update) => voteFor(update, acceptor, proposal));
    }
  }

  /** A rival that would have to adopt a value stays silent, because its promises prevent votes. */
  private proposeUnseenValue(ballot: Ballot, slot: number): void {
    const value = this.valueOf({ slot, value: UNSEEN_VALUE });
    this.updateCluster((before) => {
      const after = proposeAsRival(this.setting, before, ballot, [value]);
      return after.environment.rivalProposals.at(-1)?.value === value ? after : null;
    });
  }

  /** If the leader uses a rival's ballot, and acceptors promise it twice, the rival uses it too. */
  private contestForeignBallot(caseBallot: number): void {
    const { setting, state } = this;
    const ballot = this.ownBallot(caseBallot);
    if (setting.allowsRepeatedPromises !== true || ballot === undefined) return;
    if (
      !isRivalBallot(setting, ownBallotsOf(state), ballot) ||
      this.proposalsIn(caseBallot).length > 0
    )
      return;
    // The cluster must forget the leader's prepare, so that the rival sends its own.
    const { cluster } = state.environment;
    const prepares = cluster.prepares.filter((opened) => opened !== ballot);
    const environment = { ...state.environment, cluster: { ...cluster, prepares } };
    this.updateCluster(() => proposeAsRival(setting, emptyUpdate(environment), ballot, [Y]));
  }
}
