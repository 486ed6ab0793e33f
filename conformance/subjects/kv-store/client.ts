/** A client: it has one request at a time, and sends it to all servers until one answers. */

import {
  type Command,
  type Environment,
  type Message,
  commandText,
  requestId,
} from './messages.js';

const ACTIONS = ['get', 'put', 'append'] as const;
const KEYS = ['x', 'y'];
const RETRY_TICKS = 2;

export class Client {
  private pending: Command | undefined;
  private sequence = 0;
  private ticksUntilRetry = 0;

  constructor(
    private readonly env: Environment,
    private readonly name: string,
  ) {}

  tick(): void {
    if (this.pending !== undefined && --this.ticksUntilRetry > 0) return;
    const command = (this.pending ??= this.nextCommand());
    this.ticksUntilRetry = RETRY_TICKS;
    this.env.log('propose', { op: requestId(command), value: commandText(command) });
    for (const server of this.env.servers) this.env.send(server, { kind: 'request', command });
  }

  receive(_sender: string, message: Message): void {
    if (message.kind !== 'reply' || message.answer.sequence !== this.pending?.sequence) return;
    this.env.log('returned', { op: requestId(this.pending), slot: message.answer.slot });
    this.pending = undefined;
  }

  private nextCommand(): Command {
    const { random } = this.env;
    const action = ACTIONS[random(ACTIONS.length)]!;
    return {
      client: this.name,
      sequence: ++this.sequence,
      action,
      key: KEYS[random(KEYS.length)]!,
      argument: action === 'get' ? '' : String(random(10)),
    };
  }
}
