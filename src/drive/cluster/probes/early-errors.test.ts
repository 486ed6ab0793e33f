import { expect, test } from 'vitest';
import { nodeModule } from '../../../../conformance/subjects/node.js';
import { reportingOnlyDecisions } from '../../../../conformance/subjects/nodes/test-cluster.js';
import type { Effects, NodeModule } from '../../adapter/module/node.js';
import { type DriveClusterOptions, driveClusterModule } from '../drive.js';
import type { ClusterReport } from '../report/report.js';

interface Habits {
  /** A node that n1 has not welcomed dies after so many calls. */
  readonly diesAfter?: number;
  /** It has an error if it gets another message before its welcome. */
  readonly failsEarly?: true;
  readonly bug?: 'own-value';
  /** Is told how often a node has called n1. */
  readonly onCall?: (count: number) => void;
}

/** No run makes so many calls in vain, except the probe of nodes that cannot join. */
const MANY_CALLS = 400;

function drive(habits: Habits, options: DriveClusterOptions = {}): Promise<ClusterReport> {
  const module = reportingOnlyDecisions(nodeModule(habits.bug ?? 'right'));
  const call = { out: [{ to: 'n1', message: { kind: 'join' } }], timers: [{ id: 'j', after: 99 }] };
  const createNode: NodeModule['createNode'] = async (init) => {
    const node = await module.createNode(init);
    let isJoined = init.node === 'n1';
    let callCount = 0;
    return {
      start: () => (isJoined ? undefined : call),
      propose: (value) => node.propose(value),
      deliver(message: { kind: string }, from) {
        if (message.kind === 'join') return { out: [{ to: from, message: { kind: 'welcome' } }] };
        if (message.kind === 'welcome') return void (isJoined = true);
        const fails = habits.failsEarly && !isJoined;
        return fails ? ({ uncaught: 'too early' } as Effects) : node.deliver(message, from);
      },
      fire(timer) {
        if (timer !== 'j') return node.fire!(timer);
        if (isJoined) return undefined;
        callCount++;
        habits.onCall?.(callCount);
        return callCount === habits.diesAfter ? ({ uncaught: 'nobody there' } as Effects) : call;
      },
    };
  };
  return driveClusterModule(
    { ...module, capabilities: { timers: true, sockets: true }, createNode },
    'program',
    { program: { buildWarnings: [] }, nodes: 3, runs: 40, schedules: 0, shrinkRuns: 0, ...options },
  );
}

const dying: Habits = { diesAfter: MANY_CALLS };

test('a pass names a death that only the probe has seen', async () => {
  const { verdict, next } = await drive(dying);
  expect([verdict, next[0]]).toEqual(['conforms', expect.stringContaining('"nobody there"')]);
});

test('that death excuses the errors of runs with early faults, which otherwise count', async () => {
  expect((await drive({ ...dying, failsEarly: true })).verdict).toBe('conforms');
  expect((await drive({ failsEarly: true })).findings).toMatchObject([{ got: 'too early' }]);
});

test('a test that finds a disagreement does without the probe', async () => {
  let mostCalls = 0;
  const onCall = (count: number): void => void (mostCalls = Math.max(mostCalls, count));
  expect((await drive({ bug: 'own-value', onCall })).verdict).toBe('unsafe');
  expect(mostCalls).toBeLessThan(MANY_CALLS);
});

test('an error neither fails nor passes if time runs out in the probe', async () => {
  let isLate = false;
  const onCall = (count: number): void => void (isLate ||= count === MANY_CALLS - 1);
  const report = await drive({ ...dying, failsEarly: true, onCall }, { isLate: () => isLate });
  expect(report).toMatchObject({ verdict: 'inconclusive', findings: [], cutShort: true });
});
