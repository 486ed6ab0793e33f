package paxosvectors;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The contents of a paxos-vectors file. Only a leader's file has {@code ownBallots}. */
record VectorFile(Table table, OwnBallots ownBallots) {
  static final String MATCHED_REPLIES = "matched-replies";

  /** The ability to check outcomes. It belongs to the runner, so the user need not declare it. */
  private static final String CHOICES = "choices";

  /** The fields that every file has, after {@code addDefaults}. */
  record Table(
      String id,
      ObjectNode init,
      Map<String, Input> inputs,
      Map<String, Output> outputs,
      Map<String, Wait> waits,
      List<Group> groups,
      Map<String, String> rules,
      Map<String, String> abilities,
      int promiseSlots,
      boolean fifo,
      List<String> ignored,
      Map<String, String> unlisted,
      Map<String, Long> limits) {}

  record Input(String text, ObjectNode input, List<String> facts, List<Outcome> outcomes) {}

  record Outcome(List<String> sent, boolean ends) {}

  record Output(ObjectNode message, List<String> facts, List<Need> needs, List<Ban> notAfter) {}

  record Need(String rule, List<List<String>> anyOf) {}

  record Ban(String rule, List<String> names, List<List<String>> unless) {}

  record Wait(String text, List<String> until, List<String> retry, int times) {}

  record Group(
      String id,
      String about,
      List<String> requires,
      List<String> unless,
      boolean progress,
      List<String> cases) {
    /** Returns the declared assumptions that rule out the group, or else its missing abilities. */
    List<String> skipReasons(Set<String> abilities) {
      List<String> assumptions = unless.stream().filter(abilities::contains).toList();
      return assumptions.isEmpty()
          ? requires.stream()
              .filter(name -> !name.equals(CHOICES) && !abilities.contains(name))
              .toList()
          : assumptions;
    }
  }

  record OwnBallots(long multipleOf, int count, String rule, List<String> replyKinds) {}

  private static final ObjectMapper JSON =
      new ObjectMapper()
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  /** Refuses a missing, malformed or newer file. */
  static VectorFile load(Path path) throws IOException {
    try {
      JsonNode json = JSON.readTree(path.toFile());
      if (!json.path("format").asText().equals("paxos-vectors")) {
        throw new IOException("not a paxos-vectors file");
      }
      if (json.path("version").doubleValue() != 1) {
        throw new IOException("version " + json.get("version") + "; this runner reads version 1");
      }
      addDefaults(json);
      OwnBallots own = JSON.treeToValue(json.get("ownBallots"), OwnBallots.class);
      VectorFile file = new VectorFile(JSON.treeToValue(json, Table.class), own);
      file.checkReferences();
      return file;
    } catch (IOException | IllegalArgumentException error) {
      throw new IOException("cannot load " + path + ": " + error.getMessage(), error);
    }
  }

  /** Adds the optional fields that the file omits. */
  private static void addDefaults(JsonNode file) {
    addDefault(file, "abilities", Map.of());
    addDefault(file, "promiseSlots", 0);
    addDefault(file, "fifo", false);
    addDefault(file.path("ownBallots"), "replyKinds", List.of());
    for (JsonNode input : file.path("inputs")) {
      addDefault(input, "text", "");
      addDefault(input, "outcomes", List.of());
      input.path("outcomes").forEach(outcome -> addDefault(outcome, "ends", false));
    }
    file.path("waits").forEach(wait -> addDefault(wait, "text", ""));
    file.path("groups").forEach(group -> addDefault(group, "unless", List.of()));
    for (JsonNode output : file.path("outputs")) {
      output.path("notAfter").forEach(ban -> addDefault(ban, "unless", List.of()));
    }
  }

  private static void addDefault(JsonNode node, String field, Object value) {
    if (node instanceof ObjectNode object && !object.has(field)) {
      object.set(field, JSON.valueToTree(value));
    }
  }

  /** Returns one line for each reason to skip cases. Refuses a misspelled ability. */
  static List<String> describeSkips(List<VectorFile> files, Set<String> abilities) {
    Map<String, String> sentences = new TreeMap<>();
    Map<String, Integer> counts = new TreeMap<>();
    if (abilities.contains(MATCHED_REPLIES)) {
      counts.put(MATCHED_REPLIES, 0);
    }
    for (VectorFile file : files) {
      sentences.putAll(file.table.abilities);
      for (Group group : file.table.groups) {
        for (String name : group.skipReasons(abilities)) {
          counts.merge(name, group.cases.size(), Integer::sum);
        }
      }
    }
    for (String name : abilities) {
      if (!sentences.isEmpty() && !sentences.containsKey(name)) {
        String known = String.join(", ", sentences.keySet());
        throw new IllegalArgumentException("Unknown ability \"" + name + "\". Use: " + known);
      }
    }
    List<String> lines = new ArrayList<>();
    for (String name : counts.keySet()) {
      String label = abilities.contains(name) ? "Assumption" : "Undeclared ability";
      String line = "%s \"%s\" (%s skipped). ".formatted(label, name, counts.get(name));
      lines.add((line + sentences.getOrDefault(name, "")).strip());
    }
    return lines;
  }

  private void checkReferences() {
    table.groups.stream()
        .flatMap(group -> group.cases.stream())
        .flatMap(line -> stepsOf(line).stream())
        .filter(step -> !table.waits.containsKey(step))
        .forEach(step -> require(table.inputs, "step", step));
    for (Wait wait : table.waits.values()) {
      wait.retry.forEach(step -> require(table.inputs, "step", step));
    }
    table.inputs.values().stream()
        .flatMap(input -> input.outcomes.stream())
        .flatMap(outcome -> outcome.sent.stream())
        .forEach(name -> require(table.outputs, "output", name));
    for (Output output : table.outputs.values()) {
      output.needs.forEach(need -> require(table.rules, "rule", need.rule));
      output.notAfter.forEach(ban -> require(table.rules, "rule", ban.rule));
    }
    table.unlisted.values().forEach(rule -> require(table.rules, "rule", rule));
    if (ownBallots != null) {
      require(table.rules, "rule", ownBallots.rule);
    }
  }

  static List<String> stepsOf(String line) {
    return List.of(line.split(" ", -1));
  }

  private static void require(Map<String, ?> definitions, String noun, String name) {
    if (definitions.get(name) == null) {
      throw new IllegalArgumentException("the " + noun + " \"" + name + "\" is not defined");
    }
  }
}
