/** The conversation with one acceptor, wherever it runs: commands in, answers out, one by one. */
import type { DriveAnswer, DriveCommand, HelloAnswer } from '../../trace/wire/wire.js';
import type { DriverError } from './error.js';
import type { Answering } from './validate.js';
import { problemWith } from './validate.js';

type WithoutId<T> = T extends unknown ? Omit<T, 'id'> : never;

/** A command before it is given its id. */
export type CommandBody = WithoutId<DriveCommand>;

export interface Connection {
  /** Starts the subject, or starts it again after `kill`, and says hello. */
  start(): Promise<HelloAnswer>;
  /** Sends the command and waits for its answer. Throws DriverError. */
  call(body: CommandBody): Promise<DriveAnswer>;
  /** Says what `call` will be asked for next, in this order and whatever is answered: where it can, it sends that at once. */
  ahead?(bodies: readonly CommandBody[]): void;
  /** Has the next process ready for `start` after `kill`. Only where processes of the subject may be there side by side. */
  prepare?(): void;
  /** Starts the subject anew after it failed, and says hello. Throws DriverError if it fails again. */
  again?(): Promise<HelloAnswer>;
  /** Calls `act` while the subject does nothing: its files are then as a SIGKILL would leave them. False if it was not called, for it cannot be stopped here. */
  whileStopped?(act: () => void): boolean;
  /** Ends the subject as a power failure would. */
  kill(): Promise<void>;
  /** Asks the subject to stop, and sees to it that nothing is left of it. */
  close(): Promise<void>;
}

/** A line of a transcript: what was said, in order. */
export type TranscriptLine =
  { readonly command: DriveCommand } | { readonly answer: DriveAnswer } | { readonly killed: true };

/** Takes every line of the conversation as it happens. */
export type Recorder = (line: TranscriptLine) => void;

/** Only leaders and learners are sent what acceptors say, or are asked by clients and clocks. Nodes are known by who drives them. */
function speakerOf(command: DriveCommand): Answering {
  const isAsked = command.command === 'propose' || command.command === 'fire';
  return isAsked ||
    (command.command === 'deliver' &&
      !['prepare', 'accept'].includes((command.message as { kind?: string }).kind ?? ''))
    ? 'leader or learner'
    : 'acceptor';
}

/** Characters of an adapter's own error: more is not read by anybody. */
const MOST_TOLD = 4000;

/** The answer, if it is one to this command. Throws DriverError; `fail` adds the circumstances. */
export function checkedAnswer(
  command: DriveCommand,
  answer: unknown,
  fail: (code: DriverError['code'], message: string) => DriverError,
  answering?: Answering,
): DriveAnswer {
  if (typeof answer !== 'object' || answer === null || Array.isArray(answer))
    throw fail(
      'ADAPTER_GARBAGE',
      `answered ${JSON.stringify(answer).slice(0, 80)} to ${command.command}, not a JSON object`,
    );
  const { id } = answer as { id?: unknown };
  if (id !== command.id)
    throw fail(
      'ADAPTER_WRONG_ID',
      `answered ${id === undefined ? 'without an id' : `with id ${JSON.stringify(id)}`} to command ${command.id} (${command.command})`,
    );
  const problem = problemWith(command.command, answer, answering ?? speakerOf(command));
  if (problem !== null)
    throw fail(
      'ADAPTER_INVALID_ANSWER',
      `gave ${command.command} an answer that is not valid: ${problem}`,
    );
  const valid = answer as DriveAnswer;
  if ('error' in valid)
    throw fail(
      'ADAPTER_ERROR',
      `answered error to ${command.command}: ${valid.error.message.slice(0, MOST_TOLD)}`,
    );
  return valid;
}
