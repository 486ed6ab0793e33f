import { expect, it } from 'vitest';
import { withSearchLimits } from './search-limits.js';

const setUp = <T>(maxSeconds: number, setup: () => T) =>
  withSearchLimits({ maxSeconds, json: true }, ({ runSetup }) => Promise.resolve(runSetup(setup)));

it('the time limit ends a set-up that never polls', async () => {
  const loopForever = (): never => {
    for (;;) performance.now();
  };
  await expect(setUp(0.05, loopForever)).rejects.toMatchObject({ limit: 'time' });
});

it.each([600, 1e12, Infinity])(
  'a set-up keeps its result or error within %d s',
  async (seconds) => {
    expect(await setUp(seconds, () => 7)).toMatchObject({ result: 7 });
    await expect(setUp(seconds, () => BigInt(0.5))).rejects.toThrow(RangeError);
  },
);
