import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { Deadline } from './deadline.js';

/** Reference implementation of Deadline that uses one timer per wait. */
class ReferenceDeadline {
  private timer: NodeJS.Timeout | undefined;
  constructor(private readonly onExpired: () => void) {}
  set(milliseconds: number): void {
    clearTimeout(this.timer);
    // Use setImmediate as Deadline does, because the fake clock advances while it is pending.
    this.timer = setTimeout(() => setImmediate(this.onExpired), milliseconds);
  }
  endWait(): void {
    clearTimeout(this.timer);
  }
}

describe('Deadline', () => {
  beforeEach(
    () =>
      void vi.useFakeTimers({
        toFake: ['setTimeout', 'clearTimeout', 'setImmediate', 'performance'],
      }),
  );
  afterEach(() => void vi.useRealTimers());

  /**
   * Runs a series of waits, each given as a timeout and an answer delay, followed by one wait that
   * is never answered. Returns the times at which waits timed out.
   */
  async function measureExpiryTimes(
    DeadlineClass: typeof Deadline | typeof ReferenceDeadline,
    waits: readonly (readonly [timeoutMs: number, answerDelayMs: number])[],
  ): Promise<number[]> {
    const startTime = performance.now();
    const expiryTimes: number[] = [];
    const deadline = new DeadlineClass(() => void expiryTimes.push(performance.now() - startTime));
    for (const [timeoutMs, answerDelayMs] of waits) {
      deadline.set(timeoutMs);
      await vi.advanceTimersByTimeAsync(answerDelayMs);
      deadline.endWait();
      await vi.advanceTimersByTimeAsync(3);
    }
    deadline.set(20);
    await vi.advanceTimersByTimeAsync(1000);
    return expiryTimes;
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
  ])('expires at the same times as one timer per wait: %s', async (_, waits) => {
    const expiryTimes = await measureExpiryTimes(Deadline, waits);
    expect(expiryTimes).toEqual(await measureExpiryTimes(ReferenceDeadline, waits));
    expect(expiryTimes.length).toBe(
      1 + waits.filter(([wait, answerDelayMs]) => answerDelayMs > wait).length,
    );
  });

  test('uses one timer for a thousand waits that end in time, and none after clear', async () => {
    const deadline = new Deadline(() => expect.unreachable());
    for (let wait = 0; wait < 1000; wait++) {
      deadline.set(20);
      deadline.endWait();
      expect(vi.getTimerCount()).toBe(1);
    }
    deadline.set(20);
    deadline.clear();
    expect(vi.getTimerCount()).toBe(0);
    await vi.advanceTimersByTimeAsync(100);
  });
});
