package paxcheck;

import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * The random numbers of one start. Each use has a stream of its own, because the JDK draws some
 * numbers only once for all starts, and that must not shift the others.
 */
final class Chance {
  private final long seed;
  private final Map<String, SplittableRandom> streams = new HashMap<>();

  Chance(long seed) {
    this.seed = seed;
  }

  SplittableRandom of(String use) {
    return streams.computeIfAbsent(
        use, _ -> new SplittableRandom(new SplittableRandom(seed).nextLong() + use.hashCode()));
  }
}
