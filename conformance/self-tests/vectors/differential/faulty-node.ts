/** The example implementation with random faults, which records what it receives and sends. */

import { randomBelow, randomSequence } from '../../../../src/base/random.js';
import type { SlotVote } from '../../../../src/vectors/table/steps.js';
import { start } from '../../../vectors/typescript/adapter.js';
import type { Message, VectorFile } from '../../../vectors/typescript/runner.js';

/** One input, and the outputs in the order in which a runner checks them. */
export interface Exchange {
  readonly input: Message;
  readonly outputs: readonly Message[];
}

const FAULT_PROBABILITY = 0.25;

/** Returns the votes or proposals that a message holds. */
export function votesIn(message: Message | undefined): SlotVote[] {
  if (message?.kind === 'promise') return message.votes as SlotVote[];
  if (message?.kind !== 'accept' && message?.kind !== 'accepted') return [];
  const { kind: _, ...vote } = message;
  return [vote as unknown as SlotVote];
}

export const messageOf = ({ message }: Message): Message | undefined =>
  message as Message | undefined;

export class FaultyNode {
  readonly exchanges: Exchange[] = [];
  private readonly random: () => number;
  private node: (input: Message) => Message[];
  private pendingReplies: Message[] = [];
  private floor = 1;

  constructor(
    private readonly file: Pick<VectorFile, 'init' | 'limits'>,
    seed: number,
    private readonly faultProbability = FAULT_PROBABILITY,
  ) {
    this.random = randomSequence(seed);
    this.node = this.startNode();
  }

  readonly give = (input: Message): Message[] => {
    const isFaulty = this.chance(this.faultProbability);
    const messages =
      this.file.init.role === 'acceptor'
        ? this.giveToAcceptor(input, isFaulty)
        : [...this.node(input), ...(isFaulty ? this.randomMessage(input) : [])];
    // A proposal beyond the file's slots would end the case.
    const outputs = messages
      .filter(({ slot = 1 }) => Number(slot) <= (this.file.limits.slot ?? Infinity))
      .sort((a, b) => String(a.kind).localeCompare(String(b.kind)));
    this.exchanges.push({ input, outputs });
    return outputs;
  };

  private startNode(): (input: Message) => Message[] {
    return start(this.file.init) as (input: Message) => Message[];
  }

  private chance(probability: number): boolean {
    return randomBelow(this.random, 100) < probability * 100;
  }

  private pick<T>(items: readonly T[]): T | undefined {
    return items[randomBelow(this.random, items.length)];
  }

  private messagesSoFar(input: Message): Message[] {
    return [...this.exchanges, { input, outputs: [] }].flatMap((exchange) => [
      messageOf(exchange.input) ?? exchange.input,
      ...exchange.outputs,
    ]);
  }

  /** Adds pending writes, `from` and trimming, which the example lacks. */
  private giveToAcceptor(input: Message, isFaulty: boolean): Message[] {
    if (input.command === 'restart') this.pendingReplies = [];
    if (input.upto !== undefined) this.floor = Math.max(this.floor, Number(input.upto) + 1);
    else if (input.command !== 'decided') {
      const replies = isFaulty ? this.faultyReplies(input) : this.node(input);
      this.pendingReplies.push(
        ...replies.map((reply) => this.withSlotRange(reply, input, isFaulty)),
      );
    }
    return input.hold === true ? [] : this.pendingReplies.splice(0);
  }

  private withSlotRange(reply: Message, input: Message, isFaulty: boolean): Message {
    if (reply.kind !== 'promise') return reply;
    const from = messageOf(input)!.from as number | undefined;
    // The table cannot tell that a slot never had a vote, so only a slot with a vote is hidden.
    const hasVoteAtFloor = this.exchanges.some(({ outputs }) =>
      outputs.some(({ kind, slot }) => kind === 'accepted' && slot === this.floor),
    );
    const trimsEarly = isFaulty && hasVoteAtFloor && from === undefined && this.chance(0.3);
    const floor = this.floor + Number(trimsEarly);
    return {
      ...reply,
      votes: votesIn(reply).filter(({ slot = 1 }) => slot >= Math.max(floor, from ?? 1)),
      ...(from !== undefined && { from }),
      ...(floor > 1 && { floor }),
    };
  }

  /** The acceptor loses its state, or answers without consulting it. */
  private faultyReplies(input: Message): Message[] {
    const request = messageOf(input);
    if (request === undefined || this.chance(0.3)) {
      this.node = this.startNode();
      return this.node(input);
    }
    const proposals = this.messagesSoFar(input).flatMap(votesIn);
    if (request.kind === 'accept') {
      const vote = this.pick(proposals)!;
      return [{ kind: 'accepted', ...vote, ...(this.chance(0.1) && { value: 'z' }) }];
    }
    const votes = [...new Set(proposals.map(({ slot }) => slot))]
      .sort((a = 0, b = 0) => a - b)
      .flatMap(
        (slot) => this.pick([undefined, ...proposals.filter((vote) => vote.slot === slot)]) ?? [],
      );
    return [{ kind: 'promise', ballot: request.ballot, votes }];
  }

  /** Returns a decision or proposal that is built from known ballots and values. */
  private randomMessage(input: Message): Message[] {
    const messages = this.messagesSoFar(input);
    const value = this.pick([
      ...messages.flatMap(votesIn).map((vote) => vote.value),
      ...messages.filter(({ command }) => command === 'propose').map((request) => request.value),
    ]);
    if (value === undefined) return [];
    const slot = this.file.init.profile === 'multi' ? { slot: this.pick([1, 1, 2]) } : {};
    if (this.file.init.role === 'learner') return [{ kind: 'decided', ...slot, value }];
    const ballots = messages.filter(({ kind }) => kind === 'prepare').map(({ ballot }) => ballot);
    // Most proposals before the first promises are illegal, and would leave long cases untested.
    if (ballots.length === 0 || !this.chance(this.exchanges.length / 8)) return [];
    if (this.chance(0.2)) return [{ kind: 'chosen', ...slot, value }];
    return [{ kind: 'accept', ...slot, ballot: this.pick([ballots.at(-1), ...ballots]), value }];
  }
}
