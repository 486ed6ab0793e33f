/** The links between nodes. They apply the link policy and keep the delayed and held messages. */

import { ENTRY_OVERHEAD_BYTES } from './limits.js';
import type { LinkDecision, LinkPolicy, Message, MessageFate } from './types.js';

interface LinksOptions {
  readonly policy: LinkPolicy;
  readonly maxInFlightBytes: number;
  readonly deliver: (message: Message) => void;
  /** Reports a message that is not delivered, or not yet. */
  readonly report: (message: Message, fate: MessageFate) => void;
}

const sizeOf = ({ text }: Message): number => text.length + ENTRY_OVERHEAD_BYTES;

export class Links {
  private readonly timers = new Set<NodeJS.Timeout>();
  private readonly heldMessages: Message[] = [];
  private inFlightBytes = 0;

  constructor(private readonly options: LinksOptions) {}

  send(message: Message): void {
    const decisions = this.options.policy(message);
    if (typeof decisions !== 'object') this.apply(decisions, message);
    else if (decisions.length === 0) this.apply('drop', message);
    else for (const decision of decisions) this.apply(decision, message);
  }

  releaseHeld(order: 'oldest-first' | 'newest-first'): number {
    const messages = this.heldMessages.splice(0);
    if (order === 'newest-first') messages.reverse();
    for (const message of messages) this.arrive(message);
    return messages.length;
  }

  /** Discards the messages in flight. */
  clear(): void {
    for (const timer of this.timers) clearTimeout(timer);
    this.timers.clear();
    this.heldMessages.length = 0;
    this.inFlightBytes = 0;
  }

  private apply(decision: LinkDecision, message: Message): void {
    const { deliver, report, maxInFlightBytes } = this.options;
    if (decision === 0) deliver(message);
    else if (decision === 'drop') report(message, 'dropped');
    else if (this.inFlightBytes >= maxInFlightBytes) report(message, 'overflow');
    else if (decision === 'hold') this.hold(message);
    else this.delay(message, decision);
  }

  private hold(message: Message): void {
    this.inFlightBytes += sizeOf(message);
    this.heldMessages.push(message);
    this.options.report(message, 'held');
  }

  private delay(message: Message, delayMs: number): void {
    this.inFlightBytes += sizeOf(message);
    const timer = setTimeout(() => {
      this.timers.delete(timer);
      this.arrive(message);
    }, delayMs);
    this.timers.add(timer);
  }

  private arrive(message: Message): void {
    this.inFlightBytes -= sizeOf(message);
    this.options.deliver(message);
  }
}
