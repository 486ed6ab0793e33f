/** Numbers each client's requests and matches replies to them. */

import type { Message } from './types.js';

interface Client {
  lastMessageId: number;
  /** For each unanswered `msg_id`, the function that ends the call. */
  readonly pendingCalls: Map<unknown, (reply?: Message) => void>;
}

export class Clients {
  private readonly clients = new Map<string, Client>();

  has(name: string): boolean {
    return this.clients.has(name);
  }

  /** Passes the client's next `msg_id` to `send`. Resolves to undefined if no reply comes in time. */
  call(
    name: string,
    timeoutMs: number,
    send: (messageId: number) => void,
  ): Promise<Message | undefined> {
    const client: Client = this.clients.get(name) ?? { lastMessageId: 0, pendingCalls: new Map() };
    this.clients.set(name, client);
    const messageId = ++client.lastMessageId;
    return new Promise((resolve) => {
      const endCall = (reply?: Message): void => {
        clearTimeout(timer);
        client.pendingCalls.delete(messageId);
        resolve(reply);
      };
      const timer = setTimeout(endCall, timeoutMs);
      client.pendingCalls.set(messageId, endCall);
      send(messageId);
    });
  }

  /** Ends the call that the message answers, whoever sent it. Returns false if there is none. */
  accept(reply: Message): boolean {
    const endCall = this.clients.get(reply.dest)?.pendingCalls.get(reply.body.in_reply_to);
    endCall?.(reply);
    return endCall !== undefined;
  }

  endAllCalls(): void {
    for (const { pendingCalls } of this.clients.values())
      for (const endCall of pendingCalls.values()) endCall();
  }
}
