package paxoscluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** Runs the steps that the README of the host tests lists. */
final class Probe implements Host.Node {
  private static final Map<String, List<String>> ROLES =
      Map.of(
          "p1", List.of("leader"),
          "constructor", List.of("leader"),
          "a-1", List.of("acceptor"),
          "A_2", List.of("acceptor", "learner"));

  private record Acceptor(Host host) implements Host.Node {
    @Override
    public void onRequest(Host.Request request) {}

    @Override
    public void onMessage(String from, JsonNode body) {
      host.send(from, host.nodes.stream().filter(Probe::isAcceptor).toList());
    }
  }

  private static int count;
  private final Host host;
  private Host.Request latest;

  public static void main(String[] args) throws IOException, InterruptedException {
    var caps = List.of(args).contains("isolated") ? Map.of("cluster", false) : Map.of();
    Host.serve(
        List.of(args).contains("roles")
            ? Map.of("name", "probe", "nodeRoles", ROLES)
            : Map.of("name", "probe", "caps", caps),
        host -> isAcceptor(host.id) ? new Acceptor(host) : new Probe(host));
  }

  private static boolean isAcceptor(String node) {
    return ROLES.getOrDefault(node, List.of()).contains("acceptor");
  }

  Probe(Host host) {
    this.host = host;
  }

  @Override
  public boolean onCommand(String name, String target) {
    note(Arrays.asList(name, target, host.members));
    return name.equals("add");
  }

  @Override
  public void onRequest(Host.Request request) {
    latest = request;
    run(request.value());
  }

  @Override
  public void onMessage(String from, JsonNode body) {
    note(Host.object("from", from, "body", body));
  }

  @Override
  public Object onCall(String from, JsonNode body) {
    run(body);
    return from;
  }

  @Override
  public Object onDisplay() {
    return Arrays.asList(host.id, host.disk.read("a", JsonNode.class).orElse(null));
  }

  private void run(JsonNode steps) {
    steps.forEach(this::runStep);
  }

  private void runStep(JsonNode step) {
    String key = step.path("key").asText();
    long millis = step.path("ms").asLong();
    switch (step.get("do").asText()) {
      case "send" -> host.send(step.get("to").asText(), step.get("body"));
      case "identify" ->
          note(Host.object("id", host.id, "nodes", host.nodes, "dir", host.dir.toString()));
      case "request" -> note(Arrays.asList(latest.op(), latest.does(), latest.expected()));
      case "count" -> note(++count);
      case "propose" -> host.report.propose(step.get("value"));
      case "now" -> note(host.now());
      case "random" -> note(host.random.nextInt());
      case "choose" -> choose(step.get("name").asText(), step.get("choices"));
      case "setTimer" ->
          host.setTimer(step.get("name").asText(), millis, () -> run(step.get("steps")));
      case "cancelTimer" -> host.cancelTimer(step.get("name").asText());
      case "report" -> report(step.has("slot") ? step.get("slot").asLong() : null);
      case "event" ->
          host.report.event(step.get("kind").asText(), namesAndValues(step.get("fields")));
      case "print" -> System.out.println(step.get("text").asText());
      case "fail" -> {
        // The probe starts without -ea, so the host must enable this.
        assert false : step.get("text").asText();
      }
      case "write" -> host.disk.write(key, step.get("value"));
      case "read" ->
          note(Collections.singletonList(host.disk.read(key, JsonNode.class).orElse(null)));
      case "sync" -> host.disk.sync();
      case "mutate" -> mutate(key);
      case "sleep" -> host.sleep(millis);
      case "call" -> call(step.get("to").asText(), step.get("body"), millis);
      case "parallel" -> runInParallel(step.get("branches"));
      case "try" -> {
        try {
          run(step.get("steps"));
        } finally {
          run(step.get("cleanup"));
        }
      }
      default -> throw new IllegalArgumentException("Unknown step: " + step);
    }
  }

  private void note(Object value) {
    host.send("n3", value);
  }

  private static Object[] namesAndValues(JsonNode fields) {
    return fields.properties().stream()
        .flatMap(field -> Stream.of(field.getKey(), field.getValue()))
        .toArray();
  }

  private void report(Long slot) {
    host.report.prepare(2);
    host.report.promise(2, List.of());
    host.report.promise(2, List.of(new Host.Vote(slot, 1, "x")));
    if (slot == null) {
      host.report.accept(2, "x");
      host.report.accepted(2, "x");
      host.report.decided("x");
    } else {
      host.report.accept(slot, 2, "x");
      host.report.accepted(slot, 2, "x");
      host.report.decided(slot, "x");
    }
  }

  private void choose(String name, JsonNode choices) {
    note(host.choose(name, Arrays.asList(Host.decode(choices, Object[].class))));
  }

  private void mutate(String key) {
    ArrayNode list = Host.JSON.createArrayNode().add(1);
    host.disk.write(key, list);
    list.set(0, 2);
    host.disk.read(key, ArrayNode.class).orElseThrow().set(0, 3);
  }

  private void call(String to, JsonNode body, long millis) {
    try {
      note(host.call(to, body, millis));
    } catch (TimeoutException timeout) {
      note("timeout");
    }
  }

  private void runInParallel(JsonNode branches) {
    List<CompletableFuture<Void>> tasks = new ArrayList<>();
    for (JsonNode steps : branches) {
      tasks.add(CompletableFuture.runAsync(() -> run(steps), host::spawn));
    }
    host.awaitUntil(() -> tasks.stream().allMatch(CompletableFuture::isDone));
    tasks.forEach(CompletableFuture::join);
  }
}
