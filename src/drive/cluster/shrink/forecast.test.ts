import { expect, test } from 'vitest';
import { Forecast, keyOfPlan } from './forecast.js';
import type { Matching } from './matching.js';
import type { SentMessage, Step } from './step.js';

const envelope = (from: string, to: string, kind: string) => ({ from, to, message: { kind } });
const PREPARE = envelope('n1', 'n2', 'prepare');
const PROMISE = envelope('n2', 'n1', 'promise');

const tick = (id: number, node = 'n1'): Step => ({ id, action: { do: 'fire', node, timer: 't' } });
const sentBy = (origin: number, sent: typeof PREPARE): SentMessage => ({
  ...sent,
  origin,
  plannedOrigin: origin,
});

/** Both ticks send a prepare, of which the second arrives. */
const STEPS: readonly Step[] = [
  tick(0),
  tick(1),
  { id: 2, origin: 1, action: { do: 'deliver', ...PREPARE } },
  { id: 3, origin: 2, action: { do: 'deliver', ...PROMISE } },
];
const forecast = new Forecast(STEPS, [sentBy(0, PREPARE), sentBy(1, PREPARE), sentBy(2, PROMISE)]);

const lostWithout = (ids: readonly number[], matching: Matching = 'substitute'): Set<number> =>
  forecast.findLostSteps(
    STEPS.filter(({ id }) => !ids.includes(id)),
    matching,
  );

test('a step is lost with its origin, unless another message can take the place of its own', () => {
  expect([...lostWithout([1])]).toEqual([1]);
  expect([...lostWithout([1], 'origin')]).toEqual([1, 2, 3]);
  expect([...lostWithout([0, 1])]).toEqual([0, 1, 2, 3]);
});

test('a needed step may go only with the start of its chain', () => {
  const needed = new Set([3]);
  expect(forecast.breaksChain(lostWithout([2]), needed)).toBe(true);
  expect(forecast.breaksChain(lostWithout([0, 1]), needed)).toBe(false);
  expect(forecast.breaksChain(lostWithout([0]), needed)).toBe(false);
});

test('equal ticks are interchangeable, unless a step uses their message', () => {
  expect(keyOfPlan([tick(0)])).toBe(keyOfPlan([tick(1)]));
  expect(keyOfPlan([tick(0)])).not.toBe(keyOfPlan([tick(0, 'n2')]));
  expect(keyOfPlan([tick(0), STEPS[2]!])).not.toBe(keyOfPlan([tick(1), STEPS[2]!]));
});
