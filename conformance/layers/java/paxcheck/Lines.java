package paxcheck;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The program's lines that have sent and printed in this step, if `init` asks to explain. */
final class Lines {
  private static final int MAX_LINES = 8;

  final boolean areWanted;

  private final List<Map<String, Object>> entries = new ArrayList<>();

  Lines(boolean areWanted) {
    this.areWanted = areWanted;
  }

  /** Returns the running thread's lines, innermost first, and then those that have started it. */
  List<String> findStack() {
    if (!areWanted) {
      return List.of();
    }
    Threads.Fiber running = Runner.current.threads.running;
    if (running == null) {
      return List.of();
    }
    List<String> own = CallStack.listProgramLines();
    if (own.isEmpty()) {
      return running.answeredLines;
    }
    List<String> earlier = CallStack.isInWorker() ? List.of() : running.startingLines;
    return Stream.concat(own.stream(), earlier.stream()).limit(MAX_LINES).toList();
  }

  /** `field` is "out" or "printed". */
  void add(String field, Object value, List<String> stack) {
    if (!stack.isEmpty()) {
      entries.add(Json.object(field, value, "stack", stack));
    }
  }

  /** Ends the step. Returns null if it has no lines, or if they do not fit. */
  Json.Text take(int maxBytes) {
    if (entries.isEmpty()) {
      return null;
    }
    String list = Json.write(entries);
    entries.clear();
    return list.length() > maxBytes ? null : new Json.Text(list);
  }
}
