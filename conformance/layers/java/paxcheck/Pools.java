package paxcheck;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Delayed;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Runs each task of a ForkJoinPool in a thread of its own, since all nodes share the common pool.
 */
final class Pools {
  private final Threads threads;
  private final Lock lock = new ReentrantLock();
  private final Condition change = lock.newCondition();

  /** These wait until their task is due. */
  private final Set<Threads.Fiber> delayed = new HashSet<>();

  private final Set<ForkJoinPool> stopped = new HashSet<>();

  Pools(Threads threads) {
    this.threads = threads;
  }

  /** A pool that is shut down still takes the tasks that its own tasks submit. */
  void submit(ForkJoinPool pool, ForkJoinTask<?> task) {
    if (threads.running.pool != pool) {
      refuseIfShutDown(pool);
    }
    launch(pool, () -> execute(task));
  }

  void fork(ForkJoinTask<?> task) {
    ForkJoinPool own = threads.running.pool;
    launch(own == null ? ForkJoinPool.commonPool() : own, () -> execute(task));
  }

  void schedule(ForkJoinPool pool, ForkJoinTask<?> task) {
    refuseIfShutDown(pool);
    long dueNanos = findDueNanos(task);
    launch(
        pool,
        () -> {
          if (awaitTurn(task, dueNanos, () -> stopped.contains(pool))) {
            execute(task);
          }
        });
  }

  /** As in the JDK, a negative period counts from the end of each round. */
  void repeat(ForkJoinPool pool, ForkJoinTask<?> task, Runnable round, long periodNanos) {
    refuseIfShutDown(pool);
    long firstNanos = findDueNanos(task);
    launch(
        pool,
        () -> {
          try {
            for (long due = firstNanos; awaitTurn(task, due, pool::isShutdown); ) {
              round.run();
              due = periodNanos < 0 ? SystemHooks.nanoTime() - periodNanos : due + periodNanos;
            }
          } catch (Throwable error) {
            task.completeExceptionally(error);
          }
        });
  }

  private static long findDueNanos(ForkJoinTask<?> task) {
    return SystemHooks.nanoTime() + ((Delayed) task).getDelay(TimeUnit.NANOSECONDS);
  }

  /** Returns false if the task has been cancelled, which dropping it also does. */
  private boolean awaitTurn(ForkJoinTask<?> task, long dueNanos, BooleanSupplier isDropped) {
    threads.running.taskLines = threads.running.startingLines;
    long delayMs = Math.max(1, Math.ceilDiv(dueNanos - SystemHooks.nanoTime(), 1_000_000));
    delayed.add(threads.running);
    noteChange();
    boolean isOff =
        threads.await(() -> task.isDone() || isDropped.getAsBoolean(), delayMs, Alarms.ANY_WAIT);
    delayed.remove(threads.running);
    if (isOff) {
      task.cancel(false);
    }
    return !isOff;
  }

  /** `quietlyInvoke` would wait for good for a CompletableFuture's task, which is never done. */
  private static void execute(ForkJoinTask<?> task) {
    try {
      Method run = ForkJoinTask.class.getDeclaredMethod("doExec");
      run.setAccessible(true);
      run.invoke(task);
    } catch (InvocationTargetException wrapper) {
      Runner.current.failures.judge(wrapper.getCause());
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException("This build of the JDK is not supported.", error);
    }
  }

  private static void refuseIfShutDown(ForkJoinPool pool) {
    if (pool.isShutdown()) {
      throw new RejectedExecutionException();
    }
  }

  private void launch(ForkJoinPool pool, Runnable body) {
    Runnable work =
        () -> {
          body.run();
          threads.running.pool = null;
          noteChange();
        };
    threads.launch(work, true).pool = pool;
  }

  void noteChange() {
    lock.lock();
    change.signalAll();
    lock.unlock();
  }

  private List<Threads.Fiber> listWorkers(ForkJoinPool pool) {
    return threads.listFibers(one -> one.pool == pool);
  }

  void stop(ForkJoinPool pool) {
    stopped.add(pool);
    listWorkers(pool).forEach(one -> one.virtual.interrupt());
    noteChange();
  }

  /** A task may ask this about its own pool. */
  boolean isQuiescent(ForkJoinPool pool) {
    return listWorkers(pool).stream()
        .allMatch(one -> one == threads.running || delayed.contains(one));
  }

  boolean isTerminated(ForkJoinPool pool) {
    return pool.isShutdown() && listWorkers(pool).isEmpty();
  }

  boolean await(BooleanSupplier condition, long nanos) throws InterruptedException {
    lock.lock();
    try {
      for (long left = nanos; left > 0 && !condition.getAsBoolean(); ) {
        left = change.awaitNanos(left);
      }
      return condition.getAsBoolean();
    } finally {
      lock.unlock();
    }
  }
}
