import { expect, test } from 'vitest';
import { shapeOf } from './message-shape.js';

test.each([
  [
    { type: 'accept', ballot: 1, value: 'x' },
    { value: 'v12', ballot: 7, type: 'accept' },
  ],
  [
    { from: 'n1', op: 'request-x' },
    { from: 'n2', op: 'request-v12' },
  ],
  [{ votes: { 1: 'x' } }, { votes: { 2: 'y', 3: 'z' } }],
  [{ entries: [1] }, { entries: [2, 3] }],
  [
    ['p1a', 1],
    ['p1a', 2],
  ],
  ['CAEQAhgB', 'CAEQAxgC'],
])('%j and %j have the same shape', (first, second) => {
  expect(shapeOf(first)).toBe(shapeOf(second));
});

test.each([
  [{ type: 'accept' }, { type: 'accepted' }],
  [{ body: { msgType: 3 } }, { body: { msgType: 4 } }],
  [{ Prepare: { n: 1 } }, { Promise: { n: 1 } }],
  [{ granted: true }, { granted: false }],
  [{ entries: [] }, { entries: [1] }],
  [{ first: 1 }, { first: 1, snapshot: {} }],
  [
    ['p1a', 1],
    ['p2a', 1],
  ],
  ['CAEQAhgB', 'CAEQAhgBIAEoATAB'],
])('%j and %j have different shapes', (first, second) => {
  expect(shapeOf(first)).not.toBe(shapeOf(second));
});
