// SOURCES .
// CLASSPATH lib/*
import java.util.Map;
import paxcheck.Node;

public class Adapter implements paxcheck.Store {
  private RatisStore store;

  public Map<String, ?> options() {
    return Map.of("name", "ratis-store");
  }

  public int nodeOf(String host, int port) {
    return port - RatisStore.FIRST_PORT;
  }

  public void start(Node node) throws Exception {
    store = new RatisStore(node.index, node.count);
  }

  public void put(Node node, String value) throws Exception {
    store.put(value);
  }

  public String get(Node node) throws Exception {
    return store.get();
  }
}
