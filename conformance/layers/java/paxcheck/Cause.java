package paxcheck;

import java.util.List;

/**
 * The thread that has started or woken another. An event loop dials and writes on its behalf.
 *
 * @param isClient true if that was a client's thread, or one that such a thread had woken
 * @param lines the program's lines in it, if the answer is to name them
 */
record Cause(boolean isClient, List<String> lines) {
  /** A message or a timer. */
  static final Cause NONE = new Cause(false, List.of());

  static Cause ofRunningThread() {
    Runner runner = Runner.current;
    Threads.Fiber running = runner.threads.running;
    return running == null
        ? NONE
        : new Cause(running.isClient || running.cause.isClient, runner.host.lines.findSender());
  }

  /** Of two senders, it keeps only the frames that they share. `other` may be null. */
  Cause and(Cause other) {
    if (other == null) {
      return this;
    }
    List<String> shared = lines.isEmpty() ? other.lines : lines;
    for (int depth = 0; depth < Math.min(shared.size(), other.lines.size()); depth++) {
      if (!shared.get(depth).equals(other.lines.get(depth))) {
        shared = shared.subList(0, depth);
      }
    }
    return new Cause(isClient || other.isClient, shared);
  }
}
