/** What a system call returns. */

import { statusOf } from '../network/handle.js';
import type { Outcome } from './child.js';
import { NEVER } from './clock.js';

export type Result = Outcome | Wait;

interface WaitOptions {
  /** On the monotonic clock. */
  readonly due?: number;
  /** Gives the result once it is due. The default is 0. */
  readonly otherwise?: () => Result;
  /** How a signal's handler ends it: always with EINTR, or unless the handler asks for a restart. */
  readonly onSignal?: 'fails' | 'restarts';
  /** Runs if a signal or the timeout ends it. */
  readonly cancel?: () => void;
  /** It lets the other threads run first, and is no news to one that spins. */
  readonly isPatient?: boolean;
}

/** Turns an error with a system's code into the result that the program gets. */
export function orStatus<Given>(work: () => Given): Given | number {
  try {
    return work();
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    const status = statusOf(code as 'EINVAL');
    if (Number.isNaN(status)) throw error;
    return status;
  }
}

/** The result of a call that may block. `work` returns undefined until the call can end. */
export class Wait {
  readonly due: number;

  constructor(
    private readonly work: () => Result | undefined,
    readonly options: WaitOptions = {},
  ) {
    this.due = options.due ?? NEVER;
  }

  attempt(): Result | undefined {
    return orStatus(this.work);
  }

  timeOut(): Result {
    this.options.cancel?.();
    return this.options.otherwise?.() ?? 0;
  }

  /** Returns a wait whose eventual numbers pass through `finish`. */
  map(finish: (result: number) => number): Wait {
    const pass = (result: Result | undefined): Result | undefined =>
      result instanceof Wait
        ? result.map(finish)
        : typeof result === 'number'
          ? finish(result)
          : result;
    return new Wait(() => pass(this.attempt()), this.options);
  }
}

/** The result of the call with which a thread ends. */
export const ENDED: Wait = new Wait(() => undefined);
