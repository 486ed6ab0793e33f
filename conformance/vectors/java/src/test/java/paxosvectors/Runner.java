package paxosvectors;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Replays a paxos-vectors file (see its README). It compares JSON and has no Paxos logic. */
final class Runner {
  /** Gives one input to the implementation, and returns the messages that it sends. */
  interface Node {
    List<? extends JsonNode> handle(JsonNode input) throws Exception;
  }

  /** Creates a new implementation with empty storage. */
  interface Starter {
    Node start(JsonNode init) throws Exception;
  }

  /** Steps count from 1. A group that makes no progress fails in step 0. */
  record Failure(String id, int step, String rule, String text) {}

  static final class Summary {
    int completed;
    int ended;
    int skipped;
    final List<Failure> failures = new ArrayList<>();

    @Override
    public String toString() {
      String format = "%d completed, %d ended, %d skipped, %d failed";
      return format.formatted(completed, ended, skipped, failures.size());
    }
  }

  /** Why a case stops early: the violated rule and the message, or {@code ENDED}. */
  private record Stop(String rule, JsonNode message) {}

  private static final Stop ENDED = new Stop(null, null);
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private final VectorFile.Table table;
  private final VectorFile.OwnBallots ownBallots;
  private final Map<JsonNode, String> nameByMessage = new HashMap<>();
  private final Summary summary = new Summary();
  private final Set<String> seen = new HashSet<>();
  private final List<Long> own = new ArrayList<>();

  private Runner(VectorFile file) {
    table = file.table();
    ownBallots = file.ownBallots();
    table.outputs().forEach((name, output) -> nameByMessage.put(widen(output.message()), name));
  }

  static Summary run(VectorFile file, Starter starter, Set<String> abilities) {
    Runner runner = new Runner(file);
    for (VectorFile.Group group : file.table().groups()) {
      if (abilities.containsAll(group.requires())) {
        runner.runGroup(group, starter);
      } else {
        runner.summary.skipped += group.cases().size();
      }
    }
    return runner.summary;
  }

  private void runGroup(VectorFile.Group group, Starter starter) {
    String groupId = table.id() + "/" + group.id();
    int endedBefore = summary.ended;
    for (String line : group.cases()) {
      String id = groupId + "/" + line;
      try {
        runCase(id, VectorFile.stepsOf(line), starter.start(table.init().deepCopy()));
      } catch (Exception | AssertionError error) {
        throw new IllegalStateException("error in the case " + id + ": " + error, error);
      }
    }
    if (group.progress() && summary.ended - endedBefore == group.cases().size()) {
      String example = group.cases().stream().findFirst().orElse("");
      fail(groupId, 0, "progress", "no case was completed, such as: " + example);
    }
  }

  private void runCase(String id, List<String> steps, Node node) throws Exception {
    seen.clear();
    own.clear();
    for (int step = 1; step <= steps.size(); step++) {
      String name = steps.get(step - 1);
      VectorFile.Wait wait = table.waits().get(name);
      Stop stop = wait == null ? give(name, node) : await(wait, node);
      if (stop == ENDED) {
        summary.ended++;
        return;
      } else if (stop != null) {
        fail(id, step, stop.rule, "step %d (%s) sent %s".formatted(step, name, stop.message));
        return;
      }
    }
    summary.completed++;
  }

  private void fail(String id, int step, String rule, String detail) {
    String text = "%s\n  %s\n  [%s] %s".formatted(id, detail, rule, table.rules().get(rule));
    summary.failures.add(new Failure(id, step, rule, text));
  }

  // The next three methods return null if the case goes on.

  private Stop await(VectorFile.Wait wait, Node node) throws Exception {
    List<String> retry = wait.retry();
    Stop stop = null;
    for (int i = 0; stop == null && Collections.disjoint(seen, wait.until()); i++) {
      stop = i < retry.size() * wait.times() ? give(retry.get(i % retry.size()), node) : ENDED;
    }
    return stop;
  }

  private Stop give(String name, Node node) throws Exception {
    VectorFile.Input input = table.inputs().get(name);
    seen.add(name);
    seen.addAll(input.facts());
    List<JsonNode> messages = new ArrayList<>(node.handle(withOwnBallots(input.input())));
    messages.sort(Comparator.comparing(message -> message.path("kind").asText()));
    for (JsonNode message : messages) {
      Stop stop = check(message);
      if (stop != null) {
        return stop;
      }
    }
    return null;
  }

  private Stop check(JsonNode sent) {
    String kind = sent.path("kind").asText();
    if (table.ignored().contains(kind)) {
      return null;
    }
    for (Map.Entry<String, Long> limit : table.limits().entrySet()) {
      if (sent.path(limit.getKey()).doubleValue() > limit.getValue()) {
        return ENDED;
      }
    }
    JsonNode message = widen(sent);
    if (ownBallots != null && message.path("ballot").isLong()) {
      long ballot = message.get("ballot").longValue();
      if (ballot <= 0 || ballot % ownBallots.multipleOf() != 0) {
        return new Stop(ownBallots.rule(), sent);
      }
      if (!own.contains(ballot)) {
        if (own.size() == ownBallots.count() || own.stream().anyMatch(other -> ballot < other)) {
          return ENDED;
        }
        own.add(ballot);
      }
      ((ObjectNode) message)
          .putObject("ballot")
          .put("own", own.indexOf(ballot) + 1L)
          .put("plus", 0L);
    }
    String name = nameByMessage.get(message);
    if (name == null) {
      return new Stop(table.unlisted().getOrDefault(kind, "message-format"), sent);
    }
    if (seen.contains(name)) {
      return null;
    }
    VectorFile.Output output = table.outputs().get(name);
    for (VectorFile.Need need : output.needs()) {
      if (need.anyOf().stream().noneMatch(seen::containsAll)) {
        return new Stop(need.rule(), sent);
      }
    }
    for (VectorFile.Ban ban : output.notAfter()) {
      if (!Collections.disjoint(seen, ban.names())) {
        return new Stop(ban.rule(), sent);
      }
    }
    seen.add(name);
    seen.addAll(output.facts());
    return null;
  }

  private JsonNode withOwnBallots(JsonNode value) {
    return value.has("own")
        ? JSON.numberNode(own.get(value.get("own").intValue() - 1) + value.get("plus").longValue())
        : mapChildren(value, this::withOwnBallots);
  }

  /** Makes every integer a long, because Jackson's equality tells 3 from 3L and 3.0. */
  static JsonNode widen(JsonNode value) {
    return value.canConvertToExactIntegral() && value.canConvertToLong()
        ? JSON.numberNode(value.longValue())
        : mapChildren(value, Runner::widen);
  }

  private static JsonNode mapChildren(JsonNode value, UnaryOperator<JsonNode> change) {
    if (value.isArray()) {
      ArrayNode copy = JSON.arrayNode();
      value.forEach(item -> copy.add(change.apply(item)));
      return copy;
    }
    ObjectNode copy = JSON.objectNode();
    value.fieldNames().forEachRemaining(key -> copy.set(key, change.apply(value.get(key))));
    return value.isObject() ? copy : value;
  }
}
