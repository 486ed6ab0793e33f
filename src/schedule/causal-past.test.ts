import { expect, test } from 'vitest';
import { causalPast } from './causal-past.js';
import type { NodeAction } from './schedule.js';

const message = (kind: 'deliver' | 'drop' | 'duplicate', from: string, to: string): NodeAction => ({
  do: kind,
  from,
  to,
  message: 'm',
});

test('keeps the earlier steps of a node and the senders of its messages, and nothing else', () => {
  const steps = [
    { id: 0, action: { do: 'crash', node: 'n3' } },
    { id: 1, action: { do: 'propose', node: 'n1', value: 'x' } },
    { id: 2, action: { do: 'partition', groups: [['n1', 'n2'], ['n3']] } },
    { id: 3, action: message('duplicate', 'n1', 'n2'), origin: 1 },
    { id: 4, action: message('drop', 'n1', 'n3'), origin: 1 },
    { id: 5, action: { do: 'fire', node: 'n1', timer: 'after the send' } },
    { id: 6, action: { do: 'fire', node: 'n2', timer: 'before the delivery' } },
    { id: 7, action: message('deliver', 'n1', 'n2'), origin: 3 },
    { id: 8, action: { do: 'fire', node: 'n2', timer: 'after the delivery' } },
  ] as const;
  expect(causalPast(steps, [7]).map(({ id }) => id)).toEqual([1, 3, 6, 7]);
  expect(causalPast(steps, [0, 5]).map(({ id }) => id)).toEqual([0, 1, 5]);
});
