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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Replays a paxos-vectors file (see its README). It compares JSON and has no Paxos logic. */
final class Runner {
  /** Gives one input to the implementation, and returns the messages that it sends. */
  interface Node {
    List<? extends JsonNode> handle(JsonNode input) throws Exception;

    /** Called before each restart and after the case. Like a crash, it must not write to disk. */
    default void closeNode() throws Exception {}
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

    /** Returns the first failure of each rule, so that a frequent one cannot hide another. */
    List<Failure> firstOfEachRule() {
      Set<String> rules = new HashSet<>();
      return failures.stream().filter(failure -> rules.add(failure.rule())).toList();
    }

    @Override
    public String toString() {
      String format = "%s completed, %s ended, %s skipped, %s failed";
      return format.formatted(completed, ended, skipped, failures.size());
    }
  }

  /** Why a case stops early: the violated rule and what was sent, in words, or {@code ENDED}. */
  private record Stop(String rule, String detail) {
    Stop(String rule, JsonNode message) {
      this(rule, "sent " + message);
    }
  }

  /** A step or retry. For a wait or an undelivered input, {@code sent} is null. */
  private record Event(String label, String name, List<JsonNode> sent) {}

  private static final int MAX_ANSWER_LENGTH = 160;
  private static final Pattern BALLOT_REFERENCE = Pattern.compile("\\$(\\d+)([+-]\\d+)?");
  private static final Stop ENDED = new Stop(null, "");
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private final VectorFile.Table table;
  private final VectorFile.OwnBallots ownBallots;
  private final Map<JsonNode, String> nameByMessage = new HashMap<>();
  private final Summary summary = new Summary();
  private final Set<String> seen = new HashSet<>();
  private final List<Long> own = new ArrayList<>();
  private final List<Event> history = new ArrayList<>();
  private final boolean dropsLateReplies;
  private String place;

  private Runner(VectorFile file, Set<String> abilities) {
    dropsLateReplies = abilities.contains(VectorFile.MATCHED_REPLIES);
    table = file.table();
    ownBallots = file.ownBallots();
    table.outputs().forEach((name, output) -> nameByMessage.put(widen(output.message()), name));
  }

