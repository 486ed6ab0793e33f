package paxosvectors;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Replays the vector files in paxos-vectors/, or in the folder that PAXOS_VECTORS names. */
class PaxosVectorsTest {
  private static final int SHOWN_FAILURES = 3;

  @TestFactory
  Stream<DynamicTest> passesVectorFile() throws IOException {
    Path folder = Path.of(System.getenv().getOrDefault("PAXOS_VECTORS", "paxos-vectors"));
    assertTrue(Files.isDirectory(folder), "there is no folder " + folder.toAbsolutePath());
    List<Path> paths;
    try (Stream<Path> entries = Files.list(folder)) {
      paths = entries.filter(path -> path.toString().endsWith(".json")).sorted().toList();
    }
    assertFalse(paths.isEmpty(), "no vector files in " + folder.toAbsolutePath());
    return paths.stream()
        .map(path -> dynamicTest(path.getFileName().toString(), () -> replay(path)));
  }

  private static void replay(Path path) throws IOException {
    VectorFile file = VectorFile.load(path);
    Runner.Summary summary = Runner.run(file, Adapter::start, Adapter.ABILITIES);
    String line = file.table().id() + ": " + summary;
    System.out.println(line);
    if (!summary.failures.isEmpty()) {
      Stream<Runner.Failure> shown = summary.failures.stream().limit(SHOWN_FAILURES);
      fail(line + "\n\n" + shown.map(Runner.Failure::text).collect(joining("\n\n")));
    }
    assertTrue(summary.completed > 0, file.table().id() + ": no case was completed");
  }
}
