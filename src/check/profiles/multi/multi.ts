/** The check profile for Multi-Paxos: a replicated log with one decision per slot. */

import { traceError } from '../../../trace/parse/errors.js';
import { showJson } from '../../../trace/parse/show.js';
import type { CheckProfile } from '../../types/profile.js';
import { createMultiPaxosMonitor, findMultiPaxosViolations } from './monitor.js';
import { analyzeNodeLogs } from './nodes/nodes.js';

export const multiProfile: CheckProfile = {
  unit: 'slot',
  isStreaming: true,
  relabelsValues: false,
  findViolations: findMultiPaxosViolations,
  createMonitor: createMultiPaxosMonitor,
  analyzeNodeTraces([firstTrace]) {
    const { file, headerLine: line, header } = firstTrace!;
    throw traceError(
      'UNSUPPORTED',
      { file, line, field: 'profile' },
      {
        expected: '"synod", or "order": "total"',
        got: showJson(header.profile),
        hint:
          'to check per-node Multi-Paxos traces, pass all traces of the run to ' +
          'checkAll, or to the check, shrink or convert command',
      },
    );
  },
  orderedTraceOf: ({ trace }) => trace,
  analyzeNodeLogs,
};
