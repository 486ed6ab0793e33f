/**
 * The interface of the reporters for `paxcheck check`, which receive the verdicts of many traces in
 * sequence. The `check-*.ts` files implement it for each output format. The formats of `paxcheck
 * drive` are in subject-formats.ts.
 */

import type { CheckResult } from '../../check/pipeline.js';
import type { TraceError } from '../../trace/parse/errors.js';
import type { Trace } from '../../trace/trace.js';
import type { TraceIdentity } from '../check/check-report.js';
import type { ModelReport } from '../check/model-report.js';
import type { InputSummary } from './inputs.js';

export type Print = (text: string) => void;

/**
 * Splits reporting into two steps: a worker thread renders one trace's part of the report as plain
 * data, and the main thread adds that fragment to the report.
 */
export interface FragmentReporter<Fragment = unknown> {
  /**
   * Renders one trace's part of the report. The output must not depend on previously reported
   * traces.
   */
  render(result: CheckResult, identity?: TraceIdentity): Fragment;
  add(fragment: Fragment): void;
}

export interface CheckReporter {
  readonly result: (result: CheckResult, identity?: TraceIdentity) => void;
  /**
   * Lets worker threads render each trace's output in parallel, as an alternative to calling the
   * `result` method. It is null if a trace's output depends on earlier traces, which forces
   * single-threaded checking.
   */
  readonly fragments: FragmentReporter | null;
  /** Reports a run that was checked against the user's model. */
  readonly modelRun: (report: ModelReport) => void;
  /** Reports a file that could not be parsed. */
  readonly error: (error: TraceError) => void;
  /** Reports a trace whose warnings `--strict` treats as errors. */
  readonly strictError: (trace: Trace) => void;
  /** Reports which files were read or skipped. Called once, before `end`. */
  readonly inputs?: (summary: InputSummary) => void;
  /**
   * Returns the report text that has not been printed yet, without a final newline. Streaming
   * reporters return an empty string.
   */
  readonly end: () => string;
}

export const reportInFragments = <Fragment>(
  fragments: FragmentReporter<Fragment>,
): Pick<CheckReporter, 'result' | 'fragments'> => ({
  result: (result, identity) => fragments.add(fragments.render(result, identity)),
  fragments,
});
