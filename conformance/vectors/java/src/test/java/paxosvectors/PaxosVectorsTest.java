package paxosvectors;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Replays the vector files in paxos-vectors/, or in the folder that PAXOS_VECTORS names. */
class PaxosVectorsTest {
  @TestFactory
  Stream<DynamicTest> passesVectorFile() throws IOException {
    Path folder = Path.of(System.getenv().getOrDefault("PAXOS_VECTORS", "paxos-vectors"));
    assertTrue(Files.isDirectory(folder), "there is no folder " + folder.toAbsolutePath());
    List<VectorFile> files = new ArrayList<>(loadAll(folder));
    if (Files.isDirectory(folder.resolve("colocated"))) {
      files.addAll(loadAll(folder.resolve("colocated")));
    }
    assertFalse(files.isEmpty(), "no vector files in " + folder.toAbsolutePath());
    return Stream.concat(
        files.stream().map(file -> dynamicTest(file.table().id() + ".json", () -> replay(file))),
        Stream.of(dynamicTest("the declared abilities exist", () -> printSkips(files))));
  }

  private static List<VectorFile> loadAll(Path folder) throws IOException {
    List<VectorFile> files = new ArrayList<>();
    try (Stream<Path> entries = Files.list(folder)) {
      for (Path path :
          entries
              .filter(path -> path.getFileName().toString().matches("[^.].*\\.json"))
              .sorted()
              .toList()) {
        files.add(VectorFile.load(path));
      }
    }
    return files;
  }

  private static void printSkips(List<VectorFile> files) {
    VectorFile.describeSkips(files, Adapter.ABILITIES).forEach(System.out::println);
  }

  private static void replay(VectorFile file) {
    Runner.Summary summary = Runner.run(file, Adapter::start, Adapter.ABILITIES);
    String line = file.table().id() + ": " + summary;
    System.out.println(line);
    if (!summary.failures.isEmpty()) {
      Stream<Runner.Failure> shown = summary.firstOfEachRule().stream();
      fail(line + "\n\n" + shown.map(Runner.Failure::text).collect(joining("\n\n")));
    }
    assertTrue(summary.completed > 0, file.table().id() + ": no case was completed");
  }
}