  static Summary run(VectorFile file, Starter starter, Set<String> abilities) {
    Runner runner = new Runner(file, abilities);
    for (VectorFile.Group group : file.table().groups()) {
      if (group.skipReasons(abilities).isEmpty()) {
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
    int furthestStep = 0;
    String furthestHistory = "";
    for (String line : group.cases()) {
      String id = groupId + "/" + line;
      history.clear();
      place = "starting the node";
      try {
        Node node = starter.start(table.init().deepCopy());
        // Unlike a finally block, this keeps the first error if closing fails too.
        AutoCloseable closer = node::closeNode;
        try (closer) {
          int lastStep = runCase(id, VectorFile.stepsOf(line), node);
          if (lastStep > furthestStep) {
            furthestStep = lastStep;
            furthestHistory = describeHistory();
          }
          place = "closing the node";
        }
      } catch (Throwable error) {
        String text = id + "\n  " + describeHistory() + place + " aborted the file: " + error;
        for (Failure failure : summary.firstOfEachRule()) {
          text += "\n\n" + failure.text();
        }
        throw new IllegalStateException(text, error);
      }
    }
    if (group.progress() && summary.ended - endedBefore == group.cases().size()) {
      fail(groupId, 0, "progress", furthestHistory + group.about());
    }
  }

  /** Returns the number of the last step that ran. */
  private int runCase(String id, List<String> steps, Node node) throws Exception {
    seen.clear();
    own.clear();
    for (int step = 1; step <= steps.size(); step++) {
      String name = steps.get(step - 1);
      String label = step + ". ";
      place = "step " + step;
      Stop stop =
          table.waits().containsKey(name) ? await(name, label, node) : give(name, label, node);
      if (stop == ENDED) {
        summary.ended++;
        return step;
      } else if (stop != null) {
        fail(id, step, stop.rule, describeHistory() + "step " + step + " " + stop.detail);
        return step;
      }
    }
    summary.completed++;
    return steps.size();
  }

  private void fail(String id, int step, String rule, String detail) {
    String text = "%s\n  %s\n  [%s] %s".formatted(id, detail, rule, table.rules().get(rule));
    summary.failures.add(new Failure(id, step, rule, text));
  }

  // The next five methods return null if the case goes on.

  private Stop await(String name, String label, Node node) throws Exception {
    history.add(new Event(label, name, null));
    VectorFile.Wait wait = table.waits().get(name);
    List<String> retry = wait.retry();
    Stop stop = null;
    for (int i = 0; stop == null && Collections.disjoint(seen, wait.until()); i++) {
      boolean hasRetry = i < retry.size() * wait.times();
      stop = hasRetry ? give(retry.get(i % retry.size()), "     ", node) : ENDED;
    }
    return stop;
  }

  private Stop give(String name, String label, Node node) throws Exception {
    VectorFile.Input input = table.inputs().get(name);
    JsonNode ballot = input.input().at("/message/ballot");
    boolean isLate = ballot.path("plus").asInt(1) == 0 && ballot.path("own").asInt() < own.size();
    if (dropsLateReplies && isLate) {
      history.add(new Event(label + "too late to deliver: ", name, null));
      return null;
    }
    history.add(new Event(label, name, null));
    seen.add(name);
    seen.addAll(input.facts());
    if (input.input().path("command").asText().equals("restart")) {
      node.closeNode();
    }
    List<JsonNode> messages = new ArrayList<>(node.handle(withOwnBallots(input.input())));
    messages.sort(Comparator.comparing(message -> message.path("kind").asText()));
    history.set(history.size() - 1, new Event(label, name, messages));
    if (!input.outcomes().isEmpty()) {
      return checkOutcomes(messages, input.outcomes());
    }
    for (JsonNode sent : messages) {
      for (JsonNode part : partsOf(withHighestVotes(widen(sent)))) {
        Stop stop = check(part, sent);
        if (stop != null) {
          return stop;
        }
      }
    }
    return null;
  }

  /** Compares all messages of a step with each outcome that the model allows. */
  private Stop checkOutcomes(List<JsonNode> sent, List<VectorFile.Outcome> outcomes) {
    List<List<JsonNode>> allowed = outcomes.stream().map(this::messagesOf).toList();
    int index = allowed.stream().map(this::keyOfAll).toList().indexOf(keyOfAll(sent));
    if (index < 0) {
      return new Stop("model-allows", describeMismatch(sent, allowed));
    }
    if (outcomes.get(index).ends()) {
      return ENDED;
    }
    for (String name : outcomes.get(index).sent()) {
      seen.add(name);
      seen.addAll(table.outputs().get(name).facts());
    }
    return null;
  }

  private Stop check(JsonNode part, JsonNode sent) {
    String kind = part.path("kind").asText();
    if (table.ignored().contains(kind)) {
      return null;
    }
    for (Map.Entry<String, Long> limit : table.limits().entrySet()) {
      if (part.path(limit.getKey()).doubleValue() > limit.getValue()) {
        return ENDED;
      }
    }
    if (ownBallots == null || !part.path("ballot").isLong()) {
      return checkConditions(part, sent);
    }
    long ballot = part.get("ballot").longValue();
    boolean isOwned = ballot > 0 && ballot % ownBallots.multipleOf() == 0;
    if (ownBallots.replyKinds().contains(kind)) {
      return isOwned ? null : checkConditions(withRelativeBallots("", part), sent);
    }
    if (!isOwned) {
      return new Stop(ownBallots.rule(), sent);
    }
    if (!own.contains(ballot)) {
      if (own.size() == ownBallots.count() || own.stream().anyMatch(other -> ballot < other)) {
        return ENDED;
      }
      own.add(ballot);
    }
    ((ObjectNode) part).set("ballot", withRelativeBallots("ballot", part.get("ballot")));
    return checkConditions(part, sent);
  }

  private Stop checkConditions(JsonNode part, JsonNode sent) {
    String name = nameByMessage.get(part);
    if (name == null) {
      String kind = part.path("kind").asText();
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
      boolean isExcused = ban.unless().stream().anyMatch(seen::containsAll);
      if (!isExcused && !Collections.disjoint(seen, ban.names())) {
        return new Stop(ban.rule(), sent);
      }
    }
    seen.add(name);
    seen.addAll(output.facts());
    return null;
  }

  private List<JsonNode> messagesOf(VectorFile.Outcome outcome) {
    return outcome.sent().stream()
        .<JsonNode>map(name -> table.outputs().get(name).message())
        .toList();
  }

  /** Returns a key that ignores the order of the messages, except for each recipient if FIFO. */
  private List<JsonNode> keyOfAll(List<JsonNode> messages) {
    Comparator<JsonNode> order =
        Comparator.comparing(message -> (table.fifo() ? message.path("to") : message).toString());
    return messages.stream().map(message -> sortKeys(widen(message))).sorted(order).toList();
  }

  /** Reduces a promise to the form that the file lists: each slot's highest vote, by slot. */
  private static JsonNode withHighestVotes(JsonNode message) {
    if (!message.path("kind").asText().equals("promise") || !message.path("votes").isArray()) {
      return message;
    }
    List<JsonNode> votes = new ArrayList<>();
    message.get("votes").forEach(votes::add);
    if (!votes.stream().allMatch(vote -> vote.path("ballot").isLong())) {
      return message;
    }
    Comparator<JsonNode> bySlot = Comparator.comparing(vote -> vote.path("slot").longValue());
    Comparator<JsonNode> byBallot = Comparator.comparing(vote -> vote.get("ballot").longValue());
    votes.sort(bySlot.thenComparing(byBallot.reversed()));
    ObjectNode reduced = message.deepCopy();
    ArrayNode kept = reduced.putArray("votes");
    for (JsonNode vote : votes) {
      JsonNode last = kept.get(kept.size() - 1);
      boolean isSameSlot = last != null && bySlot.compare(vote, last) == 0;
      if (isSameSlot && (byBallot.compare(vote, last) < 0 || vote.equals(last))) {
        continue;
      }
      kept.add(vote);
    }
    return reduced;
  }

  /** Splits a promise into one part for each slot. Any other message is its only part. */
  private List<JsonNode> partsOf(JsonNode message) {
    JsonNode decided = message.path("decided");
    boolean hasLists =
        message.path("votes").isArray() && (decided.isMissingNode() || decided.isArray());
    if (table.promiseSlots() == 0
        || !message.path("kind").asText().equals("promise")
        || !hasLists) {
      return List.of(message);
    }
    List<JsonNode> parts = new ArrayList<>();
    long floor = Math.max(message.path("floor").longValue(), 1);
    for (long slot = floor; slot <= table.promiseSlots(); slot++) {
      ObjectNode part = message.deepCopy();
      part.remove(List.of("floor", "decided"));
      part.put("slot", slot).set("votes", itemsInSlot(message.get("votes"), slot));
      ArrayNode decisions = itemsInSlot(decided, slot);
      parts.add(decisions.isEmpty() ? part : part.set("decided", decisions));
    }
    return parts;
  }

  private static ArrayNode itemsInSlot(JsonNode list, long slot) {
    ArrayNode items = JSON.arrayNode();
    for (JsonNode item : list) {
      if (item.path("slot").doubleValue() == slot) {
        items.add(item);
      }
    }
    return items;
  }

  /** Returns one line for each step and retry. Equal lines in a row become one. */
  private String describeHistory() {
    List<String> lines = history.stream().map(this::describe).toList();
    StringBuilder text = new StringBuilder();
    int count = 1;
    for (int i = 0; i < lines.size(); i++) {
      if (i + 1 < lines.size() && lines.get(i + 1).equals(lines.get(i))) {
        count++;
      } else {
        text.append(lines.get(i)).append(count == 1 ? "" : " (" + count + " times)").append("\n  ");
        count = 1;
      }
    }
    return text.toString();
  }

  private String describe(Event event) {
    VectorFile.Wait wait = table.waits().get(event.name);
    String text = wait == null ? table.inputs().get(event.name).text() : wait.text();
    if (ownBallots != null) {
      text = BALLOT_REFERENCE.matcher(text).replaceAll(this::realBallot);
    }
    String words = text.isEmpty() ? event.name : text;
    return event.label + words + (event.sent == null ? "" : " -> " + describeAnswer(event.sent));
  }

  private String realBallot(MatchResult reference) {
    int position = Integer.parseInt(reference.group(1));
    long plus = reference.group(2) == null ? 0 : Long.parseLong(reference.group(2));
    return position < 1 || position > own.size()
        ? Matcher.quoteReplacement(reference.group())
        : String.valueOf(own.get(position - 1) + plus);
  }

  private static String describeMessage(JsonNode message) {
    boolean isSend = message.path("kind").asText().equals("send") && message.size() == 3;
    if (isSend && message.has("message") && message.path("to").isTextual()) {
      return sortKeys(message.get("message")) + " to " + message.get("to").asText();
    }
    Map<String, String> fields = new TreeMap<>();
    message.fieldNames().forEachRemaining(key -> fields.put(key, key + " " + message.get(key)));
    fields.remove("kind");
    return message.path("kind").asText() + "(" + String.join(", ", fields.values()) + ")";
  }

  /** Lists the messages that were sent and those of each allowed outcome, one on each line. */
  private String describeMismatch(List<JsonNode> sent, List<List<JsonNode>> allowed) {
    String order = table.fifo() ? ", in this order for each recipient" : "";
    String lists = String.join("\n  or", allowed.stream().map(Runner::listMessages).toList());
    return "sent" + listMessages(sent) + "\n  the model allows" + order + lists;
  }

  private static String listMessages(List<JsonNode> messages) {
    List<String> lines = messages.stream().map(Runner::describeMessage).toList();
    return ":\n    " + (lines.isEmpty() ? "nothing" : String.join("\n    ", lines));
  }

  private static String describeAnswer(List<JsonNode> sent) {
    Set<String> texts = new LinkedHashSet<>();
    try {
      sent.forEach(message -> texts.add(describeMessage(message)));
    } catch (RuntimeException | Error error) {
      texts.add("an unreadable message");
    }
    String text = String.join("; ", texts);
    if (text.length() > MAX_ANSWER_LENGTH) {
      text = text.substring(0, MAX_ANSWER_LENGTH) + "...";
    }
    return sent.isEmpty() ? "no answer" : "sends " + text;
  }

  private JsonNode withRelativeBallots(String field, JsonNode value) {
    if (field.equals("ballot") && value.isLong()) {
      long plus = value.longValue() % ownBallots.multipleOf();
      long position = own.indexOf(value.longValue() - plus) + 1;
      return position == 0 ? value : JSON.objectNode().put("own", position).put("plus", plus);
    }
    return mapChildren(value, this::withRelativeBallots);
  }

  private JsonNode withOwnBallots(JsonNode value) {
    return ownBallots != null && value.has("own")
        ? JSON.numberNode(own.get(value.get("own").intValue() - 1) + value.get("plus").longValue())
        : mapChildren(value, (key, item) -> withOwnBallots(item));
  }

  /** Makes every number a long or else a double, because Jackson tells 3 from 3L and 3.0. */
  static JsonNode widen(JsonNode value) {
    if (value.canConvertToExactIntegral() && value.canConvertToLong()) {
      return JSON.numberNode(value.longValue());
    }
    // A cast would turn the float 0.1 into 0.10000000149.
    return value.isNumber()
        ? JSON.numberNode(Double.parseDouble(value.asText()))
        : mapChildren(value, (key, item) -> widen(item));
  }

  private static JsonNode sortKeys(JsonNode value) {
    JsonNode copy = mapChildren(value, (key, item) -> sortKeys(item));
    return copy instanceof ObjectNode object
        ? new ObjectNode(JSON, new TreeMap<>()).setAll(object)
        : copy;
  }

  /** Copies a list or object, and changes each item. The items of a list have no key. */
  private static JsonNode mapChildren(
      JsonNode value, BiFunction<String, JsonNode, JsonNode> change) {
    if (value.isArray()) {
      ArrayNode copy = JSON.arrayNode();
      value.forEach(item -> copy.add(change.apply("", item)));
      return copy;
    }
    ObjectNode copy = JSON.objectNode();
    value.fieldNames().forEachRemaining(key -> copy.set(key, change.apply(key, value.get(key))));
    return value.isObject() ? copy : value;
  }
}
