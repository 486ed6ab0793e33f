import { expect, it, vi } from 'vitest';
import { nodeProtocol } from '../../../../../model/nodes/node-protocol.js';
import { exploreProtocol } from '../../protocol.js';
import { SetSearch } from './set-search.js';

const sixDigits = nodeProtocol<{ digits: number }, never>({
  nodes: {
    digits: {
      names: ['a', 'b', 'c', 'd', 'e', 'f'],
      initial: 0,
      steps: { up: (digit) => (digit < 9 ? { state: digit + 1 } : []) },
    },
  },
  properties: [],
});

it('sets that have used up their head start get a last turn before the state limit', () => {
  // Doing that much work would take many seconds.
  const run = vi.spyOn(SetSearch.prototype, 'run').mockImplementation(function (this: SetSearch) {
    run.mockRestore();
    this.meter.work = 40_000_000;
    this.reachedCount = 10 ** 9;
    return this.run();
  });
  const result = exploreProtocol(sixDigits, { reduce: true, maxStates: 200_000 });
  expect(result).toMatchObject({ verdict: 'conforms', distinct: 10 ** 6 });
  expect(result.reduction).toMatchObject({
    sets: { ordinaryStates: expect.closeTo(200_000, -4) as number },
  });
});
