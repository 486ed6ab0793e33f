package paxcheck;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The program's lines behind this step's messages, prints and timer, if `init` asks to explain. */
final class Lines {
  private static final int MAX_LINES = 8;

  final boolean areWanted;

  private final List<Map<String, Object>> entries = new ArrayList<>();

  /**
   * The tasks of executors and timers. To hash one would change the order of the program's sets.
   */
  private final List<Map.Entry<Object, List<String>>> tasks = new ArrayList<>();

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

  /** Like {@link #findStack}. For an event loop, it adds the lines that have handed it the work. */
  List<String> findSender() {
    Threads.Fiber running = Runner.current.threads.running;
    if (!areWanted || running == null) {
      return List.of();
    }
    List<String> own = CallStack.listProgramLines();
    List<String> handed = running.cause.lines();
    if (own.isEmpty()) {
      return running.answeredLines.isEmpty() ? handed : running.answeredLines;
    }
    return running.isEventLoop
        ? Stream.concat(own.stream(), handed.stream()).limit(MAX_LINES).toList()
        : findStack();
  }

  /** Also names a wait of the adapter, and a worker's wait for a task. */
  List<String> findWait() {
    String line = CallStack.findOwnLine();
    if (line.isEmpty()) {
      return Runner.current.threads.running.taskLines;
    }
    return CallStack.listProgramLines().isEmpty() ? List.of(line) : findStack();
  }

  /** A worker looks at a task before it waits for it, but the thread that schedules it is first. */
  void noteTask(Object task) {
    if (!areWanted) {
      return;
    }
    for (var known : tasks.reversed()) {
      if (known.getKey() == task) {
        Runner.current.threads.running.taskLines = known.getValue();
        return;
      }
    }
    tasks.add(Map.entry(task, findWait()));
  }

  /** `field` is "out", "printed" or "fired". */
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
