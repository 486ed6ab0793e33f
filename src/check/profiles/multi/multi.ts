/** The check profile for Multi-Paxos: a replicated log with one decision per slot. */
import { traceError } from '../../../trace/parse/errors.js';
import { show } from '../../../trace/parse/show.js';
import type { CheckProfile } from '../../types/profile.js';
import { createLogMonitor, findingsOfLog } from './monitor.js';
import { analyzeNodeLogs } from './nodes/nodes.js';

export const multiProfile: CheckProfile = {
  unit: 'slot',
  isStreaming: true,
  relabelsValues: false,
  findViolations: findingsOfLog,
  createMonitor: createLogMonitor,
  analyzeParts([first]) {
    const { file, headerLine: line, header } = first!;
    throw traceError(
      'UNSUPPORTED',
      { file, line, field: 'profile' },
      {
        expected: '"synod", or "order": "total"',
        got: show(header.profile),
        hint: 'per-node replicated logs are read by checkAll and by the commands of paxcheck (check, shrink, convert), which take all files of a run',
      },
    );
  },
  orderOf: ({ trace }) => trace,
  analyzeNodeLogs,
};
