/** Single-decree Paxos. */
import { joinParts } from '../../../trace/parts.js';
import type { Trace } from '../../../trace/trace.js';
import type { Analysis } from '../../types/analysis.js';
import { isClean } from '../../types/analysis.js';
import type { CheckContext, CheckProfile } from '../../types/profile.js';
import { withClockSkew } from '../../single-decree/clock-skew.js';
import { analyzeInOrder, analyzeUnordered } from '../../single-decree/single-decree.js';
import { asLogged } from '../../single-decree/whole.js';
import { isSerious } from '../../rules/finding.js';
import { classicDetector, decisionMonitor } from '../multi/decision-monitor.js';
import { analyzeRegister, changesKnowingly } from '../register/register.js';

export const synodProfile: CheckProfile = {
  unit: 'none',
  isStreaming: false,
  createMonitor: (context, options) =>
    decisionMonitor(
      (trace) => withClockSkew(withRegisterHint(analyzeInOrder(trace, context), context), context),
      options.isLive === true ? classicDetector(context, options) : undefined,
    ),
  analyzeParts: (traces, context) =>
    withRegisterHint(analyzeUnordered(joinParts(traces), context), context),
  orderOf: ({ trace }) => asLogged(trace),
};

/** The rules that hold only for a value that never changes. */
const OF_ONE_VALUE: ReadonlySet<string> = new Set([
  'agreement',
  'accept-takes-highest-vote',
  'decision-stable',
]);

/** A register that declares the wrong profile seems to choose several values, so the report suggests the right one. `drive` makes this test itself. */
function withRegisterHint(analysis: Analysis, context: CheckContext): Analysis {
  const { trace, impact, findings } = analysis;
  if (impact !== 'counterexample' || context.spots.trust === 'harness') return analysis;
  if (
    !findings.filter(isSerious).every(({ rule }) => OF_ONE_VALUE.has(rule)) ||
    !changesKnowingly(trace.events)
  )
    return analysis;
  const register: Trace = { ...trace, header: { ...trace.header, profile: 'register' } };
  const asRegister = analyzeRegister([register], { ...context, options: {} });
  return isClean(asRegister) && asRegister.tested ? { ...analysis, changes: true } : analysis;
}
