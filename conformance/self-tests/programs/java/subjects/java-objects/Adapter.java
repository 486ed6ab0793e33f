// SOURCES .
import java.util.Map;

public class Adapter implements paxcheck.Program {
  public Map<String, ?> options() {
    return Map.of("name", "java-objects");
  }

  public int nodeOf(String host, int port) {
    return port - 8600;
  }

  public void start(paxcheck.Node node) throws Exception {
    var ports = node.nodes.stream().map(id -> "" + (8600 + node.nodes.indexOf(id))).toList();
    node.run("Member", node.index, String.join(",", ports));
    node.onRequest = value -> node.type("propose " + value);
    node.onPrint = line -> node.decided(line.startsWith("chosen: ") ? line.substring(8) : null);
  }
}
