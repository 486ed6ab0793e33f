import { describe, expect, test } from 'vitest';
import { createThreeNodeHarness } from '../../../../conformance/subjects/nodes/test-cluster.js';
import { sampleOf } from '../../../testing/sample.js';
import type { LocalNode, NodeModule } from '../../adapter/module/node.js';
import { driveClusterModule } from '../drive.js';
import { Timers } from '../timers/timers.js';
import { DriftingClock, drawClocks } from './drifting-clocks.js';

const NODES = ['n1', 'n2', 'n3'];
const QUIET = { do: 'quiet', node: 'n1', steps: 50 } as const;

const decisionOf = (value: unknown) => ({ events: [{ kind: 'decided' as const, slot: 1, value }] });

const logOf = (create: (now: () => number) => Partial<LocalNode>, drift = 0): NodeModule => ({
  profiles: ['multi'],
  capabilities: { crash: true },
  clocks: { drift },
  disks: 'names',
  createNode({ now }) {
    return {
      setTime: (time) => void (now = time),
      propose: () => undefined,
      deliver: () => undefined,
      ...create(() => now!),
    };
  },
});

test('rates reach the bound but never leave it, and no two clocks start alike', () => {
  const draws = Array.from({ length: 50 }, (_, seed) => [
    ...drawClocks(NODES, seed, 0.25).values(),
  ]);
  for (const index of NODES.keys()) {
    const rates = draws.map((clocks) => clocks[index]!.rate);
    expect([Math.min(...rates), Math.max(...rates)]).toEqual([0.75, 1.25]);
  }
  for (const clocks of draws) expect(new Set(clocks.map(({ offsetMs }) => offsetMs)).size).toBe(3);
});

test('each run has a clock at the slowest rate', () => {
  for (let seed = 0; seed < 20; seed++)
    expect([...drawClocks(NODES, seed, 0.25).values()].map(({ rate }) => rate)).toContain(0.75);
});

describe('with a slow and a fast clock', () => {
  function start() {
    const clocks = new Map([
      ['slow', new DriftingClock(0.9, 0)],
      ['fast', new DriftingClock(1.1, 0)],
    ]);
    const timers = new Timers([...clocks.keys()], clocks);
    const elapsedAt = (node: string) => timers.stamp(node, { elapsed: NaN }).elapsed;
    const wait = (node: string, after: number): boolean => {
      timers.set(node, { id: 'wait', after }, false);
      return timers.expire(node, 'wait');
    };
    return { timers, elapsedAt, wait };
  }

  test("a timer counts on its node's clock", () => {
    const { elapsedAt, wait } = start();
    wait('slow', 90);
    expect([elapsedAt('slow'), elapsedAt('fast')]).toEqual([90, 110]);
  });

  test('no rounding lets a lease with the exact margin outlast its grant', () => {
    const { elapsedAt, wait } = start();
    for (let grantMs = 1; grantMs <= 400; grantMs++) {
      elapsedAt('fast');
      wait('fast', grantMs);
      expect(elapsedAt('fast')).toBe(grantMs);
      expect(11 * elapsedAt('slow')).toBeGreaterThanOrEqual(9 * grantMs);
    }
  });

  test('a timer that would overflow the clocks never fires', () =>
    expect(start().wait('slow', 2 ** 53)).toBe(false));

  test("a wait counts on one node's clock, and never overflows", () => {
    const { timers, elapsedAt } = start();
    expect([timers.wait('slow', 90), timers.wait('slow', 1e12)]).toEqual([90, undefined]);
    expect(elapsedAt('fast')).toBe(110);
  });
});

test('a module sees the time in every input, and after it was down', async () => {
  const readings: number[] = [];
  const harness = await createThreeNodeHarness(
    logOf((now) => {
      const step = () => {
        readings.push(now());
        return { timers: [{ id: 'tick', after: 10 }], out: [{ to: 'n2', message: 'hello' }] };
      };
      return { start: step, fire: step, deliver: step, propose: step, operate: step };
    }),
  );
  const cluster = await harness.createCluster();
  const startMs = readings[1]!;
  const seen: number[] = [];
  for (const action of [
    { do: 'deliver', from: 'n1', to: 'n2', message: 'hello' },
    { do: 'propose', node: 'n2', value: 'x' },
    { do: 'operate', node: 'n2', name: 'add', target: 'n3' },
    { do: 'fire', node: 'n2', timer: 'tick' },
    { do: 'crash', node: 'n2' },
    { do: 'restart', node: 'n2' },
  ] as const) {
    await cluster.apply({ do: 'fire', node: 'n1', timer: 'tick' });
    readings.length = 0;
    await cluster.apply(action);
    seen.push(...readings.map((reading) => reading - startMs));
  }
  expect(seen).toEqual([10, 20, 30, 40, 60]);
});

