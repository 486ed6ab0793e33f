/** An invalid command line. It leads to exit code 64. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
  constructor(
    message: string,
    readonly hint: string,
  ) {
    super(message);
  }
}

/** Runs a file operation, and rethrows its system error as a UsageError. */
export type FileGuard = <T>(operation: () => T) => T;

export const fileGuard =
  (describe: (error: NodeJS.ErrnoException) => string, hint: string): FileGuard =>
  (operation) => {
    try {
      return operation();
    } catch (error) {
      if (!(error instanceof Error && 'code' in error)) throw error;
      throw new UsageError(describe(error as NodeJS.ErrnoException), hint);
    }
  };
