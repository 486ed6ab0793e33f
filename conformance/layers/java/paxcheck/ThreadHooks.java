package paxcheck;

import java.lang.ref.Cleaner;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.channels.FileChannel;
import java.util.List;
import java.util.Map;
import java.util.TimerTask;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RunnableScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import paxcheck.Patcher.Filters;
import paxcheck.Patcher.Follows;
import paxcheck.Patcher.Replaces;

/** Hands the JDK's threads and their timers to {@link Threads}. */
public final class ThreadHooks {
  private static final String THREAD = "java.lang.Thread";
  private static final String VIRTUAL = "java.lang.VirtualThread";
  private static final String GROUP = "java.lang.ThreadGroup";
  private static final String SCHEDULER = "java.util.concurrent.ScheduledThreadPoolExecutor";

  private ThreadHooks() {}

  private static Threads threads() {
    return Runner.current.threads;
  }

  @Replaces(THREAD)
  public static void start(Thread thread) {
    // The JDK's own housekeeping would outlive the node.
    if (!thread.getClass().getName().equals("jdk.internal.misc.InnocuousThread")) {
      threads().start(thread);
    }
  }

  @Replaces(THREAD)
  public static void start(Thread thread, Object container) {
    start(thread);
  }

  @Replaces(THREAD)
  public static void interrupt(Thread thread) {
    threads().fiberOf(thread).virtual.interrupt();
  }

  @Replaces(GROUP)
  public static void interrupt(ThreadGroup group) {
    listThreadsOf(group).forEach(Thread::interrupt);
  }

  @Replaces(THREAD)
  public static boolean isInterrupted(Thread thread) {
    return threads().fiberOf(thread).virtual.isInterrupted();
  }

  @Replaces(THREAD)
  public static boolean alive(Thread thread) {
    return threads().fiberOf(thread).isAlive;
  }

  @Replaces(THREAD)
  public static Thread.State threadState(Thread thread) {
    return threads().fiberOf(thread).virtual.getState();
  }

  @Replaces(THREAD)
  public static long threadId(Thread thread) {
    return threads().fiberOf(thread).id;
  }

  /** A new thread inherits this from the one that the JDK sees, which is always a daemon. */
  @Follows(THREAD + ".isDaemon")
  public static boolean asShownDaemon(boolean isDaemon, Thread thread) {
    Thread shown = threads().shownFor(thread);
    return shown == thread ? isDaemon : shown.isDaemon();
  }

  @Follows(THREAD + ".getThreadGroup")
  public static ThreadGroup asShownGroup(ThreadGroup group, Thread thread) {
    Thread shown = threads().shownFor(thread);
    return shown == thread ? group : shown.getThreadGroup();
  }

  @Follows(THREAD + ".getStackTrace")
  public static StackTraceElement[] withRunningFrames(StackTraceElement[] frames, Thread thread) {
    return thread.isVirtual() ? frames : CallStack.traceOf(threads().fiberOf(thread).virtual);
  }

  private static List<Thread> listThreadsOf(ThreadGroup group) {
    return threads().listProgramThreads().stream()
        .filter(thread -> !thread.isVirtual() && group.parentOf(thread.getThreadGroup()))
        .toList();
  }

  @Replaces(GROUP)
  public static int activeCount(ThreadGroup group) {
    return listThreadsOf(group).size();
  }

  @Replaces(GROUP)
  public static int enumerate(ThreadGroup group, Thread[] into, boolean recurses) {
    int count = 0;
    for (Thread thread : listThreadsOf(group)) {
      if (count < into.length && (recurses || thread.getThreadGroup() == group)) {
        into[count++] = thread;
      }
    }
    return count;
  }

  @Replaces(THREAD)
  public static Map<Thread, StackTraceElement[]> getAllStackTraces() {
    return threads().listProgramThreads().stream()
        .filter(thread -> !thread.isVirtual())
        .collect(Collectors.toMap(thread -> thread, Thread::getStackTrace));
  }

  @Replaces(THREAD)
  public static String genThreadName() {
    return "Thread-" + threads().nameCount++;
  }

