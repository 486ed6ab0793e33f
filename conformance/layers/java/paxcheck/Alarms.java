package paxcheck;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** Turns the time limits of waiting threads into the simulator's timers. */
final class Alarms {
  static final String ANY_WAIT = "wait";
  static final String SLEEP = "sleep";
  static final String SELECT = "select";

  /** A longer wait is meant to last for ever. */
  private static final long MAX_MS = 100_000_000_000L;

  private static final class Alarm extends FutureTask<Void> {
    final long deadlineMs;
    final String kind;
    final List<String> lines;
    String name;

    Alarm(Runnable wake, long deadlineMs, Threads.Fiber waiter) {
      super(wake, null);
      this.deadlineMs = deadlineMs;
      kind = waiter.waitKind;
      lines = waiter.waitLines;
    }
  }

  private final Runner runner;
  private final List<Alarm> alarms = new ArrayList<>();

  Alarms(Runner runner) {
    this.runner = runner;
  }

  /** The JDK cancels the result if the wait ends early. */
  Future<?> schedule(Runnable wake, long nanos, Threads.Fiber waiter) {
    long delayMs = Math.max(1, Math.ceilDiv(nanos, 1_000_000));
    var alarm = new Alarm(wake, runner.host.nowMs() + delayMs, waiter);
    if (delayMs <= MAX_MS) {
      alarms.add(alarm);
    }
    return alarm;
  }

  boolean ringsBefore(long timeMs) {
    return alarms.stream().anyMatch(alarm -> !alarm.isDone() && alarm.deadlineMs < timeMs);
  }

  /** Sets a timer for each new wait that outlasts this step. */
  void updateTimers() {
    Set<String> taken = new HashSet<>();
    for (Alarm alarm : alarms) {
      if (alarm.isDone()) {
        runner.host.cancelTimer(alarm.name);
      } else {
        taken.add(alarm.name);
      }
    }
    alarms.removeIf(Alarm::isDone);
    for (Alarm alarm : alarms) {
      if (alarm.name == null) {
        // Reuses a dead timer's name, because the simulator can only replace timers.
        for (int number = 1; !taken.add(alarm.name = alarm.kind + "-" + number); ) {
          number++;
        }
        runner.host.setTimer(alarm.name, alarm.deadlineMs - runner.host.nowMs(), () -> ring(alarm));
      }
    }
  }

  private void ring(Alarm alarm) {
    if (alarm.kind.equals(SELECT)) {
      runner.failures.hasLoopTimedOut = true;
    } else {
      runner.failures.mayHaveLostCall |= runner.host.hasSent || !alarm.kind.equals(SLEEP);
    }
    runner.host.lines.add("fired", true, alarm.lines);
    alarm.run();
  }
}
