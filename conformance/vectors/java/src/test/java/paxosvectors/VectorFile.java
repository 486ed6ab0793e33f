package paxosvectors;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The contents of a paxos-vectors file. Only a leader's file has {@code ownBallots}. */
record VectorFile(Table table, OwnBallots ownBallots) {
  /** The fields that every file must have. */
  record Table(
      String id,
      ObjectNode init,
      Map<String, Input> inputs,
      Map<String, Output> outputs,
      Map<String, Wait> waits,
      List<Group> groups,
      Map<String, String> rules,
      List<String> ignored,
      Map<String, String> unlisted,
      Map<String, Long> limits) {}

  record Input(ObjectNode input, List<String> facts) {}

  record Output(ObjectNode message, List<String> facts, List<Need> needs, List<Ban> notAfter) {}

  record Need(String rule, List<List<String>> anyOf) {}

  record Ban(String rule, List<String> names) {}

  record Wait(List<String> until, List<String> retry, int times) {}

  record Group(
      String id, String about, List<String> requires, boolean progress, List<String> cases) {}

  record OwnBallots(long multipleOf, int count, String rule) {}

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
      OwnBallots own = JSON.treeToValue(json.get("ownBallots"), OwnBallots.class);
      VectorFile file = new VectorFile(JSON.treeToValue(json, Table.class), own);
      file.checkReferences();
      return file;
    } catch (IOException | IllegalArgumentException error) {
      throw new IOException("cannot load " + path + ": " + error.getMessage(), error);
    }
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
