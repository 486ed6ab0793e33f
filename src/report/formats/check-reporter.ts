/**
 * The interface of the reporters for `paxcheck check`, which receive the verdicts of many traces in
 * sequence. The `check-*.ts` files implement it for each output format. The formats of `paxcheck
 * drive` are in subject-formats.ts.
 */
import type { CheckResult } from '../../check/pipeline.js';
import type { TraceError } from '../../trace/parse/errors.js';
import type { Trace } from '../../trace/trace.js';
import type { TraceIdentity } from '../check/check-report.js';
import type { InputSummary } from './inputs.js';

/**
 * Splits reporting into two steps, so that a worker thread can render a trace's fragment as plain
 * data and the main thread can add it.
 */
export interface FragmentReporter<Fragment = unknown> {
  /** Renders the fragment for one trace. It must not depend on the fragments added so far. */
  render(result: CheckResult, identity?: TraceIdentity): Fragment;
  add(fragment: Fragment): void;
}

export interface CheckReporter {
  readonly result: (result: CheckResult, identity?: TraceIdentity) => void;
  /**
   * The two-step form of `result`. It is null if a trace's output depends on earlier traces, which
   * forces single-threaded checking.
   */
  readonly fragments: FragmentReporter | null;
  /** Reports a file that could not be parsed. */
  readonly error: (error: TraceError) => void;
  /** Reports a trace whose warnings `--strict` treats as errors. */
  readonly strictError: (trace: Trace) => void;
  /** Reports which files were read or skipped. Called once, before `end`. */
  readonly inputs?: (summary: InputSummary) => void;
  /**
   * Returns the rest of the report without a final newline. Streaming reporters return an empty
   * string.
   */
  readonly end: () => string;
}

export const reportInFragments = <Fragment>(
  fragments: FragmentReporter<Fragment>,
): Pick<CheckReporter, 'result' | 'fragments'> => ({
  result: (result, identity) => fragments.add(fragments.render(result, identity)),
  fragments,
});
