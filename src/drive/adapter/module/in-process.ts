/**
 * The code shared by the modules of all roles that run in this process. A module cannot be killed, nor
 * stopped in an endless loop.
 */

import { unlessStuck } from '../../../base/stuck.js';
import type {
  DriveAnswer,
  DriveCommand,
  HelloAnswer,
  InitCommand,
  ProposeCommand,
} from '../../../trace/wire/wire.js';
import {
  type CommandBody,
  type Connection,
  type TranscriptRecorder,
  inferAnsweringRole,
  validateAnswer,
} from '../connection.js';
import { DriverError } from '../error.js';
import { copyJson } from '../json.js';
import type { AnsweringRole } from '../validate.js';
import { EXCEPTION_HINT, explainInvalidAnswer, stuckCallError } from './error-text.js';

/** The library sets no limit, because test runners have their own. */
let callLimitMs = Infinity;

/** Sets how long this thread waits for a promise from a module. */
export function limitModuleCalls(limitMs: number): void {
  callLimitMs = limitMs;
}

/** Copies a message through JSON, as a pipe would, so that both sides may mutate their copy. */
const copyThroughJson = <T extends object>(message: T): T => copyJson(message) as T;

/**
 * Builds the answer to command `id` from `body`. An exception in the module becomes an error
 * answer. A DriverError passes through, because a mistake in the wrapping is no failed assertion.
 */
export async function buildAnswer(id: number, body: () => Promise<object>): Promise<DriveAnswer> {
  try {
    return { id, ...copyThroughJson(await body()) } as DriveAnswer;
  } catch (error) {
    if (error instanceof DriverError) throw error;
    return {
      id,
      error: { message: error instanceof Error ? (error.stack ?? error.message) : String(error) },
    };
  }
}

/** A client request's id (`op`) and, for a register or a read, its type (`does`) and expected value. */
export type ClientOperation = Pick<ProposeCommand, 'does' | 'expected' | 'op'>;

export function operationOf({ does, expected, op }: ClientOperation): ClientOperation {
  const operation: ClientOperation = {};
  if (does !== undefined) operation.does = does;
  if (expected !== undefined) operation.expected = expected;
  if (op !== undefined) operation.op = op;
  return operation;
}

/** The adapter side of the driver protocol: answers commands by calling a module. */
export abstract class Responder<Module = unknown> {
  constructor(
    protected readonly module: Module,
    readonly name: string,
  ) {}

  answer(command: DriveCommand): Promise<DriveAnswer> {
    return buildAnswer(command.id, () => this.answerBody(command));
  }

  protected abstract answerBody(command: DriveCommand): Promise<object>;
}

export class InProcessConnection<R extends Responder = Responder> implements Connection {
  protected id = 0;
  private startedRole: InitCommand['role'] | undefined;

  /** `role` selects the answer schema if it cannot be inferred from the command. */
  constructor(
    protected readonly responder: R,
    protected readonly record?: TranscriptRecorder,
    private readonly role?: AnsweringRole,
  ) {}

  async start(): Promise<HelloAnswer> {
    return (await this.call({ command: 'hello', versions: [1] })) as HelloAnswer;
  }

  restartAfterFailure(): Promise<HelloAnswer> {
    return this.start();
  }

  call(body: CommandBody): Promise<DriveAnswer> {
    return this.exchange({ id: ++this.id, ...body }, (command) => this.responder.answer(command));
  }

  /** Records the command, and validates and records what `respond` answers to a copy of it. */
  protected async exchange(
    command: DriveCommand,
    respond: (command: DriveCommand) => Promise<unknown>,
  ): Promise<DriveAnswer> {
    this.record?.({ command });
    if (command.command === 'init') this.startedRole = command.role;
    const response = (await unlessStuck(
      respond(copyThroughJson(command)),
      (hasTimedOut) => stuckCallError(command, hasTimedOut ? callLimitMs : undefined),
      callLimitMs,
    )) as Record<string, unknown>;
    const schemaRole = this.role ?? inferAnsweringRole(command);
    const fail = (code: DriverError['code'], problem: string): DriverError => {
      const { message, hint } =
        code === 'ADAPTER_INVALID_ANSWER' && this.startedRole !== undefined
          ? explainInvalidAnswer(command, response, this.startedRole, schemaRole)
          : { message: problem, hint: code === 'ADAPTER_ERROR' ? EXCEPTION_HINT : undefined };
      const context = { command: JSON.stringify(command) };
      return new DriverError(code, `${this.responder.name} ${message}`, context, hint);
    };
    const answer = validateAnswer(command, response, fail, schemaRole);
    this.record?.({ answer });
    return answer;
  }

  async kill(): Promise<void> {
    throw new Error(
      `${this.responder.name} runs inside paxcheck and cannot be killed. ` +
        'Declare the capability crash instead of restart',
    );
  }

  async close(): Promise<void> {
    await Promise.resolve();
  }
}
