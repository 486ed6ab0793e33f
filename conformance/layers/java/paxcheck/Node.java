package paxcheck;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What an adapter sees of one start of a node. */
public final class Node {
  /** Code that may wait, and throw anything. */
  public interface Action {
    void run() throws Exception;
  }

  /** Like {@link Action}, for a request's value or a printed line. */
  public interface Handler {
    void handle(String text) throws Exception;
  }

  public final String id;
  public final List<String> nodes;
  public final int index;
  public final int count;

  /** Makes a client's request, and may wait for the answer. Two may overlap. */
  public Handler onRequest;

  /** Gets each line of standard output and standard error. */
  public Handler onPrint;

  /** Runs whenever all threads wait, to look for decisions. */
  public Action onStep;

  /** The name or address under which this node appears to itself and to its peers. */
  public String hostname = "localhost";

  private final Runner runner;
  private final Set<String> decisions = new HashSet<>();

  Node(Runner runner) {
    this.runner = runner;
    id = runner.host.id;
    nodes = runner.host.nodes;
    index = nodes.indexOf(id);
    count = nodes.size();
  }

  /** Does what {@code java mainClass arguments} would, and returns once all threads wait. */
  public void run(String mainClass, Object... arguments) throws ReflectiveOperationException {
    String[] words = Arrays.stream(arguments).map(String::valueOf).toArray(String[]::new);
    Action main = runner.launcher.prepare(mainClass, words);
    runner.client.runsScripts |= runner.threads.running.isRequest;
    spawn(main);
  }

  /** Runs an action in a new thread, and returns once all threads wait. */
  public void spawn(Action action) {
    if (runner.launcher.hasExited) {
      return;
    }
    boolean isRequest = runner.threads.running.isRequest;
    runner.launch(
        () -> {
          runner.threads.running.isRequest = isRequest;
          runner.threads.running.cause = Cause.NONE;
          action.run();
        },
        false);
    runner.threads.awaitRest();
  }

  /** Writes a line to standard input. */
  public void type(String line) {
    runner.console.type(line);
  }

  /** Reports a decision, unless the value is null or this start has reported it. */
  public void decided(Object value) {
    reportOnce(value, Json.object("kind", "decided"));
  }

  /** Like {@link #decided(Object)}, for a slot of a replicated log. */
  public void decided(Object value, long slot) {
    reportOnce(value, Json.object("kind", "decided", "slot", slot));
  }

  private void reportOnce(Object value, Map<String, Object> event) {
    event.put("value", value);
    if (value != null && decisions.add(Json.write(event))) {
      if (runner.host.isAtFirstStart()) {
        runner.disk.refuseOldState();
      }
      runner.host.report(event);
      runner.client.noteDecision();
    }
  }

  /** Reports any other event, with its fields as alternating names and values. */
  public void report(String kind, Object... fields) {
    Map<String, Object> event = Json.object("kind", kind);
    event.putAll(Json.object(fields));
    runner.host.report(event);
  }

  /** Returns the objects of one of the program's classes, even if their constructor still runs. */
  public <T> List<T> instances(Class<T> type) {
    return runner.loader.instancesOf(type);
  }

  /** Reads a field, even a private one. A Class stands for its static fields. */
  @SuppressWarnings("unchecked")
  public <T> T field(Object owner, String name) throws ReflectiveOperationException {
    Class<?> first = owner instanceof Class<?> given ? given : owner.getClass();
    for (Class<?> type = first; type != null; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (field.getName().equals(name) && field.trySetAccessible()) {
          return (T) field.get(Modifier.isStatic(field.getModifiers()) ? null : owner);
        }
      }
    }
    throw new NoSuchFieldException(first.getName() + " has no field " + name);
  }

  /** Gives this node a file, unless an earlier start has done so. */
  public void write(String path, String text) throws IOException {
    runner.disk.provide(path, text);
  }

  /** Lets this node begin with its own copy of files that the program changes. */
  public void copy(String... paths) {
    Arrays.stream(paths).forEach(runner.disk::copyTree);
  }

  /** Hides the project's files that match, such as the state of a real run. */
  public void hide(String... patterns) {
    Arrays.stream(patterns).forEach(runner.disk::hideMatching);
  }
}
