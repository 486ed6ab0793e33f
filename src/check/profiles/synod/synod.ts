/** The check profile for single-decree Paxos. */

import { hasTrait } from '../../../../model/rules/attributes.js';
import { joinParts } from '../../../trace/parts.js';
import type { Trace } from '../../../trace/trace.js';
import { withSlotlessClientRules } from '../../clients/slotless.js';
import { isSafetyFinding } from '../../rules/finding.js';
import { withClockSkew } from '../../single-decree/clock-skew.js';
import { findSingleDecreeViolations } from '../../single-decree/findings.js';
import { asLogged } from '../../single-decree/infer-fields.js';
import { analyzeInOrder, analyzeUnordered } from '../../single-decree/single-decree.js';
import { type Analysis, hasCounterexample, isClean } from '../../types/analysis.js';
import type { CheckContext, CheckProfile } from '../../types/profile.js';
import { analyzeRegister, looksLikeRegister } from '../register/register.js';
import { createClassicDetector, createSingleDecreeMonitor } from '../single-decree-monitor.js';

export const synodProfile: CheckProfile = {
  unit: 'none',
  isStreaming: false,
  relabelsValues: false,
  findViolations: findSingleDecreeViolations,
  createMonitor: (context, options) =>
    createSingleDecreeMonitor(
      context,
      (trace) => withClockSkew(withRegisterHint(analyzeInOrder(trace, context), context), context),
      options.isLive === true ? createClassicDetector(context, options) : undefined,
    ),
  analyzeNodeTraces: (traces, context) =>
    withRegisterHint(analyzeUnordered(joinParts(traces), context), context),
  orderedTraceOf: ({ trace }) => asLogged(trace),
  withClientRules: withSlotlessClientRules,
};

/**
 * Flags a failing single-decree trace that would pass as a register, so that the report can suggest
 * the `register` profile. A register that is wrongly declared single-decree appears to choose
 * several values. The `drive` command has its own version of this test.
 */
function withRegisterHint(analysis: Analysis, context: CheckContext): Analysis {
  const { trace, findings } = analysis;
  if (!hasCounterexample(analysis) || context.blindSpots.trust === 'harness') return analysis;
  if (
    !findings.filter(isSafetyFinding).every(({ rule }) => hasTrait(rule, 'fixed-value')) ||
    !looksLikeRegister(trace.events)
  )
    return analysis;
  const registerTrace: Trace = { ...trace, header: { ...trace.header, profile: 'register' } };
  const registerAnalysis = analyzeRegister([registerTrace], { ...context, options: {} });
  return isClean(registerAnalysis) && registerAnalysis.tested
    ? { ...analysis, isValidAsRegister: true }
    : analysis;
}
