/**
 * Types that record which files a check read or skipped. Every report format lists these files; in
 * JSON output they are the `inputs` field of the summary line.
 */

/** How an input file was interpreted, for example as a trace or as a Jepsen history. */
export type ReadMode =
  | { readonly as: 'trace' }
  /**
   * A program's log file in which trace events are mixed with other output. `passedOver` counts the
   * lines that hold no event.
   */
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
  /** Replaces the usual advice on a skipped file with events. */
  readonly remedy?: string;
}

/**
 * A note about an irregularity in the input, such as a repeated header, that the user should know
 * when reading the verdict.
 */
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
