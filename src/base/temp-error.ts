import { tempVariableName } from './shell.js';

/** Explanations of system error codes, for messages about the temporary folder. */
const REASONS: Readonly<Record<string, string>> = {
  ENOENT: 'the folder does not exist',
  ENOTDIR: 'the path is not a folder',
  EACCES: 'permission denied',
  EPERM: 'permission denied',
  EROFS: 'the file system is read-only',
  ENOSPC: 'the disk is full',
  EDQUOT: 'the disk is full',
};

/**
 * Thrown when the temporary folder is unusable. It indicates a problem with the machine, not with
 * the checked input.
 */
export class TempFolderError extends Error {
  override readonly name = 'TempFolderError';
  readonly hint: string;
  /** True if the folder ran out of space; false if it is unusable for another reason. */
  readonly isFull: boolean;

  /**
   * `code` is the system error code. `text` is shown if the code has no explanation in `REASONS`.
   */
  constructor(folder: string, code: string, text = code) {
    super(`Temporary files cannot be written in ${folder}: ${REASONS[code] ?? text}`);
    this.isFull = code === 'ENOSPC' || code === 'EDQUOT';
    this.hint = this.isFull
      ? `free some disk space, or set the environment variable ${tempVariableName()} to another folder`
      : `set the environment variable ${tempVariableName()} to a writable folder`;
  }
}

/**
 * Runs `work`, which writes files under `folder`, and rethrows system errors as TempFolderError.
 */
export function writingBelow<T>(folder: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    if (error instanceof Error && 'syscall' in error && 'code' in error)
      throw new TempFolderError(folder, String(error.code), error.message);
    throw error;
  }
}
