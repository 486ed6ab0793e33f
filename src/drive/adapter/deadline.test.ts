import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { Deadline } from './deadline.js';

/** Every wait with a timer of its own: slow, and obviously right. */
class Obvious {
  private timer: NodeJS.Timeout | undefined;
  constructor(private readonly expired: () => void) {}
  set(milliseconds: number): void {
    clearTimeout(this.timer);
    // The clock of these tests goes on while something is set for at once.
    this.timer = setTimeout(() => setImmediate(this.expired), milliseconds);
  }
  lift(): void {
    clearTimeout(this.timer);
  }
}

describe('deadline', () => {
  beforeEach(
    () =>
      void vi.useFakeTimers({
        toFake: ['setTimeout', 'clearTimeout', 'setImmediate', 'performance'],
      }),
  );
  afterEach(() => void vi.useRealTimers());

  /** Waits of these lengths, of which the answer comes after so long; then one more, without an answer. Returns the times at which they were given up. */
  async function givenUp(
    kind: typeof Deadline | typeof Obvious,
    waits: readonly (readonly [wait: number, answer: number])[],
  ): Promise<number[]> {
    const began = performance.now();
    const expired: number[] = [];
    const deadline = new kind(() => void expired.push(performance.now() - began));
    for (const [wait, answer] of waits) {
      deadline.set(wait);
      await vi.advanceTimersByTimeAsync(answer);
      deadline.lift();
      await vi.advanceTimersByTimeAsync(3);
    }
    deadline.set(20);
    await vi.advanceTimersByTimeAsync(1000);
    return expired;
  }

  test.each<[string, (readonly [number, number])[]]>([
    [
      'answered at once',
      [
        [20, 1],
        [20, 1],
        [20, 1],
      ],
    ],
    [
      'a short wait after a long one',
      [
        [500, 1],
        [20, 1],
      ],
    ],
    [
      'a short wait after a long one that is over soon',
      [
        [500, 1],
        [20, 19],
        [20, 5],
        [20, 19],
      ],
    ],
    [
      'a long wait after a short one',
      [
        [20, 1],
        [500, 400],
        [500, 450],
      ],
    ],
    [
      'given up in the middle, and gone on',
      [
        [20, 25],
        [20, 1],
        [500, 600],
        [20, 19],
      ],
    ],
  ])('gives up when a timer for each wait would: %s', async (_, waits) => {
    const own = await givenUp(Deadline, waits);
    expect(own).toEqual(await givenUp(Obvious, waits));
    expect(own.length).toBe(1 + waits.filter(([wait, answer]) => answer > wait).length);
  });

  test('a thousand waits that are over in time take one timer, and clear leaves none', async () => {
    const deadline = new Deadline(() => expect.unreachable());
    for (let wait = 0; wait < 1000; wait++) {
      deadline.set(20);
      deadline.lift();
      expect(vi.getTimerCount()).toBe(1);
    }
    deadline.set(20);
    deadline.clear();
    expect(vi.getTimerCount()).toBe(0);
    await vi.advanceTimersByTimeAsync(100);
  });
});
