import { expect, test } from 'vitest';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import { nodeIds } from '../../../report/schedule/schedule.js';
import { hintAtUnreportedOwnEvent } from './own-event-hint.js';

/** Each event is written as "node kind ballot value". */
function hasHint(rule: string, nodeCount: number, script: string): boolean {
  const events = script.split(', ').map((text) => {
    const [at, kind, ballot, value] = text.split(' ');
    return { at, kind, ...(ballot !== '-' && { ballot }), ...(value && { value }) } as TraceEvent;
  });
  return hintAtUnreportedOwnEvent(rule, events, nodeIds(nodeCount), { kind: 'majority' }) !== null;
}

test.each([
  [true, 3, 'n2 promise 2, n1 accept 2 x'],
  [false, 3, 'n1 accept 2 x'],
  [false, 3, 'n2 promise 1, n1 accept 2 x'],
  [false, 5, 'n2 promise 2, n2 promise 2, n1 accept 2 x'],
  [false, 3, 'n3 prepare 1, n3 promise 1, n2 promise 2, n1 accept 2 x'],
])('a hint at an own promise is %s for %i nodes after %s', (expected, nodeCount, script) => {
  expect(hasHint('accept-has-quorum', nodeCount, script)).toBe(expected);
});

test.each([
  [true, 3, 'n2 accepted 1 x, n1 decided - x'],
  [false, 3, 'n2 accepted 1 y, n1 decided - x'],
  [false, 5, 'n2 accepted 1 x, n3 accepted 2 x, n1 decided - x'],
])('a hint at an own vote is %s for %i nodes after %s', (expected, nodeCount, script) => {
  expect(hasHint('decision-has-quorum', nodeCount, script)).toBe(expected);
});
