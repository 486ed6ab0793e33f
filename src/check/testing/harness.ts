/**
 * Test helpers that run the checker. Most use the `harness` trust level, which assumes that no
 * events are missing at the start or end of a trace.
 */

import type { Trace } from '../../trace/trace.js';
import { BlindSpots } from '../evidence/blind-spots.js';
import type { CheckOptions, CheckResult } from '../pipeline.js';
import * as pipeline from '../pipeline.js';
import { createMultiPaxosMonitor } from '../profiles/multi/monitor.js';
import type { StreamingCheckerOptions } from '../profiles/multi/slots/limits.js';
import { type ReadTrace, replayAll } from '../read.js';
import type { NodeLog, OrderedEventConsumer } from '../types/profile.js';
import { decideVerdict } from '../verdict.js';

export type { CheckOptions, CheckResult };

export const check = (trace: Trace, options?: CheckOptions): CheckResult =>
  pipeline.checkTrace(trace, 'harness', options);

export const checkNodeTraces = (traces: readonly Trace[], options?: CheckOptions): CheckResult =>
  pipeline.checkNodeTraces(traces, 'harness', options);

export const checkMultiPaxosNodeLogs = (
  logs: readonly NodeLog[],
  options?: CheckOptions,
  orderConsumer?: OrderedEventConsumer,
): Promise<CheckResult> => pipeline.checkNodeLogs(logs, 'harness', options, orderConsumer);

/** Checks a totally ordered Multi-Paxos trace. `options` may disable optimisations. */
export function checkMultiPaxos(
  trace: Trace,
  options: CheckOptions & StreamingCheckerOptions = {},
): CheckResult {
  const blindSpots = new BlindSpots(trace.header, 'harness', 'slot');
  const monitor = createMultiPaxosMonitor(
    { header: trace.header, blindSpots, options },
    {},
    options,
  );
  for (const { event, line } of trace.events) {
    blindSpots.survey.recordEvent(event, line);
    monitor.push(event, line);
  }
  return decideVerdict(monitor.diagnose(trace).finish(), blindSpots);
}

/**
 * Checks a trace as `paxcheck check` does, allowing for events that may be missing from the log.
 */
export const checkWithBlindSpots = (trace: Trace, options?: CheckOptions): CheckResult =>
  pipeline.checkTrace(trace, 'log', options);

/**
 * Runs the second pass that the traces need, and returns their results. `reopen` reads their file
 * again.
 */
export async function finishAll(
  firstPasses: readonly ReadTrace[],
  reopen: () => AsyncIterable<Uint8Array>,
): Promise<CheckResult[]> {
  await replayAll(firstPasses, reopen);
  return firstPasses.map((firstPass) => firstPass.finish());
}
