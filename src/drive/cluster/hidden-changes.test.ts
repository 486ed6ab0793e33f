import { expect, test } from 'vitest';
import { createHarnessOf } from '../../../conformance/subjects/nodes/test-cluster.js';
import type { NodeAction } from '../../schedule/schedule.js';
import type { NodeEvent } from '../../trace/wire/wire.js';
import type { NodeModule } from '../adapter/module/node.js';

const NODES = ['n1', 'n2', 'n3'];
const MAJORITY = { kind: 'majority' };
const CHANGE = { kind: 'configure', epoch: 1, from: 1, members: ['n1'], quorums: MAJORITY };

/**
 * n1 orders the requests and tells the `learners`, which is correct once it is the only member.
 * Each node stores that change, and would report it after its last sync.
 */
const sequencer = (learners: string[], atRestart: NodeEvent[] = []): NodeModule => ({
  profiles: ['multi'],
  complete: ['decided', 'configure'],
  commands: ['write', 'sync twice'],
  capabilities: { crash: true, syncs: true, unsynced: true },
  createNode({ node, memory }) {
    let slot = 0;
    const sync = { out: 0, events: 0 };
    return {
      start: () => ({ events: memory!.hasChanged ? atRestart : [] }),
      operate(name) {
        memory!.hasChanged = true;
        return name === 'write' ? { unsynced: true } : { syncs: [sync, sync], events: [CHANGE] };
      },
      propose(value) {
        if (node !== 'n1') return undefined;
        const message = { kind: 'decided', slot: ++slot, value };
        return { events: [message], out: learners.map((to) => ({ to, message })) };
      },
      deliver: (message) => ({ events: [message as NodeEvent] }),
      crashBeforeSync: () => undefined,
      keepWrites: () => undefined,
    };
  },
});

const keepWrite = (node: string): NodeAction[] => [
  { do: 'operate', node, name: 'write', target: 'n1' },
  { do: 'crash', node, keeps: 'writes' },
];
const cutStep = (node: string): NodeAction[] => [
  { do: 'operate', node, name: 'sync twice', target: 'n1', crashBeforeSync: 2 },
];

async function isStuck(module: NodeModule, crashes: NodeAction[], check: object): Promise<boolean> {
  const harness = await createHarnessOf(3, module);
  const serve = { do: 'quiet', node: 'n1', steps: 10 } as const;
  const run = await harness.perform([...crashes, serve, serve, { ...serve, ...check }], 'none');
  expect(run.actions).toHaveLength(crashes.length + 3);
  return run.stuckNode !== null;
}

test.each([
  ['kept writes', keepWrite],
  ['cut steps', cutStep],
])(
  '%s excuse a stall if they may hide a change at every informed node',
  { tags: 'long' },
  async (_, crash) => {
    const outage = { node: 'n2', down: ['n1'], sudden: true };
    expect.soft(await isStuck(sequencer(['n2', 'n3']), NODES.flatMap(crash), outage)).toBe(false);
    expect.soft(await isStuck(sequencer([]), crash('n1'), { catchUp: true })).toBe(false);
    expect(await isStuck(sequencer(['n2', 'n3']), ['n2', 'n3'].flatMap(crash), outage)).toBe(true);
    expect(await isStuck(sequencer(['n2']), crash('n1'), { catchUp: true })).toBe(true);
  },
);

test('a node that reports its members after the crash hides no change', async () => {
  const module = sequencer([], [{ ...CHANGE, members: NODES }]);
  expect(await isStuck(module, keepWrite('n1'), { catchUp: true })).toBe(true);
});
