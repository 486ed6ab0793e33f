// SOURCES .

public class LoopAdapter extends Adapter {
  @Override
  public int nodeOf(String host, int port) {
    return port - 8100;
  }

  @Override
  public void start(paxcheck.Node node) throws Exception {
    System.setProperty("loop", "true");
    super.start(node);
  }
}
