package paxostrace;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Logs what a node of a Paxos does, for `paxcheck check`: a file for each node, a line for each thing that it did. */
public final class PaxosTrace {
  private final Path file;
  private final String node;
  private int count;

  /** Begins the log of a node, or goes on with it after a restart. */
  public PaxosTrace(Path folder, String node, List<String> nodes) {
    this.file = folder.resolve(node + ".ndjson");
    this.node = node;
    try {
      count = Files.exists(file) ? Files.readAllLines(file).size() - 1 : -1;
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
    if (count < 0) write(fields(
        "format", "paxos-trace", "version", "1.6", "profile", "multi",
        "since", 0, // logging begins with the run; if a node ran before, give the first new slot
        "id", folder.toString(), // of the run: logs of several tests can be checked together
        "nodes", nodes.stream().map(id -> fields("id", id, "roles", List.of("acceptor", "leader", "learner"))).toList(), // each "acceptor" counts in majorities
        "quorums", fields("kind", "majority"),
        "ballots", fields("kind", "integer"), // or "pair": [counter, node]
        "order", "per-node",
        "complete", List.of("prepare", "promise", "accept", "accepted", "applied", "snapshot"), // without the kinds that you do not log
        "durable", "before-send",
        "noop", "no-op",
        // "exceptions", List.of(), // enable for textbook Paxos, with version 1.10
        "source", fields("implementation", "my-paxos")));
  }

  /** Logs one thing that the node did. Call it with each promise and each vote once that is saved, before it is sent. */
  public synchronized void log(String kind, Object... more) {
    Map<String, Object> line = fields("at", node, "i", count, "kind", kind);
    line.putAll(fields(more));
    write(line);
  }

  /** A JSON object: names and values in turn. */
  public static Map<String, Object> fields(Object... pairs) {
    Map<String, Object> all = new LinkedHashMap<>();
    for (int index = 0; index < pairs.length; index += 2) all.put((String) pairs[index], pairs[index + 1]);
    return all;
  }

  /** Creates an empty folder for one test's trace, under $PAXCHECK_TRACES or in a temporary folder. A repeated name gets a number. */
  public static Path folder(String name) throws IOException {
    String shared = System.getenv().getOrDefault("PAXCHECK_TRACES", "");
    Path root = shared.isEmpty() ? Files.createTempDirectory("paxos-") : Files.createDirectories(Path.of(shared));
    String base = name.replaceAll("[^\\w-]", "_");
    for (int number = 1; ; number++) {
      try {
        return Files.createDirectory(root.resolve(number == 1 ? base : base + "-" + number));
      } catch (FileAlreadyExistsException taken) {
        // Try the next number.
      }
    }
  }

  /** Fails with paxcheck's report unless the trace conforms. --strict assumes that every event was logged. */
  public static void check(Path folder) throws IOException, InterruptedException {
    String command = System.getenv().getOrDefault("PAXCHECK", "npx --no paxcheck");
    ProcessBuilder builder = new ProcessBuilder("sh", "-c", command + " check --strict \"$0\"", folder.toString());
    if (System.getProperty("os.name").startsWith("Windows")) {
      // Only cmd finds npx.cmd. The variable keeps the quotes from being escaped.
      builder.command("cmd", "/C", "%PAXCHECK_LINE%").environment().put("PAXCHECK_LINE", command + " check --strict \"" + folder + "\"");
    }
    Process process = builder.redirectErrorStream(true).start();
    String report = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) throw new AssertionError(report);
    System.out.print(report); // A pass names what it left untested.
  }

  private void write(Map<String, Object> line) {
    try {
      Files.writeString(file, json(line) + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
    count++;
  }

  private static String json(Object value) {
    if (value instanceof Map<?, ?> map) return map.entrySet().stream().map(each -> json(each.getKey()) + ":" + json(each.getValue())).collect(Collectors.joining(",", "{", "}"));
    if (value instanceof List<?> list) return list.stream().map(PaxosTrace::json).collect(Collectors.joining(",", "[", "]"));
    if (value == null || value instanceof Number || value instanceof Boolean) return String.valueOf(value);
    return value.toString().codePoints()
        .mapToObj(each -> each < ' ' ? String.format("\\u%04x", each) : (each == '"' || each == '\\' ? "\\" : "") + Character.toString(each))
        .collect(Collectors.joining("", "\"", "\""));
  }
}
