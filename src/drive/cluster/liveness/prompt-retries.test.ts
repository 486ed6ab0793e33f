import { describe, expect, test } from 'vitest';
import { createHarnessOf } from '../../../../conformance/subjects/nodes/test-cluster.js';
import { readSchedule } from '../../../schedule/schedule-file.js';
import type { LivenessCheck, Schedule } from '../../../schedule/schedule.js';
import type { NodeEvent, NodeTimer } from '../../../trace/wire/wire.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { driveClusterModule } from '../drive.js';
import type { ClusterRun } from '../harness/harness.js';

interface Design {
  readonly profile?: 'multi' | 'register' | 'synod';
  /** Null stands for a timer that names no delay. */
  readonly timeoutMs?: number | null;
  readonly suspicionMs?: number | null;
  readonly tickMs?: number | null;
  /** If true, each request restarts the node's one timeout. */
  readonly sharesTimeout?: boolean;
  readonly neverSuspects?: boolean;
}

const timerOf = (id: string, ms: number | null): NodeTimer =>
  ms === null ? { id } : { id, after: ms };

/**
 * Nodes that forward each request to the first node that they do not suspect, which decides it alone.
 * A timeout abandons the request, and makes that node a suspect for a while.
 */
function suspecting(design: Design): NodeModule {
  const { profile = 'multi', timeoutMs = 1000, suspicionMs = 5000, tickMs } = design;
  const ticks = tickMs === undefined ? [] : [timerOf('tick', tickMs)];
  let position = 0;
  let firstValue: unknown;
  const decide = (value: unknown): NodeEvent => {
    if (profile === 'synod') return { kind: 'decided', value: (firstValue ??= value) };
    return { kind: 'decided', [profile === 'multi' ? 'slot' : 'ballot']: ++position, value };
  };
  return {
    profiles: [profile],
    createNode: ({ node, nodes }) => {
      const suspects = new Set<string>();
      let requestCount = 0;
      return {
        start: () => ({ timers: ticks }),
        propose(value) {
          const home = nodes.find((each) => !suspects.has(each))!;
          if (home === node) return value === null ? {} : { events: [decide(value)] };
          const id = `timeout ${home} ${design.sharesTimeout ? '' : ++requestCount}`;
          return { out: [{ to: home, message: value }], timers: [timerOf(id, timeoutMs)] };
        },
        deliver: (value) => (value === null ? {} : { events: [decide(value)] }),
        fire(id) {
          const [kind, peer] = id.split(' ') as [string, string];
          if (kind === 'tick') return { timers: ticks };
          if (kind === 'pardon') return void suspects.delete(peer);
          if (!design.neverSuspects) suspects.add(peer);
          return { timers: [timerOf(`pardon ${peer}`, suspicionMs)] };
        },
      };
    },
  };
}

async function runWithFirstNodeDown(
  design: Design,
  check: Partial<LivenessCheck> = {},
  nodeCount = 3,
): Promise<ClusterRun> {
  const harness = await createHarnessOf(nodeCount, suspecting(design));
  const run = await harness.run(
    [{ do: 'quiet', node: 'n2', steps: 50, down: ['n1'], sudden: true, ...check }],
    'consensus',
  );
  expect(run.cluster.recorder.firstViolation).toBeUndefined();
  return run;
}

describe('nodes that suspect a dead peer only for a while', () => {
  test.each<[string, Design]>([
    ['in a log', {}],
    ['in a register', { profile: 'register' }],
    ['in single-decree Paxos', { profile: 'synod' }],
    ['for much less than their timeout', { suspicionMs: 20 }],
    ['for minutes', { timeoutMs: 30_000, suspicionMs: 600_000 }],
    ['between slow ticks', { timeoutMs: 1100, suspicionMs: 30, tickMs: 500 }],
    ['beside a tick without a delay', { suspicionMs: 20, tickMs: null }],
    ['after a timeout that each request restarts', { sharesTimeout: true }],
    ['with timers that name no delay', { timeoutMs: null, suspicionMs: null }],
  ])('recover %s', async (_, design) => {
    expect((await runWithFirstNodeDown(design)).checks).toMatchObject([{ kind: 'recovered' }]);
  });

  test('recover if they must suspect two of five nodes at once', async () => {
    const { checks } = await runWithFirstNodeDown({}, { node: 'n3', down: ['n1', 'n2'] }, 5);
    expect(checks).toMatchObject([{ kind: 'recovered' }]);
  });

  test('also complete the write that a register owes after its first request', async () => {
    const { checks } = await runWithFirstNodeDown(
      { profile: 'register' },
      { write: true, version: 6 },
    );
    expect(checks).toMatchObject([{ kind: 'recovered' }]);
  });
});

describe('prompt retries leave a cluster stuck', () => {
  test.each<[string, Design]>([
    ['if a timeout makes no suspect', { neverSuspects: true }],
    ['if that is so in a register', { neverSuspects: true, profile: 'register' }],
    ['if that is so between ticks', { neverSuspects: true, tickMs: 10 }],
    ['if a suspicion ends in the instant in which it begins', { suspicionMs: 0 }],
  ])('%s', async (_, design) => {
    expect((await runWithFirstNodeDown(design)).checks).toMatchObject([{ kind: 'stuck' }]);
  });
});

test.each<[Design, string]>([
  [{ profile: 'register', neverSuspects: true }, 'deviates'],
  [{ profile: 'register' }, 'conforms'],
])('a saved outage of %j replays as %s', async (design, verdict) => {
  const actions = [{ do: 'quiet', node: 'n2', steps: 100, down: ['n1'], write: true, version: 6 }];
  const file = { format: 'paxcheck-schedule', version: 1, nodes: 3, seed: 1, actions };
  const replay = readSchedule(JSON.stringify(file)) as Schedule;
  const report = await driveClusterModule(suspecting(design), 'nodes', { replay });
  expect(report.verdict).toBe(verdict);
});
