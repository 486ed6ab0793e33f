import { describe, expect, it } from 'vitest';
import { nodeProtocol } from '../../../model/nodes/node-protocol.js';
import type { Protocol } from '../../../model/protocol.js';
import { runToCompletion } from '../search-limits.js';
import { buildProtocolGraph } from './graph.js';
import { toBoolean } from './properties.js';
import { exploreProtocol } from './protocol.js';
import { walkProtocol } from './random/random-walk.js';

const circular: unknown[] = [];
circular.push(circular);

it.each([
  ['[true, false]', '"every"', [true, false]],
  ['[]', '"every"', []],
  ['"two values"', 'error message', 'two values'],
  ['0', 'count > 0', 0],
  ['1n', 'Compare the value', 1n],
  ['undefined', 'missing "return"', undefined],
  ['null', 'x !== null', null],
  ['{ballot: 1}', 'x !== null', { ballot: 1 }],
  ['<Set>', 'Compare the value', new Set()],
  [`"${'x'.repeat(99)}...`, 'error message', 'x'.repeat(1000)],
  ['an object', '"every"', circular],
])('refuses the answer %s, with a hint that mentions %s', (text, hint, answer) => {
  expect(() => toBoolean('Agreement', answer)).toThrow(
    expect.objectContaining({
      code: 'NON_BOOLEAN_PROPERTY',
      message: `The property Agreement returned ${text} instead of true or false.`,
      hint: expect.stringContaining(hint) as string,
    }),
  );
});

it.each([
  ['ASYNCHRONOUS_PROPERTY', Promise.resolve(true)],
  ['UNEVALUATED_PROPERTY', () => true],
])('keeps the error code %s', (code, answer) => {
  expect(() => toBoolean('Agreement', answer)).toThrow(expect.objectContaining({ code }));
});

describe.each(['state', 'step', 'possibility'] as const)('a %s property', (kind) => {
  const properties = [{ name: 'Mapped', kind, holds: () => [false] as never }];
  const group = { names: ['n'], initial: 0, steps: { set: () => ({ state: 1 }) } };
  const plain = { initial: 0, next: () => [{ action: 'set', next: 1 }], properties };

  it.each([
    ['plain protocol', plain],
    ['node model', nodeProtocol({ nodes: { group }, properties })],
  ])('of a %s may not return an array in a search, a random run or a graph', (_, model) => {
    const protocol = model as Protocol<unknown, unknown>;
    const message = 'The property Mapped returned [false]';
    expect(() => exploreProtocol(protocol)).toThrow(message);
    expect(() => exploreProtocol(protocol, { exact: true })).toThrow(message);
    expect(() => runToCompletion(walkProtocol(protocol, { runs: 1, depth: 2, seed: 1 }))).toThrow(
      message,
    );
    expect(() => runToCompletion(buildProtocolGraph(protocol))).toThrow(message);
  });
});
