import { describe, expect, it } from 'vitest';
import { logHeader } from '../../../trace-generator/headers.js';
import type { TraceEvent, TraceHeader } from '../../../trace/wire/wire.js';
import { type CheckResult, checkNodeLogs, checkTrace, toNodeLogs } from '../../pipeline.js';

const NODES = ['n1', 'n2', 'n3'];
const HEADER: TraceHeader = {
  ...logHeader('', ['propose', 'prepare', 'promise', 'accept', 'accepted', 'executed', 'skipped']),
  version: '1.6',
  nodes: NODES.map((id) => ({ id, roles: ['leader', 'acceptor', 'learner'] })),
};

const event = (at: string, kind: string, fields: object): TraceEvent =>
  ({ at, kind, ...fields }) as TraceEvent;

const request = (at: string, value: string): TraceEvent =>
  event(at, 'propose', { value, op: value });

/** In both phases, the first of the nodes leads, and all of them answer. */
const phase1 = (nodes: readonly string[], ballot: number): TraceEvent[] => [
  event(nodes[0]!, 'prepare', { ballot }),
  ...nodes.map((at) => event(at, 'promise', { ballot, votes: [] })),
];

const phase2 = (
  nodes: readonly string[],
  ballot: number,
  slot: number,
  value: string,
): TraceEvent[] => [
  event(nodes[0]!, 'accept', { ballot, slot, value, ops: [value] }),
  ...nodes.map((at) => event(at, 'accepted', { ballot, slot, value })),
];

function checkPerNode(run: readonly TraceEvent[], trust: 'log' | 'harness'): Promise<CheckResult> {
  const header: TraceHeader = { ...HEADER, order: 'per-node' };
  const traces = NODES.map((file) => {
    const events = run
      .filter(({ at }) => at === file)
      .map((each, i) => ({ event: { ...each, i }, line: i + 2 }));
    return { file, header, headerLine: 1, events, warnings: [] };
  });
  return checkNodeLogs(toNodeLogs(traces), trust);
}

describe('the reported violation', () => {
  it("is a deposed leader's decision, not the correct execution that it contradicts", () => {
    const run = [
      request('n1', 'x'),
      request('n2', 'y'),
      ...phase1(['n1', 'n2'], 1),
      ...phase2(['n1'], 1, 1, 'x'),
      ...phase1(['n2', 'n3'], 2),
      ...phase2(['n2', 'n3'], 2, 1, 'y'),
      ...phase2(['n2', 'n3'], 2, 2, 'x'),
      event('n2', 'executed', { slot: 1, op: 'y' }),
      event('n2', 'executed', { slot: 2, op: 'x' }),
      event('n1', 'decided', { slot: 1, value: 'x' }),
      event('n1', 'executed', { slot: 1, op: 'x' }),
    ];
    const events = run.map((each, index) => ({ event: each, line: index + 2 }));
    const trace = { file: 'run', header: HEADER, headerLine: 1, events, warnings: [] };
    const { first, findings } = checkTrace(trace, 'harness');
    expect(first).toMatchObject({ at: 'n1', rule: 'decision-has-quorum' });
    expect(findings.filter(({ at }) => at !== 'n1')).toEqual([]);
  });

  it.each(NODES)('is the decision of leader %s, not of those who believed it', async (leader) => {
    const run = [
      request(leader, 'x'),
      ...phase1([...new Set([leader, ...NODES])], 1),
      ...phase2([leader], 1, 1, 'x'),
      ...NODES.map((at) => event(at, 'decided', { slot: 1, value: 'x' })),
    ];
    expect((await checkPerNode(run, 'harness')).first?.at).toBe(leader);
  });
});

describe('a request that another node logs', () => {
  it('is merged before its proposal, although it follows a read', async () => {
    const run = [
      request('n1', 'x'),
      ...phase1(NODES, 1),
      ...phase2(NODES, 1, 1, 'x'),
      event('n3', 'read', { op: 'r' }),
      event('n3', 'read', { op: 'r', upto: 1 }),
      request('n3', 'y'),
      ...phase2(['n1', 'n2'], 1, 2, 'y'),
    ];
    expect((await checkPerNode(run, 'log')).verdict).toBe('conforms');
  });

  const withLateRequest = (firstSlot: number): TraceEvent[] => [
    ...['a', 'b', 'c', 'd', 'e'].flatMap((value, index) => [
      ...(value === 'd' ? [] : [request('n1', value)]),
      ...phase2(NODES, 1, firstSlot + index, value),
      ...NODES.map((at) => event(at, 'decided', { slot: firstSlot + index, value })),
    ]),
    request('n3', 'd'),
  ];

  it('may be a retry if it follows its decision in traces that start late', async () => {
    expect((await checkPerNode(withLateRequest(50), 'log')).verdict).toBe('conforms');
  });

  it.each(['log', 'harness'] as const)(
    'may not follow its decision in a whole run (%s)',
    async (trust) => {
      const { verdict } = await checkPerNode([...phase1(NODES, 1), ...withLateRequest(1)], trust);
      expect(['unsafe', 'inconclusive']).toContain(verdict);
    },
  );
});
