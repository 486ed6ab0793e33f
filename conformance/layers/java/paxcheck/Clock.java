package paxcheck;

/**
 * The clocks of one start. They stand still within a step, except that no two readings are equal.
 */
final class Clock {
  private static final long EPOCH_MS = 1_700_000_000_000L;

  // Programs make ballots of the time. For real, two machines hardly ever read the same
  // millisecond, and a restart takes some.
  private static final long SKEW_MS_PER_NODE = 1_000_003;
  private static final long RESTART_MS = 2000;

  /** The nodes' monotonic clocks differ by less, and no two readings are ever equal. */
  private static final long SKEW_NANOS_PER_NODE = 10_001;

  private static final long NANOS_PER_READING = 16;
  private static final long UPTIME_MS = 86_400_000;

  final long startEpochMillis;

  private final Host host;
  private long readingCount;

  Clock(Host host) {
    this.host = host;
    startEpochMillis = epochMillis();
  }

  void noteReading() {
    readingCount++;
  }

  /** Returns what System.nanoTime gives the program. The JDK's own calls get {@link #nanos}. */
  long uptimeNanos() {
    long restartsMs = host.hasBoundedDrift ? 0 : RESTART_MS * host.incarnation;
    return (UPTIME_MS + restartsMs + host.nowMs()) * 1_000_000
        + SKEW_NANOS_PER_NODE * host.nodes.indexOf(host.id)
        + NANOS_PER_READING * readingCount;
  }

  long nanos() {
    return host.nowMs() * 1_000_000 + readingCount;
  }

  /** Unless its drift is bounded, this clock also gains a millisecond in each step. */
  long epochMillis() {
    long skew =
        SKEW_MS_PER_NODE * host.nodes.indexOf(host.id)
            + RESTART_MS * host.incarnation
            + host.machine.stepCount;
    return EPOCH_MS + nanos() / 1_000_000 + (host.hasBoundedDrift ? 0 : skew);
  }
}
