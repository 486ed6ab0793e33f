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
