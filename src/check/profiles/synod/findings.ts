import type { Trace } from '../../../trace/trace.js';
import { findingsIn } from '../../diagnosis/contradiction.js';
import { compile } from '../../rules/compile.js';
import type { Finding } from '../../rules/finding.js';
import { wholeTrace } from '../../single-decree/whole.js';

/** Returns every finding of a single-decree trace, after inferring the fields that its events omit. */
export function findSingleDecreeViolations(trace: Trace): readonly Finding[] {
  const completed = wholeTrace(trace);
  return findingsIn(compile(completed), completed.events);
}
