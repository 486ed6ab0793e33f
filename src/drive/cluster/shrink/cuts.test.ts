import { expect, test } from 'vitest';
import type { NodeAction } from '../../../schedule/schedule.js';
import { listWholes } from './cuts.js';

test("each request, each node's restarts and each link is a whole", () => {
  const actions: NodeAction[] = [
    { do: 'propose', node: 'n1', value: 'x' },
    { do: 'deliver', from: 'n1', to: 'n2', message: 'prepare' },
    { do: 'crash', node: 'n2' },
    { do: 'deliver', from: 'n1', to: 'n3', message: 'prepare' },
    { do: 'fire', node: 'n1', timer: 'tick' },
    { do: 'restart', node: 'n2' },
    { do: 'deliver', from: 'n2', to: 'n1', message: 'promise' },
    { do: 'propose', node: 'n1', value: 'y' },
  ];
  const steps = actions.map((action, id) => ({ id, action }));
  expect(listWholes(steps)).toEqual([[0], [1, 6], [2, 5], [3], [7]]);
});
