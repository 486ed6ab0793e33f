package paxcheck;

import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * The random numbers of one start. Each use has a stream of its own, because the JDK draws some
 * numbers only once for all starts, and that must not shift the others.
 */
final class Chance {
  /** Above every real process id, so that one from another start names no process. */
  private static final int MIN_PROCESS_ID = 5_000_000;

  private static final int PROCESS_ID_COUNT = 1_000_000;

  final long processId;

  private final long seed;
  private final Map<String, SplittableRandom> streams = new HashMap<>();

  Chance(long seed) {
    this.seed = seed;
    processId = MIN_PROCESS_ID + of("process").nextInt(PROCESS_ID_COUNT);
  }

  SplittableRandom of(String use) {
    return streams.computeIfAbsent(
        use, _ -> new SplittableRandom(new SplittableRandom(seed).nextLong() + use.hashCode()));
  }
}
