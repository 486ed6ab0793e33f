import { expect, test } from 'vitest';
import { Timers } from './timers.js';

test('a delay counts from the moment at which the timer is set', () => {
  const timers = new Timers(['n1', 'n2']);
  timers.set('n1', { id: 'heartbeat', after: 40 }, false);
  timers.set('n2', { id: 'election', after: 100 }, false);
  const firings = Array.from({ length: 4 }, () => {
    const { node, timer, afterMs } = timers.earliest()!;
    timers.expire(node, timer);
    timers.set(node, { id: timer, after: afterMs }, false);
    return `${timer} ${timers.nowMs}`;
  });
  expect(firings).toEqual(['heartbeat 40', 'heartbeat 80', 'election 100', 'heartbeat 120']);
});

function pass(timers: Timers, after: number): void {
  timers.set('n1', { id: 'wait', after }, false);
  timers.expire('n1', 'wait');
}

test.each([
  ['a doubling delay', true, 'retry1', [4e3, 8e3, 16e3, 32e3, 64e3]],
  ['a period with jitter', false, 'retry1', [50e3, 70e3, 55e3, 90e3, 64e3]],
  ['short delays', false, 'retry1', [1, 10, 100, 500, 64e3]],
  ["another timer's back-off", false, 'other', [4e3, 8e3, 16e3, 32e3, 64e3]],
])('a timer after %s is a back-off: %s', (_, expected, id, delays) => {
  const timers = new Timers(['n1']);
  for (const after of delays) timers.set('n1', { id, after }, false);
  expect(timers.set('n1', { id: 'retry2', after: 64e3 }, false).isBackOff).toBe(expected);
});

test('fractions of a millisecond add up', () => {
  const timers = new Timers(['n1']);
  timers.synchronize();
  const inputs = [0.75, 0.75, 0.5].map((ms) => {
    pass(timers, ms);
    return timers.stamp('n1', {});
  });
  expect(inputs).toEqual([{ elapsed: 0 }, { elapsed: 1 }, { elapsed: 1 }]);
});

test('clocks do not follow a time at which a short delay would be rounded away', () => {
  const [early, late] = [new Timers(['n1']), new Timers(['n1'])];
  early.synchronize();
  for (const timers of [early, late]) pass(timers, 2 ** 60);
  expect([early.stamp('n1', {}), late.synchronize()]).toEqual([{}, false]);
});

/** Fires so many ticks of 10 ms at a node, and returns what each tells it of the time. */
const tick = (timers: Timers, node: string, count: number): object[] =>
  Array.from({ length: count }, () => {
    timers.expire(node, 'tick');
    const input = timers.stamp(node, {});
    timers.set(node, { id: 'tick', after: 10 }, false);
    return input;
  });

function startTicks(runAheadMs: number): Timers {
  const timers = new Timers(['n1', 'n2'], undefined, runAheadMs);
  timers.synchronize();
  for (const node of ['n1', 'n2']) timers.set(node, { id: 'tick', after: 10 }, false);
  return timers;
}

test.each([
  ['makes the other late', 0, 5, [50, 10]],
  ['costs the other no tick if it may run ahead', 50, 5, [10, 10]],
  ['runs no further ahead than it may', 50, 20, [200, 10]],
])('a node that ticks out of turn %s', (_, runAheadMs, count, elapsedMs) => {
  const timers = startTicks(runAheadMs);
  tick(timers, 'n1', count);
  expect(tick(timers, 'n2', 2)).toEqual(elapsedMs.map((elapsed) => ({ elapsed })));
});

test('a clock that has run ahead waits for the others', () => {
  const timers = startTicks(50);
  tick(timers, 'n1', 5);
  expect([timers.nowMs, timers.stamp('n1', {})]).toEqual([10, { elapsed: 0 }]);
  expect(timers.set('n1', { id: 'retry', after: 100 }, false).dueTimeMs).toBe(150);
});

test("ticks run ahead neither past their node's next timer nor past the end", () => {
  const timers = startTicks(50);
  const count = (endMs?: number): number =>
    timers.countTicksAhead(timers.get('n1', 'tick')!, endMs);
  expect([count(), count(39), count(10)]).toEqual([5, 3, 1]);
  timers.set('n1', { id: 'retry', after: 30 }, false);
  expect(count()).toBe(2);
});
