/**
 * Records which files a check read or skipped. Every report format shows this, and the JSON summary
 * line has it as `inputs`.
 */

/** How a file was interpreted. */
export type ReadMode =
  | { readonly as: 'trace' }
  /** A trace within a program's log. `passedOver` counts the lines that hold no event. */
  | { readonly as: 'wrapped-trace'; readonly passedOver: number }
  | { readonly as: 'mapped'; readonly map: string }
  /** A history of client operations, as Jepsen writes it. */
  | { readonly as: 'history' };

export type ReadFile = ReadMode & {
  readonly file: string;
  /** The older file of the same rotated log, if this file continues its run. */
  readonly continues?: string;
};

export interface SkippedFile {
  readonly file: string;
  /** A phrase that completes "skipped: ...". */
  readonly reason: string;
  /** True if the file contains recognisable events. Then the check is inconclusive at best. */
  readonly hasEvents: boolean;
}

/** Something about the input that affects how a verdict should be read, such as a repeated header. */
export interface InputNote {
  readonly file: string;
  readonly line?: number;
  readonly message: string;
  /** What the user can do about it. */
  readonly hint?: string;
}

export interface InputSummary {
  /** May list many thousands of files. */
  readonly read: readonly ReadFile[];
  readonly skipped: readonly SkippedFile[];
  readonly notes: readonly InputNote[];
}
