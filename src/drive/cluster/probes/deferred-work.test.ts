import { expect, test } from 'vitest';
import type { PendingTimer } from '../timers/timers.js';
import { findDeferredWork } from './deferred-work.js';
import { type HealthyRun, Observations } from './observations.js';
import type { WatchedStep } from './watched-run.js';

const SILENT = { node: 'n1', atMs: 0, sent: [], timers: [], sentShapes: [], eventKinds: [] };
const SENDS = { sent: [{ to: 'n2' }], sentShapes: ['news'] };
const inputOf = (input: string) => ({ ...SILENT, input }) as unknown as WatchedStep;
const firingOf = (parent: WatchedStep, output: object, afterMs = 5): WatchedStep => ({
  ...inputOf('fire'),
  ...output,
  parent,
  fired: { node: 'n1', timer: 't1', afterMs } as PendingTimer,
});

/** Each timer is set by the one before. */
function chainOf(delays: number[]): WatchedStep[] {
  let step = inputOf('propose');
  return delays.map((afterMs) => (step = firingOf(step, {}, afterMs)));
}

function workIn(steps: WatchedStep[], stages: Partial<HealthyRun>, cutOff: WatchedStep[] = []) {
  const timers = [...steps, ...cutOff].flatMap(({ fired }) => fired ?? []);
  const healthy = { steps, timers, start: [], idle: [], requests: [[]], ...stages };
  return findDeferredWork(new Observations(healthy, { steps: cutOff, timers: [] }));
}

test.each([
  ['answers a message of the election', true, 'deliver', SENDS, 'start'],
  ['resends a request while there is no leader', false, 'propose', SENDS, 'start'],
  ['answers the client', true, 'propose', { eventKinds: ['returned'] }, 'request'],
  ['does nothing', false, 'propose', {}, 'request'],
  ['applies at a follower', true, 'deliver', { eventKinds: ['applied'] }, 'later'],
  ['fails an old request', false, 'propose', { eventKinds: ['failed'] }, 'later'],
] as const)('a timer that %s is deferred work: %s', (_, isWork, input, output, stage) => {
  const origin = inputOf(input);
  const steps = [origin, firingOf(origin, output)];
  const stages = { start: { start: steps }, request: { requests: [steps] }, later: {} };
  expect(workIn(steps, stages[stage])).toMatchObject(isWork ? [{ isDeferredWork: true }] : []);
});

test("a new leader's wait for old leases is no deferred work", () => {
  const promise = inputOf('deliver');
  const steps = [promise, firingOf(promise, SENDS)];
  const healthy = { steps, timers: [steps[1]!.fired!], start: steps, idle: [], requests: [[]] };
  const seen = new Observations(healthy, { steps: [], timers: [] });
  expect([findDeferredWork(seen).length, findDeferredWork(seen, true).length]).toEqual([1, 0]);
});

const REQUEST = inputOf('propose');
const SERVED = [REQUEST, firingOf(REQUEST, SENDS)];

test('a sync is deferred work although it and the retry keep setting each other', () => {
  const circle = chainOf(Array.from({ length: 6 }, () => [5, 100]).flat());
  expect(workIn(SERVED, { requests: [SERVED] }, circle)).toMatchObject([
    { maxMs: 5, isDeferredWork: true },
  ]);
});

test('a periodic timer polls only if the requests keep waiting for it', () => {
  const ticks = chainOf([5, 5, 5, 5, 5, 5]);
  expect(workIn(SERVED, { requests: [SERVED, SERVED] }, ticks)).toMatchObject([
    { polls: { withinMs: 5 } },
  ]);
  expect(workIn(SERVED, { requests: [SERVED, [], []] }, ticks)).toEqual([]);
});
