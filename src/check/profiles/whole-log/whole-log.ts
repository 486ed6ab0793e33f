/**
 * The check profile for protocols in which a new leader adopts one node's entire log, such as Raft
 * and Viewstamped Replication.
 *
 * check-event.ts checks each event against the rules, with the state in state.ts. classify.ts
 * separates definite violations from those that missing events may explain. impact.ts searches for
 * the safety impact of a violation, starting from the small model state that start-state.ts builds.
 * merge/ merges per-node logs.
 */

import { joinParts } from '../../../trace/parts.js';
import type { CheckProfile } from '../../types/profile.js';
import { analyzeJoinedParts } from './merge/merged-check.js';
import { analyzeWholeLogStreams } from './merge/streaming.js';
import { findWholeLogViolations } from './minimal-causes.js';
import { WholeLogMonitor } from './monitor.js';

export const wholeLogProfile: CheckProfile = {
  unit: 'slot',
  isStreaming: true,
  relabelsValues: false,
  findViolations: ({ header, events }) => findWholeLogViolations(header, events),
  createMonitor: (context, options) => new WholeLogMonitor(context, options),
  analyzeNodeTraces: (traces, context) => analyzeJoinedParts(joinParts(traces), context),
  orderedTraceOf: ({ trace }) => trace,
  analyzeNodeLogs: analyzeWholeLogStreams,
};
