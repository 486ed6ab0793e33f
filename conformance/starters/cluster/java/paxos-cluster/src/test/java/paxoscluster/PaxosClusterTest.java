package paxoscluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** To keep a failure as a regression test, move paxos-failure.json into paxos-schedules/. */
class PaxosClusterTest {
  @Test
  void conformsUnderFaults() throws IOException, InterruptedException {
    drive("--random-runs", "600", "--max-schedules", "120", "--save", "paxos-failure.json");
  }

  @TestFactory
  List<DynamicTest> passesSavedSchedules() throws IOException {
    Path folder = Path.of("paxos-schedules");
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(path -> !path.getFileName().toString().startsWith("."))
          .map(Path::toString)
          .filter(file -> file.endsWith(".json"))
          .sorted()
          .map(file -> dynamicTest(file, () -> drive("--replay", file)))
          .toList();
    }
  }

  private static void drive(String... options) throws IOException, InterruptedException {
    List<String> arguments = new ArrayList<>(List.of("drive", "--role", "cluster", "--strict"));
    arguments.addAll(List.of(options));
    arguments.add("--");
    arguments.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    arguments.add("-ea");
    // In a test this short, the optimising compiler costs more time than it saves.
    arguments.add("-XX:TieredStopAtLevel=1");
    arguments.addAll(
        List.of("-cp", System.getProperty("java.class.path"), PaxosNode.class.getName()));
    Process process = paxcheck(arguments).redirectErrorStream(true).start();
    String report = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), report);
    System.out.print(report);
  }

  private static ProcessBuilder paxcheck(List<String> arguments) {
    String command = System.getenv().getOrDefault("PAXCHECK", "npx --no paxcheck");
    if (System.getProperty("os.name").startsWith("Windows")) {
      // Only cmd finds npx.cmd. The variable keeps the quotes from being escaped.
      var builder = new ProcessBuilder("cmd", "/C", "%PAXCHECK_LINE%");
      builder
          .environment()
          .put("PAXCHECK_LINE", command + " \"" + String.join("\" \"", arguments) + "\"");
      return builder;
    }
    var builder = new ProcessBuilder("sh", "-c", command + " \"$@\"", "sh");
    builder.command().addAll(arguments);
    return builder;
  }
}
