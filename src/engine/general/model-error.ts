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

export interface FailureListener {
  /** Before an exception ends a search, receives the run to the state that was being expanded. */
  readonly onFailure?: ((stepIndices: readonly number[]) => void) | undefined;
}
