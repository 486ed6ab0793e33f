/** The evidence that an error message gives about a failed child process. */

import type { ChildProcess } from 'node:child_process';
import { stringifyExactJson } from '../../base/exact-json.js';
import { truncateText } from '../../base/truncate-text.js';
import type { DriveCommand } from '../../trace/wire/wire.js';
import { DriverError } from './error.js';

const MAX_STDERR_LINES = 20;
const MAX_SHOWN_STDERR_CHARS = 8192;
/** A runtime may print the stack of every thread after the reason for its exit. */
const MAX_STDERR_BYTES = 65_536;

/** Keeps the end of a process's stderr. */
export class StderrTail {
  private bytes = Buffer.alloc(0);

  push(chunk: Buffer): void {
    this.bytes = Buffer.concat([this.bytes, chunk]).subarray(-MAX_STDERR_BYTES);
  }

  get text(): string {
    return this.bytes.toString('utf8');
  }

  /** Returns the last lines that are not blank. */
  lines(): string[] {
    return this.text
      .slice(-MAX_SHOWN_STDERR_CHARS)
      .split(/\r?\n/)
      .filter((line) => line.trim() !== '')
      .slice(-MAX_STDERR_LINES);
  }
}

const MAX_INPUT_CHARS = 200;

/** Names the input that a command passes to the implementation. */
export function describeInput(command: DriveCommand): string {
  const show = (value: unknown): string => truncateText(stringifyExactJson(value), MAX_INPUT_CHARS);
  if (command.command === 'propose') return `the request ${show(command.value)}`;
  if (command.command === 'fire') return `the timer ${show(command.timer)}`;
  if (command.command === 'operate')
    return `the command ${show(command.name)} for ${command.target}`;
  if (command.command !== 'deliver') return `the command ${command.command}`;
  const sender = command.from === undefined ? '' : ` from ${command.from}`;
  return `the message ${show(command.message)}${sender}`;
}

export const survivalError = (subject: string): DriverError =>
  new DriverError(
    'ADAPTER_TIMEOUT',
    `${subject} was killed, but a process that it started is still running`,
    {},
    'A process that shuts down in good order may save what a crash would lose. ' +
      'Start the program directly, without a launcher that detaches it.',
  );

/** Explains why the program could not be started. */
export function describeSpawnError(
  program: string,
  { code, message }: NodeJS.ErrnoException,
): string {
  const name = JSON.stringify(program);
  if (code === 'ENOENT')
    return `the program ${name}, or the interpreter in its #! line, was not found`;
  if (code === 'EACCES') return `${name} is not an executable file`;
  return message;
}

/** Describes how the process ended, or returns null while it is running. */
export function describeExit({ exitCode, signalCode }: ChildProcess): string | null {
  if (signalCode !== null) return `was killed by ${signalCode}`;
  return exitCode === null ? null : `exited with code ${exitCode}`;
}
