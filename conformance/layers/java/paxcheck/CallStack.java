package paxcheck;

import java.lang.StackWalker.Option;
import java.lang.StackWalker.StackFrame;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** What the running thread's frames say about where it is. */
final class CallStack {
  private static final StackWalker WALKER =
      StackWalker.getInstance(Set.of(Option.RETAIN_CLASS_REFERENCE, Option.SHOW_REFLECT_FRAMES));

  /**
   * The classes that only pass on a call of the program. Any other part of the JDK may hold a lock
   * that all nodes share, or fill a cache, which a later run would not do again.
   */
  private static final Pattern INTERMEDIARIES =
      Pattern.compile(
          "(paxcheck|jdk\\.internal\\.(reflect|vm|misc\\.ScopedMemoryAccess|foreign)"
              + "|java\\.(io|net|nio|rmi)|sun\\.rmi\\.transport"
              + "|java\\.lang\\.(reflect|Thread|VirtualThread|Iterable|ScopedValue)"
              + "|java\\.util\\.(concurrent|function|stream|zip\\.\\w+Stream)"
              + "|java\\.util\\.(?!Currency|ResourceBundle|ServiceLoader|TimeZone)[A-Z]\\w*"
              + "|sun\\.nio\\.(ch|cs|fs\\.\\w+(FileSystem|Provider|Dispatcher|ChannelFactory))"
              + "|sun\\.net\\.(NetworkClient|www\\.(http|protocol\\.http)))\\b.*");

  /** The JVM itself calls these, and cannot set their thread aside. */
  private static final Set<String> PINNING_METHODS = Set.of("<clinit>", "loadClass");

  /** {@link #traceOf}, its call of getStackTrace, and the hook that calls it. */
  private static final int FRAMES_OF_HOOK = 3;

  private static final Set<String> WORKERS =
      Set.of("java.util.concurrent.ThreadPoolExecutor$Worker", "java.util.TimerThread");

  private CallStack() {}

  /** Returns the innermost line outside the JDK and all jars, as in Node.java:41, or else "". */
  static String findOwnLine() {
    return WALKER
        .walk(frames -> frames.filter(CallStack::isOwn).findFirst())
        .map(CallStack::lineOf)
        .orElse("");
  }

  /** Returns all such lines outside the adapter. */
  static List<String> listProgramLines() {
    Adapter adapter = Runner.current.adapter;
    return WALKER.walk(frames ->
        frames
            .filter(frame -> isOwn(frame) && !adapter.declares(frame.getClassName()))
            .map(CallStack::lineOf)
            .toList());
  }

  /** A worker runs many tasks, so the line that has started it says nothing about this one. */
  static boolean isInWorker() {
    return WALKER.walk(frames -> frames.map(StackFrame::getClassName).anyMatch(WORKERS::contains));
  }

  private static String lineOf(StackFrame frame) {
    return frame.getFileName() + ":" + frame.getLineNumber();
  }

  private static boolean isOwn(StackFrame frame) {
    Class<?> type = frame.getDeclaringClass();
    return Loader.owns(type)
        && !Loader.isFromJar(type.getName())
        && frame.getFileName() != null
        && frame.getLineNumber() > 0;
  }

  /** Returns the frames that a real thread would have in place of this virtual one. */
  static StackTraceElement[] traceOf(Thread virtual) {
    List<StackTraceElement> frames = List.of(virtual.getStackTrace());
    if (virtual == Thread.currentThread()) {
      frames = frames.subList(FRAMES_OF_HOOK, frames.size());
    }
    // A program's `main` is the first frame of its thread, and any other thread begins with `run`.
    boolean isMain = frames.stream().anyMatch(frame -> isOf(Launcher.class, frame));
    int end = frames.size();
    while (end > 0 && !(isMain ? Loader.owns(frames.get(end - 1)) : isRun(frames.get(end - 1)))) {
      end--;
    }
    return frames.subList(0, end).toArray(StackTraceElement[]::new);
  }

  private static boolean isOf(Class<?> type, StackTraceElement frame) {
    return frame.getClassName().equals(type.getName());
  }

  private static boolean isRun(StackTraceElement frame) {
    return frame.getMethodName().equals("run")
        && !frame.getClassName().matches("java\\.lang\\.VirtualThread.*|jdk\\.internal\\..*");
  }

  /** Returns the class that asks, directly or through the JDK's own class loaders. */
  static Class<?> findUserOfLoader() {
    return WALKER
        .walk(frames ->
            frames
                .<Class<?>>map(StackFrame::getDeclaringClass)
                .filter(type -> Loader.owns(type) || !isLoaderOrHook(type))
                .findFirst())
        .orElse(Object.class);
  }

  private static boolean isLoaderOrHook(Class<?> type) {
    return ClassLoader.class.isAssignableFrom(type) || type.getPackageName().equals("paxcheck");
  }

  static boolean allowsPause() {
    return WALKER.walk(frames -> frames.allMatch(CallStack::allowsPause));
  }

  private static boolean allowsPause(StackFrame frame) {
    return !frame.isNativeMethod()
        && !PINNING_METHODS.contains(frame.getMethodName())
        && (Loader.owns(frame.getDeclaringClass())
            || INTERMEDIARIES.matcher(frame.getClassName()).matches());
  }
}
