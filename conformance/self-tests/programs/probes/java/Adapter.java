// SOURCES .
import java.util.List;
import java.util.Map;

/** Types each request into the probe, and reports each result as the next decision. */
public class Adapter implements paxcheck.Program {
  private static final List<String> PORTS = List.of(System.getenv("PROBE_PORTS").split(" "));

  private int slot;

  @Override
  public Map<String, ?> options() {
    return Map.of("name", "probe", "profiles", List.of("multi"));
  }

  @Override
  public int nodeOf(String host, int port) {
    return PORTS.indexOf(String.valueOf(port));
  }

  @Override
  public void start(paxcheck.Node node) throws Exception {
    node.run("Probe", PORTS.get(node.index), PORTS.get(1 - node.index));
    node.onRequest = node::type;
    node.onPrint = line -> node.decided(line, ++slot);
  }
}
