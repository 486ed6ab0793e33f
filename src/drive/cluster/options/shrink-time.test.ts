import { expect, test } from 'vitest';
import { ShrinkTime } from './shrink-time.js';

function createClock(limitSeconds?: number) {
  let nowMs = 0;
  const time = new ShrinkTime(limitSeconds, () => nowMs);
  const pass = (seconds: number): void => void (nowMs += 1000 * seconds);
  /** Works until the time is up, and returns how many seconds that took. */
  const useUp = (share = 1): Promise<number> =>
    time.spend(share, () => {
      let seconds = 0;
      for (; !time.isUp(); seconds++) pass(1);
      return Promise.resolve(seconds);
    });
  return { time, pass, useUp };
}

test.each([
  [3, undefined, 20],
  [50, undefined, 50],
  [50, 5, 5],
  [3, 90, 90],
])(
  'after a search of %i s with the limit %s, shrinking gets %i s',
  async (search, limit, seconds) => {
    const { pass, useUp } = createClock(limit);
    pass(search);
    expect([await useUp(), await useUp()]).toEqual([seconds, 0]);
  },
);

test('a search that goes on earns more time, and is itself never out of time', async () => {
  const { time, pass, useUp } = createClock();
  await useUp();
  pass(30);
  expect(time.isUp()).toBe(false);
  expect(await useUp()).toBe(10);
});

test('a share leaves the rest for later work, also within another share', async () => {
  const { time, useUp } = createClock();
  const inner = await time.spend(0.5, async () => [await useUp(0.5), await useUp()]);
  expect([...inner, await useUp()]).toEqual([5, 5, 10]);
});

test('only the first unsafe finding renews the time', async () => {
  const { time, useUp } = createClock();
  await useUp();
  time.noteUnsafeVerdict();
  expect(await useUp()).toBe(20);
  time.noteUnsafeVerdict();
  expect(await useUp()).toBe(0);
});

test.each([
  [undefined, 60],
  [5, 5],
])('with the limit %s, work that deserves overtime gets %i s', async (limit, seconds) => {
  const { time, pass } = createClock(limit);
  await time.spend(1, () => {
    pass(seconds - 1);
    expect(time.isUp(true)).toBe(false);
    pass(1);
    expect(time.isUp(true)).toBe(true);
    return Promise.resolve();
  });
});
