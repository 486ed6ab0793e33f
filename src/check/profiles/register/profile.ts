/** A register: one value that each ballot may change, as in CASPaxos and lightweight transactions. */

import { withSlotlessClientRules } from '../../clients/slotless.js';
import { withClockSkew } from '../../single-decree/clock-skew.js';
import { findSingleDecreeViolations } from '../../single-decree/findings.js';
import { votesOf } from '../../single-decree/partial-events.js';
import type { CheckContext, CheckProfile, MonitorOptions } from '../../types/profile.js';
import {
  type Detector,
  createClassicDetector,
  createSingleDecreeMonitor,
} from '../single-decree-monitor.js';
import { isTombstoneIn, showsNoVote } from './deletion-replay.js';
import { restoreRegisterTrace, IncrementalRelabeller } from './labels.js';
import { createTombstoneRestorer } from './live-deletions.js';
import { createFailedEffectDetector } from './live-failures.js';
import { analyzeRegister } from './register.js';

export const registerProfile: CheckProfile = {
  unit: 'ballot',
  isStreaming: false,
  relabelsValues: true,
  findViolations: findSingleDecreeViolations,
  createMonitor: (context, options) =>
    createSingleDecreeMonitor(
      context,
      (trace) => withClockSkew(analyzeRegister([trace], context), context),
      options.isLive === true ? createRegisterDetector(context, options) : undefined,
    ),
  analyzeNodeTraces: analyzeRegister,
  orderedTraceOf: ({ trace }, header) => restoreRegisterTrace(trace, header),
  withClientRules: withSlotlessClientRules,
};

/**
 * Detects violations by acceptors and leaders, and failed requests that take effect. Only the full
 * analysis checks linearizability.
 */
function createRegisterDetector(context: CheckContext, options: MonitorOptions): Detector {
  const relabeller = new IncrementalRelabeller(context.header);
  const detect = createClassicDetector({ ...context, header: relabeller.header }, options);
  const restoreTombstone = createTombstoneRestorer(context.header);
  const detectFailedEffect = createFailedEffectDetector(context.header);
  // The detector reports only its first violation. If that may be an allowed deletion, every later
  // event needs the full analysis.
  let isSpent = false;
  let hasTombstone = false;
  const isTombstone = isTombstoneIn(context.header);
  return (event, line) => {
    const mayViolate = detect(relabeller.relabel(restoreTombstone(event)), line);
    isSpent ||= mayViolate && showsNoVote(event) && hasTombstone;
    hasTombstone ||= votesOf(event).some(({ value }) => isTombstone(value));
    return detectFailedEffect(event, line) || mayViolate || isSpent;
  };
}
