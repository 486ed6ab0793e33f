/**
 * Types that record which files a check read or skipped. Every report format lists these files; in
 * JSON output they are the `inputs` field of the summary line.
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
  /** The older log file that this file continues after log rotation, if any. */
  readonly continues?: string;
};

export interface SkippedFile {
  readonly file: string;
  /** Why the file was skipped, as a phrase that follows "skipped: " in the report. */
  readonly reason: string;
  /**
   * True if the skipped file contains recognisable events. Skipping such a file prevents a
   * `conforms` verdict.
   */
  readonly hasEvents: boolean;
}

/** Something about the input that affects how a verdict should be read, such as a repeated header. */
export interface InputNote {
  readonly file: string;
  readonly line?: number;
  readonly message: string;
  /** Advice on how the user can resolve the issue that the note describes. */
  readonly hint?: string;
}

export interface InputSummary {
  /** The files that were read. The list may have many thousands of entries. */
  readonly read: readonly ReadFile[];
  readonly skipped: readonly SkippedFile[];
  readonly notes: readonly InputNote[];
}
