package paxcheck;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;

/** Begins and ends the program of one start, as the command {@code java} does. */
final class Launcher {
  final List<Thread> shutdownHooks = new ArrayList<>();
  boolean hasExited;

  /** How many programs the adapter has run in this start. */
  int mainCount;

  private final Runner runner;

  /** True once `start` has run a main method, and until the last thread that is no daemon ends. */
  private boolean endsWithThreads;

  private boolean isShuttingDown;

  Launcher(Runner runner) {
    this.runner = runner;
  }

  /** Returns the call of a class's main method. */
  Node.Action prepare(String className, String[] arguments) throws ReflectiveOperationException {
    if (runner.loader.getResource(className.replace('.', '/') + ".class") == null) {
      throw new ClassNotFoundException(
          "There is no class "
              + className
              + ". Give its name with its package, and add a line //SOURCES or //CLASSPATH to the"
              + " adapter.");
    }
    Class<?> type = runner.loader.loadClass(className);
    Method main = findMain(type);
    main.setAccessible(true);
    Object[] values = main.getParameterCount() == 0 ? new Object[0] : new Object[] {arguments};
    mainCount++;
    endsWithThreads |= runner.threads.running.isStart;
    return () -> main.invoke(Modifier.isStatic(main.getModifiers()) ? null : create(type), values);
  }

  private static Method findMain(Class<?> type) throws ReflectiveOperationException {
    Class<?> finder = Class.forName("jdk.internal.misc.MethodFinder");
    Method find = finder.getMethod("findMainMethod", Class.class);
    find.setAccessible(true);
    if (find.invoke(null, type) instanceof Method main) {
      return main;
    }
    throw new NoSuchMethodException("The class " + type.getName() + " has no main method.");
  }

  private static Object create(Class<?> type) throws ReflectiveOperationException {
    var constructor = type.getDeclaredConstructor();
    constructor.setAccessible(true);
    return constructor.newInstance();
  }

  /** Call it when all threads wait. Returns true if the program begins to end. */
  boolean endIfDone() {
    Threads threads = runner.threads;
    boolean mayEnd = endsWithThreads && runner.hasStarted && !isShuttingDown && !hasExited;
    if (!mayEnd || threads.hasProgramThread(false) || runner.rmi.hasExports()) {
      return false;
    }
    endsWithThreads = false;
    // If `main` has left nothing behind, it was only a preparation for the adapter's handlers.
    if (!threads.hasProgramThread(true) && !runner.tcp.hasSockets()) {
      return false;
    }
    Console.notify("the program ends, since `main` has ended and all other threads are daemons.");
    runner.launch(() -> exit(0), false);
    return true;
  }

  /** True if the running thread is about to end anyway, while hooks close what it uses. */
  boolean isCuttingOff() {
    Thread thread = runner.threads.running.shown;
    return hasExited || (isShuttingDown && !shutdownHooks.contains(thread));
  }

  /** Runs the shutdown hooks, and then halts. */
  void exit(int status) {
    if (!isShuttingDown && !runner.threads.isOver) {
      isShuttingDown = true;
      runner.failures.noteExit(status);
      List<Thread> hooks = List.copyOf(shutdownHooks);
      hooks.forEach(Thread::start);
      List<Threads.Fiber> fibers = hooks.stream().map(runner.threads::fiberOf).toList();
      runner.threads.await(() -> fibers.stream().noneMatch(fiber -> fiber.isAlive), 0, "exit");
      stop();
    }
    waitForGood();
  }

  void halt(int status) {
    if (!runner.threads.isOver) {
      runner.failures.noteExit(status);
      stop();
    }
    waitForGood();
  }

  private void stop() {
    hasExited = true;
    runner.threads.killAll();
    runner.tcp.closeAll();
  }

  private void waitForGood() {
    runner.threads.await(() -> false, 0, "exit");
  }
}
