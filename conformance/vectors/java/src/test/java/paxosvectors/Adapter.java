package paxosvectors;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import paxosvectors.Example.Accept;
import paxosvectors.Example.Accepted;
import paxosvectors.Example.Acceptor;
import paxosvectors.Example.ColocatedNode;
import paxosvectors.Example.Decided;
import paxosvectors.Example.Leader;
import paxosvectors.Example.LeaderConfig;
import paxosvectors.Example.Learner;
import paxosvectors.Example.Message;
import paxosvectors.Example.Nack;
import paxosvectors.Example.Prepare;
import paxosvectors.Example.Promise;
import paxosvectors.Example.Proposal;

/** Translates between the vectors' JSON and the example's types. Edit it to test your code. */
final class Adapter {
  /**
   * Remove the abilities that your implementation lacks; the runner then skips their cases. Add
   * {@code matched-replies} if blocking RPC keeps duplicate and late replies from your leader.
   */
  static final Set<String> ABILITIES =
      Set.of(
          "restart",
          "retry",
          "pending-writes",
          "wide-ballots",
          "any-strings",
          "prepare-from",
          "decided",
          "decided-gaps",
          "trim",
          "install");

  private final JsonNode init;
  private final String role;
  private final boolean hasSlots;
  private final int quorum;

  private Adapter(JsonNode init) {
    this.init = init;
    role = init.get("role").textValue();
    hasSlots = init.get("profile").textValue().equals("multi");
    quorum = init.get("nodes").size() / 2 + 1;
  }

  /** Creates a new implementation. Delete the roles that you lack, and their vector files. */
  static Runner.Node start(JsonNode init) {
    Adapter adapter = new Adapter(init);
    return switch (adapter.role) {
      case "acceptor" -> adapter.acceptor();
      case "leader" -> adapter.leader();
      // Use this role instead if your leader counts its own promise and vote without a message.
      case "colocated" -> adapter.colocated();
      case "learner" -> adapter.learner();
      default -> throw unexpected(init);
    };
  }

  private Runner.Node acceptor() {
    Acceptor acceptor = new Acceptor();
    return input -> {
      switch (input.get("command").textValue()) {
        case "deliver" -> acceptor.receive(decode(input.get("message")));
        // Call the code that handles your commit or learn message.
        case "decided" -> acceptor.learn(decodeDecision(input));
        // The example has no state machine, so a snapshot only trims the replicated log.
        case "trim", "install" -> acceptor.trim(input.get("upto").longValue());
        case "restart" -> acceptor.restart();
        default -> throw unexpected(input);
      }
      return input.path("hold").booleanValue() ? List.of() : encodeAll(acceptor.flush());
    };
  }

  private LeaderConfig leaderConfig() {
    long lastSlot = hasSlots ? Long.MAX_VALUE : 1;
    String noop = init.path("noop").textValue();
    return new LeaderConfig(quorum, init.get("leaders").size(), lastSlot, noop);
  }

  private Runner.Node leader() {
    Leader leader = new Leader(leaderConfig());
    return input -> {
      List<Message> sent = List.of();
      switch (input.get("command").textValue()) {
        case "deliver" -> sent = leader.receive(senderOf(input), decode(input.get("message")));
        case "propose" -> sent = leader.request(input.get("value").textValue());
        case "timeout" -> sent = leader.openBallot();
        case "restart" -> leader.restart();
        default -> throw unexpected(input);
      }
      return encodeAll(sent);
    };
  }

  private Runner.Node colocated() {
    ColocatedNode node = new ColocatedNode(init.get("node").textValue(), leaderConfig());
    return input -> {
      List<Message> sent = List.of();
      switch (input.get("command").textValue()) {
        case "deliver" -> sent = node.receive(senderOf(input), decode(input.get("message")));
        case "propose" -> sent = node.request(input.get("value").textValue());
        case "timeout" -> sent = node.openBallot();
        case "restart" -> node.restart();
        default -> throw unexpected(input);
      }
      return encodeAll(sent);
    };
  }

  private Runner.Node learner() {
    Learner learner = new Learner(quorum);
    return input -> {
      List<Decided> sent = List.of();
      switch (input.get("command").textValue()) {
        case "deliver" -> sent = learner.receive(senderOf(input), decode(input.get("message")));
        case "restart" -> learner.restart();
        default -> throw unexpected(input);
      }
      return encodeAll(sent);
    };
  }

  private static String senderOf(JsonNode input) {
    return input.get("from").textValue();
  }

  private static Message decode(JsonNode message) {
    // Ballots can exceed 2^32, so intValue() would corrupt them.
    long ballot = message.get("ballot").longValue();
    List<Proposal> votes = new ArrayList<>();
    message.path("votes").forEach(vote -> votes.add(decodeVote(vote)));
    return switch (message.get("kind").textValue()) {
      case "prepare" -> new Prepare(ballot, message.path("from").asLong(0));
      case "promise" -> new Promise(ballot, votes, 0, message.path("floor").asLong(1) - 1);
      case "accept" -> new Accept(decodeVote(message));
      case "accepted" -> new Accepted(decodeVote(message));
      case "nack" -> new Nack(message.get("promised").longValue());
      default -> throw unexpected(message);
    };
  }

  private static Proposal decodeVote(JsonNode vote) {
    long slot = vote.path("slot").asLong(1);
    return new Proposal(slot, vote.get("ballot").longValue(), vote.get("value").textValue());
  }

  private static Decided decodeDecision(JsonNode input) {
    return new Decided(input.get("slot").longValue(), input.get("value").textValue());
  }

  private List<ObjectNode> encodeAll(List<? extends Message> messages) {
    return messages.stream().map(this::encode).toList();
  }

  private ObjectNode encode(Message message) {
    if (message instanceof Prepare prepare) {
      return ofKind("prepare").put("ballot", prepare.ballot());
    } else if (message instanceof Promise promise) {
      return encodePromise(promise);
    } else if (message instanceof Accept accept) {
      return putVote(ofKind("accept"), accept.proposal());
    } else if (message instanceof Accepted accepted) {
      return putVote(ofKind("accepted"), accepted.vote());
    } else if (message instanceof Decided decided) {
      boolean isLeader = role.equals("leader") || role.equals("colocated");
      ObjectNode json = ofKind(isLeader ? "chosen" : "decided");
      return putSlot(json, decided.slot()).put("value", decided.value());
    }
    return ofKind("nack").put("promised", ((Nack) message).promised());
  }

  private ObjectNode encodePromise(Promise promise) {
    ObjectNode json = ofKind("promise").put("ballot", promise.ballot());
    ArrayNode votes = json.putArray("votes");
    promise.votes().forEach(vote -> putVote(votes.addObject(), vote));
    if (promise.from() > 0) {
      json.put("from", promise.from());
    }
    if (promise.trimmed() > 0) {
      json.put("floor", promise.trimmed() + 1);
    }
    return json;
  }

  private ObjectNode putVote(ObjectNode json, Proposal vote) {
    return putSlot(json, vote.slot()).put("ballot", vote.ballot()).put("value", vote.value());
  }

  private ObjectNode putSlot(ObjectNode json, long slot) {
    return hasSlots ? json.put("slot", slot) : json;
  }

  private static ObjectNode ofKind(String kind) {
    return JsonNodeFactory.instance.objectNode().put("kind", kind);
  }

  private static IllegalArgumentException unexpected(JsonNode json) {
    return new IllegalArgumentException("the adapter cannot translate " + json);
  }
}
