/** Speaks to code in this process as to an adapter: no time-outs, and nothing that could be killed. */
import type {
  DriveAnswer,
  DriveCommand,
  HelloAnswer,
  ProposeCommand,
} from '../../trace/wire/wire.js';
import type { CommandBody, Connection, Recorder } from '../adapter/connection.js';
import { checkedAnswer } from '../adapter/connection.js';
import { DriverError } from '../adapter/error.js';
import type { Answering } from '../adapter/validate.js';

/** As if it had been sent: whoever gets it may change it, and so may who gave it. */
const asSent = <T extends object>(told: T): T => JSON.parse(JSON.stringify(told)) as T;

/** What a module answers to the command; an exception of its own is an answer, too. */
export async function answered(id: number, body: () => Promise<object>): Promise<DriveAnswer> {
  try {
    return { id, ...asSent(await body()) } as DriveAnswer;
  } catch (error) {
    return {
      id,
      error: { message: error instanceof Error ? (error.stack ?? error.message) : String(error) },
    };
  }
}

/** What a client does to a register, and its name for that. */
export type ClientOperation = Pick<ProposeCommand, 'does' | 'expected' | 'op'>;

export const operationOf = ({ does, expected, op }: ProposeCommand): ClientOperation => ({
  ...(does !== undefined && { does }),
  ...(expected !== undefined && { expected }),
  ...(op !== undefined && { op }),
});

export abstract class InProcess implements Connection {
  private id = 0;

  /** `answering`: who answers, where a command does not say so. */
  constructor(
    private readonly name: string,
    private readonly record?: Recorder,
    private readonly answering?: Answering,
  ) {}

  protected abstract answer(command: DriveCommand): Promise<unknown>;

  async start(): Promise<HelloAnswer> {
    return (await this.call({ command: 'hello', versions: [1] })) as HelloAnswer;
  }

  again(): Promise<HelloAnswer> {
    return this.start();
  }

  async call(body: CommandBody): Promise<DriveAnswer> {
    const command = { id: ++this.id, ...body };
    this.record?.({ command });
    const fail = (code: DriverError['code'], message: string): DriverError =>
      new DriverError(code, `${this.name} ${message}`, { command: JSON.stringify(command) });
    const answer = checkedAnswer(command, await this.answer(asSent(command)), fail, this.answering);
    this.record?.({ answer });
    return answer;
  }

  async kill(): Promise<void> {
    throw new Error(
      `${this.name} runs in this process: it cannot be killed; claim crash, not restart`,
    );
  }

  async close(): Promise<void> {
    await Promise.resolve();
  }
}
