import { describe, expect, test, vi } from 'vitest';
import { createThreeNodeHarness } from '../../../conformance/subjects/nodes/test-cluster.js';
import type { NodeAction } from '../../schedule/schedule.js';
import { sampleOf } from '../../testing/sample.js';
import type { NodeTimer } from '../../trace/wire/wire.js';
import type { LocalNode, NodeModule } from '../adapter/module/node.js';
import { driveClusterModule } from './drive.js';
import { LongTimers } from './liveness/long-timers.js';
import type { PendingTimer } from './timers/timers.js';

const QUIET: NodeAction = { do: 'quiet', node: 'n1', steps: 50 };
const HOUR_MS = 3_600_000;
const out = [{ to: 'n2', message: 'hello' }];

/** Only n1 does anything. */
const logOf = (n1: Partial<LocalNode>, clock = false): NodeModule => ({
  profiles: ['multi'],
  capabilities: { crash: true, clock },
  disks: 'names',
  createNode: ({ node }) => ({
    propose: () => undefined,
    deliver: () => undefined,
    ...(node === 'n1' && n1),
  }),
});

describe('the elapsed time', () => {
  const timers = [{ id: 'tick', after: 10 }];
  const tick: NodeAction = { do: 'fire', node: 'n1', timer: 'tick' };
  const ticker = { start: () => ({ timers }), fire: () => ({ out, timers }) };

  async function elapsedIn(actions: readonly NodeAction[], clock = true) {
    const harness = await createThreeNodeHarness(logOf(ticker, clock));
    const [inputs, inits] = [vi.spyOn(harness.hosts, 'callNode'), vi.spyOn(harness.hosts, 'init')];
    const { cluster } = await harness.run(actions, 'none', true);
    return {
      actions: cluster.performedActions,
      inputs: inputs.mock.calls.map(([, input]) => ('elapsed' in input ? input.elapsed : null)),
      inits: inits.mock.calls.map(([init]) => init.elapsed ?? null),
    };
  }

  test("counts from each node's previous input, and older timers are due at once", async () => {
    const { inputs, inits } = await elapsedIn([
      tick,
      { do: 'synchronize' },
      tick,
      tick,
      { do: 'synchronize' },
      { do: 'deliver', from: 'n1', ...out[0]! },
      { do: 'propose', node: 'n2', value: 'x' },
      { do: 'crash', node: 'n3' },
      tick,
      { do: 'operate', node: 'n2', name: 'add', target: 'n3' },
      { do: 'restart', node: 'n3' },
    ]);
    expect(inputs).toEqual([null, 0, 10, 10, 0, 10, 10]);
    expect(inits).toEqual([null, null, null, 20]);
  });

  test('is the same when the steps of a liveness phase are repeated one by one', async () => {
    const first = await elapsedIn([{ ...QUIET, steps: 1 }]);
    expect(first.inputs).not.toContain(null);
    expect(await elapsedIn(first.actions)).toEqual(first);
  });

  test('is not sent without caps.clock', async () => {
    const { inputs } = await elapsedIn([{ ...QUIET, steps: 1 }], false);
    expect(new Set(inputs)).toEqual(new Set([null]));
  });
});

test.each([
  [2000, false],
  [Infinity, true],
])('a node without timers ignores clients for %d ms. Stuck: %s', async (pauseMs, isStuck) => {
  const readClockMs = (): number =>
    inputs.mock.calls
      .filter(([node]) => node === 'n1')
      .reduce((sum, [, input]) => sum + ('elapsed' in input ? input.elapsed : 0), 0);
  const propose: LocalNode['propose'] = (value) => ({
    events: readClockMs() >= pauseMs ? [{ kind: 'decided', slot: 1, value }] : [],
  });
  const harness = await createThreeNodeHarness(logOf({ propose }, true));
  const inputs = vi.spyOn(harness.hosts, 'callNode');
  const { stuckNode } = await harness.run([QUIET], 'consensus');
  expect(stuckNode !== null).toBe(isStuck);
});

