import type { Trace } from '../../trace/trace.js';
import { findViolations } from '../diagnosis/contradiction.js';
import { compileTrace } from '../rules/compile.js';
import type { Finding } from '../rules/finding.js';
import { inferOmittedFields } from './infer-fields.js';

/** Returns every finding of a single-decree trace, after inferring the fields that its events omit. */
export function findSingleDecreeViolations(trace: Trace): readonly Finding[] {
  const completedTrace = inferOmittedFields(trace);
  return findViolations(compileTrace(completedTrace), completedTrace.events);
}
