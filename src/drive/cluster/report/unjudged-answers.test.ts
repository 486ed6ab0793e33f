import { expect, test } from 'vitest';
import { raftModule } from '../../../../conformance/subjects/nodes/raft.js';
import type { NodeEvent } from '../../../trace/wire/wire.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { driveClusterModule } from '../drive.js';
import { addStatistics, createStatistics } from '../progress/statistics.js';
import { describeClusterReport } from './report-text.js';

/** Returns correct Raft nodes whose answers for these slots do not name them. */
function raftOmitting(isOmitted: (slot: number) => boolean): NodeModule {
  const module = raftModule('right', { profile: 'whole-log', reads: 'confirmed' });
  const omitSlot = (event: NodeEvent): NodeEvent => {
    const { slot, ...rest } = event;
    return event.kind === 'returned' && isOmitted(Number(slot)) ? rest : event;
  };
  return {
    ...module,
    createNode: async (init) =>
      new Proxy(await module.createNode(init), {
        get(node, name) {
          const member: unknown = Reflect.get(node, name);
          if (typeof member !== 'function') return member;
          return (...args: unknown[]) => {
            const effects = member.apply(node, args) as { events?: NodeEvent[] } | undefined;
            return effects?.events ? { ...effects, events: effects.events.map(omitSlot) } : effects;
          };
        },
      }),
  };
}

test.each([
  ['some answers lack', (slot: number) => slot % 2 === 0, true],
  ['no answer lacks', () => false, false],
])('a pass says whether it judged every answer if %s a slot', async (_, isOmitted, isListed) => {
  const options = { schedules: 1, runs: 2, shrinkRuns: 0 };
  const report = await driveClusterModule(raftOmitting(isOmitted), 'nodes', options);
  expect(report.verdict).toBe('conforms');
  const text = describeClusterReport(report).join(' ').replace(/\s+/g, ' ');
  expect(text.includes('"returned" events for which no slot is named')).toBe(isListed);
});

test("a thread's unjudged answers are merged with those of the others", () => {
  const total = createStatistics();
  for (const reason of ['no-slot', 'same-value', 'no-slot'] as const) {
    const ofThread = createStatistics();
    ofThread.unjudgedEvents.set(`returned ${reason}`, { eventKind: 'returned', reason });
    addStatistics(total, structuredClone(ofThread));
  }
  const reasons = [...total.unjudgedEvents.values()].map(({ reason }) => reason);
  expect(reasons).toEqual(['no-slot', 'same-value']);
});
