/**
 * An uncaught exception ends a program's thread or process, and the run goes on, because it may lead
 * to a disagreement. To report and shrink the exception, the run is repeated so that it ends there.
 */

import type { NodeAction, RunSetup } from '../../../schedule/schedule.js';
import { DriverError } from '../../adapter/error.js';
import { withoutValues } from './node-failure.js';

export interface Uncaught {
  readonly node: string;
  /** The driver's command in which it occurred. */
  readonly command: string;
  /** The node's text, with its stack trace. */
  readonly message: string;
}

/** It is plain data, so that a worker can send it. */
export interface RunToUncaught extends Uncaught {
  readonly actions: readonly NodeAction[];
  readonly setup: RunSetup;
}

/** Tells one exception from another, whatever values it names. */
export const signatureOfUncaught = (message: string): string =>
  withoutValues(message.split('\n', 1)[0]!);

export const uncaughtError = ({ node, command, message }: Uncaught): DriverError =>
  new DriverError(
    'ADAPTER_ERROR',
    `The program has an uncaught error in ${node}: ${message}`,
    { command: JSON.stringify({ command, node }), reported: message, isUncaught: true },
    'Fix that error in the program, or in the way that the adapter starts it.',
  );
