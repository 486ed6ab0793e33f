package paxcheck;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** The current step's operations on files, from which paxcheck works out what a crash keeps. */
final class FileLog {
  private static final int MAX_OPERATIONS = 2000;
  private static final int MAX_DATA_BYTES = 256 * 1024;

  private final Host host;
  private final List<Map<String, Object>> operations = new ArrayList<>();
  private long dataBytes;
  private boolean hasGivenUp;

  FileLog(Host host) {
    this.host = host;
  }

  int size() {
    return operations.size();
  }

  /** `fields` are alternating names and values. */
  void add(String kind, Path path, Object... fields) {
    if (size() == MAX_OPERATIONS) {
      giveUp();
    }
    if (!hasGivenUp) {
      Map<String, Object> operation = begin(kind);
      operation.put("path", nameOf(path));
      operation.putAll(Json.object(fields));
      String line = CallStack.findOwnLine();
      if (!line.isEmpty()) {
        operation.put("at", line);
      }
    }
  }

  void addWrite(Path path, long offset, long count, Disk.Work<byte[]> data) {
    dataBytes += count;
    if (dataBytes > MAX_DATA_BYTES) {
      giveUp();
    }
    if (!hasGivenUp) {
      String text = Base64.getEncoder().encodeToString(Disk.bypassing(data));
      add("write", path, "offset", offset, "data", text);
    }
  }

  void addRename(Path from, Path to) {
    add("rename", from, "to", nameOf(to));
  }

  void addUnlisted() {
    if (!hasGivenUp && (operations.isEmpty() || operations.getLast().containsKey("path"))) {
      begin("unlisted");
    }
  }

  /** Lists the whole step as one operation. */
  void giveUp() {
    hasGivenUp = true;
  }

  private Map<String, Object> begin(String kind) {
    operations.add(
        Json.object("do", kind, "out", host.countMessages(), "events", host.countEvents()));
    return operations.getLast();
  }

  private String nameOf(Path path) {
    Path root = host.machine.disk.root;
    return path.equals(root) ? "." : root.relativize(path).toString();
  }

  /**
   * A segment leaves at the end of the step, but its bytes left the program before the operations
   * from number `first` on. Call this just before sending it, so that a crash can fall in between.
   */
  void putNextMessageBefore(int first) {
    int count = host.countMessages();
    for (Map<String, Object> operation : operations.subList(first, size())) {
      operation.replace("out", count, count + 1);
    }
  }

  /** Ends the step. Returns null if it has no operations. */
  Json.Text take(int maxBytes) {
    if (operations.isEmpty() && !hasGivenUp) {
      return null;
    }
    String list = Json.write(operations);
    if (hasGivenUp || list.length() > maxBytes) {
      list = Json.write(List.of(Json.object("do", "unlisted", "out", 0, "events", 0)));
    }
    operations.clear();
    dataBytes = 0;
    hasGivenUp = false;
    return new Json.Text(list);
  }
}