test.each([
  [30_000, false],
  [3_600_000, false],
  [Infinity, true],
])('nodes without timers that wait %d ms are stuck: %s', async (waitMs, isStuck) => {
  const harness = await createThreeNodeHarness(
    logOf((now) => {
      const endMs = now() + waitMs;
      return { propose: (value) => (now() < endMs ? {} : decisionOf(value)) };
    }),
  );
  const { stuckNode, error } = await harness.run([QUIET], 'consensus');
  expect(error).toBeUndefined();
  expect(stuckNode?.reason).toEqual(isStuck ? expect.stringContaining('no node sends') : undefined);
});

test.each([
  ['a message, beside an hourly timer', { out: [{ to: 'n2', message: 'claim' }] }, [3_600_000]],
  ['a short timer', { timers: [{ id: 'sync', after: 1 }] }, []],
])('a node is not stuck if a request only gets it a lease, with %s', async (_, claim, periods) => {
  const tick = () => ({ timers: periods.map((after) => ({ id: 'tick', after })) });
  const harness = await createThreeNodeHarness(
    logOf((now) => {
      let endMs = 0;
      return {
        start: tick,
        fire: tick,
        propose(value) {
          if (now() < endMs) return decisionOf(value);
          endMs = now() + 100;
          return claim;
        },
      };
    }),
  );
  const { stuckNode, error } = await harness.run([QUIET], 'consensus');
  expect([stuckNode, error]).toEqual([null, undefined]);
});

test.each(
  sampleOf(1, [
    [30_000, 20, false],
    [90_000, 20, true],
    [90_000, 60, false],
  ]),
)('ticking nodes that wait %d ms, with %d steps, are stuck: %s', async (waitMs, steps, isStuck) => {
  const tick = () => ({ timers: [{ id: 'tick', after: 50 }] });
  const module = logOf((now) => {
    const endMs = now() + waitMs;
    return {
      start: tick,
      fire: tick,
      propose: (value) => (now() < endMs ? {} : decisionOf(value)),
    };
  });
  const { findings, next } = await driveClusterModule(module, 'nodes', {
    replay: {
      format: 'paxcheck-schedule',
      version: 1,
      nodes: 3,
      seed: 1,
      clocks: { drift: 0 },
      actions: [{ ...QUIET, steps }],
    },
  });
  expect(findings.map(({ rule }) => rule)).toEqual(isStuck ? ['stuck'] : []);
  expect(next.join().includes('--liveness-steps')).toBe(isStuck);
});

test('skips to an hourly timer do not take each new lease from the client', async () => {
  const timers = [
    { id: 'tick', after: 10 },
    { id: 'hourly', after: 3_600_000 },
  ];
  const harness = await createThreeNodeHarness(
    logOf((now) => {
      const readyMs = now() + 60_000;
      let endMs = 0;
      return {
        start: () => ({ timers }),
        fire(timer) {
          if (timer === 'tick' && now() >= readyMs) endMs = now() + 100;
          return { timers: timers.filter(({ id }) => id === timer) };
        },
        propose: (value) => (now() < endMs ? decisionOf(value) : {}),
      };
    }),
  );
  const { stuckNode, error } = await harness.run([QUIET], 'consensus');
  expect([stuckNode, error]).toEqual([null, undefined]);
});

test('a stall does not count once the clocks are about to run out', async () => {
  const backOff = () => ({ timers: [{ id: 'retry', after: 6e11 }] });
  const harness = await createThreeNodeHarness(logOf(() => ({ start: backOff, fire: backOff })));
  const run = await harness.run([{ do: 'fire', node: 'n1', timer: 'retry' }, QUIET], 'consensus');
  expect(run.stuckNode).toBeNull();
  await harness.finishRun(run.cluster, 'n1');
  expect([harness.statistics.livenessPhaseCount, harness.reached.livenessChecks]).toEqual([0, 0]);
});

describe('a declaration is refused', () => {
  const module = logOf(() => ({}));

  test.each([
    { drift: -0.1 },
    { drift: 1 },
    { drift: 10 },
    { drift: NaN },
    { drift: '0.1' },
    {},
    0.1,
  ])('if it is %o', (clocks) =>
    expect(
      driveClusterModule({ ...module, clocks } as NodeModule, 'a node', { runs: 1, schedules: 0 }),
    ).rejects.toThrow(/clocks/),
  );

  test('if a module cannot be told the time', () => {
    const createNode = () => ({ propose: () => undefined, deliver: () => undefined });
    return expect(driveClusterModule({ ...module, createNode }, 'a node')).rejects.toThrow(
      /needs the method setTime/,
    );
  });
});
