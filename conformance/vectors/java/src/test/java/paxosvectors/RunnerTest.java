package paxosvectors;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Tests the runner itself against the fixtures, whose results are known. */
class RunnerTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Path FIXTURES =
      Path.of(
          System.getenv()
              .getOrDefault("PAXOS_VECTOR_FIXTURES", "../../../traces/vectors/fixtures"));

  @TestFactory
  Stream<DynamicTest> givesTheExpectedResult() throws IOException {
    return testEveryScript(message -> message);
  }

  @Test
  void showsTheFirstFailureOfEachRule() {
    Runner.Summary summary = new Runner.Summary();
    for (String rule : "aaabacd".split("")) {
      summary.failures.add(new Runner.Failure("", summary.failures.size(), rule, ""));
    }
    assertEquals(
        List.of(0, 3, 5, 6), summary.firstOfEachRule().stream().map(Runner.Failure::step).toList());
  }

  @TestFactory
  Stream<DynamicTest> treatsLongsLikeInts() throws IOException {
    return testEveryScript(Runner::widen);
  }

  @TestFactory
  Stream<DynamicTest> treatsWholeDoublesAsIntegers() throws IOException {
    return testEveryScript(RunnerTest::withDoubles);
  }

  @Test
  void refusesMissingAndInvalidFilesByName() throws IOException {
    List<Path> paths = new ArrayList<>();
    try (Stream<Path> entries = Files.list(FIXTURES.resolve("invalid"))) {
      entries.forEach(paths::add);
    }
    assertFalse(paths.isEmpty());
    paths.add(FIXTURES.resolve("absent.json"));
    for (Path path : paths) {
      IOException error = assertThrows(IOException.class, () -> VectorFile.load(path), "" + path);
      assertTrue(error.getMessage().contains(path.toString()), error.getMessage());
    }
  }

  @Test
  void refusesOutcomesThatNameUndefinedOutputs() {
    Path path = FIXTURES.resolve("model-undefined-output.json");
    IOException error = assertThrows(IOException.class, () -> VectorFile.load(path));
    assertTrue(error.getMessage().contains("the output \"ping-b\""), error.getMessage());
  }

  @Test
  void explainsFailuresAndSkippedCases() throws IOException {
    for (JsonNode run : runsOf("optionalRuns", "modelRuns")) {
      VectorFile file = VectorFile.load(FIXTURES.resolve(run.get("file").asText()));
      Set<String> abilities = Set.copyOf(texts(run.get("abilities")));
      assertEquals(texts(run.get("skips")), VectorFile.describeSkips(List.of(file), abilities));
      if (run.has("report")) {
        Runner.Starter starter = init -> scriptedNode(run.get("script"), message -> message);
        String text = Runner.run(file, starter, abilities).failures.get(0).text();
        assertEquals(texts(run.get("report")), text.lines().toList());
      }
    }
  }

  @Test
  void refusesMisspelledAbilities() throws IOException {
    List<VectorFile> files = List.of(VectorFile.load(FIXTURES.resolve("optional.json")));
    Exception error =
        assertThrows(
            IllegalArgumentException.class,
            () -> VectorFile.describeSkips(files, Set.of("restrat")));
    assertEquals(
        "Unknown ability \"restrat\". Use: matched-replies, restart, retry", error.getMessage());
  }

  /** Throws in one place, and after that in every place. */
  private static final class FragileNode implements Runner.Node {
    private final String place;
    private final Throwable cause;
    private boolean isBroken;

    FragileNode(String place, Throwable cause) throws Exception {
      this.place = place;
      this.cause = cause;
      reach("start");
    }

    private void reach(String here) throws Exception {
      assertFalse(isBroken, "a later error");
      isBroken = here.equals(place);
      if (isBroken && cause instanceof Error error) {
        throw error;
      } else if (isBroken) {
        throw (Exception) cause;
      }
    }

    @Override
    public List<JsonNode> handle(JsonNode input) throws Exception {
      reach(input.get("command").asText());
      ObjectNode prepare = JSON.createObjectNode().put("kind", "prepare").put("ballot", 3);
      return input.has("value") ? List.of(prepare) : List.of();
    }

    @Override
    public void closeNode() throws Exception {
      reach("close");
    }
  }

  @Test
  void abortsTheFileWithItsSteps() throws IOException {
    VectorFile file = VectorFile.load(FIXTURES.resolve("small.json"));
    Map<String, String> stepsByPlace =
        Map.of(
            "start", "a2:V$1x@1\n  starting the node",
            "deliver", "\n  3. a1:P$1\n  step 3",
            "restart", "\n  4. a2:P$1 -> no answer\n  5. X\n  step 5",
            "close", "\n  5. ?$1v\n  closing the node");
    for (Throwable cause :
        List.of(new IOException("disk full"), new AssertionError(1), new StackOverflowError())) {
      for (String place : stepsByPlace.keySet()) {
        Runner.Starter starter = init -> new FragileNode(place, cause);
        Exception error =
            assertThrows(
                IllegalStateException.class, () -> Runner.run(file, starter, Set.of("restart")));
        String text = error.getMessage();
        assertTrue(text.contains(stepsByPlace.get(place) + " aborted the file: " + cause), text);
        assertEquals(place.equals("restart"), text.contains("[progress]"), text);
        assertSame(cause, error.getCause());
      }
    }
  }

  @Test
  void showsTheStepWhoseMessageCannotBeRead() throws IOException {
    VectorFile file = VectorFile.load(FIXTURES.resolve("small.json"));
    record Ballot(int round) {
      @Override
      public int round() {
        throw new AssertionError("disk full");
      }
    }

    Runner.Node node = input -> List.of(JSON.createObjectNode().putPOJO("ballot", new Ballot(1)));
    Exception error =
        assertThrows(IllegalStateException.class, () -> Runner.run(file, init -> node, Set.of()));
    String expected = "1. Rx -> sends an unreadable message\n  step 1 aborted the file: ";
    assertTrue(error.getMessage().contains(expected), error.getMessage());
  }

  private record LoggedNode(Runner.Node node, StringBuilder events) implements Runner.Node {
    LoggedNode {
      events.append("start ");
    }

    @Override
    public List<? extends JsonNode> handle(JsonNode input) throws Exception {
      events.append(input.get("command").asText().equals("restart") ? "restart " : "input ");
      return node.handle(input);
    }

    @Override
    public void closeNode() {
      events.append("close ");
    }
  }

  @Test
  void closesEachNodeBeforeTheNextOneStarts() throws IOException {
    VectorFile file = VectorFile.load(FIXTURES.resolve("optional.json"));
    StringBuilder events = new StringBuilder();
    for (JsonNode run : runsOf("optionalRuns")) {
      JsonNode script = run.get("script");
      Runner.Starter starter = init -> new LoggedNode(scriptedNode(script, sent -> sent), events);
      Runner.run(file, starter, Set.of("restart"));
    }
    Runner.Starter broken = init -> new LoggedNode(input -> null, events);
    assertThrows(IllegalStateException.class, () -> Runner.run(file, broken, Set.of()));
    assertEquals("", events.toString().replaceAll("(re)?start (input )*close ", ""));
    assertTrue(events.toString().contains("restart"));
  }

  private static Stream<DynamicTest> testEveryScript(UnaryOperator<JsonNode> translate)
      throws IOException {
    return runsOf("runs", "optionalRuns", "modelRuns").stream()
        .map(run -> dynamicTest(run.get("name").asText(), () -> assertResult(run, translate)));
  }

  private static List<JsonNode> runsOf(String... fields) throws IOException {
    JsonNode expected = JSON.readTree(FIXTURES.resolve("expected.json").toFile());
    List<JsonNode> runs = new ArrayList<>();
    for (String field : fields) {
      assertFalse(expected.get(field).isEmpty());
      expected.get(field).forEach(runs::add);
    }
    return runs;
  }

  private static List<String> texts(JsonNode list) {
    return list.valueStream().map(JsonNode::asText).toList();
  }

  private static void assertResult(JsonNode run, UnaryOperator<JsonNode> translate)
      throws IOException {
    VectorFile file = VectorFile.load(FIXTURES.resolve(run.get("file").asText()));
    Set<String> abilities = Set.copyOf(texts(run.get("abilities")));
    Runner.Summary summary =
        Runner.run(file, init -> scriptedNode(run.get("script"), translate), abilities);
    ObjectNode actual = JSON.createObjectNode().put("completed", summary.completed);
    actual.put("ended", summary.ended).put("skipped", summary.skipped);
    ArrayNode failures = actual.putArray("failures");
    for (Runner.Failure failure : summary.failures) {
      failures
          .addObject()
          .put("id", failure.id())
          .put("step", failure.step())
          .put("rule", failure.rule());
    }
    assertEquals(run.get("expected"), actual, run.get("name").asText());
  }

  private static Runner.Node scriptedNode(JsonNode script, UnaryOperator<JsonNode> translate) {
    Map<JsonNode, Integer> counts = new HashMap<>();
    return givenInput -> {
      JsonNode input = Runner.widen(givenInput);
      int count = counts.merge(input, 1, Integer::sum);
      for (JsonNode entry : script) {
        int occurrence = entry.get("occurrence").intValue();
        if (Runner.widen(entry.get("input")).equals(input)
            && (occurrence == 0 || occurrence == count)) {
          return entry.get("outputs").valueStream().map(translate).toList();
        }
      }
      return List.of();
    };
  }

  private static JsonNode withDoubles(JsonNode message) {
    ObjectNode copy = message.deepCopy();
    for (Map.Entry<String, JsonNode> field : message.properties()) {
      if (field.getValue().isNumber()) {
        copy.put(field.getKey(), field.getValue().doubleValue());
      }
    }
    return copy;
  }
}
