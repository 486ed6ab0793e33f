import { expect, test } from 'vitest';
import { scouts } from '../../../../../conformance/subjects/designs/scouts.js';
import { createHarnessOf } from '../../../../../conformance/subjects/nodes/test-cluster.js';
import { readSchedule, serializeSchedule } from '../../../../schedule/schedule-file.js';
import type { Effects, NodeModule } from '../../../adapter/module/node.js';
import { driveClusterModule } from '../../drive.js';
import { learnTraits } from '../../probes/probes.js';
import { recordedScheduleOf } from '../../report/recorded-schedule.js';
import { searchForVerdict } from '../../testing/pinned-bugs.js';
import { numberRun } from '../run-id.js';
import { simulateRun } from '../simulator.js';

/** Multi-Paxos behind an adapter that counts ticks for the election timeout. */
function ticking(requestRestartsTimeout: boolean): NodeModule {
  const module = scouts();
  const tick = { id: 'tick', after: 50 };
  return {
    ...module,
    async createNode(init) {
      const node = await module.createNode(init);
      let [waitedMs, timeoutMs] = [0, Infinity];
      function adapt(effects: Effects, ticks: (typeof tick)[] = []): Effects {
        const { timers = [], ...rest } = (effects ?? {}) as { timers?: (typeof tick)[] };
        for (const { id, after } of timers)
          if (id === 'election') [waitedMs, timeoutMs] = [0, after];
        return { ...rest, timers: [...timers.filter(({ id }) => id !== 'election'), ...ticks] };
      }
      return {
        start: async () => adapt(await node.start!(), [tick]),
        deliver: async (message, from) => adapt(await node.deliver(message, from)),
        async propose(value, operation) {
          if (requestRestartsTimeout) waitedMs = 0;
          return adapt(await node.propose(value, operation));
        },
        async fire(id) {
          if (id !== tick.id) return adapt(await node.fire!(id));
          waitedMs += tick.after;
          return adapt(waitedMs < timeoutMs ? {} : await node.fire!('election'), [tick]);
        },
      };
    },
  };
}

test(
  'a search names the load that keeps a leader from being replaced',
  { tags: 'long' },
  async () => {
    const options = { seed: 2, runs: 34, schedules: 0, shrinkRuns: 3, quietSteps: 100 };
    const report = await searchForVerdict('deviates', {
      faulty: () => ticking(true),
      kind: 'rolling',
      maxRuns: 50,
      options,
    });
    expect(report.summary).toContain('unreachable and clients keep sending');
    expect(report.next.join()).toContain('a timer that each request restarts');
    const replay = readSchedule(serializeSchedule(recordedScheduleOf(report.findings[0]!, report)));
    const drive = (hasBug: boolean, more: object) =>
      driveClusterModule(ticking(hasBug), 'nodes', more);
    expect((await drive(true, { replay })).verdict).toBe('deviates');
    expect((await drive(false, { replay })).findings).toEqual([]);
    expect((await drive(false, options)).verdict).toBe('conforms');
  },
);

test('both survivors campaign before either hears the other', async () => {
  const harness = await createHarnessOf(3, scouts());
  harness.traits = await learnTraits(harness);
  let steps = '';
  for (const index of [0, 1, 2]) {
    const number = numberRun({ kind: 'rolling', index });
    const { actions } = await simulateRun(harness, { runs: 1, sizes: [3] }, number);
    steps += actions.map((action) => (action.do === 'fire' ? action.timer : action.do)).join(' ');
  }
  expect(steps).toMatch(/election election (heal )?partition/);
});
