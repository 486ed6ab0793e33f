package paxosvectors;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Set;

/**
 * Connects the vectors of your model to your implementation. Fill in the constructor, {@code
 * deliver}, {@code step} and {@code restart}.
 */
final class Adapter implements Runner.Node {
  /** Vectors from a model need no abilities. */
  static final Set<String> ABILITIES = Set.of();

  /** Lists the model's groups. Delete those that you do not implement, and their vector files. */
  static Runner.Node start(JsonNode init) {
    return switch (init.get("role").textValue()) {
      case "GROUP" -> new Adapter(init);
      default -> throw new IllegalArgumentException("no adapter for the group " + init.get("role"));
    };
  }

  /** Runs once for each case. */
  private Adapter(JsonNode init) {
    // Create your node with empty storage. init has "node" (its name), "nodes" and "params".
  }

  /**
   * Gives the message to your node, and returns what the node sent. Each message and recipient,
   * including the node itself, is one entry: {@code {"kind": "send", "to": "p2", "message": ...}}.
   * Messages have the same JSON form as in the model.
   */
  private List<JsonNode> deliver(String sender, JsonNode message) {
    throw new UnsupportedOperationException("Fill in deliver() in Adapter.java");
  }

  /**
   * Takes the model's step of this name, such as a timeout. A disabled step sends nothing. If the
   * model's step reads its inbox, give those messages to your node first.
   */
  private List<JsonNode> step(String name, JsonNode inbox) {
    throw new UnsupportedOperationException("Fill in step() in Adapter.java");
  }

  /** Recreates your node from its storage. Only a model with crashes needs this. */
  private void restart() {
    throw new UnsupportedOperationException("Fill in restart() in Adapter.java");
  }

  @Override
  public List<JsonNode> handle(JsonNode input) {
    return switch (input.get("command").textValue()) {
      case "deliver" -> deliver(input.get("from").textValue(), input.get("message"));
      case "step" -> step(input.get("name").textValue(), input.path("inbox"));
      default -> {
        restart();
        yield List.of();
      }
    };
  }
}
