/** Errors of the system, as they can be told. */
const REASONS: Readonly<Record<string, string>> = {
  ENOENT: 'it does not exist',
  ENOTDIR: 'it is no folder',
  EACCES: 'it may not be written to',
  EPERM: 'it may not be written to',
  EROFS: 'it is read-only',
  ENOSPC: 'it is full',
  EDQUOT: 'it is full',
};

/** The place for temporary files cannot be used: a matter of the machine, and not of what is checked. */
export class TempFolderError extends Error {
  override readonly name = 'TempFolderError';
  readonly hint: string;
  /** What was asked for does not fit; otherwise the place is wrong. */
  readonly isFull: boolean;

  /** `code`: of the system's error; `text` is told where the code is none that we know. */
  constructor(folder: string, code: string, text = code) {
    super(`temporary files cannot be written in ${folder}: ${REASONS[code] ?? text}`);
    this.isFull = code === 'ENOSPC' || code === 'EDQUOT';
    this.hint = this.isFull
      ? 'make room there, or name another folder in the environment variable TMPDIR'
      : 'name a folder that can be written to in the environment variable TMPDIR';
  }
}

/** The result of `work`, which writes below the folder. What the system refuses is thrown as TempFolderError. */
export function writingBelow<T>(folder: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    if (error instanceof Error && 'syscall' in error && 'code' in error)
      throw new TempFolderError(folder, String(error.code), error.message);
    throw error;
  }
}
