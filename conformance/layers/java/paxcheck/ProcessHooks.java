package paxcheck;

import java.time.Instant;
import java.util.Optional;
import paxcheck.Patcher.Filters;
import paxcheck.Patcher.Follows;
import paxcheck.Patcher.Replaces;

/** Gives each start its own process id and starting time. */
public final class ProcessHooks {
  private static final String HANDLE = "java.lang.ProcessHandleImpl";
  private static final String RUNTIME = "sun.management.RuntimeImpl";

  private ProcessHooks() {}

  @Follows(HANDLE + ".pid")
  public static long showingId(long id, Object process) {
    return process.equals(ProcessHandle.current()) ? Runner.current.chance.processId : id;
  }

  @Filters(HANDLE + ".get")
  public static long findingId(long id) {
    return id == Runner.current.chance.processId ? Server.PROCESS_ID : id;
  }

  @Replaces(HANDLE)
  public static String toString(ProcessHandle process) {
    return Long.toString(process.pid());
  }

  @Replaces(HANDLE)
  public static int hashCode(ProcessHandle process) {
    return Long.hashCode(process.pid());
  }

  @Replaces(HANDLE + "$Info")
  public static Optional<Instant> startInstant(Object info) {
    return Optional.of(Instant.ofEpochMilli(Runner.current.clock.startEpochMillis));
  }

  @Replaces(RUNTIME)
  public static String getName(Object runtime) {
    return Runner.current.chance.processId + "@" + Runner.current.node.hostname;
  }

  @Replaces(RUNTIME)
  public static long getStartTime(Object runtime) {
    return Runner.current.clock.startEpochMillis;
  }

  @Replaces(RUNTIME)
  public static long getUptime(Object runtime) {
    return ProgramHooks.currentTimeMillis() - getStartTime(runtime);
  }
}