  @Replaces(THREAD)
  public static void setDefaultUncaughtExceptionHandler(Thread.UncaughtExceptionHandler handler) {
    Runner.current.failures.handler = handler;
  }

  @Replaces(THREAD)
  public static Thread.UncaughtExceptionHandler getDefaultUncaughtExceptionHandler() {
    Failures failures = Runner.current.failures;
    return failures.handler == null ? (_, error) -> failures.judge(error) : failures.handler;
  }

  @Filters("java.util.concurrent.locks.LockSupport.unpark")
  public static Thread unparking(Thread thread) {
    return thread == null ? null : threads().fiberOf(thread).virtual;
  }

  @Replaces(value = VIRTUAL, always = true)
  public static void externalSubmitRunContinuationOrThrow(Thread thread) {
    threads().admit(thread);
  }

  @Replaces(value = VIRTUAL, always = true)
  public static void submitRunContinuation(Thread thread, Executor scheduler, boolean retries) {
    threads().resume(thread);
  }

  @Replaces(value = VIRTUAL, always = true)
  public static Future<?> schedule(Thread thread, Runnable wake, long delay, TimeUnit unit) {
    return threads().alarms.schedule(wake, unit.toNanos(delay), threads().running);
  }

  /** {@link Carrier#unblockAll} does this. */
  @Replaces(value = VIRTUAL, always = true)
  public static void unblockVirtualThreads() {}

  @Replaces(VIRTUAL)
  public static void parkOnCarrierThread(Thread thread, boolean isTimed, long nanos) {
    throw Runner.current.failures.limit(
        "a wait inside a static initializer. Move it into a method");
  }

  /** An interrupt wakes each thread at the end of a run, but the program should not handle it. */
  @Filters({
    VIRTUAL + ".park",
    VIRTUAL + ".parkNanos",
    "java.lang.Object.wait",
    "java.lang.InterruptedException.<init>"
  })
  public static void waiting() {
    threads().stopIfOver();
  }

  @Filters({VIRTUAL + ".parkNanos", "java.lang.Object.wait"})
  public static void waitingForTime() {
    Lines lines = Runner.current.host.lines;
    if (lines.areWanted) {
      threads().running.waitLines = lines.findWait();
    }
  }

  @Follows(SCHEDULER + "$ScheduledFutureTask.getDelay")
  public static void awaitingTask(long delay, Object task, TimeUnit unit) {
    Runner.current.host.lines.noteTask(task);
  }

  @Filters(SCHEDULER + ".delayedExecute")
  public static RunnableScheduledFuture<?> scheduling(RunnableScheduledFuture<?> task) {
    Runner.current.host.lines.noteTask(task);
    return task;
  }

  @Follows("java.util.TaskQueue.getMin")
  public static void awaitingTask(TimerTask task, Object queue) {
    Runner.current.host.lines.noteTask(task);
  }

  @Filters("java.util.Timer.sched")
  public static TimerTask scheduling(TimerTask task) {
    Runner.current.host.lines.noteTask(task);
    return task;
  }

  @Filters(VIRTUAL + ".sleepNanos")
  public static void sleeping() {
    threads().stopIfOver();
    threads().running.waitKind = Alarms.SLEEP;
  }

  /** A class's default serialVersionUID depends on these, and messages and files contain it. */
  @Follows("java.lang.reflect.Method.getModifiers")
  public static int withSynchronized(int modifiers, Method method) {
    return modifiers | (SynchronizedMethod.wasSynchronized(method) ? Modifier.SYNCHRONIZED : 0);
  }

  /** The collector must not stop a Timer or an executor at a time that does not repeat. */
  @Replaces("java.lang.ref.Cleaner")
  public static Cleaner.Cleanable register(Cleaner cleaner, Object object, Runnable action) {
    var once = new FutureTask<Void>(action, null);
    if (object instanceof FileChannel && !Disk.isBypassed()) {
      Runner.current.cleaners.add(once);
    }
    return once::run;
  }
}
