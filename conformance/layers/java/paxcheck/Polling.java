package paxcheck;

/**
 * Pauses a loop that never waits until something happens. In case it computes instead, it also gets
 * many rounds at growing intervals. One that reads the clock gets a few rounds more often.
 */
final class Polling {
  private static final int FIRST_ROUNDS = 2000;
  private static final int MANY_ROUNDS = 100_000;
  private static final int FEW_ROUNDS = 20;
  private static final long MIN_CLOCK_PAUSE_MS = 20;
  private static final long MAX_CLOCK_PAUSE_MS = 500;
  private static final long NEVER = -1;

  /** The thread waits in {@link #countRound}. That causes no reset, and counts as no progress. */
  boolean isPaused;

  /** The thread has read the clock since its last pause ended. A reset does not clear this. */
  boolean hasReadClock;

  /** The rounds until the next pause. It is positive unless `isPaused`. */
  private int roundsLeft = FIRST_ROUNDS;

  /** When the first pause since the last reset began. It is NEVER exactly if `dueMs` is. */
  private long sinceMs = NEVER;

  /** When a pause ends without progress, after `sinceMs`. It moves on only once it has passed. */
  private long dueMs = NEVER;

  /** Call it when the thread waits by itself. */
  void reset() {
    roundsLeft = FIRST_ROUNDS;
    sinceMs = NEVER;
    dueMs = NEVER;
  }

  void countRound(Runner runner) {
    if (--roundsLeft > 0) {
      return;
    }
    if (Carrier.isPinned()) {
      roundsLeft = MANY_ROUNDS;
      return;
    }
    long nowMs = runner.host.nowMs();
    final long seen = runner.threads.progress;
    sinceMs = sinceMs == NEVER ? nowMs : sinceMs;
    if (dueMs <= nowMs) {
      long ageMs = nowMs - sinceMs;
      long clockPauseMs = Math.clamp(ageMs / 2, MIN_CLOCK_PAUSE_MS, MAX_CLOCK_PAUSE_MS);
      dueMs = nowMs + (hasReadClock ? clockPauseMs : 1 + 4 * ageMs);
    }
    isPaused = true;
    runner.threads.await(() -> runner.threads.progress > seen, dueMs - nowMs, "poll");
    roundsLeft = runner.host.nowMs() < dueMs || hasReadClock ? FEW_ROUNDS : MANY_ROUNDS;
    isPaused = false;
    hasReadClock = false;
  }
}
