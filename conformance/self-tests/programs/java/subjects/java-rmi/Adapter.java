// SOURCES .
import java.rmi.Naming;
import java.util.List;
import java.util.Map;

public class Adapter implements paxcheck.Program {
  public Map<String, ?> options() {
    return Map.of("name", "java-rmi", "profiles", List.of("multi"));
  }

  public int nodeOf(String host, int port) {
    return port - 8700;
  }

  public void start(paxcheck.Node node) throws Exception {
    node.run("Replica", node.index, node.count);
    String url = "//localhost:" + (8700 + node.index) + "/replica";
    node.onRequest = value -> ((Peer) Naming.lookup(url)).append(value);
    Map<Integer, String> log = node.field(node.instances(Replica.class).get(0), "log");
    node.onStep = () -> log.forEach((slot, value) -> node.decided(value, slot));
  }
}
