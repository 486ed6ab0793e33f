/** Thrown when a user's model cannot be checked soundly, such as when a step modifies its state. */
export class ModelError extends Error {
  override readonly name = 'ModelError';
  constructor(
    readonly code: string,
    message: string,
    readonly hint: string,
  ) {
    super(message);
  }
}

/** These damage the memo, or are found by sampling, so another pass might not raise them again. */
export const isFatal = (error: unknown): boolean =>
  error instanceof ModelError && ['STATE_MODIFIED', 'NOT_DETERMINISTIC'].includes(error.code);

export interface FailureListener {
  /** Before an exception ends a search, receives the run to the state that was being expanded. */
  readonly onFailure?: ((stepIndices: readonly number[]) => void) | undefined;
}
