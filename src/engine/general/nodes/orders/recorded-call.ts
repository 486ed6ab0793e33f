/** Describes a call of a handler or property, so that it can be repeated on other orders. */

/** A local state or an envelope. */
export interface Part {
  readonly value: unknown;
  /** The values seen so far that differ from it only in the order of keys, and the value itself. */
  readonly variants: readonly unknown[];
  /** The number of keys in all of its objects. */
  readonly keyCount: number;
}

export interface Argument {
  readonly parts: readonly Part[];
  readonly isInbox?: boolean;
  /** Builds the argument from one value for each part. */
  assemble(values: readonly unknown[]): unknown;
}

export interface RecordedCall {
  /** The start of a sentence, such as "Step retry of p1". */
  readonly subject: string;
  readonly args: readonly Argument[];
  /**
   * Repeats the call with one value for each argument. Unless it `mayReadMore`, a property that reads
   * anything else counts as different, because the call stands for states that differ there.
   */
  hasSameResult(values: readonly unknown[], mayReadMore?: boolean): boolean;
}

export interface CallLog {
  /** True if some calls were not kept. */
  readonly isSample: boolean;
  readonly callCount: number;
  callAt(index: number): RecordedCall;
  /** Answers much faster than `callAt`. */
  readsInbox(index: number): boolean;
}

/** An exception counts as a different result, because the recorded call had none. */
export function behavesAlike(
  call: Pick<RecordedCall, 'hasSameResult'>,
  values: readonly unknown[],
  mayReadMore = false,
): boolean {
  try {
    return call.hasSameResult(values, mayReadMore);
  } catch {
    return false;
  }
}

export function* callsOf(logs: readonly CallLog[]): Generator<RecordedCall> {
  for (const log of logs)
    for (let index = 0; index < log.callCount; index++) yield log.callAt(index);
}