describe('beside a tick of 10 ms', () => {
  /**
   * n1 serves requests after these delays in a row, of which it sets the first at its start. Its
   * tick sends either heartbeats or the latest request.
   */
  async function outcomeOf(
    sends: 'heartbeats' | 'requests',
    delays: number[],
    clock = true,
  ): Promise<string> {
    const tick: NodeTimer = { id: 'tick', after: 10 };
    const wait = () => ({ timers: delays.slice(0, 1).map((after) => ({ id: 'long', after })) });
    let [tickCount, longCount, hasRequest] = [0, 0, false];
    const harness = await createThreeNodeHarness(
      logOf(
        {
          start: () => ({ timers: [tick, ...wait().timers] }),
          fire: (id) => {
            // With a common clock, the check begins by asking for the remaining delay.
            if (id === 'long' && clock && longCount++ === 0) return wait();
            if (id === 'long') {
              delays.shift();
              return wait();
            }
            const isSending = sends === 'heartbeats' || hasRequest;
            [tickCount, hasRequest] = [tickCount + 1, false];
            return { out: isSending ? out : [], timers: [tick] };
          },
          propose: (value) => {
            hasRequest = true;
            return { events: delays.length === 0 ? [{ kind: 'decided', slot: 1, value }] : [] };
          },
        },
        clock,
      ),
    );
    const { stuckNode, cluster } = await harness.run([QUIET], 'consensus');
    if (stuckNode !== null) return 'stuck';
    if (cluster.doubtfulSkip !== undefined) return 'doubtful';
    return cluster.nowMs > 10 * (tickCount + 1) ? 'skipped' : 'awaited';
  }

  test.each<[string, string, 'heartbeats' | 'requests', number[]]>(
    sampleOf(2, [
      ["a lost call's timeout", 'awaited', 'heartbeats', [1, 10_000]],
      ['a series of timeouts', 'awaited', 'heartbeats', [1, 8000, 8000, 8000]],
      ['a huge back-off', 'skipped', 'heartbeats', [1e3, 2e3, 4e3, 8e3, HOUR_MS, 2 * HOUR_MS]],
      [
        'housekeeping that starts late, with jitter',
        'doubtful',
        'heartbeats',
        [1, HOUR_MS, 1.2 * HOUR_MS],
      ],
      ['hourly housekeeping', 'doubtful', 'heartbeats', [HOUR_MS]],
      ['a slow election behind an outbox', 'skipped', 'requests', [HOUR_MS, HOUR_MS]],
    ]),
  )('%s: %s', async (_, outcome, sends, delays) => {
    expect(await outcomeOf(sends, delays)).toBe(outcome);
  });

  test('without a common clock, any timer that is out of reach is skipped to', async () => {
    expect(await outcomeOf('heartbeats', [HOUR_MS], false)).toBe('skipped');
  });
});

test.each(
  sampleOf(1, [
    ['an hour', 'inconclusive', HOUR_MS, true],
    ['a few seconds', 'conforms', 3000, true],
    ['an hour, but is stuck after it too', 'deviates', HOUR_MS, false],
  ]),
)('a leader that waits for %s: %s', async (_, verdict, after, recovers) => {
  const timers = [
    { id: 'tick', after: 10 },
    { id: 'long', after },
  ];
  let longCount = 0;
  const leader: Partial<LocalNode> = {
    start: () => ({ timers }),
    fire(id) {
      if (id === 'long') longCount++;
      return { out, timers: timers.filter((timer) => timer.id === id) };
    },
    // The first firing only asks for the remaining delay.
    propose: (value) => ({
      events: recovers && longCount > 1 ? [{ kind: 'decided', slot: 1, value }] : [],
    }),
  };
  const replay = {
    format: 'paxcheck-schedule',
    version: 1,
    nodes: 3,
    seed: 1,
    actions: [QUIET],
  } as const;
  const report = await driveClusterModule(logOf(leader, true), 'leader', { replay });
  expect([report.verdict, report.summary.includes('3600000 ms at n1')]).toEqual([
    verdict,
    verdict === 'inconclusive',
  ]);
});

describe('after 5,000 steps of 1 ms each, with heartbeats', () => {
  function setUp() {
    const clock = { nowMs: HOUR_MS, hasCommonClock: true };
    const longTimers = new LongTimers(clock);
    clock.nowMs += 5000;
    longTimers.noteHeartbeat(5000);
    const skips = (waitMs: number, { afterMs = 0, steps = 5000, limit = 5000 } = {}): boolean => {
      const timer = { dueTimeMs: clock.nowMs + waitMs, afterMs } as PendingTimer;
      return longTimers.chooseSkip([timer], steps, limit) === timer;
    };
    return { clock, longTimers, skips };
  }

  test('a skip is doubtful only once it is made', () => {
    const { clock, longTimers } = setUp();
    const timer = { dueTimeMs: clock.nowMs + 30_000, afterMs: 60_000 } as PendingTimer;
    expect(longTimers.chooseSkip([timer], 5000, 5000)).toBe(timer);
    expect(longTimers.doubtfulSkip).toBeUndefined();
    longTimers.noteSkip(timer);
    expect(longTimers.doubtfulSkip).toBe(timer);
  });

  test.each([
    ['an overdue timer', true, -1, {}],
    ['a timer that the default steps reach', false, 20_000, {}],
    ['a later one', true, 20_001, {}],
    ['a later one, early in the phase', false, 20_001, { limit: 30_000 }],
    ['a failure detector', true, 30_000, { afterMs: 30_000, limit: 7000 }],
    ['housekeeping', false, 30_000, { afterMs: 60_000, limit: 7000 }],
    ['housekeeping, near the end', true, 30_000, { afterMs: 60_000, limit: 6000 }],
    ['any timer, once the heartbeats stop', true, 100, { steps: 6001 }],
  ])('the phase skips to %s: %s', (_, expected, waitMs, options) => {
    expect(setUp().skips(waitMs, options)).toBe(expected);
  });

  test('skipped time counts neither for the pace nor as waiting', () => {
    const { clock, longTimers, skips } = setUp();
    expect([skips(1000), skips(HOUR_MS)]).toEqual([false, true]);
    clock.nowMs += HOUR_MS;
    expect([longTimers.stepLimitFactor, skips(HOUR_MS)]).toEqual([4, true]);
  });

  test('neither a recurring timeout nor housekeeping prolongs the phase', () => {
    const { clock, longTimers, skips } = setUp();
    skips(1000);
    clock.nowMs += 4000;
    skips(1100);
    skips(HOUR_MS, { afterMs: HOUR_MS, limit: 7000 });
    expect(longTimers.stepLimitFactor).toBe(1);
  });
});
