/** Builds hand-written results of Maelstrom tests. */

import type {
  MaelstromFault,
  MaelstromOperation,
  MaelstromResult,
  MaelstromViolation,
  OperationCounts,
} from '../../types.js';
import { type MaelstromReport, composeMaelstromReport } from '../report.js';

export const countsOf = (succeeded: number, failed = 0, timedOut = 0): OperationCounts => ({
  succeeded,
  failed,
  timedOut,
  indefinite: 0,
});

/** Returns a successful operation whose history lines follow its times. */
export const operationOf = (
  type: MaelstromOperation['type'],
  value: unknown,
  [startMs, endMs]: readonly [number, number],
  details: Partial<MaelstromOperation> = {},
): MaelstromOperation => ({
  line: startMs,
  endLine: endMs,
  client: 'c1',
  messageId: startMs,
  node: 'n0',
  type,
  key: 7,
  value,
  outcome: 'ok',
  startMs,
  endMs,
  ...details,
});

export const faultOf = (details: Partial<MaelstromFault> = {}): MaelstromFault => ({
  kind: 'isolate',
  nodes: ['n2'],
  description: 'n2 is cut off from n0, n1',
  startMs: 1500,
  endMs: 4000,
  during: countsOf(11, 0, 4),
  afterHealing: countsOf(30, 2, 1),
  ...details,
});

export const STALE_READ: MaelstromViolation = {
  round: 1,
  key: 7,
  operations: [
    operationOf('write', 1, [1000, 1002]),
    operationOf('write', 2, [2000, 2003]),
    operationOf('read', 1, [2123, 2125], { client: 'c3', node: 'n2' }),
  ],
  otherOperations: [operationOf('read', 2, [2050, 2052], { client: 'c2', node: 'n1' })],
  faults: [faultOf()],
  messages: [
    { timeMs: 2001, from: 'n0', to: 'n2', fate: 'dropped', text: '{"type":"accept"}' },
    { timeMs: 2002, from: 'n1', to: 'n0', fate: 'delivered', text: '{"type":"accepted"}' },
    {
      timeMs: 2123,
      from: 'c3',
      to: 'n2',
      fate: 'delivered',
      text: '{"type":"read","msg_id":2123}',
    },
  ],
};

export function reportOf(
  details: Partial<MaelstromResult> = {},
  faults: readonly MaelstromFault[] = [faultOf()],
): MaelstromReport {
  const counts = countsOf(1200, 34, 5);
  const result: MaelstromResult = {
    subject: 'maelstrom',
    command: ['python3', 'my node.py'],
    seed: 3,
    tested: true,
    gaps: [],
    caveats: [],
    durationMs: 5000,
    faultKinds: ['isolate'],
    counts,
    keysChecked: 8,
    messageCount: 9000,
    irregularReplies: { lateOrRepeated: 0, malformed: 0 },
    rounds: [
      {
        round: 1,
        nodes: ['n0', 'n1', 'n2'],
        startMs: 0,
        endMs: 5000,
        counts,
        beforeFaults: countsOf(100),
        faults,
        servedOnlyBeforeFaults: false,
        stderrFiles: { n0: 'out/round-1/n0.log' },
      },
    ],
    violation: null,
    files: { folder: 'out', history: 'out/history.edn', messages: 'out/messages.ndjson' },
    ...details,
  };
  return composeMaelstromReport(result, 'node.py', 'out/report.html');
}

export const unsafeReportOf = (violation: MaelstromViolation): MaelstromReport =>
  reportOf({ violation });
