import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Tests the program under partitions, crashes and message faults. Run it at your project's root, as
 * {@code java paxos-program/ProgramTest.java}. To keep a failure as a regression test, move
 * paxos-failure.json into paxos-schedules/.
 */
public class ProgramTest {
  private static final String ADAPTER = "paxos-program/PaxosAdapter.java";

  public static void main(String[] arguments) throws IOException, InterruptedException {
    File[] found =
        new File("paxos-schedules").listFiles((folder, name) -> name.matches("[^.].*\\.json"));
    File[] schedules = found == null ? new File[0] : found;
    Arrays.sort(schedules);
    boolean hasPassed = true;
    for (File schedule : schedules) {
      hasPassed &= drive(schedule.getName(), "--replay", schedule.getPath());
    }
    // If your program has a fixed number of nodes, add "--nodes" and that number.
    hasPassed &= drive("search", "--random-runs", "600", "--save", "paxos-failure.json");
    System.exit(hasPassed ? 0 : 1);
  }

  private static boolean drive(String name, String... options)
      throws IOException, InterruptedException {
    String paxcheck = System.getenv().getOrDefault("PAXCHECK", "npx --no paxcheck");
    List<String> command = new ArrayList<>(List.of("sh", "-c", paxcheck + " drive \"$@\"", "sh"));
    command.addAll(List.of("--program", ADAPTER, "--strict"));
    command.addAll(List.of(options));
    boolean hasPassed = new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
    System.out.println((hasPassed ? "PASS " : "FAIL ") + name);
    return hasPassed;
  }
}
