/** A register: one value that each ballot may change, as in CASPaxos and lightweight transactions. */
import type { CheckContext, CheckProfile, MonitorOptions } from '../../types/profile.js';
import { withClockSkew } from '../../single-decree/clock-skew.js';
import type { Detector } from '../multi/decision-monitor.js';
import { classicDetector, decisionMonitor } from '../multi/decision-monitor.js';
import { asRegisterAgain, ByBallots } from './labels.js';
import { analyzeRegister } from './register.js';

export const registerProfile: CheckProfile = {
  unit: 'ballot',
  isStreaming: false,
  createMonitor: (context, options) =>
    decisionMonitor(
      (trace) => withClockSkew(analyzeRegister([trace], context), context),
      options.isLive === true ? registerDetector(context, options) : undefined,
    ),
  analyzeParts: analyzeRegister,
  orderOf: ({ trace }) => asRegisterAgain(trace),
};

/** Detects violations by acceptors and leaders. Only the analysis looks at what clients were told. */
function registerDetector(context: CheckContext, options: MonitorOptions): Detector {
  const labels = new ByBallots(context.header);
  const detect = classicDetector({ ...context, header: labels.header }, options);
  return (event, line) => detect(labels.take(event), line);
}
