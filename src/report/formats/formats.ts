/**
 * The interface of the reporters for `paxcheck check`, which receive the verdicts of many traces in
 * sequence. The `check-*.ts` files implement it for each output format. The formats of `paxcheck
 * drive` are in subject-formats.ts.
 */
import type { CheckResult } from '../../check/pipeline.js';
import type { TraceError } from '../../trace/parse/errors.js';
import type { Trace } from '../../trace/trace.js';
import type { Identity } from '../check/check.js';
import type { InputSummary } from './inputs.js';

/**
 * Splits reporting into two steps, so that a worker thread can render a trace's fragment as plain
 * data and the main thread can add it.
 */
export interface Pieces<Fragment = unknown> {
  /** Renders the fragment for one trace. It must not depend on the fragments added so far. */
  of(result: CheckResult, identity?: Identity): Fragment;
  add(fragment: Fragment): void;
}

export interface CheckReporter {
  readonly result: (result: CheckResult, identity?: Identity) => void;
  /**
   * The two-step form of `result`. It is null if a trace's output depends on earlier traces, which
   * forces single-threaded checking.
   */
  readonly pieces: Pieces | null;
  /** Reports a file that could not be parsed. */
  readonly error: (error: TraceError) => void;
  /** Reports a trace whose warnings `--strict` treats as errors. */
  readonly refused: (trace: Trace) => void;
  /** Reports which files were read or skipped. Called once, before `end`. */
  readonly inputs?: (summary: InputSummary) => void;
  /**
   * Returns the rest of the report without a final newline. Streaming reporters return an empty
   * string.
   */
  readonly end: () => string;
}

export const inPieces = <Fragment>(
  pieces: Pieces<Fragment>,
): Pick<CheckReporter, 'result' | 'pieces'> => ({
  result: (result, identity) => pieces.add(pieces.of(result, identity)),
  pieces,
});
