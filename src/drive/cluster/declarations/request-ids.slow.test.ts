import { describe, expect, it } from 'vitest';
import { driveCluster } from '../../../library/drive.js';
import type { NodeEvent } from '../../../trace/wire/wire.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { requestIdFor } from './request-ids.js';

type Bug = 'no duplicate table' | 'early reply' | 'false failure';

interface Message {
  readonly kind: 'request' | 'accept' | 'accepted' | 'resend';
  readonly slot: number;
  readonly value: unknown;
  readonly op: string;
}

/**
 * A replicated state machine in which n1 leads ballot 1 for ever, and so needs no phase 1. A replica
 * that decides a slot beyond a gap asks n1 to propose the missing slot again.
 */
const replicas = (bug?: Bug): NodeModule => ({
  profiles: ['multi'],
  // No node can take over from n1, so the cluster must not claim to tolerate a failure.
  quorums: { kind: 'flexible', phase1: 3, phase2: 2 },
  complete: ['prepare', 'promise', 'accept', 'accepted', 'decided', 'executed', 'skipped'],
  createNode({ node, nodes }) {
    const voters = new Map<number, Set<string>>();
    const decided = new Map<number, string>();
    const executed = new Set<string>();
    const waiting = new Set<string>();
    const proposals: Message[] = [];
    let nextToExecute = 0;
    const toAll = (message: Message) => nodes.map((to) => ({ to, message }));
    const execute = (events: NodeEvent[]): NodeEvent[] => {
      for (; decided.has(nextToExecute); nextToExecute++) {
        const [slot, op] = [nextToExecute, decided.get(nextToExecute)!];
        const isDuplicate = executed.has(op) && bug !== 'no duplicate table';
        events.push({ kind: isDuplicate ? 'skipped' : 'executed', slot, op });
        executed.add(op);
        if (waiting.delete(op)) events.push({ kind: 'returned', slot, op });
      }
      return events;
    };
    return {
      propose(value, operation) {
        const op = operation!.op!;
        const out = [{ to: 'n1', message: { kind: 'request', value, op } }];
        if (bug === 'false failure' && node !== 'n1')
          return { out, events: [{ kind: 'failed', op }] };
        waiting.add(op);
        return { out };
      },
      deliver(message, from) {
        const { kind, slot, value, op } = message as Message;
        if (kind === 'request') {
          const newSlot = proposals.length;
          const proposal: Message = { kind: 'accept', slot: newSlot, value, op };
          proposals.push(proposal);
          const events: NodeEvent[] = [
            { kind: 'accept', ballot: 1, slot: newSlot, value, ops: [op] },
          ];
          if (bug === 'early reply' && waiting.delete(op))
            events.push({ kind: 'returned', slot: newSlot, op });
          return { events, out: toAll(proposal) };
        }
        if (kind === 'resend') return { out: toAll(proposals[slot]!) };
        if (kind === 'accept')
          return {
            events: [{ kind: 'accepted', ballot: 1, slot, value }],
            out: toAll({ kind: 'accepted', slot, value, op }),
          };
        voters.set(slot, (voters.get(slot) ?? new Set<string>()).add(from));
        if (voters.get(slot)!.size <= nodes.length / 2 || decided.has(slot)) return undefined;
        decided.set(slot, op);
        const events = execute([{ kind: 'decided', slot, value }]);
        const resendRequest = { to: 'n1', message: { kind: 'resend', slot: nextToExecute } };
        return { events, out: decided.size > nextToExecute ? [resendRequest] : [] };
      },
    };
  },
});

const drive = (module: NodeModule) =>
  driveCluster(module, { schedules: 5, runs: 5, shrinkRuns: 5 });

describe('requests to Multi-Paxos nodes', () => {
  it('have the same id exactly if they have the same value', () => {
    const values = ['x', 'y', '', '0', 0, null, 'null', [], 'a'.repeat(200), 'a'.repeat(201)];
    expect(new Set([...values, ...values].map(requestIdFor)).size).toBe(values.length);
  });

  it('let a node with a duplicate table conform', async () => {
    const { verdict, summary, reached } = await drive(replicas());
    expect(verdict).toBe('conforms');
    expect(summary).not.toContain('only decisions');
    expect(reached.livenessChecks).toBeGreaterThan(0);
  });

  it.each([
    ['no duplicate table', 'executed-once'],
    ['early reply', 'decision-has-quorum'],
    ['false failure', 'failed-has-no-effect'],
  ] as const)('expose the bug "%s" as %s', async (bug, rule) => {
    const report = await drive(replicas(bug));
    expect(report.verdict).toBe('unsafe');
    expect(JSON.stringify(report)).toContain(`"rule":"${rule}"`);
  });

  it('have no id unless the node asks for one', async () => {
    await expect(drive({ ...replicas(), complete: [] })).rejects.toThrow(/op/);
    const module = { ...replicas(), complete: [], capabilities: { requests: true } };
    expect((await drive(module)).verdict).not.toBe('unsafe');
  });
});
